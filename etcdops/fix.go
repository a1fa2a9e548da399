package etcdops

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/controlplane/action"
	"github.com/novatui/novatui/internal/sideeffect"
)

// Fix is what to do about one cause: in words, as lines to paste, and as changes that novatui can make itself.
type Fix struct {
	Do    []msg.Msg `json:"do"`
	DoNot []msg.Msg `json:"do_not"`
	// Commands fix the cause in this order, or show more where the evidence does not decide.
	Commands []FixCommand `json:"commands,omitempty"`
	// CommandsOn says where the commands run if their nodes cannot: a pasted text rarely names one.
	CommandsOn msg.Msg `json:"commands_on,omitzero"`
	// Actions are what the procedure fix-cause does. A fix without them is left to a person.
	Actions []action.Action `json:"actions,omitempty"`
	// Trial is nil unless Actions are only the likeliest of some candidates.
	Trial *Trial `json:"trial,omitempty"`
	// Renewable says that the procedure renew fixes the cause. Reissued says that it does so by replacing a file that
	// is missing or wrong, and not one that has expired. Both only decide the recommendation, and are not stored.
	Renewable bool `json:"-"`
	Reissued  bool `json:"-"`
}

// Trial makes a fix a series of attempts, of which each is undone unless it helps.
type Trial struct {
	// Program has to work afterwards.
	Program string `json:"program"`
	// Named are the settings of the first attempt that the program's error names.
	Named []string `json:"named,omitempty"`
	// Others are the attempts after the fix's own actions.
	Others [][]action.Action `json:"others,omitempty"`
}

// ListTrials returns the actions of each attempt. A fix that is no trial has one.
func (f Fix) ListTrials() [][]action.Action {
	if f.Trial == nil {
		return [][]action.Action{f.Actions}
	}
	return append([][]action.Action{f.Actions}, f.Trial.Others...)
}

// ListBlamed returns the settings that a fix is known to be about.
func (f Fix) ListBlamed() []string {
	if f.Trial != nil {
		return f.Trial.Named
	}
	var settings []string
	for _, a := range f.Actions {
		if a.Kind == action.Edit {
			settings = append(settings, a.Old)
		}
	}
	return settings
}

// FindFixingNode returns the node on which the actions of a cause run. For one of the entire cluster, that is the node
// from which it was seen.
func (c Cause) FindFixingNode() string {
	if c.Node == "" && len(c.Actions) > 0 && len(c.Evidence) > 0 {
		return c.Evidence[0].Node
	}
	return c.Node
}

// Act adds actions to the fix of a cause.
func (c *Cause) Act(actions ...action.Action) *Cause {
	c.Actions = append(c.Actions, actions...)
	return c
}

// AddCommands adds lines that a person runs on the node of a cause.
func (c *Cause) AddCommands(lines ...string) *Cause {
	for _, line := range lines {
		c.Commands = append(c.Commands, FixCommand{Node: c.Node, Line: line})
	}
	return c
}

// Declare gives the last change of a file side effects.
func (f *Fix) Declare(effects ...sideeffect.Effect) {
	for i, a := range slices.Backward(f.Actions) {
		if a.ChangesFile() {
			f.Actions[i].SideEffects = append(a.SideEffects, effects...)
			return
		}
	}
}

// Withdraw takes the commands and actions away, and gives other advice. The warnings stay.
func (f *Fix) Withdraw(do ...msg.Msg) {
	f.Do, f.Commands, f.CommandsOn, f.Actions, f.Trial = do, nil, msg.Msg{}, nil, nil
}

// FixCommand is one shell line that can be pasted as it is.
type FixCommand struct {
	// Node is where root runs it; empty means the operator's machine.
	Node string `json:"node,omitempty"`
	Line string `json:"command"`
}

// CommandGroup holds consecutive commands for one machine.
type CommandGroup struct {
	// Label says where and as whom to run them.
	Label msg.Msg
	Lines []string
}

// GroupCommands groups consecutive commands of the same node, keeping their order.
func GroupCommands(commands []FixCommand) []CommandGroup {
	var groups []CommandGroup
	for i, c := range commands {
		if i == 0 || c.Node != commands[i-1].Node {
			label := msg.M("advice.on-node", "node", c.Node)
			if c.Node == "" {
				label = msg.M("advice.on-this-machine")
			}
			groups = append(groups, CommandGroup{Label: label})
		}
		last := &groups[len(groups)-1]
		last.Lines = append(last.Lines, c.Line)
	}
	return groups
}
