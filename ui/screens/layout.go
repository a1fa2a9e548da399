package screens

import (
	"slices"

	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
)

// block is a group of lines that is set off from the next by a blank line.
type block struct {
	lines []string
	// min is how many lines stay when there is little room; blocks with a
	// higher rank give way first. A rank of 0 never gives way.
	min  int
	rank int
	// whole leaves the block out where it would be cut.
	whole bool
	// width, if set, marks a cut with an ellipsis within that many cells, which costs no line.
	width int
}

// pack stacks blocks within h lines. When there is too little room, blanks go
// first, from below, then lines of the blocks that may give way, and what is
// cut is marked.
func pack(p widget.Painter, h int, blocks ...block) []string {
	blocks = dropOptional(h, blocks)
	kept := blocks[:0:0]
	total := 0
	for _, b := range blocks {
		if len(b.lines) > 0 {
			kept = append(kept, b)
			total += len(b.lines)
		}
	}
	blanks := max(0, len(kept)-1)
	for total+blanks > h && blanks > 0 {
		blanks--
	}
	for total > h {
		at := -1
		for i, b := range kept {
			if b.rank > 0 && len(b.lines) > b.min && (at < 0 || b.rank > kept[at].rank) {
				at = i
			}
		}
		if at < 0 {
			break
		}
		room := max(kept[at].min, len(kept[at].lines)-(total-h))
		total -= len(kept[at].lines) - room
		kept[at].lines = cutBlock(p, kept[at], room)
		kept[at].rank = 0
	}
	var out []string
	for i, b := range kept {
		if i > 0 && i <= blanks {
			out = append(out, "")
		}
		out = append(out, b.lines...)
	}
	if len(out) > h {
		out = out[:max(h, 0)]
	}
	return out
}

func cutBlock(p widget.Painter, b block, h int) []string {
	if b.width == 0 || h <= 0 {
		return p.Shorten(b.lines, h)
	}
	return append(b.lines[:h-1:h-1], text.More(b.lines[h-1], b.width))
}

// dropOptional removes, from the last on, the blocks that stand whole or not at all, until the rest fits h lines.
func dropOptional(h int, blocks []block) []block {
	for i := len(blocks) - 1; i >= 0; i-- {
		if blocks[i].whole && measureBlocks(blocks) > h {
			blocks = slices.Delete(blocks, i, i+1)
		}
	}
	return blocks
}

// measureBlocks returns the height of blocks with the blank lines between them.
func measureBlocks(blocks []block) int {
	total := -1
	for _, b := range blocks {
		total += len(b.lines) + min(1, len(b.lines))
	}
	return total
}

// wrapHanging is wrapStyled with an indent before what goes on.
func wrapHanging(line string, w int) []string {
	const indent = 4
	if text.Width(line) <= w || w <= 2*indent {
		return []string{text.Cut(line, w)}
	}
	lines := wrapStyled(line, w-indent)
	return append(lines[:1:1], widget.Indent(lines[1:], indent)...)
}

// wrapToFit returns lines within w cells. It wraps the long ones while that keeps within h lines, and cuts the rest.
func wrapToFit(lines []string, w, h int) []string {
	var out []string
	for i, line := range lines {
		wrapped := wrapHanging(line, w)
		if rows := max(1, h-len(out)-(len(lines)-i-1)); len(wrapped) > rows {
			wrapped = append(wrapped[:rows-1], text.More(wrapped[rows-1], w))
		}
		out = append(out, wrapped...)
	}
	return out
}

// paint returns what renders text in the wizard's language and theme.
func (s *Wizard) paint() widget.Painter { return widget.Painter{Kit: s.Kit} }
