package chaos

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Result is how one run of the campaign ended.
type Result struct {
	World     string // lab or hosts
	Version   string // of etcd
	Seed      uint64
	Damage    string
	Procedure string
	// Struck are the faults whose moment came.
	Struck []Kind
	// Outcome is proved, or healthy when nothing was left to repair before any
	// run was proved; empty when it never ended well.
	Outcome string
	// Tries is how often novatui was begun to repair (apply and resume).
	Tries int
	// Exits are their exit statuses; -1 is killed.
	Exits []int
	// Seconds from the first fault, or the begin of the repair when none struck,
	// to the proof.
	Seconds float64
	// Broken are the promises that were not kept, in words.
	Broken []string
}

// Summary says what came of one or more runs in one world: how many repairs of each procedure there
// were and how long they took, how often each fault struck, and which seeds broke a promise.
func Summary(results []Result) string {
	byProcedure, struck := map[string][]Result{}, map[Kind]int{}
	var broken []string
	for _, r := range results {
		byProcedure[r.Procedure] = append(byProcedure[r.Procedure], r)
		for _, kind := range r.Struck {
			struck[kind]++
		}
		if len(r.Broken) > 0 {
			broken = append(broken, fmt.Sprintf("  seed %d (%s): %s", r.Seed, r.Damage, strings.Join(r.Broken, "; ")))
		}
	}
	lines := []string{fmt.Sprintf("%s, etcd %s: %s", results[0].World, results[0].Version, recovery(results))}
	for _, procedure := range slices.Sorted(maps.Keys(byProcedure)) {
		lines = append(lines, fmt.Sprintf("  %s: %s", procedure, recovery(byProcedure[procedure])))
	}
	var faults []string
	for _, kind := range slices.Sorted(maps.Keys(struck)) {
		faults = append(faults, fmt.Sprintf("%s %d", kind, struck[kind]))
	}
	lines = append(lines, "faults that struck: "+strings.Join(faults, ", "), fmt.Sprintf("runs that broke a promise: %d", len(broken)))
	return strings.Join(append(lines, broken...), "\n")
}

// recovery counts repairs and says how long they took.
func recovery(results []Result) string {
	tries, seconds := 0, []float64{}
	for _, r := range results {
		tries = max(tries, r.Tries)
		if r.Outcome != "" {
			seconds = append(seconds, r.Seconds)
		}
	}
	text := fmt.Sprintf("%d repairs, novatui begun at most %d times", len(results), tries)
	if len(seconds) == 0 {
		return text
	}
	slices.Sort(seconds)
	return text + fmt.Sprintf(", recovered in %.0f s (median), %.0f s (worst)", seconds[len(seconds)/2], seconds[len(seconds)-1])
}
