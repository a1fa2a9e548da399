package login

import (
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/test/testkit"
)

// The command line and the terminal.
var terminalRows = []row{
	{"11a", "NO_COLOR, pipes, statuses, `/dev/full`, completion in a shell", "yes", commandLine,
		[]string{"cmd/novatui.TestScripts", "cmd/novatui.TestClosedPagerDoesNotKillTheRun", "ui.TestLookOfTheEnvironment"}},
	{"11b", "CLICOLOR=0, a locale in KOI8-R, a man page, help at 60 columns", "partly: man pages come with the packages, and help is 79 columns wide", oldEnvironment,
		[]string{"cmd/novatui.TestHelpSpeaksEveryLanguage"}},
	{"11c", "stdin or stderr redirected, with a terminal there; Ctrl-C at a passphrase", "yes", redirected, nil},
	{"12", "tmux at 60x20 and 30x8, Ctrl-Z, old terminals", "yes", terminals, []string{"ui.TestRunInATerminal", "ui.TestAnyKeysAnySize"}},
}

func commandLine(t *testing.T) {
	novatui := os.Getenv(programVariable)
	if out, err := exec.Command("sh", "-c", novatui+" version >/dev/full").CombinedOutput(); err == nil {
		t.Errorf("a full disk goes unnoticed: %s", out)
	}
	bin := "/tmp/" + unique("bin")
	if err := os.MkdirAll(bin, 0o755); err != nil { //nolint:gosec // a folder of programs
		t.Fatal(err)
	}
	if err := os.Symlink(novatui, bin+"/novatui"); err != nil {
		t.Fatal(err)
	}
	fish := exec.Command("fish", "-c", "novatui completion fish | source; complete -C 'novatui plan re'")
	fish.Env = append(fish.Environ(), "PATH="+bin+":"+os.Getenv("PATH"))
	if out, err := fish.CombinedOutput(); err != nil || !strings.Contains(string(out), "rejoin") {
		t.Errorf("completion in fish: %v, %s", err, out)
	}
}

func oldEnvironment(t *testing.T) {
	a := program(t, []string{"LC_ALL=ru_RU.KOI8-R"}, "diagnose", "--help")
	if i := strings.IndexFunc(a.stdout, func(r rune) bool { return r >= 'А' && r <= 'я' }); i >= 0 || a.status != 0 {
		t.Errorf("a terminal in KOI8-R gets Russian in UTF-8:\n%s", a.stdout)
	}
	s := serve(t, "m1")
	cmd := exec.Command(os.Getenv(programVariable), "--nodes", s.name)
	cmd.Env = append(cmd.Environ(), "CLICOLOR=0")
	shown := typed(t, cmd, s.name, "q").stdout
	if strings.Contains(shown, "\x1b[38;") || strings.Contains(shown, "\x1b[48;") {
		t.Errorf("a colour was written although CLICOLOR is 0: %q", shown)
	}
}

func redirected(t *testing.T) {
	locked := key(t, "ed25519", "horse staple")
	s := serve(t, "m1", accepts(t, locked))
	s.config("IdentityFile "+locked, "IdentitiesOnly yes")
	command := os.Getenv(programVariable) + " diagnose --nodes " + s.name + " "
	for _, where := range []string{"</dev/null", "2>/tmp/" + unique("errors")} {
		before := s.logins()
		a := typed(t, exec.Command("sh", "-c", command+where), "assphrase", "horse staple\n", "Type yes", "no\n")
		if s.logins() == before {
			t.Errorf("%s: not logged in:\n%s", where, a.stdout)
		}
	}
	if a := typed(t, exec.Command(os.Getenv(programVariable), "diagnose", "--nodes", s.name), "assphrase", "\x03"); a.status != 130 {
		t.Errorf("Ctrl-C at a passphrase: status %d\n%s", a.status, a.stdout)
	}
}

func terminals(t *testing.T) {
	s := serve(t, "m1")
	for _, term := range []string{"screen-256color", "linux", "vt100"} {
		socket := unique("tmux")
		tmux := func(args ...string) string {
			return do(t, "tmux", append([]string{"-L", socket, "-f", "/dev/null"}, args...)...)
		}
		shows := func(what string) {
			t.Helper()
			testkit.WaitUntil(t, patience, term+" shows "+what, func() bool {
				time.Sleep(100 * time.Millisecond) // each look starts a tmux
				return strings.Contains(tmux("display", "-p", "wizard=#{alternate_on}")+tmux("capture-pane", "-p"), what)
			})
		}
		tmux("new-session", "-d", "-x", "60", "-y", "20", "env", "PS1=ready>", "TERM="+term, "bash", "--norc", "-i")
		t.Cleanup(func() { _ = exec.Command("tmux", "-L", socket, "kill-server").Run() }) // it ends with its last window
		shows("ready>")
		tmux("send-keys", "clear; "+os.Getenv(programVariable)+" --nodes "+s.name, "Enter")
		shows("wizard=1")
		shows(s.name)
		tmux("resize-window", "-x", "30", "-y", "8")
		tmux("send-keys", "C-z")
		shows("wizard=0")
		shows("Stopped")
		tmux("send-keys", "clear; fg", "Enter")
		tmux("resize-window", "-x", "80", "-y", "24")
		shows("wizard=1")
		shows(s.name)
	}
}
