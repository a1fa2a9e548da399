package drilltask

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"time"

	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
)

var vaultNames = []string{"starvault", "vault", "bao"}

const (
	sharesFile    = "on-call-safe.txt"
	vaultSolution = "novatui starvault unseal --shares-file " + sharesFile

	shareCount, shareThreshold = 5, 3
	vaultUser                  = "anna"
	vaultRequestTimeout        = 30 * time.Second
	maxVaultResponse           = 1 << 20

	// noSessionBus keeps Vault's keyring library from starting a D-Bus daemon, which would outlive it.
	noSessionBus = "DBUS_SESSION_BUS_ADDRESS=disabled:"
)

// vaultConfig has short intervals, so that three servers become voters in seconds.
const vaultConfig = `disable_mlock = true
api_addr      = "http://127.0.0.1:%[1]d"
cluster_addr  = "https://127.0.0.1:%[2]d"
storage "raft" {
  path                         = %[3]q
  node_id                      = %[4]q
  performance_multiplier       = 1
  autopilot_reconcile_interval = "1s"
  autopilot_update_interval    = "500ms"
}
listener "tcp" {
  address         = "127.0.0.1:%[1]d"
  cluster_address = "127.0.0.1:%[2]d"
  tls_disable     = true
}
`

// vaultServer is the server of one node.
type vaultServer struct {
	service
	url string
}

// vaultKeys is the response of sys/init.
type vaultKeys struct {
	Shares []string `json:"keys_base64"`
	Token  string   `json:"root_token"`
}

func (s site) findVault(n lab.NodeStatus) vaultServer {
	port, _ := s.sparePorts(n)
	return vaultServer{service{s, n, "starvault"}, fmt.Sprint("http://127.0.0.1:", port)}
}

// setUpVault builds a cluster with one user, and restarts its servers, which seals them.
func setUpVault(ctx context.Context, s site, b *baseline) error {
	var servers []vaultServer
	for _, n := range s.Nodes {
		servers = append(servers, s.findVault(n))
	}
	if err := errors.Join(remote.Each(servers, func(_ int, v vaultServer) error { return v.start(ctx) })...); err != nil {
		return err
	}
	// Without its address, Vault's command line would default to a server on this machine that is not the lab's.
	b.Env = []string{"VAULT_ADDR=" + servers[0].url, "STARVAULT_ADDR=" + servers[0].url, "BAO_ADDR=" + servers[0].url, noSessionBus}
	b.Password = rand.Text()
	keys, err := servers[0].initialize(ctx, b.Password)
	if err != nil {
		return err
	}
	if err := joinVaults(ctx, servers, keys); err != nil {
		return err
	}
	if err := errors.Join(remote.Each(servers, func(_ int, v vaultServer) error {
		if err := v.control(ctx, "restart"); err != nil {
			return err
		}
		return v.awaitHealth(ctx, http.StatusServiceUnavailable)
	})...); err != nil {
		return err
	}
	var safe strings.Builder
	for i, share := range keys.Shares[:shareThreshold] {
		fmt.Fprintf(&safe, "Unseal Key %d: %s\n", i+1, share)
	}
	return writeFiles(findHome(s.Dir), map[string]string{sharesFile: safe.String()})
}

func (v vaultServer) start(ctx context.Context) error {
	dir := filepath.Join(v.node.Root, "opt/starvault")
	api, peer := v.site.sparePorts(v.node)
	if err := writeFiles(dir, map[string]string{"config.hcl": fmt.Sprintf(vaultConfig, api, peer, dir, v.node.Name)}); err != nil {
		return err
	}
	if err := v.install(ctx, vaultNames, "server", "-config="+filepath.Join(dir, "config.hcl")); err != nil {
		return err
	}
	return v.awaitHealth(ctx, http.StatusNotImplemented)
}

// initialize makes the server the leader of a new cluster, and adds a user.
func (v vaultServer) initialize(ctx context.Context, password string) (keys vaultKeys, err error) {
	if err := v.put(ctx, "", "sys/init", fmt.Sprintf(`{"secret_shares":%d,"secret_threshold":%d}`, shareCount, shareThreshold), &keys); err != nil {
		return keys, err
	}
	if len(keys.Shares) != shareCount {
		return keys, fmt.Errorf("sys/init returned %d shares instead of %d", len(keys.Shares), shareCount)
	}
	if err := v.unseal(ctx, keys); err != nil {
		return keys, err
	}
	if err := v.awaitHealth(ctx, http.StatusOK); err != nil {
		return keys, err
	}
	for _, request := range [][2]string{
		{"sys/storage/raft/autopilot/configuration", `{"server_stabilization_time":"1s"}`},
		{"sys/auth/userpass", `{"type":"userpass"}`},
		{"auth/userpass/users/" + vaultUser, fmt.Sprintf(`{"password":%q}`, password)},
	} {
		if err := v.put(ctx, keys.Token, request[0], request[1], nil); err != nil {
			return keys, err
		}
	}
	return keys, nil
}

// joinVaults joins the other servers to the first, and waits until all are unsealed voters.
func joinVaults(ctx context.Context, servers []vaultServer, keys vaultKeys) error {
	leader := servers[0]
	if err := errors.Join(remote.Each(servers[1:], func(_ int, v vaultServer) error {
		if err := v.put(ctx, "", "sys/storage/raft/join", fmt.Sprintf(`{"leader_api_addr":%q}`, leader.url), nil); err != nil {
			return err
		}
		if err := v.unseal(ctx, keys); err != nil {
			return err
		}
		return v.awaitHealth(ctx, http.StatusTooManyRequests)
	})...); err != nil {
		return err
	}
	return leader.await(ctx, "all StarVault servers are voters", func() error {
		_, body, err := leader.call(ctx, keys.Token, http.MethodGet, "sys/storage/raft/configuration", "")
		if voters := bytes.Count(body, []byte(`"voter":true`)); err == nil && voters < len(servers) {
			return fmt.Errorf("%d voters", voters)
		}
		return err
	})
}

func (v vaultServer) unseal(ctx context.Context, keys vaultKeys) error {
	for _, share := range keys.Shares[:shareThreshold] {
		if err := v.put(ctx, "", "sys/unseal", fmt.Sprintf(`{"key":%q}`, share), nil); err != nil {
			return err
		}
	}
	return nil
}

func (v vaultServer) awaitHealth(ctx context.Context, want int) error {
	return v.await(ctx, fmt.Sprintf("sys/health on %s returns %d", v.node.Name, want), func() error {
		status, _, err := v.call(ctx, "", http.MethodGet, "sys/health", "")
		if err == nil && status != want {
			return fmt.Errorf("HTTP %d", status)
		}
		return err
	})
}

// put fails unless the status is 2xx, and decodes the response into out unless that is nil.
func (v vaultServer) put(ctx context.Context, token, path, body string, out any) error {
	status, data, err := v.call(ctx, token, http.MethodPut, path, body)
	switch {
	case err != nil:
	case status/100 != 2: // The body is not quoted, since it may repeat a secret of the request.
		err = fmt.Errorf("HTTP %d", status)
	case out != nil:
		err = json.Unmarshal(data, out)
	}
	if err != nil {
		return fmt.Errorf("%s on %s: %w", path, v.node.Name, err)
	}
	return nil
}

// call does not use package starvault, whose result it has to judge, and which needs an SSH connection.
func (v vaultServer) call(ctx context.Context, token, method, path, body string) (status int, data []byte, err error) {
	request, err := http.NewRequestWithContext(ctx, method, v.url+"/v1/"+path, strings.NewReader(body))
	if err != nil {
		return 0, nil, fmt.Errorf("building the request: %w", err)
	}
	request.Header.Set("X-Vault-Token", token)
	client := http.Client{Timeout: vaultRequestTimeout, Transport: &http.Transport{DisableKeepAlives: true}}
	response, err := client.Do(request)
	if err != nil {
		return 0, nil, fmt.Errorf("sending the request: %w", err)
	}
	defer response.Body.Close()
	data, err = io.ReadAll(io.LimitReader(response.Body, maxVaultResponse))
	return response.StatusCode, data, err
}

// observeVault logs in through every node. One sealed server would be left unnoticed by a single login.
func observeVault(ctx context.Context, s site, b baseline) (bool, msg.Msg, error) {
	var failing []string
	for i, err := range remote.Each(s.Nodes, func(_ int, n lab.NodeStatus) error {
		return s.findVault(n).put(ctx, "", "auth/userpass/login/"+vaultUser, fmt.Sprintf(`{"password":%q}`, b.Password), nil)
	}) {
		if err != nil {
			failing = append(failing, s.Nodes[i].Name)
		}
	}
	if len(failing) > 0 {
		return false, msg.M("task.starvault-sealed.failing", "nodes", failing), nil
	}
	return true, msg.M("task.starvault-sealed.solved"), nil
}
