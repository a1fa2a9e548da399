package postrestore

import (
	"bytes"
	"context"
	"path"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text/lazyregexp"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/live"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/stepkit"
)

// The kinds of the steps that are about a Node object. Their IDs end in its name.
const (
	StepSaveNode   planning.StepKind = "node-save"
	stepDeleteNode planning.StepKind = "node-delete"
)

// kubeNodeName matches a DNS subdomain, short enough for a file name with the additions of locateSavedNode.
var kubeNodeName = lazyregexp.MustParse(`^[a-z0-9]([a-z0-9.-]{0,230}[a-z0-9])?$`)

// IsKubeNodeName reports whether a name is safe as part of a URL and of a file name.
func IsKubeNodeName(name string) bool { return kubeNodeName().MatchString(name) }

// LocateSavedNode returns where a node keeps the YAML of a deleted Node object.
func LocateSavedNode(in *planning.Input, node, name string) string {
	return path.Join(in.Host(node).RunDir(in.Request.Tag), "node-"+name+".yaml")
}

func (sb postRestoreSteps) newNodeStep(kind planning.StepKind, what, name string, effect remote.Effect) (engine.Step, engine.NodeCommand) {
	s := stepkit.New(kind, sb.Via, effect, "name", name)
	s.ID = planning.StepID(kind, name)
	return s, sb.On(sb.Via, script.Command("node-object.sh", effect, kubectlTimeout, msg.M("postrestore.command."+what+"-node", "name", name),
		what, sb.In.Node(sb.Via).Root, name, LocateSavedNode(sb.In, sb.Via, name)), script.CheckTag(sb.In.Request.Tag))
}

// SaveNode returns the step that saves the YAML of a Node object.
func (sb postRestoreSteps) SaveNode(name string) engine.Step {
	s, save := sb.newNodeStep(StepSaveNode, "save", name, remote.Change)
	return sb.DoneWhenExists(s, LocateSavedNode(sb.In, sb.Via, name), save)
}

// DeleteNode returns the step that deletes the object which SaveNode has saved, if it is still stale.
func (sb postRestoreSteps) DeleteNode(name string) engine.Step {
	s, remove := sb.newNodeStep(stepDeleteNode, "delete", name, remote.Destroy)
	find := stepkit.Quiet(sb.kubectl(remote.Read, "get", "node", name, "--ignore-not-found", "-o", "name"))
	s.Commands, s.Checks = []engine.NodeCommand{remove}, sb.OnAll(sb.Via, []remote.Command{find})
	s.Guards = sb.Guards(sb.In.RequireIdentity([]string{sb.Via}), guard.RequireStaleNodes(sb.In.Facts.Kubernetes, []string{name}))
	s.Probe = func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
		out, err := x.Run(ctx, sb.Via, find)
		return stepkit.DoneIf(len(bytes.TrimSpace(out.Stdout)) == 0, err)
	}
	// Finalizers may keep the object for a while.
	s.Verify = func(ctx context.Context, x *engine.Exec) error {
		return live.Poll(ctx, x, kubeletLeaseLimit, kubePollInterval, s.Title, func(ctx context.Context) (bool, error) {
			probed, err := s.Probe(ctx, x)
			return probed == engine.Done, err
		})
	}
	return s
}
