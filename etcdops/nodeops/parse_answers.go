package nodeops

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// This file parses the output of the commands that run on a node.

// Sum is one line of the output of FileSHA256.
type Sum struct {
	SHA256    string
	SizeBytes int64
}

// ParseSums parses the output of FileSHA256 and returns the checksums by path.
func ParseSums(out []byte) (map[string]Sum, error) {
	sums := map[string]Sum{}
	for line := range strings.Lines(string(out)) {
		sum, rest, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " ")
		size, name, ok := strings.Cut(rest, " ")
		n, err := strconv.ParseInt(size, 10, 64)
		if !ok || err != nil || script.CheckSHA256(sum) != nil {
			return nil, fmt.Errorf("not a checksum line: %q", line)
		}
		sums[name] = Sum{SHA256: sum, SizeBytes: n}
	}
	return sums, nil
}

// SnapshotHash is the result of verifying the hash at the end of a snapshot file.
type SnapshotHash string

// The results of the verification. Both a copied database file and a truncated snapshot yield HashMissing.
const (
	HashOK      SnapshotHash = "ok"
	HashBad     SnapshotHash = "bad"
	HashMissing SnapshotHash = "missing"
)

// SnapshotCheck is the result of CheckSnapshot.
type SnapshotCheck struct {
	SizeBytes int64        `json:"size_bytes"`
	SHA256    string       `json:"sha256"` // of the whole file
	Hash      SnapshotHash `json:"hash"`
	// EtcdSum is the SHA-256 that etcd appended, in hexadecimal, if it is correct.
	EtcdSum string `json:"etcd_sum,omitempty"`
	// PeerURLs identify the snapshot's cluster. They may include the URLs of former members.
	PeerURLs []string `json:"peer_urls,omitempty"`
}

// ParseCheckSnapshot parses the output of CheckSnapshot.
func ParseCheckSnapshot(out []byte) (SnapshotCheck, error) {
	v := script.Answer(out)
	n, err := strconv.ParseInt(v["size"], 10, 64)
	c := SnapshotCheck{SizeBytes: n, SHA256: v["sha256"], Hash: SnapshotHash(v["hash"]), EtcdSum: v["etcd"]}
	if err != nil || script.CheckSHA256(c.SHA256) != nil ||
		c.Hash != HashOK && c.Hash != HashBad && c.Hash != HashMissing ||
		(c.Hash == HashOK) != (script.CheckSHA256(c.EtcdSum) == nil) {
		return SnapshotCheck{}, errors.New("the snapshot check printed no result")
	}
	for line := range strings.Lines(string(out)) {
		list, ok := strings.CutPrefix(strings.TrimSpace(line), "peers=")
		var urls []string
		if !ok || json.Unmarshal([]byte(list), &urls) != nil {
			continue // text that only resembles a member record
		}
		c.PeerURLs = addURLs(c.PeerURLs, urls)
	}
	return c, nil
}

// addURLs appends to known the entries of more that are valid URLs, skipping duplicates.
func addURLs(known, more []string) []string {
	for _, u := range more {
		u = remote.Clean(u)
		if p, err := url.Parse(u); err == nil && p.Host != "" && !slices.Contains(known, u) {
			known = append(known, u)
		}
	}
	return known
}

// PathStat is the result of Stat for one path.
type PathStat struct {
	Path string
	// Kind is absent, dir, file, link or other.
	Kind                        string
	Owner, Group, Mode, SELinux string
	Device, Inode               string
	SizeBytes                   int64
	Modified                    time.Time
	Empty, HasMember, Mount     bool
	// TotalBytes and FreeBytes describe the file system that holds the path, or would hold it once created.
	TotalBytes, FreeBytes int64
}

// Exists reports whether the path exists.
func (p PathStat) Exists() bool { return p.Kind != "" && p.Kind != "absent" }

// ParseStat parses the output of Stat and returns the results by path.
func ParseStat(out []byte) (map[string]PathStat, error) {
	stats := map[string]PathStat{}
	var cur *PathStat
	keep := func() {
		if cur != nil {
			stats[cur.Path] = *cur
		}
	}
	for line := range strings.Lines(string(out)) {
		key, value, ok := strings.Cut(strings.TrimSuffix(line, "\n"), "=")
		if !ok || cur == nil && key != "path" {
			return nil, fmt.Errorf("unexpected output of stat: %q", line)
		}
		switch key {
		case "path":
			keep()
			cur = &PathStat{Path: value}
		case "kind":
			cur.Kind = value
		case "meta":
			ParseMeta(cur, value)
		case "selinux":
			cur.SELinux = value
		case "empty":
			cur.Empty = true
		case "member":
			cur.HasMember = true
		case "mount":
			cur.Mount = true
		case "parent":
			// A missing path gets the device of the directory it would be created in.
			var up PathStat
			if ParseMeta(&up, value); cur.Device == "" {
				cur.Device = up.Device
			}
		case "df":
			if f := strings.Fields(value); len(f) == 2 {
				cur.TotalBytes, cur.FreeBytes = ParseKiB(f[0]), ParseKiB(f[1])
			}
		}
	}
	keep()
	return stats, nil
}

// ParseMeta parses "owner group mode device inode size mtime" into p.
func ParseMeta(p *PathStat, s string) {
	f := strings.Fields(s)
	if len(f) != 7 {
		return
	}
	p.Owner, p.Group, p.Mode, p.Device, p.Inode = f[0], f[1], padMode(f[2]), f[3], f[4]
	p.SizeBytes, _ = strconv.ParseInt(f[5], 10, 64)
	if t, err := strconv.ParseInt(f[6], 10, 64); err == nil {
		p.Modified = ParseUnixTime(t)
	}
}

// padMode pads an octal mode to four digits: "700" becomes "0700".
func padMode(s string) string {
	n, err := strconv.ParseUint(s, 8, 32)
	if err != nil {
		return ""
	}
	return fmt.Sprintf("%04o", n)
}

// lastSecond is the last second of the year 9999. A later time from a node is bogus and cannot be encoded as JSON.
const lastSecond = 253402300799

// ParseUnixTime converts a file's Unix timestamp to a time. It returns the zero time if sec is out of range.
func ParseUnixTime(sec int64) time.Time {
	if sec < 0 || sec > lastSecond-24*3600 { // a day's margin for time zones
		return time.Time{}
	}
	return time.Unix(sec, 0)
}

func ParseKiB(s string) int64 {
	n, err := strconv.ParseInt(s, 10, 64)
	if err != nil || n < 0 || n > 1<<52 {
		return 0
	}
	return n * 1024
}

// WireMember is a member in the JSON of etcdctl or of /members on the peer port. Their keys differ only in case.
type WireMember struct {
	ID         uint64   `json:"ID"`
	Name       string   `json:"name"`
	PeerURLs   []string `json:"peerURLs"`
	ClientURLs []string `json:"clientURLs"`
	Learner    bool     `json:"isLearner"`
}

func (w WireMember) toMember() Member {
	return Member{
		ID: FormatID(w.ID), Name: w.Name, PeerURLs: w.PeerURLs, ClientURLs: w.ClientURLs, Learner: w.Learner,
	}
}

// FormatID formats an ID in hexadecimal, as etcdctl prints it.
func FormatID(id uint64) string { return strconv.FormatUint(id, 16) }

func ConvertMembers(ws []WireMember) []Member {
	members := make([]Member, len(ws))
	for i, w := range ws {
		members[i] = w.toMember()
	}
	return members
}

// ParseMemberList parses the output of MemberList.
func ParseMemberList(out []byte) ([]Member, error) {
	var answer struct {
		Members []WireMember `json:"members"`
	}
	if err := json.Unmarshal(out, &answer); err != nil {
		return nil, fmt.Errorf("reading the member list: %w", err)
	}
	if len(answer.Members) == 0 {
		return nil, errors.New("reading the member list: it is empty")
	}
	return ConvertMembers(answer.Members), nil
}

// ParseAlarmList parses the output of AlarmList and returns the number of active alarms.
func ParseAlarmList(out []byte) (int, error) {
	var answer struct {
		Alarms []json.RawMessage `json:"alarms"`
	}
	if err := json.Unmarshal(out, &answer); err != nil {
		return 0, fmt.Errorf("reading the alarms: %w", err)
	}
	return len(answer.Alarms), nil
}

// SnapshotInfo is the result of snapshot status.
type SnapshotInfo struct {
	Revision  int64 `json:"revision"`
	TotalKeys int64 `json:"total_keys"` // raw keys before 3.6, user keys since
	TotalSize int64 `json:"total_size_bytes"`
	// Version is the snapshot's storage version ("3.6.0"), from 3.6 on.
	Version string `json:"version,omitempty"`
}

// ParseSnapshotStatus parses the output of SnapshotStatus.
func ParseSnapshotStatus(out []byte) (SnapshotInfo, error) {
	var answer struct {
		Revision  *int64 `json:"revision"`
		TotalKey  int64  `json:"totalKey"`
		TotalSize int64  `json:"totalSize"`
		Version   string `json:"version"`
	}
	if err := json.Unmarshal(out, &answer); err != nil {
		return SnapshotInfo{}, fmt.Errorf("reading the snapshot's status: %w", err)
	}
	if answer.Revision == nil {
		return SnapshotInfo{}, errors.New("reading the snapshot's status: no revision in it")
	}
	return SnapshotInfo{
		Revision: *answer.Revision, TotalKeys: answer.TotalKey, TotalSize: answer.TotalSize, Version: answer.Version,
	}, nil
}

// MarkContainerized records that etcd's config is that of a container. A configured path that does not exist on the
// node is then not reported as missing, because it may be mounted from elsewhere.
func MarkContainerized(n *NodeFacts) {
	if n.Platform == PlatformNone || n.Platform == PlatformSystemd {
		n.Platform = PlatformContainer
	}
	const why = "it is a path inside etcd's container"
	for _, dir := range []*DirFacts{&n.Data, &n.WAL} {
		if !dir.Exists && dir.Path != "" {
			*dir = DirFacts{Path: dir.Path, FreeInodes: -1, Error: why}
		}
	}
	for i := range n.Certs {
		if c := &n.Certs[i]; c.Error == "missing" {
			c.Error, c.Defect = why, ""
		}
	}
}

func ParseFloatOr(s string, other float64) float64 {
	f, err := strconv.ParseFloat(s, 64)
	if err != nil || math.IsNaN(f) || math.Abs(f) > 1e15 {
		return other
	}
	return f
}
