// This file has no build tag, so that a reworded text fails here and not after half an hour, or never.

package kubeadm_test

import (
	"regexp"
	"testing"

	"github.com/novatui/novatui/assets/msg"
)

// What a screen says in so many words.
var (
	saysWritesWork  = regexp.MustCompile(`Writes work|[,;:] writes work|Kubernetes can write|(?i:\bwrites: +working)`)
	saysDeploysWork = regexp.MustCompile(`(?i)\bdeploys work|\bdeploys: +working`)
	saysNoWrites    = regexp.MustCompile(`(?i)nothing can be written|writes are (refused|denied|rejected)|\bwrites (fail|unavailable)|\bwrites: +failing`)
	saysNoDeploys   = regexp.MustCompile(`(?i)nothing can be deployed|\bdeploys fail|\bdeploys: +failing`)
	saysAllIsWell   = regexp.MustCompile(`Nothing to do|but check the warnings|time for a backup|No user impact`)
	saysNoSnapshot  = regexp.MustCompile(`No snapshots found`)
	saysHealthy     = regexp.MustCompile(`(Proved|Verified) healthy|The control plane works`)
)

// How a screen introduces a command.
var (
	nodeLabel = regexp.MustCompile(`^\s*On (?:(\S+(?:, \S+)*), as root|this machine):$`)
	// A plan is recommended below this label. Elsewhere it is an alternative, which a human would weigh.
	nextLabel = regexp.MustCompile(`^(Next\b.*|To see the plan):$`)
	// The diagnosis announces a recommendation whose preflight checks need a phrase.
	announcesOverride = regexp.MustCompile(`--override`)
)

const noBackupLeft = `no (usable|intact|valid|verified) (copy|snapshot|backup)|(snapshot|backup) from (elsewhere|another)`

// TestPatternsMatchCatalogue fails when a claim is no longer recognised. The campaign would accept it unchecked.
func TestPatternsMatchCatalogue(t *testing.T) {
	for pattern, ids := range map[*regexp.Regexp][]string{
		saysWritesWork:  {"diagnosis.writes.works", "plane.head.writes", "plane.writes.working", "incident.impact.unasked", "incident.impact.unnoticed"},
		saysDeploysWork: {"incident.impact.works"},
		saysNoWrites: {
			"diagnosis.head.quorum-lost", "diagnosis.head.quorum-lost.only", "diagnosis.writes.nospace", "plane.writes.failing",
			"cmd.diagnose.no-writes-since",
		},
		saysNoDeploys:     {"incident.impact.no-api", "incident.impact.refused", "incident.impact.stopped", "plane.impact.no-deploys"},
		saysAllIsWell:     {"diagnosis.rec.healthy", "diagnosis.rec.healthy-spare", "incident.impact.unnoticed"},
		saysNoSnapshot:    {"cmd.diagnose.no-snapshots"},
		saysHealthy:       {"advice.kubernetes.working"},
		nodeLabel:         {"advice.on-node", "advice.on-this-machine"},
		nextLabel:         {"cmd.diagnose.next"},
		announcesOverride: {"cmd.diagnose.next-confirm"},

		regexp.MustCompile("(?i)" + noBackupLeft): {"diagnosis.rec.no-copy"},
	} {
		for _, id := range ids {
			if text := msg.New("en").T(id, "node", "master-1"); !msg.Known(id) || !pattern.MatchString(text) {
				t.Errorf("%s does not match %s: %s", pattern, id, text)
			}
		}
	}
}
