package labtest

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
)

// These variables make a long test run less. Without them it runs everything that its tier has.
const (
	// SampleVariable asks for a sample of each test's cases, in which every trait occurs. Its text is the seed.
	SampleVariable = "NOVATUI_TEST_SAMPLE"
	// PartVariable, such as 2/5, asks for one part of a top-level test's cases, or of their sample.
	PartVariable = "NOVATUI_TEST_PART"
)

// Case is one of the combinations that a test tries. It does not depend on the others.
type Case struct {
	Name string
	// Traits are the behaviours that it shows, such as a fault, or a pair of a procedure and a version. A case without
	// any is a behaviour of its own.
	Traits []string
	Run    func(*testing.T)
}

// RunCases runs those that ChooseCases returns, as standalone subtests.
func RunCases(t *testing.T, cases []Case) {
	t.Helper()
	for _, c := range ChooseCases(t, cases, func(c Case) []string { return c.Traits }) {
		t.Run(c.Name, func(t *testing.T) {
			MarkStandalone(t)
			c.Run(t)
		})
	}
}

// ChooseCases applies SampleVariable and PartVariable, and keeps the order. It skips the test if no case is left.
func ChooseCases[C any](t testing.TB, cases []C, listTraits func(C) []string) []C {
	t.Helper()
	if seed := os.Getenv(SampleVariable); seed != "" {
		cases = drawSample(cases, listTraits, seed+t.Name())
	}
	if text := os.Getenv(PartVariable); text != "" && !strings.Contains(t.Name(), "/") {
		var part, parts int
		if _, err := fmt.Sscanf(text, "%d/%d", &part, &parts); err != nil || part < 1 || part > parts {
			t.Fatalf("%s=%s: want a part such as 2/5", PartVariable, text)
		}
		cases = cases[len(cases)*(part-1)/parts : len(cases)*part/parts] // Neighbours often share a cluster.
	}
	if len(cases) == 0 {
		t.Skip("no case is left to run")
	}
	return cases
}

// drawSample keeps taking the case that adds the most traits. The seed decides between equal ones.
func drawSample[C any](cases []C, listTraits func(C) []string, seed string) (sample []C) {
	order, taken, seen := shuffleIndexes(len(cases), seed), map[int]bool{}, map[string]bool{}
	for {
		best, most := 0, 0
		for _, i := range order {
			added := slices.DeleteFunc(slices.Clone(listTraits(cases[i])), func(trait string) bool { return seen[trait] })
			if len(added) > most {
				best, most = i, len(added)
			}
		}
		if most == 0 {
			break
		}
		taken[best] = true
		for _, trait := range listTraits(cases[best]) {
			seen[trait] = true
		}
	}
	for i, c := range cases {
		if taken[i] || len(listTraits(c)) == 0 {
			sample = append(sample, c)
		}
	}
	return sample
}

func shuffleIndexes(n int, seed string) []int {
	order, hashes := make([]int, n), make([][sha256.Size]byte, n)
	for i := range order {
		order[i], hashes[i] = i, sha256.Sum256(fmt.Append(nil, seed, " ", i))
	}
	slices.SortFunc(order, func(a, b int) int { return bytes.Compare(hashes[a][:], hashes[b][:]) })
	return order
}
