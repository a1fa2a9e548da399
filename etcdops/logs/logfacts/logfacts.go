// Package logfacts extracts the values that lines name: members, addresses, listeners, versions, revisions and
// certificates. Each is read here from every form in which it appears, so that comparisons need no expressions.
package logfacts

import (
	"net/netip"
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops/logs/etcdlog"
)

const (
	// maxValues bounds each list, and maxText the part of a line that is read.
	maxValues = 64
	maxText   = 16 << 10
)

// Facts are the values in some lines. Each has in At the number that was given with its line. The zero value is ready to use.
type Facts struct {
	// ServerVersion is etcd's own, and ClusterVersion the one that its data directory records.
	ServerVersion, ClusterVersion string
	// Own is the member that has written the lines.
	Own Member
	// Members is the membership after the changes that etcd has logged.
	Members []Member
	// Lists are the member lists that tools have printed.
	Lists [][]Member
	// Initial is the longest initial cluster.
	Initial []Member
	// Voters is the most members that raft has named.
	Voters int
	// Peers are the IDs that lines are about, and Asked those that were asked for a vote since the last leader.
	Peers, Asked []string
	// HasAdded says that a tool has added a member.
	HasAdded bool

	// PeerURLs are all addresses with etcd's peer port, and Consulted those that were asked for the member list in vain.
	PeerURLs, Consulted []Address
	// Listeners are from ss, netstat and etcd's listen-client-urls, and Dialled from the errors of connections.
	Listeners, Dialled []Address
	Certificates       []Certificate

	// Releases are the versions of Kubernetes.
	Releases []Release

	// Statuses are the tables of endpoint status.
	Statuses [][]Status
	Health   []Health
	Hashes   []Hash
	// Revisions are those in the headers of responses, in their order.
	Revisions []Revision
	// MostObjects is the most numerous resource in the API server's metrics.
	MostObjects Objects

	lastRow, lastStatus int
}

// Member is an entry of a membership, as far as its form has the fields.
type Member struct {
	ID, Name               string
	Peer                   Address
	IsLearner, IsUnstarted bool
	At                     int
}

// Address is a host and a port.
type Address struct {
	Host, Port string
	At         int
}

func (a Address) String() string { return a.Host + ":" + a.Port }

// IsLoopback reports whether only the host itself can reach the address.
func (a Address) IsLoopback() bool {
	return a.Host == "localhost" || a.Host == "[::1]" || strings.HasPrefix(a.Host, "127.")
}

// IsRoutableIP reports whether a host is an IP address that other hosts can reach.
func IsRoutableIP(host string) bool {
	ip, err := netip.ParseAddr(host)
	return err == nil && !ip.IsLoopback() && !ip.IsUnspecified()
}

// line is a line with its number. message lacks the prefix, and lower is the parsed message with the error.
type line struct {
	etcdlog.Line
	message, lower string
	at             int
}

// Read adds the values of a line. message is the line without its prefix, and at a number that rises from line to line.
func (f *Facts) Read(parsed etcdlog.Line, message string, at int) {
	l := line{Line: parsed, message: message[:min(len(message), maxText)], lower: strings.ToLower(parsed.Msg + " " + parsed.Err), at: at}
	f.readVersions(l)
	f.readOwn(l)
	f.readChanges(l)
	f.readCertificate(l)
	f.readAddresses(l)
	f.readLists(l)
	f.readStatuses(l)
	f.readHealth(l)
	f.readObjects(l)
	f.ReadRelease(l.message, at)
}

// add appends a value unless the list is full or has it.
func add[T comparable](list []T, value T) []T {
	if len(list) >= maxValues || slices.Contains(list, value) {
		return list
	}
	return append(list, value)
}

// addRow appends a row to the last table, or begins another.
func addRow[T comparable](tables [][]T, row T, continues bool) [][]T {
	if len(tables) == 0 || !continues {
		tables = append(tables[max(0, len(tables)-maxValues+1):], nil)
	}
	tables[len(tables)-1] = add(tables[len(tables)-1], row)
	return tables
}

// match applies an expression to a text that has a hint, which is much cheaper to look for.
func match(text, hint string, re *regexp.Regexp) []string {
	if !strings.Contains(text, hint) {
		return nil
	}
	return re.FindStringSubmatch(text)
}

func matchAll(text, hint string, re *regexp.Regexp) [][]string {
	if !strings.Contains(text, hint) {
		return nil
	}
	return re.FindAllStringSubmatch(text, maxValues)
}
