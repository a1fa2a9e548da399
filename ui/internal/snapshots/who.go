package snapshots

import (
	"context"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend/snapshotview"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/ui/theme"
)

// searchAuditLogs shows who deleted or changed the selected object. It runs only on a key, because it reads
// gigabytes on the nodes.
func (d *diffView) searchAuditLogs() tea.Cmd {
	f, id := d.changes.file, d.preview.id
	command := d.source.FormatCommand("who", strings.ToLower(id.Kind), strings.TrimPrefix(id.Namespace+"/"+id.Name, "/"))
	return d.jobs.start(msg.M("ui.snapshots.busy.who"), func(ctx context.Context) apply {
		found, err := d.source.SearchAuditLogs(ctx, f, id)
		return func() tea.Cmd {
			if err != nil {
				d.jobs.showError(msg.M("ui.snapshots.failed.who"), err, command)
				return nil
			}
			equivalent := describeCommands(command)
			for i := range equivalent { // y prefers the commands that restore the object
				equivalent[i].copied = equivalent[i].copied && len(found.Commands) == 0
			}
			d.jobs.showResult(d.paint.newSheet(msg.M("ui.snapshots.title.who"), append(describeAttribution(found), equivalent...)))
			return nil
		}
	})
}

func describeAttribution(a snapshotview.Attribution) []block {
	var blocks []block
	for _, line := range a.Summary {
		blocks = append(blocks, block{token: theme.Strong, text: line})
	}
	blocks = append(blocks, block{}, block{token: theme.Dim, text: msg.M("ui.snapshots.who.searched")})
	for _, line := range a.Searched {
		blocks = append(blocks, block{text: line, item: true})
	}
	if !a.Next.Zero() {
		blocks = append(blocks, block{}, block{text: a.Next})
	}
	for _, command := range a.Commands {
		blocks = append(blocks, block{command: command, copied: true})
	}
	return blocks
}
