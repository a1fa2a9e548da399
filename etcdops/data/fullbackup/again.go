package fullbackup

import (
	"context"
	"path/filepath"
	"slices"

	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// Relocate returns the rebuild with its archives read again in a directory. It reports whether that has an archive with
// the same content for every target.
func (r Rebuild) Relocate(dir string, roots ...string) (Rebuild, bool) {
	b, err := Read(filepath.Join(dir, filepath.Base(r.Backup.Snapshot)), roots...)
	if err != nil || len(r.Targets) == 0 || !b.FindProblem().Zero() {
		return r, false
	}
	r.Backup, r.Targets = b, slices.Clone(r.Targets)
	for i, t := range r.Targets {
		at := slices.IndexFunc(b.Nodes, func(n Node) bool { return n.BundleSHA256 == t.From.BundleSHA256 })
		if at < 0 {
			return r, false
		}
		r.Targets[i].From = b.Nodes[at]
	}
	return r, true
}

// SurveyAgain matches the archives with the targets among the nodes once more, and surveys them. It changes nothing.
func (r Rebuild) SurveyAgain(ctx context.Context, conns collect.Conns, nodes []nodeops.NodeFacts) ([]Target, error) {
	return surveyTargets(ctx, conns, r.Backup, slices.DeleteFunc(slices.Clone(nodes), func(n nodeops.NodeFacts) bool {
		return !n.Reachable || !slices.Contains(r.Nodes(), n.Node)
	}))
}

// Update returns the rebuild with the archive and the survey that each of some targets has now, except for what a run
// changes in a survey. Every text in that is a path or an image of the archive, or was just reported by the node.
func (r Rebuild) Update(now []Target) Rebuild {
	r.Targets = slices.Clone(r.Targets)
	for _, t := range now {
		if at := slices.Index(r.Nodes(), t.Node); at >= 0 {
			t.Survey = t.rewindSurvey(r.Targets[at].Survey)
			r.Targets[at] = t
		}
	}
	return r
}

// rewindSurvey returns the target's survey as it was before the run.
func (t Target) rewindSurvey(was Survey) Survey {
	s := t.Survey
	s.KubeletEnabled, s.KubeletActive = was.KubeletEnabled, was.KubeletActive
	s.MissingImages = slices.DeleteFunc(t.From.listImages(), func(image string) bool { return !slices.Contains(was.MissingImages, image) })
	if was.Etcdutl == "" { // It came with the image.
		s.Etcdutl, s.EtcdutlVersion = "", ""
	}
	s.Data, s.WAL = rewindDir(s.Data, was.Data), rewindDir(s.WAL, was.WAL)
	return s
}

func rewindDir(now, was nodeops.DirFacts) nodeops.DirFacts {
	now.Exists, now.Empty = was.Exists, was.Empty
	if !was.Exists { // Links above it were not resolved.
		now.Real = ""
	}
	return now
}
