package session

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
)

// Bounds of a log that is followed.
const (
	logTail     = 200 // lines from before
	logLimit    = time.Hour
	logLongLine = 16 << 10 // bytes; the rest of a longer line is dropped
)

// hostOn is a node as it was seen last, with its connection.
func (d *Desk) hostOn(ctx context.Context, node string) (nodeops.Host, remote.Conn, error) {
	f, err := d.LastFacts(ctx)
	if err != nil {
		return nodeops.Host{}, nil, err
	}
	h, err := f.Host(node)
	if err != nil {
		return h, nil, fmt.Errorf("looking at %s: %w", node, err)
	}
	conn, err := d.Conn(ctx, node)
	return h, conn, d.conns.said(err)
}

// FollowLog implements backend.Backend.
func (d *Desk) FollowLog(ctx context.Context, node string, lines func([]string)) error {
	h, conn, err := d.hostOn(ctx, node)
	if err != nil {
		return err
	}
	res, err := conn.Run(ctx, h.Service().Follow(logTail, logLimit), remote.Streams{Stdout: &LineSplitter{To: lines}})
	if ctx.Err() != nil { // the view was closed
		return nil //nolint:nilerr // the command was cut off because nobody reads it any more
	}
	switch {
	case err != nil:
		return fmt.Errorf("following the log of %s: %w", node, err)
	case res.Exit != 0:
		return fmt.Errorf("following the log of %s: the command ended with status %d: %s", node, res.Exit, remote.OneLine(string(res.Stderr)))
	}
	return nil
}

// LineSplitter hands on whole lines, cleaned, as many at once as have come.
type LineSplitter struct {
	To   func([]string)
	rest []byte // the beginning of a line whose end has not come
}

// Write implements io.Writer.
func (l *LineSplitter) Write(b []byte) (int, error) {
	var lines []string
	for rest := b; len(rest) > 0; {
		part, after, whole := bytes.Cut(rest, []byte("\n"))
		l.rest = append(l.rest, part[:min(len(part), logLongLine-len(l.rest))]...)
		if whole {
			lines = append(lines, remote.Clean(string(l.rest)))
			l.rest = l.rest[:0]
		}
		rest = after
	}
	if len(lines) > 0 {
		l.To(lines)
	}
	return len(b), nil
}

// Tables implements backend.Backend. A member that does not answer makes etcdctl
// end with an error: what it printed is shown all the same.
func (d *Desk) Tables(ctx context.Context, node string) (string, error) {
	h, conn, err := d.hostOn(ctx, node)
	if err != nil {
		return "", err
	}
	f, _ := d.prober.peek()
	var endpoints []string
	for _, n := range f.Nodes {
		if n.Endpoint.ClientURL != "" {
			endpoints = append(endpoints, n.Endpoint.ClientURL)
		}
	}
	if len(endpoints) == 0 {
		endpoints = h.ClientURLs()
	}
	commands, err := h.Etcdctl(endpoints...).Tables()
	if err != nil {
		return "", fmt.Errorf("asking etcdctl on %s: %w", node, err)
	}
	var out strings.Builder
	for _, c := range commands {
		res, err := conn.Run(ctx, c, remote.Streams{})
		if err != nil {
			return out.String(), errors.Join(fmt.Errorf("asking etcdctl on %s: %w", node, err))
		}
		fmt.Fprintf(&out, "$ %s\n%s%s\n", c.Short(), remote.Clean(string(res.Stdout)), remote.Clean(string(res.Stderr)))
	}
	return out.String(), nil
}
