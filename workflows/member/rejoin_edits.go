package member

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/loss"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/stepkit"
)

// editExporter is a Site that can read a member's objects.
type editExporter interface {
	ExportEdits(ctx context.Context, f etcdops.Facts, node string) (collect.ExportedEdits, error)
}

const (
	EditsFile = "diverged-objects.yaml"
	// SlotEditsSaved counts the saved objects. Once it is journalled they are not read again: a resumed run may be unable to.
	SlotEditsSaved = "edits-saved"
	// SlotEditsSkipped counts the others, and slotEditsNamed has the first of their keys.
	SlotEditsSkipped, SlotEditsNamed = "edits-skipped", "edits-named"
)

// saveEdits returns the step that saves what people have changed only on a node's member. One that runs may get such
// changes until then.
func saveEdits(sb *stepkit.Builder, node string) []engine.Step {
	if own, _ := sb.In.Facts.Copies.Of(node); own.Edits == nil || own.Edits.Own.Count() == 0 && own.Kind != etcddb.Member {
		return nil
	}
	return []engine.Step{{
		ID: planning.StepID("save-edits", node), Node: node, Effect: remote.Read,
		Title: msg.M("step.save-edits.title", "node", node), Why: msg.M("step.save-edits.why"), IfItFails: msg.M("step.save-edits.fail"),
		Do: func(ctx context.Context, x *engine.Exec) error {
			if _, saved := x.Value(SlotEditsSaved); saved {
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
		if err := x.SaveFile(EditsFile, exported.YAML); err != nil {
			return err
		}
	}
	if keys := exported.Skipped; len(keys) > 0 {
		first := strings.Join(keys[:min(len(keys), loss.Named)], ", ")
		if err := stepkit.SetAll(x, map[string]string{SlotEditsSkipped: strconv.Itoa(len(keys)), SlotEditsNamed: first}); err != nil {
			return err
		}
	}
	return x.Set(SlotEditsSaved, strconv.Itoa(exported.Saved))
}
