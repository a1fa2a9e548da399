//go:build e2e && linux

package hosts

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"
)

// balancerAddress is the controlPlaneEndpoint of a kubeadm cluster with several nodes.
const balancerAddress = network + "1:6443"

// balancer is a TCP load balancer in the operator's network. Like HAProxy, it checks /readyz of
// each API server and closes a connection for which none is ready.
type balancer struct {
	place place
	ready []atomic.Bool
	stop  context.CancelFunc
	wg    sync.WaitGroup
}

func startBalancer(p place, nodes []*node) (*balancer, error) {
	listener, err := openSocket(p, func() (net.Listener, error) { return net.Listen("tcp4", balancerAddress) })
	if err != nil {
		return nil, fmt.Errorf("starting the load balancer: %w", err)
	}
	ctx, stop := context.WithCancel(context.Background())
	b := &balancer{place: p, ready: make([]atomic.Bool, len(nodes)), stop: func() { stop(); _ = listener.Close() }}
	for _, n := range nodes {
		b.wg.Go(func() { b.check(ctx, n) })
	}
	b.wg.Go(func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			b.wg.Go(func() { b.forward(ctx, client, nodes) })
		}
	})
	return b, nil
}

// close ends all connections and waits for the goroutines.
func (b *balancer) close() {
	b.stop()
	b.wg.Wait()
}

func (b *balancer) check(ctx context.Context, n *node) {
	client := &http.Client{Timeout: 5 * time.Second, Transport: &http.Transport{
		DialContext:     func(ctx context.Context, _, address string) (net.Conn, error) { return b.place.dial(ctx, address) },
		TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, // a health check, as with "verify none"
	}}
	defer client.CloseIdleConnections()
	for {
		b.ready[n.index].Store(isReady(ctx, client, "https://"+n.address+":6443/readyz"))
		select {
		case <-ctx.Done():
			return
		case <-time.After(500 * time.Millisecond):
		}
	}
}

func isReady(ctx context.Context, client *http.Client, url string) bool {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return false
	}
	response, err := client.Do(request)
	if err != nil {
		return false
	}
	defer func() { _ = response.Body.Close() }()
	_, err = io.Copy(io.Discard, response.Body)
	return err == nil && response.StatusCode == http.StatusOK
}

func (b *balancer) forward(ctx context.Context, client net.Conn, nodes []*node) {
	defer func() { _ = client.Close() }()
	for _, n := range nodes {
		if !b.ready[n.index].Load() {
			continue
		}
		if server, err := b.place.dial(ctx, n.address+":6443"); err == nil {
			splice(ctx, client, server)
			return
		}
	}
}

// splice copies in both directions until one side or ctx ends.
func splice(ctx context.Context, a, b net.Conn) {
	closeBoth := func() { _, _ = a.Close(), b.Close() }
	defer context.AfterFunc(ctx, closeBoth)()
	var wg sync.WaitGroup
	wg.Go(func() { _, _ = io.Copy(a, b); closeBoth() })
	wg.Go(func() { _, _ = io.Copy(b, a); closeBoth() })
	wg.Wait()
}
