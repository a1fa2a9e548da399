package screens

import (
	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/ui/keys"
)

// Step is a screen's place on the path.
type Step int

// The path.
const (
	StepConnect Step = iota
	StepDiagnose
	StepChoose
	StepReview
	StepExecute
	StepReport
)

// stepIDs are the messages of the path, in its order.
var stepIDs = []string{
	"ui.step.connect", "ui.step.diagnose", "ui.step.choose",
	"ui.step.review", "ui.step.execute", "ui.step.report",
}

// Name is the message of a step.
func (s Step) Name() msg.Msg { return msg.M(stepIDs[s]) }

// Screen is one screen. All methods are called by the root model only.
type Screen interface {
	Step() Step
	// Init is called once, when the screen comes up.
	Init() tea.Cmd
	// Update handles everything but keys; every screen of the stack gets it.
	Update(m tea.Msg) tea.Cmd
	// Press handles an action of Keys.
	Press(p keys.Press) tea.Cmd
	// Lines renders the body: at most h lines of at most w cells.
	Lines(w, h int) []string
	// Keys is what is possible now.
	Keys() keys.Map
	// About is the first sentence of the help.
	About() msg.Msg
	// Coach tells a newcomer what to press next.
	Coach() msg.Msg
	// Place replaces the path in the header; a zero Msg leaves it.
	Place() msg.Msg
}

// Typist is a screen that sometimes takes text instead of actions.
type Typist interface {
	Typing() bool
	Type(k tea.KeyPressMsg) tea.Cmd
	Paste(s string)
}

// Waiter is a screen that sometimes waits for its content. The keys that it does not offer then are kept for it.
type Waiter interface{ IsWaiting() bool }

// Stack is the screens through which the operator has come.
type Stack struct{ screens []Screen }

// Top is the screen that is shown.
func (s *Stack) Top() Screen { return s.screens[len(s.screens)-1] }

// List returns every screen, the shown one last.
func (s *Stack) List() []Screen { return s.screens }

// Push shows a screen on top.
func (s *Stack) Push(sc Screen) tea.Cmd {
	s.screens = append(s.screens, sc)
	return sc.Init()
}

// Pop goes back one screen; the first one stays.
func (s *Stack) Pop() {
	if len(s.screens) > 1 {
		s.screens = s.screens[:len(s.screens)-1]
	}
}

// BackTo takes off screens until the one of a step is on top, if there is one.
func (s *Stack) BackTo(step Step) {
	for i := len(s.screens) - 1; i >= 0; i-- {
		if s.screens[i].Step() == step {
			s.screens = s.screens[:i+1]
			return
		}
	}
}
