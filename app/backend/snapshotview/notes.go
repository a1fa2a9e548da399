package snapshotview

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/novatui/novatui/assets/msg"
)

// aboutObject is the message that puts an object's name before a text.
const aboutObject = "undelete.note"

// MergeNotes returns the notes without repeated sentences. Objects with the same text share a note, and a text that
// recurs with other values takes its short form, ID.again. Every command is kept, in its order.
func MergeNotes(notes []Note) []Note {
	var merged []Note
	for _, n := range countCommon(notes) {
		at := slices.IndexFunc(merged, func(o Note) bool {
			return n.Text.ID == aboutObject && n.Command+o.Command == "" && reflect.DeepEqual(n.Text.Args["text"], o.Text.Args["text"])
		})
		if at < 0 {
			merged = append(merged, n)
			continue
		}
		names := fmt.Sprintf("%v, %v", merged[at].Text.Args["object"], n.Text.Args["object"])
		merged[at].Text = msg.M(aboutObject, "object", names, "text", n.Text.Args["text"])
	}
	seen := map[string]bool{}
	for i, n := range merged {
		merged[i].Text = shortenRepeated(n.Text, seen)
	}
	return merged
}

// countCommon replaces the notes of many objects by their count, where the text has a form for that, ID.many. Their
// names and values would push what needs a decision off the screen.
func countCommon(notes []Note) (kept []Note) {
	const mostListed = 3
	commonID := func(n Note) string {
		if text, ok := n.Text.Args["text"].(msg.Msg); ok && n.Text.ID == aboutObject && n.Command == "" && msg.Known(text.ID+".many") {
			return text.ID + ".many"
		}
		return ""
	}
	counts, told := map[string]int{}, map[string]bool{}
	for _, n := range notes {
		counts[commonID(n)]++
	}
	for _, n := range notes {
		switch id := commonID(n); {
		case id == "" || counts[id] <= mostListed:
			kept = append(kept, n)
		case !told[id]:
			kept, told[id] = append(kept, Note{Text: msg.M(id, "count", counts[id])}), true
		}
	}
	return kept
}

func shortenRepeated(m msg.Msg, seen map[string]bool) msg.Msg {
	if text, ok := m.Args["text"].(msg.Msg); ok && m.ID == aboutObject {
		return msg.M(aboutObject, "object", m.Args["object"], "text", shortenRepeated(text, seen))
	}
	if seen[m.ID] && msg.Known(m.ID+".again") {
		m.ID += ".again"
	}
	seen[m.ID] = true
	return m
}
