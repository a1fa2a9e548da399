package nodeops

import (
	"bytes"
	"cmp"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

const (
	// TightBytes is the size of a WAL segment (server/storage/wal: SegmentSizeBytes), which etcd allocates at once.
	TightBytes = 64 << 20
	// RoomBytes is the free space etcd needs to start and run: it preallocates one WAL segment while it fills another.
	RoomBytes = 2 * TightBytes
	// FullSoonPercent is the usage at which a file system counts as nearly full.
	FullSoonPercent = 90
	// worthBytes is the smallest amount of reclaimable space that is reported.
	worthBytes = 1 << 20
	// KeepJournalDays is how many days of a node's journal novatui always keeps: an incident that began on a Friday is
	// often investigated on the Monday after next.
	KeepJournalDays = 10
)

// RoomFacts is the disk usage of the file system that holds etcd's data. It is collected only if that is (nearly) full.
type RoomFacts struct {
	Looked bool   `json:"looked"`
	Mount  string `json:"mount,omitempty"`
	// Uses lists what takes up space, largest first, excluding etcd's own data.
	Uses []UseFacts `json:"uses,omitempty"`
	// Partly means that the scan timed out before it was complete.
	Partly bool `json:"partly,omitempty"`
	// PackageManager caches PackageBytes of packages that are already installed.
	PackageManager string `json:"package_manager,omitempty"`
	PackageBytes   int64  `json:"package_bytes,omitempty"`
	// JournalDir holds OldJournalBytes of journal files older than KeepJournalDays.
	JournalDir      string `json:"journal_dir,omitempty"`
	OldJournalBytes int64  `json:"old_journal_bytes,omitempty"`
	// RotatedLogs are the largest files below /var/log that nothing writes any more, with RotatedBytes together.
	RotatedLogs  []string `json:"rotated_logs,omitempty"`
	RotatedBytes int64    `json:"rotated_bytes,omitempty"`
	// RotatedChanged is the last change of any of them, in Unix seconds of the node.
	RotatedChanged int64  `json:"rotated_changed,omitempty"`
	Error          string `json:"error,omitempty"`
}

// UseKind classifies a file or directory that takes up space, judging by its path.
type UseKind string

// The kinds of disk usage.
const (
	UsePackages UseKind = "packages" // a package manager's cache
	UseJournal  UseKind = "journal"
	UseImages   UseKind = "images" // container images and writable layers
	UsePodLogs  UseKind = "pod-logs"
	UseSnapshot UseKind = "snapshot" // an etcd snapshot
	UseRun      UseKind = "run-kept" // files kept by a novatui run
	UseAside    UseKind = "aside"    // a data directory that a run has renamed
	UseDeleted  UseKind = "deleted"  // a deleted file that a process still has open
	UseLog      UseKind = "log"
	UseOther    UseKind = "other"
)

// UseFacts is one file or directory that takes up space.
type UseFacts struct {
	Kind  UseKind `json:"kind"`
	Path  string  `json:"path"`
	Bytes int64   `json:"bytes"`
	// PID, Process and Unit identify the process that has a deleted file open.
	PID     int    `json:"pid,omitempty"`
	Process string `json:"process,omitempty"`
	Unit    string `json:"unit,omitempty"`
}

// isMeasured reports whether the size of the directory's file system is known.
func (d DirFacts) isMeasured() bool { return d.TotalBytes > 0 && d.Error == "" }

// UsedPercent returns the file system's usage in percent, or 0 if it is unknown.
func (d DirFacts) UsedPercent() int64 {
	if !d.isMeasured() {
		return 0
	}
	return (d.TotalBytes - d.FreeBytes) * 100 / d.TotalBytes
}

// Tight reports whether the file system has less than one WAL segment free, or no free inodes.
func (d DirFacts) Tight() bool {
	return d.isMeasured() && (d.FreeBytes < TightBytes || d.FreeInodes == 0)
}

// FullDir returns the data or WAL directory whose file system is full or, failing that, nearly full.
func (n NodeFacts) FullDir() (d DirFacts, found bool) {
	dirs := []DirFacts{n.Data, n.WAL}
	for _, full := range []func(DirFacts) bool{DirFacts.Tight, func(d DirFacts) bool { return d.UsedPercent() >= FullSoonPercent }} {
		if i := slices.IndexFunc(dirs, full); i >= 0 && n.Reachable {
			return dirs[i], true
		}
	}
	return DirFacts{}, false
}

// NoRoom reports whether etcd is out of disk space on the node. etcd then goes into a crash loop, in which it may even
// serve for a few seconds at a time.
func (n NodeFacts) NoRoom() bool { return n.Reachable && (n.Data.Tight() || n.WAL.Tight()) }

// SpaceUsed returns the command that scans the disk usage of the file system holding dir, for at most the given
// seconds. With 0 it reports only reclaimable space. ParseRoom parses the output.
func (h Host) SpaceUsed(dir string, seconds int) (remote.Command, error) {
	c := script.Command("space-used.sh", remote.Read, time.Duration(seconds)*time.Second+QuickTimeout, msg.M("command.space-used", "path", dir),
		h.Facts.Root, dir, strconv.Itoa(seconds), strconv.Itoa(KeepJournalDays))
	c.Quiet = true
	return c, script.CheckPath(dir)
}

// EmptyPackageCache returns the command that cleans the package manager's cache.
func (h Host) EmptyPackageCache() (remote.Command, error) {
	argv := map[string][]string{
		"apt-get": {"apt-get", "clean"}, "dnf": {"dnf", "clean", "packages"},
		"yum": {"yum", "clean", "packages"}, "zypper": {"zypper", "--non-interactive", "clean"},
	}[h.Facts.Room.PackageManager]
	c := remote.Command{Argv: argv, Effect: remote.Change, Timeout: stopTimeout}
	if argv == nil {
		return c, fmt.Errorf("unknown package manager %q", h.Facts.Room.PackageManager)
	}
	return c, nil
}

// VacuumJournal returns the command that deletes journal files older than KeepJournalDays.
func (h Host) VacuumJournal() (remote.Command, error) {
	dir := h.Facts.Room.JournalDir
	c := script.Command("vacuum-journal.sh", remote.Change, stopTimeout, msg.M("command.vacuum-journal", "days", KeepJournalDays),
		dir, strconv.Itoa(KeepJournalDays))
	return c, script.CheckPath(dir)
}

// ParseRoom parses the output of SpaceUsed for a node under root (NodeFacts.Root). own lists etcd's own directories,
// which are left out of Uses.
func ParseRoom(out []byte, root string, own ...string) RoomFacts {
	head, sizes, _ := bytes.Cut(out, []byte("\nsizes\n"))
	r := RoomFacts{Looked: len(head) > 0}
	for line := range strings.Lines(string(head)) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		value = remote.Clean(value)
		last := len(r.Uses) - 1
		switch key {
		case "mount":
			r.Mount = value
		case "packages":
			r.PackageManager = value
		case "packages_kib":
			r.PackageBytes = ParseKiB(value)
		case "journal":
			r.JournalDir = value
		case "journal_old":
			r.OldJournalBytes = int64(ParseFloatOr(value, 0))
		case "rotated":
			size, rest, _ := strings.Cut(value, " ")
			changed, file, _ := strings.Cut(rest, " ")
			r.RotatedChanged = max(r.RotatedChanged, int64(ParseFloatOr(changed, 0)))
			r.RotatedLogs, r.RotatedBytes = append(r.RotatedLogs, file), r.RotatedBytes+int64(ParseFloatOr(size, 0))
		case "deleted":
			r.Uses = append(r.Uses, UseFacts{Kind: UseDeleted, Bytes: int64(ParseFloatOr(value, 0))})
		case "pid", "process", "unit", "path":
			if last >= 0 {
				r.Uses[last].setField(key, value)
			}
		}
	}
	list, partly := parseSizes(sizes, r.Mount)
	r.Partly = partly
	r.Uses = append(r.Uses, selectLargest(list, root, own)...)
	slices.SortStableFunc(r.Uses, func(a, b UseFacts) int { return cmp.Compare(b.Bytes, a.Bytes) })
	r.Uses = r.Uses[:min(len(r.Uses), maxUses)]
	return r
}

// maxUses limits the length of RoomFacts.Uses.
const maxUses = 12

func (u *UseFacts) setField(key, value string) {
	switch key {
	case "pid":
		u.PID, _ = strconv.Atoi(value)
	case "process":
		u.Process = value
	case "unit":
		u.Unit = value
	case "path":
		u.Path = strings.TrimSuffix(value, " (deleted)")
	}
}

// parseSizes returns the sizes of files and directories by path, and whether the scan was incomplete.
func parseSizes(out []byte, mount string) (sizes map[string]int64, partly bool) {
	sizes = map[string]int64{}
	for line := range strings.Lines(string(out)) {
		size, name, ok := strings.Cut(strings.TrimSuffix(line, "\n"), "\t")
		below, inside := strings.CutPrefix(name, ".//.")
		switch {
		case !ok:
		case name == "partly":
			partly = true
		case inside && remote.Clean(name) == name:
			sizes[path.Join("/", mount, below)] = ParseKiB(size)
		}
	}
	return sizes, partly
}

// selectLargest returns the paths that best explain the disk usage. It descends into a directory that contains one of
// own, or that is unclassified and owes most of its size to its listed entries. Otherwise it picks the directory.
func selectLargest(sizes map[string]int64, root string, own []string) []UseFacts {
	inside := map[string][]string{}
	var tops []string
	for p := range sizes {
		if parent := path.Dir(p); parent != p && sizes[parent] > 0 {
			inside[parent] = append(inside[parent], p)
		} else {
			tops = append(tops, p)
		}
	}
	var uses []UseFacts
	var explain func(p string)
	explain = func(p string) {
		if slices.Contains(own, p) {
			return
		}
		kind := classifyPath(strings.TrimPrefix(p, root))
		sum, ours := int64(0), false
		for _, child := range inside[p] {
			sum += sizes[child]
			ours = ours || slices.ContainsFunc(own, func(o string) bool { return o == child || strings.HasPrefix(o, child+"/") })
		}
		if ours || kind == UseOther && sum > sizes[p]/2 {
			for _, child := range inside[p] {
				explain(child)
			}
			return
		}
		if sizes[p] >= worthBytes && p != "/" {
			uses = append(uses, UseFacts{Kind: kind, Path: p, Bytes: sizes[p]})
		}
	}
	for _, p := range tops {
		explain(p)
	}
	slices.SortFunc(uses, func(a, b UseFacts) int { return cmp.Or(cmp.Compare(b.Bytes, a.Bytes), strings.Compare(a.Path, b.Path)) })
	return uses
}

func classifyPath(p string) UseKind {
	base := path.Base(p)
	for _, k := range []struct {
		kind  UseKind
		under []string
	}{
		{UsePackages, []string{"/var/cache/apt", "/var/cache/dnf", "/var/cache/yum", "/var/cache/zypp"}},
		{UseJournal, []string{"/var/log/journal", "/run/log/journal"}},
		{UsePodLogs, []string{"/var/log/pods", "/var/log/containers", "/var/lib/docker/containers"}},
		{UseImages, []string{"/var/lib/containerd", "/var/lib/containers", "/var/lib/docker", "/var/lib/crio"}},
	} {
		if slices.ContainsFunc(k.under, func(u string) bool { return p == u || strings.HasPrefix(p, u+"/") }) {
			return k.kind
		}
	}
	switch {
	case strings.HasPrefix(base, AsideInfix) || strings.Contains(base, "."+AsideInfix):
		return UseAside
	case path.Dir(p) == script.Dir:
		return UseRun
	case strings.HasSuffix(base, ".db"), strings.HasSuffix(base, ".db.tar.gz"), strings.HasSuffix(base, ".db.tgz"):
		return UseSnapshot
	case strings.HasPrefix(p, "/var/log/") || strings.HasSuffix(base, ".log"):
		return UseLog
	}
	return UseOther
}

// ByHand returns the command that frees the space manually, for the kinds where it depends on the node, or else "".
func (u UseFacts) ByHand(r RoomFacts) string {
	switch u.Kind {
	case UsePackages:
		if c, err := (Host{Facts: NodeFacts{Room: r}}).EmptyPackageCache(); err == nil {
			return c.Line()
		}
		return "apt-get clean"
	case UseImages:
		if strings.HasPrefix(u.Path, "/var/lib/docker") {
			return "docker image prune --all"
		}
		return "crictl rmi --prune"
	case UseDeleted:
		if u.Unit != "" {
			return "systemctl restart " + remote.Quote(u.Unit)
		}
		return "kill " + strconv.Itoa(u.PID)
	default:
		return ""
	}
}

// SizeText formats a size as the wizard's tables do: 5.9 MB, 31 MB.
func SizeText(n int64) msg.Msg {
	units := []string{"b", "kb", "mb", "gb", "tb"}
	value, unit := float64(max(n, 0)), 0
	for value >= 999.5 && unit < len(units)-1 {
		value, unit = value/1000, unit+1
	}
	if tenths := int64(value*10 + 0.5); unit > 0 && tenths < 100 {
		return msg.M("ui.unit."+units[unit], "v", msg.M("number.tenths", "whole", tenths/10, "tenth", tenths%10))
	}
	return msg.M("ui.unit."+units[unit], "v", int64(value+0.5))
}

// HasPackages reports whether the package cache is large enough to report.
func (r RoomFacts) HasPackages() bool {
	return r.PackageManager != "" && r.PackageBytes >= worthBytes
}

// HasOldJournal reports whether the journal files older than KeepJournalDays are large enough to report.
func (r RoomFacts) HasOldJournal() bool { return r.JournalDir != "" && r.OldJournalBytes >= worthBytes }
