package controlplane

import (
	"slices"
	"strings"
)

// ListErrors returns the latest errors that are about a static pod, the kubelet or the runtime, the newest last.
func (n Node) ListErrors(program string) []string {
	const most = 3
	last := func(log []LogLine) []LogLine { return log[max(0, len(log)-most):] }
	about := func(word string) []LogLine {
		return last(slices.DeleteFunc(slices.Clone(n.Details.KubeletLog), func(l LogLine) bool { return !strings.Contains(l.Text, word) }))
	}
	var log []LogLine
	switch attempt, _ := n.Attempt(program); program {
	case Kubelet:
		log = last(n.Details.KubeletLog)
	case n.Runtime.Program(): // One that is up tells its errors to the kubelet.
		log = slices.Concat(about("sandbox"), last(n.Details.RuntimeLog))
	default:
		log = slices.Concat(about(program), last(attempt.Previous), last(attempt.Log))
	}
	texts := make([]string, len(log))
	for i, l := range log {
		texts[i] = l.Text
	}
	return texts
}
