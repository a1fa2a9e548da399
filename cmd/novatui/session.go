package main

import (
	"context"
	"fmt"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/cmd/novatui/internal/output"
	"github.com/novatui/novatui/inventory"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/ssh"
	"github.com/novatui/novatui/session"
	"github.com/novatui/novatui/workflows/engine"
)

// openSession reads the inventory and makes a session that asks its questions
// on the terminal. Connections are made when they are first needed: at once only where
// nodes may be missing that nobody named.
func (p *program) openSession(ctx context.Context) (*session.Session, error) {
	return p.openSessionAfter(ctx, func(*session.Session, context.Context) error { return nil })
}

// openSessionAfter is openSession with something to do before the first probe.
func (p *program) openSessionAfter(ctx context.Context, first func(*session.Session, context.Context) error) (*session.Session, error) {
	if err := ctx.Err(); err != nil {
		return nil, fmt.Errorf("opening the session: %w", err)
	}
	cluster, err := p.inventory(ctx)
	if err != nil {
		return nil, err
	}
	s := p.newSession(cluster, &terminalAsker{p: p}, p.warn)
	if onTerminal(p.stderr) {
		s.Waits = func(why msg.Msg) { p.say("%s", p.msgs().S(why)) }
	}
	if err = first(s, ctx); err == nil {
		err = p.complete(ctx, s)
	}
	if err != nil {
		s.Close()
		return nil, err
	}
	return s, nil
}

// warn says on the terminal what the transport has to say of a node.
func (p *program) warn(node string, text msg.Msg) { p.say("%s: %s", node, p.msgs().S(text)) }

func (p *program) newSession(cluster inventory.Cluster, asker remote.Asker, warn func(node string, text msg.Msg)) *session.Session {
	return p.sessionWith(cluster, ssh.Options{Asker: asker, Warn: warn})
}

func (p *program) sessionWith(cluster inventory.Cluster, o ssh.Options) *session.Session {
	o.SSHBinary = p.getenv("NOVATUI_SSH")
	training := p.training
	return session.New(cluster, session.Options{
		SSH: o, Dirs: p.stateDir(), Led: p.ledBy(), Whole: p.whole, Joined: func(nodes string) { p.flags.nodes = nodes },
		PassOver: training.HiddenTag(), FullBackups: training.BackupDir(), Etcd: p.etcdCredentials(),
		Words: p.msgs, Version: currentVersion().Version, Log: p.logger(),
		OnEvent: func(e engine.Event) {
			if onEvent != nil {
				onEvent(e)
			}
			training.InjectLateFaults(e, func(err error) { p.say("%s", output.WrapSentence("novatui: "+err.Error(), "")) })
		},
	})
}
