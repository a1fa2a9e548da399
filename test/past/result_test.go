package past

import (
	"fmt"
	"strings"
)

type outcome string

const (
	repaired      outcome = "repaired"
	needsNoRepair outcome = "served without a repair"
	notRepaired   outcome = "not repaired"
	notBuilt      outcome = "not built"
)

// judged is a statement whose plan was applied.
type judged struct {
	repair string
	stated statement
	// differing counts the keys that are not as they were last acknowledged.
	differing int
}

func (j judged) lostNothing() bool { return j.differing == 0 }

// result is what has become of a seed.
type result struct {
	scenario        scenario
	outcome         outcome
	statements      []judged
	falseStatements []string
	refusals        []error
	// copies is what `snapshot recover` has made of the files; zero if it has refused.
	copies judged
	// failure is why a scenario was not built, or why a run has stopped.
	failure error
}

// endsAsItMay is false for a seed that was not built, and for a cluster that stays broken without a reason. That is told
// by the events, so that it also holds for fresh seeds.
func (r *result) endsAsItMay() bool {
	if r.outcome != notRepaired {
		return r.outcome != notBuilt
	}
	s := r.scenario
	// Seeds 62 and 153 have no database and no backup left, and their WALs begin at a restore. Every repair is refused.
	damage, _ := s.find(corruptDB)
	return r.failure == nil && s.backupsLost && damage.way == entireFile && len(damage.nodes) == s.members && (s.has(restore) || s.has(salvage))
}

// addFalse records a claim as false, if anything is wrong with it.
func (r *result) addFalse(claim string, wrong []string) {
	if len(wrong) > 0 {
		r.falseStatements = append(r.falseStatements,
			fmt.Sprintf("%s, but (%d findings):\n    %s", claim, len(wrong), strings.Join(wrong[:min(len(wrong), 4)], "\n    ")))
	}
}

func (r *result) String() string {
	lines := []string{fmt.Sprintf("seed %d: %s: %s", r.scenario.seed, r.outcome, r.scenario)}
	for _, j := range r.statements {
		lines = append(lines, fmt.Sprintf("%s stated %s; keys that differ: %d", j.repair, j.stated, j.differing))
	}
	if j := r.copies; j.repair != "" {
		lines = append(lines, fmt.Sprintf("%s stated %s; keys that differ: %d", j.repair, j.stated, j.differing))
	}
	for _, err := range r.refusals {
		lines = append(lines, err.Error())
	}
	if r.failure != nil {
		lines = append(lines, r.failure.Error())
	}
	return strings.Join(lines, "\n  ")
}

// tally counts something, and remembers in which seeds.
type tally []uint64

func (t tally) String() string {
	if len(t) == 0 {
		return "0"
	}
	return fmt.Sprintf("%d (seeds %s)", len(t), strings.Trim(fmt.Sprint([]uint64(t)), "[]"))
}

func summarize(results []*result) string {
	var falseStatements, refusals tally
	outcomes, needless := map[outcome]tally{}, map[lossKind]tally{}
	kinds, drawn, lossless := map[lossKind]int{}, map[eventKind]int{}, 0
	for _, r := range results {
		seed := r.scenario.seed
		outcomes[r.outcome] = append(outcomes[r.outcome], seed)
		for range r.falseStatements {
			falseStatements = append(falseStatements, seed)
		}
		for range r.refusals {
			refusals = append(refusals, seed)
		}
		for _, j := range r.statements {
			if kinds[j.stated.Kind]++; j.lostNothing() {
				lossless++
				needless[j.stated.Kind] = append(needless[j.stated.Kind], seed)
			}
		}
		for _, e := range r.scenario.events {
			drawn[e.kind]++
		}
	}
	var b strings.Builder
	fmt.Fprintf(&b, "seeds: %d, repaired: %d\n", len(results), len(outcomes[repaired]))
	for _, o := range []outcome{needsNoRepair, notRepaired, notBuilt} {
		fmt.Fprintf(&b, "%s: %s\n", o, outcomes[o])
	}
	fmt.Fprintf(&b, "false statements: %s\nstatements:", falseStatements)
	for _, k := range lossKinds {
		fmt.Fprintf(&b, " %s %d;", k, kinds[k])
	}
	fmt.Fprintf(&b, " repairs that lost nothing: %d\n", lossless)
	for _, k := range []lossKind{lossUnknown, lossAtMost} {
		fmt.Fprintf(&b, "%s although nothing was lost: %.1f%% of these, %s\n", k, 100*float64(len(needless[k]))/float64(max(lossless, 1)), needless[k])
	}
	fmt.Fprintf(&b, "refusals: %s\nevents:", refusals)
	for _, k := range eventKinds {
		fmt.Fprintf(&b, " %s %d;", k, drawn[k])
	}
	return strings.TrimSuffix(b.String(), ";")
}
