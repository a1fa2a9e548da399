package backup

import (
	"context"
	"os"
	"slices"

	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/fullbackup"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text/nodepath"
	"github.com/novatui/novatui/workflows/planning"
)

// ChooseSnapshots is Session.ChooseSnapshots for a command line: it also takes streams, and says which file a name
// was taken for where that is not obvious.
func (c Client) ChooseSnapshots(ctx context.Context, s *session.Session, given []planning.SnapshotRef) ([]planning.SnapshotRef, error) {
	refs := slices.Clone(given)
	for i, ref := range refs {
		if ref.Node != etcdops.LocalNode && ref.Node != "" {
			continue
		}
		path, err := c.keepStream(ctx, s, ref.Path)
		if err != nil {
			return nil, err
		}
		if path != "" {
			refs[i] = planning.SnapshotRef{Node: etcdops.LocalNode, Path: path}
		}
	}
	chosen, err := s.ChooseSnapshots(ctx, refs)
	for i, ref := range chosen {
		if _, statErr := os.Stat(ref.Path); ref.Node == "" && statErr == nil {
			c.Console.PrintWrapped(c.Console.T("local.also-here", "path", ref.Path, "name", nodepath.Join(etcdops.LocalNode, ref.Path)))
		} else if ref != refs[i] {
			c.Console.PrintWrapped(c.Console.T("local.chosen", "path", ref.Path))
		}
	}
	return chosen, err
}

// ChooseSources is ChooseSnapshots for a request. A rebuild needs the nodes' archives, so there a directory stands for its
// newest full backup.
func (c Client) ChooseSources(ctx context.Context, s *session.Session, r planning.Request) ([]planning.SnapshotRef, error) {
	if r.Procedure != nodeops.ProcedureRebuild || len(r.Snapshots) != 1 || !isDirectory(r.Snapshots[0].Path) {
		return c.ChooseSnapshots(ctx, s, r.Snapshots)
	}
	chosen, err := s.ChooseSnapshots(ctx, r.Snapshots)
	if err != nil {
		return nil, err
	}
	newest := chosen[0].Path
	full := fullbackup.FindNewestBeside(newest)
	if full == "" || len(fullbackup.ListArchives(newest)) > 0 {
		c.Console.PrintWrapped(c.Console.T("local.chosen", "path", newest))
		return chosen, nil
	}
	c.Console.PrintWrapped(c.Console.T("archive.rebuild.older", "path", full, "newest", newest))
	return s.ChooseSnapshots(ctx, []planning.SnapshotRef{{Node: etcdops.LocalNode, Path: full}})
}

func isDirectory(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

// keepStream hands the session a valid snapshot that arrives through standard input or a pipe, because apply and resume
// read it again. It returns "" for the name of a file.
func (c Client) keepStream(ctx context.Context, s *session.Session, name string) (string, error) {
	file, remove, err := c.spoolStream(ctx, name, s.Dirs.Saved(), "stream")
	if err != nil || file.Name == "" {
		return "", err
	}
	defer remove()
	x, err := c.VerifyLocal(ctx, file)
	if err != nil {
		return "", err
	}
	kept, err := s.Intermediates.HoldStream(x.File(), x.SHA256)
	if err != nil {
		return "", err
	}
	c.Console.PrintWrapped(c.Console.T("local.kept", "path", kept))
	if x.Member != "" {
		kept += "#" + x.Member
	}
	return kept, nil
}
