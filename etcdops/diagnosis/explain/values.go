package explain

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/internal/text/substring"
)

// maxValueLine bounds the part of a line in which values are looked for.
const maxValueLine = 4096

func (l line) match(re *regexp.Regexp) []string {
	return re.FindStringSubmatch(l.Text[:min(len(l.Text), maxValueLine)])
}

func hasLine(lines []line, re *regexp.Regexp) bool {
	return slices.ContainsFunc(lines, func(l line) bool { return l.match(re) != nil })
}

// findValue returns a search for the newest line that has a hint and matches an expression, whose group is the value.
func findValue(hint, expression string) func(*input) (line, string) {
	re := regexp.MustCompile(expression)
	return func(x *input) (line, string) {
		for _, l := range slices.Backward(x.recent) {
			if !strings.Contains(l.Text, hint) {
				continue
			}
			if m := l.match(re); m != nil {
				return l, etcdlog.Sanitize(m[1])
			}
		}
		return line{}, ""
	}
}

var (
	findDeniedBinary = findValue("ermission denied", `(?:exec:?|spawning|execute|sh:) "?(/[\w./-]+)"?: [Pp]ermission denied`)
	// mountRow matches mount, /proc/mounts and fstab.
	mountRow = regexp.MustCompile(`^\s*\S+\s+(?:on )?(/[\w./-]*)\s+(?:type )?\w+\s+\(?((?:rw|ro|defaults)\b\S*)`)
)

// findNoexecMount returns the innermost mount of a binary that may not run, if that mount forbids it.
func (x *input) findNoexecMount() (found line, dir string) {
	_, binary := findDeniedBinary(x)
	for _, l := range x.recent {
		if m := l.match(mountRow); m != nil && len(m[1]) >= len(dir) && strings.HasPrefix(binary, strings.TrimSuffix(m[1], "/")+"/") {
			found, dir = l, m[1]
		}
	}
	if dir == "" || !strings.Contains(found.Text, "noexec") {
		return line{}, ""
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
func (x *input) findLowMemory() (line, string) {
	l, row := findMemoryRow(x)
	var sizes []float64
	for _, m := range memorySize.FindAllStringSubmatch(strings.ReplaceAll(row, ",", "."), -1) {
		size, _ := strconv.ParseFloat(m[1], 64) // The expression admits only numbers.
		sizes = append(sizes, size*memoryUnits[m[2]])
	}
	hasHeader := slices.ContainsFunc(x.recent, func(o line) bool { return strings.Contains(o.Text, "buff/cache") })
	isComplete := hasHeader && len(sizes) == 6 || strings.Contains(row, "available") && len(sizes) > 1
	if !isComplete || 100*sizes[len(sizes)-1] >= lowMemoryPercent*sizes[0] {
		return line{}, ""
	}
	return l, fmt.Sprintf("%.0f%%", 100*sizes[len(sizes)-1]/sizes[0])
}

var fullRow = regexp.MustCompile(`\d\S* +\d\S* +(?:9[89]|100)% +(/|/var|/var/lib(?:/rancher|/containerd|/docker|/kubelet)?|/[\w/.-]*etcd[\w/-]*)\s*$`)

// findFullMount reads df or df -i, whose rows differ only by their header.
func findFullMount(inodes bool) func(*input) (line, string) {
	return func(x *input) (found line, dir string) {
		countsInodes := false
		for _, l := range x.recent {
			if substring.ContainsAny(l.Text, "Use%", "df -") {
				countsInodes = substring.ContainsAny(l.Text, "IUse%", "df -i", "df -hi")
			}
			if countsInodes != inodes || !strings.Contains(l.Text, "% ") {
				continue
			}
			if m := l.match(fullRow); m != nil && !isBackupPath(m[1]) {
				found, dir = l, etcdlog.Sanitize(m[1])
			}
		}
		return found, dir
	}
}
