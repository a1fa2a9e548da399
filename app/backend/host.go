package backend

import (
	"context"

	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/assets/msg"
)

// Seated connects a trainee to the trainer who hosts his drill. He has the drill and nothing else of this machine.
type Seated interface {
	// Heard answers at once: what the trainer had said before this wizard was opened.
	Heard() drills.Word
	// Tell says how far the trainee is, and answers with what the trainer wants.
	Tell(ctx context.Context, s drills.Seen) (drills.Word, error)
}

// Class is what the trainer's table needs from the program. A trainee is known by his place in it.
type Class interface {
	// About answers at once.
	About() ClassInfo
	// Look says how the trainees are.
	Look(ctx context.Context) []Trainee
	// Hint shows a trainee the next hint.
	Hint(ctx context.Context, i int) error
	// Strike breaks his cluster again, in the same way. It returns when that can be seen.
	Strike(ctx context.Context, i int) error
	// Pause stops his wizard, or lets it go on.
	Pause(ctx context.Context, i int, paused bool) error
	// End closes his wizard and takes his lab down. His result stays.
	End(ctx context.Context, i int) error
}

// ClassInfo is what does not change while a session goes on.
type ClassInfo struct {
	drills.Scenario
	Fingerprint string // of the server's key
	Trainees    []Invitation
}

// Invitation is how a trainee gets in.
type Invitation struct {
	Name    string
	Key     string // the file with his key
	Command string
}

// Trainee is how a trainee is.
type Trainee struct {
	drills.Seen
	Came      bool // at least once
	Connected bool
	Word      drills.Word // what the trainer wants of him
	Grade     drills.Grade
	Finished  bool // Attempt and Grade are those of a result
	// Problem is why his files cannot be read.
	Problem msg.Msg
}
