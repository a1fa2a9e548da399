package etcdops

import "github.com/novatui/novatui/assets/msg"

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
