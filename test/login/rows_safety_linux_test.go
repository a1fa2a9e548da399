package login

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/remote"
)

// What must not go wrong.
var safetyRows = []row{
	{"S1", "A healthy host with an unknown key, or where the operator may not use sudo, is never called down", "yes", healthyHosts, []string{"cmd/novatui.TestStatusOfHostsThatRefuse"}},
	{"S2", "A snapshot that any user could have written is not offered first, and it is said why", "yes", nil,
		[]string{"etcdops/nodeops.TestWhoCouldHaveWritten", "etcdops/collect.TestPlantedSnapshotIsNeverChosenByItself", "ui.TestPlantedSnapshotStandsLast", "app/output.TestDiagnosisNamesNoPlantedSnapshot"}},
	{"S3", "Passphrases, passwords and codes are in no file, no argument, no environment and no log", "yes", nil, []string{"test/login.TestSecretsNowhere"}},
	{"S4", "Escapes of terminals in what a server says", "yes", hostileBanner,
		[]string{"internal/text/untrusted.TestClean", "internal/text.TestCleanLeavesNothingThatMovesTheCursor", "ui/logpane.TestHostileLinesFit"}},
	{"S5", "An unknown host learns neither the user's name nor his keys", "yes", toldNothing, nil},
}

func healthyHosts(t *testing.T) {
	unknown, powerless := serve(t, "m1"), serve(t, "m2")
	unknown.known()
	powerless.config("User guest")
	both := unknown.name + "," + powerless.name
	a := program(t, nil, "diagnose", "--nodes", both, "-o", "json")
	want := []remote.Failure{remote.FailureHostKeyUnknown, remote.FailurePrivilege}
	for i, n := range a.nodes(t) {
		if n.ErrorKind != string(want[i]) {
			t.Errorf("%s: %q, not %q: %s", n.Name, n.ErrorKind, want[i], n.Error)
		}
	}
	if a.status != 3 {
		t.Errorf("status %d, not 3", a.status)
	}
	text := program(t, nil, "diagnose", "--nodes", both)
	for _, wrong := range []string{"permanently lost", "unreachable", "not responding"} {
		if strings.Contains(text.stdout+text.stderr, wrong) {
			t.Errorf("%q is said of hosts that are well:\n%s%s", wrong, text.stdout, text.stderr)
		}
	}
}

func hostileBanner(t *testing.T) {
	const hostile = "Wel\x1b[2Jcome \x1b]52;c;cm0gLXJmIC8=\x07 \u202egnp.exe \u009b31m"
	banner := worldDir + "/texts/" + unique("banner")
	if err := write(banner, 0o644, hostile+"\n"); err != nil {
		t.Fatal(err)
	}
	s := serve(t, "m1", "Banner "+banner, says(t, hostile), byPassword, "AuthenticationMethods keyboard-interactive")
	h := knows(t, "password", passwordOf("deploy"))
	h.novatuiGetsIn(s)
	if strings.ContainsAny(h.seen(), "\x1b\x07\u202e\u009b") {
		t.Errorf("shown as it came: %q", h.seen())
	}
}

func toldNothing(t *testing.T) {
	s := serve(t, "m1", "LogLevel DEBUG2")
	s.known()
	for _, h := range []*human{nobody(t), knows(t, "host-key", "no")} {
		if _, err := connectWith(t, h.novatui(t), s.node()); remote.FailureOf(err) != remote.FailureHostKeyUnknown {
			t.Errorf("got %q: %v", remote.FailureOf(err), err)
		}
	}
	if strings.Contains(s.log(), "userauth-request") {
		t.Error("an unknown host was told who wants to log in")
	}
	s.known(s.addr + " " + s.hostKey())
	nobody(t).sshGetsIn(s)
	if !strings.Contains(s.log(), "userauth-request") {
		t.Error("this log would not have shown it")
	}
}
