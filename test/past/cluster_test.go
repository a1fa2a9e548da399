package past

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/test/suite"
)

// patience bounds every wait for something that must happen.
const patience = time.Minute

// await calls try until it succeeds, and returns its last error after the limit.
func await(ctx context.Context, limit time.Duration, try func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	for {
		once, cancel := context.WithTimeout(ctx, 2*time.Second)
		err := try(once)
		if cancel(); err == nil {
			return nil
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return err
		}
	}
}

// node is a machine of the lab, as its administrator sees it.
type node struct {
	name, root, member, peerURL string
	client                      *clientv3.Client
	// voter is false for a learner, and for a node that was left out of the cluster.
	voter bool
	// stopped is a member that falls behind, and off a machine without power.
	stopped, off bool
}

func (n *node) path(p string) string { return filepath.Join(n.root, p) }
func (n *node) dataDir() string      { return n.path("var/lib/etcd") }
func (n *node) database() string     { return n.path("var/lib/etcd/member/snap/db") }

func (n *node) run(ctx context.Context, program string, args ...string) (string, error) {
	out, err := exec.CommandContext(ctx, n.path(program), args...).CombinedOutput() //nolint:gosec // The lab's own tools.
	if err != nil {
		return "", fmt.Errorf("%s %v on %s: %w: %s", program, args, n.name, err, out)
	}
	return strings.TrimSpace(string(out)), nil
}

func (n *node) systemctl(ctx context.Context, args ...string) (string, error) {
	return n.run(ctx, "usr/bin/systemctl", append(args, "etcd")...)
}

func (n *node) start(ctx context.Context) error {
	_, err := n.systemctl(ctx, "start", "--no-block")
	return err
}

func (n *node) stop(ctx context.Context) error {
	_, err := n.systemctl(ctx, "stop")
	return err
}

// findPID returns 0 if etcd does not run.
func (n *node) findPID(ctx context.Context) (int, error) {
	out, err := n.systemctl(ctx, "show", "--property=MainPID")
	if err != nil {
		return 0, err
	}
	return strconv.Atoi(strings.TrimPrefix(out, "MainPID="))
}

// configure changes one setting of etcd's env file.
func (n *node) configure(name, value string) error {
	return replaceLine(n.path("etc/etcd.env"), name, value)
}

func replaceLine(path, name, value string) error {
	env, err := os.ReadFile(path) //nolint:gosec // The lab's own file.
	if err != nil {
		return err
	}
	env = regexp.MustCompile(`(?m)^`+name+`=.*$`).ReplaceAllLiteral(env, []byte(name+"="+value))
	return os.WriteFile(path, env, 0o600) //nolint:gosec // The lab's own file.
}

// kill ends etcd on some nodes as a power cut does: none outlives another for long enough to elect a leader.
func kill(ctx context.Context, nodes []*node) (err error) {
	var pids []int
	for _, n := range nodes {
		pid, err := n.findPID(ctx)
		if err != nil {
			return err
		}
		if pid > 0 {
			pids = append(pids, pid)
		}
	}
	for _, pid := range pids {
		err = errors.Join(err, syscall.Kill(pid, syscall.SIGKILL))
	}
	for _, n := range nodes {
		err = errors.Join(err, n.stop(ctx))
	}
	return err
}

// cluster is a lab, and which of its nodes should serve.
type cluster struct {
	lab   *lab.Lab
	nodes []*node
}

func startCluster(ctx context.Context, dir string, members int) (*cluster, error) {
	l, err := lab.Up(ctx, lab.Options{Dir: dir, Nodes: members, Keys: 10, OwnedByCaller: true, Tools: programs.tools})
	if err != nil {
		return nil, err
	}
	c := &cluster{lab: l}
	status, err := l.Status(ctx)
	for _, s := range status.Nodes {
		n := &node{name: s.Name, root: s.Root, member: s.Member, peerURL: fmt.Sprintf("https://127.0.0.1:%d", s.PeerPort), voter: true}
		c.nodes = append(c.nodes, n)
		// The scenario decides which backups there are.
		err = errors.Join(err, os.Remove(n.path(status.Snapshot.Path)), n.prepare(ctx))
	}
	if err != nil {
		return nil, errors.Join(err, c.close())
	}
	return c, nil
}

// prepare gives a node the agent under test, and shortens its later elections.
func (n *node) prepare(ctx context.Context) error {
	// The vendor's pause: a member that fails every two seconds costs more than its repair.
	err := replaceLine(n.path("usr/lib/systemd/system/etcd.service"), "RestartSec", "10s")
	_, reloading := n.run(ctx, "usr/bin/systemctl", "daemon-reload")
	for _, name := range []string{"novatui", "etcdutl"} {
		link := n.path("usr/lib/novatui/" + name)
		err = errors.Join(err, os.Remove(link), os.Symlink(programs.agent, link))
	}
	if err = errors.Join(err, reloading, n.configure("ETCD_ELECTION_TIMEOUT", "500")); err != nil {
		return err
	}
	n.client, err = suite.Dial(n.path("etc/etcd.env"))
	return err
}

func (c *cluster) close() error {
	for _, n := range c.nodes {
		if n.client != nil {
			_ = n.client.Close()
		}
	}
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	_ = kill(ctx, c.listPowered()) // Members take seconds to stop in order. Down reports what is left.
	return c.lab.Down(ctx)
}

func (c *cluster) filter(keep func(*node) bool) []*node {
	return slices.DeleteFunc(slices.Clone(c.nodes), func(n *node) bool { return !keep(n) })
}

func (c *cluster) listPowered() []*node { return c.filter(func(n *node) bool { return !n.off }) }

func (c *cluster) listServing() []*node {
	return c.filter(func(n *node) bool { return n.voter && !n.stopped && !n.off })
}

func (c *cluster) powerOff(ctx context.Context, n *node) error {
	n.off = true
	return c.lab.Break(ctx, "dead-node", n.name)
}

// awaitLeader returns the leader's client once every voter serves: a proposal that is forwarded can be dropped.
func (c *cluster) awaitLeader(ctx context.Context) (leader *clientv3.Client, err error) {
	err = await(ctx, patience, func(ctx context.Context) error {
		leader = nil
		for _, n := range c.listServing() {
			if _, err := n.client.Get(ctx, "health"); err != nil {
				return fmt.Errorf("%s does not serve: %w", n.name, err)
			}
			if s, err := n.client.Status(ctx, n.client.Endpoints()[0]); err == nil && s.Leader == s.Header.MemberId {
				leader = n.client
			}
		}
		if leader == nil {
			return errors.New("no member leads")
		}
		return nil
	})
	return leader, err
}

// awaitOutcome gives the members the time to fail or to serve. One that waits for a quorum does neither, so that running
// out of time is an outcome too.
func (c *cluster) awaitOutcome(ctx context.Context) {
	_ = await(ctx, 3*time.Second, func(ctx context.Context) error {
		for _, n := range c.listPowered() {
			unit, err := n.systemctl(ctx, "show", "--property=NRestarts,SubState")
			if err != nil {
				return err
			}
			if strings.Contains(unit, "NRestarts=0") && !strings.Contains(unit, "auto-restart") && !strings.Contains(unit, "running") {
				return errors.New("still starting")
			}
		}
		return nil
	})
}

// read returns all keys from a member that has a quorum.
func (c *cluster) read(ctx context.Context, limit time.Duration) (read contents, revision int64, err error) {
	nodes, turn := c.listPowered(), 0
	err = await(ctx, limit, func(ctx context.Context) (err error) {
		turn++
		read, revision, err = readContents(ctx, nodes[turn%len(nodes)].client)
		return err
	})
	return read, revision, err
}

func formatInitialCluster(nodes []*node) string {
	var members []string
	for _, n := range nodes {
		members = append(members, n.member+"="+n.peerURL)
	}
	return strings.Join(members, ",")
}
