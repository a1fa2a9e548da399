package replaytest

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

const (
	requestTimeout = 3 * time.Second
	// settleLimit is for a machine under heavy load.
	settleLimit = 2 * time.Minute
	password    = "replay-test"
)

// member is an etcd process on this machine.
type member struct {
	name, dir, clientURL, peerURL string
	process                       *testkit.Process
}

// cluster runs the etcd that is in a directory of programs.
type cluster struct {
	t        testing.TB
	programs string
	// members are the current ones. A removed one leaves its WAL in dirs.
	members []*member
	dirs    []string
}

func (c *cluster) check(err error) {
	c.t.Helper()
	testkit.Must(c.t, err)
}

func (c *cluster) defineMember() *member {
	ports := labtest.FreePorts(c.t, 2)
	m := &member{
		name: fmt.Sprint("m", len(c.dirs)), dir: filepath.Join(c.t.TempDir(), "data"),
		clientURL: fmt.Sprint("http://127.0.0.1:", ports[0]), peerURL: fmt.Sprint("http://127.0.0.1:", ports[1]),
	}
	c.members, c.dirs = append(c.members, m), append(c.dirs, m.dir)
	return m
}

// listFlags returns the flags that etcd and a restore have in common.
func (c *cluster) listFlags(m *member) []string {
	var peers []string
	for _, other := range c.members {
		peers = append(peers, other.name+"="+other.peerURL)
	}
	return []string{"--name", m.name, "--data-dir", m.dir, "--initial-advertise-peer-urls", m.peerURL, "--initial-cluster", strings.Join(peers, ",")}
}

// start takes the state "new" or "existing".
func (c *cluster) start(m *member, state string, flags ...string) {
	cmd := exec.CommandContext(c.t.Context(), filepath.Join(c.programs, "etcd"), append(slices.Concat(c.listFlags(m), flags), //nolint:gosec // The test's own etcd.
		"--initial-cluster-state", state, "--listen-peer-urls", m.peerURL, "--listen-client-urls", m.clientURL, "--advertise-client-urls", m.clientURL,
		"--heartbeat-interval=50", "--election-timeout=500", "--snapshot-count=200", "--max-wals=0",
		"--bcrypt-cost=4", "--strict-reconfig-check=false")...)
	m.process = testkit.StartProcess(c.t, cmd)
}

func (m *member) kill() {
	if m.process != nil {
		m.process.Kill()
	}
}

// restore makes a snapshot the data of a member, with the version's own tool.
func (c *cluster) restore(m *member, snapshot string) {
	tool := filepath.Join(c.programs, "etcdutl")
	if _, err := os.Stat(tool); err != nil {
		tool = filepath.Join(c.programs, "etcdctl")
	}
	command := exec.CommandContext(c.t.Context(), tool, slices.Concat([]string{"snapshot", "restore", snapshot}, c.listFlags(m))...) //nolint:gosec // As above.
	if out, err := command.CombinedOutput(); err != nil {
		c.t.Fatalf("%s: %v\n%s", command, err, out)
	}
}

// retry repeats a request until it succeeds.
func (c *cluster) retry(what string, request func(context.Context) error) {
	c.t.Helper()
	testkit.WaitFor(c.t, settleLimit, what, func() error {
		ctx, cancel := context.WithTimeout(c.t.Context(), requestTimeout)
		defer cancel()
		return request(ctx)
	})
}

// connect logs in at one member. The user is ignored while authentication is off.
func (c *cluster) connect(m *member, user string) (client *clientv3.Client) {
	c.t.Helper()
	c.retry("connecting to "+m.name, func(context.Context) (err error) {
		client, err = clientv3.New(clientv3.Config{
			Endpoints: []string{m.clientURL}, Username: user, Password: password, DialTimeout: requestTimeout, Logger: zap.NewNop(), Context: c.t.Context(),
		})
		return err
	})
	c.t.Cleanup(func() { _ = client.Close() })
	return client
}
