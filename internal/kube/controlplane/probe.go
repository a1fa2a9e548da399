package controlplane

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

const (
	scriptTimeout = 20 * time.Second
	maxOutput     = 16 << 20
	// requestTimeout bounds the first request to an API server, which hangs while etcd has no quorum.
	requestTimeout = 2 * time.Second
	// retryTimeout bounds the second one, which tells a busy server from a hung one.
	retryTimeout = 6 * time.Second
)

// Probe is one probe of a node. It holds the admin's private key, so only its Node may be kept.
type Probe struct {
	Node Node
	conn remote.Conn
	id   identity
}

// Start collects what is cheap to learn about a node: one script, then the requests to the API server.
func Start(ctx context.Context, conn remote.Conn) (*Probe, error) {
	p := &Probe{conn: conn}
	out, err := p.run(ctx, "plane.sh")
	if err != nil {
		return nil, err
	}
	var admin []byte
	if p.Node, admin, err = parseProbe(out); err != nil {
		return nil, fmt.Errorf("probing the control plane: %w", err)
	}
	p.Node.Name, p.id = conn.Node().Name, parseKubeconfig(admin)
	if endpoint, err := url.Parse(p.id.server); err == nil && endpoint.Host != "" {
		p.Node.Endpoint = clip(endpoint.Scheme + "://" + endpoint.Host)
	}
	if _, ok := p.Node.Component(APIServer); ok {
		p.ask(ctx, requestTimeout)
	}
	return p, nil
}

func (p *Probe) ask(ctx context.Context, limit time.Duration) {
	n := p.Node
	runAll(
		func() { p.Node.Ready, p.Node.Read = p.id.askLocal(ctx, p.conn.Dial, n.LocalServer(), limit) },
		func() { p.Node.Balancer = p.id.askEndpoint(ctx, p.conn.Dial, n, limit) },
	)
}

// Finish collects the details of the layers that look broken, and does nothing on a healthy node. etcdServes says
// that some member serves, and idle names the components whose lease is not being renewed.
func (p *Probe) Finish(ctx context.Context, etcdServes bool, idle []string) {
	switch {
	case !etcdServes:
	case p.Node.Ready.Failure == FailureTimeout, p.Node.Read.Failure == FailureTimeout:
		p.ask(ctx, retryTimeout)
	case p.Node.Balancer.Failure == FailureTimeout: // The node's own API server was quick, so load is no excuse.
		p.Node.Balancer = p.id.askEndpoint(ctx, p.conn.Dial, p.Node, requestTimeout/2)
	}
	n := p.Node
	suspects := n.listSuspects(idle)
	if len(suspects) == 0 && !n.Balancer.Failed() && (len(n.Manifests) == 0 || !n.Kubelet.Down()) {
		return
	}
	if n.Runtime.Down() {
		suspects = nil // crictl would only wait for it.
	}
	var dials []Reply
	runAll(
		func() {
			// Without details a broken layer is still named, with less evidence.
			if out, err := p.run(ctx, "plane-logs.sh", append([]string{n.Kubelet.Invocation}, suspects...)...); err == nil {
				p.Node.Details, _ = parseDetails(out, n.Kubelet)
			}
		},
		func() {
			if etcdServes && slices.Contains(suspects, APIServer) {
				dials = p.dialEtcd(ctx, n)
			}
		},
	)
	p.Node.Details.EtcdDials = dials
}

// listSuspects returns the components whose newest container may hold evidence.
func (n Node) listSuspects(idle []string) []string {
	var names []string
	for _, c := range n.Components {
		if _, ok := n.Manifest(c.Name); !ok {
			continue
		}
		unready := c.Name == APIServer && (n.Ready.Failed() || n.Read.Failed())
		if !c.Running || unready || slices.Contains(idle, c.Name) || n.CgroupsDiffer() && c.Younger(10*time.Minute) {
			names = append(names, c.Name)
		}
	}
	return names
}

// CgroupsDiffer reports whether the kubelet and containerd are configured with different cgroup drivers.
func (n Node) CgroupsDiffer() bool {
	return n.Runtime.Name == "containerd.service" && n.KubeletConfig != nil &&
		(n.KubeletConfig.CgroupDriver == "systemd") != (n.SystemdCgroup == "true")
}

// EtcdServers returns the API server's --etcd-servers.
func (n Node) EtcdServers() []string {
	const most = 9
	m, _ := n.Manifest(APIServer)
	urls := strings.FieldsFunc(m.Value("etcd-servers"), func(r rune) bool { return r == ',' })
	return urls[:min(len(urls), most)]
}

func (p *Probe) dialEtcd(ctx context.Context, n Node) []Reply {
	urls := n.EtcdServers()
	replies := make([]Reply, len(urls))
	remote.Each(urls, func(i int, target string) error {
		replies[i] = dialURL(ctx, p.conn.Dial, target, requestTimeout)
		return nil
	})
	return slices.DeleteFunc(replies, func(r Reply) bool { return !r.Failed() })
}

func (p *Probe) run(ctx context.Context, name string, args ...string) ([]byte, error) {
	c := script.Command(name, remote.Read, scriptTimeout, msg.M("plane.command"), append([]string{p.conn.Node().Root}, args...)...)
	c.Quiet, c.MaxOutput = true, maxOutput
	ctx, cancel := context.WithTimeout(ctx, c.Timeout)
	defer cancel()
	result, err := p.conn.Run(ctx, c, remote.Streams{})
	if err != nil {
		return nil, fmt.Errorf("probing the control plane: %w", err)
	}
	return result.Stdout, nil
}

func runAll(tasks ...func()) {
	remote.Each(tasks, func(_ int, task func()) error { task(); return nil })
}
