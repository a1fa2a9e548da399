//go:build e2e && linux

package hosts

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"strconv"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
	"github.com/novatui/novatui/test/suite"
)

// members reaches etcd on the nodes with etcd's own client, without novatui.
type members struct {
	nodes     machineList
	authority *etcdnode.Authority
}

// client makes a client of one node's member, which connects from the
// operator's namespace.
func (ms members) client(n *node) (*clientv3.Client, error) {
	cert, key, err := ms.authority.Issue("etcd-admin-judge")
	if err != nil {
		return nil, err
	}
	pair, err := tls.X509KeyPair(cert, key)
	if err != nil {
		return nil, err
	}
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM(ms.authority.PEM)
	return clientv3.New(clientv3.Config{
		Endpoints: []string{n.clientURL()}, DialTimeout: 5 * time.Second, Logger: zap.NewNop(),
		TLS: &tls.Config{Certificates: []tls.Certificate{pair}, RootCAs: pool, MinVersion: tls.VersionTLS12},
		DialOptions: []grpc.DialOption{
			grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) {
				return n.place.dial(ctx, net.JoinHostPort(n.address, "2379"))
			}),
			suite.SoonBack,
		},
	})
}

func (ms members) healthyNow(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	leaders := make([]uint64, len(ms.nodes))
	err := on(ms.nodes, func(n *node) error {
		c, err := ms.client(n)
		if err != nil {
			return err
		}
		defer func() { _ = c.Close() }()
		if _, err := c.Get(ctx, "health"); err != nil {
			return fmt.Errorf("%s: %w", n.name, err)
		}
		st, err := c.Status(ctx, n.clientURL())
		if err != nil {
			return fmt.Errorf("%s: %w", n.name, err)
		}
		leaders[n.index] = st.Leader
		return nil
	})
	if err != nil {
		return err
	}
	for _, l := range leaders {
		if l == 0 || l != leaders[0] {
			return fmt.Errorf("leaders %x", leaders)
		}
	}
	return nil
}

// grow writes so much that every database has to grow, through one member.
func (ms members) grow(ctx context.Context, through *node) error {
	c, err := ms.client(through)
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	value := strings.Repeat("x", 1<<20)
	for i := range 48 {
		key := fmt.Sprintf("/registry/configmaps/big/%d", i)
		err := until(ctx, func() error { // an election may be on: the member that died may have led
			_, err := c.Put(ctx, key, value)
			return err
		})
		if err != nil {
			return fmt.Errorf("writing a large key: %w", err)
		}
	}
	return nil
}

// renewLeases has the kubelets of many workers report once, so that the log gets longer than that of a member
// with newer data: a leader whose log is shorter than a follower's ends as well as that one, again and again.
// Each writes a lease of its own. What is written over cannot be compared where, as in the seed, one revision has
// many changes, which Kubernetes never does.
func (ms members) renewLeases(ctx context.Context, through *node, prefix string) error {
	c, err := ms.client(through)
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	for i := range 200 {
		if _, err := c.Put(ctx, prefix+"leases/kube-node-lease/worker-"+strconv.Itoa(i), "renewed"); err != nil {
			return fmt.Errorf("renewing a lease: %w", err)
		}
	}
	return nil
}

// raiseTerm keeps a member with newer data from leading: it might give the others what they lack.
func (ms members) raiseTerm(ctx context.Context, one, other *node) error {
	ctx, cancel := context.WithTimeout(ctx, commandTime)
	defer cancel()
	first, err := ms.client(one)
	if err != nil {
		return err
	}
	defer func() { _ = first.Close() }()
	second, err := ms.client(other)
	if err != nil {
		return err
	}
	defer func() { _ = second.Close() }()
	return etcdnode.RaiseTerm(ctx, first, second, 4)
}
