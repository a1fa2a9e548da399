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
)

const (
	// glancesAtOnce is how many clusters of the list are looked at together.
	glancesAtOnce = 3
	// glanceTime bounds one such look.
	glanceTime = 25 * time.Second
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

// Look implements backend.Clusters. Whatever a login would ask is declined.
func (l *clusterList) Look(ctx context.Context, i int) backend.Glance {
	select {
	case l.slots <- struct{}{}:
		defer func() { <-l.slots }()
	case <-ctx.Done():
		return backend.Glance{State: etcdops.ClusterUnknown}
	}
	ctx, cancel := context.WithTimeout(ctx, glanceTime)
	defer cancel()
	if _, here := trust.FindLocalNode(ctx, l.clusters[i]); here {
		theirs := l.clusters[i].Stranger
		return backend.Glance{State: etcdops.ClusterUnknown, Said: msg.M("trust.not-looked", "owner", theirs.Owner, "mode", theirs.Mode != 0)}
	}
	var asker decliner
	s := l.sessions.sessionWith(l.clusters[i], nil, ssh.Options{Asker: &asker, Undisturbed: true})
	defer s.Close()
	f, v, err := s.Diagnose(ctx)
	if err != nil {
		return backend.Glance{State: etcdops.ClusterUnknown, Said: msg.M("clusters.late", "seconds", int(glanceTime.Seconds()))}
	}
	g := backend.Glance{State: v.State, Said: v.Headline}
	g.Login = v.State == etcdops.ClusterUnknown && (asker.asked.Load() || slices.ContainsFunc(f.Nodes, wantsLogin))
	return g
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
