package screens

import (
	"context"
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/theme"
)

// What crosses from the commands of this file to the wizard.
type (
	logOpened struct {
		view *overlay.Log
		stop context.CancelFunc
	}
	logGrew struct {
		view  *overlay.Log
		lines []string
	}
	logEnded struct {
		view *overlay.Log
		err  error
	}
	tablesSeen struct {
		to   *tables
		text string
		err  error
	}
	shellReady struct {
		node  string
		shell backend.Shell
		err   error
	}
	shellLeft struct {
		node string
		err  error
	}
)

// nodeKeys are what can be looked at on a node from the screens that show nodes. The shell of a lab's node is one of the
// machine that has the lab, and not for those who come to a trainer.
func (s *Wizard) nodeKeys() keys.Map {
	m := keys.Map{{Action: keys.Log, Help: "ui.key.log"}, {Action: keys.Tables, Help: "ui.key.tables"}}
	if s.Seat == nil {
		m = slices.Insert(m, 1, keys.Binding{Action: keys.Shell, Help: "ui.key.shell"})
	}
	return m
}

// lookAt does an action of nodeKeys.
func (s *Wizard) lookAt(a keys.Action, node string) tea.Cmd {
	if node == "" {
		return nil // a member of which no node is known
	}
	switch a {
	case keys.Log:
		return s.FollowLog(node)
	case keys.Tables:
		return s.showTables(node)
	case keys.Shell:
		return s.Do(func(ctx context.Context) tea.Msg {
			shell, err := s.Back.Shell(ctx, node)
			return shellReady{node: node, shell: shell, err: err}
		})
	}
	return nil
}

// FollowLog opens the log of a node and follows it until the view is closed.
func (s *Wizard) FollowLog(node string) tea.Cmd {
	view := overlay.NewLog(s.Kit, node)
	s.Open(view)
	return s.Do(func(ctx context.Context) tea.Msg {
		ctx, stop := context.WithCancel(ctx)
		defer stop()
		s.Send(logOpened{view: view, stop: stop})
		err := s.Back.FollowLog(ctx, node, func(lines []string) { s.Send(logGrew{view: view, lines: lines}) })
		return logEnded{view: view, err: err}
	})
}

// tables are what etcdctl printed, once it has.
type tables struct {
	text string
	err  error
}

// showTables asks etcdctl on a node and shows its answer as it is.
func (s *Wizard) showTables(node string) tea.Cmd {
	t := &tables{}
	v := overlay.NewViewer(s.Kit, msg.M("ui.tables.title", "node", node), func(w int) []string {
		switch {
		case t.err != nil:
			return s.paint().Paragraph(theme.Bad, errText(t.err), w, 10)
		case t.text == "":
			return s.paint().Paragraph(theme.Dim, msg.M("ui.tables.asking"), w, 1)
		}
		return strings.Split(t.text, "\n")
	})
	v.Wide = true
	s.Open(v)
	return s.Do(func(ctx context.Context) tea.Msg {
		printed, err := s.Back.Tables(ctx, node)
		return tablesSeen{to: t, text: printed, err: err}
	})
}

// handleNode takes the messages of what was opened on a node.
func (s *Wizard) handleNode(m tea.Msg) tea.Cmd {
	switch m := m.(type) {
	case logOpened:
		m.view.Follows(m.stop)
	case logGrew:
		m.view.Append(m.lines)
	case logEnded:
		m.view.Ended(msg.M("ui.log.ended"))
		if m.err != nil {
			m.view.Ended(errText(m.err))
		}
	case tablesSeen:
		lines := strings.Split(strings.TrimRight(m.text, "\n"), "\n")
		for i, l := range lines {
			lines[i] = text.Clean(l)
		}
		m.to.text, m.to.err = strings.Join(lines, "\n"), m.err
	case shellReady:
		if m.err != nil {
			s.Flash.Show(msg.M("ui.shell.failed", "node", m.node, "error", m.err.Error()))
			return nil
		}
		return tea.Exec(m.shell, func(err error) tea.Msg { return shellLeft{node: m.node, err: err} })
	case shellLeft:
		if m.err != nil {
			s.Flash.Show(msg.M("ui.shell.failed", "node", m.node, "error", m.err.Error()))
		}
	}
	return nil
}
