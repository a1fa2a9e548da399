//go:build e2e && linux

package distro_test

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// exitRefused is the status of a command that refused and changed nothing.
const exitRefused = 3

type diagnosis struct {
	Platform, State, Datastore string
	Causes                     []struct{ ID, Node string }
	Procedures                 []struct{ Name, Verdict string }
}

func (c *cluster) diagnose() (d diagnosis, status int) {
	c.t.Helper()
	out, status := c.operate("novatui diagnose -o json --debug 2>stderr.txt")
	if err := json.Unmarshal([]byte(out), &d); err != nil {
		c.t.Fatalf("diagnose -o json: %v\n%s", err, out)
	}
	if log, _ := c.operate(`cat "$(sed -n 's/^Debug log: //p' stderr.txt)"`); !strings.Contains(log, `"verdict"`) || strings.Contains(log, "PRIVATE KEY") {
		c.t.Error("the debug log has a key, or no verdict")
	}
	if d.Platform != string(c.options.Distro) {
		c.t.Errorf("the platform is %q", d.Platform)
	}
	for _, p := range d.Procedures {
		if p.Verdict != "blocked" {
			c.t.Errorf("%s is %s: scripts read that as a promise that apply runs it", p.Name, p.Verdict)
		}
	}
	return d, status
}

// requireCause requires that diagnose names a cause on a node, and returns the state.
func (c *cluster) requireCause(id, node string) string {
	c.t.Helper()
	d, _ := c.diagnose()
	c.t.Logf("diagnose: %s %v", d.State, d.Causes)
	if !slices.Contains(d.Causes, struct{ ID, Node string }{id, node}) {
		screen, _ := c.operate("novatui diagnose")
		c.t.Errorf("diagnose does not name %s on %s:\n%s", id, node, screen)
	}
	return d.State
}

// step is one step of a printed runbook.
type step struct{ head, node, script string }

const operatorsMachine = "local"

// The letters before the numbers of steps.
const (
	mainSteps     = ""
	followUpSteps = "F"
	rollbackSteps = "R"
)

// stepHead matches the head of a step.
var stepHead = regexp.MustCompile(`^ ?([FR]?)\d+ +\[([^]]+)\] `)

// parseSteps returns the steps that have a letter, or none, and commands.
func parseSteps(screen, letter string) (steps []step) {
	inStep := false
	for line := range strings.Lines(screen) {
		if head := stepHead.FindStringSubmatch(line); head != nil {
			if inStep = head[1] == letter; inStep {
				steps = append(steps, step{head: strings.TrimSpace(line), node: head[2]})
			}
		} else if inStep && strings.HasPrefix(line, "      ") {
			steps[len(steps)-1].script += line
		} else if line != "\n" && line[0] != ' ' {
			inStep = false
		}
	}
	return slices.DeleteFunc(steps, func(s step) bool { return s.script == "" })
}

func TestParseSteps(t *testing.T) {
	const screen = "Checks\n      evidence\nSteps\n 1  [a] Stop\n    Prose.\n      one &&\n        two\n\n10  [local] Note\nAfterwards\n      no\nR1  [b] Back\n      three\n"
	if got, want := parseSteps(screen, mainSteps), []step{{"1  [a] Stop", "a", "      one &&\n        two\n"}}; !slices.Equal(got, want) {
		t.Errorf("steps %q, want %q", got, want)
	}
	if got, want := parseSteps(screen, rollbackSteps), []step{{"R1  [b] Back", "b", "      three\n"}}; !slices.Equal(got, want) {
		t.Errorf("rollback %q, want %q", got, want)
	}
}

var overrideHint = regexp.MustCompile(`--override '([a-z-]+)=[^']+'`)

// plan returns the printed runbook. It gives the phrases of the checks in consent if it is asked for them; any other
// refusal fails the test.
func (c *cluster) plan(args string, consent ...string) string {
	c.t.Helper()
	line := "novatui plan " + args
	screen, status := c.operate(line)
	if status == exitRefused {
		if len(parseSteps(screen, mainSteps)) > 0 {
			c.t.Errorf("%s is blocked, yet prints commands:\n%s", line, screen)
		}
		for _, hint := range overrideHint.FindAllStringSubmatch(screen, -1) {
			if slices.Contains(consent, hint[1]) && !strings.Contains(line, hint[0]) {
				line += " " + hint[0]
			}
		}
		screen, status = c.operate(line)
	}
	if status != 0 || len(parseSteps(screen, mainSteps)) == 0 {
		c.t.Fatalf("%s: status %d\n%s", line, status, screen)
	}
	c.t.Logf("$ %s", line)
	return screen
}

// follow pastes the steps of a runbook. Each is first pasted on the wrong node, where it must fail. On a customized
// cluster each is also pasted twice.
func (c *cluster) follow(screen, letter string) {
	c.t.Helper()
	for _, s := range parseSteps(screen, letter) {
		c.t.Log(s.head)
		if nodes := c.Nodes(); s.node != operatorsMachine && len(nodes) > 1 {
			wrong := nodes[(slices.Index(nodes, s.node)+1)%len(nodes)]
			if out, err := c.shell(wrong, s.script); err == nil {
				c.t.Fatalf("%s succeeds on %s:\n%s\n%s", s.head, wrong, s.script, out)
			}
		}
		c.paste(s, "first")
		if c.options.Customized {
			c.paste(s, "second")
		}
	}
}

func (c *cluster) paste(s step, time string) {
	c.t.Helper()
	var out string
	var failed bool
	if s.node == operatorsMachine {
		var status int
		out, status = c.operate(s.script)
		failed = status != 0
	} else {
		var err error
		out, err = c.shell(s.node, s.script)
		failed = err != nil
	}
	if failed {
		c.t.Fatalf("%s fails the %s time:\n%s\n%s", s.head, time, s.script, out[max(0, len(out)-2000):])
	}
}

// listKept returns the inodes of a node's WALs and snapshots. A rename keeps them, and a deletion does not.
func (c *cluster) listKept(node string) []string {
	return strings.Fields(c.run(node, fmt.Sprintf(`find %s /opt/backup -xdev -type f \( -name '*.wal' -o -path '*/snapshots/*' -o -name 'k0s_backup_*' \) -printf '%%i:%%f\n'`, c.DataDir)))
}

// repair follows a runbook to a healthy cluster, in which no WAL or snapshot was deleted and novatui finds no fault.
func (c *cluster) repair(screen string) {
	c.t.Helper()
	before := map[string][]string{}
	for _, node := range c.Nodes() {
		before[node] = c.listKept(node)
	}
	c.follow(screen, mainSteps)
	if err := c.checkMembers(); err != nil {
		c.t.Errorf("the last step ended before etcd was healthy: %v", err)
	}
	c.follow(screen, followUpSteps)
	c.requireHealthy()
	for node, files := range before {
		after := c.listKept(node)
		if lost := slices.DeleteFunc(files, func(file string) bool { return slices.Contains(after, file) }); len(lost) > 0 {
			c.t.Errorf("the runbook deleted %s on %s", lost, node)
		}
	}
	c.requireDiagnosedHealthy()
}

func (c *cluster) requireDiagnosedHealthy() {
	c.t.Helper()
	d, status := c.diagnose()
	if d.State != "healthy" || status != 0 || slices.ContainsFunc(d.Causes, func(cause struct{ ID, Node string }) bool { return strings.HasPrefix(cause.ID, "distro-") }) {
		screen, _ := c.operate("novatui diagnose")
		c.t.Errorf("diagnose of a healthy cluster: %s, status %d, %v\n%s", d.State, status, d.Causes, screen)
	}
}

// describeNodes returns what a repair would change first: the units' runs, the config and the directories.
func (c *cluster) describeNodes() (state string) {
	for _, node := range c.Nodes() {
		state += c.run(node, fmt.Sprintf(`systemctl show -p InvocationID -p ActiveState -p UnitFileState %s
find /etc/rancher /etc/k0s /etc/systemd/system /srv/config -type f -printf '%%p %%T@\n' 2>/dev/null | sort
ls -i %s "$(dirname %s)"; ls -d /var/lib/novatui/lease /var/lib/novatui/*/run 2>/dev/null || :`, c.Unit, c.DataDir, c.EtcdDir))
	}
	return state
}

// requireRefusal requires that a command refuses with a text, prints no steps, and changes nothing.
func (c *cluster) requireRefusal(line, text string) {
	c.t.Helper()
	before := c.describeNodes()
	screen, status := c.operate(line)
	if status != exitRefused || !strings.Contains(strings.Join(strings.Fields(screen), " "), text) || len(parseSteps(screen, mainSteps)) > 0 {
		c.t.Errorf("%s: status %d, want a refusal with %q:\n%s", line, status, text, screen)
	}
	if after := c.describeNodes(); after != before {
		c.t.Errorf("%s changed the nodes from\n%s\nto\n%s", line, before, after)
	}
}
