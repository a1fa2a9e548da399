package screens

import (
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
)

// procedure is one in words, or as it came.
func procedure(name string) msg.Msg {
	if !msg.Known("ui.procedure." + name) {
		return msg.Raw(name)
	}
	return procedureName(etcdops.Procedure(name))
}
