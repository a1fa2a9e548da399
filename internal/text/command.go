package text

import (
	"regexp"
	"strings"
)

var (
	// needsCluster matches our commands that find their cluster by flags; the others find it by their run.
	needsCluster = regexp.MustCompile(`^novatui (status|backup|diagnose|plan [a-z]+|unlock|starvault (unseal|login)|snapshot (list|save))( |$)`)
	namesCluster = regexp.MustCompile(` --(cluster|nodes)[ =]`)
)

// AddClusterFlags adds the flags that lead to a cluster to one of our own command lines, if it needs them.
func AddClusterFlags(command, flags string) string {
	if flags != "" && needsCluster.MatchString(command) && !namesCluster.MatchString(command) && !strings.Contains(command, flags) {
		return command + " " + flags
	}
	return command
}

// SetClusterFlags makes the commands in all messages lead to one cluster.
func (p *Printer) SetClusterFlags(flags string) {
	p.flags = flags
	p.p = p.p.Completing(func(command string) string { return AddClusterFlags(command, flags) })
}
