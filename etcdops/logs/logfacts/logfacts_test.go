package logfacts

import (
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/nodeops"
)

func readFacts(text string) *Facts {
	var f Facts
	for i, l := range strings.Split(text, "\n") {
		f.Read(etcdlog.Parse(nodeops.LogLine{Text: l}), l, i)
	}
	return &f
}

var memberForms = []string{
	"8e9e05c52164694d, started, oak-1, https://10.5.0.1:2380, https://10.5.0.1:2379, false",
	"| 8e9e05c52164694d | started | oak-1 | https://10.5.0.1:2380 | https://10.5.0.1:2379 |      false |",
	"8e9e05c52164694d: name=oak-1 peerURLs=https://10.5.0.1:2380 clientURLs=https://10.5.0.1:2379 isLeader=true",
	`{"header":{},"members":[{"ID":10276657743932975437,"name":"oak-1","peerURLs":["https://10.5.0.1:2380"]}]}`,
	"    - --initial-cluster=oak-1=https://10.5.0.1:2380",
	`ETCD_INITIAL_CLUSTER="oak-1=https://10.5.0.1:2380"`,
	"added member 8e9e05c52164694d [https://10.5.0.1:2380] to cluster cdf818194e3a8c32",
	`{"level":"info","msg":"added member","added-peer-id":"8e9e05c52164694d","added-peer-peer-urls":["https://10.5.0.1:2380"]}`,
}

func TestAMemberIsReadInEveryForm(t *testing.T) {
	t.Parallel()
	for _, form := range memberForms {
		known := readFacts(form).ListKnown()
		if len(known) != 1 || known[0].Peer.String() != "10.5.0.1:2380" || known[0].ID != "8e9e05c52164694d" && known[0].Name != "oak-1" {
			t.Errorf("got %+v of %s", known, form)
		}
	}
}

var statusForms = []string{
	"https://10.5.0.1:2379, 8e9e05c52164694d, 3.4.13, 24 MB, true, false, 4, 90, 89, ",
	"| https://10.5.0.1:2379 | 8e9e05c52164694d | 3.6.5 | 3.6.0 | 24 MB | 11 MB | 55% | 2.1 GB | true | false | 4 | 90 | 89 | | | false |",
	`[{"Status":{"header":{"cluster_id":1,"member_id":10276657743932975437,"revision":7},"dbSize":24000000,` +
		`"leader":10276657743932975437,"raftIndex":90,"raftTerm":4,"raftAppliedIndex":89}}]`,
}

func TestAStatusIsReadInEveryForm(t *testing.T) {
	t.Parallel()
	want := Status{ID: "8e9e05c52164694d", Bytes: 24e6, IsLeader: true, Term: 4, Index: 90, Applied: 89}
	for _, form := range statusForms {
		got := slices.Concat(readFacts(form).Statuses...)
		if len(got) == 1 {
			got[0].Cluster, got[0].Revision = "", 0
		}
		if !slices.Equal(got, []Status{want}) {
			t.Errorf("got %+v of %s", got, form)
		}
	}
}

// FuzzFacts checks that the lists are bounded, and that an address is safe to show.
func FuzzFacts(f *testing.F) {
	for _, form := range slices.Concat(memberForms, statusForms) {
		f.Add(form)
	}
	f.Fuzz(func(t *testing.T, text string) {
		facts := readFacts(strings.Repeat(text+"\n", 3))
		if n := max(len(facts.Lists), len(facts.Statuses), len(facts.Members), len(facts.Initial), len(facts.Health), len(facts.Hashes)); n > maxValues {
			t.Errorf("%d values are kept", n)
		}
		for _, m := range facts.ListKnown() {
			if strings.ContainsAny(m.Peer.String(), "\x1b\r\n ") {
				t.Errorf("got %q", m.Peer)
			}
		}
	})
}
