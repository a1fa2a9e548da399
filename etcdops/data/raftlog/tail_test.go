package raftlog

import (
	"bytes"
	"testing"

	"github.com/novatui/novatui/test/testkit/waltest"
)

// FuzzTail cuts and changes a segment. The tail must not depend on the pieces in which the segment arrives, and must not
// pass an entry whose data was changed.
func FuzzTail(f *testing.F) {
	w := waltest.Create(f, 1, 1)
	for index := range uint64(20) {
		w.Append(1, index+1, index, bytes.Repeat([]byte{'v'}, int(index)*9))
	}
	var segment []byte
	w.EditSegments(func(_ int, content []byte) []byte { segment = content[:4096]; return content })
	for at := uint16(0); at < 4096; at += 37 {
		f.Add(at, 4095-at, []byte{byte(at)})
	}
	f.Add(uint16(100), uint16(0), []byte{})
	f.Fuzz(func(t *testing.T, cut, at uint16, patch []byte) {
		data := bytes.Clone(segment)
		at, cut = at%4096, cut%4096
		copy(data[at:], patch)
		atOnce, _, _ := Tail{}.Advance(data)
		first, _, _ := Tail{}.Advance(data[:cut])
		if inPieces, _, _ := first.Advance(data[first.Offset:]); inPieces != atOnce {
			t.Fatalf("%+v in two pieces, %+v in one", inPieces, atOnce)
		}
		if len(patch) == 0 && atOnce.Last != 20 {
			t.Fatalf("the intact segment ends at %+v", atOnce)
		}
		if len(patch) == 1 && bytes.HasPrefix(segment[max(at, 2)-2:], []byte("vvvvv")) && data[at] != 'v' && atOnce.Offset > int64(at) {
			t.Fatalf("%+v is past the change at %d", atOnce, at)
		}
	})
}
