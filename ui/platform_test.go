package ui

import "testing"

// TestForeignPlatform: where novatui does not judge etcd, the wizard says so first, and
// shows how one looks at it there; the state of a unit that does not run it is not shown.
func TestForeignPlatform(t *testing.T) {
	for lang, first := range map[string]string{
		"en": "etcd is embedded in K3s", "ru": "etcd встроен в K3s",
	} {
		d := drive(t, lang, "k3s", 100, 30, nil)
		d.toDiagnose().shows(first, "k3s etcd-snapshot ls")
		d.hides("etcd.service")
	}
}
