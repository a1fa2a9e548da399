package workflows

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/fullbackup"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

// takenRebuild is the rebuild of one node, as it is stored and as the node is once it has its files.
type takenRebuild struct {
	stored  planning.Stored
	request planning.Request
	now     etcdops.Facts
	again   resurvey
}

func newTakenRebuild(inPod bool) takenRebuild {
	now, _ := factsOf(1)
	blank, n := now, &now.Nodes[0]
	from := fullbackup.Node{Etcd: n.Env.Values, BundleSHA256: strings.Repeat("c", 64), BundleBytes: 1 << 12}
	was := fullbackup.Survey{Data: nodeops.DirFacts{Path: n.Data.Path, Real: "/data/etcd", Exists: true, Empty: true}}
	blank.Members, blank.Nodes = nil, []nodeops.NodeFacts{{Node: n.Node, Address: n.Address, Reachable: true, Platform: nodeops.PlatformNone, Host: n.Host}}
	if inPod {
		from.Images = map[string]string{"etcd": "r/etcd:3.7.3-0", nodeops.APIServerName: "r/kube-apiserver:v1.34.3"}
		was.Etcdutl, was.EtcdutlVersion, was.MissingImages = "/layers/etcdutl", "3.7.3", []string{"r/kube-apiserver:v1.34.3"}
		n.Platform, n.APIEtcd = nodeops.PlatformKubeadm, []string{"https://127.0.0.1:2379"}
	} else {
		from.Unit = fullbackup.Unit{Name: "etcd.service", EnvFile: n.Env.Path, User: "etcd"}
		blank.Nodes[0].Versions = n.Versions
	}
	is := was
	is.MissingImages, is.KubeletEnabled, is.Data.Empty = nil, true, false
	return takenRebuild{
		stored: planning.Stored{
			Facts: blank, Snapshots: []nodeops.Snapshot{goodSnapshot(etcdops.LocalNode)},
			Rebuild: &fullbackup.Rebuild{Targets: []fullbackup.Target{{Node: n.Node, From: from, Survey: was}}},
		},
		request: planning.Request{Procedure: nodeops.ProcedureRebuild, Tag: "20261103-140314"},
		now:     now, again: resurvey{[]fullbackup.Target{{Node: n.Node, From: from, Survey: is}}},
	}
}

// rollBack returns the rollback of the entire run.
func (c takenRebuild) rollBack() takenRebuild {
	pl := newPlanner(nil, c.stored, c.request)
	u := &planning.Undone{Request: c.request, Facts: pl.In.Facts, Rebuild: c.stored.Rebuild}
	pl.Outline = func(d *draft.Plan) {
		for _, stage := range d.Stages {
			for _, step := range stage.Steps {
				u.Begun = append(u.Begun, step.ID)
			}
		}
	}
	build(pl)
	c.stored, c.request = planning.Stored{Facts: c.now, Undone: u}, planning.Request{Procedure: nodeops.ProcedureRollback, Tag: "20261103-150000"}
	return c
}

func (c takenRebuild) compare(s planning.Stored) msg.Msg {
	return planComparison{in: newPlanner(nil, s, c.request).In, resurvey: &c.again}.unlike(c.now, nil)
}

// fromOwnBackup matches what relocateBackup replaces.
var fromOwnBackup = regexp.MustCompile(`^\.(snapshots|(undone\.)?rebuild\.targets\[\]\.from)`)

// TestNoStoredFactOfARebuildReachesACommandUncompared is TestNoStoredFactReachesACommandUncompared for blank nodes.
func TestNoStoredFactOfARebuildReachesACommandUncompared(t *testing.T) {
	unit, pod := newTakenRebuild(false), newTakenRebuild(true)
	for name, c := range map[string]takenRebuild{"unit": unit, "pod": pod, "unit, rollback": unit.rollBack(), "pod, rollback": pod.rollBack()} {
		was, err := stepsOf(c.stored, c.request)
		if odd := c.compare(c.stored); err != nil || !odd.Zero() {
			t.Fatalf("%s: a run that nobody changed is refused: %v %s", name, err, msg.New("en").S(odd))
		}
		var words strings.Builder
		for _, c := range was {
			words.WriteString(strings.Join(c.Command.Argv, "\n"))
		}
		basis, refused := encoded(t, c.stored), 0
		tree := decoded(t, basis)
		for _, one := range textsIn(tree, "") {
			if !strings.Contains(words.String(), one.value) || notCompared.MatchString(one.where) || fromOwnBackup.MatchString(one.where) {
				continue
			}
			var changed planning.Stored
			one.set(one.value + "x")
			err := json.Unmarshal(encoded(t, tree), &changed)
			if one.set(one.value); err != nil {
				continue
			}
			would, err := stepsOf(changed, c.request)
			same := slices.EqualFunc(was, would, func(a, b engine.NodeCommand) bool {
				of, other := firstOther(a.Command, b.Command)
				return a.Node == b.Node && of == other
			})
			if err != nil || same {
				continue
			}
			if refused++; c.compare(changed).Zero() {
				t.Errorf("%s: %s = %q changes a command, and nobody notices", name, one.where, one.value+"x")
			}
		}
		if refused == 0 {
			t.Errorf("%s: no change has reached a command", name)
		}
	}
}

func TestRebuildIsNotTakenUnchecked(t *testing.T) {
	c := newTakenRebuild(false)
	pl := newPlanner(nil, c.stored, c.request)
	if found, _ := pl.Taken([]string{"master-1"}); found.Reason.ID != "guard.run-known.rebuild" {
		t.Errorf("without its backup: %+v", found)
	}
	pl.Frame = frame{&resurvey{}}
	if _, unseen := pl.Taken([]string{"master-1"}); len(unseen) != 1 {
		t.Error("a node that was not surveyed again counts as compared")
	}
}
