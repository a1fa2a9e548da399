package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/app/readiness"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/app/session/runner"
	"github.com/novatui/novatui/app/session/trust"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/inventory"
	"github.com/novatui/novatui/remote/ssh"
	"github.com/novatui/novatui/ui"
	"github.com/novatui/novatui/workflows/engine"
)

const (
	// glancesAtOnce is how many clusters are looked at together. A rota's clusters fit, so that a dead one delays no other.
	glancesAtOnce = 64
	// glanceTime bounds one such look.
	glanceTime = time.Minute
)

// clusterList is the clusters of several cluster files, of which none was chosen:
// backend.Clusters over real connections.
type clusterList struct {
	sessions *connector
	files    []string
	clusters []inventory.Cluster
	problems []string
	slots    chan struct{} // taken by looks that go on
}

var _ backend.Clusters = (*clusterList)(nil)

func newClusterList(term *terminal, sessions *connector, files []string) *clusterList {
	l := &clusterList{sessions: sessions, files: files, slots: make(chan struct{}, glancesAtOnce)}
	for _, file := range files {
		c, _, err := inventory.Load(file) // its warnings are said when it is opened
		problem := ""
		if err != nil {
			// The whole path stands below, once.
			problem = strings.ReplaceAll(fileProblems(term, err).Error(), file, filepath.Base(file))
		}
		inventory.MarkLocal(c.Nodes, session.IsHere)
		l.clusters, l.problems = append(l.clusters, c), append(l.problems, problem)
	}
	return l
}

// Entries implements backend.Clusters.
func (l *clusterList) Entries() []backend.Entry {
	entries := make([]backend.Entry, len(l.files))
	for i, c := range l.clusters {
		entries[i] = backend.Entry{ClusterInfo: session.InfoOf(c), File: l.files[i], Problem: l.problems[i]}
	}
	return entries
}

// name returns that of a cluster, or of its file if that is invalid or another has the same.
func (l *clusterList) name(i int) string {
	isNamesake := func(c inventory.Cluster) bool { return c.Name == l.clusters[i].Name }
	if l.problems[i] != "" || slices.ContainsFunc(slices.Concat(l.clusters[:i], l.clusters[i+1:]), isNamesake) {
		return filepath.Base(l.files[i])
	}
	return l.clusters[i].Name
}

// Look implements backend.Clusters.
func (l *clusterList) Look(ctx context.Context, i int) backend.Glance { return l.look(ctx, i, false) }

// look declines whatever a login would ask. With records, it writes the record of the nodes that work.
func (l *clusterList) look(ctx context.Context, i int, records bool) (g backend.Glance) {
	defer func() {
		g.Cluster, g.Environment, g.Origin = l.name(i), l.clusters[i].Environment, engine.Origin{ClusterFile: l.files[i]}
	}()
	fail := func(why msg.Msg) backend.Glance {
		return backend.Glance{Summary: readiness.NewUnchecked(l.name(i), why, time.Now())}
	}
	if l.problems[i] != "" {
		return fail(msg.M("clusters.bad-file"))
	}
	select {
	case l.slots <- struct{}{}:
		defer func() { <-l.slots }()
	case <-ctx.Done():
		return fail(msg.M("usage.interrupted"))
	}
	ctx, cancel := context.WithTimeout(ctx, glanceTime)
	defer cancel()
	if _, here := trust.FindLocalNode(ctx, l.clusters[i]); here {
		theirs := l.clusters[i].Stranger
		return fail(msg.M("trust.not-looked", "owner", theirs.Owner, "mode", theirs.Mode != 0))
	}
	var asker decliner
	s := l.sessions.sessionWith(l.clusters[i], nil, ssh.Options{Asker: &asker, Undisturbed: true})
	defer s.Close()
	f, v, err := s.Inspect(ctx)
	switch {
	case err != nil:
		return fail(msg.M("clusters.late", "seconds", int(glanceTime.Seconds())))
	case v.State == etcdops.ClusterUnknown && (asker.asked.Load() || slices.ContainsFunc(f.Nodes, wantsLogin)):
		g = fail(msg.M("clusters.login"))
		g.Login = true
		return g
	case !slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool { return n.Reachable }):
		return fail(msg.M("clusters.unreachable"))
	case records:
		s.RecordBaseline(ctx, f, v)
	}
	v, _ = s.Advise(f, v)
	_, runs := s.Runs().Unfinished(ctx, f)
	return backend.Glance{Summary: readiness.Summarize(f, v, runs)}
}

// wantsLogin reports whether a node answers and let nobody in who could not be asked.
func wantsLogin(n nodeops.NodeFacts) bool {
	return n.ErrorKind == remote.FailureAuth || n.ErrorKind == remote.FailureHostKeyUnknown
}

// decliner answers no question, and remembers that there was one.
type decliner struct{ asked atomic.Bool }

// Ask implements remote.Asker.
func (d *decliner) Ask(_ context.Context, q remote.Question) (string, error) {
	d.asked.Store(true)
	return "", fmt.Errorf("%w: prompts are disabled while listing clusters (%s)", remote.ErrDeclined, q.Host)
}

// fromList lets the operator choose one of several cluster files, and opens the wizard on it;
// from its first screen he can come back.
func (w *wizard) fromList(ctx context.Context, files []string) error {
	language, list, i := w.term.fileLanguage, newClusterList(w.term, w.sessions, files), -1
	for {
		w.term.msgs() // it is made once, before several looks need it
		var err error
		i, err = ui.Choose(ctx, list, i, w.term.screen())
		if err != nil && runner.InterruptedBy(ctx) == "" {
			return fmt.Errorf("listing clusters: %w", err)
		}
		if err != nil || i < 0 {
			return err
		}
		w.finder.origin.ClusterFile = files[i]
		cluster, err := w.finder.inventory(ctx)
		if err == nil {
			err = w.openWizard(ctx, cluster, nil, true)
		}
		if !errors.Is(err, ui.ErrBack) && !errors.Is(err, errNotTrusted) {
			return err
		}
		w.finder.origin.ClusterFile, w.finder.origin.Nodes = "", ""
		w.term.setFileLanguage(language)
	}
}
