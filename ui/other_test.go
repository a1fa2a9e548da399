package ui

import (
	"testing"
)

// TestOtherEtcd: a further etcd of the machines is named beside the diagnosis, in the smallest terminal too,
// and one key leaves for it.
func TestOtherEtcd(t *testing.T) {
	for lang, said := range map[string]string{"en": "Another etcd also runs here: etcd-events.service", "ru": "ещё один etcd: etcd-events.service"} {
		d := drive(t, lang, "quorum-lost", 80, 24, func(f *fake) { f.beside = []string{"etcd-events.service"} }).toDiagnose()
		d.shows(said)
		d.press("o")
		if d.m.other != "etcd-events.service" || !d.m.leaving {
			t.Errorf("%s: it leaves for %q", lang, d.m.other)
		}
	}
	d := drive(t, "en", "quorum-lost", 80, 24, func(f *fake) { f.beside = []string{"a.service", "b.service"} }).toDiagnose()
	d.press("o")
	d.shows("Which etcd on these nodes?", "a.service", "b.service")
	d.press("down", "enter")
	if d.m.other != "b.service" {
		t.Errorf("it leaves for %q", d.m.other)
	}
}
