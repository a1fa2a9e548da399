package output

import (
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/text/pernode"
	"github.com/novatui/novatui/remote"
)

// formatChanges returns what list says of each node's files, while something is broken. The lines are not wrapped, so that
// their paths can be copied.
func formatChanges(k etcdops.KubernetesVerdict, list func(etcdops.KubernetesNode) []msg.Msg, pr *msg.Printer) string {
	var b strings.Builder
	var changes []msg.Msg
	for _, n := range k.Nodes {
		changes = append(changes, list(n)...)
	}
	changes, _ = pernode.Merge(changes)
	for _, line := range changes {
		b.WriteString(remote.OneLine(pr.S(line)) + "\n")
	}
	if b.Len() == 0 || !k.IsBroken() {
		return ""
	}
	return "\n" + b.String()
}
