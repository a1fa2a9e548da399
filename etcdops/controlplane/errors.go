package controlplane

import (
	"slices"
	"strings"
)

// ListErrors returns the latest errors that are about a static pod, the kubelet or the runtime, the newest last.
func (n Node) ListErrors(program string) []string {
	const most = 3
	last := func(log []LogLine) []LogLine { return log[max(0, len(log)-most):] }
	var log []LogLine
	switch attempt, _ := n.Attempt(program); program {
	case Kubelet:
		log = last(n.Details.KubeletLog)
	case n.Runtime.Program():
		log = last(n.Details.RuntimeLog)
	default:
		about := slices.DeleteFunc(slices.Clone(n.Details.KubeletLog), func(l LogLine) bool { return !strings.Contains(l.Text, program) })
		log = slices.Concat(last(about), last(attempt.Previous), last(attempt.Log))
	}
	texts := make([]string, len(log))
	for i, l := range log {
		texts[i] = l.Text
	}
	return texts
}
