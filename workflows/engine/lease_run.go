package engine

import (
	"bytes"
	"context"
	"io"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
)

// runLease is the lease that a run holds. A dry run holds none.
type runLease struct{ held Held }

// acquire checks the folder of the runs and takes the lease.
func (l *runLease) acquire(ctx context.Context, o Options, holder Holder) error {
	if err := prepareDir(o.Dir); err != nil {
		return err
	}
	lease := o.Lease
	if lease == nil {
		lease = LocalLease{Dir: o.Dir}
	}
	held, err := lease.Acquire(ctx, holder)
	if err != nil {
		return err
	}
	l.held = held
	return nil
}

// notes say from whom the lease was taken over, and on which nodes it could not be taken.
func (l *runLease) notes() []msg.Msg {
	if held, ok := l.held.(fencedHeld); ok {
		return held.notes()
	}
	return nil
}

// doing tells whoever finds the lease on a node where the run is.
func (l *runLease) doing(what string) {
	if held, ok := l.held.(fencedHeld); ok {
		held.doing(what)
	}
}

func (l *runLease) release() error {
	if l.held == nil {
		return nil
	}
	err := l.held.Release()
	l.held = nil
	return err
}

// sendFenced runs a command on a node. One that changes something is not run by
// the node when the lease there is no longer ours.
func (l *runLease) sendFenced(ctx context.Context, conn remote.Conn, node string, c remote.Command, s remote.Streams) (remote.Result, error) {
	held, ok := l.held.(fencedHeld)
	if !ok || c.Effect == remote.Read {
		return conn.Run(ctx, c, s)
	}
	wrapped, fenced := held.fence(node, c)
	if !fenced {
		return conn.Run(ctx, c, s)
	}
	head := &headWriter{to: s.Stderr}
	if s.Stderr != nil {
		s.Stderr = head
	}
	res, err := conn.Run(ctx, wrapped, s)
	if err == nil {
		stderr := res.Stderr
		if s.Stderr != nil {
			stderr = head.head.Bytes()
		}
		err = held.fencedOff(ctx, node, res, stderr)
	}
	return res, err
}

// headWriter keeps the first bytes of what goes through it.
type headWriter struct {
	to   io.Writer
	head bytes.Buffer
}

func (w *headWriter) Write(p []byte) (int, error) {
	if room := 256 - w.head.Len(); room > 0 {
		w.head.Write(p[:min(room, len(p))])
	}
	return w.to.Write(p)
}
