package planecheck_test

import (
	"strings"
	"testing"

	cp "github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/diagnosis"
)

func TestDenialHidesNoDeadWebhook(t *testing.T) {
	denied := cp.Reply{Status: 422, Text: "with binding 'b' denied request: frozen"}
	dead := cp.Reply{Status: 500, Text: `failed calling webhook "check.example.com"`}
	const undecided = "working writes:unknown deploys:unknown api:working"
	checkVerdicts(t, []verdictCase{
		{"pod passes", func(s scene) { s.Write.Reply = denied }, undecided, "", ""},
		{"pod is denied too", func(s scene) { s.Write.Reply, s.Deploy.Reply = denied, denied }, undecided, "", ""},
		{"pod meets a dead webhook", func(s scene) { s.Write.Reply, s.Deploy.Reply = denied, dead },
			"degraded writes:unknown deploys:failing api:working", " write-refused", ""},
	})
	for want, deploy := range map[string]cp.Reply{"ConfigMap: with binding": denied, "Pod: failed calling webhook": dead} {
		s := newScene(t)
		s.Write.Reply, s.Deploy.Reply = denied, deploy
		if got := diagnosis.Diagnose(*s.Facts).Kubernetes.Refusal; !strings.HasPrefix(got, want) {
			t.Errorf("the refusal is %q, want %q", got, want)
		}
	}
}
