// Package pernode merges the sentences that plans and reports store once for each node.
package pernode

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
)

// nodeArgs are the arguments in which one sentence differs from node to node.
var nodeArgs = []string{"node", "member", "aside"}

// Merge returns the messages with those that differ only in nodeArgs joined into one, which lists the values. into has
// the index in merged of each message.
func Merge(messages []msg.Msg) (merged []msg.Msg, into []int) {
	for _, m := range messages {
		at := slices.IndexFunc(merged, func(other msg.Msg) bool {
			return other.ID == m.ID && reflect.DeepEqual(omitNodeArgs(other), omitNodeArgs(m))
		})
		if at < 0 {
			into, merged = append(into, len(merged)), append(merged, msg.Msg{ID: m.ID, Args: maps.Clone(m.Args)})
			continue
		}
		into = append(into, at)
		for _, name := range nodeArgs {
			if values := ListValues(m.Args[name]); values != nil {
				known := ListValues(merged[at].Args[name])
				values = slices.DeleteFunc(values, func(value string) bool { return slices.Contains(known, value) })
				// A string, because the templates compare member with node.
				merged[at].Args[name] = strings.Join(append(known, values...), ", ")
			}
		}
	}
	return merged, into
}

// ListValues returns the names in an argument, or nil if it holds something else.
func ListValues(arg any) []string {
	switch arg := arg.(type) {
	case string:
		return strings.Split(arg, ", ")
	case []string:
		return slices.Clone(arg)
	case []any: // from a stored plan
		var values []string
		for _, value := range arg {
			values = append(values, fmt.Sprint(value))
		}
		return values
	}
	return nil
}

// omitNodeArgs returns the arguments of m that are the same on every node.
func omitNodeArgs(m msg.Msg) msg.Args {
	args := msg.Args{}
	for name, value := range m.Args {
		if !slices.Contains(nodeArgs, name) || ListValues(value) == nil {
			args[name] = value
		}
	}
	return args
}

// aboutOneNode are messages whose subject is the node, so that a list cannot take its place.
var aboutOneNode = []string{"guard.gone.holds", "guard.gone.lost", "guard.gone.told"}

// MergeSentences is Merge, with the nodes put before a sentence that can speak of only one.
func MergeSentences(messages []msg.Msg) (merged []msg.Msg, into []int) {
	merged, into = Merge(messages)
	for i, m := range merged {
		if nodes := ListValues(m.Args["node"]); len(nodes) > 1 && slices.Contains(aboutOneNode, m.ID) {
			m.Args["node"] = msg.M("ui.plan.the-node")
			merged[i] = msg.M("ui.plan.for-nodes", "nodes", nodes, "text", m)
		}
	}
	return merged, into
}
