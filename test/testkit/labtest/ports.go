package labtest

import (
	"math/rand/v2"
	"net"
	"strconv"
	"sync"
	"testing"
)

// given are the ports that a test of this process has already: tests run side by side.
var given sync.Map

// FreePorts finds ports on which nobody listens, for a server that opens them itself a
// moment later. They lie below those from which a system takes the ports of outgoing
// connections, and below the lab's own: otherwise a connection of another test could have
// taken one by then.
func FreePorts(t testing.TB, n int) []int {
	t.Helper()
	var ports []int
	for range 10000 {
		if len(ports) == n {
			return ports
		}
		port := 10000 + rand.IntN(10000)
		if _, taken := given.LoadOrStore(port, true); taken {
			continue
		}
		if l, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port))); err == nil {
			_ = l.Close()
			ports = append(ports, port)
		}
	}
	t.Fatalf("no %d free ports between 10000 and 20000", n)
	return nil
}
