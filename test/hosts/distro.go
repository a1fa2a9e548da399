//go:build e2e && linux

package hosts

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"

	"github.com/novatui/novatui/test/suite"
)

// Servers are the servers of a K3s, RKE2 or k0s cluster. The others have joined the first, which has no server to join.
type Servers struct {
	DistroPaths
	h *Hosts
}

// StartServers installs Options.Distro on new hosts, as its documentation says, and returns when every API server is
// ready. Hosts that run in the place already are taken down.
func (k *Kit) StartServers(ctx context.Context, o Options) (*Servers, error) {
	if o.SQLite {
		o.Nodes = 1
	}
	s := &Servers{o.distroPaths(), &Hosts{kit: k, options: o}}
	err := errors.Join(o.place().sweep(), s.boot(ctx))
	if err == nil {
		if err = s.form(ctx); err != nil {
			err = fmt.Errorf("%w%s", err, s.h.nodes.lastWords())
		}
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("starting %s: %w", o.Distro, err), s.Down())
	}
	return s, nil
}

func (s *Servers) boot(ctx context.Context) error {
	h, o := s.h, s.h.options
	base, err := h.kit.base(ctx)
	if err != nil {
		return err
	}
	h.disks = disks{h.options, filepath.Join(base, "root")}
	embedded, err := h.kit.embeddedLayer(ctx, o.Distro)
	if err != nil {
		return err
	}
	curl, err := h.kit.curlLayer(ctx)
	if err != nil {
		return err
	}
	own := filepath.Join(o.place().dir(), "program")
	if program := filepath.Join(own, "usr/local/bin", string(o.Distro)); o.VendorBinary == "" {
		err = BuildStandIn(ctx, program)
	} else {
		err = run(ctx, "install", "-D", o.VendorBinary, program)
	}
	images := ""
	if err == nil && o.Distro == RKE2 && o.VendorImages == "" {
		images, err = h.kit.rke2Images(ctx)
	}
	if err != nil {
		return err
	}
	for i := range o.nodes() {
		n := newNode(o.place(), i)
		n.images = images
		h.add(n, own+":"+embedded+":"+curl)
	}
	o.place().raiseCPUWeight()
	if err := h.layAll(ctx); err != nil {
		return err
	}
	return errors.Join(on(h.nodes, func(n *node) error { return n.addDefaultRoute(ctx) }), h.fresh(ctx))
}

// addDefaultRoute lets Kubernetes' programs detect the node's address.
func (n *node) addDefaultRoute(ctx context.Context) error {
	return run(ctx, "ip", "-n", n.space(), "route", "replace", "default", "via", network+"1")
}

// form starts the first server, and the others as soon as they can join it.
func (s *Servers) form(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 2*bootTime)
	defer cancel()
	first := s.h.nodes[0]
	if err := s.install(ctx, first, ""); err != nil {
		return err
	}
	if s.h.options.SQLite {
		return until(ctx, func() error {
			_, err := first.sh(ctx, `[ -f "$1/server/db/state.db" ] || [ -f "$1/db/state.db" ]`, s.DataDir)
			return err
		})
	}
	var token string
	err := until(ctx, func() (err error) {
		if s.h.options.Distro != K0s {
			return s.checkListening(ctx, first, "2380")
		}
		if err = s.checkListening(ctx, first, "6443"); err == nil {
			token, err = first.in(ctx, "k0s", "token", "create", "--role=controller")
		}
		return err
	})
	if err = errors.Join(err, on(s.h.nodes[1:], func(n *node) error { return s.install(ctx, n, token) })); err != nil {
		return err
	}
	return on(s.h.nodes, func(n *node) error {
		return until(ctx, func() error {
			if err := s.checkListening(ctx, n, "6443"); err != nil {
				return err
			}
			_, err := n.run(ctx, `until systemctl is-active -q "$1" && `+s.Kubectl+` get --raw /readyz; do sleep 1; done`)
			return err
		})
	})
}

func (s *Servers) checkListening(ctx context.Context, n *node, port string) error {
	conn, err := n.dialLoopback(ctx, port)
	if err != nil {
		return err
	}
	return conn.Close()
}

func (n *node) dialLoopback(ctx context.Context, port string) (net.Conn, error) {
	return openSocketIn(n.space(), func() (net.Conn, error) { return new(net.Dialer).DialContext(ctx, "tcp4", "127.0.0.1:"+port) })
}

// install enables and starts the unit. k0s writes its own, and needs a token to join.
func (s *Servers) install(ctx context.Context, n *node, token string) error {
	script := `systemctl enable --now --no-block "$1"`
	if s.h.options.Distro == K0s {
		flags := "--config=" + s.ConfigFile
		if s.h.options.Customized {
			flags += " --data-dir=" + s.DataDir
		}
		if token != "" {
			flags += " --token-file=/etc/k0s/k0stoken"
			if err := os.WriteFile(n.path("/etc/k0s/k0stoken"), []byte(token), 0o600); err != nil {
				return err
			}
		}
		script = "k0s install controller " + flags + " && k0s start"
	}
	_, err := n.run(ctx, "systemctl is-system-running --wait >/dev/null || :\n"+script)
	return err
}

// Down switches everything off and removes it.
func (s *Servers) Down() error { return s.h.Down() }

// Nodes returns the names of the nodes.
func (s *Servers) Nodes() []string { return s.h.Nodes() }

// Address returns a node's IP address.
func (s *Servers) Address(name string) string { return s.h.Address(name) }

// Path returns a file of a node as this machine sees it.
func (s *Servers) Path(name, path string) string { return s.h.Path(name, path) }

// Exec runs a command on a node as root, not through SSH, and returns its output.
func (s *Servers) Exec(ctx context.Context, name string, argv ...string) (string, error) {
	return s.h.Exec(ctx, name, argv...)
}

// PowerCut kills everything on some nodes at once.
func (s *Servers) PowerCut(names ...string) error { return s.h.PowerCut(names...) }

// Operate returns a command that runs in the operator's network and home, where novatui.yaml describes the cluster.
func (s *Servers) Operate(ctx context.Context, argv ...string) *exec.Cmd {
	return s.h.Workstation.operateWithState(ctx, argv...)
}

// Move reboots a node with another address, which the operator's files get too.
func (s *Servers) Move(ctx context.Context, name string) error {
	n, err := s.h.machines.named(name)
	if err != nil {
		return err
	}
	if err := errors.Join(n.off(), s.h.Network.readdress(ctx, n, spareAddress(n)), n.addDefaultRoute(ctx)); err != nil {
		return err
	}
	return s.h.Boot(ctx, name)
}

// EtcdClient returns etcd's own client of a node's member. It connects to the node's loopback, with the node's certificate.
func (s *Servers) EtcdClient(name string) (*clientv3.Client, error) {
	n, err := s.h.machines.named(name)
	if err != nil {
		return nil, err
	}
	pair, pairErr := tls.LoadX509KeyPair(n.path(s.Client+".crt"), n.path(s.Client+".key"))
	ca, err := os.ReadFile(n.path(s.CA + ".crt"))
	if err := errors.Join(err, pairErr); err != nil {
		return nil, err
	}
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM(ca)
	return clientv3.New(clientv3.Config{
		Endpoints: []string{"https://127.0.0.1:2379"}, Logger: zap.NewNop(),
		TLS: &tls.Config{Certificates: []tls.Certificate{pair}, RootCAs: pool, MinVersion: tls.VersionTLS12},
		DialOptions: []grpc.DialOption{
			grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) { return n.dialLoopback(ctx, "2379") }), suite.SoonBack,
		},
	})
}
