package collect

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
)

// maxMetrics bounds the response of /metrics, which has about 200 kB.
const maxMetrics = 4 << 20

// PollEndpoint returns a member's status and whether a linearizable read through it succeeds. It runs nothing on the
// node, reads no object and writes nothing, so it can be called every second. It needs a Collect before it.
func (c *Collector) PollEndpoint(ctx context.Context, n nodeops.NodeFacts) nodeops.EndpointFacts {
	return c.pollMember(ctx, n, (*endpoint).askStatus)
}

// PollForScreen is PollEndpoint that gives up sooner on a member whose status used to be quick, and tells whether it is frozen.
func (c *Collector) PollForScreen(ctx context.Context, n nodeops.NodeFacts) nodeops.EndpointFacts {
	return c.pollMember(ctx, n, (*endpoint).askStatusBriefly)
}

// PollService returns the state of etcd's service, which is not Seen if it cannot be read. It runs one command on the
// node, and needs a Collect before it.
func (c *Collector) PollService(ctx context.Context, n nodeops.NodeFacts) nodeops.ServiceFacts {
	if s, probed := c.clients.state(n.Node); probed {
		if service, err := c.access.showService(ctx, n, s.limit); err == nil {
			return service
		}
	}
	return nodeops.ServiceFacts{Name: n.Service.Name, SinceSeconds: -1}
}

type statusRequest func(e *endpoint, ctx context.Context, limit time.Duration, f *nodeops.EndpointFacts) error

func (c *Collector) pollMember(ctx context.Context, n nodeops.NodeFacts, askStatus statusRequest) nodeops.EndpointFacts {
	e, err := c.clients.endpointOf(n)
	if err != nil {
		return nodeops.EndpointFacts{Error: remote.Clean(err.Error())}
	}
	s, _ := c.clients.state(n.Node)
	f := nodeops.EndpointFacts{ClientURL: e.url, AdvertisedError: n.Endpoint.AdvertisedError, Asked: true}
	if err := askStatus(e, ctx, s.limit, &f); err != nil {
		f.Error = remote.Clean(err.Error())
		return f
	}
	began := time.Now()
	err = e.call(ctx, s.limit, func(ctx context.Context) error {
		_, err := e.kv.Get(clientv3.WithRequireLeader(ctx), "health", clientv3.WithCountOnly())
		return err
	})
	f.TookMillis = time.Since(began).Milliseconds()
	if f.Healthy = err == nil || IsDenied(err); !f.Healthy { // A refused read has passed through raft too.
		f.HealthError = remote.Clean(err.Error())
	}
	return f
}

func (e *endpoint) askStatus(ctx context.Context, limit time.Duration, f *nodeops.EndpointFacts) error {
	return e.call(ctx, limit, func(ctx context.Context) error {
		began := time.Now()
		status, err := e.maintenance.Status(ctx, e.url)
		if err == nil {
			fillStatus(f, status)
			e.statusTook.Store(int64(time.Since(began)))
		}
		return err
	})
}

// askStatusBriefly goes by the time that the last status took. With a poll every second, that shows a frozen member
// within three.
func (e *endpoint) askStatusBriefly(ctx context.Context, limit time.Duration, f *nodeops.EndpointFacts) error {
	const firstWait, secondWait = 1250 * time.Millisecond, 250 * time.Millisecond
	wait := limit
	if took := time.Duration(e.statusTook.Load()); took > 0 {
		wait = min(limit, firstWait+4*took)
	}
	err := e.askStatus(ctx, wait, f)
	if !errors.Is(err, context.DeadlineExceeded) {
		return err
	}
	began := time.Now()
	if !e.acceptsConnections(ctx, limit/4) {
		e.statusTook.Store(0) // The link may have become slower.
		return err
	}
	// The network may have stalled until a moment ago.
	again := e.askStatus(ctx, secondWait+2*time.Since(began), f)
	if f.Frozen = errors.Is(again, context.DeadlineExceeded); f.Frozen {
		return err
	}
	return again
}

// acceptsConnections reports whether the client port takes a connection, as the kernel does for a frozen process too.
func (e *endpoint) acceptsConnections(ctx context.Context, limit time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	conn, err := e.http.DialContext(ctx, "tcp", e.address)
	if err == nil {
		_ = conn.Close()
	}
	return err == nil
}

// ReadMetrics returns a member's /metrics in Prometheus' text format. It needs a Collect before it.
func (c *Collector) ReadMetrics(ctx context.Context, n nodeops.NodeFacts) ([]byte, error) {
	e, err := c.clients.endpointOf(n)
	if err != nil {
		return nil, err
	}
	s, _ := c.clients.state(n.Node)
	ctx, cancel := context.WithTimeout(ctx, s.limit)
	defer cancel()
	base := e.url
	// K3s and RKE2 serve only gRPC at the client URL (k3s-io/k3s, pkg/etcd/etcd.go: listenClientHTTPURLs).
	if own, _, _ := strings.Cut(n.Env.Values["ETCD_LISTEN_METRICS_URLS"], ","); own != "" && n.Platform.Traits().Distro != nil {
		base = own
	}
	text, err := e.readMetrics(ctx, base)
	if err != nil {
		return nil, fmt.Errorf("reading the metrics of %s: %w", n.Node, err)
	}
	return text, nil
}

func (e *endpoint) readMetrics(ctx context.Context, base string) ([]byte, error) {
	address, err := url.JoinPath(base, "metrics")
	if err != nil {
		return nil, fmt.Errorf("client URL: %w", err)
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, fmt.Errorf("client URL: %w", err)
	}
	res, err := e.http.RoundTrip(req)
	if err != nil {
		return nil, fmt.Errorf("GET: %w", err)
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("GET: %s", remote.Clean(res.Status))
	}
	return io.ReadAll(io.LimitReader(res.Body, maxMetrics))
}

// MeasureUsage returns what fills a member's database. The agent reads the whole file for that.
func (c *Collector) MeasureUsage(ctx context.Context, n nodeops.NodeFacts) etcdops.UsageFacts {
	return c.access.measureUsage(ctx, n)
}

// ReadKey returns the value that a member serves for a key, or nil if it has none. Unlike Select it lists no other keys.
func (c *Collector) ReadKey(ctx context.Context, n nodeops.NodeFacts, key string) (value []byte, err error) {
	e, err := c.clients.endpointOf(n)
	if err != nil {
		return nil, err
	}
	err = e.call(ctx, hashTimeout, func(ctx context.Context) error {
		response, err := e.kv.Get(ctx, key, clientv3.WithSerializable())
		if err == nil && len(response.Kvs) > 0 {
			value = response.Kvs[0].Value
		}
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("reading a key on %s: %w", n.Node, err)
	}
	return value, nil
}
