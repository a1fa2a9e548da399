package workflows

import (
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/engine"
)

// TestRestoreBringsItsTool: where a node has no tool that restores as it should, the plan begins with
// bringing novatui, and restores with it there alone; where novatui cannot run either, both are said.
func TestRestoreBringsItsTool(t *testing.T) {
	const own = "/var/lib/novatui/bin/etcdutl"
	none := msg.M("program.noexec", "path", "/var/lib")
	for what, c := range map[string]struct {
		tools   nodeops.ToolVersions
		uses    string
		blocked bool
	}{
		"has its tool":     {nodeops.ToolVersions{Etcdutl: "3.6.1", EtcdutlPath: "/opt/etcd/etcdutl", Own: nodeops.OwnTool{Path: own}}, "/opt/etcd/etcdutl", false},
		"has none":         {nodeops.ToolVersions{Etcdctl: "3.6.1", EtcdctlPath: "/opt/etcd/etcdctl", Own: nodeops.OwnTool{Path: own}}, own, false},
		"cannot bump":      {nodeops.ToolVersions{Etcdctl: "3.4.20", EtcdctlPath: "/opt/etcd/etcdctl", Own: nodeops.OwnTool{Path: own}}, own, false},
		"ours cannot":      {nodeops.ToolVersions{Etcdctl: "3.4.20", EtcdctlPath: "/opt/etcd/etcdctl", Own: nodeops.OwnTool{Why: none}}, "/opt/etcd/etcdctl", false},
		"neither can":      {nodeops.ToolVersions{Etcdctl: "3.6.1", EtcdctlPath: "/opt/etcd/etcdctl", Own: nodeops.OwnTool{Why: none}}, "", true},
		"nobody was asked": {nodeops.ToolVersions{Etcdctl: "3.6.1", EtcdctlPath: "/opt/etcd/etcdctl"}, "", true},
	} {
		f, v := factsOf(3)
		loseAll(&f, &v)
		f.Nodes[1].Versions = c.tools
		plan := mustBuild(t, noSite{found: []nodeops.Snapshot{goodSnapshot("master-1")}}, f, v, restoreFrom("master-1"))
		at := slices.IndexFunc(plan.Guards, func(g engine.Finding) bool { return g.ID == "tools" })
		if at < 0 || (plan.Guards[at].Result == engine.Block) != c.blocked {
			t.Errorf("%s: guards %+v", what, plan.Guards)
			continue
		}
		if why := msg.New("en").S(plan.Guards[at].Reason); c.blocked && strings.Contains(why, "noexec") == c.tools.Own.Why.Zero() {
			t.Errorf("%s: %s", what, why)
		}
		if c.blocked {
			continue
		}
		var brings []string
		used := map[string]bool{}
		for _, stage := range plan.Stages {
			for _, s := range stage.Steps {
				if stage.ID == "program" {
					brings = append(brings, s.Node)
				}
				for _, cmd := range s.Commands {
					if i := slices.Index(cmd.Command.Argv, "restore"); i > 0 && s.Node == "master-2" {
						used[cmd.Command.Argv[i-2]] = true
						if bumps := slices.Contains(cmd.Command.Argv, "--mark-compacted"); bumps != (what != "ours cannot") {
							t.Errorf("%s: moves revisions forward: %t", what, bumps)
						}
					}
				}
			}
		}
		want := []string(nil)
		if c.uses == own {
			want = []string{"master-2"}
		}
		if !slices.Equal(brings, want) || want != nil && plan.Stages[0].ID != "program" || !used[c.uses] || len(used) != 1 {
			t.Errorf("%s: brought to %v, restored with %v", what, brings, used)
		}
	}
}
