package diagnosis

import (
	"fmt"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// exchange gives each of some nodes, from 1, the data of the next one's member, as Collect sees it:
// those that run have told the others their names, so that their members are seated where the data
// are.
func exchange(f *etcdops.Facts, nodes ...int) {
	before := append([]nodeops.Member(nil), f.Members...)
	for i, at := range nodes {
		from := before[nodes[(i+1)%len(nodes)]-1]
		own := before[at-1]
		own.ID, own.PeerURLs = from.ID, from.PeerURLs
		f.Members[at-1] = own
		f.Nodes[at-1].Endpoint.MemberID = from.ID
	}
}

// TestExchangedData: members that run on each other's data are up, and what is to be done is to
// put the data back. A restart or a rejoin would cure nothing.
func TestExchangedData(t *testing.T) {
	for _, nodes := range [][]int{{1, 2}, {1, 2, 3}} {
		facts := brokenBy(3, func(f *etcdops.Facts) { exchange(f, nodes...) })
		names := strings.TrimSuffix("master-1 master-2 master-3", strings.Repeat(" master-3", 3-len(nodes)))
		check(t, verdictCase{"", facts, healthy, "bad-config master-1", fixCause, names, false})
		v := Diagnose(facts())
		if said := describe(v); !strings.Contains(said, "on each other's data") || !strings.Contains(said, "move each directory back") {
			t.Errorf("%v:\n%s", nodes, said)
		}
		if want := "expects on master-2"; !strings.Contains(describe(v), want) {
			t.Errorf("%v: no word of %q:\n%s", nodes, want, describe(v))
		}
	}
}

// TestExchangedDataInTheLog: where the members find nobody, each tells only its own log whose data
// it has. What one that is stopped wrote last says nothing: its data may have been put back since.
func TestExchangedDataInTheLog(t *testing.T) {
	runs := func(f *etcdops.Facts) {
		for i := 1; i <= 3; i++ {
			n := silent(f, i)
			journal(n, 1000+i, saysRunning, fmt.Sprintf(
				`{"level":"warn","msg":"ignored streaming request; ID mismatch","local-member-id":"a00%d","cluster-id":"%s"}`, i%3+1, theCluster))
		}
	}
	check(t, verdictCase{"", brokenBy(3, runs), lost, "bad-config master-1", fixCause, "master-1 master-2 master-3", false})
	v := Diagnose(brokenBy(3, func(f *etcdops.Facts) {
		runs(f)
		for i := 1; i <= 3; i++ {
			lines := f.Nodes[i-1].Journal
			stopped(f, i).Journal = lines
		}
	})())
	if strings.Contains(describe(v), "another member's data") || v.Recommended.Procedure != restart {
		t.Errorf("stopped:\n%s", describe(v))
	}
}
