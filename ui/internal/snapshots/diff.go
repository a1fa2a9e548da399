package snapshots

import (
	"context"
	"slices"
	"strings"

	"github.com/aymanbagabas/go-udiff"
	"github.com/charmbracelet/x/ansi"

	"github.com/novatui/novatui/app/backend/snapshotview"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/theme"
)

// objectDiff is how two versions of an object differ.
type objectDiff struct {
	// hunks is a unified diff without its two file names, and sides says what - and + stand for.
	hunks string
	sides msg.Msg
	// note says what the diff does not show, or why there is none.
	note msg.Msg
}

// prepareDiff returns the work that compares the selected object with the live one, or the selected version with the
// one before it. It is nil if there is nothing to compare.
func (d *diffView) prepareDiff(reveal bool) func(context.Context, snapshotview.Manifest) objectDiff {
	id, history := d.preview.id, d.changes.history
	if history == nil {
		if !slices.Contains(d.changes.List, snapshotview.Change{Object: id, Type: snapshotview.Changed}) {
			return nil
		}
		return func(ctx context.Context, stored snapshotview.Manifest) objectDiff {
			live, err := d.source.ReadLiveObject(ctx, id, stored.Key, reveal)
			return compareManifests(stored, live, msg.M("ui.snapshots.diff.live"), reveal, err)
		}
	}
	versions, at := d.listVersions(), d.changes.versionAt
	if at+1 >= len(versions) || versions[at+1].Event == snapshotview.EventDeleted {
		return nil
	}
	sides := msg.M("ui.snapshots.diff.versions", "before", versions[at+1].Revision, "after", versions[at].Revision)
	return func(ctx context.Context, selected snapshotview.Manifest) objectDiff {
		previous, err := history.Values.ReadVersion(ctx, id, versions[at+1], reveal)
		return compareManifests(previous, selected, sides, reveal, err)
	}
}

func compareManifests(before, after snapshotview.Manifest, sides msg.Msg, revealed bool, readErr error) objectDiff {
	if readErr != nil {
		return objectDiff{note: msg.M("ui.snapshots.diff.failed", "why", explainError(readErr))}
	}
	d := objectDiff{sides: sides, hunks: strings.TrimPrefix(udiff.Unified("a", "b", before.YAML, after.YAML), "--- a\n+++ b\n")}
	switch {
	case before.Secret && !revealed:
		d.note = msg.M("ui.snapshots.diff.hidden", "key", keys.Label(keys.Reveal))
	case d.hunks == "":
		d.note = msg.M("ui.snapshots.diff.same")
	}
	return d
}

func (v *preview) showsDiff() bool { return v.diff.hunks != "" && !v.whole }

// renderLines returns the diff or the manifest in colour, with long lines continued on the next.
func (v *preview) renderLines(t *theme.Theme, w int) []string {
	content := v.manifest.YAML
	if v.showsDiff() {
		content = v.diff.hunks
	}
	tokens := map[byte]theme.Token{'-': theme.Bad, '+': theme.Good, '@': theme.Dim}
	var lines []string
	for line := range strings.Lines(content) {
		for row := range strings.SplitSeq(ansi.Hardwrap(text.Clean(strings.TrimSuffix(line, "\n")), w, true), "\n") {
			if token, marked := tokens[line[0]]; marked && v.showsDiff() {
				row = t.S(token, row)
			} else if key, value, ok := strings.Cut(row+" ", ": "); ok {
				row = t.S(theme.Dim, key+":") + strings.TrimRight(" "+value, " ")
			}
			lines = append(lines, row)
		}
	}
	return lines
}
