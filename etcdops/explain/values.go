package explain

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/novatui/novatui/etcdops/etcdlog"
)

// maxValueLine bounds the part of a line in which values are looked for.
const maxValueLine = 4096

func (l recentLine) match(re *regexp.Regexp) []string {
	return re.FindStringSubmatch(l.text[:min(len(l.text), maxValueLine)])
}

func hasLine(lines []recentLine, re *regexp.Regexp) bool {
	return slices.ContainsFunc(lines, func(l recentLine) bool { return l.match(re) != nil })
}

// findValue returns a search for the newest line that has a hint and matches an expression, whose group is the value.
func findValue(hint, expression string) func([]recentLine) (recentLine, string) {
	re := regexp.MustCompile(expression)
	return func(lines []recentLine) (recentLine, string) {
		for _, l := range slices.Backward(lines) {
			if !strings.Contains(l.text, hint) {
				continue
			}
			if m := l.match(re); m != nil {
				return l, etcdlog.Sanitize(m[1])
			}
		}
		return recentLine{}, ""
	}
}

var (
	findDeniedBinary = findValue("ermission denied", `(?:exec:?|spawning|execute|sh:) "?(/[\w./-]+)"?: [Pp]ermission denied`)
	// mountRow matches mount, /proc/mounts and fstab.
	mountRow = regexp.MustCompile(`^\s*\S+\s+(?:on )?(/[\w./-]*)\s+(?:type )?\w+\s+\(?((?:rw|ro|defaults)\b\S*)`)
)

// findNoexecMount returns the innermost mount of a binary that may not run, if that mount forbids it.
func findNoexecMount(lines []recentLine) (found recentLine, dir string) {
	_, binary := findDeniedBinary(lines)
	for _, l := range lines {
		if m := l.match(mountRow); m != nil && len(m[1]) >= len(dir) && strings.HasPrefix(binary, strings.TrimSuffix(m[1], "/")+"/") {
			found, dir = l, m[1]
		}
	}
	if !strings.Contains(found.text, "noexec") {
		return recentLine{}, ""
	}
	return found, dir
}

var (
	findMemoryRow = findValue("Mem:", `^\s*Mem:(.*\S)`)
	memorySize    = regexp.MustCompile(`(\d+(?:\.\d+)?)([KMGT]?)`)
	memoryUnits   = map[string]float64{"": 1, "K": 1 << 10, "M": 1 << 20, "G": 1 << 30, "T": 1 << 40}
)

// lowMemoryPercent is the share of available memory below which a node may already drop etcd's pages from its cache.
const lowMemoryPercent = 15

// findLowMemory reads the output of free, whose last column is "available" only if the header says so.
func findLowMemory(lines []recentLine) (recentLine, string) {
	l, row := findMemoryRow(lines)
	var sizes []float64
	for _, m := range memorySize.FindAllStringSubmatch(strings.ReplaceAll(row, ",", "."), -1) {
		size, _ := strconv.ParseFloat(m[1], 64) // The expression admits only numbers.
		sizes = append(sizes, size*memoryUnits[m[2]])
	}
	hasHeader := slices.ContainsFunc(lines, func(o recentLine) bool { return strings.Contains(o.text, "buff/cache") })
	isComplete := hasHeader && len(sizes) == 6 || strings.Contains(row, "available") && len(sizes) > 1
	if !isComplete || 100*sizes[len(sizes)-1] >= lowMemoryPercent*sizes[0] {
		return recentLine{}, ""
	}
	return l, fmt.Sprintf("%.0f%%", 100*sizes[len(sizes)-1]/sizes[0])
}

var findRefusedAddress = findValue("refused", `dial tcp ([\d.]+:\d+): \w+: connection refused`)

// findLoopbackListener finds a port that refuses another address, and that ss or netstat shows only on loopback.
func findLoopbackListener(lines []recentLine) (found recentLine, value string) {
	_, address := findRefusedAddress(lines)
	host, port, ok := strings.Cut(address, ":")
	if !ok || strings.HasPrefix(host, "127.") {
		return recentLine{}, ""
	}
	for _, l := range lines {
		switch {
		case !strings.Contains(l.text, "LISTEN ") || !strings.Contains(l.text, ":"+port+" "):
		case containsAny(l.text, "127.0.0.1:"+port, "[::1]:"+port):
			found, value = l, port
		default:
			return recentLine{}, ""
		}
	}
	return found, value
}

var (
	findListedLoopback = findValue(":2380", `(?:started.*|peerURLs=|PeerURLs:\[)https?://((?:localhost|127\.0\.[01]\.1):2380)\b`)
	findRemotePeer     = findValue(":2380", `//((?:10|1[3-9]\d)\.[\d.]+):2380\b`)
)

// findLocalPeer finds a listed peer URL on loopback, which is right only if all members share one host.
func findLocalPeer(lines []recentLine) (recentLine, string) {
	if _, remote := findRemotePeer(lines); remote == "" {
		return recentLine{}, ""
	}
	return findListedLoopback(lines)
}

var statusRecord = regexp.MustCompile(`"cluster_id":(\d{1,20}),"member_id":(\d+),"revision":(\d{1,20})[^{]*?"raftIndex":\d+(?:[^{]*?"raftAppliedIndex":(\d+))?`)

// memberStatus is one record of endpoint status -w json.
type memberStatus struct{ cluster, member, revision, applied string }

// compareStatuses returns the first difference that a comparison reports between two members.
func compareStatuses(lines []recentLine, compare func(a, b memberStatus) string) (recentLine, string) {
	var seen []memberStatus
	for _, l := range lines {
		for _, m := range statusRecord.FindAllStringSubmatch(l.text, 9) {
			s := memberStatus{m[1], m[2], m[3], m[4]}
			for _, o := range seen {
				if value := compare(o, s); value != "" && o.member != s.member {
					return l, value
				}
			}
			seen = append(seen, s)
		}
	}
	return recentLine{}, ""
}

func compareRevisions(lines []recentLine) (recentLine, string) {
	return compareStatuses(lines, func(a, b memberStatus) string {
		if a.cluster != b.cluster || a.applied == "" || a.applied != b.applied || a.revision == b.revision {
			return ""
		}
		return a.revision + ", " + b.revision
	})
}

func compareClusterIDs(lines []recentLine) (recentLine, string) {
	return compareStatuses(lines, func(a, b memberStatus) string {
		if a.cluster == b.cluster {
			return ""
		}
		return a.cluster + ", " + b.cluster
	})
}

var fullRow = regexp.MustCompile(`\d\S* +\d\S* +(?:9[89]|100)% +(/|/var|/var/lib(?:/rancher|/containerd|/docker|/kubelet)?|/[\w/.-]*etcd[\w/-]*)\s*$`)

// findFullMount reads df or df -i, whose rows differ only by their header.
func findFullMount(inodes bool) func([]recentLine) (recentLine, string) {
	return func(lines []recentLine) (found recentLine, dir string) {
		countsInodes := false
		for _, l := range lines {
			if containsAny(l.text, "Use%", "df -") {
				countsInodes = containsAny(l.text, "IUse%", "df -i", "df -hi")
			}
			if countsInodes != inodes || !strings.Contains(l.text, "% ") {
				continue
			}
			if m := l.match(fullRow); m != nil && !isBackupPath(m[1]) {
				found, dir = l, etcdlog.Sanitize(m[1])
			}
		}
		return found, dir
	}
}

var (
	statusRow   = regexp.MustCompile(`:\d+ *[|,] *([0-9a-f]{13,16}) *[|,]`)
	leaderIndex = regexp.MustCompile(leaderRow.String() + ` *(\d{1,18})\b`)
)

// maxLeaderGap is how far the index may move if an election falls between two rows of one status table.
const maxLeaderGap = 1000

// compareLeaderIndexes finds two leaders whose logs are far apart. It stays within one table, because leaders change.
func compareLeaderIndexes(lines []recentLine) (recentLine, string) {
	var members []string
	var first int64
	for _, l := range lines {
		row := l.match(statusRow)
		if row == nil || slices.Contains(members, row[1]) {
			members, first = nil, 0
		}
		if row == nil {
			continue
		}
		members = append(members, row[1])
		if m := l.match(leaderIndex); m != nil {
			index, _ := strconv.ParseInt(m[3], 10, 64) // The expression admits only numbers.
			if first > 0 && max(first-index, index-first) > maxLeaderGap {
				return l, fmt.Sprintf("%d, %d", first, index)
			}
			first = index
		}
	}
	return recentLine{}, ""
}
