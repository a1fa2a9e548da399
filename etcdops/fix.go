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
	// Renewable says that the procedure renew fixes the cause. Reissued says that it does so by replacing a file that
	// is missing or wrong, and not one that has expired. Both only decide the recommendation, and are not stored.
	Renewable bool `json:"-"`
	Reissued  bool `json:"-"`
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
	f.Do, f.Commands, f.CommandsOn, f.Actions = do, nil, msg.Msg{}, nil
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
