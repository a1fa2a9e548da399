package diagnosis

import (
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
)

func TestServiceEvidenceIsTranslatedOnlyForScreens(t *testing.T) {
	e := wordEvidence("unit", "m1", describeHeld(nodeops.ServiceFacts{
		Name: "etcd.service", Active: "inactive", Sub: "dead", Result: "success", ExitCode: "killed", ExitStatus: 15, Restarts: 2, SinceSeconds: -1, HeldBy: "r1",
	}))
	if want := "etcd.service: inactive (dead), result success, last exit killed 15, 2 restarts, held by run r1"; e.Text != want {
		t.Errorf("got  %s\nwant %s", e.Text, want)
	}
	want := "etcd.service: inactive (dead), результат success, последнее завершение: killed 15, перезапусков: 2, заблокирован операцией r1"
	if got := msg.New("ru").S(e.Describe()); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}
