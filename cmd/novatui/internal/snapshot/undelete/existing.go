package undelete

import (
	"context"

	"github.com/novatui/novatui/etcdops/history"
	"github.com/novatui/novatui/session"
)

// MarkExisting divides the objects of a namespace's plan into those that the cluster has now, and the deleted ones.
func (p *Plan) MarkExisting(ctx context.Context, s *session.Session, r Request) error {
	if !r.wholeNamespace() {
		return nil
	}
	live, err := s.Source(ctx, session.Live)
	if err != nil {
		return err
	}
	now, err := session.Select(ctx, live, r.Selection())
	if err != nil {
		return err
	}
	p.divideObjects(now)
	return nil
}

func (p *Plan) divideObjects(now history.Selected) {
	current := newStore(now)
	for _, id := range p.Objects {
		if _, exists := current[id]; exists {
			p.Existing = append(p.Existing, id)
		} else {
			p.Deleted = append(p.Deleted, id)
		}
	}
}
