package ssh

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	xssh "golang.org/x/crypto/ssh"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/ctxio"
	"github.com/novatui/novatui/remote"
)

// door gives what is known of a control socket. A ControlPath that does not tell hosts
// apart (~/.ssh/master) would lead to another node than the one that was meant.
func (o *openSSH) door(r route) (*door, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	d, ok := o.doors[r.control]
	if !ok {
		d = &door{turn: make(chan struct{}, 1), to: r.target()}
		o.doors[r.control] = d
	}
	if d.to != r.target() {
		return nil, &Error{Kind: remote.ErrUnreachable, Why: remote.FailureWay,
			Text: msg.M("ssh.control-path-shared", "path", r.control, "one", d.to, "other", r.target())}
	}
	return d, nil
}

// apart gives a node a control socket of its own where another node has the same one.
// Behind different proxies two nodes may have the same address, which is all that %C
// tells: the commands for one would run on the other. A ControlPath of the operator's own
// is refused, because his next ssh would be led astray too.
func (o *openSSH) apart(r route) (route, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	first, taken := o.nodes[r.control]
	switch {
	case !taken:
		o.nodes[r.control] = r
	case first.way() == r.way():
	case filepath.Dir(r.control) == o.dir:
		return o.withOwnSocket(r), nil
	case first.target() == r.target(): // door refuses the others
		return route{}, &Error{Kind: remote.ErrUnreachable, Why: remote.FailureWay,
			Text: msg.M("ssh.control-path-same-address", "path", r.control, "one", first.address, "other", r.address)}
	}
	return r, nil
}

// open sees to it that a control socket leads to a host. fresh says that somebody had
// to log in for that.
func (o *openSSH) open(ctx context.Context, v *visit, r route) (fresh bool, err error) {
	d, err := o.door(r)
	if err != nil {
		return false, err
	}
	select {
	case d.turn <- struct{}{}:
		defer func() { <-d.turn }()
	case <-ctx.Done():
		return false, &Error{Kind: remote.ErrUnreachable, Why: remote.FailureWay, Err: context.Cause(ctx),
			Text: msg.M("ssh.given-up", "phase", phaseName(v.now()))}
	}
	switch {
	case listens(ctx, r.control):
		return false, nil
	case d.failed.After(v.began):
		return false, d.err // Whoever was on his way to this login need not fail in it once more.
	}
	for try := 0; ; try++ {
		run := &sshRun{o: o, v: v, r: r, refused: map[string]bool{}, passwords: map[string]string{}}
		err = run.login(ctx)
		if err == nil {
			d.ours, d.asked = true, run.hadAsked()
			return true, nil
		}
		if ctx.Err() != nil {
			return false, err
		}
		if !run.worthAnother(err, try) || ctxio.Sleep(ctx, time.Duration(try+1)*300*time.Millisecond) != nil {
			d.failed, d.err = time.Now(), err
			return false, err
		}
	}
}

// openHops logs in to the jump hosts of a route first, each once for all nodes behind
// it: the ssh that goes on to a node finds their control sockets. As with ssh, only
// the first of a list is reached by its own ProxyJump.
func (o *openSSH) openHops(ctx context.Context, v *visit, r route, trust []string, depth int) error {
	if r.proxyJump == "" {
		return nil
	}
	if depth > maxHops {
		return &Error{Kind: remote.ErrUnreachable, Why: remote.FailureWay, Text: msg.M("ssh.config", "host", r.address,
			"error", fmt.Sprintf("more than %d jump hosts: ProxyJump forms a loop", maxHops))}
	}
	specs := strings.Split(r.proxyJump, ",")
	for i, spec := range specs {
		hop, err := o.hop(ctx, r, spec, strings.Join(specs[:i], ","), trust)
		if err == nil && i == 0 {
			if err := o.openHops(ctx, v, hop, trust, depth+1); err != nil {
				return err // It names the jump host where it happened.
			}
		}
		if err == nil {
			_, err = o.open(ctx, v, hop)
		}
		if err != nil {
			return viaHop(err, hop.host, false)
		}
	}
	return nil
}

// hop is the route to one jump host, through those before it.
func (o *openSSH) hop(ctx context.Context, r route, spec, before string, trust []string) (route, error) {
	d, err := parseHop(spec)
	if err != nil {
		return route{}, &Error{Kind: remote.ErrUnreachable, Why: remote.FailureWay, Text: msg.M("ssh.config", "host", r.address, "error", raw(err)), Err: err}
	}
	args := destinationArgs(d.user, d.port)
	if before != "" {
		args = append(args, "-o", "ProxyJump="+before)
	}
	if r.jumpGiven {
		// A jump host of the cluster file is subject to the cluster file's keys and known
		// hosts; one of ssh_config to ssh_config.
		args = append(args, trust...)
	}
	hop, err := o.look(ctx, d.address, r.plain, args)
	if err != nil {
		return route{}, &Error{Kind: remote.ErrUnreachable, Why: remote.FailureWay, Text: msg.M("ssh.config", "host", d.address, "error", raw(err)), Err: err}
	}
	if r.jumpGiven && r.hostsGiven {
		hop.writeHosts, hop.hostsGiven = r.writeHosts, true
	}
	return hop, nil
}

// reachable reports whether a host takes a new connection while an old one is silent:
// then the old one is dead, as after a firewall has forgotten it. Otherwise the way is
// down, and the old one may well live when it is back.
func (o *openSSH) reachable(ctx context.Context, r route) bool {
	ctx, cancel := context.WithTimeout(ctx, o.t.opts.Timeouts.TCP)
	defer cancel()
	if r.proxyJump == "" {
		if r.proxyCommand != "" {
			return false // Nobody knows without logging in.
		}
		c, err := dialTCP(ctx, r.addr())
		if err != nil {
			return false
		}
		_ = c.Close()
		return true
	}
	client, err := o.lastHop(ctx, r)
	if err != nil {
		return false
	}
	defer client.Close() //nolint:errcheck // it was only asked something
	c, err := client.DialContext(ctx, "tcp", r.addr())
	if err != nil {
		return false
	}
	_ = c.Close()
	return true
}

// lastHop joins the ssh to the last jump host before a host. It ends with ctx.
func (o *openSSH) lastHop(ctx context.Context, r route) (*xssh.Client, error) {
	specs := strings.Split(r.proxyJump, ",")
	last := len(specs) - 1
	hop, err := o.hop(ctx, r, specs[last], strings.Join(specs[:last], ","), nil)
	if err != nil {
		return nil, err
	}
	client, traffic, err := dialControl(ctx, hop.control)
	if err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, func() { _ = traffic.Close() })
	return client, nil
}

// lostAt names the last jump host of a route if it does not answer either.
func (o *openSSH) lostAt(ctx context.Context, r route) string {
	name := r.proxyJump[strings.LastIndex(r.proxyJump, ",")+1:]
	if d, err := parseHop(name); err == nil {
		name = d.address
	}
	client, err := o.lastHop(ctx, r)
	if err != nil {
		return name
	}
	defer client.Close() //nolint:errcheck // it was only asked something
	var refused *xssh.OpenChannelError
	ch, reqs, err := client.OpenChannel("session", nil)
	if err != nil && !errors.As(err, &refused) {
		return name
	}
	if err == nil {
		go xssh.DiscardRequests(reqs) // ends with the client
		_ = ch.Close()
	}
	return ""
}

// replaceable reports whether a silent ssh may be given up for another login. One for
// which somebody had to answer is waited for, as long as ssh itself hopes: after an
// outage, TCP can take as long again until it tries once more.
func (o *openSSH) replaceable(r route) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	d := o.doors[r.control]
	return d != nil && d.ours && !d.asked
}

// end lets an ssh go whose connection is dead.
func (o *openSSH) end(r route) {
	ctx, cancel := context.WithTimeout(context.Background(), agentTime)
	defer cancel()
	// It may have ended by itself. What is asked is its control socket alone.
	_ = exec.CommandContext(ctx, o.program, "-F", "none", "-S", percents(r.control), "-O", "exit", "novatui").Run() //nolint:gosec // the operator's own ssh
}

// close ends every ssh that was started here, and removes the private folder. A
// master at a path of the operator's own stays as long as his ControlPersist says.
func (o *openSSH) close() error {
	o.mu.Lock()
	var ours []route
	for path := range o.doors {
		// Also where the login was given up: it may have come to its end in that moment.
		if filepath.Dir(path) == o.dir {
			ours = append(ours, route{control: path})
		}
	}
	o.mu.Unlock()
	remote.Each(ours, func(_ int, r route) error { o.end(r); return nil })
	return errors.Join(o.ask.close(), os.RemoveAll(o.dir))
}
