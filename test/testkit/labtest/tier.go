package labtest

import (
	"fmt"
	"os"
	"slices"
	"testing"
)

// Tier is how much of the tests runs. Each includes those below it.
type Tier int

const (
	// TierQuick is what make test runs.
	TierQuick Tier = iota
	// TierCI adds the tests that take up to a few minutes. The core of CI runs some of them on every commit.
	TierCI
	// TierFull is everything.
	TierFull
)

// TierVariable sets the tier by its name.
const TierVariable = "NOVATUI_TEST_TIER"

// StandaloneAttribute is what MarkStandalone leaves in the output of go test -json.
const StandaloneAttribute = "standalone"

var tierNames = []string{TierQuick: "quick", TierCI: "ci", TierFull: "full"}

func (t Tier) String() string { return tierNames[t] }

// ReadTier returns the tier that the environment asks for. It panics on a misspelled one, which would otherwise pass
// with fewer tests.
//
// It must be called while a test runs: only then does go test's cache notice that the result depends on the variable.
func ReadTier() Tier {
	switch name := os.Getenv(TierVariable); {
	case slices.Contains(tierNames, name):
		return Tier(slices.Index(tierNames, name))
	case name != "":
		panic(fmt.Sprintf("%s=%s: want one of %q", TierVariable, name, tierNames))
	}
	return TierQuick
}

// Full reports whether the tier is TierFull.
func Full() bool { return ReadTier() == TierFull }

// More reports whether the tier is at least TierCI.
func More() bool { return ReadTier() >= TierCI }

// OnlyMore skips a test below TierCI.
func OnlyMore(t testing.TB) {
	t.Helper()
	if !More() {
		t.Skipf("needs %s=%s", TierVariable, TierCI)
	}
}

// OnlyFull skips a test below TierFull. What is skipped as a whole is standalone.
func OnlyFull(t testing.TB) {
	t.Helper()
	if !Full() {
		t.Skipf("needs %s=%s", TierVariable, TierFull)
	}
	MarkStandalone(t)
}

// MarkStandalone says that a test or subtest does not depend on its siblings, nor they on it. A campaign that was
// interrupted does not repeat it.
func MarkStandalone(t testing.TB) { t.Attr(StandaloneAttribute, "true") }
