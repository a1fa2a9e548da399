package explain

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/etcdops/logs/logfacts"
	"github.com/novatui/novatui/internal/text/substring"
)

// findLoner finds an entry that is alone in one table, and has company and another value in a second one.
func findLoner(tables []map[string]string) (table int, key string) {
	for i, alone := range tables {
		for key, value := range alone {
			if len(alone) == 1 && slices.ContainsFunc(tables, func(o map[string]string) bool { return len(o) > 1 && o[key] != "" && o[key] != value }) {
				return i, key
			}
		}
	}
	return 0, ""
}

func (x *input) compareMemberLists() (line, string) {
	tables := make([]map[string]string, len(x.facts.Lists))
	for i, list := range x.facts.Lists {
		tables[i] = map[string]string{}
		for _, m := range list {
			tables[i][m.Peer.String()] = m.ID
		}
	}
	if i, address := findLoner(tables); address != "" {
		return x.lines[x.facts.Lists[i][0].At], address
	}
	return line{}, ""
}

var listedNode = regexp.MustCompile(`^\s*([\w.-]+) +(?:Not)?Ready\S* +\S*(?:control-plane|master)\S* +(\d\w+) +v\d`)

// compareNodeLists compares ages only roughly, because time passes between two outputs.
func (x *input) compareNodeLists() (line, string) {
	var tables []map[string]string
	var ends []line
	isOpen := false
	for _, l := range x.recent {
		if isRow := strings.Contains(l.Text, "Ready"); isRow != isOpen {
			tables, ends, isOpen = append(tables, map[string]string{}), append(ends, l), isRow
		}
		if m := l.match(listedNode); m != nil {
			tables[len(tables)-1][m[1]], ends[len(ends)-1] = strconv.FormatBool(strings.ContainsAny(m[2], "dy")), l
		}
	}
	if i, name := findLoner(tables); name != "" {
		return ends[i], name
	}
	return line{}, ""
}

// findOtherListener finds a client that dials a port on loopback while the server has it only on a real address, or the
// other way round. Two real addresses may be those of two hosts.
func (x *input) findOtherListener() (line, string) {
	for _, dialled := range slices.Backward(x.facts.Dialled) {
		on := slices.DeleteFunc(slices.Clone(x.facts.Listeners), func(a logfacts.Address) bool { return a.Port != dialled.Port })
		mayAccept := func(a logfacts.Address) bool {
			if dialled.IsLoopback() {
				return !logfacts.IsRoutableIP(a.Host)
			}
			return !a.IsLoopback()
		}
		if len(on) > 0 && !slices.ContainsFunc(on, mayAccept) {
			return x.lines[on[0].At], dialled.String() + " ≠ " + on[0].String()
		}
	}
	return line{}, ""
}

// findUnlistedEndpoint finds a client that dials etcd at an IP address which no row of a member list has.
func (x *input) findUnlistedEndpoint() (line, string) {
	members := slices.Concat(x.facts.Lists...)
	for _, dialled := range slices.Backward(x.facts.Dialled) {
		mayBe := func(m logfacts.Member) bool {
			return !logfacts.IsRoutableIP(m.Peer.Host) || strings.Contains(x.lines[m.At].Text, "//"+dialled.Host+":")
		}
		if len(members) > 0 && dialled.Port == "2379" && logfacts.IsRoutableIP(dialled.Host) && !slices.ContainsFunc(members, mayBe) {
			return x.lines[dialled.At], dialled.String()
		}
	}
	return line{}, ""
}

// maxKubeletLag is by how many minor versions a kubelet may be older than the API server.
const maxKubeletLag = 3

// findSkew finds a kubelet outside the version skew policy. Nodes that merely differ are those of any rolling upgrade.
func (x *input) findSkew() (line, string) {
	kubelet, both := x.facts.FindSkew(func(kubelet, server logfacts.Release) bool {
		return server.Node == "" && kubelet.Minor > server.Minor || server.Minor-kubelet.Minor > maxKubeletLag
	})
	if both == "" {
		return line{}, ""
	}
	return x.lines[kubelet.At], both
}

// findLocalPeer finds a listed peer URL on loopback, which is right only if all members share one host.
func (x *input) findLocalPeer() (line, string) {
	hasRemote := slices.ContainsFunc(x.facts.PeerURLs, func(a logfacts.Address) bool { return logfacts.IsRoutableIP(a.Host) })
	for _, m := range x.facts.ListKnown() {
		if hasRemote && m.Peer.IsLoopback() {
			return x.lines[m.At], m.Peer.String()
		}
	}
	return line{}, ""
}

// compareStatuses returns a search for two members of one table in which a comparison finds a difference.
func compareStatuses(compare func(a, b logfacts.Status) string) func(*input) (line, string) {
	return func(x *input) (line, string) {
		for _, table := range x.facts.Statuses {
			for i, b := range table {
				for _, a := range table[:i] {
					if values := compare(a, b); values != "" {
						return x.lines[b.At], values
					}
				}
			}
		}
		return line{}, ""
	}
}

func pairIf[T int64 | string](holds bool, a, b T) string {
	if !holds {
		return ""
	}
	return fmt.Sprintf("%v, %v", a, b)
}

// maxLag is how far an index or a revision may move between two answers to one command.
const maxLag = 1000

func isInStep(a, b logfacts.Status) bool {
	return a.Cluster == b.Cluster && a.Applied > 0 && a.Applied == b.Applied
}

var (
	compareClusterIDs = compareStatuses(func(a, b logfacts.Status) string { return pairIf(a.Cluster != b.Cluster, a.Cluster, b.Cluster) })
	// compareLeaderIndexes stays within one table, because leaders change.
	compareLeaderIndexes = compareStatuses(func(a, b logfacts.Status) string {
		return pairIf(a.IsLeader && b.IsLeader && max(a.Index-b.Index, b.Index-a.Index) > maxLag, a.Index, b.Index)
	})
	compareSizes = compareStatuses(func(a, b logfacts.Status) string {
		return pairIf(isInStep(a, b) && max(a.Bytes, b.Bytes) > 2*min(a.Bytes, b.Bytes)+1e6, a.Bytes/1e6, b.Bytes/1e6)
	})
	compareOwnRevisions = compareStatuses(func(a, b logfacts.Status) string {
		return pairIf(isInStep(a, b) && a.Revision != b.Revision, a.Revision, b.Revision)
	})
	findStep = compareStatuses(func(a, b logfacts.Status) string { return pairIf(isInStep(a, b), a.ID, b.ID) })
)

// compareRevisions finds members that have applied the same entries, and answer at different revisions.
func (x *input) compareRevisions() (line, string) {
	if l, value := compareOwnRevisions(x); value != "" {
		return l, value
	}
	_, inStep := findStep(x)
	for i, later := range x.facts.Revisions {
		// A later answer may be at a higher revision, but never at a lower one.
		if earlier := x.facts.Revisions[max(0, i-1)]; inStep != "" && earlier.Value-later.Value > maxLag && earlier.At != later.At {
			return x.lines[later.At], fmt.Sprintf("%d, %d", earlier.Value, later.Value)
		}
	}
	return line{}, ""
}

// findFullDatabase finds a database near the default quota.
func (x *input) findFullDatabase() (line, string) {
	for _, s := range slices.Concat(x.facts.Statuses...) {
		if s.Bytes >= 2e9 && s.Bytes < 2.3e9 {
			return x.lines[s.At], fmt.Sprintf("%.1f GB", float64(s.Bytes)/1e9)
		}
	}
	return line{}, ""
}

var (
	measuredTime = regexp.MustCompile(`(?:total time: |"(?:took|duration)": ?"|took too long \()(\d[\d.hms]{1,24})`)
	// waitsAnyway matches what makes a request long without any slowness.
	waitsAnyway = regexp.MustCompile(`no leader|lost leader|new election|connection refused|no route|webhook|defrag|/log[, ]|[Ww]atch`)
)

// findLongRequest returns the longest request that took more than etcd's default election timeout.
func (x *input) findLongRequest() (found line, value string) {
	longest := time.Second
	for _, l := range x.recent {
		if !substring.ContainsAny(l.Text, "race[", "took too long") {
			continue
		}
		if m := l.match(measuredTime); m != nil {
			if d, err := time.ParseDuration(m[1]); err == nil && d > longest {
				found, value, longest = l, m[1], d
			}
		}
	}
	if value == "" || hasLine(x.recent, waitsAnyway) {
		return line{}, ""
	}
	return found, value
}

// findFutileDefrag finds a last defragmentation after which the database is no smaller.
func (x *input) findFutileDefrag() (line, string) {
	for _, l := range slices.Backward(x.recent) {
		if diff := l.Parsed.Field("current-db-size-bytes-diff"); strings.HasPrefix(diff, "-") {
			break
		} else if diff != "" {
			return l, diff
		}
	}
	return line{}, ""
}
