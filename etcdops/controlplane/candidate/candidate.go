// Package candidate turns the differences in a node's files into trials for a program that fails. It ranks those of all
// sources, and decides when going back is wrong. It is made of pure functions.
package candidate

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/action"
	"github.com/novatui/novatui/etcdops/controlplane/change"
	"github.com/novatui/novatui/internal/lists"
)

// Failure is a program that a cause keeps from working.
type Failure struct {
	Program string
	// OnlyNamed says that the cause is too specific, or too uncertain, to blame a difference that it does not name.
	OnlyNamed bool
}

// Offer gives a cause the trials that may end it, and reports whether there are any. The cause's own actions must be no more
// than restarts. They come first unless the error names a difference: a program that is only slow then keeps its edits.
func Offer(f etcdops.Facts, c *etcdops.Cause, failure Failure) bool {
	node, _ := f.ControlPlane.Node(c.Node)
	errors := node.ListErrors(failure.Program)
	for _, e := range c.Evidence {
		errors = append(errors, e.Text)
	}
	if failure.OnlyNamed {
		errors = append(errors, msg.New("en").S(c.Title))
	}
	r := ranker{facts: f, node: node, program: failure.Program, errors: change.JoinErrors(errors...), onlyNamed: failure.OnlyNamed}
	ranked := r.rank()
	if len(ranked) == 0 {
		return false
	}
	var trials [][]action.Action
	for _, one := range ranked {
		trials = append(trials, r.listActions(one))
	}
	named := r.listNamed(ranked[0])
	restartsFirst := len(c.Actions) > 0 && len(named) == 0
	if restartsFirst && ranked[0].needsConsent() {
		return false
	}
	if restartsFirst {
		trials = slices.Insert(trials, 0, c.Actions)
	}
	c.Actions, c.Commands = trials[0], nil
	c.Trial = &etcdops.Trial{Program: failure.Program, Named: named, Others: trials[1:min(len(trials), MostTrials)]}
	r.describe(c, ranked[0][0].file, !restartsFirst && (c.Symptom || c.Confidence == etcdops.Possible))
	return true
}

func (r ranker) listNamed(c candidate) []string {
	var settings []string
	for _, ch := range c {
		edits := slices.DeleteFunc(slices.Clone(ch.file.Edits), func(e change.Edit) bool { return !r.errors.Names(e) })
		settings = lists.AppendNew(settings, listSettings(edits)...)
	}
	return settings
}

// describe adds the first difference to the evidence. It becomes the reason of a cause that had none.
func (r ranker) describe(c *etcdops.Cause, f change.File, isUnexplained bool) {
	words := "differs"
	switch {
	case f.Source.IsDerived():
		words = string(f.Source)
	case f.Source.HasServed():
		words = "changed"
	}
	args := []any{"name", r.program, "path", f.Path, "file", path.Base(f.Path), "source", f.DescribeSource(), "lines", f.Summarize()}
	c.CiteWords("changes", msg.M("change.cause."+words+".evidence", args...))
	if isUnexplained {
		c.Title, c.Why = msg.M("change.cause."+words+".title", args...), msg.M("change.cause."+words+".why", args...)
		c.Symptom, c.Confidence, c.Do = false, etcdops.Likely, nil
	}
}

// listActions returns the changes of a candidate, and the restarts after which their readers see them.
func (r ranker) listActions(c candidate) []action.Action {
	var actions []action.Action
	for _, ch := range c {
		actions = append(append(actions, ch.toAction()), r.listRestarts(ch.file.Program)...)
	}
	return action.Sort(append(actions, r.listRestarts(r.program)...))
}

func (ch choice) toAction() action.Action {
	f := ch.file
	a := action.Action{Kind: action.SetAccess, Path: f.Path, Old: f.Access.String(), New: f.EarlierAccess.String(), SideEffects: ch.sideEffects}
	// A file that is created gets the mode which kubeadm gives its own.
	access := cmp.Or(f.Access, f.EarlierAccess, change.Access{Owner: "0:0", Mode: "600"})
	if ch.setsAccess {
		access = f.EarlierAccess
	}
	if a.Access = access; len(f.Edits) == 0 {
		return a
	}
	a.Kind, a.Old, a.New = action.Patch, strings.Join(listSettings(f.Edits), ", "), ""
	a.Undoing = &action.Undoing{Source: f.Source, From: f.From, Basis: f.Basis, Removes: f.Kind == change.Added, Edits: f.Edits}
	return a
}

func (r ranker) listRestarts(program string) []action.Action {
	host, _ := r.facts.NodeByName(r.node.Name)
	kubelet := action.Action{Kind: action.ReloadUnit, Name: controlplane.Kubelet}
	switch unit, isUnit := r.findEtcdUnit(); {
	case program == change.Host:
		return nil
	case isUnit:
		return []action.Action{{Kind: action.RestartEtcd, Name: unit}}
	case program == controlplane.Etcd && len(host.Running) == 0 && r.node.Ready.Failed():
		// The kubelet starts no pod for a minute while it waits for an API server that hangs without its etcd.
		return []action.Action{{Kind: action.RestartPod, Name: controlplane.APIServer}, kubelet}
	case program == controlplane.Kubelet, program == controlplane.Etcd && len(host.Running) == 0:
		return []action.Action{kubelet}
	case program == r.node.Runtime.Program():
		return []action.Action{{Kind: action.ReloadUnit, Name: program}, kubelet}
	}
	// A kubelet without an API server never ends the old pod, and its restart ends the back-off.
	return []action.Action{{Kind: action.RestartPod, Name: program}, kubelet}
}

func listSettings(edits []change.Edit) []string {
	var settings []string
	for _, e := range edits {
		settings = lists.AppendNew(settings, e.Settings...)
	}
	return settings
}
