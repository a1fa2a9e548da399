package guard

import (
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
)

// RequireExactRescue blocks on a rescued snapshot that may differ from the cluster's last state. Controllers act on what
// it has: an object that comes back is run again, and what a lost one owned is deleted. Overridable, because there is
// usually nothing better.
func RequireExactRescue(doubts []msg.Msg, complete bool, report string) Rule {
	return Rule{ID: "rescue-exact", Evaluate: func(etcdops.Facts, etcdops.Verdict) Result {
		switch {
		case len(doubts) > 0:
			return BlockOverridable(msg.M("guard.rescue-exact.objects", "doubts", doubts, "path", report))
		case !complete:
			return BlockOverridable(msg.M("guard.rescue-exact.end"))
		}
		return Pass(msg.M("guard.rescue-exact.pass"))
	}}
}

// CheckReplay shows what a replay has warned of, such as clocks that disagree.
func CheckReplay(warnings msg.Msg) Rule {
	return Rule{ID: "replay-warnings", Evaluate: func(etcdops.Facts, etcdops.Verdict) Result {
		if warnings.Zero() {
			return Pass(msg.M("guard.replay-warnings.title"))
		}
		return Warn(warnings)
	}}
}
