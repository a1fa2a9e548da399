package main

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/novatui/novatui/app/practice/drill"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote/inventory"
	"github.com/novatui/novatui/remote/ssh"
	"github.com/novatui/novatui/workflows/engine"
)

// connector makes the sessions of an invocation.
type connector struct {
	term   *terminal
	finder *clusterFinder
	login  *etcdLogin
	debug  *debugLog
}

// purpose is what a command opens its cluster for.
type purpose int

const (
	toChange purpose = iota
	// toRead changes nothing on any node.
	toRead
	// toRebuild offers to replace changed host keys before the first probe.
	toRebuild
)

// open reads the inventory and makes a session that asks its questions on the terminal. Connections are made when
// they are first needed: at once only where nodes may be missing that nobody named.
func (c *connector) open(ctx context.Context, why purpose) (*session.Session, error) {
	if err := ctx.Err(); err != nil {
		return nil, fmt.Errorf("opening the session: %w", err)
	}
	cluster, err := c.finder.inventory(ctx)
	if err != nil {
		return nil, err
	}
	s := c.newSession(cluster, nil)
	if onTerminal(c.term.stderr) {
		var printed sync.Map // A repair diagnoses several times.
		s.Waits = func(reason msg.Msg) {
			if _, again := printed.LoadOrStore(reason.ID, true); !again {
				c.term.printf("%s", c.term.msgs().S(reason))
			}
		}
	}
	if why == toRebuild {
		err = s.ReplaceHostKeys(ctx)
	}
	if err == nil {
		err = completeCluster(ctx, c.term, s, why == toRead)
	}
	if err != nil {
		s.Close()
		return nil, err
	}
	return s, nil
}

// openIfAny opens the cluster for a command on local files, which works without one too.
func (c *connector) openIfAny(ctx context.Context) (*session.Session, error) {
	s, err := c.open(ctx, toRead)
	if errors.Is(err, inventory.ErrNotFound) && c.finder.origin.ClusterFile == "" {
		return nil, nil
	}
	return s, err
}

// openFor opens the session of the cluster that a run belongs to, where one is named.
func (c *connector) openFor(ctx context.Context, args []string) (s *session.Session, named string, err error) {
	if len(args) == 1 {
		named = args[0]
		if err := c.finder.leadTo(named); err != nil {
			return nil, named, err
		}
	}
	s, err = c.open(ctx, toChange)
	return s, named, err
}

// newSession returns a session that asks on the terminal. With a training, it is the trainee's.
func (c *connector) newSession(cluster inventory.Cluster, training *drill.Training) *session.Session {
	return c.sessionWith(cluster, training, ssh.Options{Asker: &terminalAsker{term: c.term}, Warn: c.term.warn})
}

func (c *connector) sessionWith(cluster inventory.Cluster, training *drill.Training, o ssh.Options) *session.Session {
	o.SSHBinary = c.term.env.get("NOVATUI_SSH")
	return session.New(cluster, session.Options{
		SSH: o, Dirs: c.term.env.stateDir(), Led: *c.finder.origin, Whole: c.finder.whole, Joined: func(nodes string) { c.finder.origin.Nodes = nodes },
		PassOver: training.HiddenTag(), FullBackups: training.BackupDir(), Etcd: c.login.credentials(c.term),
		Words: c.term.msgs, Version: currentVersion().Version, Log: c.debug.logger(),
		OnEvent: func(e engine.Event) {
			if onEvent != nil {
				onEvent(e)
			}
			training.InjectLateFaults(e, func(err error) { c.term.printParagraph("novatui: " + err.Error()) })
		},
	})
}

// drills has the console of this moment: ask for it after the cluster file was read.
func (c *connector) drills() drill.Driver {
	return drill.Driver{Runner: c.term.runner(), NewSession: c.newSession}
}
