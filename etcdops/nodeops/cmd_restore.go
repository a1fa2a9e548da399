package nodeops

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// Restorer builds the commands that make a new data directory beside the old one, from a snapshot or from a copy of the
// member's data.
type Restorer struct{ Host }

// Restorer returns the command builder for a restore on the node.
func (h Host) Restorer() Restorer { return Restorer{h} }

// Restore holds the parameters for restoring a snapshot as a member's data.
type Restore struct {
	// Snapshot is the uncompressed .db file on the node.
	Snapshot string
	// Sum is the expected SHA-256 of Snapshot, verified during the restore; empty if it is verified earlier. EtcdSum
	// replaces Sum and saves a second read: Snapshot must end with this SHA-256, which etcd appends and the restore
	// tool verifies against the preceding content. EtcdSum therefore cannot be combined with SkipHashCheck.
	Sum, EtcdSum string
	// Name and PeerURLs describe this member, and InitialCluster lists all members ("etcd1=https://…:2380,…"). Token is
	// the new cluster token.
	Name           string
	PeerURLs       []string
	InitialCluster string
	Token          string
	// Bump is added to the revision. A value other than 0 requires ToolVersions.CanBump.
	Bump uint64
	// SkipHashCheck is for a copied database file, which has no hash.
	SkipHashCheck bool
	// Tag names the staging directories.
	Tag string
}

// StagingPath returns the directory that a snapshot is restored to before the rename, on the same file system as d.
func StagingPath(d DirFacts, tag string) string { return AsidePath(d, tag) + ".new" }

// Withdraw removes what an abandoned restore has staged: the staging directories and the run directory with its copy of
// the snapshot, none of which etcd has used. It refuses once the run has moved any data to a backup.
func (h Restorer) Withdraw(tag string) (remote.Command, error) {
	args, err := []string{h.Path(script.Dir), tag}, script.CheckTag(tag)
	for _, d := range h.StateDirs() {
		args = append(args, StagingPath(d, tag))
		err = cmp.Or(err, script.CheckPath(StagingPath(d, tag)))
	}
	return script.Command("withdraw.sh", remote.Change, fileTimeout, msg.M("command.withdraw", "path", h.RunDir(tag)), args...), err
}

// RestoreSnapshot restores a snapshot into the StagingPath of the data directory (and of a separate WAL directory),
// with the data directory's owner, mode and label. It never touches the final directory, because a failed restore
// leaves a database without a WAL, on which etcd must not be started.
//
// If an earlier attempt completed, it reports that and changes nothing; an incomplete one is renamed to ….failed-N. If
// the snapshot does not match Restore.Sum, the staging directory gets no completion marker and is never used.
func (h Restorer) RestoreSnapshot(r Restore) (remote.Command, error) {
	tool, err := h.Facts.Versions.SnapshotTool()
	if err != nil {
		return remote.Command{}, err
	}
	program, err := h.Tool(tool)
	if r.Bump > 0 && !h.Facts.Versions.CanBump() {
		return remote.Command{}, fmt.Errorf("%s %s cannot move revisions forward: %w",
			tool, h.Facts.Versions.Etcdutl, ErrToolMissing)
	}
	staging, walStaging := StagingPath(h.Facts.Data, r.Tag), ""
	argv := []string{
		program, "snapshot", "restore", r.Snapshot,
		"--name=" + r.Name,
		"--initial-cluster=" + r.InitialCluster,
		"--initial-cluster-token=" + r.Token,
		"--initial-advertise-peer-urls=" + strings.Join(r.PeerURLs, ","),
		"--data-dir=" + staging,
	}
	if h.SeparateWAL() {
		walStaging = StagingPath(h.Facts.WAL, r.Tag)
		argv = append(argv, "--wal-dir="+walStaging)
	} else if inner := h.innerWAL(); inner != defaultWALDir { // etcd bootstraps from its old config if it finds no WAL there
		argv = append(argv, "--wal-dir="+path.Join(staging, inner))
	}
	if r.Bump > 0 {
		argv = append(argv, "--bump-revision="+strconv.FormatUint(r.Bump, 10), "--mark-compacted")
	}
	if r.SkipHashCheck {
		argv = append(argv, "--skip-hash-check")
	}
	o := h.DataOwner()
	args := append([]string{staging, walStaging, o.User, o.Group, o.Mode, o.SELinux, r.Snapshot, r.formatChecksum()}, argv...)
	c := script.Command("restore.sh", remote.Change, BulkTimeout,
		msg.M("command.restore", "snapshot", path.Base(r.Snapshot), "path", staging), args...)
	return detach(c), cmp.Or(err, r.validateSums(),
		h.ValidateDataDir(h.Facts.Data.Path), script.CheckTag(r.Tag), script.CheckPath(r.Snapshot),
		validateOwner(o), validateMemberName(r.Name), validateURLs(r.PeerURLs), r.validateCluster())
}

// formatChecksum returns the snapshot's expected checksum as an argument for restore.sh.
func (r Restore) formatChecksum() string {
	switch {
	case r.EtcdSum != "":
		return "etcd:" + r.EtcdSum
	case r.Sum != "":
		return "sha256:" + r.Sum
	}
	return ""
}

func (r Restore) validateSums() error {
	for _, s := range []string{r.Sum, r.EtcdSum} {
		if s == "" {
			continue
		}
		if err := script.CheckSHA256(s); err != nil {
			return err
		}
	}
	if r.EtcdSum != "" && r.SkipHashCheck {
		return errors.New("the tool cannot verify etcd's checksum when the hash check is skipped")
	}
	return nil
}

// validateCluster checks that the initial cluster lists the member with exactly its peer URLs, as etcdutl requires.
func (r Restore) validateCluster() error {
	if r.Token == "" || strings.ContainsAny(r.Token, " \t\n\"'") {
		return fmt.Errorf("%q cannot be a cluster token", r.Token)
	}
	if script.IsSlot(r.InitialCluster) {
		return nil
	}
	mine := map[string]bool{}
	for _, part := range etcdconf.SplitList(r.InitialCluster) {
		name, url, ok := strings.Cut(part, "=")
		if err := validateURLs([]string{url}); !ok || err != nil {
			return fmt.Errorf("initial cluster: %q is not name=url", part)
		}
		if name == r.Name {
			mine[url] = true
		}
	}
	if len(mine) != len(r.PeerURLs) {
		return fmt.Errorf("the initial cluster does not name %s with exactly its peer URLs", r.Name)
	}
	for _, u := range r.PeerURLs {
		if !mine[u] {
			return fmt.Errorf("the initial cluster does not name %s with %s", r.Name, u)
		}
	}
	return nil
}

// PlaceRestored renames a staging directory to d, which must be absent or empty; a mount point must hold none of the
// staged entries. Call it for each of StateDirs. If the rename is already done, the command reports that.
func (h Restorer) PlaceRestored(d DirFacts, tag string) (remote.Command, error) {
	c := script.Command("place.sh", remote.Change, fileTimeout, msg.M("command.place", "path", d.Path),
		StagingPath(d, tag), d.Actual(), formatBool(d.MountPoint))
	return detach(c), cmp.Or(h.ValidateDataDir(d.Path), h.ValidateDataDir(d.Actual()), script.CheckTag(tag))
}

// SnapshotStatus prints the status of an uncompressed snapshot as JSON, using the node's snapshot tool. It does not
// verify the hash. ParseSnapshotStatus parses the output.
func (h Snapshots) SnapshotStatus(file string) (remote.Command, error) {
	tool, err := h.Facts.Versions.SnapshotTool()
	program, missing := h.Tool(tool)
	return remote.Command{
		Argv:   []string{program, "snapshot", "status", file, "--write-out=json"},
		Effect: remote.Read, Timeout: BulkTimeout,
	}, cmp.Or(err, missing, script.CheckPath(file))
}

// CopyData copies a stopped member's data (and separate WAL) to a new directory in the run directory, for work that
// must not touch the original. It refuses while a process has the original open, and reports an already complete copy.
func (h Restorer) CopyData(tag string) (remote.Command, error) {
	wal := ""
	if h.copiesWAL() {
		wal = h.Facts.WAL.Actual()
	}
	c := script.Command("copy-data.sh", remote.Change, BulkTimeout, msg.M("command.copy-data", "path", h.Facts.Data.Path),
		h.Facts.Data.Actual(), wal, path.Join(h.RunDir(tag), "salvage"))
	return detach(c), cmp.Or(h.ValidateDataDir(h.Facts.Data.Path), script.CheckTag(tag))
}

// copiesWAL reports whether CopyData has to copy the WAL separately.
func (h Restorer) copiesWAL() bool { return h.SeparateWAL() || h.innerWAL() != defaultWALDir }

// CopiedWALDir returns the directory to which CopyData copies the WAL.
func CopiedWALDir(h Host, tag string) string {
	if h.Restorer().copiesWAL() {
		return path.Join(h.RunDir(tag), "salvage", "wal")
	}
	return path.Join(h.RunDir(tag), "salvage", "data", "member", "wal")
}

// LogEnd prints the tail of the member's WAL or, if tag is set, of the copy that CopyData made. ParseLogEnd parses the
// output. If the tail is inconclusive, set whole to get the entire last file, up to 64 MB before compression. The WAL
// holds Kubernetes objects, including secrets, so the command is quiet: it appears in no transcript or journal, and its
// output is not stored.
func (h Restorer) LogEnd(tag string, whole bool) (remote.Command, error) {
	dir, most, timeout, output := h.Facts.WAL.Actual(), logTail, ProbeTimeout, 4*logTail
	if tag != "" {
		dir = CopiedWALDir(h.Host, tag)
	}
	if whole {
		most, timeout, output = 0, BulkTimeout, 2*MaxLogFile
	}
	c := script.Command("log-end.sh", remote.Read, timeout, msg.M("command.log-end", "path", dir), LogMark, dir, strconv.Itoa(most))
	c.Quiet, c.MaxOutput = true, output
	return c, script.CheckPath(dir)
}

// logTail is the default size of the WAL tail. It covers many records: few Kubernetes objects exceed tens of KiB.
const logTail = 256 << 10

// MarkLog writes a record after the last intact one in the WAL that CopyData copied. file, offset and record come from
// LogEnd, or are slots.
func (h Restorer) MarkLog(tag, file, offset, record string) (remote.Command, error) {
	c := script.Command("mark-log.sh", remote.Change, BulkTimeout, msg.M("command.mark-log"),
		path.Join(h.RunDir(tag), "salvage"), file, offset, record)
	return c, script.CheckTag(tag)
}

// SalvageSnapshot starts etcd with --force-new-cluster on the copy that CopyData made, out of reach of the node's other
// users, saves a snapshot to file, stops etcd and verifies that it has exited. The copy cannot be reused afterwards.
// limit is the timeout for all of this.
func (h Restorer) SalvageSnapshot(tag, file string, limit time.Duration) (remote.Command, error) {
	return h.buildSalvageCommand("salvage.sh", tag, file, limit)
}

// SalvageDatabase is like SalvageSnapshot for data with authentication enabled. It needs no etcd user: the snapshot is
// made from the database file, after etcd has applied its WAL and stopped.
func (h Restorer) SalvageDatabase(tag, file string, limit time.Duration) (remote.Command, error) {
	return h.buildSalvageCommand("salvage-auth.sh", tag, file, limit)
}

func (h Restorer) buildSalvageCommand(scriptName, tag, file string, limit time.Duration) (remote.Command, error) {
	etcd, err := h.Tool("etcd")
	etcdctl, missing := h.Tool("etcdctl")
	err = cmp.Or(err, missing)
	name := h.Facts.Env.Name()
	if name == "" {
		name = "default"
	}
	c := script.Command(scriptName, remote.Change, limit,
		msg.M("command.salvage", "path", file),
		path.Join(h.RunDir(tag), "salvage"), file, etcd, etcdctl, name, strconv.Itoa(int(limit/time.Second)-15))
	if limit < 30*time.Second {
		err = errors.New("less than 30 seconds is not enough")
	}
	return detach(c), cmp.Or(err, script.CheckPath(file), script.CheckTag(tag), validateMemberName(name))
}
