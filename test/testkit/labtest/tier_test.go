package labtest_test

import (
	"testing"

	"github.com/novatui/novatui/test/testkit/labtest"
)

func TestReadTier(t *testing.T) {
	for name, want := range map[string]labtest.Tier{"": labtest.TierQuick, "quick": labtest.TierQuick, "ci": labtest.TierCI, "full": labtest.TierFull} {
		t.Setenv(labtest.TierVariable, name)
		if got := labtest.ReadTier(); got != want {
			t.Errorf("%q: got tier %s, want %s", name, got, want)
		}
	}
}

func TestMisspelledTierIsRefused(t *testing.T) {
	t.Setenv(labtest.TierVariable, "ful")
	defer func() {
		if recover() == nil {
			t.Error("got a tier, want a panic")
		}
	}()
	labtest.ReadTier()
}
