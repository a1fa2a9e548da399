package walarchive

import (
	"cmp"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/fullbackup"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/remote"
)

// Machine is what the operator's machine has saved of a cluster.
type Machine struct {
	// Name is as in Options.
	Name  string
	Saved []etcdops.SavedSnapshot
	// IsNode means that the machine is one of the nodes, so its disks may be lost with theirs.
	IsNode bool
	// FindRehearsal, if set, returns the last one of a Kubernetes cluster's backups in a directory.
	FindRehearsal func(dir, uid string) etcdops.Rehearsal
}

// backup is a snapshot, or the end of an archive.
type backup struct {
	source etcdops.LossSource
	at     time.Time
	// data is zero for a file that was only listed.
	data    position
	offNode bool
	// dir has a snapshot.
	dir string
}

// isKnownToPrecede reports whether its content is known, and older than a time.
func (b backup) isKnownToPrecede(t time.Time) bool { return b.data.Index > 0 && b.at.Before(t) }

// localBackups is what is in the directories that snapshots were saved to.
type localBackups struct {
	snapshots []etcdops.Copy
	// histories are those with a snapshot beside them, the last copied first.
	histories []historyDir
	// withoutFiles are the directories that have no archive of a node's files.
	withoutFiles []string
}

func readLocalBackups(saved []etcdops.SavedSnapshot) (local localBackups) {
	for _, s := range saved {
		if info, err := os.Stat(s.Snapshot.File()); err == nil && info.Size() == s.Snapshot.SizeBytes {
			saved := etcdops.Copy{Copy: s.Snapshot}
			if info.ModTime().Equal(s.Snapshot.Modified) { // Databases often have the same size.
				saved.CurrentAt = s.CurrentAt
			}
			local.snapshots = append(local.snapshots, saved)
		}
		dir := filepath.Dir(s.Snapshot.File())
		if archives, _ := fs.Glob(os.DirFS(dir), fullbackup.ArchivePrefix+"*"); len(archives) == 0 {
			local.withoutFiles = append(local.withoutFiles, dir)
		}
		histories, _ := readArchives(dir) // What cannot be read does not count.
		if len(histories) == 0 {
			continue
		}
		files, _ := listSnapshotFiles(dir)
		for _, h := range histories {
			if len(files) > 0 && h.beginsBefore(files[0].ModTime()) {
				local.histories = append(local.histories, h)
			}
		}
	}
	slices.SortStableFunc(local.histories, func(a, b historyDir) int { return b.CopiedAt.Compare(a.CopiedAt) })
	return local
}

// EstimateLoss returns what a disaster would lose of a cluster that has a quorum. It reads no snapshot and no WAL.
func EstimateLoss(f etcdops.Facts, m Machine) etcdops.PotentialLoss {
	member := findMostAdvanced(f)
	local := etcddb.ReadLocal(shareTimeout, func() localBackups { return readLocalBackups(m.Saved) })
	backups, now := listBackups(f, member, local, !m.IsNode), locateMember(member)
	loss := etcdops.PotentialLoss{
		DatabasesLost: estimateByAge(f, now, backups),
		DisksLost:     estimateByAge(f, now, slices.DeleteFunc(slices.Clone(backups), func(b backup) bool { return !b.offNode })),
	}
	for _, s := range local.snapshots {
		if s.Kubernetes.UID == member.Kubernetes.UID {
			loss.Saved = append(loss.Saved, s.Copy)
		}
	}
	isReached := func(b backup) bool {
		// An archive that runs may be ahead of what the member reported.
		isRunning := b.source == etcdops.LossSourceArchive && f.CollectedAt.Sub(b.at) <= stoppedAfter
		return b.data.Index > 0 && (isRunning || b.data.mayPrecede(now)) && f.WALSpans(etcddb.Copy{Applied: b.data.Index})
	}
	isWALKnown := slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool { return n.WAL.FirstEntry > 0 })
	switch {
	case f.Platform().Traits().Operated || !isWALKnown || now.Index == 0:
	case slices.ContainsFunc(backups, isReached):
		loss.DatabasesLost = etcdops.LossEstimate{Source: etcdops.LossSourceWAL, Seconds: new(int64)}
	case slices.ContainsFunc(f.Nodes, beginsAtRestore): // It continues the copy of the restore's source on the nodes.
	case len(backups) > 0 && backups[0].isKnownToPrecede(f.CollectedAt):
		loss.Warnings = append(loss.Warnings, msg.M("archive.unreached", "time", msg.Stamp(backups[0].at)))
	}
	if warning := findStopped(f, m.Name, member.ClusterID, local.histories); !warning.Zero() {
		loss.Warnings = append(loss.Warnings, warning)
	}
	return m.describeNewest(f, loss, backups, local)
}

// describeNewest adds what is known of the newest snapshot that would survive the nodes.
func (m Machine) describeNewest(f etcdops.Facts, loss etcdops.PotentialLoss, backups []backup, local localBackups) etcdops.PotentialLoss {
	newest, found := lists.Find(backups, func(b backup) bool { return b.offNode && b.source == etcdops.LossSourceSnapshot })
	if !found {
		return loss
	}
	loss.BackedUp, loss.Dir = newest.at.UTC(), newest.dir
	loss.IsPartial = slices.Contains(local.withoutFiles, newest.dir) && !f.Platform().Traits().Operated
	if m.FindRehearsal == nil {
		return loss
	}
	return loss.WithRehearsal(m.FindRehearsal(loss.Dir, findMostAdvanced(f).Kubernetes.UID))
}

func findMostAdvanced(f etcdops.Facts) (member nodeops.EndpointFacts) {
	for _, n := range f.Nodes {
		if n.Endpoint.Healthy && n.Endpoint.Applied >= member.Applied {
			member = n.Endpoint
		}
	}
	return member
}

// beginsAtRestore reports whether a node has the whole WAL of a cluster that novatui has restored.
func beginsAtRestore(n nodeops.NodeFacts) bool {
	_, tag := n.Env.Founded()
	return tag != "" && n.WAL.FirstEntry == 1
}

// listBackups returns the backups of the Kubernetes that a member serves, newest first.
func listBackups(f etcdops.Facts, member nodeops.EndpointFacts, local localBackups, offNode bool) (all []backup) {
	add := func(b backup) {
		if uid := member.Kubernetes.UID; uid == "" || b.data.Index == 0 || b.data.Kubernetes == uid {
			all = append(all, b)
		}
	}
	for _, s := range f.Snapshots() {
		if !s.Usable() || !s.Trusted() || s.Kind != "" && s.Kind != etcddb.Snapshot {
			continue
		}
		b := backup{source: etcdops.LossSourceSnapshot, at: s.Time(), offNode: offNode && s.Node == etcdops.LocalNode, dir: filepath.Dir(s.File())}
		if i := slices.IndexFunc(f.Copies.List, func(c etcdops.Copy) bool { return c.Node == s.Node && c.Path == s.Path }); i >= 0 {
			b.data = locateSnapshot(f.Copies.List[i].Copy)
		}
		add(b)
	}
	for _, s := range local.snapshots {
		add(backup{etcdops.LossSourceSnapshot, cmp.Or(s.DateWrites(), s.Moment()), locateSnapshot(s.Copy), offNode, filepath.Dir(s.File())})
	}
	for _, h := range local.histories {
		if h.ClusterID == member.ClusterID && h.Base.mayPrecede(locateMember(member)) {
			all = append(all, backup{etcdops.LossSourceArchive, h.CopiedAt, position{h.Base.Kubernetes, h.LastIndex, member.Revision}, offNode, ""})
		}
	}
	slices.SortStableFunc(all, func(a, b backup) int { return b.at.Compare(a.at) })
	return all
}

func estimateByAge(f etcdops.Facts, now position, backups []backup) etcdops.LossEstimate {
	if len(backups) == 0 {
		return etcdops.LossEstimate{Source: etcdops.LossSourceUnknown}
	}
	isCurrent := func(b backup) bool {
		return b.source == etcdops.LossSourceSnapshot && b.data.Index > 0 && b.data.Revision == now.Revision && b.data.mayPrecede(now)
	}
	age := max(0, f.CollectedAt.Sub(backups[0].at))
	estimate := etcdops.LossEstimate{Source: backups[0].source, Seconds: new(int64(age/time.Second) + 1)}
	if estimate.Source == etcdops.LossSourceSnapshot && slices.ContainsFunc(backups, isCurrent) {
		estimate.Revision = now.Revision
	}
	return estimate
}

// findStopped returns a warning if the cluster has archives, and none of them is being written.
func findStopped(f etcdops.Facts, name, clusterID string, histories []historyDir) msg.Msg {
	i := slices.IndexFunc(histories, func(h historyDir) bool {
		return h.ClusterID == clusterID || filepath.Base(h.locateRoot()) == rootPrefix+name
	})
	if i < 0 || f.CollectedAt.Sub(histories[i].CopiedAt) <= stoppedAfter {
		return msg.Msg{}
	}
	return msg.M("archive.stopped", "time", msg.Stamp(histories[i].CopiedAt), "dir", remote.Quote(filepath.Dir(histories[i].locateRoot())))
}
