package session

import (
	"context"
	"fmt"
	"sync"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/remote"
)

// Questions hands the questions of the transport over to the wizard. It
// implements remote.Asker on the one side and backend's NextQuestion on the
// other, and starts no goroutine: each side waits for the other.
type Questions struct {
	pending chan backend.Question

	mu sync.Mutex
	// declined are the nodes of which the operator did not answer a question.
	declined map[string]bool
}

func NewQuestions() *Questions {
	return &Questions{pending: make(chan backend.Question), declined: map[string]bool{}}
}

type answer struct {
	text string
	ok   bool
}

// refused reports whether the operator has declined a question of a node.
func (d *Questions) refused(node string) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.declined[node]
}

func (d *Questions) setRefused(node string, refused bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.declined[node] = refused
}

// Ask implements remote.Asker. An answer that is declined is remote.ErrDeclined, and so is
// an empty one, unless the question takes that ("press Enter when done").
func (d *Questions) Ask(ctx context.Context, q remote.Question) (string, error) {
	answered := make(chan answer, 1)
	gone := make(chan struct{})
	defer close(gone)
	question := backend.Question{
		Question: q, Gone: gone,
		Reply: func(text string, ok bool) {
			select {
			case answered <- answer{text, ok}:
			default: // answered already
			}
		},
	}
	select {
	case d.pending <- question:
	case <-ctx.Done():
		return "", fmt.Errorf("asking about %s: %w", q.Node, context.Cause(ctx))
	}
	select {
	case a := <-answered:
		if !a.ok || a.text == "" && !q.TakesEmpty() {
			d.setRefused(q.Node, true)
			return "", fmt.Errorf("%w: %s", remote.ErrDeclined, q.Host)
		}
		return a.text, nil
	case <-ctx.Done():
		return "", fmt.Errorf("asking about %s: %w", q.Node, context.Cause(ctx))
	}
}

// NextQuestion implements backend.Backend.
func (d *Questions) NextQuestion(ctx context.Context) (backend.Question, error) {
	select {
	case q := <-d.pending:
		return q, nil
	case <-ctx.Done():
		return backend.Question{}, fmt.Errorf("waiting for a question: %w", ctx.Err())
	}
}
