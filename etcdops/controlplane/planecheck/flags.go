package planecheck

import (
	"regexp"
	"slices"

	"github.com/novatui/novatui/etcdops/controlplane"
)

const kubelet = controlplane.Kubelet

// plainFlag matches a flag that is safe to put into a sed script.
var plainFlag = regexp.MustCompile(`^[a-z0-9-]+$`)

// guessFlag returns the one known flag that a rejected flag is a typo of, and that the manifest lacks.
func (n manifestCheck) guessFlag(name string, m controlplane.Manifest, rejected string) string {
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
	return controlplane.GuessFlag(slices.DeleteFunc(known, func(flag string) bool { _, present := m.Flag(flag); return present }), rejected)
}
