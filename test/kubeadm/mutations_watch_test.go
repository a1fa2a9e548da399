//go:build e2e && linux

package kubeadm_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// This file polls a cluster from outside. Starting kubectl or crictl for that would take the processors from the nodes.

var (
	staticPods  = []component{etcdPod, apiServerPod, controllerPod, schedulerPod}
	controllers = []component{controllerPod, schedulerPod}
	components  = append(slices.Clone(staticPods), kubeletUnit)
)

const (
	pollLimit    = 2 * time.Second
	pollInterval = 500 * time.Millisecond
	leasesPath   = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/"
)

// newClient returns a superuser's client for the servers of a CA. It keeps working when the nodes' files are changed.
func (c *cluster) newClient(ca string, subject pkix.Name) *http.Client {
	certificate, key, err := c.issue(ca, subject)
	c.must(err)
	pair, err := tls.X509KeyPair(certificate, key)
	c.must(err)
	authority, err := os.ReadFile(c.Path(node1, pkiDir+ca+".crt"))
	c.must(err)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(authority)
	transport := &http.Transport{
		DialContext:     func(ctx context.Context, _, address string) (net.Conn, error) { return c.Dial(ctx, address) },
		TLSClientConfig: &tls.Config{Certificates: []tls.Certificate{pair}, RootCAs: roots}, TLSHandshakeTimeout: requestLimit,
	}
	c.t.Cleanup(transport.CloseIdleConnections)
	return &http.Client{Transport: transport}
}

func request(ctx context.Context, client *http.Client, limit time.Duration, method, url, body string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	if method == http.MethodPatch {
		r.Header.Set("Content-Type", "application/merge-patch+json")
	}
	response, err := client.Do(r)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	content, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s", url, response.Status)
	}
	return content, err
}

func (m *mutator) askAPI(node, method, path, body string) ([]byte, error) {
	return request(m.ctx, m.apiClient, pollLimit, method, "https://"+m.Address(node)+":6443"+path, body)
}

// askMember fails unless a node's member serves a linearizable read and has no alarm.
func (m *mutator) askMember(node string, limit time.Duration) error {
	_, err := request(m.ctx, m.etcdClient, limit, http.MethodGet, "https://"+m.Address(node)+":2379/health", "")
	return err
}

// listProcesses returns the process IDs of the components that run on a node.
func (m *mutator) listProcesses(node string) map[component]string {
	found := map[component]string{}
	files, _ := filepath.Glob(m.ProcDir(node) + "/[0-9]*/comm")
	for _, file := range files {
		name, _ := os.ReadFile(file) // It may have ended since.
		for _, c := range components {
			if string(name) == fmt.Sprintf("%.15s\n", c) {
				found[c] = filepath.Base(filepath.Dir(file))
			}
		}
	}
	return found
}

var probePort = regexp.MustCompile(`containerPort: (\d+)`)

// checkProcesses returns the components that do not run, or that the kubelet will kill because their probe finds no port.
func (m *mutator) checkProcesses(node string) (f findings) {
	running := m.listProcesses(node)
	v4, _ := os.ReadFile(m.ProcDir(node) + "/1/net/tcp")
	v6, _ := os.ReadFile(m.ProcDir(node) + "/1/net/tcp6")
	for _, c := range components {
		f.require(running[c] != "", "%s: %s does not run", node, c)
		if found := probePort.FindStringSubmatch(m.files[node][manifestDir+string(c)+".yaml"]); found != nil && running[c] != "" {
			port, _ := strconv.Atoi(found[1])
			listens := regexp.MustCompile(fmt.Sprintf(`:%04X 0+:0000 0A `, port))
			f.require(listens.Match(v4) || listens.Match(v6), "%s: %s does not listen on the port of its probe", node, c)
		}
	}
	return f
}

// listLogs returns the sizes of the logs of a node's containers. The pod may be a pattern.
func (m *mutator) listLogs(node string, pod component) map[string]int64 {
	sizes := map[string]int64{}
	files, _ := filepath.Glob(m.Path(node, "/var/log/pods/*/"+string(pod)+"/*.log"))
	for _, file := range files {
		if info, err := os.Stat(file); err == nil {
			sizes[file] = info.Size()
		}
	}
	return sizes
}

// hasExited reports whether a component has started since the cluster was healthy, and does not run.
func (m *mutator) hasExited(node string, c component) bool {
	started := c == kubeletUnit
	for file, size := range m.listLogs(node, c) {
		_, old := m.logSizes[file]
		started = started || !old && size > 0
	}
	return started && m.listProcesses(node)[c] == ""
}

// glance is what one poll sees.
type glance struct {
	// broken has what is wrong, by node.
	broken [3]findings
	// ready are the nodes whose API server is.
	ready []string
	// leaderless says that an API server is ready, and that a lease of the controllers is not renewed.
	leaderless bool
}

func (g glance) err() error {
	all := slices.Concat(g.broken[:]...)
	all.require(!g.leaderless, "a lease is not renewed")
	if len(all) > 0 {
		return errors.New(strings.Join(all, "; "))
	}
	return nil
}

func (m *mutator) poll() (g glance) {
	var ready [3]bool
	m.each(nil, func(i int, node string) error {
		g.broken[i] = m.checkProcesses(node)
		err := m.askMember(node, pollLimit)
		if err == nil {
			_, err = m.askAPI(node, http.MethodGet, "/readyz", "")
		}
		ready[i] = err == nil
		g.broken[i].require(ready[i], "%s: %v", node, err)
		return nil
	})
	for i, node := range m.Nodes() {
		if ready[i] {
			g.ready = append(g.ready, node)
		}
	}
	for _, c := range controllers {
		if len(g.ready) > 0 && !m.tendLease(g.ready[0], c) {
			g.leaderless = true
		}
	}
	return g
}

// tendLease reports whether a controller's lease is being renewed. It makes the lease of a killed leader expire at once.
func (m *mutator) tendLease(through string, c component) bool {
	var lease struct {
		Metadata struct{ ResourceVersion string }
		Spec     struct {
			HolderIdentity string
			RenewTime      time.Time
		}
	}
	content, err := m.askAPI(through, http.MethodGet, leasesPath+string(c), "")
	if err != nil || json.Unmarshal(content, &lease) != nil || lease.Spec.HolderIdentity == "" {
		return false
	}
	node, _, _ := strings.Cut(lease.Spec.HolderIdentity, "_")
	m.leaders[c] = node
	if m.killed[instance{node, c}].After(lease.Spec.RenewTime) {
		// If this fails, the next poll tries again.
		m.askAPI(through, http.MethodPatch, leasesPath+string(c), fmt.Sprintf(`{"metadata":{"resourceVersion":%q},"spec":{"holderIdentity":"","renewTime":%q}}`,
			lease.Metadata.ResourceVersion, time.Now().Add(-time.Minute).UTC().Format("2006-01-02T15:04:05.000000Z")))
		return false
	}
	return lease.Spec.RenewTime.After(m.restarted) && time.Since(lease.Spec.RenewTime) < 2*pollLimit
}

// pollUntil returns nil once a condition has held for some time, or else its last error after the limit.
func (m *mutator) pollUntil(limit, steady time.Duration, condition func() error) error {
	deadline, since := time.Now().Add(limit), time.Time{}
	for {
		err := condition()
		switch {
		case err != nil && time.Now().After(deadline):
			return err
		case err != nil:
			since = time.Time{}
		case since.IsZero():
			since = time.Now()
		}
		if err == nil && time.Since(since) >= steady {
			return nil
		}
		select {
		case <-m.ctx.Done():
			return m.ctx.Err()
		case <-time.After(pollInterval):
		}
	}
}
