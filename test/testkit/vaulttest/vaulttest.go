// Package vaulttest starts real Vault servers with raft storage on 127.0.0.1 for tests, in place of StarVault.
package vaulttest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// Threshold is how many of the three shares unseal a server.
const Threshold = 2

const waitLimit = 90 * time.Second

// Cluster is an initialized Vault.
type Cluster struct {
	Nodes     []*Node
	RootToken string
	// Shares are in base64.
	Shares []string
}

// Node is one server.
type Node struct {
	// URL is the API's address, without TLS.
	URL string
	// Dir has its config, data and log.
	Dir string

	t       testing.TB
	process *exec.Cmd
}

// Program returns the path of vault, or skips the test. NOVATUI_TEST_VAULT is its directory, or the program itself.
func Program(t testing.TB) string {
	t.Helper()
	name := "vault"
	if given := os.Getenv("NOVATUI_TEST_VAULT"); given != "" {
		name = given
		if info, err := os.Stat(given); err == nil && info.IsDir() {
			name = filepath.Join(given, "vault")
		}
	}
	path, err := exec.LookPath(name)
	if err != nil {
		t.Skipf("needs Vault in NOVATUI_TEST_VAULT or PATH: %v", err)
	}
	return path
}

// Start starts one server below each root, and returns when all are unsealed voters and the first is active. novatui
// finds a server on the lab node whose Lab.NodeRoot it is below; t.TempDir() will do without a lab. The servers are
// stopped when the test ends.
func Start(t testing.TB, roots ...string) *Cluster {
	t.Helper()
	c := &Cluster{}
	for _, root := range roots {
		c.Nodes = append(c.Nodes, NewNode(t, root))
	}
	first := c.Nodes[0]
	var keys struct {
		Shares []string `json:"keys_base64"`
		Token  string   `json:"root_token"`
	}
	first.MustCall("", http.MethodPut, "sys/init", fmt.Sprintf(`{"secret_shares":3,"secret_threshold":%d}`, Threshold), &keys)
	c.RootToken, c.Shares = keys.Token, keys.Shares
	c.Unseal(first)
	c.AwaitLeader()
	if len(roots) == 1 {
		return c
	}
	c.Call(http.MethodPost, "sys/storage/raft/autopilot/configuration", `{"server_stabilization_time":"1s"}`, nil)
	for _, n := range c.Nodes[1:] {
		n.MustCall("", http.MethodPost, "sys/storage/raft/join", fmt.Sprintf(`{"leader_api_addr":%q}`, first.URL), nil)
		c.Unseal(n)
	}
	Await(t, "all servers are voters", func() bool {
		_, body := first.Call(c.RootToken, http.MethodGet, "sys/storage/raft/configuration", "")
		return bytes.Count(body, []byte(`"voter":true`)) == len(roots)
	})
	for _, n := range c.Nodes[1:] {
		Await(t, "a standby is unsealed", func() bool { return n.Health() == http.StatusTooManyRequests })
	}
	return c
}

// NewNode starts a server that is not initialized.
func NewNode(t testing.TB, root string) *Node {
	t.Helper()
	Program(t)
	ports := labtest.FreePorts(t, 2)
	api, peer := min(ports[0], ports[1]), max(ports[0], ports[1])
	n := &Node{t: t, URL: fmt.Sprintf("http://127.0.0.1:%d", api), Dir: filepath.Join(root, "opt", "starvault")}
	config := fmt.Sprintf(`disable_mlock = true
api_addr = %[1]q
cluster_addr = "https://127.0.0.1:%[3]d"
storage "raft" {
  path = %[4]q
  node_id = "vault-%[2]d"
  performance_multiplier = 1
  autopilot_reconcile_interval = "1s"
  autopilot_update_interval = "500ms"
}
listener "tcp" {
  address = "127.0.0.1:%[2]d"
  cluster_address = "127.0.0.1:%[3]d"
  tls_disable = true
}
`, n.URL, api, peer, n.Dir)
	check(t, os.MkdirAll(n.Dir, 0o700))
	check(t, os.WriteFile(filepath.Join(n.Dir, "config.hcl"), []byte(config), 0o600))
	t.Cleanup(n.Kill)
	n.Start()
	return n
}

// Start starts a server that was killed. It comes up sealed.
func (n *Node) Start() {
	n.t.Helper()
	log, err := os.OpenFile(filepath.Join(n.Dir, "server.log"), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	check(n.t, err)
	defer log.Close()
	process := exec.Command(Program(n.t), "server", "-config="+filepath.Join(n.Dir, "config.hcl")) //nolint:gosec // the test's own server
	process.Env, process.Stdout, process.Stderr = []string{"HOME=" + n.Dir, "DBUS_SESSION_BUS_ADDRESS=disabled:"}, log, log
	check(n.t, process.Start())
	n.process = process
	Await(n.t, "Vault listens on "+n.URL, func() bool { return n.Health() != 0 })
}

// Kill ends the server, as a power cut does.
func (n *Node) Kill() {
	if n.process != nil {
		_ = n.process.Process.Kill() // It may have ended already.
		_ = n.process.Wait()
		n.process = nil
	}
}

// Signal sends a signal to the server.
func (n *Node) Signal(signal os.Signal) { check(n.t, n.process.Process.Signal(signal)) }

// Health returns the status of sys/health, or 0 without a response.
func (n *Node) Health() int {
	status, _ := n.Call("", http.MethodGet, "sys/health", "")
	return status
}

// Call sends a request to a path below /v1/. Without a response the status is 0 and the body is the error.
func (n *Node) Call(token, method, path, body string) (int, []byte) {
	request, err := http.NewRequestWithContext(n.t.Context(), method, n.URL+"/v1/"+path, strings.NewReader(body))
	check(n.t, err)
	request.Header.Set("X-Vault-Token", token)
	client := http.Client{Timeout: waitLimit, Transport: &http.Transport{DisableKeepAlives: true}}
	response, err := client.Do(request)
	if err != nil {
		return 0, []byte(err.Error())
	}
	defer response.Body.Close()
	data, err := io.ReadAll(response.Body)
	if err != nil {
		return 0, []byte(err.Error())
	}
	return response.StatusCode, data
}

// MustCall is Call that fails the test unless the status is 2xx, and decodes the response into out unless that is nil.
func (n *Node) MustCall(token, method, path, body string, out any) {
	n.t.Helper()
	status, data := n.Call(token, method, path, body)
	if status/100 != 2 {
		n.t.Fatalf("%s %s: %d %s", method, path, status, data)
	}
	if out != nil {
		check(n.t, json.Unmarshal(data, out))
	}
}

// Call is MustCall on the leader with the root token.
func (c *Cluster) Call(method, path, body string, out any) {
	c.Nodes[0].t.Helper()
	c.AwaitLeader().MustCall(c.RootToken, method, path, body, out)
}

// Unseal gives a server enough shares.
func (c *Cluster) Unseal(n *Node) {
	n.t.Helper()
	for _, share := range c.Shares[:Threshold] {
		n.MustCall("", http.MethodPut, "sys/unseal", fmt.Sprintf(`{"key":%q}`, share), nil)
	}
}

// AwaitLeader returns the active server.
func (c *Cluster) AwaitLeader() (leader *Node) {
	Await(c.Nodes[0].t, "a server is active", func() bool {
		for _, leader = range c.Nodes {
			if leader.Health() == http.StatusOK {
				return true
			}
		}
		return false
	})
	return leader
}

// Rekey replaces the shares, and returns the old ones.
func (c *Cluster) Rekey() (old []string) {
	var rekey struct {
		Nonce  string   `json:"nonce"`
		Shares []string `json:"keys_base64"`
	}
	c.Call(http.MethodPut, "sys/rekey/init", fmt.Sprintf(`{"secret_shares":3,"secret_threshold":%d}`, Threshold), &rekey)
	for _, share := range c.Shares[:Threshold] {
		c.Call(http.MethodPut, "sys/rekey/update", fmt.Sprintf(`{"key":%q,"nonce":%q}`, share, rekey.Nonce), &rekey)
	}
	old, c.Shares = c.Shares, rekey.Shares
	return old
}

// Await fails the test unless the condition comes true in time.
func Await(t testing.TB, what string, condition func() bool) {
	t.Helper()
	testkit.WaitUntil(t, waitLimit, what, condition)
}

var check = testkit.Must
