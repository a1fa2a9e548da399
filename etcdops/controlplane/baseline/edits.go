package baseline

import (
	"maps"
	"slices"
	"strings"

	"github.com/aymanbagabas/go-udiff/lcs"
	"sigs.k8s.io/yaml"

	"github.com/novatui/novatui/etcdops/controlplane/change"
	"github.com/novatui/novatui/internal/lists"
)

// hunk replaces some lines of the current text with some of the wanted one.
type hunk = lcs.Diff

// comparison is a file's text beside the one that it could get, as lines with their ends.
type comparison struct{ current, wanted []string }

const (
	// maxHunks bounds the work on a file that was written anew. Beyond it, the file has one edit.
	maxHunks = 40
	// maxShown bounds the lines of an edit, on each side.
	maxShown = 200
)

// isUsable reports whether a text has content, and parses if it is YAML.
func isUsable(e entry, text string) bool {
	if e.isManifest() {
		return readPodSettings(text) != nil
	}
	_, err := yaml.YAMLToJSON([]byte(text))
	return strings.TrimSpace(text) != "" && (err == nil || !strings.HasSuffix(e.path, ".yaml"))
}

// listEdits returns the differences between a text and a version that matter to its program.
func listEdits(e entry, text string, v version) []change.Edit {
	c := comparison{slices.Collect(strings.Lines(text)), slices.Collect(strings.Lines(v.text))}
	var groups []group
	switch hunks := c.splitHunks(lcs.DiffLines(c.current, c.wanted)); {
	case len(hunks) == 0, e.isManifest() && isSamePod(text, v.text):
	case len(hunks) > maxHunks, !isUsable(e, text), !isUsable(e, v.text):
		groups = []group{{hunks, c.nameLines(hunks...)}}
	case e.isManifest():
		groups = c.groupByPod(hunks)
	default:
		for _, h := range hunks {
			if lines := slices.Concat(c.current[h.Start:h.End], c.wanted[h.ReplStart:h.ReplEnd]); !lists.All(lines, isComment) {
				groups = append(groups, group{[]hunk{h}, c.nameLines(h)})
			}
		}
	}
	var edits []change.Edit
	for _, g := range groups {
		edits = append(edits, c.describe(e, g, v))
	}
	return edits
}

// group is hunks that are undone together, with the settings that they change.
type group struct {
	hunks    []hunk
	settings []string
}

// splitHunks separates adjacent flags and variables. A line that takes the place of one with another name may be its
// typo, so these two stay together.
func (c comparison) splitHunks(hunks []hunk) []hunk {
	var split []hunk
	for _, h := range hunks {
		current, wanted := listLoneSettings(c.current[h.Start:h.End]), listLoneSettings(c.wanted[h.ReplStart:h.ReplEnd])
		isOneSided := h.Start == h.End || h.ReplStart == h.ReplEnd
		if slices.Contains(current, "") || slices.Contains(wanted, "") || !isOneSided && !slices.Equal(current, wanted) {
			split = append(split, h)
			continue
		}
		for i := range max(len(current), len(wanted)) {
			split = append(split, hunk{
				Start: min(h.Start+i, h.End), End: min(h.Start+i+1, h.End),
				ReplStart: min(h.ReplStart+i, h.ReplEnd), ReplEnd: min(h.ReplStart+i+1, h.ReplEnd),
			})
		}
	}
	return split
}

// apply returns the current text with some hunks, which are in their order.
func (c comparison) apply(hunks []hunk) string {
	var lines []string
	next := 0
	for _, h := range hunks {
		lines, next = slices.Concat(lines, c.current[next:h.Start], c.wanted[h.ReplStart:h.ReplEnd]), h.End
	}
	return strings.Join(append(lines, c.current[next:]...), "")
}

// groupByPod returns the hunks that change the pod, joined where they touch the same setting. So comments, the order of
// keys and the defaults that a mirror pod has are no differences.
func (c comparison) groupByPod(hunks []hunk) []group {
	before := readPodSettings(c.apply(nil))
	hunks = c.dropCosmetic(hunks)
	var groups []group
	for start, end := 0, 1; end <= len(hunks); end++ {
		after := readPodSettings(c.apply(hunks[start:end]))
		switch {
		case after != nil:
			groups, start = joinGroup(groups, group{slices.Clone(hunks[start:end]), before.listDifferent(after)}), end
		case end == len(hunks): // They are valid only with earlier ones.
			return []group{{hunks, before.listDifferent(readPodSettings(c.apply(hunks)))}}
		}
	}
	return groups
}

// dropCosmetic takes out each run of a few hunks without which the result is the same pod. A key that has moved is two.
func (c comparison) dropCosmetic(hunks []hunk) []hunk {
	const longest = 3
	goal := readPodSettings(c.apply(hunks))
	for length := 1; length <= longest; length++ {
		for start := 0; start+length <= len(hunks); start++ {
			if rest := slices.Concat(hunks[:start], hunks[start+length:]); len(rest) > 0 && maps.Equal(readPodSettings(c.apply(rest)), goal) {
				hunks, start = rest, start-1
			}
		}
	}
	return hunks
}

func joinGroup(groups []group, next group) []group {
	groups = slices.DeleteFunc(groups, func(g group) bool {
		shares := len(lists.Without(g.settings, next.settings)) < len(g.settings)
		if shares {
			next = group{slices.Concat(g.hunks, next.hunks), lists.AppendNew(g.settings, next.settings...)}
		}
		return shares
	})
	slices.SortFunc(next.hunks, func(a, b hunk) int { return a.Start + a.ReplStart - b.Start - b.ReplStart })
	return append(groups, next)
}

// nameLines returns the settings on the lines of some hunks.
func (c comparison) nameLines(hunks ...hunk) []string {
	var names []string
	for _, h := range hunks {
		current, wanted := listSettings(c.current, h.Start, h.End), listSettings(c.wanted, h.ReplStart, h.ReplEnd)
		for _, s := range slices.Concat(lists.Without(current, wanted), lists.Without(wanted, current)) {
			if s.name != "" {
				names = lists.AppendNew(names, s.name)
			}
		}
	}
	return names
}

func (c comparison) describe(e entry, g group, v version) change.Edit {
	edit := change.Edit{Line: g.hunks[0].Start + 1}
	for _, name := range g.settings[:min(len(g.settings), maxShown)] {
		edit.Settings = append(edit.Settings, clip(name))
	}
	canUndo := true
	for _, h := range g.hunks {
		for i := h.Start; i < h.End && len(edit.Current) < maxShown; i++ {
			edit.Current = append(edit.Current, clip(maskLine(e, c.current, i)))
		}
		for i := h.ReplStart; i < h.ReplEnd && len(edit.Earlier) < maxShown; i++ {
			edit.Earlier = append(edit.Earlier, clip(maskLine(e, c.wanted, i)))
		}
		splices, ok := c.splice(e, h, v.referenceText)
		edit.Splices, canUndo = append(edit.Splices, splices...), canUndo && ok
	}
	if !canUndo {
		edit.Splices = nil
	}
	return edit
}

// splice returns the splices of a hunk; false if they would have to spell out a secret.
func (c comparison) splice(e entry, h hunk, reference string) ([]change.Splice, bool) {
	start := len(strings.Join(c.current[:h.Start], ""))
	current, wanted := strings.Join(c.current[h.Start:h.End], ""), strings.Join(c.wanted[h.ReplStart:h.ReplEnd], "")
	end := start + len(current)
	if at := strings.Index(reference, wanted); at >= 0 {
		return []change.Splice{{Cut: change.Span{Start: start, End: end}, Copy: change.Span{Start: at, End: at + len(wanted)}}}, true
	}
	if within, ok := spliceWithin(current, wanted); ok && h.End == h.Start+1 {
		within.Cut = change.Span{Start: start + within.Cut.Start, End: start + within.Cut.End}
		return []change.Splice{within}, true
	}
	splices := []change.Splice{{Cut: change.Span{Start: start, End: end}}}
	for i := h.ReplStart; i < h.ReplEnd; i++ {
		line, last := c.wanted[i], &splices[len(splices)-1]
		switch at := strings.Index(reference, line); {
		case maskLine(e, c.wanted, i) == strings.TrimRight(line, "\r\n") && last.Copy == change.Span{}:
			last.Text += line
		case maskLine(e, c.wanted, i) == strings.TrimRight(line, "\r\n"):
			splices = append(splices, change.Splice{Cut: change.Span{Start: end, End: end}, Text: line})
		case at >= 0:
			splices = append(splices, change.Splice{Cut: change.Span{Start: end, End: end}, Copy: change.Span{Start: at, End: at + len(line)}})
		default:
			return nil, false
		}
	}
	return splices, true
}

// spliceWithin returns the splice for a line that only loses a part, or gets two other letters, as in a flag's name.
// Such a splice does not repeat the rest of the line.
func spliceWithin(current, wanted string) (change.Splice, bool) {
	const mostLetters = 2
	prefix, suffix := 0, 0
	for prefix < min(len(current), len(wanted)) && current[prefix] == wanted[prefix] {
		prefix++
	}
	for prefix+suffix < min(len(current), len(wanted)) && current[len(current)-1-suffix] == wanted[len(wanted)-1-suffix] {
		suffix++
	}
	text := wanted[prefix : len(wanted)-suffix]
	isLetters := strings.Trim(text, "abcdefghijklmnopqrstuvwxyz-") == ""
	return change.Splice{Cut: change.Span{Start: prefix, End: len(current) - suffix}, Text: text}, len(text) <= mostLetters && isLetters
}
