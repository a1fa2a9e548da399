package snapshotview

import (
	"slices"
	"testing"

	"github.com/novatui/novatui/assets/msg"
)

func TestMergeNotesSaysEachSentenceOnce(t *testing.T) {
	var notes []Note
	for _, name := range []string{"a", "b"} {
		notes = append(notes,
			Note{Text: msg.M(aboutObject, "object", name, "text", msg.Raw("same."))},
			Note{Text: msg.M(aboutObject, "object", name, "text", msg.M("undelete.edit.node", "node", name))},
			Note{Text: msg.M(aboutObject, "object", name, "text", msg.Raw("run:")), Command: name})
	}
	var got []string
	for _, n := range MergeNotes(notes) {
		got = append(got, msg.New("en").S(n.Text)+n.Command)
	}
	want := []string{"a, b: same.", "a: nodeName a removed; the scheduler picks a node.", "a: run:a", "b: nodeName b removed.", "b: run:b"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestMergeNotesCountsManyObjectsWithOneEdit(t *testing.T) {
	var notes []Note
	for _, name := range []string{"a", "b", "c", "d"} {
		notes = append(notes,
			Note{Text: msg.M(aboutObject, "object", name, "text", msg.M("undelete.edit.node", "node", name))},
			Note{Text: msg.M(aboutObject, "object", name, "text", msg.Raw("same."))})
	}
	var got []string
	for _, n := range MergeNotes(notes) {
		got = append(got, msg.New("en").S(n.Text))
	}
	if want := []string{"nodeName is removed from 4 objects; the scheduler picks their nodes.", "a, b, c, d: same."}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
