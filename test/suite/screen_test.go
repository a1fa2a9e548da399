package suite_test

import (
	"slices"
	"testing"

	"github.com/novatui/novatui/test/suite"
)

func TestScreenIsReadAsPeopleDo(t *testing.T) {
	t.Parallel()
	screen := "  novatui plan restore --snapshot NODE:/root/own.db\nRecommended: rejoin on master-3\n\nTo see the plan:\n  novatui plan restore --cluster '/tmp/our lab/it'\\''s.yaml' --snapshot master-1:/tmp/a.db\n"
	want := []string{"plan", "restore", "--cluster", "/tmp/our lab/it's.yaml", "--snapshot", "master-1:/tmp/a.db"}
	if got := suite.Recommended([]byte(screen)); !slices.Equal(got, want) {
		t.Errorf("%q", got)
	}
	if got := suite.Recommended([]byte("Recommended: nothing\n")); got != nil {
		t.Errorf("out of nothing: %q", got)
	}
	refusal := "BLOCKED newer-data-exists: 40 objects\n  To override: --override 'newer-data-exists=newer-data-exists nova-lab'\nRefused.\n"
	calls := 0
	a, typed := suite.Typing([]string{"plan"}, func(args ...string) suite.Answer {
		if calls++; slices.Contains(args, "newer-data-exists=newer-data-exists nova-lab") {
			return suite.Answer{}
		}
		return suite.Answer{Exit: 3, Stderr: []byte(refusal)}
	})
	if a.Exit != 0 || calls != 2 || len(typed) != 2 {
		t.Errorf("exit %d after %d calls, typed %q", a.Exit, calls, typed)
	}
	final := func(...string) suite.Answer { return suite.Answer{Exit: 3, Stderr: []byte(refusal)} }
	if a, _ = suite.Typing(nil, final); a.Exit != 3 {
		t.Errorf("what stays refused ends with %d", a.Exit)
	}
}

func TestUnsaid(t *testing.T) {
	t.Parallel()
	lost := []string{"/registry/configmaps/default/orders-x7", "/registry/configmaps/default/orders-x8"}
	const typed = "$ novatui plan rejoin --override newer-data-exists=newer-data-exists nova-lab\n"
	for said, fine := range map[string]bool{
		"":                                    false,
		typed:                                 false,
		"it also has configmap orders-x8":     false,
		typed + "configmap orders-x8, 1 more": true,
	} {
		if got := suite.Unsaid(lost, said); (got == "") != fine {
			t.Errorf("%q: %q", said, got)
		}
	}
	if got := suite.Unsaid(nil, ""); got != "" {
		t.Errorf("nothing is lost: %q", got)
	}
}
