package fixcause

import (
	"path"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane/action"
	fileedit "github.com/novatui/novatui/etcdops/controlplane/change"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/internal/text/untrusted"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

// quotedLength keeps an error within three lines.
const quotedLength = 200

// ListUndoneEdits says which edits a completed run has undone, why, and where each edited file is kept: the operator has
// wanted that change, and will make it again.
func ListUndoneEdits(in *planning.Input, state engine.State) []msg.Msg {
	var texts []msg.Msg
	for _, f := range listAllFixes(in.Verdict, in.Request.Nodes) {
		trial := min(f.parseProgress(state.Values[f.slot]).trial, len(f.trials)-1)
		failure, _ := lists.Find(f.cause.Evidence, func(e etcdops.Evidence) bool { return e.Source != "changes" })
		for _, c := range f.trials[trial] {
			kept := path.Join(c.locateKept(in, in.Request.Tag), "old")
			if c.Kind == action.Unregister {
				line := "kubectl --kubeconfig " + remote.Quote(in.Node(c.node).Root+"/etc/kubernetes/admin.conf") + " create -f " + remote.Quote(kept)
				texts = append(texts, msg.M("fix.todo.webhook", "object", c.Path, "node", c.node, "line", line))
			}
			if c.Undoing == nil {
				continue
			}
			texts = append(texts, msg.M("fix.todo.undone", "node", c.node, "path", c.Path, "lines", fileedit.Summarize(c.ListEdits(), fileedit.Edit.FormatUndo),
				"error", untrusted.Truncate(failure.Text, quotedLength), "kept", kept, "existed", c.Undoing.Basis.Sum != ""))
			if c.Undoing.Source.IsDerived() && path.Base(path.Dir(c.Path)) == "manifests" && !slices.ContainsFunc(texts, isAboutKubeadm) {
				texts = append(texts, msg.M("fix.todo.kubeadm-config"))
			}
		}
	}
	return texts
}

func isAboutKubeadm(m msg.Msg) bool { return m.ID == "fix.todo.kubeadm-config" }
