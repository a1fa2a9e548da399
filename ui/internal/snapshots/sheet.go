package snapshots

import (
	"errors"
	"slices"

	"github.com/novatui/novatui/app/backend/snapshotview"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows/engine"
)

// block is a paragraph, a command, or both. The zero block is an empty line.
type block struct {
	token   theme.Token
	text    msg.Msg
	item    bool // of a list
	command string
	// copied puts the command among those that y copies.
	copied bool
}

func renderBlocks(kit overlay.Kit, blocks []block, w int) []string {
	var lines []string
	for _, b := range blocks {
		first, next := "", ""
		if b.item {
			first, next = "- ", "  "
		}
		if !b.text.Zero() || b.command == "" {
			for _, line := range text.Wrap(kit.P.Whole(b.text), max(1, w-len(first))) {
				lines, first = append(lines, first+kit.T.S(b.token, line)), next
			}
		}
		for _, line := range wrapCommand(text.Clean(b.command), w) {
			lines = append(lines, zone.Target{Kind: zone.Command}.Mark(kit.T.S(theme.Command, line)))
		}
	}
	return lines
}

// describeCommands returns the section that names the equivalent commands. y copies the first.
func describeCommands(commands ...string) []block {
	blocks := []block{{}, {token: theme.Dim, text: msg.M("ui.snapshots.equivalent")}}
	for i, command := range commands {
		blocks = append(blocks, block{command: command, copied: i == 0})
	}
	return blocks
}

func explainError(err error) msg.Msg {
	var translated interface{ Message() msg.Msg }
	if errors.As(err, &translated) {
		return translated.Message()
	}
	return engine.Explain(err)
}

// describeError returns what failed, and the hint that the command would print.
func describeError(err error) []block {
	blocks := []block{{token: theme.Bad, text: explainError(err)}}
	if refused, ok := errors.AsType[*engine.RefusedError](err); ok && len(refused.Findings) > 0 {
		for _, f := range refused.Findings[1:] {
			blocks = append(blocks, block{token: theme.Bad, text: f.Reason})
		}
	}
	var advised interface{ Hint() msg.Msg }
	if errors.As(err, &advised) && !advised.Hint().Zero() {
		blocks = append(blocks, block{text: advised.Hint()})
	}
	return blocks
}

func describeVerification(v snapshotview.Verification) []block {
	var blocks []block
	for i, note := range v.Notes {
		b := block{text: note}
		if !v.Valid {
			b.token = theme.Bad
		} else if i == 0 {
			b.token = theme.Good
		}
		blocks = append(blocks, b)
	}
	return blocks
}

// describeChanges returns the full name of the selected object, the equivalent commands, and the last write's result.
func (d *diffView) describeChanges() []block {
	tree := d.changes
	blocks := []block{{token: theme.Strong, text: msg.Raw(tree.file.Name())}}
	commands := []string{d.formatTreeCommand()}
	if id := d.preview.id; id != (kubeobject.Object{}) {
		blocks = append(blocks, block{text: msg.Raw(id.String())})
		commands = append(commands, d.commands.formatGet(tree.file, id, d.findVersion().Until))
	}
	if tree.Omitted > 0 {
		blocks = append(blocks, block{token: theme.Warn, text: msg.M("ui.snapshots.omitted-why", "max", snapshotview.MaxChanges)})
	}
	if tree.history != nil {
		blocks = append(blocks, block{text: msg.M("ui.snapshots.history.times")})
		blocks = append(blocks, describeNotes(msg.M("ui.snapshots.history.wals"), theme.Dim, tree.history.Notes)...)
	}
	blocks = append(blocks, describeCommands(commands...)...)
	if len(tree.exports) == 0 {
		return blocks
	}
	for i := range blocks { // y copies the kubectl commands then
		blocks[i].copied = false
	}
	return slices.Concat(blocks, []block{{}}, d.commands.describeExports(tree.file, tree.exports))
}

// describeNotes returns a titled list. A text without arguments is not repeated for the next command.
func describeNotes(title msg.Msg, token theme.Token, notes []snapshotview.Note) []block {
	if len(notes) == 0 {
		return nil
	}
	blocks := []block{{}, {token: token, text: title}}
	notes = snapshotview.MergeNotes(notes)
	for i, n := range notes {
		b := block{text: n.Text, item: true, command: n.Command}
		if i > 0 && n.Command != "" && len(n.Text.Args) == 0 && n.Text.ID == notes[i-1].Text.ID {
			b.text = msg.Msg{}
		}
		blocks = append(blocks, b)
	}
	return blocks
}

// describeExports returns what `snapshot get` says of each file: what is missing first, and the warnings before the
// commands that they are about. y copies only the commands that restore the objects.
func (c commands) describeExports(f snapshotview.File, exports []snapshotview.Export) []block {
	var all snapshotview.Export
	var blocks []block
	for _, e := range exports {
		switch {
		case e.Path != "" && e.Object.Kind == namespaceKind:
			written := msg.M("ui.snapshots.written.namespace", "namespace", e.Object.Name, "n", e.Written, "wanted", e.Wanted, "fewer", e.Written < e.Wanted, "path", e.Path)
			blocks = append(blocks, block{token: theme.Good, text: written})
		case e.Path != "":
			blocks = append(blocks, block{token: theme.Good, text: msg.M("ui.snapshots.written", "object", e.Object.String(), "path", e.Path)})
		default:
			blocks = append(blocks, block{token: theme.Bad, text: msg.M("ui.snapshots.not-written", "object", e.Object.String())})
		}
		if e.Err != nil {
			blocks = append(blocks, describeError(e.Err)...)
		}
		all.HasSecret = all.HasSecret || e.HasSecret && e.Path != ""
		all.Missing, all.Warnings, all.Steps = append(all.Missing, e.Missing...), append(all.Warnings, e.Warnings...), append(all.Steps, e.Steps...)
		all.Changed, all.Skipped, all.Recreated = append(all.Changed, e.Changed...), append(all.Skipped, e.Skipped...), append(all.Recreated, e.Recreated...)
	}
	if all.HasSecret {
		blocks = append(blocks, block{token: theme.Warn, text: msg.M("ui.snapshots.holds-secrets")})
	}
	blocks = append(blocks, describeNotes(msg.M("undelete.title.missing"), theme.Bad, all.Missing)...)
	if len(all.Missing) > 0 {
		blocks = append(blocks, block{token: theme.Bad, text: msg.M("undelete.incomplete")}, block{text: msg.M("undelete.hint.incomplete")})
	}
	blocks = append(blocks, describeNotes(msg.M("undelete.title.warnings"), theme.Warn, all.Warnings)...)
	for _, step := range describeNotes(msg.M("ui.snapshots.steps"), theme.Accent, all.Steps) {
		step.copied = step.command != ""
		blocks = append(blocks, step)
	}
	blocks = append(blocks, describeNotes(msg.M("undelete.title.changed"), theme.Strong, all.Changed)...)
	blocks = append(blocks, describeNotes(msg.M("undelete.title.skipped"), theme.Strong, all.Skipped)...)
	blocks = append(blocks, describeNotes(msg.M("undelete.title.recreated"), theme.Strong, all.Recreated)...)
	blocks = append(blocks, block{}, block{token: theme.Dim, text: msg.M("undelete.bookkeeping")}, block{token: theme.Dim, text: msg.M("ui.snapshots.equivalent")})
	for _, e := range exports {
		b := block{command: c.formatGet(f, e.Object, e.Until)}
		if e.Object.Kind == namespaceKind && e.Wanted > 0 {
			b.token, b.text = theme.Dim, msg.M("ui.snapshots.equivalent.namespace")
		}
		blocks = append(blocks, b)
	}
	return blocks
}
