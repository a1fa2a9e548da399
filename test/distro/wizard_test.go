//go:build e2e && linux

package distro_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/testkit/labtest"
)

const tmux = "tmux -u -S tmux.sock "

// stepCommands matches the commands that stand above the prompt of a step's shell.
var stepCommands = regexp.MustCompile(`(?ms)^\( .*! echo FAILED$`)

func TestWizard(t *testing.T) {
	labtest.OnlyFull(t)
	for _, o := range []hosts.Options{{Distro: hosts.K3s}, {Distro: hosts.RKE2, Customized: true, Sudo: true}, {Distro: hosts.K0s}} {
		t.Run(nameLayout(o), func(t *testing.T) { runScenarios(t, o, []scenario{{name: "rejoin", run: rejoinInWizard}}) })
	}
}

// rejoinInWizard replaces the first server's member with nothing but what the wizard shows, and makes the mistake that
// starts a second cluster on the way.
func rejoinInWizard(c *cluster) {
	c.corruptWAL(node1)
	c.writeSecret(node2)
	c.runTmux("-f /dev/null new-session -d -x 120 -y 60 novatui")
	defer c.operate(tmux + "kill-server")
	c.waitForScreen(`manual +★ recommended`)
	c.runTmux("send-keys Enter")
	c.waitForScreen(`show the commands`)
	c.runTmux("send-keys Enter")
	for number := 1; ; number++ {
		screen := c.waitForScreen(fmt.Sprintf(`─ Step %d on |DONE`, number))
		if strings.Contains(screen, "DONE") {
			break
		}
		if strings.Contains(c.pasteInShell(), "Remove the member") {
			c.provokeSecondCluster()
		} else {
			c.runTmux("send-keys exit Enter")
		}
		if screen = c.waitForScreen(fmt.Sprintf(`✓ +%[1]d .* observed| %[1]d .* not tracked|DONE`, number)); !strings.Contains(screen, "DONE") {
			c.runTmux("send-keys Enter")
		}
	}
	c.requireHealthy()
}

// pasteInShell opens the selected step's shell, pastes the commands that it shows, and returns the screen of their success.
func (c *cluster) pasteInShell() string {
	c.t.Helper()
	c.runTmux("send-keys !")
	screen := c.waitForScreen(`(?s)Type exit to return.*! echo FAILED\n.*[#$] *\n*$`)
	c.pasteInTerminal(stepCommands.FindString(screen))
	if screen = c.waitForScreen(`(?m)^(OK|FAILED)$`); !strings.Contains(screen, "\nOK\n") {
		c.t.Fatalf("the step failed:\n%s", screen)
	}
	return screen
}

// provokeSecondCluster empties and starts the first server while a shell is open, which must show the warning. Then it
// runs the warning's command in the shell that the wizard offers.
func (c *cluster) provokeSecondCluster() {
	c.t.Helper()
	c.run(node1, fmt.Sprintf("mv %[1]s %[1]s.mistake", c.EtcdDir))
	c.start(node1)
	c.waitForScreen("SECOND CLUSTER on " + node1)
	c.runTmux("send-keys exit Enter")
	c.waitForScreen("─ Warning ─")
	c.runTmux("send-keys !")
	screen := c.waitForScreen(`(?s)Type exit to return.*systemctl disable.*[#$] *\n*$`)
	c.pasteInTerminal(regexp.MustCompile(`systemctl disable(.*\\\n)*.*`).FindString(screen) + "; exit")
	c.waitForScreen(`─ Step \d`)
}

func (c *cluster) pasteInTerminal(commands string) {
	c.t.Helper()
	c.runTmux("set-buffer " + remote.Quote(commands) + ` \; paste-buffer -p \; send-keys Enter`)
}

func (c *cluster) runTmux(args string) {
	c.t.Helper()
	if out, status := c.operate(tmux + args); status != 0 {
		c.t.Fatalf("tmux %s: %s", args, out)
	}
}

// waitForScreen returns the terminal's text once it matches a pattern.
func (c *cluster) waitForScreen(pattern string) (screen string) {
	c.t.Helper()
	wanted := regexp.MustCompile(pattern)
	c.waitFor(pattern, func() error {
		if screen, _ = c.operate(tmux + "capture-pane -p -J"); !wanted.MatchString(screen) {
			return fmt.Errorf("the terminal shows\n%s", screen)
		}
		return nil
	})
	return screen
}
