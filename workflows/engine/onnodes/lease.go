package onnodes

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

const (
	// leaseTimeout bounds a command of the lease: it is a handful of system
	// calls.
	leaseTimeout = 10 * time.Second
	// ExitFenced is the exit status of a fenced command that the node did not run,
	// because the lease is not the sender's any more. What it then writes to standard
	// error begins with FenceMark.
	ExitFenced = 97
	FenceMark  = "novatui-fence: "
	// LeaseNoRoom is in the error of a node whose disk is too full for a lease.
	LeaseNoRoom = "no room for a lease"
)

// LeaseTake takes the lease of a node for token (hexadecimal), with a record of one
// line. over, when it is not empty, is the token of a lease that may be taken over.
// Whoever has the lease afterwards, ParseLease reads from the answer.
func (p Place) LeaseTake(token, record, over string) (remote.Command, error) {
	c := p.lease(remote.Change, "take", token, record, over)
	err := cmp.Or(validateToken(token), validateRecord(record))
	if err == nil && over != "" {
		err = validateToken(over)
	}
	return c, err
}

// LeaseRenew says that the holder is alive, and what it is doing (record). It changes
// nothing when the lease is not token's.
func (p Place) LeaseRenew(token, record string) (remote.Command, error) {
	return p.lease(remote.Change, "renew", token, record), cmp.Or(validateToken(token), validateRecord(record))
}

// LeaseRelease gives the lease back, if it is token's, and takes away what
// token left.
func (p Place) LeaseRelease(token string) (remote.Command, error) {
	return p.lease(remote.Change, "release", token), validateToken(token)
}

// LeaseLook asks who has the lease.
func (p Place) LeaseLook() remote.Command { return p.lease(remote.Read, "look", "") }

func (p Place) lease(effect remote.Effect, what, token string, more ...string) remote.Command {
	c := script.Command("lease.sh", effect, leaseTimeout, msg.M("command.lease", "path", path.Join(p.Path(script.Dir), "lease")),
		append([]string{what, p.Path(script.Dir), token}, more...)...)
	c.Quiet, c.MaxOutput = true, 16<<10
	return c
}

// Fenced wraps a command so that the node first compares its lease with token,
// and otherwise ends with ExitFenced without running it.
func (p Place) Fenced(token string, c remote.Command) remote.Command {
	c.Argv = append([]string{"/bin/sh", "-c", script.Text("fence.sh"), "novatui",
		path.Join(p.Path(script.Dir), "lease"), "lease." + token}, c.Argv...)
	return c
}

// LeaseSeen is what a node says of its lease.
type LeaseSeen struct {
	// Token is the holder's; empty: nobody holds it; "-": something is in its
	// place that is no lease.
	Token string
	// Age is how long ago it was renewed, by the node's clock. A clock that was
	// set back can make it negative.
	Age time.Duration
	// Record is what the holder wrote, at most 8 KiB; it may be anything.
	Record []byte
}

// ParseLease reads the answer of the lease's commands.
func ParseLease(out []byte) (LeaseSeen, error) {
	v := script.Answer(out)
	held, ok := v["held"]
	if !ok {
		return LeaseSeen{}, errors.New("the node did not report its lock")
	}
	seen := LeaseSeen{Token: held, Record: []byte(v["record"])}
	if held == "" {
		return seen, nil
	}
	if held != "-" && validateToken(held) != nil {
		return LeaseSeen{}, fmt.Errorf("the node's lock has an invalid token %q", remote.Clean(held))
	}
	age, err := strconv.ParseInt(v["age"], 10, 32)
	if err != nil {
		return LeaseSeen{}, fmt.Errorf("the age of the node's lock: %w", err)
	}
	seen.Age = time.Duration(age) * time.Second
	return seen, nil
}

func validateToken(token string) error {
	bad := func(r rune) bool { return (r < '0' || r > '9') && (r < 'a' || r > 'f') }
	if token == "" || len(token) > 64 || strings.IndexFunc(token, bad) >= 0 {
		return fmt.Errorf("%q is not a valid lock token", token)
	}
	return nil
}

func validateRecord(record string) error {
	if record == "" || len(record) > 8<<10 || strings.ContainsAny(record, "\n\x00") {
		return errors.New("a lock record must be one line of at most 8 KiB")
	}
	return nil
}

// Leases takes and gives back the leases of a cluster's nodes
// (engine.LeaseKeeper), over connections.
type Leases struct {
	Conns Conns
	Nodes []remote.Node
}

// run runs one command of the lease.
func (l Leases) run(ctx context.Context, node string, build func(p Place) (remote.Command, error)) (LeaseSeen, error) {
	p, err := placeOf(l.Nodes, node)
	if err != nil {
		return LeaseSeen{}, err
	}
	c, err := build(p)
	if err != nil {
		return LeaseSeen{}, err
	}
	conn, err := l.Conns.Conn(ctx, node)
	if err != nil {
		return LeaseSeen{}, fmt.Errorf("connecting: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, c.Timeout)
	defer cancel()
	res, err := conn.Run(ctx, c, remote.Streams{})
	if err == nil {
		err = res.Check(node, c)
	}
	if err != nil {
		return LeaseSeen{}, err
	}
	return ParseLease(res.Stdout)
}

// Look asks a node whose its lease is.
func (l Leases) Look(ctx context.Context, node string) (LeaseSeen, error) {
	return l.run(ctx, node, func(p Place) (remote.Command, error) { return p.LeaseLook(), nil })
}

// Take takes the lease of a node for token. It takes it from another holder only when
// that one's token is over.
func (l Leases) Take(ctx context.Context, node, token string, record []byte, over string) (LeaseSeen, error) {
	return l.run(ctx, node, func(p Place) (remote.Command, error) { return p.LeaseTake(token, string(record), over) })
}

// Renew tells a node that the holder is still alive, and what it is doing.
func (l Leases) Renew(ctx context.Context, node, token string, record []byte) (LeaseSeen, error) {
	return l.run(ctx, node, func(p Place) (remote.Command, error) { return p.LeaseRenew(token, string(record)) })
}

// Release gives the lease of a node back, so that the next run need not wait until it
// is stale.
func (l Leases) Release(ctx context.Context, node, token string) (LeaseSeen, error) {
	return l.run(ctx, node, func(p Place) (remote.Command, error) { return p.LeaseRelease(token) })
}

// Fence makes of a command one that the node runs only while its lease is token's: a
// run that was taken over must not change anything any more.
func (l Leases) Fence(node, token string, c remote.Command) remote.Command {
	p, err := placeOf(l.Nodes, node)
	if err != nil {
		return c // no lease is taken on a node that is none
	}
	return p.Fenced(token, c)
}

// Fenced tells from the end of a fenced command whether the node refused to run it,
// because the lease is another's.
func (l Leases) Fenced(res remote.Result, stderr []byte) bool {
	return res.Exit == ExitFenced && bytes.HasPrefix(stderr, []byte(FenceMark))
}
