package nodeops

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text/lazyregexp"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// The scripts that OpenShift installs on its control-plane nodes.
const (
	BackupScript  = "cluster-backup.sh"
	RestoreScript = "cluster-restore.sh"
	QuorumScript  = "quorum-restore.sh"
)

// The directories under /var/lib that hold the databases of OVN-Kubernetes.
const (
	OVNCentral  = "ovn"    // control-plane nodes only, up to 4.13
	OVNEachNode = "ovn-ic" // from 4.14
)

// OpenShiftFacts holds the facts that determine how an OpenShift control-plane node is repaired.
type OpenShiftFacts struct {
	Scripts []string `json:"scripts,omitempty"`
	HasOC   bool     `json:"has_oc,omitempty"`
	// NoPodman means that podman is missing. BackupScript and RestoreScript use it to get etcdctl from etcd's image.
	NoPodman bool `json:"no_podman,omitempty"`
	// Bumps means that RestoreScript bumps the revision, by DefaultBump.
	Bumps bool `json:"bumps,omitempty"`
	// ScriptRan means that the data moved away by RestoreScript is still where its next run would delete it.
	ScriptRan bool `json:"script_ran,omitempty"`
	// RestorePod means that etcd's manifest comes from a script and bootstraps a new cluster on every start.
	RestorePod bool `json:"restore_pod,omitempty"`
	// Images are the control plane's images, which differ in every z-stream release.
	Images []string `json:"images,omitempty"`
	// Strays are the entries of the data directory that do not belong to etcd.
	Strays []string `json:"strays,omitempty"`
	OVN    string   `json:"ovn,omitempty"`
}

// Has reports whether the named vendor script is installed.
func (o OpenShiftFacts) Has(name string) bool { return slices.Contains(o.Scripts, name) }

// Recent reports whether the scripts are those of 4.18 and later, which replace etcd alone.
func (o OpenShiftFacts) Recent() bool { return o.Has(QuorumScript) }

// ForeignDataDir reports whether the data directory holds other files but no member data. OpenShift's pod keeps its own
// files next to member/ and recreates them after data loss, so those do not count.
func (n NodeFacts) ForeignDataDir() bool {
	if !n.Data.Exists || n.Data.Empty || n.Data.HasMember {
		return false
	}
	return !n.Platform.Traits().Operated || slices.ContainsFunc(n.OpenShift.Strays, func(name string) bool { return name != "lost+found" })
}

// ParseValues returns the non-empty values of all KEY=VALUE lines with the given key, sorted and deduplicated.
func ParseValues(text []byte, key string) []string {
	var all []string
	for line := range strings.Lines(string(text)) {
		if value, ok := strings.CutPrefix(strings.TrimSuffix(line, "\n"), key+"="); ok && value != "" {
			all = append(all, TruncateLine(remote.Clean(value)))
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// Pair describes the archive that OpenShift's backup script saves with a snapshot. It has the same timestamp and holds
// the control plane's manifests and encryption keys. Pair is zero for any other snapshot.
type Pair struct {
	// Snapshots lists the snapshots in the directory, if a directory was given.
	Snapshots []string `json:"snapshots,omitempty"`
	// Archive is the expected path of the archive. SHA256 is empty if it is missing.
	Archive string `json:"archive,omitempty"`
	SHA256  string `json:"sha256,omitempty"`
	// Whole means that the archive is readable and contains all four manifests.
	Whole bool `json:"whole,omitempty"`
	// Doubt means that a user other than root could have written the archive.
	Doubt  bool     `json:"doubt,omitempty"`
	Images []string `json:"images,omitempty"`
	// Key is the name of the key that encrypted Secrets at the time of the backup.
	Key string `json:"key,omitempty"`
}

// Flaw returns a message if the archive is missing or corrupt, and zero if it is intact or the snapshot needs none.
func (p Pair) Flaw() msg.Msg {
	switch {
	case p.Archive == "" || p.Whole:
		return msg.Msg{}
	case p.SHA256 == "":
		return msg.M("guard.one-pair.missing", "path", p.Archive)
	}
	return msg.M("guard.one-pair.broken", "path", p.Archive)
}

// ShowPair returns the command that inspects the archive of a snapshot or a backup directory; see ParsePair.
func (h Host) ShowPair(file string) (remote.Command, error) {
	c := script.Command("pair.sh", remote.Read, 3*time.Minute, msg.M("command.pair", "path", file), h.Facts.Root, file)
	return c, script.CheckPath(file)
}

// ParsePair parses the output of ShowPair.
func ParsePair(out []byte) Pair {
	v := script.Answer(out)
	p := Pair{Snapshots: slices.DeleteFunc(ParseValues(out, "snapshot"), func(file string) bool { return script.CheckPath(file) != nil })}
	if script.CheckPath(v["archive"]) != nil {
		return p
	}
	p.Archive = v["archive"]
	if script.CheckSHA256(v["sha256"]) == nil {
		p.SHA256, p.Whole, p.Doubt = v["sha256"], v["whole"] != "", v["doubt"] != ""
		p.Images, p.Key = ParseValues(out, "image"), TruncateLine(remote.Clean(v["key"]))
	}
	return p
}

// FindPair returns a snapshot's path and, on OpenShift, its Pair. For a directory it picks the last snapshot by name.
func (h Host) FindPair(ctx context.Context, conn remote.Conn, file string) (snapshot string, p Pair, err error) {
	if !h.Facts.Platform.Traits().Operated {
		return file, Pair{}, nil
	}
	c, err := h.ShowPair(file)
	if err != nil {
		return file, Pair{}, fmt.Errorf("looking beside %s: %w", file, err)
	}
	res, err := RunChecked(ctx, conn, h.Facts.Node, c)
	if err != nil {
		return file, Pair{}, fmt.Errorf("looking beside %s: %w", file, err)
	}
	if p = ParsePair(res.Stdout); len(p.Snapshots) > 0 {
		file = slices.Max(p.Snapshots)
	}
	return file, p, nil
}

// OpenShift's operators keep their spec and status in custom resources. These are stored as JSON and never encrypted,
// so they are read straight from etcd. That also works while no API server responds, as happens during every rollout.

// PartEtcd is the kind of the custom resource that configures the etcd operator.
const PartEtcd = "etcd"

const (
	GuardOverride     = "useUnsupportedUnsafeNonHANonProductionUnstableEtcd"
	OperatorNamespace = "openshift-etcd-operator"
	DefragSwitch      = "etcd-disable-defrag"
	// NoCipher is the encryption type that leaves data unencrypted.
	NoCipher = "identity"
)

var objectName = lazyregexp.MustParse(`^[A-Za-z0-9][A-Za-z0-9._-]{0,252}$`)

// CheckObjectName rejects a name that oc would parse as an option or as part of a query.
func CheckObjectName(name string) error {
	if !objectName().MatchString(name) {
		return fmt.Errorf("%q is not a valid Kubernetes object name", name)
	}
	return nil
}
