//go:build unix

package opensearch_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

const (
	// maxRequest is the server's http.max_content_length, in bytes.
	maxRequest = 64 << 10
	// nobody is the user and group that the server runs as in place of root, which it refuses.
	nobody = 65534
	// jvmOptions favour a quick start: the server lives for seconds.
	jvmOptions = `-Xms512m
-Xmx512m
-XX:+UseSerialGC
-XX:TieredStopAtLevel=1
-Djava.io.tmpdir=${OPENSEARCH_TMPDIR}
-javaagent:agent/opensearch-agent.jar
`
	config = `discovery.type: single-node
network.host: 127.0.0.1
http.port: %d
transport.port: %d
path.data: %[3]s/data
path.logs: %[3]s/logs
http.max_content_length: %[4]db
cluster.routing.allocation.disk.threshold_enabled: false
`
)

var must = testkit.Must

// findPrefix returns the conda environment that contains OpenSearch and Java, or skips the test.
func findPrefix(t *testing.T) string {
	t.Helper()
	from := os.Getenv("NOVATUI_TEST_OPENSEARCH")
	path, err := exec.LookPath(filepath.Join(from, "opensearch"))
	if err != nil && from == "" {
		t.Skip("opensearch is not in PATH; set NOVATUI_TEST_OPENSEARCH to the directory that has it (.ci/install shows how to install it)")
	}
	must(t, err)
	prefix := filepath.Dir(filepath.Dir(path))
	if _, err = os.Stat(filepath.Join(prefix, "libexec/opensearch")); err != nil && from == "" {
		t.Skipf("%s is not from conda-forge", path)
	}
	must(t, err)
	return prefix
}

// server is the URL of a running OpenSearch.
type server string

func startServer(t *testing.T, prefix string) server {
	t.Helper()
	// The server runs from a copy: it needs a plugins directory that the package lacks, and its user may be unable to
	// enter the installation's parent directories or t.TempDir.
	dir, err := os.MkdirTemp("", "novatui-opensearch-")
	must(t, err)
	t.Cleanup(func() { os.RemoveAll(dir) })
	ports := labtest.FreePorts(t, 2)
	prepare := exec.CommandContext(t.Context(), "sh", "-ec", `
		cp -al "$1/." env 2>/dev/null || { rm -rf env; cp -a "$1/." env; }
		mkdir -p env/libexec/opensearch/plugins work/config work/tmp
		cp env/libexec/opensearch/config/log4j2.properties work/config
		printf %s "$2" >work/config/jvm.options
		printf %s "$3" >work/config/opensearch.yml
		chmod 755 . env env/libexec/opensearch/plugins
		[ "$(id -u)" != 0 ] || chown -R "$4" work`,
		"sh", prefix, jvmOptions, fmt.Sprintf(config, ports[0], ports[1], dir+"/work", maxRequest), fmt.Sprint(nobody))
	prepare.Dir = dir
	if out, err := prepare.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}

	log, err := os.Create(filepath.Join(dir, "output"))
	must(t, err)
	defer log.Close()
	cmd := exec.Command(dir + "/env/libexec/opensearch/bin/opensearch")
	cmd.Dir, cmd.Stdout, cmd.Stderr = dir, log, log
	cmd.Env = []string{
		"PATH=/usr/bin:/bin", "OPENSEARCH_JAVA_HOME=" + dir + "/env/lib/jvm",
		"OPENSEARCH_PATH_CONF=" + dir + "/work/config", "OPENSEARCH_TMPDIR=" + dir + "/work/tmp",
	}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if os.Getuid() == 0 {
		cmd.SysProcAttr.Credential = &syscall.Credential{Uid: nobody, Gid: nobody}
	}
	must(t, cmd.Start())
	exited := make(chan struct{})
	go func() { cmd.Wait(); close(exited) }()
	t.Cleanup(func() { syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL); <-exited })

	s := server(fmt.Sprint("http://127.0.0.1:", ports[0]))
	if err := s.waitUntilReady(t.Context(), exited); err != nil {
		out, _ := os.ReadFile(log.Name())
		t.Fatalf("%v:\n%s", err, out)
	}
	return s
}

func (s server) waitUntilReady(ctx context.Context, exited <-chan struct{}) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	for {
		// A single node never turns green.
		status, _, err := s.request(ctx, http.MethodGet, "/_cluster/health?wait_for_status=yellow", "")
		if status == http.StatusOK {
			return nil
		}
		select {
		case <-exited:
			return fmt.Errorf("OpenSearch exited: %w", err)
		case <-ctx.Done():
			return fmt.Errorf("OpenSearch is not ready: %w", err)
		case <-time.After(200 * time.Millisecond):
		}
	}
}

func (s server) request(ctx context.Context, method, path, body string) (int, []byte, error) {
	req, err := http.NewRequestWithContext(ctx, method, string(s)+path, strings.NewReader(body))
	if err != nil {
		return 0, nil, err
	}
	req.Header.Set("Content-Type", "application/json")
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return 0, nil, err
	}
	defer resp.Body.Close()
	data, err := io.ReadAll(resp.Body)
	return resp.StatusCode, data, err
}

// expect makes a request that must have a status, and returns the response.
func (s server) expect(t *testing.T, want int, method, path, body string) []byte {
	t.Helper()
	status, data, err := s.request(t.Context(), method, path, body)
	if err != nil || status != want {
		t.Fatalf("%s %s: %d, want %d: %v %s", method, path, status, want, err, data)
	}
	return data
}
