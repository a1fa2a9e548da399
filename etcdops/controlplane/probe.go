package controlplane

import (
	"context"
	"fmt"
	"slices"
	"strconv"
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
	// webhookTimeout outlasts the 10 s that an API server waits for a webhook by default, so that its refusal arrives.
	webhookTimeout = 12 * time.Second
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
	p.Node.Name, p.Node.Root, p.id = conn.Node().Name, conn.Node().Root, parseKubeconfig(admin)
	p.Node.Endpoint = trimServer(p.id.server)
	p.probeNamedFiles(ctx)
	if _, ok := p.Node.Component(APIServer); ok {
		p.ask(ctx, requestTimeout, requestTimeout)
	}
	return p, nil
}

// probeNamedFiles adds the files that the configuration names, and that are not among kubeadm's usual ones. A
// kubeconfig among them may name further ones. Of a file that cannot be probed nothing is claimed.
func (p *Probe) probeNamedFiles(ctx context.Context) {
	for range 2 {
		credentials, others := p.Node.listUnprobed()
		if len(credentials)+len(others) == 0 {
			return
		}
		out, err := p.run(ctx, "plane-files.sh", slices.Concat([]string{strconv.Itoa(len(credentials))}, credentials, others)...)
		if err != nil {
			return
		}
		sections, _ := SplitSections(out) // none if the output is truncated
		files, _ := parseFiles(sections)
		p.Node.Files = append(p.Node.Files, files...)
	}
}

func (p *Probe) ask(ctx context.Context, readLimit, writeLimit time.Duration) {
	n := p.Node
	runAll(
		func() {
			r := p.id.askLocal(ctx, p.conn.Dial, n.LocalServer(), readLimit, writeLimit)
			p.Node.Ready, p.Node.Read, p.Node.Write, p.Node.Deploy = r.ready, r.read, r.write, r.deploy
		},
		func() { p.Node.Balancer = p.id.askEndpoint(ctx, p.conn.Dial, n, readLimit) },
		func() { p.Node.ServerDials = p.listFailedDials(ctx, n.listOtherServers()) },
	)
}

// listOtherServers returns the servers of the kubeconfigs in use that no request goes to otherwise.
func (n Node) listOtherServers() []string {
	asked := []string{n.Endpoint, n.LocalServer(), n.AdvertisedServer(), ""}
	var servers []string
	for _, r := range n.References() {
		f, _ := n.File(r.Path)
		if c := f.Credentials; c != nil && c.Kubeconfig != nil && !slices.Contains(asked, c.Kubeconfig.Server) {
			servers, asked = append(servers, c.Kubeconfig.Server), append(asked, c.Kubeconfig.Server)
		}
	}
	return servers
}

// Situation is what the probe of etcd has found.
type Situation struct {
	// EtcdServes says that some member serves, and MemberDown that the node's own static pod does not respond.
	EtcdServes, MemberDown bool
	// Idle names the components whose lease is not being renewed.
	Idle []string
}

// Finish collects the details of the layers that look broken, and does nothing on a healthy node.
func (p *Probe) Finish(ctx context.Context, s Situation) {
	switch {
	case !s.EtcdServes:
	case s.MemberDown && p.hangsWithoutEtcd(ctx): // Asking again would delay every repair of one member by retryTimeout.
	case slices.Contains([]Failure{p.Node.Ready.Failure, p.Node.Read.Failure, p.Node.Write.Reply.Failure, p.Node.Deploy.Reply.Failure}, FailureTimeout):
		p.ask(ctx, retryTimeout, webhookTimeout)
	case p.Node.Balancer.Failure == FailureTimeout: // The node's own API server was quick, so load is no excuse.
		p.Node.Balancer = p.id.askEndpoint(ctx, p.conn.Dial, p.Node, requestTimeout/2)
	}
	n := p.Node
	suspects := n.listSuspects(s)
	if _, renamed := n.FindCertifiedName(); len(suspects) == 0 && !n.Balancer.Failed() && !renamed && (len(n.Manifests) == 0 || !n.Kubelet.Down()) {
		return
	}
	if n.Runtime.Down() {
		suspects = nil // crictl would only wait for it.
	}
	args := []string{n.Kubelet.Invocation, n.Runtime.Invocation, strconv.FormatBool(n.Runtime.Up())}
	for _, name := range suspects {
		m, _ := n.Manifest(name)
		args = append(args, name+"="+m.Image)
	}
	var dials []Reply
	runAll(
		func() {
			// Without details a broken layer is still named, with less evidence.
			if out, err := p.run(ctx, "plane-logs.sh", args...); err == nil {
				p.Node.Details, _ = parseDetails(out, n.Kubelet)
			}
		},
		func() {
			if s.EtcdServes && slices.Contains(suspects, APIServer) {
				dials = p.listFailedDials(ctx, n.EtcdServers())
			}
		},
	)
	p.Node.Details.EtcdDials = dials
}

// hangsWithoutEtcd reports whether only the API server's reads timed out, and all etcd servers in its manifest refuse
// connections, which explains the stall.
func (p *Probe) hangsWithoutEtcd(ctx context.Context) bool {
	n, urls := p.Node, p.Node.EtcdServers()
	if n.Ready.Failure != FailureTimeout && n.Read.Failure != FailureTimeout || n.Balancer.Failure == FailureTimeout || len(urls) == 0 {
		return false
	}
	refused := slices.DeleteFunc(p.listFailedDials(ctx, urls), func(r Reply) bool { return r.Failure != FailureRefused })
	return len(refused) == len(urls)
}

// listSuspects returns the components whose newest container may hold evidence.
func (n Node) listSuspects(s Situation) []string {
	var names []string
	if _, ok := n.Manifest(Etcd); ok && s.MemberDown {
		names = append(names, Etcd)
	}
	for _, c := range n.Components {
		if _, ok := n.Manifest(c.Name); !ok {
			continue
		}
		unready := c.Name == APIServer && (n.Ready.Failed() || n.Read.Failed())
		if !c.Running || unready || slices.Contains(s.Idle, c.Name) || n.CgroupsDiffer() && c.Younger(10*time.Minute) {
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

func (p *Probe) listFailedDials(ctx context.Context, urls []string) []Reply {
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
