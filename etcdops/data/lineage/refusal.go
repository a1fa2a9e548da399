package lineage

import "github.com/novatui/novatui/assets/msg"

// Reason is why the WALs do not lead from a snapshot to a point. Callers choose by it whether another snapshot may help.
type Reason int

// The reasons. The zero value is any other one.
const (
	NoWAL          Reason = iota + 1
	Behind                // The WALs end before the snapshot.
	TooOld                // They begin after it.
	OtherHistory          // They have another term or other writes where it ends.
	NoWrites              // They have no write to compare with it, and nothing else shows that they continue it.
	Diverged              // Applying them to it gave another result than the cluster got.
	RevisionBefore        // The revision precedes it.
	TimeBefore            // The time precedes it.
	NotDeleted            // The object was not deleted after it.
)

// Refusal is a msg.Error with its Reason.
type Refusal struct {
	Reason Reason
	Msg    msg.Msg
}

// Error returns the English text.
func (r Refusal) Error() string { return r.Unwrap().Error() }

// Unwrap returns the message, so that a refusal is shown as any other msg.Error.
func (r Refusal) Unwrap() error { return msg.Error{Msg: r.Msg} }
