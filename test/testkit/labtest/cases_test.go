package labtest_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/novatui/novatui/test/testkit/labtest"
)

// drawCases returns the traits of some cases.
func drawCases(r *rand.Rand) (cases [][]string) {
	for range 5 + r.IntN(40) {
		var traits []string
		for kind := range r.IntN(4) {
			traits = append(traits, fmt.Sprint(kind, "-", r.IntN(5)))
		}
		cases = append(cases, traits)
	}
	return cases
}

// choose returns the indexes of the cases that run with these variables.
func choose(t *testing.T, cases [][]string, sample, part string) []int {
	t.Setenv(labtest.SampleVariable, sample)
	t.Setenv(labtest.PartVariable, part)
	all := make([]int, len(cases))
	for i := range all {
		all[i] = i
	}
	return labtest.ChooseCases(t, all, func(i int) []string { return cases[i] })
}

func TestSampleHasEveryTraitAndItsPartsAddUp(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for seed := range 200 {
		cases := drawCases(r)
		if all := choose(t, cases, "", ""); len(all) != len(cases) {
			t.Fatalf("got %d of %d cases without a variable", len(all), len(cases))
		}
		sample := choose(t, cases, fmt.Sprint(seed), "")
		for i, traits := range cases {
			if len(traits) == 0 && !slices.Contains(sample, i) {
				t.Errorf("the sample %v of %v lacks case %d, which has no traits", sample, cases, i)
			}
			for _, trait := range traits {
				if !slices.ContainsFunc(sample, func(i int) bool { return slices.Contains(cases[i], trait) }) {
					t.Errorf("the sample %v of %v lacks %s", sample, cases, trait)
				}
			}
		}
		var joined []int
		parts := 1 + r.IntN(len(sample))
		for part := range parts {
			joined = append(joined, choose(t, cases, fmt.Sprint(seed), fmt.Sprint(part+1, "/", parts))...)
		}
		if !slices.Equal(joined, sample) {
			t.Errorf("%d parts have %v, want %v", parts, joined, sample)
		}
	}
}

func TestSamplesAreSmallAndReachEveryCase(t *testing.T) {
	var cases [][]string
	for fault := range 6 {
		for version := range 4 {
			cases = append(cases, []string{fmt.Sprint("fault ", fault), fmt.Sprint("version ", version)})
		}
	}
	reached := map[int]bool{}
	for seed := range 50 {
		sample := choose(t, cases, fmt.Sprint(seed), "")
		if len(sample) != 6 {
			t.Errorf("got %v, want one case for each fault", sample)
		}
		for _, i := range sample {
			reached[i] = true
		}
	}
	if len(reached) != len(cases) {
		t.Errorf("50 samples have %d cases, want all %d", len(reached), len(cases))
	}
}
