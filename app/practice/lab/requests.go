package lab

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/novatui/novatui/app/practice/lab/control"
)

// handle answers one request of the control port.
func (s *supervisor) handle(ctx context.Context, r control.Request, w *replyWriter) control.Reply {
	switch r.Op {
	case control.OpTool:
		for _, n := range s.nodes {
			if n.Name == r.Node {
				return control.Reply{Exit: n.tool(ctx, r.Tool, r.Args, outWriter{w}, errWriter{w})}
			}
		}
		return failure(fmt.Errorf("%w: no node %q", ErrBadNodes, r.Node))
	case control.OpStatus:
		b, err := json.Marshal(s.status(ctx))
		if err != nil {
			return failure(err)
		}
		return control.Reply{Result: b}
	case control.OpBreak:
		s.breakMu.Lock()
		defer s.breakMu.Unlock()
		if err := s.breakNodes(ctx, r.Fault, r.Nodes); err != nil {
			s.logf("break %s: %v", r.Fault, err)
			return failure(err)
		}
		return control.Reply{}
	case control.OpPowerOn:
		s.breakMu.Lock()
		defer s.breakMu.Unlock()
		if err := s.powerOn(r.Nodes); err != nil {
			return failure(err)
		}
		return control.Reply{}
	case control.OpInstall:
		s.breakMu.Lock()
		defer s.breakMu.Unlock()
		ctx, cancel := context.WithTimeout(ctx, installTime)
		defer cancel()
		if err := s.installControlPlane(ctx); err != nil {
			return failure(err)
		}
		return control.Reply{}
	case control.OpAnimate:
		s.isAlive.Store(true)
		return control.Reply{}
	case control.OpDown:
		s.down()
		return control.Reply{}
	}
	return failure(fmt.Errorf("unknown operation %q", r.Op))
}
