package collect

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
)

// maxReadyz bounds the answer of an API server: a line for each of its checks.
const maxReadyz = 16 << 10

// Readyz asks a node's API server alone, where the last look has found one.
func (c *Collector) Readyz(ctx context.Context, node string) nodeops.ReadyzFacts {
	s, _ := c.clients.state(node)
	if s.material.readyz == "" {
		return nodeops.ReadyzFacts{}
	}
	conn, err := c.access.conns.Conn(ctx, node)
	if err != nil {
		return nodeops.ReadyzFacts{Answer: remote.Clean(err.Error())}
	}
	return askReadyz(ctx, s.material.readyz, conn.Dial, askTimeout)
}

// askReadyz asks a node's API server, through the node's tunnel, whether it is ready.
// Nodes often have no tool that could ask.
func askReadyz(ctx context.Context, url string, dial dialFunc, limit time.Duration) nodeops.ReadyzFacts {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	transport := &http.Transport{
		DialContext: dial, TLSHandshakeTimeout: limit,
		// Its certificate need not name the node, nothing secret is sent, and whoever
		// could answer in its place on the node is root there.
		TLSClientConfig: &tls.Config{InsecureSkipVerify: true},
	}
	defer transport.CloseIdleConnections()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nodeops.ReadyzFacts{Answer: remote.Clean(err.Error())}
	}
	res, err := transport.RoundTrip(req)
	if err != nil {
		return nodeops.ReadyzFacts{Asked: true, Answer: nodeops.TruncateLine(remote.Clean(err.Error()))}
	}
	defer res.Body.Close()
	text, err := io.ReadAll(io.LimitReader(res.Body, maxReadyz))
	if err != nil {
		return nodeops.ReadyzFacts{Asked: true, Answer: nodeops.TruncateLine(remote.Clean(err.Error()))}
	}
	lines := strings.Split(strings.TrimSpace(string(text)), "\n")
	last := nodeops.TruncateLine(remote.Clean(lines[len(lines)-1]))
	switch res.StatusCode {
	case http.StatusOK:
		return nodeops.ReadyzFacts{Asked: true, OK: true, Answer: last}
	case http.StatusUnauthorized, http.StatusForbidden:
		return nodeops.ReadyzFacts{Mute: true, Answer: remote.Clean(res.Status)}
	}
	return nodeops.ReadyzFacts{Asked: true, Answer: fmt.Sprintf("%d %s", res.StatusCode, last)}
}
