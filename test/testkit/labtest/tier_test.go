package labtest_test

import (
	"testing"

	"github.com/novatui/novatui/test/testkit/labtest"
)

func TestReadTier(t *testing.T) {
	const more, full, e2eFull = "NOVATUI_TEST_MORE", "NOVATUI_TEST_FULL", "NOVATUI_E2E_FULL"
	for name, c := range map[string]struct {
		env  map[string]string
		want labtest.Tier
	}{
		"nothing":             {nil, labtest.TierQuick},
		"ci":                  {map[string]string{labtest.TierVariable: "ci"}, labtest.TierCI},
		"full":                {map[string]string{labtest.TierVariable: "full"}, labtest.TierFull},
		"the alias of ci":     {map[string]string{more: "1"}, labtest.TierCI},
		"the alias of full":   {map[string]string{more: "1", full: "1"}, labtest.TierFull},
		"the alias for hosts": {map[string]string{e2eFull: "1"}, labtest.TierFull},
		"a name and an alias": {map[string]string{labtest.TierVariable: "quick", full: "1"}, labtest.TierQuick},
	} {
		t.Run(name, func(t *testing.T) {
			for _, variable := range []string{labtest.TierVariable, more, full, e2eFull} {
				t.Setenv(variable, c.env[variable])
			}
			if got := labtest.ReadTier(); got != c.want {
				t.Errorf("got tier %s, want %s", got, c.want)
			}
		})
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
