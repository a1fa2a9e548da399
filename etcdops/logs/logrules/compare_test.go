package logrules

import (
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/nodeops"
)

func readValues(log string) *runValues {
	var v runValues
	for line := range strings.Lines(log) {
		v.read(NewLine(etcdlog.Parse(nodeops.LogLine{Text: line}), true))
	}
	return &v
}

const (
	twoMembers = "added member a1 [http://10.5.0.1:2380] to cluster c1\nadded member b2 [http://10.5.0.2:2380] to cluster c1\n"
	asksB      = "a1 [logterm: 2, index: 9] sent MsgVote request to b2 at term 3\n"
	onFirst    = "x509: certificate is valid for 10.5.0.1, 127.0.0.1, not "
)

var comparisonCases = []struct{ comparison, log, want string }{
	{"minor-skipped", "starting server... [version: 3.4.3, cluster version: 3.2]", "3.2 → 3.4.3"},
	{"minor-skipped", "starting server... [version: 3.4.3, cluster version: 3.3]", ""},
	{"minor-skipped", "starting server... [version: 3.4.3, cluster version: 3.0]", ""},
	{"minor-skipped", "starting server... [version: 3.4.3, cluster version: 3.2]\nupdated the cluster version from 3.2 to 3.3", ""},
	{"downgraded", "cluster cannot be downgraded (current version: 3.2.9 is lower than determined cluster version: 3.3).", "3.3 → 3.2.9"},
	{"certificate-copied", onFirst + "10.5.0.2\n" + onFirst + "10.5.0.3", ""},
	{"certificate-copied", "health check for peer 91ac5e7730db24f0 could not connect: x509: certificate is valid for 10.5.0.1, not 10.5.0.2\n" +
		"health check for peer d2684f1b0c9e73a5 could not connect: x509: certificate is valid for 10.5.0.1, not 10.5.0.3", "10.5.0.2, 10.5.0.3"},
	{"certificate-copied", "initial advertise peer URLs = https://10.5.0.1:2380\n" + onFirst + "10.5.0.2", "10.5.0.2"},
	{"certificate-copied", onFirst + "10.5.0.2", ""},
	{"certificate-lacks-address", onFirst + "10.5.0.2", "10.5.0.2"},
	{"peer-url-differs", "initial advertise peer URLs = http://10.5.0.9:2380\n" + twoMembers + asksB, "10.5.0.1 → 10.5.0.9"},
	{"peer-url-differs", "initial advertise peer URLs = http://10.5.0.1:2380\n" + twoMembers + asksB, ""},
	{"one-of-two", twoMembers + asksB, "10.5.0.2"},
	{"one-of-two", twoMembers + asksB + "raft.node: a1 elected leader a1 at term 3", ""},
	{"one-of-two", twoMembers + asksB + strings.ReplaceAll(asksB, "b2", "d3"), ""},
	{"one-of-two", twoMembers + "added member d3 [http://10.5.0.3:2380] to cluster c1\n" + asksB, ""},
}

func TestComparisons(t *testing.T) {
	for _, c := range comparisonCases {
		if got := comparisons[c.comparison](readValues(c.log)); got != c.want {
			t.Errorf("%s: got %q, want %q of\n%s", c.comparison, got, c.want, c.log)
		}
	}
}

// FuzzComparisons checks that the values are bounded, and that a result is safe to show.
func FuzzComparisons(f *testing.F) {
	for _, c := range comparisonCases {
		f.Add(c.log)
	}
	f.Fuzz(func(t *testing.T, log string) {
		v := readValues(log)
		if max(len(v.Members), len(v.Asked), len(v.Certificates)) > 64 {
			t.Errorf("too much is kept: %+v", v)
		}
		for name, compare := range comparisons {
			if got := compare(v); strings.ContainsAny(got, "\x1b\r\n") {
				t.Errorf("%s: %q", name, got)
			}
		}
	})
}

func TestChainsPassThroughSymptomsOnly(t *testing.T) {
	explains := Known().Causes["disk-full"].Explains
	if !slices.Contains(explains, "node-not-ready") || slices.Contains(explains, "stopped-by-supervisor") || slices.Contains(explains, "raft-lost-log") {
		t.Errorf("disk-full explains %v", explains)
	}
}
