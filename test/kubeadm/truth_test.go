//go:build e2e && linux

package kubeadm_test

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
)

const adminLogin = "/etc/kubernetes/admin.conf"

// requestLimit is how long an API server or etcd may take before it counts as failing.
const requestLimit = 5 * time.Second

// truth is what kubectl and etcd's client observe. Two truths can be compared with ==.
type truth struct {
	size  int
	nodes [3]nodeTruth
	// endpoint: admin.conf works as it is, which on three nodes means through the load balancer.
	endpoint bool
	// deploys: a new Deployment gets its ReplicaSet, and the scheduler decides on its Pod.
	deploys bool
}

type nodeTruth struct {
	// reads and writes are those of the node's admin.conf through the node's API server.
	reads, writes bool
	// spareReads and spareWrites are true if those are, or else if the spare login succeeds.
	spareReads, spareWrites bool
	// seeded: the API server returns the seeded objects.
	seeded bool
	member memberTruth
}

type memberTruth struct {
	responds, hasQuorum, hasSeed, alarm bool
	// raisedAlarm: an alarm has this member's ID. Every member reports the alarms of all.
	raisedAlarm bool
}

func (t truth) count(is func(nodeTruth) bool) int {
	return len(slices.DeleteFunc(slices.Clone(t.nodes[:t.size]), func(n nodeTruth) bool { return !is(n) }))
}

func (t truth) some(is func(nodeTruth) bool) bool  { return t.count(is) > 0 }
func (t truth) every(is func(nodeTruth) bool) bool { return t.count(is) == t.size }

func (t truth) writes() bool { return t.some(func(n nodeTruth) bool { return n.spareWrites }) }
func (t truth) quorum() bool { return t.some(func(n nodeTruth) bool { return n.member.hasQuorum }) }

func (t truth) servesSeed() bool { return t.some(func(n nodeTruth) bool { return n.member.hasSeed }) }

func (t truth) servesEmpty() bool {
	return t.some(func(n nodeTruth) bool { return n.member.hasQuorum && !n.member.hasSeed })
}

func (t truth) etcdHealthy() bool {
	return t.every(func(n nodeTruth) bool { return n.member.hasQuorum && n.member.hasSeed && !n.member.alarm })
}

func (t truth) works() bool {
	return t.etcdHealthy() && t.endpoint && t.deploys && t.every(func(n nodeTruth) bool { return n.writes && n.seeded })
}

// String has one sign for each node after etcd, api and seeded.
func (t truth) String() string {
	var etcd, api, seeded string
	for _, n := range t.nodes[:t.size] {
		api, seeded = api+sign(n.reads), seeded+sign(n.seeded)
		switch m := n.member; {
		case m.alarm:
			etcd += "A"
		case m.hasQuorum && !m.hasSeed:
			etcd += "0"
		case m.responds && !m.hasQuorum:
			etcd += "q"
		default:
			etcd += sign(m.responds)
		}
	}
	return fmt.Sprintf("etcd%s api%s writes%s deploys%s seeded%s endpoint%s", etcd, api, sign(t.writes()), sign(t.deploys), seeded, sign(t.endpoint))
}

const truthLegend = "etcd: + serves the seeded data, 0 serves without it, q has no quorum, A has an alarm, - does not respond"

func sign(ok bool) string {
	if ok {
		return "+"
	}
	return "-"
}

// observe finds the truth. It removes the objects that it creates.
func (c *cluster) observe() truth {
	t := truth{size: len(c.Nodes())}
	c.each(nil, func(i int, node string) error {
		var member memberTruth
		var wg sync.WaitGroup
		wg.Go(func() { member = c.observeMember(node) })
		t.nodes[i] = c.observeAPI(node)
		wg.Wait()
		t.nodes[i].member = member
		return nil
	})
	if i := slices.IndexFunc(t.nodes[:], func(n nodeTruth) bool { return n.reads }); i >= 0 {
		t.endpoint = c.reads(c.Nodes()[i], "--kubeconfig "+adminLogin)
	}
	// The node with the seeded data goes first: beside it there may be an empty cluster.
	i := slices.IndexFunc(t.nodes[:], func(n nodeTruth) bool { return n.spareWrites && n.member.hasSeed })
	if i < 0 {
		i = slices.IndexFunc(t.nodes[:], func(n nodeTruth) bool { return n.spareWrites })
	}
	if i >= 0 {
		t.deploys = c.deploys(c.Nodes()[i])
	}
	return t
}

// through returns the flags with which kubectl uses a kubeconfig against a node's own API server.
func (c *cluster) through(node, kubeconfig string) string {
	return fmt.Sprintf("--kubeconfig %s --server https://%s:6443", kubeconfig, c.Address(node))
}

// kubectl runs a script in which k is kubectl with some flags, and $name a new name.
func (c *cluster) kubectl(node, flags, script string) (string, error) {
	return c.shell(node, fmt.Sprintf("set -e; name=probe-%s; k() { kubectl %s --request-timeout=%s \"$@\"; }\n%s",
		strings.ToLower(rand.Text()[:8]), flags, requestLimit, script))
}

// reads gets one object without a resourceVersion, which the API server reads from etcd and not from its cache.
func (c *cluster) reads(node, flags string) bool {
	out, err := c.kubectl(node, flags, "k get --raw /api/v1/namespaces/kube-system")
	return err == nil || strings.Contains(out, "(NotFound)")
}

// The object is in no namespace, since an empty cluster may have none.
const createAndReadBack = `path=/apis/scheduling.k8s.io/v1/priorityclasses
echo '{"apiVersion":"scheduling.k8s.io/v1","kind":"PriorityClass","metadata":{"name":"'$name'"},"value":1}' | k create --raw $path -f -
k get --raw $path/$name
k delete --raw $path/$name || :`

const readSeeded = `k -n shop get deployment/web service/web configmap/settings serviceaccount/app role/reader rolebinding/reader cronjob/nightly
[ "$(k -n shop get secret db -o jsonpath='{.data.password}' | base64 -d)" = seeded ]`

func (c *cluster) observeAPI(node string) (n nodeTruth) {
	succeeds := func(flags, script string) bool {
		_, err := c.kubectl(node, flags, script)
		return err == nil
	}
	admin, spare := c.through(node, adminLogin), c.through(node, spareLogin)
	n.reads = c.reads(node, admin)
	n.writes = n.reads && succeeds(admin, createAndReadBack)
	n.spareReads = n.reads || c.reads(node, spare)
	n.spareWrites = n.writes || n.spareReads && succeeds(spare, createAndReadBack)
	n.seeded = n.spareReads && succeeds(spare, readSeeded)
	return n
}

// The nodes' taint leaves the Pod unschedulable, which only a running scheduler records.
const deployAndWatch = `k -n default create deployment $name --image=probe
trap 'k -n default delete deployment $name --wait=false' EXIT
end=$((SECONDS + 10))
until k get --raw "/api/v1/namespaces/default/pods?labelSelector=app%3D$name" | grep -q '"kind":"ReplicaSet".*"type":"PodScheduled"'; do
	[ $SECONDS -lt $end ]
	sleep 0.5
done`

func (c *cluster) deploys(node string) bool {
	_, err := c.kubectl(node, c.through(node, spareLogin), deployAndWatch)
	return err == nil
}

// withEtcd calls f with a client of a node's member. It is etcd's user root.
func (c *cluster) withEtcd(node string, limit time.Duration, f func(context.Context, *clientv3.Client) error) error {
	ctx, cancel := context.WithTimeout(c.ctx, limit)
	defer cancel()
	address := c.Address(node) + ":2379"
	probe, err := c.Dial(ctx, address) // the client would retry a closed port until the limit
	if err != nil {
		return err
	}
	probe.Close()
	certificate, key, err := c.issue("etcd/ca", pkix.Name{CommonName: "root"})
	if err != nil {
		return err
	}
	pair, err := tls.X509KeyPair(certificate, key)
	if err != nil {
		return err
	}
	ca, err := os.ReadFile(c.Path(node, pkiDir+"etcd/ca.crt"))
	if err != nil {
		return err
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(ca)
	client, err := clientv3.New(clientv3.Config{
		Endpoints: []string{"https://" + address}, Logger: zap.NewNop(), Context: ctx,
		TLS:         &tls.Config{Certificates: []tls.Certificate{pair}, RootCAs: roots},
		DialOptions: []grpc.DialOption{grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) { return c.Dial(ctx, address) })},
	})
	if err != nil {
		return err
	}
	defer client.Close()
	return f(ctx, client)
}

func (c *cluster) observeMember(node string) (m memberTruth) {
	const key = "/registry/secrets/shop/db"
	c.withEtcd(node, requestLimit, func(ctx context.Context, client *clientv3.Client) error {
		found, err := client.Get(ctx, key, clientv3.WithSerializable())
		if err != nil {
			return err
		}
		m.responds, m.hasSeed = true, found.Count > 0
		if _, err := client.Get(ctx, key); err != nil {
			return err
		}
		m.hasQuorum = true
		status, err := client.Status(ctx, client.Endpoints()[0])
		m.alarm = err == nil && len(status.Errors) > 0
		m.raisedAlarm = m.alarm && strings.Contains(strings.Join(status.Errors, " "), fmt.Sprint(status.Header.GetMemberId()))
		return err
	})
	return m
}

// nodeIntact fails for what kubectl does not notice, or not before the next restart.
const nodeIntact = `systemctl is-active containerd; systemctl is-active kubelet
[ "$(containers 'etcd|kube-apiserver|kube-controller-manager|kube-scheduler' | wc -l)" = 4 ] || { crictl ps -a; exit 1; }
[ "$(ls $manifests | wc -l)" = 4 ] || { ls $manifests; exit 1; }
for login in kubelet controller-manager scheduler; do
	kubectl --kubeconfig /etc/kubernetes/$login.conf --request-timeout=5s get --raw /api >/dev/null
done
kubectl --request-timeout=5s get --raw /api >/dev/null
! kubeadm certs check-expiration 2>&1 | grep '<invalid>'`

// checkRepaired returns what keeps the cluster from being as it was before the fault.
func (c *cluster) checkRepaired() error {
	// The cheap question comes first, since this is polled beside a cluster that is starting.
	if err := c.each(nil, func(_ int, node string) error {
		if !c.reads(node, c.through(node, adminLogin)) {
			return errors.New("kubectl cannot read through " + node)
		}
		return nil
	}); err != nil {
		return err
	}
	if t := c.observe(); !t.works() {
		return errors.New(t.String())
	}
	return c.onNodes(nil, nodeIntact)
}
