package etcdconf

import (
	"maps"
	"net"
	"slices"
	"strings"
)

// Move is an address in a node's etcd config that the node no longer has.
type Move struct {
	Node string
	Old  string
	// New is the address that replaces Old. If that is ambiguous, New is empty and Among lists the candidates.
	New   string
	Among []string
	// Far means that New is in another network, so Old may just belong to an interface that is down.
	Far bool
}

// Said formats the move for display.
func (m Move) Said() string { return m.Node + ": " + m.Old + " → " + m.New }

// Readdress returns list with old addresses replaced by new ones, all at once because two nodes may have swapped
// addresses. An entry is a URL or HOST:PORT, optionally prefixed with NAME=.
func Readdress(list []string, moves []Move) []string {
	changed := slices.Clone(list)
	for i, entry := range list {
		at := strings.Index(entry, "=") + 1
		if from := strings.Index(entry, "://"); from >= 0 {
			at = from + len("://")
		}
		place, rest := entry[at:], ""
		if end := strings.Index(place, "/"); end >= 0 {
			place, rest = place[:end], place[end:]
		}
		host, port, err := net.SplitHostPort(place)
		if err != nil {
			continue
		}
		for _, m := range moves {
			if m.New != "" && IsSameHost(host, m.Old) {
				changed[i] = entry[:at] + net.JoinHostPort(m.New, port) + rest
			}
		}
	}
	return changed
}

// Readdressed returns the settings that contain an old address, updated to the new addresses.
func (e EnvFacts) Readdressed(moves []Move) map[string]string {
	changed := map[string]string{}
	for name, value := range e.Values {
		if !strings.HasSuffix(name, "_URLS") && name != "ETCD_INITIAL_CLUSTER" && name != "ETCDCTL_ENDPOINTS" {
			continue
		}
		if now := strings.Join(Readdress(strings.Split(value, ","), moves), ","); now != value {
			changed[name] = now
		}
	}
	return changed
}

// With returns a copy of e with the given settings applied.
func (e EnvFacts) With(values map[string]string) EnvFacts {
	if len(values) > 0 {
		e.Values = maps.Clone(e.Values)
		maps.Copy(e.Values, values)
	}
	return e
}
