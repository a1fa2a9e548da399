package controlplane

import (
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	// LeaderlessAfter is four of the default 15 s after which a standby takes a lease over.
	LeaderlessAfter = time.Minute
	// SlowLeaderlessAfter is for a lease whose duration is unknown. OpenShift's lasts 137 s.
	SlowLeaderlessAfter = 5 * time.Minute
)

// ElectionLimit returns how long a static pod's lease may go without a renewal while the pod and its API server run.
// elects is false unless the node is known to compete for the lease that has the component's name.
func (n Node) ElectionLimit(name string) (limit time.Duration, elects bool) {
	m, inPlace := n.Manifest(name)
	has := func(flags ...string) bool {
		return slices.ContainsFunc(m.Flags, func(f Flag) bool { return slices.Contains(flags, f.Name) })
	}
	on, err := strconv.ParseBool(m.Value("leader-elect"))
	switch {
	case !inPlace || m.Error != "" || err == nil && !on || has("leader-elect-resource-name", "leader-elect-resource-namespace"):
		return 0, false
	case has("config"): // The file, which was not read, may turn the election off or name another lease.
		attempt, _ := n.Attempt(name)
		return LeaderlessAfter, slices.ContainsFunc(attempt.Log, func(l LogLine) bool { return strings.Contains(l.Text, "kube-system/"+name) })
	case has("leader-elect-lease-duration", "leader-elect-retry-period"):
		return SlowLeaderlessAfter, true
	}
	return LeaderlessAfter, true
}
