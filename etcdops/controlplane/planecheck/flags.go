package planecheck

import (
	"regexp"
	"slices"
	"strings"

	"github.com/agnivade/levenshtein"

	"github.com/novatui/novatui/etcdops/controlplane"
)

// removedFlags are flags that Kubernetes has removed without a successor on the command line, so deleting them is safe.
var removedFlags = map[string]string{
	controlplane.APIServer: "insecure-port insecure-bind-address port address kubelet-https enable-swagger-ui master-service-namespace target-ram-mb",
	controlplane.ControllerManager: `pod-eviction-timeout enable-taint-manager port address deleting-pods-qps deleting-pods-burst
		register-retry-count horizontal-pod-autoscaler-use-rest-clients`,
	controlplane.Scheduler: "port address",
	kubelet:                "container-runtime network-plugin cni-bin-dir cni-conf-dir image-pull-progress-deadline pod-infra-container-image",
}

const kubelet = controlplane.Kubelet

func isRemoved(name, flag string) bool {
	const logging = " logtostderr alsologtostderr log-dir log-file stderrthreshold"
	return slices.Contains(strings.Fields(removedFlags[name]+logging), flag)
}

// plainFlag matches a flag that is safe to put into a sed script.
var plainFlag = regexp.MustCompile(`^[a-z0-9-]+$`)

// guessFlag returns the one known flag that a rejected flag is a typo of, and that the manifest lacks. Deleting
// just any rejected flag is not safe: without --authorization-mode, for one, an API server allows everything.
func (n manifestCheck) guessFlag(name string, m controlplane.Manifest, rejected string) string {
	const mostEdits = 2
	known := controlplane.CommonFlags(name)
	for _, other := range n.cluster.nodes {
		if c, _ := other.Component(name); c.Running && !c.Younger(startupTime) {
			running, _ := other.Manifest(name)
			for _, f := range running.Flags {
				if plainFlag.MatchString(f.Name) {
					known = append(known, f.Name)
				}
			}
		}
	}
	slices.Sort(known)
	near := slices.DeleteFunc(slices.Compact(known), func(flag string) bool {
		_, present := m.Flag(flag)
		return present || levenshtein.ComputeDistance(flag, rejected) > min(mostEdits, len(flag)/4)
	})
	if len(near) != 1 {
		return ""
	}
	return near[0]
}
