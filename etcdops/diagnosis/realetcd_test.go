package diagnosis

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/etcdmain"

	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// asEtcd makes the test binary run as etcd itself: what the tests break and
// read is the real program, built from the version in go.mod.
const asEtcd = "NOVATUI_DIAGNOSIS_TEST_AS_ETCD"

func TestMain(m *testing.M) {
	if os.Getenv(asEtcd) != "" {
		if err := os.Unsetenv(asEtcd); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(3)
		}
		etcdmain.Main(os.Args)
		os.Exit(0)
	}
	os.Exit(m.Run())
}

// realMember is one etcd process of a realCluster and what it wrote.
type realMember struct {
	t              *testing.T
	name, dir      string
	client, peer   int
	scheme         string
	args           []string // beside the standing ones; a later flag wins
	cred           *syscall.Credential
	initial, state string
	token          string
	tls            tlsFiles
	process        *testkit.Process // the newest one
	peerLog        []string
}

func (m *realMember) peerURL() string   { return m.scheme + "://127.0.0.1:" + strconv.Itoa(m.peer) }
func (m *realMember) clientURL() string { return "http://127.0.0.1:" + strconv.Itoa(m.client) }

func (m *realMember) flags() []string {
	flags := []string{
		"--name=" + m.name, "--data-dir=" + m.dir,
		"--listen-client-urls=" + m.clientURL(), "--advertise-client-urls=" + m.clientURL(),
		"--listen-peer-urls=" + m.peerURL(), "--initial-advertise-peer-urls=" + m.peerURL(),
		"--initial-cluster=" + m.initial, "--initial-cluster-state=" + m.state,
		"--initial-cluster-token=" + m.token, "--heartbeat-interval=50", "--election-timeout=500",
		"--logger=zap", "--log-outputs=stderr",
	}
	if m.tls.cert != "" {
		flags = append(flags, "--peer-cert-file="+m.tls.cert, "--peer-key-file="+m.tls.key,
			"--peer-trusted-ca-file="+m.tls.ca, "--peer-client-cert-auth")
	}
	return append(flags, m.args...)
}

// start runs the member and does not wait for it.
func (m *realMember) start() {
	m.t.Helper()
	exe, err := os.Executable()
	must(m.t, err)
	cmd := exec.Command(exe, m.flags()...)
	cmd.Env, cmd.Dir = append(os.Environ(), asEtcd+"=1"), filepath.Dir(m.dir)
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: m.cred}
	m.process = testkit.StartProcess(m.t, cmd)
}

// output is what the member wrote since its newest start.
func (m *realMember) output() []string {
	if m.process == nil {
		return nil
	}
	lines := strings.Split(m.process.Output(), "\n")
	return lines[:len(lines)-1] // The last one is empty or still being written.
}

// waitOutput waits until the newest process wrote the text.
func (m *realMember) waitOutput(text string, within time.Duration) {
	m.t.Helper()
	testkit.WaitFor(m.t, within, m.name+" writes "+text, func() error {
		out := strings.Join(m.output(), "\n")
		return testkit.Expect(strings.Contains(out, text), "it wrote:\n%s", out)
	})
}

func (m *realMember) waitReady() {
	m.t.Helper()
	m.waitOutput("ready to serve client requests", 20*time.Second)
}

// waitExit waits for the process's own end.
func (m *realMember) waitExit(within time.Duration) {
	m.t.Helper()
	select {
	case <-m.process.Exited:
	case <-time.After(within):
		m.t.Fatalf("%s is still running; it wrote:\n%s", m.name, strings.Join(m.output(), "\n"))
	}
}

func (m *realMember) signal(s syscall.Signal) {
	m.t.Helper()
	if err := m.process.Cmd.Process.Signal(s); err != nil && !errors.Is(err, os.ErrProcessDone) {
		m.t.Fatal(err)
	}
}

// stop ends the member with a signal and waits.
func (m *realMember) stop(s syscall.Signal) { m.t.Helper(); m.signal(s); m.waitExit(20 * time.Second) }

func (m *realMember) path(parts ...string) string {
	return filepath.Join(append([]string{m.dir}, parts...)...)
}

type realCluster struct {
	t       *testing.T
	members []*realMember
	rogue   *testkit.Cert // who signed the members' certificates
}

// newRealCluster makes n members and starts none.
func newRealCluster(t *testing.T, n int, scheme string) *realCluster {
	t.Helper()
	c := &realCluster{t: t}
	base := t.TempDir()
	ports := labtest.FreePorts(t, 2*n)
	var initial []string
	for i := range n {
		m := &realMember{
			t: t, name: fmt.Sprintf("etcd%d", i+1), scheme: scheme, state: "new", token: "nova-etcd",
			client: ports[2*i], peer: ports[2*i+1],
		}
		m.dir = filepath.Join(base, m.name, "etcd")
		must(t, os.MkdirAll(m.dir, 0o700))
		initial = append(initial, m.name+"="+m.peerURL())
		c.members = append(c.members, m)
	}
	for _, m := range c.members {
		m.initial = strings.Join(initial, ",")
	}
	return c
}

func (c *realCluster) startAll() {
	c.t.Helper()
	for _, m := range c.members {
		m.start()
	}
	for _, m := range c.members {
		m.waitReady()
	}
}

// client talks to the given members.
func (c *realCluster) client(members ...*realMember) *clientv3.Client {
	c.t.Helper()
	var endpoints []string
	for _, m := range members {
		endpoints = append(endpoints, m.clientURL())
	}
	cl, err := clientv3.New(clientv3.Config{Endpoints: endpoints, DialTimeout: 5 * time.Second})
	must(c.t, err)
	c.t.Cleanup(func() { _ = cl.Close() })
	return cl
}

// put writes keys through a member; a fault may need them on disk.
func (c *realCluster) put(m *realMember, from, to, bytesEach int) {
	c.t.Helper()
	cl := c.client(m)
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	value := strings.Repeat("v", bytesEach)
	for i := from; i < to; i++ {
		if _, err := cl.Put(ctx, fmt.Sprintf("/registry/pods/default/p%05d", i), value); err != nil {
			c.t.Fatal(err)
		}
	}
}

type tlsFiles struct{ cert, key, ca string }

func newAuthority(t *testing.T, name string) *testkit.Cert {
	return testkit.NewCA(t, testkit.CertSpec{Name: name, From: -48 * time.Hour, Until: 48 * time.Hour})
}

// issuePeerCert writes a certificate for the address, valid between the given times relative to now.
func issuePeerCert(t *testing.T, ca *testkit.Cert, name string, from, until time.Duration, ip net.IP) tlsFiles {
	t.Helper()
	dir := t.TempDir()
	files := tlsFiles{cert: dir + "/" + name + ".pem", key: dir + "/" + name + "-key.pem", ca: dir + "/ca.pem"}
	ca.Issue(t, testkit.CertSpec{Name: name, Hosts: []string{ip.String()}, From: from, Until: until}).WriteFiles(t, files.cert, files.key)
	must(t, os.WriteFile(files.ca, []byte(ca.PEM), 0o600))
	return files
}

// overwrite puts bytes into a file at an offset.
func overwrite(t *testing.T, path string, offset int64, b []byte) {
	t.Helper()
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	must(t, err)
	defer func() { _ = f.Close() }()
	if _, err := f.WriteAt(b, offset); err != nil {
		t.Fatal(err)
	}
}

// rubbish is n bytes that no etcd file holds.
func rubbish(n int) []byte { return bytes.Repeat([]byte{0xde, 0xad, 0xbe, 0xef}, n/4) }

// walFiles are the member's WAL files, oldest first.
func (m *realMember) walFiles() []string {
	m.t.Helper()
	files, err := filepath.Glob(m.path("member", "wal", "*.wal"))
	if err != nil || len(files) == 0 {
		m.t.Fatalf("no WAL under %s: %v", m.dir, err)
	}
	return files
}

func copyTree(t *testing.T, from, to string) {
	t.Helper()
	must(t, os.CopyFS(to, os.DirFS(from)))
}
