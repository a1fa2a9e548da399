package backend

import "github.com/novatui/novatui/assets/msg"

// Others is the rest of a cluster of which only some nodes were named. Without Found and
// Alone, there is nothing to say.
type Others struct {
	// Text says what was found, Notes what else there is to know of it.
	Text  msg.Msg
	Notes []msg.Msg
	// Found are the members on other machines.
	Found []Found
	// Nodes is the whole cluster, as --nodes takes it; empty where none of Found has an
	// address that leads there.
	Nodes string
	// Size is how many nodes that are.
	Size int
	// Alone: nobody else was found, and nothing that could be read lists every member.
	Alone bool
}

// Nothing reports whether there is nothing to be decided.
func (o Others) Nothing() bool { return len(o.Found) == 0 && !o.Alone }

// Found is a member that was found.
type Found struct {
	Name    string // empty where nothing tells
	Address string // empty where none leads there
	Told    string // the address as it was told, where that does not lead there
	From    msg.Msg
}
