package nodeops

import (
	"path"
	"strings"
)

// LocateKeyFile returns the path of KeyFile for a command on the node, which in a lab is below the node's root.
func (n NodeFacts) LocateKeyFile() string {
	return path.Join(n.Root, strings.TrimPrefix(n.KeyFile, n.Root))
}
