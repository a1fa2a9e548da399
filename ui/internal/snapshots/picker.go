package snapshots

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/app/backend/snapshotview"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/keys"
	"github.com/novatui/novatui/ui/overlay"
	"github.com/novatui/novatui/ui/screens"
	"github.com/novatui/novatui/workflows"
)

// picker chooses a backup on this machine, and plans a restore from it. The path is always being typed: its directory
// is listed, and its last element filters the list.
//
// The file picker of Bubbles does not fit: it takes no typed path, prints names unescaped, and reads the disk in View,
// where a share that does not respond would freeze the wizard.
type picker struct {
	s       *screens.Wizard
	files   snapshotview.Files
	request backend.PlanRequest // without its snapshot
	path    overlay.Editor

	dir     string // that entries and listErr are about, as it was typed
	entries []snapshotview.Entry
	listErr error
	at      int // in listRows
	page    int // rows in the last view

	listJob, planJob *job
	planErr          error
}

// NewPicker returns the screen. It needs Services.Files.
func NewPicker(s *screens.Wizard, rebuild bool) screens.Screen {
	p := &picker{s: s, files: s.Back.Files, request: backend.PlanRequest{Procedure: nodeops.ProcedureRestore}}
	if rebuild {
		p.request.Procedure = nodeops.ProcedureRebuild
	}
	if at := slices.IndexFunc(s.Assessed, func(a workflows.Assessed) bool { return a.Procedure == p.request.Procedure }); at >= 0 {
		p.request.Gone = s.Assessed[at].Gone
	}
	if dir, err := os.Getwd(); err == nil {
		p.path.Set(withSlash(dir))
	}
	return p
}

func withSlash(dir string) string { return strings.TrimSuffix(dir, "/") + "/" }

// expandHome replaces ~ as a shell would.
func expandHome(path string) string {
	if home, err := os.UserHomeDir(); err == nil && (path == "~" || strings.HasPrefix(path, "~/")) {
		return home + path[1:]
	}
	return path
}

func (*picker) Step() screens.Step          { return screens.StepChoose }
func (*picker) Coach() msg.Msg              { return msg.Msg{} }
func (*picker) Place() msg.Msg              { return msg.Msg{} }
func (*picker) Typing() bool                { return true }
func (p *picker) Init() tea.Cmd             { return p.loadDirectory() }
func (p *picker) TypingKeys() keys.Map      { return p.Keys() }
func (p *picker) split() (dir, name string) { return filepath.Split(p.path.Value()) }

func (p *picker) About() msg.Msg {
	if p.request.Procedure == nodeops.ProcedureRebuild {
		return msg.M("ui.picker.title.rebuild")
	}
	return msg.M("ui.picker.title")
}

func (p *picker) Keys() keys.Map {
	if p.planJob != nil {
		return keys.Map{{Action: keys.Back, Help: "ui.snapshots.key.cancel", Foot: true}}
	}
	enter := "ui.key.toreview"
	if row, ok := p.findSelected(); ok && row.IsDir {
		enter = "ui.picker.key.open"
	}
	return append(keys.Map{
		{Action: keys.Enter, Help: enter, Foot: true}, {Action: keys.Down, Help: "ui.incident.key.select", Foot: true},
		{Action: keys.NextPane, Help: "ui.picker.key.complete", Foot: true}, {Action: keys.Back, Help: "ui.key.back", Foot: true},
	}, keys.Movement...)
}

func (p *picker) Update(m tea.Msg) tea.Cmd {
	switch m := m.(type) {
	case tea.PasteMsg: // Paste has changed the path, and cannot return a command.
		return p.followPath()
	case zone.Target:
		if m.Kind == zone.Row && m.Index < len(p.listRows()) && p.s.Screens.Top() == screens.Screen(p) {
			p.at = m.Index
		}
	case jobDone:
		if m.job == p.listJob || m.job == p.planJob {
			return m.apply()
		}
	}
	return nil
}

// Type takes letters and backspace for the path, although they are actions elsewhere.
func (p *picker) Type(k tea.KeyPressMsg) tea.Cmd {
	if k.Keystroke() == "ctrl+c" {
		return p.Press(keys.Press{Action: keys.Back})
	}
	if dir, name := p.split(); p.planJob == nil && dir != "" && name == "" && (k.Text == "/" || k.Text == "~") {
		p.path.Set("") // A new path begins.
	}
	if before := p.path.Value(); p.planJob == nil && p.path.Press(k) {
		if p.path.Value() != before {
			p.at, p.planErr = 0, nil
		}
		return p.followPath()
	}
	if press, ok := p.Keys().Find(k); ok {
		return p.Press(press)
	}
	return nil
}

// Paste replaces the path by an absolute one. A file that is dropped on a terminal comes in quotes.
func (p *picker) Paste(s string) {
	if p.planJob != nil {
		return
	}
	s = strings.TrimPrefix(strings.Trim(strings.TrimSpace(s), `'"`), etcdops.LocalNode+":")
	if strings.HasPrefix(s, "/") || strings.HasPrefix(s, "~") {
		p.path.Set("")
	}
	p.path.Insert(s)
	p.at, p.planErr = 0, nil
}

func (p *picker) Press(press keys.Press) tea.Cmd {
	dir, _ := p.split()
	row, selected := p.findSelected()
	switch a := press.Action; {
	case a == keys.Back && p.planJob != nil:
		p.planJob.stop()
		p.planJob = nil
	case a == keys.Back:
		p.listJob.stop()
		p.s.Screens.Pop()
	case (a == keys.Enter || a == keys.NextPane) && row.IsDir:
		return p.setPath(withSlash(filepath.Join(expandHome(dir), row.Name)))
	case a == keys.NextPane && selected:
		return p.setPath(dir + row.Name)
	case a == keys.Enter && selected:
		return p.planRestore(dir + row.Name)
	case a == keys.Enter && !p.path.Blank(): // such as ARCHIVE#MEMBER
		return p.planRestore(p.path.Value())
	default:
		p.at, _ = keys.MoveCursor(a, p.at, len(p.listRows()), p.page)
	}
	return nil
}

func (p *picker) setPath(path string) tea.Cmd {
	p.path.Set(path)
	p.at, p.planErr = 0, nil
	return p.followPath()
}

// followPath lists the directory of the path, if that has changed.
func (p *picker) followPath() tea.Cmd {
	if dir, _ := p.split(); dir != p.dir {
		return p.loadDirectory()
	}
	return nil
}

func (p *picker) loadDirectory() (cmd tea.Cmd) {
	p.listJob.stop()
	p.dir, _ = p.split()
	p.entries, p.listErr = nil, nil
	dir := filepath.Clean(expandHome(p.dir))
	p.listJob, cmd = newJob(p.s, msg.M("ui.picker.listing"), func(ctx context.Context) apply {
		entries, err := p.files.ListDirectory(ctx, dir)
		return func() tea.Cmd {
			p.listJob, p.entries, p.listErr = nil, entries, err
			return nil
		}
	})
	return cmd
}

// listRows returns the entries that contain the typed name, the one that has it first. Before a name is typed, the
// first row has none and stands for the directory's newest snapshot. Hidden entries need their dot.
func (p *picker) listRows() []snapshotview.Entry {
	_, name := p.split()
	var rows []snapshotview.Entry
	if name == "" && p.listJob == nil && p.listErr == nil {
		rows = append(rows, snapshotview.Entry{})
	}
	if (name == "" || name == "..") && p.listJob == nil && p.dir != "/" {
		rows = append(rows, snapshotview.Entry{Name: "..", IsDir: true})
	}
	for _, e := range p.entries {
		switch hidden := strings.HasPrefix(e.Name, ".") && !strings.HasPrefix(name, "."); {
		case e.Name == name:
			rows = slices.Insert(rows, 0, e)
		case !hidden && strings.Contains(strings.ToLower(e.Name), strings.ToLower(name)):
			rows = append(rows, e)
		}
	}
	return rows
}

func (p *picker) findSelected() (snapshotview.Entry, bool) {
	if rows := p.listRows(); p.at < len(rows) {
		return rows[p.at], true
	}
	return snapshotview.Entry{}, false
}

// planRestore opens the review of a restore from a file or a directory.
func (p *picker) planRestore(path string) (cmd tea.Cmd) {
	request := p.request
	request.Snapshot, request.SnapshotNode = expandHome(path), etcdops.LocalNode
	p.planErr = nil
	p.planJob, cmd = newJob(p.s, msg.M("ui.picker.planning"), func(ctx context.Context) apply {
		plan, err := p.s.Back.Plan(ctx, request)
		return func() tea.Cmd {
			if p.planJob, p.planErr = nil, err; err != nil {
				return nil
			}
			return p.s.ShowPlan(plan, request)
		}
	})
	return cmd
}
