package workflows

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/history"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/internal/planning"
	"github.com/novatui/novatui/workflows/internal/stepkit"
)

// editExporter is a Site that can read a member's objects.
type editExporter interface {
	ExportEdits(ctx context.Context, f etcdops.Facts, node string) (etcdops.ExportedEdits, error)
}

// slotEditsSaved is journalled once the objects are saved. A resumed run may no longer be able to read them.
const slotEditsSaved = "edits-saved"

// saveEdits returns the step that saves what people have changed only on a node's member. One that runs may get such
// changes until then.
func saveEdits(sb *stepkit.Builder, node string) []engine.Step {
	if own, _ := sb.In.Facts.Copies.Of(node); own.Edits == nil || own.Edits.Own.Count() == 0 && own.Kind != history.Member {
		return nil
	}
	return []engine.Step{{
		ID: planning.StepID("save-edits", node), Node: node, Effect: remote.Read,
		Title: msg.M("step.save-edits.title", "node", node), Why: msg.M("step.save-edits.why"), IfItFails: msg.M("step.save-edits.fail"),
		Do: func(ctx context.Context, x *engine.Exec) error {
			if _, saved := x.Value(slotEditsSaved); saved {
				return nil
			}
			return writeEdits(ctx, x, sb, node)
		},
	}}
}

func writeEdits(ctx context.Context, x *engine.Exec, sb *stepkit.Builder, node string) error {
	exporter, ok := sb.Live.Source.(editExporter)
	if !ok {
		return fmt.Errorf("reading the objects of %s: %w", node, errors.ErrUnsupported)
	}
	exported, err := exporter.ExportEdits(ctx, sb.In.Facts, node)
	if err != nil {
		return err
	}
	if exported.Saved > 0 {
		path, err := x.SaveFile("diverged-objects.yaml", exported.YAML)
		if err != nil {
			return err
		}
		x.Warn(msg.M("rejoin.edits.saved", "node", node, "n", exported.Saved, "path", path, "quoted", remote.Quote(path)))
	}
	if keys := exported.Skipped; len(keys) > 0 {
		x.Warn(msg.M("rejoin.edits.skipped", "keys", keys[:min(len(keys), named)], "n", len(keys), "aside", sb.In.AsidePath(node)))
	}
	return x.Set(slotEditsSaved, strconv.Itoa(exported.Saved))
}
