package diagnosis

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/test/testkit/labtest"
	"github.com/novatui/novatui/test/testkit/logtest"
)

// sampleFacts puts a sample onto the second of three members, the others healthy.
func sampleFacts(s logtest.Sample) etcdops.Facts {
	f := cluster(3)
	var n *nodeops.NodeFacts
	pid := 2002
	switch s.Exit {
	case "running":
		n = silent(&f, 2)
		pid = n.Service.MainPID
	case "signal: terminated":
		n = stopped(&f, 2)
	case "signal: killed":
		n = killLooped(&f, 2)
	default:
		n = crashing(&f, 2)
		if _, err := fmt.Sscanf(s.Exit, "exit status %d", &n.Service.ExitStatus); err != nil {
			n.Service.ExitStatus = 1
		}
	}
	journal(n, pid, s.Lines...)
	if !s.WAL {
		n.Data.HasWAL, n.WAL.HasWAL = false, false
		n.Data.DBBytes = 20 << 10
	}
	id, clusterID := "", theCluster
	for _, l := range readJournal(n.Journal) {
		if v := l.Field("local-member-id"); v != "" && v != "0" {
			id = v
			if v := l.Field("cluster-id"); v != "" && v != "0" {
				clusterID = v
			}
		}
	}
	if id != "" {
		f.Members[1].ID = id
	}
	switch s.Want {
	case "removed-member":
		f.Members = append(f.Members[:1:1], f.Members[2])
	case "cluster-id-mismatch":
		alone(&f, 2)
	}
	if kd := logrules.Known().Causes[s.Want]; !s.WAL && !kd.Data && s.Want != "" {
		f.Members[1].Name = "" // a member that was added and never came up
	}
	for i := range f.Nodes {
		if f.Nodes[i].Endpoint.Answers && s.Want != "cluster-id-mismatch" {
			f.Nodes[i].Endpoint.ClusterID = clusterID
		}
	}
	journal(&f.Nodes[0], 1001, s.Peer...)
	return f
}

// TestConditions: every condition that a rule may set can be answered.
func TestConditions(t *testing.T) {
	for _, c := range logrules.Conditions {
		if conditions[c] == nil {
			t.Errorf("nothing tells whether %q holds", c)
		}
	}
}

// TestSamples reads what really broken members wrote.
func TestSamples(t *testing.T) {
	for _, s := range logtest.Samples(t) {
		t.Run(s.Name, func(t *testing.T) {
			f := sampleFacts(s)
			v := Diagnose(f)
			checkWords(t, v)
			best := ""
			if causes := v.CausesOn("master-2"); len(causes) > 0 {
				best = causes[0].ID
			}
			destroys := v.Recommended.Procedure == rejoin || v.Recommended.Procedure == restore
			if s.Want == "" {
				// Nothing of its own is wrong, or nothing that one log can tell.
				if destroys && s.WAL || s.WAL && best != "" && best != "unknown" && best != "network-partition" {
					t.Errorf("%s\n%s", s.How, describe(v))
				}
				return
			}
			if best != s.Want {
				t.Errorf("%s: best cause %q, want %q\n%s", s.How, best, s.Want, describe(v))
			}
			if logrules.Known().Causes[s.Want].Data != destroys {
				t.Errorf("%s: recommended %s\n%s", s.How, v.Recommended.Procedure, describe(v))
			}
			for _, c := range v.CausesOn("master-2") {
				for _, e := range c.Evidence {
					if e.Source == "log" && (e.Line < 1 || e.Line > len(s.Lines)) {
						t.Errorf("evidence of %s names line %d of %d", c.ID, e.Line, len(s.Lines))
					}
				}
			}
		})
	}
}

// TestRealEtcd breaks real members now and reads what they say: the samples
// cannot have grown out of date without this failing.
func TestRealEtcd(t *testing.T) {
	for _, sc := range scenarios {
		if !sc.live {
			continue
		}
		t.Run(sc.name, func(t *testing.T) {
			t.Parallel()
			m := sc.do(t)
			s := logtest.Sample{Name: sc.name, How: sc.how, Want: sc.want, Exit: exitOf(m), WAL: m.hasWAL(), Lines: m.output()}
			f := sampleFacts(s)
			v := Diagnose(f)
			best := ""
			// A busy machine makes every etcd complain of its disk a little.
			if causes := v.CausesOn("master-2"); len(causes) > 0 && (sc.want != "" || causes[0].Confidence.Weight() > 1) {
				best = causes[0].ID
			}
			if best != sc.want {
				t.Errorf("%s: best cause %q, want %q\n%s", sc.how, best, sc.want, describe(v))
			}
		})
	}
}

// TestMutations: dropping and shuffling lines, mixing in a healthy member's,
// and more members being down may make an answer weaker. It never becomes one
// that destroys data where it was none.
func TestMutations(t *testing.T) {
	t.Parallel()
	noise := logtest.ReadSample(t, "healthy").Lines
	tried, rounds := 0, 2
	if labtest.More() {
		rounds = 7
	}
	try := func(t *testing.T, before nodeops.Procedure, f etcdops.Facts, what string) {
		t.Helper()
		tried++
		after := Diagnose(f)
		p := after.Recommended.Procedure
		if (p == rejoin || p == restore || p == salvage) && before != rejoin && before != restore && before != salvage {
			t.Fatalf("%s: %s became %s\n%s", what, before, p, describe(after))
		}
	}
	bases := map[string]func() etcdops.Facts{}
	for _, s := range logtest.Samples(t) {
		bases[s.Name] = func() etcdops.Facts { return sampleFacts(s) }
		// The same trouble, two days after a data fault that was got over.
		bases[s.Name+" after an old incident"] = func() etcdops.Facts {
			f := sampleFacts(s)
			n := &f.Nodes[1]
			now := n.Journal
			n.Journal = nil
			journal(n, 90, saysRunning, saysBadDB)
			journal(n, 91, saysRunning, saysServing)
			for i := range n.Journal {
				n.Journal[i].Time = n.Journal[i].Time.Add(-48 * time.Hour)
			}
			old := len(n.Journal)
			for _, l := range now {
				l.N += old
				n.Journal = append(n.Journal, l)
			}
			return f
		}
	}
	for _, name := range slices.Sorted(maps.Keys(bases)) {
		base := bases[name]
		t.Run(name, func(t *testing.T) {
			rng := rand.New(rand.NewPCG(2026, uint64(len(name))))
			before := Diagnose(base()).Recommended.Procedure
			for range rounds {
				f := base()
				n := &f.Nodes[1]
				for i := len(n.Journal) - 1; i >= 0; i-- {
					if rng.IntN(3) == 0 {
						n.Journal = append(n.Journal[:i], n.Journal[i+1:]...)
					}
				}
				try(t, before, f, "lines dropped")
				f = base()
				n = &f.Nodes[1]
				rng.Shuffle(len(n.Journal), func(i, k int) { n.Journal[i], n.Journal[k] = n.Journal[k], n.Journal[i] })
				try(t, before, f, "lines shuffled")
				f = base()
				n = &f.Nodes[1]
				for range 10 {
					at := rng.IntN(len(n.Journal) + 1)
					l := nodeops.LogLine{N: at + 1, Unit: "etcd", PID: n.Service.MainPID, Text: noise[rng.IntN(len(noise))]}
					if at < len(n.Journal) {
						l.Time, l.PID = n.Journal[at].Time, n.Journal[at].PID
					}
					n.Journal = append(n.Journal[:at:at], append([]nodeops.LogLine{l}, n.Journal[at:]...)...)
				}
				try(t, before, f, "healthy lines mixed in")
				f = base()
				n = &f.Nodes[1]
				for i := range n.Journal {
					if text := n.Journal[i].Text; rng.IntN(4) == 0 && len(text) > 0 {
						n.Journal[i].Text = text[:rng.IntN(len(text))]
					}
				}
				try(t, before, f, "lines cut")
				f = base()
				down := []func(f *etcdops.Facts, i int) *nodeops.NodeFacts{stopped, killLooped, hung, weird}[rng.IntN(4)]
				down(&f, 3)
				if rng.IntN(2) == 0 {
					stopped(&f, 1)
				}
				noLeader(&f)
				try(t, before, f, "more members down")
			}
		})
	}
	if tried < 300*rounds {
		t.Errorf("only %d mutations", tried)
	}
}

// TestEveryMutationOfTheClusterStaysSafe drops facts instead of lines: what is
// not known any more must not make anything look broken.
func TestForgettingFactsIsSafe(t *testing.T) {
	rng := rand.New(rand.NewPCG(7, 7))
	break3 := []func(f *etcdops.Facts, i int){
		func(f *etcdops.Facts, i int) { stopped(f, i) }, func(f *etcdops.Facts, i int) { killLooped(f, i) },
		func(f *etcdops.Facts, i int) { hung(f, i) }, func(f *etcdops.Facts, i int) { weird(f, i) },
		func(f *etcdops.Facts, i int) { silent(f, i) }, unreachable, func(*etcdops.Facts, int) {}, func(*etcdops.Facts, int) {},
	}
	for round := range 4000 {
		f := cluster(3 + 2*rng.IntN(2))
		for i := 1; i <= len(f.Nodes); i++ {
			break3[rng.IntN(len(break3))](&f, i)
		}
		up := 0
		for _, n := range f.Nodes {
			if n.Endpoint.Answers {
				up++
			}
		}
		if up <= len(f.Nodes)/2 {
			noLeader(&f)
		}
		for i := range f.Nodes {
			n := &f.Nodes[i]
			switch rng.IntN(8) {
			case 0:
				n.Service = nodeops.ServiceFacts{}
			case 1:
				n.Data, n.WAL = nodeops.DirFacts{}, nodeops.DirFacts{}
			case 2:
				n.Data.Error, n.Data.HasWAL, n.WAL.HasWAL = "permission denied", false, false
			case 3:
				n.Env = etcdconf.EnvFacts{}
			case 4:
				n.Running = nil
			case 5:
				n.Endpoint.OwnMembers, n.Endpoint.Hash = nil, ""
			}
		}
		if rng.IntN(4) == 0 {
			f.Members, f.MembersFrom = nil, ""
		}
		v := Diagnose(f)
		if p := v.Recommended.Procedure; p == rejoin || p == restore {
			t.Fatalf("round %d: %s without any sign of broken data\n%s", round, p, describe(v))
		}
		if v.Quorum.Needed != v.Quorum.Voters/2+1 {
			t.Fatalf("round %d: %+v", round, v.Quorum)
		}
		checkWords(t, v)
	}
}

func BenchmarkDiagnose(b *testing.B) {
	lines := logtest.ReadSample(b, "stopped").Lines
	f := cluster(5)
	for i := range f.Nodes {
		for len(f.Nodes[i].Journal) < 200 {
			journal(&f.Nodes[i], 1001+i, lines[:min(len(lines), 200-len(f.Nodes[i].Journal))]...)
		}
	}
	badDB(&f, 2)
	b.ReportAllocs()
	for b.Loop() {
		Diagnose(f)
	}
}
