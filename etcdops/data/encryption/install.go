package encryption

import (
	"context"
	"fmt"
	"slices"
	"strings"
)

// Installation replaces the configuration of the API servers that could not read the data.
type Installation struct {
	From Result
	// Nodes are those whose configuration is replaced.
	Nodes []string
}

// PlanInstallation returns what makes every failing API server read the data. ok is false if none fails, or if that
// takes more than replacing a file with FindReplacement.
func (c Check) PlanInstallation() (plan Installation, ok bool) {
	if plan.From, ok = c.FindReplacement(); !ok || plan.From.Node != "" && !plan.From.isPrintable() {
		return Installation{}, false
	}
	for _, r := range c.Nodes {
		if !r.Fails() {
			continue
		}
		if r.Path == "" { // it needs a flag and a mount too
			return Installation{}, false
		}
		plan.Nodes = append(plan.Nodes, r.Node)
	}
	return plan, len(plan.Nodes) > 0
}

// isPrintable reports whether a node's cat, tar or unzip prints the configuration.
func (l Location) isPrintable() bool {
	return slices.Contains([]string{"", "tar", "tar.gz", "tar.xz", "tar.bz2", "tar.zst", "zip"}, l.Packing) && !strings.HasPrefix(l.Member, "-")
}

// ReadText returns the text, with its keys, of the configuration that has a SHA-256 in a file of this machine.
func ReadText(ctx context.Context, path, sum string) ([]byte, error) {
	found, err := readFile(ctx, path)
	for _, f := range found {
		if f.sum == sum {
			return f.text, nil
		}
	}
	if err != nil {
		return nil, fmt.Errorf("reading the encryption config in %s: %w", path, err)
	}
	return nil, fmt.Errorf("%s no longer has the encryption config that was checked", path)
}
