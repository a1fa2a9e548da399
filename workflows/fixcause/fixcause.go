// Package fixcause turns the actions of a verdict's causes into the stages of the procedure fix-cause.
package fixcause

import (
	"slices"
	"strconv"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane/action"
	"github.com/novatui/novatui/internal/sideeffect"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
)

// ListCauses returns the causes on a node that one run fixes. Of two that change the same file the second waits for the
// next diagnosis, because its line numbers may have changed by then.
func ListCauses(v etcdops.Verdict, node string) []etcdops.Cause {
	var causes []etcdops.Cause
	var files []string
	here := slices.DeleteFunc(slices.Clone(v.Causes), func(c etcdops.Cause) bool { return c.FindFixingNode() != node })
	hasRoot := slices.ContainsFunc(here, func(c etcdops.Cause) bool { return c.IsRoot() && !c.Symptom && c.Confidence != etcdops.Possible })
	for _, c := range here {
		actions := slices.Concat(c.ListTrials()...)
		overlaps := slices.ContainsFunc(actions, func(a action.Action) bool { return a.ChangesFile() && slices.Contains(files, a.Path) })
		if len(c.Actions) == 0 || !c.IsRoot() || c.Confidence == etcdops.Possible || c.Symptom && hasRoot || overlaps {
			continue
		}
		causes = append(causes, c)
		for _, a := range actions {
			files = append(files, a.Path)
		}
	}
	return causes
}

// FilterFixable returns those of the nodes on which a cause has actions.
func FilterFixable(v etcdops.Verdict, nodes []string) []string {
	return slices.DeleteFunc(slices.Clone(nodes), func(node string) bool { return len(ListCauses(v, node)) == 0 })
}

// KeepsEtcdDown reports whether the fix on some nodes takes away a manifest of etcd.
func KeepsEtcdDown(v etcdops.Verdict, nodes []string) bool {
	return slices.ContainsFunc(nodes, func(node string) bool { return slices.ContainsFunc(listChanges(v, node), change.keepsEtcdDown) })
}

// ListSideEffects returns what the fix on a node undoes or widens.
func ListSideEffects(v etcdops.Verdict, node string) []sideeffect.Effect {
	var effects []sideeffect.Effect
	for _, c := range listAllChanges(v, node) {
		if effects = append(effects, c.SideEffects...); c.Unmasks() {
			effects = append(effects, sideeffect.New(sideeffect.MaskedUnit, node, "unmask", "unit", c.Name))
		}
	}
	return effects
}

func listChanges(v etcdops.Verdict, node string) []change {
	var actions []action.Action
	for _, c := range ListCauses(v, node) {
		actions = append(actions, c.Actions...)
	}
	var changes []change
	for i, a := range action.Sort(actions) {
		changes = append(changes, change{Action: a, node: node, number: i + 1})
	}
	return changes
}

// groupNodes returns the nodes in the order in which they are changed: first and together those that serve nothing, and
// then the others one at a time.
func groupNodes(v etcdops.Verdict, nodes []string) [][]string {
	groups := [][]string{nil}
	for _, node := range nodes {
		if len(listWorking(v, node)) > 0 {
			groups = append(groups, []string{node})
		} else {
			groups[0] = append(groups[0], node)
		}
	}
	return slices.DeleteFunc(groups, func(group []string) bool { return len(group) == 0 })
}

// BuildStages returns the stages that fix the causes on the request's nodes, and verify that.
func (sb Steps) BuildStages() []engine.Stage {
	var stages []engine.Stage
	add := func(title msg.Msg, steps ...engine.Step) {
		stages = append(stages, engine.Stage{ID: "fix-" + strconv.Itoa(len(stages)+1), Title: title, Steps: steps})
	}
	for _, nodes := range groupNodes(sb.In.Verdict, sb.In.Request.Nodes) {
		for _, alike := range groupChanges(sb.In.Verdict, nodes) {
			var steps []engine.Step
			var on []string
			for _, c := range alike {
				s := sb.perform(c)
				s.Guards = sb.Guards(ListGuards(sb.In, []string{c.node})...)
				steps, on = append(steps, s), append(on, c.node)
			}
			add(msg.M("step.fix.title", "action", alike[0].describe(), "node", on), steps...)
		}
		check := sb.keepOrUndo(nodes)
		add(check.Title, check)
	}
	return append(stages, engine.Stage{ID: "prove", Title: msg.M("fix.stage.prove"), Steps: []engine.Step{sb.prove()}})
}

// groupChanges returns the changes of some nodes in their order. Equal ones share a group, and so run side by side.
func groupChanges(v etcdops.Verdict, nodes []string) [][]change {
	var groups [][]change
	for _, node := range nodes {
		for _, c := range listChanges(v, node) {
			at := slices.IndexFunc(groups, func(group []change) bool {
				g := group[0]
				return g.Kind == c.Kind && g.Path == c.Path && g.Name == c.Name && g.Peer == c.Peer && g.Old == c.Old && g.New == c.New
			})
			if at < 0 {
				at, groups = len(groups), append(groups, nil)
			}
			groups[at] = append(groups[at], c)
		}
	}
	slices.SortStableFunc(groups, func(a, b []change) int { return a[0].Rank() - b[0].Rank() })
	return groups
}

// BuildRollback returns the stages that take back a run, one node at a time and the last one first. A node on which no file
// or mask was touched is left alone.
func (sb Steps) BuildRollback() []engine.Stage {
	u := sb.In.Undone
	var stages []engine.Stage
	var checks []engine.NodeCommand
	for _, node := range slices.Backward(slices.Concat(groupNodes(u.Verdict, u.Request.Nodes)...)) {
		for _, s := range sb.undo(listBegun(u, node), u.Request.Tag) {
			s.Guards, checks = sb.Guards(guard.RequireSameMachine(u.Facts, []string{node})), append(checks, s.Checks...)
			stages = append(stages, engine.Stage{ID: "back-" + strconv.Itoa(len(stages)+1), Title: s.Title, Steps: []engine.Step{s}})
		}
	}
	return append(stages, engine.Stage{ID: "prove", Title: msg.M("rollback.stage.prove"), Steps: []engine.Step{sb.proveBack(checks)}})
}

// listBegun returns the restarts of a run on a node, and the other changes that it may have made. A later trial has no step
// of its own, and undoing one that was not made does nothing.
func listBegun(u *planning.UndoneRun, node string) []change {
	first := listChanges(u.Verdict, node)
	mayHaveTried := len(first) > 0 && u.HasBegun(first[len(first)-1].kind(), node)
	return slices.DeleteFunc(listAllChanges(u.Verdict, node), func(c change) bool {
		if c.number > len(first) {
			return !mayHaveTried
		}
		return (c.ChangesFile() || c.Unmasks()) && !u.HasBegun(c.kind(), node)
	})
}

func (sb Steps) findIndex(node string) int { return slices.Index(query.NodeNames(sb.In.Facts), node) }
