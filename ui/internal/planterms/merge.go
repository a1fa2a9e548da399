package planterms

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

// aboutOneNode are messages whose subject is the node, so that a list cannot take its place.
var aboutOneNode = []string{"guard.gone.holds", "guard.gone.lost", "guard.gone.told"}

// MergeAcrossNodes returns the messages with those that differ only in nodeArgs joined into one, which lists the
// values. into has the index in merged of each message.
func MergeAcrossNodes(messages []msg.Msg) (merged []msg.Msg, into []int) {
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
			if values := listValues(m.Args[name]); values != nil {
				// A string, because the templates compare member with node.
				merged[at].Args[name] = strings.Join(AppendNew(listValues(merged[at].Args[name]), values...), ", ")
			}
		}
	}
	for i, m := range merged {
		if nodes := listValues(m.Args["node"]); len(nodes) > 1 && slices.Contains(aboutOneNode, m.ID) {
			m.Args["node"] = msg.M("ui.plan.the-node")
			merged[i] = msg.M("ui.plan.for-nodes", "nodes", nodes, "text", m)
		}
	}
	return merged, into
}

// listValues returns the names in an argument, or nil if it holds something else.
func listValues(arg any) []string {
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

// AppendNew returns list with those of values that it lacks.
func AppendNew(list []string, values ...string) []string {
	for _, value := range values {
		if !slices.Contains(list, value) {
			list = append(list, value)
		}
	}
	return list
}

// omitNodeArgs returns the arguments of m that are the same on every node.
func omitNodeArgs(m msg.Msg) msg.Args {
	args := msg.Args{}
	for name, value := range m.Args {
		if !slices.Contains(nodeArgs, name) || listValues(value) == nil {
			args[name] = value
		}
	}
	return args
}
