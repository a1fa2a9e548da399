// Package nodepath writes and reads NODE:PATH, the name of a file on a node, as scp has it.
package nodepath

import (
	"path"
	"strings"
)

// Join returns the name of a file on a node. Without a node, that is the path alone.
func Join(node, file string) string {
	if node == "" {
		return file
	}
	return node + ":" + file
}

// Split returns the node and the path in a name. A name without a colon is that of a node, as in `snapshot put FILE NODE`.
func Split(name string) (node, file string) {
	node, file, _ = strings.Cut(name, ":")
	return node, file
}

// Matches reports whether a name that a user gave is NODE:PATH, and not a local file with a colon in its name.
func Matches(name string) bool {
	node, file := Split(name)
	return !strings.Contains(node, "/") && path.IsAbs(file)
}
