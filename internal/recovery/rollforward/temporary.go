package rollforward

import (
	"context"
	"slices"

	"github.com/novatui/novatui/assets/msg"
)

// RunTemporary is Run for a snapshot that is only read. remove deletes it, and must also be called after an error.
func RunTemporary(ctx context.Context, r Request) (result Result, remove func(), err error) {
	private, err := newScratch(r.Conns, r.Dir)
	if err != nil {
		return result, func() {}, err
	}
	r.Dir, r.temporary = private.dir, true
	result, err = Run(ctx, r)
	result.Notes = slices.DeleteFunc(result.Notes, func(note msg.Msg) bool { return note.ID == "replay.kept" })
	return result, private.remove, err
}
