//go:build e2e && linux

package samples

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/logarchive"
)

// makeHealthyLogs names the directory for the whole logs of clusters that end healthy.
const makeHealthyLogs = "NOVATUI_MAKE_HEALTHY_LOGS"

// edition is a version of etcd with a format of its log.
type edition struct {
	name, version string
	// previous is the version from which it is upgraded, if the tests have that.
	previous string
	// logger is empty for the version's default.
	logger string
}

var editions = []edition{
	{name: "3.6", version: "3.6.16", previous: "3.5.35"},
	{name: "3.4", version: "3.4"},
	{name: "3.5", version: "3.5.35", previous: "3.4"},
	{name: "3.7", version: "3.7.4", previous: "3.6.16"},
	{name: "3.4zap", version: "3.4", logger: "zap"},
}

// story is what happens to a cluster that ends healthy.
type story struct {
	name, how string
	// nodes is 3 if it is 0. The last of four is a spare, and no member at first.
	nodes      int
	isUpgraded bool
	play       func(r *recording)
}

// recording is a lab whose logs are kept whole.
type recording struct {
	*lab
	spare *member
	logs  map[string]string
}

func TestMakeHealthyLogs(t *testing.T) {
	dir := os.Getenv(makeHealthyLogs)
	if dir == "" {
		t.Skip("set " + makeHealthyLogs + " to a directory to keep the whole logs of healthy clusters (make healthy-logs)")
	}
	for _, e := range editions {
		for _, s := range slices.Concat(routineStories, repairStories) {
			if s.isUpgraded && e.previous == "" {
				continue
			}
			name := e.name + "-" + s.name
			t.Run(name, func(t *testing.T) {
				r := newRecording(t, e, s)
				s.play(r)
				r.awaitHealth()
				for _, m := range r.members {
					r.keepLog(m, ".log")
				}
				must(t, logarchive.Write(dir, name, "etcd "+e.version+": "+s.how, r.logs))
			})
		}
	}
}

func newRecording(t *testing.T, e edition, s story) *recording {
	t.Helper()
	nodes := cmp.Or(s.nodes, 3)
	r := &recording{lab: newLab(t, e.version, nodes, true, false), logs: map[string]string{}}
	for _, m := range r.members {
		if e.logger != "" {
			m.flags["logger"] = e.logger
		}
		if s.isUpgraded {
			m.bin = binaries(t, e.previous)
		}
	}
	if nodes == 4 {
		r.members, r.spare = r.members[:3], r.members[3]
		for _, m := range r.members {
			m.flags["initial-cluster"] = r.initial(r.members...)
		}
	}
	return r
}

// cachePrefix is the start of a path in the cache of binaries or of Go's modules.
var cachePrefix = regexp.MustCompile(`/[\w./-]+(/opt/etcd/|/pkg/mod/)`)

// keepLog changes nothing in a log but the directories of this machine.
func (r *recording) keepLog(m *member, suffix string) {
	neutral := strings.NewReplacer(m.dir, "/var/lib/etcd", r.dir+"/pki", "/etc/ssl/etcd", r.dir, "/srv/etcd")
	r.logs[m.name+suffix] = cachePrefix.ReplaceAllString(neutral.Replace(text(m.all())), "$1")
}

// keepFault keeps a member's log as it is while a fault lasts.
func (r *recording) keepFault(m *member) { r.keepLog(m, ".during.log") }

// startCluster starts all members at once, and gives them data.
func (r *recording) startCluster() {
	r.t.Helper()
	r.startAll()
	r.awaitHealth()
	r.members[0].put(60, 300)
}

// awaitHealth waits until every member is a voter, takes writes, has no alarm and is connected to all others.
func (r *recording) awaitHealth() {
	r.t.Helper()
	for _, m := range r.members {
		if err := testkit.Poll(wait, m.name+" is healthy", m.checkHealth); err != nil {
			r.t.Fatalf("%v; it wrote:\n%s", err, text(lastOf(m.all(), 40)))
		}
	}
}

func (m *member) checkHealth() error {
	// A write to a member that is not ready would leave errors of the test's own making in the log.
	if err := m.checkPeers(); err != nil {
		return err
	}
	c, err := m.client()
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	ctx, cancel := context.WithTimeout(m.t.Context(), 10*time.Second)
	defer cancel()
	if _, err := c.Put(ctx, "/health/"+m.name, "ok"); err != nil {
		return err
	}
	list, listErr := c.MemberList(ctx)
	status, statusErr := c.Status(ctx, m.clientURL())
	if err := errors.Join(listErr, statusErr); err != nil {
		return err
	}
	return testkit.Expect(len(list.Members) == len(m.members) && !status.IsLearner && len(status.Errors) == 0,
		"members: %v; status: %v", list.Members, status)
}

// checkPeers covers the link between two followers, which no write needs, and the agreement on a version.
func (m *member) checkPeers() error {
	metrics, err := m.fetchPage("/metrics")
	if err != nil {
		return err
	}
	active := 0
	for l := range strings.Lines(metrics) {
		if strings.HasPrefix(l, "etcd_network_active_peers{") && strings.HasSuffix(l, " 1\n") {
			active++
		}
	}
	if active < len(m.members)-1 || !strings.Contains(metrics, "\netcd_server_has_leader 1\n") {
		return fmt.Errorf("it has no leader, or only %d active peers", active)
	}
	version, err := m.fetchPage("/version")
	return errors.Join(err, testkit.Expect(!strings.Contains(version, "not_decided") && !strings.Contains(version, `"3.0.0"`), "%s", version))
}

func (m *member) fetchPage(path string) (string, error) {
	config, err := clientTLS(m.admin)
	if err != nil {
		return "", err
	}
	client := http.Client{Timeout: wait, Transport: &http.Transport{
		TLSClientConfig: config, DisableKeepAlives: true,
		DialContext: func(ctx context.Context, _, address string) (net.Conn, error) { return dial(ctx, address) },
	}}
	response, err := client.Get(m.clientURL() + path)
	if err != nil {
		return "", err
	}
	defer func() { _ = response.Body.Close() }()
	page, err := io.ReadAll(response.Body)
	return string(page), err
}

// awaitLines waits until the member has written, since a mark, n lines that contain one of the texts.
func (m *member) awaitLines(mark, n int, texts ...string) {
	m.t.Helper()
	testkit.WaitFor(m.t, wait, fmt.Sprint(m.name, " writes ", n, " of ", texts), func() error {
		lines, count := m.since(mark), 0
		for _, l := range lines {
			if slices.ContainsFunc(texts, func(s string) bool { return strings.Contains(l.text, s) }) {
				count++
			}
		}
		return testkit.Expect(count >= n, "it wrote:\n%s", text(lastOf(lines, 40)))
	})
}

// awaitProber waits until the member's prober, which speaks every five seconds, has missed a peer.
func (m *member) awaitProber(mark int) {
	m.t.Helper()
	m.awaitLines(mark, 2, "prober detected unhealthy status", "health check for peer")
}

// awaitAnswer repeats an etcdctl command until its answer has a text. etcd refuses changes of its members for five
// seconds after one has connected.
func (m *member) awaitAnswer(want string, args ...string) {
	m.t.Helper()
	testkit.WaitFor(m.t, wait, fmt.Sprint("etcdctl ", args), func() error {
		_, answer, _ := strings.Cut(m.ctl(args...), "\n")
		if strings.Contains(answer, want) {
			return nil
		}
		time.Sleep(time.Second) // Each refusal is a line in the log, so ask at the pace of kubeadm or of a person.
		return errors.New(answer)
	})
}
