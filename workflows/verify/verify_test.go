package verify

import (
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/test/testkit/guardtest"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
)

// TestMembershipWithoutQuorumsWord verifies that etcd 3.4 has no member list that a quorum
// confirms; there the lists of all members must agree.
func TestMembershipWithoutQuorumsWord(t *testing.T) {
	own := func(f *etcdops.Facts) {
		f.MembersFrom = etcdops.FromLocal
		for i := range f.Nodes {
			f.Nodes[i].Endpoint.OwnMembers, f.Nodes[i].Endpoint.OwnMembersFrom = slices.Clone(f.Members), etcdops.FromLocal
		}
	}
	for name, c := range map[string]struct {
		change func(*etcdops.Facts)
		want   bool
	}{
		"quorum's word":          {func(*etcdops.Facts) {}, true},
		"all agree":              {own, true},
		"nobody says":            {func(f *etcdops.Facts) { f.MembersFrom = etcdops.FromEnv }, false},
		"one has another list":   {func(f *etcdops.Facts) { own(f); f.Nodes[1].Endpoint.OwnMembers[0].ID = "ff" }, false},
		"one has a shorter list": {func(f *etcdops.Facts) { own(f); f.Nodes[2].Endpoint.OwnMembers = f.Members[:2] }, false},
		"one tells at its peer port only": {
			func(f *etcdops.Facts) { own(f); f.Nodes[0].Endpoint.OwnMembersFrom = etcdops.FromPeer }, false,
		},
		"one is not healthy": {func(f *etcdops.Facts) { own(f); f.Nodes[2].Endpoint.Healthy = false }, false},
	} {
		t.Run(name, func(t *testing.T) {
			f, v := guardtest.NewFacts(3)
			in := planning.NewInput(planning.Stored{Facts: f, Verdict: v}, planning.Request{})
			c.change(&f)
			if got := isMembershipRight(in, f, query.NodeNames(f)); got != c.want {
				t.Errorf("membershipRight = %v, want %v", got, c.want)
			}
		})
	}
}

// TestWhatIsProved verifies that each claim stands or falls by itself, a silent member leaves
// open what it would have said, and one that the run was not about is named.
func TestWhatIsProved(t *testing.T) {
	silent := func(f *etcdops.Facts, v *etcdops.Verdict) { guardtest.FailMember(f, v, 1, etcdops.Cause{}) }
	for name, c := range map[string]struct {
		change func(*etcdops.Facts, *etcdops.Verdict)
		nodes  []string // that the run was about; all where empty
		not    string   // "ID=result" of what is not proved
	}{
		"all well":            {func(*etcdops.Facts, *etcdops.Verdict) {}, nil, ""},
		"one silent":          {silent, nil, "members=disproved leader=unproved cluster=unproved hash=unproved lag=unproved alarms=unproved"},
		"another one is down": {silent, []string{"master-1", "master-3"}, ""},
		"still a learner":     {func(f *etcdops.Facts, _ *etcdops.Verdict) { f.Nodes[2].Endpoint.Learner = true }, nil, "members=disproved"},
		"membership": {func(f *etcdops.Facts, _ *etcdops.Verdict) {
			f.Members = append(f.Members, nodeops.Member{ID: "ff"})
		}, nil, "members=disproved"},
		"two leaders":  {func(f *etcdops.Facts, _ *etcdops.Verdict) { f.Nodes[2].Endpoint.LeaderID = "a2" }, nil, "leader=disproved"},
		"two clusters": {func(f *etcdops.Facts, _ *etcdops.Verdict) { f.Nodes[0].Endpoint.ClusterID = "c2" }, nil, "cluster=disproved"},
		"data differ":  {func(f *etcdops.Facts, _ *etcdops.Verdict) { f.Nodes[0].Endpoint.Hash = "1" }, nil, "hash=disproved"},
		"no hash":      {func(f *etcdops.Facts, _ *etcdops.Verdict) { f.Nodes[0].Endpoint.Hash = "" }, nil, "hash=unproved"},
		"far behind":   {func(f *etcdops.Facts, _ *etcdops.Verdict) { f.Nodes[0].Endpoint.Applied -= query.MaxLag + 1 }, nil, "lag=disproved"},
		"alarm": {func(f *etcdops.Facts, _ *etcdops.Verdict) {
			f.Nodes[0].Endpoint.Alarms = []string{"CORRUPT"}
		}, nil, "alarms=disproved"},
		"quota used up": {func(f *etcdops.Facts, _ *etcdops.Verdict) {
			f.Nodes[0].Endpoint.Alarms, f.Nodes[1].Endpoint.Errors = []string{"NOSPACE"}, []string{"memberID:1 alarm:NOSPACE"}
		}, nil, "alarms=unproved"},
		"forced": {func(f *etcdops.Facts, _ *etcdops.Verdict) {
			f.Nodes[0].Running = []nodeops.ProcessFacts{{Argv: []string{"etcd", "--force-new-cluster"}}}
		}, nil, "not-forced=disproved"},
	} {
		t.Run(name, func(t *testing.T) {
			f, v := guardtest.NewFacts(3)
			in := planning.NewInput(planning.Stored{Facts: f, Verdict: v}, planning.Request{})
			f.Members, f.Nodes, v.Members = slices.Clone(f.Members), slices.Clone(f.Nodes), slices.Clone(v.Members)
			c.change(&f, &v)
			nodes := c.nodes
			if nodes == nil {
				nodes = query.NodeNames(f)
			}
			var not []string
			proofs := Cluster(in, f, v, nodes)
			for _, p := range proofs {
				if p.Result != Proved {
					not = append(not, strings.TrimPrefix(p.Title.ID, "proof.")+"="+string(p.Result))
				}
			}
			if got := strings.Join(not, " "); got != c.not {
				t.Errorf("not proved: %q, want %q", got, c.not)
			}
			if others := proofs[0].Title.ID == "proof.members-of-run"; others != (c.nodes != nil) {
				t.Errorf("the first claim is %s", proofs[0].Title.ID)
			}
		})
	}
}

// TestAnAPIServerThatDoesNotTell returns waited for as long as it may have just started, and does
// not hold up a run for ever.
func TestAnAPIServerThatDoesNotTell(t *testing.T) {
	for answer, want := range map[nodeops.ReadyzFacts]bool{
		{Mute: true, Answer: "403 Forbidden"}:      true,
		{Asked: true, Answer: "500 not ready yet"}: false,
		{Asked: true, OK: true}:                    true, // nothing is left at all
	} {
		f, v := guardtest.NewFacts(3)
		f.Nodes[0].Readyz = nodeops.ReadyzFacts{Asked: true, OK: true}
		in := planning.NewInput(planning.Stored{Facts: f, Verdict: v}, planning.Request{})
		now := f
		now.Nodes = slices.Clone(f.Nodes)
		now.Nodes[0].Readyz = answer
		if got := OnlyUnverifiable(Missing(Cluster(in, now, v, query.NodeNames(f)))); got != want {
			t.Errorf("%+v: only untold %t", answer, got)
		}
	}
}

// TestKubernetesWritesAgain verifies that an API server that does not write leaves its proof open, and
// the run waits for it as long as for one that does not tell whether it is ready.
func TestKubernetesWritesAgain(t *testing.T) {
	f, _ := guardtest.NewFacts(3)
	servers := func(revisions ...int64) etcdops.KubernetesFacts {
		k := etcdops.KubernetesFacts{Nodes: []etcdops.Heartbeat{{Name: "w1"}}}
		for i, r := range revisions {
			k.Servers = append(k.Servers, etcdops.Heartbeat{Name: f.Nodes[i].Address, Revision: r})
		}
		return k
	}
	for name, c := range map[string]struct {
		now  etcdops.KubernetesFacts
		want ProofResult
	}{
		"all write":                         {servers(11, 12, 13), Proved},
		"one has not written since":         {servers(11, 10, 13), Unproved},
		"the entry of one has gone with it": {servers(11, 12), Unproved},
		"one writes under another address":  {withServer(servers(11, 12), "192.0.2.7", 13), Proved},
		"a stranger does not count twice":   {withServer(servers(11), "192.0.2.7", 13), Unproved},
		"a stranger does not speak for one": {withServer(servers(11, 10, 12), "192.0.2.7", 13), Unproved},
	} {
		p := verifyWrites(f, c.now, query.NodeNames(f), 10)
		if p.Result != c.want || p.Detail.Zero() || len(p.Evidence) != len(c.now.Servers) {
			t.Errorf("%s: %+v, want %s", name, p, c.want)
		}
		if !OnlyUnverifiable(Missing([]Proof{p})) {
			t.Errorf("%s: the run would wait for it until it fails", name)
		}
	}
}

func withServer(k etcdops.KubernetesFacts, address string, revision int64) etcdops.KubernetesFacts {
	k.Servers = append(k.Servers, etcdops.Heartbeat{Name: address, Revision: revision})
	return k
}

// state is a cluster at planning time and now, both healthy until a test changes them.
type state struct {
	in *planning.Input
	f  etcdops.Facts
	v  etcdops.Verdict
}

// newState returns the state of a procedure on master-2 of three nodes.
func newState(p nodeops.Procedure) *state {
	var s planning.Stored
	s.Facts, s.Verdict = guardtest.NewFacts(3)
	c := &state{in: planning.NewInput(s, planning.Request{Procedure: p, Nodes: []string{"master-2"}})}
	c.f, c.v = guardtest.NewFacts(3)
	return c
}

// TestProofsNameWhatIsMissing covers the claims that depend on the procedure, or on why a member is not healthy.
func TestProofsNameWhatIsMissing(t *testing.T) {
	for want, change := range map[string]func(*state){
		"proof.no-answer":   func(c *state) { guardtest.FailMember(&c.f, &c.v, 1, etcdops.Cause{}) },
		"proof.not-healthy": func(c *state) { c.f.Nodes[1].Endpoint.Healthy = false },
		"proof.certs.old": func(c *state) {
			c.in.Request.Procedure = nodeops.ProcedureRenew
			guardtest.AddCerts(&c.in.Facts, c.f.CollectedAt)
			guardtest.AddCerts(&c.f, c.f.CollectedAt)
		},
		"proof.removed.still": func(c *state) { c.in.Request.Procedure = nodeops.ProcedureRemove },
	} {
		c := newState(nodeops.ProcedureRestore)
		change(c)
		proofs := Cluster(c.in, c.f, c.v, query.NodeNames(c.f))
		if !slices.ContainsFunc(proofs, func(p Proof) bool { return p.Result == Disproved && p.Detail.ID == want }) {
			t.Errorf("nothing is disproved with %s: %+v", want, proofs)
		}
	}
}

// TestEvidenceOfOlderRunsIsReadable: journals from before evidence had a language
// hold plain strings.
func TestEvidenceOfOlderRunsIsReadable(t *testing.T) {
	old := `{"Title":{"id":"proof.lag"},"Result":"proved","Detail":{"id":""},"Evidence":["m1: revision 5, applied 7, 0 behind"]}`
	proofs := Read(map[string]string{"proof.00": old})
	if len(proofs) != 1 || inRussian(proofs[0].Evidence) != "m1: revision 5, applied 7, 0 behind" {
		t.Fatalf("got %+v", proofs)
	}
	f := etcdops.Facts{Nodes: []nodeops.NodeFacts{{Node: "m1", Endpoint: nodeops.EndpointFacts{Answers: true, Revision: 5, Applied: 7}}, {Node: "m2"}}}
	got := inRussian(verifyLag(f, []string{"m1", "m2"}).Evidence)
	if !strings.Contains(got, "ревизия 5") || !strings.Contains(got, "m2: нет ответа") {
		t.Errorf("Russian evidence is %q", got)
	}
}

func inRussian(evidence []msg.Msg) string {
	var lines []string
	for _, m := range evidence {
		lines = append(lines, msg.New("ru").S(m))
	}
	return strings.Join(lines, "\n")
}

// TestVerifyAlarms: an alarm counts on any node, an error or silence only on a node of the run, and an exhausted
// quota only for a defragmentation.
func TestVerifyAlarms(t *testing.T) {
	const corrupt, quota = "CORRUPT", "memberID:1 alarm:NOSPACE"
	type endpoint = nodeops.EndpointFacts
	up := endpoint{Answers: true}
	raising := func(alarms ...string) endpoint { return endpoint{Answers: true, Alarms: alarms} }
	failing := func(errs ...string) endpoint { return endpoint{Answers: true, Errors: errs} }
	for name, c := range map[string]struct {
		defrag    bool
		endpoints [3]endpoint // the first two are expected to be healthy
		result    ProofResult
		detail    string
		evidence  int
	}{
		"none":                      {false, [3]endpoint{up, up, up}, Proved, "", 0},
		"an alarm":                  {false, [3]endpoint{raising(corrupt), up, up}, Disproved, "proof.alarm", 1},
		"an alarm elsewhere":        {false, [3]endpoint{up, up, raising(corrupt)}, Disproved, "proof.alarm", 1},
		"an error":                  {false, [3]endpoint{up, failing("no leader"), up}, Disproved, "proof.alarm", 1},
		"an error elsewhere":        {false, [3]endpoint{up, up, failing("no leader")}, Proved, "", 0},
		"the first is unreachable":  {false, [3]endpoint{{}, up, up}, Unproved, "proof.silent", 0},
		"another is unreachable":    {false, [3]endpoint{up, up, {}}, Proved, "", 0},
		"unreachable and an alarm":  {false, [3]endpoint{{}, raising(corrupt), up}, Disproved, "proof.alarm", 1},
		"the quota":                 {false, [3]endpoint{up, failing(quota), up}, Unproved, quotaLeft, 1},
		"the quota and unreachable": {false, [3]endpoint{{}, raising(quota), up}, Unproved, "proof.silent", 1},
		"the quota and an alarm":    {false, [3]endpoint{up, raising(quota, corrupt), up}, Disproved, "proof.alarm", 2},
		"the quota after a defrag":  {true, [3]endpoint{up, raising(quota), up}, Disproved, "proof.alarm", 1},
	} {
		s := newState(nodeops.ProcedureRestart)
		if c.defrag {
			s.in.Request.Procedure = nodeops.ProcedureDefrag
		}
		for i, e := range c.endpoints {
			s.f.Nodes[i].Endpoint = e
		}
		p := verifyAlarms(s.in, s.f, []string{"master-1", "master-2"})
		if p.Result != c.result || p.Detail.ID != c.detail || len(p.Evidence) != c.evidence {
			t.Errorf("%s: %+v", name, p)
		}
	}
}

// TestWhichAPIsAreVerified: a run waits for the API server of master-2 if it was ready or the run restarts it. Any
// other that responds is only reported.
func TestWhichAPIsAreVerified(t *testing.T) {
	type readyz = nodeops.ReadyzFacts
	ready, failing, mute := readyz{Asked: true, OK: true}, readyz{Asked: true}, readyz{Mute: true}
	for name, c := range map[string]struct {
		before, now        readyz
		restarted          bool
		required, optional string // "result detail", empty for no proof
	}{
		"there is none":         {readyz{}, readyz{}, false, "", ""},
		"it stays ready":        {ready, ready, false, "proved proof.api.detail", ""},
		"it fails since":        {ready, failing, false, "disproved proof.api-not-ready", ""},
		"it is mute since":      {ready, mute, false, "unproved proof.api-untold", ""},
		"restarted and ready":   {failing, ready, true, "proved proof.api.detail", ""},
		"restarted and failing": {failing, failing, true, "disproved proof.api-not-ready", ""},
		"it came back":          {failing, ready, false, "", "proved proof.api.detail"},
		"it still fails":        {failing, failing, false, "", "disproved proof.api-not-ready"},
		"it is still mute":      {mute, mute, false, "", "unproved proof.api-untold"},
	} {
		s := newState(nodeops.ProcedureRestore)
		s.in.Facts.Nodes[1].Readyz, s.f.Nodes[1].Readyz = c.before, c.now
		if c.restarted {
			s.in.Facts.Nodes[1].API.State = nodeops.ServiceRunning // a static pod, which a restore restarts
		}
		describe := func(proofs []Proof) string {
			i := slices.IndexFunc(proofs, func(p Proof) bool { return p.Title.ID == "proof.api" })
			if i < 0 {
				return ""
			}
			if len(proofs[i].Evidence) != 1 {
				t.Errorf("%s: other nodes are verified too: %+v", name, proofs[i])
			}
			return string(proofs[i].Result) + " " + proofs[i].Detail.ID
		}
		required, optional := describe(Cluster(s.in, s.f, s.v, query.NodeNames(s.f))), describe(OptionalAPIs(s.in, s.f))
		if required != c.required || optional != c.optional {
			t.Errorf("%s: required %q, optional %q", name, required, optional)
		}
	}
}
