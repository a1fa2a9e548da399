package ssh

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	xssh "golang.org/x/crypto/ssh"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
)

// openSSH logs in with the operator's own ssh, as that does for him every day: his
// keys and agents, jump hosts, one-time codes and helpers work without a line about
// them here. A login leaves a control socket behind (ControlMaster in ssh_config(5)),
// and golang.org/x/crypto/ssh speaks over that.
type openSSH struct {
	t       *Transport
	program string
	version string
	// dir is a private folder: the configuration, control sockets, and the socket on
	// which ssh's questions arrive.
	dir string
	ask *askServer
	// namesServers: this ssh says whose question it is when a server asks something.
	namesServers bool

	mu    sync.Mutex
	doors map[string]*door // by path of the control socket
	nodes map[string]route // that have a control socket, by its path
}

// door is the control socket of one host. One login at a time is made for it,
// whatever number of nodes needs it: a jump host asks for one code, not for three.
type door struct {
	turn chan struct{}
	to   string // user@host:port, which it must lead to
	ours bool   // we started the ssh behind it
	// asked: somebody had to answer for the login, and would have to again.
	asked bool
	// failed is when the last login ended with err.
	failed time.Time
	err    error
}

// privatePrefix begins the names of the private folders.
const privatePrefix = "novatui-ssh-"

// maxSocketPath is how long the path of a Unix socket may be on every system.
// ssh first makes it with 17 characters more.
const maxSocketPath = 104 - 17

// newOpenSSH prepares the private folder.
func newOpenSSH(t *Transport, program string) (*openSSH, error) {
	dir, err := privateDir()
	if err != nil {
		return nil, err
	}
	o := &openSSH{t: t, program: program, dir: dir, doors: map[string]*door{}, nodes: map[string]route{}}
	o.version = versionOf(program)
	o.namesServers = namesServers(o.version)
	for name, text := range o.configs() {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			return nil, errors.Join(fmt.Errorf("writing the ssh config: %w", err), os.RemoveAll(dir))
		}
	}
	if o.ask, err = newAskServer(dir); err != nil {
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	return o, nil
}

// privateDir makes a folder that nobody else can look into, with a path that is short
// enough for sockets.
func privateDir() (string, error) {
	socket := "/" + strings.Repeat("x", 40) // %C
	var errs []error
	for _, base := range []string{os.Getenv("XDG_RUNTIME_DIR"), os.TempDir(), "/tmp"} {
		if base == "" || len(base)+len("/"+privatePrefix+"4294967295")+len(socket) > maxSocketPath {
			continue
		}
		sweep(context.Background(), base)
		dir, err := os.MkdirTemp(base, privatePrefix)
		if err == nil {
			return dir, nil
		}
		errs = append(errs, err)
	}
	return "", fmt.Errorf("creating a private directory for ssh sockets: %w", errors.Join(errs...))
}

// configs are the two files that ssh reads instead of the operator's. The first one
// includes his, so that his settings win: what stands behind them only fills in what
// he left open. The second one is for the nodes of a lab, which no ssh_config knows.
func (o *openSSH) configs() map[string]string {
	own := "Host *\n" +
		"  ControlPath \"" + percents(o.dir) + "/%C\"\n" +
		// An ssh that we lose, because we are killed, ends by itself.
		"  ControlPersist 30\n" +
		// The connection outlives an outage of two minutes: nobody is asked for another
		// code. We notice the outage ourselves, and much sooner.
		"  ServerAliveInterval 5\n" +
		"  ServerAliveCountMax 24\n"
	theirs := "Include /etc/ssh/ssh_config\n"
	file := o.t.opts.ConfigFile
	if file != "" {
		theirs = "" // as ssh -F leaves out the system's
	} else {
		file = "~/.ssh/config"
	}
	return map[string]string{"config": "Include \"" + file + "\"" + "\n" + theirs + own, "plain": own}
}

// quoted is a path as ssh_config takes it, where a percent sign begins a token.
func quoted(path string) string { return `"` + percents(path) + `"` }

func percents(path string) string { return strings.ReplaceAll(path, "%", "%%") }

// route is how ssh reaches a host, as ssh itself tells (ssh -G).
type route struct {
	args    []string // of ssh, before the destination
	address string   // the destination as it was given
	host
	control string // the path of the control socket
	// timed: the configuration has a ConnectTimeout.
	timed bool
	// persists: an ssh stays behind its control socket when its first connection ends.
	persists bool
	plain    bool // no ssh_config counts
	// jumpGiven: the jump hosts are those of the cluster file.
	jumpGiven bool
}

// keepIn notes to which file ssh adds host keys, where the cluster file says it.
func (r *route) keepIn(n remote.Node) {
	if len(n.KnownHosts) > 0 {
		r.writeHosts, r.hostsGiven = asSSHTakes(n.KnownHosts[0]), true
	}
}

func (r route) target() string { return r.user + "@" + r.addr() }

// way also tells hosts apart that have the same address behind different proxies.
func (r route) way() string {
	return r.target() + " " + r.proxyJump + " " + strings.ReplaceAll(r.proxyCommand, "%n", r.address)
}

// connect reaches a node: through the control socket of an ssh that lives, or else
// by starting one.
func (o *openSSH) connect(ctx context.Context, n remote.Node, progress func(remote.Phase)) (remote.Conn, error) {
	v := &visit{node: n, progress: progress, began: time.Now()}
	progress(remote.PhaseResolve)
	r, err := o.look(ctx, n.Address, n.Root != "", Arguments(n))
	if err != nil {
		return nil, explain(ctx, n, remote.PhaseResolve, &Error{Kind: remote.ErrUnreachable, Why: remote.FailureWay,
			Text: msg.M("ssh.config", "host", n.Address, "error", raw(err)), Err: err})
	}
	if r, err = o.apart(r); err != nil {
		return nil, explain(ctx, n, remote.PhaseResolve, err)
	}
	r.jumpGiven = n.Jump != ""
	r.keepIn(n)
	v.enter(remote.PhaseTCP)
	c, err := o.reach(ctx, v, r)
	if err != nil {
		return nil, explain(ctx, n, v.now(), err)
	}
	progress(remote.PhaseReady)
	return c, nil
}

func (o *openSSH) reach(ctx context.Context, v *visit, r route) (remote.Conn, error) {
	if err := o.openHops(ctx, v, r, trustArgs(v.node), 0); err != nil {
		return nil, err
	}
	for {
		fresh, err := o.open(ctx, v, r)
		if err != nil {
			return nil, err
		}
		v.enter(remote.PhasePrivilege)
		c, err := o.attach(ctx, v, r)
		if err == nil && o.strange(ctx, c, r) {
			_ = c.Close() // It may lead elsewhere, and is left to whoever opened it.
			r = o.withOwnSocket(r)
			continue
		}
		if err == nil {
			return c, nil
		}
		if fresh || !errors.Is(err, errSilent) || !o.reachable(ctx, r) {
			return nil, err
		}
		if !o.replaceable(r) {
			return nil, answersElse(err)
		}
		// The old connection is dead, as after a firewall has forgotten it: log in anew.
		o.end(r)
	}
}

// visit is one attempt to reach a node, which may lead over jump hosts.
type visit struct {
	node     remote.Node
	progress func(remote.Phase)
	// began tells what was refused while the visit was under way: that counts for it too,
	// wherever it was by then.
	began time.Time
	mu    sync.Mutex
	phase remote.Phase
}

// enter begins a phase, and reports it once.
func (v *visit) enter(p remote.Phase) {
	v.mu.Lock()
	again := v.phase == p
	v.phase = p
	v.mu.Unlock()
	if !again {
		v.progress(p)
	}
}

func (v *visit) now() remote.Phase {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.phase
}

// explain names the node and the phase in an error.
func explain(ctx context.Context, n remote.Node, phase remote.Phase, err error) error {
	var e *Error
	if !errors.As(err, &e) {
		e = &Error{Kind: remote.ErrUnreachable, Text: msg.Raw(oneLine(err.Error())), Err: err}
	}
	named := *e
	named.Node = n.Name
	if named.Phase == "" {
		named.Phase = phase
	}
	if ctx.Err() == nil {
		return &named
	}
	named.Text, named.Err = msg.M("ssh.given-up", "phase", phaseName(phase)), ctx.Err()
	if errors.Is(ctx.Err(), context.Canceled) {
		named.Kind = nil
	}
	if phase == remote.PhaseTCP && named.Why == "" {
		named.Why = remote.FailureSilent
	}
	return &named
}

// answersElse says of a host that is silent on an open connection that it answers new
// ones: nobody may take it for dead.
func answersElse(err error) error {
	var e *Error
	if !errors.As(err, &e) {
		return err
	}
	alive := *e
	alive.Why = remote.FailureTimeout
	return &alive
}

// errSilent: an ssh that was connected before gets no answer from its host.
var errSilent = errors.New("the host is not responding on the open connection")

// attach speaks over a control socket, and finds out how commands get root.
func (o *openSSH) attach(ctx context.Context, v *visit, r route) (*Conn, error) {
	client, traffic, err := dialControl(ctx, r.control)
	if err != nil {
		return nil, &Error{Kind: remote.ErrUnreachable, Text: msg.M("ssh.dropped", "host", r.addr(), "error", raw(err)), Err: err}
	}
	l := newLink("", traffic)
	l.client, l.control = client, true
	c := newConn(o.t, v.node, r.host, []link{l})
	c.bulk = func() (xssh.Channel, <-chan *xssh.Request, error) { return o.bulkSession(r) }
	if r.proxyJump != "" {
		c.lostAt = func(ctx context.Context) string { return o.lostAt(ctx, r) }
	}
	before := traffic.in.Load()
	if err := c.findPrivilege(ctx, v.began); err != nil {
		silent := traffic.in.Load() == before && c.Err() == nil
		_ = c.Close() // The connection is of no use; why is in err.
		if silent && ctx.Err() == nil {
			return nil, &Error{Kind: remote.ErrUnreachable, Why: remote.FailureSilent, Err: errSilent,
				Text: msg.M("ssh.timeout", "seconds", seconds(o.t.opts.Timeouts.Privilege), "phase", phaseName(remote.PhasePrivilege))}
		}
		return nil, err
	}
	return c, nil
}

// dialControl joins an ssh by its control socket.
func dialControl(ctx context.Context, path string) (*xssh.Client, *counted, error) {
	c, err := (&net.Dialer{Timeout: agentTime}).DialContext(ctx, "unix", path)
	if err != nil {
		return nil, nil, fmt.Errorf("attaching to the ssh connection: %w", err)
	}
	traffic := &counted{Conn: c}
	_ = c.SetDeadline(time.Now().Add(agentTime)) // a Unix socket always has deadlines
	conn, chans, reqs, err := xssh.NewControlClientConn(traffic)
	if err != nil {
		_ = c.Close()
		return nil, nil, fmt.Errorf("attaching to the ssh connection: %w", err)
	}
	_ = c.SetDeadline(time.Time{})
	return xssh.NewClient(conn, chans, reqs), traffic, nil
}

// listens reports whether somebody listens on a control socket.
func listens(ctx context.Context, path string) bool {
	c, err := (&net.Dialer{Timeout: agentTime}).DialContext(ctx, "unix", path)
	if err != nil {
		return false
	}
	_ = c.Close() // It was only asked whether it opens.
	return true
}

// look asks ssh how it would reach a host.
func (o *openSSH) look(ctx context.Context, address string, plain bool, args []string) (route, error) {
	if strings.HasPrefix(address, "-") || address == "" {
		return route{}, fmt.Errorf("%q is not a valid host", address)
	}
	config := "config"
	if plain {
		config = "plain"
	}
	r := route{args: append([]string{"-F", filepath.Join(o.dir, config)}, args...), address: address, plain: plain}
	values, err := o.settings(ctx, r)
	if err != nil {
		return route{}, err
	}
	if r.host, err = o.t.fill(destination{address: address}, values); err != nil {
		return route{}, err
	}
	r.control, r.persists = values.get("controlpath"), values.get("controlpersist") != "no"
	r.timed = values.get("connecttimeout") != ""
	if r.control == "" { // ControlPath none
		r = o.withOwnSocket(r)
	}
	return r, nil
}

func (o *openSSH) withOwnSocket(r route) route {
	r.control = filepath.Join(o.dir, fmt.Sprintf("%.20x", sha256.Sum256([]byte(r.way()))))
	r.args = append(r.args, "-o", "ControlPath="+quoted(r.control))
	return r
}

// settings are what ssh -G prints.
func (o *openSSH) settings(ctx context.Context, r route) (settings, error) {
	cmd := exec.CommandContext(ctx, o.program, slices.Concat(r.args, []string{"-G", "--", r.address})...) //nolint:gosec // the operator's own ssh
	stdout, stderr := &capped{limit: 256 << 10}, &capped{limit: 4 << 10}
	cmd.Stdout, cmd.Stderr = stdout, stderr
	// A child of Match exec may keep the pipes open after ssh was killed.
	cmd.WaitDelay = waitDelay
	if err := cmd.Run(); err != nil {
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
		if text := strings.TrimSpace(string(stderr.bytes())); text != "" {
			return nil, errors.New(oneLine(text))
		}
		return nil, fmt.Errorf("ssh -G: %w", err)
	}
	return parseSettings(string(stdout.bytes())), nil
}

func parseSettings(printed string) settings {
	values := settings{}
	for line := range strings.SplitSeq(printed, "\n") {
		if key, value, ok := strings.Cut(strings.TrimSpace(line), " "); ok {
			values[key] = append(values[key], value)
		}
	}
	return values
}
