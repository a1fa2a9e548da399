package vaulttest

import (
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
)

// Replace kills the server and serves its port from the test, as any other process might. stop frees the port, and
// returns how many requests arrived.
func (n *Node) Replace() (stop func() int) {
	n.t.Helper()
	n.Kill()
	listener, err := net.Listen("tcp", strings.TrimPrefix(n.URL, "http://"))
	check(n.t, err)
	var requests atomic.Int64
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		http.NotFound(w, r)
	}))
	check(n.t, server.Listener.Close())
	server.Listener = listener
	server.Start()
	n.t.Cleanup(server.Close)
	return func() int {
		server.Close()
		return int(requests.Load())
	}
}
