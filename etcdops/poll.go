package etcdops

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/novatui/novatui/remote"
)

// maxMetrics bounds the response of /metrics, which has about 200 kB.
const maxMetrics = 4 << 20

// PollEndpoint returns a member's status and whether a linearizable read through it succeeds. It runs nothing on the
// node, reads no object and writes nothing, so it can be called every second. It needs a Collect before it.
func (c *Collector) PollEndpoint(ctx context.Context, n NodeFacts) EndpointFacts {
	e, err := c.clients.endpointOf(n)
	if err != nil {
		return EndpointFacts{Error: remote.Clean(err.Error())}
	}
	s, _ := c.clients.state(n.Node)
	f := EndpointFacts{ClientURL: e.url, Asked: true}
	err = e.call(ctx, s.limit, func(ctx context.Context) error {
		status, err := e.maintenance.Status(ctx, e.url)
		if err != nil {
			return err
		}
		fillStatus(&f, status)
		_, err = e.kv.Get(clientv3.WithRequireLeader(ctx), "health", clientv3.WithCountOnly())
		return err
	})
	switch {
	case err == nil, f.Answers && IsDenied(err): // A refused read has passed through raft too.
		f.Healthy = true
	case f.Answers:
		f.HealthError = remote.Clean(err.Error())
	default:
		f.Error = remote.Clean(err.Error())
	}
	return f
}

// ReadMetrics returns a member's /metrics in Prometheus' text format. It needs a Collect before it.
func (c *Collector) ReadMetrics(ctx context.Context, n NodeFacts) ([]byte, error) {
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
func (c *Collector) MeasureUsage(ctx context.Context, n NodeFacts) UsageFacts {
	return c.access.measureUsage(ctx, n)
}
