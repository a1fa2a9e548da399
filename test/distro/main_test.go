//go:build e2e && linux

// Package distro_test breaks K3s, RKE2 and k0s clusters, has novatui name the fault, and repairs them by running the
// printed runbook verbatim. The vendor's program is a stand-in (test/hosts/standin) unless a variable names a real one.
// What checks the result shares no code with novatui.
//
//	NOVATUI_TEST_TIER=full run everything, and not only one scenario on K3s
//	NOVATUI_TEST_K3S=PATH  run TestVendorBinary with this binary; also NOVATUI_TEST_RKE2 and NOVATUI_TEST_K0S
//	NOVATUI=PATH           test this binary instead of building one
//	HOLD=DIR               for TestHold/LAYOUT: keep a cluster up, with a script in DIR that opens the operator's shell
package distro_test

import (
	"testing"

	"github.com/novatui/novatui/test/hosts"
)

var (
	kit *hosts.Kit
	// binDir has the novatui under test, by that name.
	binDir string
)

func TestMain(m *testing.M) {
	hosts.RunTests(m, 1, func(k *hosts.Kit, dir string) { kit, binDir = k, dir })
}
