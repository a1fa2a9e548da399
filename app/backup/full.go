package backup

import (
	"os"

	"github.com/novatui/novatui/app/output/clierr"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/fullbackup"
	"github.com/novatui/novatui/internal/text/untrusted"
	"github.com/novatui/novatui/remote"
)

// explainUnreadable returns the error for a source that cannot be inspected. For the directory of a full backup it
// names the snapshot to use.
func explainUnreadable(from session.Source, err error) error {
	if file, isLocal := from.(session.File); isLocal {
		if newest := fullbackup.FindNewest(file.Path, ""); newest != "" {
			return clierr.Usage(msg.M("rebuild.verify.dir", "path", file.Path), msg.M("rebuild.verify.rehearse", "snapshot", remote.Quote(newest)))
		}
	}
	return clierr.BadFile(err, msg.Msg{})
}

// mayRescue reports whether a file on this machine has a corrupt database, of which snapshot recover may read a part.
func mayRescue(x etcddb.Inspection) bool {
	info, err := os.Stat(x.Path)
	return x.HasCorruptDatabase() && x.Node == "" && err == nil && info.Mode().IsRegular() && !fullbackup.IsArchive(x.Path)
}

// explainProblem returns why nobody should restore from a file. The archive of a node is not meant to have a database.
func explainProblem(x etcddb.Inspection) msg.Msg {
	if mayRescue(x) {
		return msg.M("backup.next.rescue", "why", x.Explain(), "file", untrusted.Quote(x.Path))
	}
	if x.Problem != etcddb.ProblemNone || !fullbackup.IsArchive(x.Path) {
		return x.Explain()
	}
	if snapshot := fullbackup.FindSnapshotOf(x.Path); snapshot != "" {
		return msg.M("rebuild.verify.archive", "path", x.Path, "advice", msg.M("rebuild.verify.rehearse", "snapshot", remote.Quote(snapshot)))
	}
	return msg.M("rebuild.verify.archive", "path", x.Path, "advice", msg.M("rebuild.verify.no-snapshot"))
}
