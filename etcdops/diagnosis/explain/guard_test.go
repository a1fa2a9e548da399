package explain

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/internal/majority"
)

// formatChain returns the links of an answer, as "root>consequence".
func formatChain(a Answer) string {
	var links []string
	for _, c := range a.Causes {
		if c.ExplainedBy.ID != "" {
			links = append(links, c.ExplainedBy.ID+">"+c.ID)
		}
	}
	return strings.Join(links, " ")
}

// listAdvice returns what the causes of an answer tell the operator to do.
func listAdvice(a Answer) string {
	var lines []string
	for _, c := range a.Causes {
		for _, m := range c.Do {
			lines = append(lines, msg.New("en").S(m))
		}
		for _, command := range c.Commands {
			lines = append(lines, command.Line)
		}
	}
	return strings.Join(lines, "\n")
}

var (
	saysRemove  = regexp.MustCompile(`member remove|[Rr]eplace this member`)
	saysReset   = regexp.MustCompile(`server --cluster-reset|force-new-cluster|delete (its |the old )?node`)
	saysRestart = regexp.MustCompile(`[Rr]estart (etcd|k3s|rke2)`)
)

// checkAdvice holds an answer to the guards, whichever rules gave it.
func checkAdvice(t *testing.T, name string, in Input, a Answer) {
	t.Helper()
	head, advice := a.Causes[0], listAdvice(a)
	hasLostLog := slices.ContainsFunc(a.Causes, func(c etcdops.Cause) bool {
		return (c.ID == "raft-lost-log" || c.ID == "already-bootstrapped") && c.Confidence == etcdops.Certain && c.ExplainedBy.ID == ""
	})
	isQuorumGone := in.Members > 0 && in.Down >= 0 && !majority.IsReached(in.Members-in.Down, in.Members)
	isDataBad := logrules.Known().Causes[head.ID].Data && !head.Symptom && head.Confidence != etcdops.Possible
	for fault, holds := range map[string]bool{
		"a symptom has a remedy":             head.Symptom && a.Remedy != logrules.UnsafeToAct && a.Remedy != logrules.None,
		"a guess clears the data":            (head.Symptom || head.Confidence == etcdops.Possible) && strings.Contains(render(a, "en"), "data is not the cause"),
		"a symptom has no command":           head.Symptom && len(head.Commands) == 0,
		"the first cause is no root":         head.ExplainedBy.ID != "",
		"data is replaced without evidence":  !isDataBad && (destroys(a.Remedy) || strings.Contains(advice, "rejoin this member")),
		"a reset without evidence":           !isDataBad && saysReset.MatchString(advice),
		"a member is removed without quorum": isQuorumGone && (a.Remedy == logrules.Rejoin || saysRemove.MatchString(advice)),
		"a forbidden restart":                (hasLostLog || head.Symptom) && saysRestart.MatchString(advice),
		"kubeadm on another platform":        a.Platform != "kubeadm" && a.Platform != "unknown" && strings.Contains(advice, "kubeadm"),
	} {
		if holds {
			t.Errorf("%s: %s: %s, %s\n%s", name, fault, head.ID, a.Remedy, advice)
		}
	}
}

// TestPastesPassTheGuards puts every paste into the situations in which some advice is forbidden.
func TestPastesPassTheGuards(t *testing.T) {
	t.Parallel()
	for _, p := range readPastes(t) {
		for _, s := range []struct {
			before        string
			members, down int
		}{
			{"", Unknown, Unknown}, {"", 3, 2}, {"# on openshift\n", 3, 1}, {"# on talos\n", Unknown, Unknown}, {"# on k0s\n", Unknown, Unknown},
			{"# on k3s.service\n", Unknown, Unknown}, {"panic: tocommit(90) is out of range [lastIndex(3)]\n", 3, 1},
		} {
			in := Input{Log: []Text{{"paste", strings.NewReader(s.before + p.text)}}, Members: s.members, Down: s.down}
			a, err := Texts(in)
			if err != nil {
				t.Fatal(err)
			}
			checkAdvice(t, s.before+p.name, in, a)
			hasWords(t, a)
		}
	}
}
