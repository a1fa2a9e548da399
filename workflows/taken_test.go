package workflows

import (
	"encoding/json"
	"errors"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/pemcert"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/rollback"
)

// text is a text somewhere in data that came as JSON.
type text struct {
	where string
	value string
	set   func(string)
}

// textsIn lists all of them, in the same order each time.
func textsIn(v any, where string) []text {
	var all []text
	each := func(name string, e any, set func(string)) {
		if s, ok := e.(string); ok {
			all = append(all, text{name, s, set})
			return
		}
		all = append(all, textsIn(e, name)...)
	}
	switch v := v.(type) {
	case map[string]any:
		for k, e := range v {
			each(where+"."+k, e, func(s string) { v[k] = s })
		}
	case []any:
		for i, e := range v {
			each(where+"[]", e, func(s string) { v[i] = s })
		}
	}
	slices.SortStableFunc(all, func(a, b text) int { return strings.Compare(a.where+a.value, b.where+b.value) })
	return all
}

// notCompared are the facts that may change a command and say nothing about a machine: who is
// in the membership, which whoever holds a member's certificate can change without a run; what
// etcd and the services did then, by which steps are chosen; and what the run was asked for.
var notCompared = regexp.MustCompile(`^\.(undone\.)?(verdict|facts\.(members|control_plane\.nodes\[\]\.kubelet\.active|nodes\[\]\.(node|endpoint|error_kind|platform|api|unit\.(state|name)|env\.values\.ETCD_INITIAL_CLUSTER))|begun|joined|run|title|request)`)

// TestNoStoredFactReachesACommandUncompared: whoever writes the copy of a run can put anything
// into its facts. Each text in them is changed in turn, in every procedure and its rollback: where
// that changes a command, the run must be refused on a cluster that is as it was.
func TestNoStoredFactReachesACommandUncompared(t *testing.T) {
	told, tried := map[string]bool{}, map[string]int{}
	cases := goldenCases()
	for _, name := range slices.Sorted(maps.Keys(cases)) {
		c := cases[name]
		f, v := factsOf(c.members)
		for i := range f.Nodes {
			f.Nodes[i].Versions = nodeops.ToolVersions{
				Etcd: "3.7.3", Etcdctl: "3.7.3", Etcdutl: "3.7.3",
				EtcdPath: "/opt/etcd/etcd", EtcdctlPath: "/opt/etcd/etcdctl", EtcdutlPath: "/opt/etcd/etcdutl",
			}
		}
		c.spoil(&f, &v)
		snapshot := goodSnapshot("master-1")
		f.Nodes[0].Snapshots = []nodeops.Snapshot{{Node: "master-1", Path: snapshot.Path}}
		p := mustBuild(t, noSite{found: []nodeops.Snapshot{snapshot}}, f, v, c.request)
		plans := map[string]engine.Plan{name: p}
		if p.NoReturnStage != p.Stages[0].ID {
			plans[name+", rollback"] = rollbackOf(t, f, v, p)
		}
		for name, p := range plans {
			r, stored := opened(t, p).Request, opened(t, p).Before
			was, err := stepsOf(stored, r)
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			unlike := func(s planning.Stored) msg.Msg {
				pl := newPlanner(nil, s, r)
				return planComparison{in: pl.In}.unlike(f, nil)
			}
			if odd := unlike(stored); !odd.Zero() {
				t.Errorf("%s: a run that nobody changed is refused: %s", name, msg.New("en").S(odd))
				continue
			}
			var said strings.Builder
			for _, c := range was {
				said.WriteString(strings.Join(slices.Concat(c.Command.Argv, c.Command.Env), "\n"))
			}
			words := said.String()
			for i, one := range textsIn(decoded(t, p.Basis), "") {
				// How a text comes into a command is much the same in every plan.
				if !strings.Contains(words, one.value) || notCompared.MatchString(one.where) || tried[one.where] >= 8 || tried[name+one.where] >= 2 {
					continue
				}
				tried[one.where]++
				tried[name+one.where]++
				tree := decoded(t, p.Basis)
				one = textsIn(tree, "")[i]
				one.set(one.value + "x")
				var changed planning.Stored
				if json.Unmarshal(encoded(t, tree), &changed) != nil {
					continue // a time, for example
				}
				would, err := stepsOf(changed, r)
				same := slices.EqualFunc(was, would, func(a, b engine.NodeCommand) bool {
					of, other := firstOther(a.Command, b.Command)
					return a.Node == b.Node && of == other
				})
				if err == nil && !same && unlike(changed).Zero() && !told[one.where] {
					told[one.where] = true
					t.Errorf("%s: %s = %q changes a command, and nobody notices", name, one.where, one.value+"x")
				}
			}
		}
	}
}

// TestTakingBackAnothersRunIsCompared: the data that a rollback moves to their place are those
// that the node shows, whatever the copy of the run says of them.
func TestTakingBackAnothersRunIsCompared(t *testing.T) {
	f, v := factsOf(3)
	loseAll(&f, &v)
	p := mustBuild(t, noSite{found: []nodeops.Snapshot{goodSnapshot("master-1")}}, f, v, restoreFrom("master-1"))
	stored := opened(t, p).Before
	stored.Facts.Nodes = slices.Clone(stored.Facts.Nodes)
	stored.Facts.Nodes[1].Data.Real = "/srv/of/somebody"
	forged := p
	forged.Basis = encoded(t, stored)
	for name, c := range map[string]struct {
		plan    engine.Plan
		taken   bool
		refused bool
	}{"my own": {forged, false, false}, "another's": {p, true, false}, "a forged one": {forged, true, true}} {
		state := wholeRun(c.plan)
		state.Taken = c.taken
		_, err := Rollback(t.Context(), noSite{}, f, v, c.plan, state)
		var refused *engine.RefusedError
		if errors.As(err, &refused) != c.refused || err != nil && !c.refused {
			t.Errorf("%s: %v", name, err)
			continue
		}
		if c.refused {
			for _, lang := range msg.Languages {
				if said := msg.New(lang).S(refused.Findings[0].Reason); !strings.Contains(said, "master-2") || !strings.Contains(said, "/srv/of/somebody") {
					t.Errorf("%s: %q does not say what differs, and where", lang, said)
				}
			}
		}
	}
}

// TestTakenOverHalfWay: what a run itself has done to its nodes is no difference.
func TestTakenOverHalfWay(t *testing.T) {
	for name, r := range map[string]planning.Request{"rejoin": rejoinOf("master-2"), "restore": restoreFrom("master-1")} {
		f, v := factsOf(3)
		if name == "restore" {
			loseAll(&f, &v)
		} else {
			down(&f, &v, 1, brokenDB)
		}
		snapshot := goodSnapshot("master-1")
		f.Nodes[0].Snapshots = []nodeops.Snapshot{{Node: "master-1", Path: snapshot.Path}}
		p := mustBuild(t, noSite{found: []nodeops.Snapshot{snapshot}}, f, v, r)
		in := opened(t, p).input()
		now := f
		now.Nodes = slices.Clone(f.Nodes)
		n := &now.Nodes[1]
		n.Asides = []string{n.Data.Path + ".novatui-" + p.Tag}
		n.Data, n.WAL = nodeops.DirFacts{Path: n.Data.Path}, nodeops.DirFacts{Path: n.WAL.Path}
		n.Service = nodeops.ServiceFacts{Name: n.Service.Name, State: nodeops.ServiceStopped, Held: true, HeldByUs: true}
		n.Env.SHA256, n.Env.Values = "written", maps.Clone(n.Env.Values)
		maps.Copy(n.Env.Values, rollback.WroteEnv(in, "master-2", "etcd1=https://10.0.0.1:2380"))
		now.Nodes[2] = nodeops.NodeFacts{Node: "master-3", Address: n.Address, ErrorKind: "unreachable"}
		now.Nodes[2].Address = f.Nodes[2].Address
		if odd := (planComparison{in: in}).unlike(now, []string{"master-3"}); !odd.Zero() {
			t.Errorf("%s: %s", name, msg.New("en").S(odd))
		}
	}
}

// TestReissueIsNotTakenOver: the facts say that a key was lost, which no node can confirm afterwards.
func TestReissueIsNotTakenOver(t *testing.T) {
	f, v := factsOf(3)
	withCerts(&f, f.CollectedAt.AddDate(0, 0, 7))
	for i := range f.Nodes[1].Certs {
		if c := &f.Nodes[1].Certs[i]; c.Use == "server" || c.Use == "peer" {
			c.Error, c.Defect = "no key", pemcert.KeyMissing
		}
	}
	p := mustBuild(t, noSite{}, f, v, renewOf("master-2"))
	for name, p := range map[string]engine.Plan{"the run": p, "its rollback": rollbackOf(t, f, v, p)} {
		for _, unseen := range [][]string{nil, {"master-2"}} {
			if odd := (planComparison{in: opened(t, p).input()}).unlike(f, unseen); odd.ID != "guard.run-known.reissue" {
				t.Errorf("%s, without %v: %q", name, unseen, msg.New("en").S(odd))
			}
		}
	}
}

func decoded(t *testing.T, b []byte) (tree any) {
	t.Helper()
	if err := json.Unmarshal(b, &tree); err != nil {
		t.Fatal(err)
	}
	return tree
}

func encoded(t *testing.T, tree any) []byte {
	t.Helper()
	b, err := json.Marshal(tree)
	if err != nil {
		t.Fatal(err)
	}
	return b
}
