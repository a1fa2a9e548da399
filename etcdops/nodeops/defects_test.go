package nodeops

import "testing"

// TestDefects: the releases at both ends of each stretch, as etcd's changelogs have them.
func TestDefects(t *testing.T) {
	for _, c := range []struct {
		defect         Defect
		has, hasNot    []string
		running, names string
	}{
		{DefectTornLog, []string{"3.5.5", "3.5.6"}, []string{"3.4.30", "3.5.4", "3.5.7", "3.6.0"}, "3.5.6", "3.5.7"},
		{DefectDefragSnapshot, []string{"3.4.37", "3.5.22", "3.6.4"}, []string{"3.4.38", "3.5.23", "3.6.5", "3.7.0"}, "3.6.1", "3.6.5"},
		{DefectDefragSnapshot, nil, nil, "", "3.4.38, 3.5.23, 3.6.5"},
		{DefectUpdatePromotes, []string{"3.4.45", "3.5.30", "3.6.11"}, []string{"3.5.31", "3.6.12", "3.7.0"}, "3.4.45", "3.5.31"},
		{DefectAddBesideDown, []string{"3.4.45", "3.5.29", "3.6.10"}, []string{"3.5.30", "3.6.11", "3.7.0"}, "3.5.1", "3.5.30"},
	} {
		for want, list := range map[bool][]string{true: c.has, false: c.hasNot} {
			for _, s := range list {
				if v, ok := ParseVersion(s); !ok || c.defect.In(v) != want {
					t.Errorf("%s in %s: %v", c.defect, s, !want)
				}
			}
		}
		running, _ := ParseVersion(c.running)
		if got := c.defect.RepairedIn(running); got != c.names {
			t.Errorf("%s, running %q: repaired in %s, not %s", c.defect, c.running, got, c.names)
		}
	}
	for d, all := range defects {
		for i, s := range all {
			if s.fixed.AtLeast(s.from.Major, s.from.Minor, s.from.Patch+1) && (i == 0 || s.from.AtLeast(all[i-1].fixed.Major, all[i-1].fixed.Minor, all[i-1].fixed.Patch)) {
				continue
			}
			t.Errorf("%s: the stretch from %s is empty or out of order", d, s.from)
		}
	}
}
