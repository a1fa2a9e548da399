//go:build e2e && linux

package kubeadm_test

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// commandLimit bounds one command of the operator, a whole repair included.
const commandLimit = 6 * time.Minute

// operate runs a script in the operator's shell, which has novatui in its PATH, and returns its stdout and stderr.
func (c *cluster) operate(script string) (string, error) {
	ctx, cancel := context.WithTimeout(c.ctx, commandLimit)
	defer cancel()
	command := c.Operate(ctx, "bash", "-c", script)
	command.Env = slices.Concat(command.Env, c.env, []string{"PATH=" + binDir + ":" + os.Getenv("PATH")})
	out, err := command.CombinedOutput()
	return string(out), err
}

func (c *cluster) readScreen() string {
	screen, _ := c.operate("novatui diagnose") // the exit status repeats the state
	c.note("$ novatui diagnose\n%s", screen)
	return screen
}

// secretInLog matches a private key, plain or in a kubeconfig's base64, and etcd's password.
var secretInLog = regexp.MustCompile(`PRIVATE KEY|UFJJVkFURSBLRVk|BSSVZBVEUgS0VZ|QUklWQVRFIEtFW|` + etcdPassword)

func (c *cluster) readDiagnosis(flags ...string) (d diagnosis) {
	out, _ := c.operate("novatui diagnose -o json --debug " + strings.Join(flags, " ") + " 2>stderr.txt")
	if err := json.Unmarshal([]byte(out), &d); err != nil {
		c.t.Fatalf("diagnose -o json: %v\n%s", err, out)
	}
	c.note("claim: %s", d)
	log, err := c.operate(`cat "$(sed -n 's/^Debug log: //p' stderr.txt)"`)
	if leaked := secretInLog.FindString(log); err != nil || leaked != "" || !strings.Contains(log, `"verdict"`) {
		c.t.Errorf("the debug log has the secret %q, or no verdict (%v)", leaked, err)
	}
	return d
}

// instruction is some lines to paste into one shell: root's on a node, or without a node the operator's.
type instruction struct {
	node  string
	lines []string
}

// novatuiLine matches a command of novatui that stands alone on its line, or after a label.
var novatuiLine = regexp.MustCompile(`^(?:\s*|.*(?:To run it|[Rr]esume(?: it)?): +)(novatui (plan|apply|resume) .*)$`)

// parseInstructions returns what a screen tells the operator to run, in its order.
func parseInstructions(screen string) (found []instruction) {
	lines := strings.Split(screen, "\n")
	for i := 0; i < len(lines); i++ {
		if label := nodeLabel.FindStringSubmatch(lines[i]); label != nil {
			var commands []string
			for ; i+1 < len(lines) && strings.HasPrefix(lines[i+1], "    "); i++ {
				commands = append(commands, strings.TrimSpace(lines[i+1]))
			}
			for node := range strings.SplitSeq(label[1], ", ") {
				found = append(found, instruction{node, commands})
			}
		} else if m := novatuiLine.FindStringSubmatch(lines[i]); m != nil && (m[2] != "plan" || i > 0 && nextLabel.MatchString(lines[i-1])) {
			found = append(found, instruction{lines: m[1:2]})
		}
	}
	return found
}

func TestParseInstructions(t *testing.T) {
	got := parseInstructions(`  + Run novatui plan defrag some day.
On master-1, as root:
    systemctl start kubelet
    crictl ps
On this machine:
    novatui plan rejoin --node master-2
  novatui plan salvage --gone master-3
To see the plan:
  novatui plan defrag --out p.json
Plan written to p.json. To run it: novatui apply p.json --confirm=x
`)
	want := []instruction{
		{node1, []string{"systemctl start kubelet", "crictl ps"}},
		{"", []string{"novatui plan rejoin --node master-2"}},
		{"", []string{"novatui plan defrag --out p.json"}},
		{"", []string{"novatui apply p.json --confirm=x"}},
	}
	if fmt.Sprintf("%q", got) != fmt.Sprintf("%q", want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// operator does what the screens say and nothing else.
type operator struct {
	*cluster
	findings
	etcdPassword string
	// done are the instructions that were followed. None is followed twice.
	done []string
	// toldHealthy is the sentence with which the last repair reported success, if it left nothing to do.
	toldHealthy string
}

var (
	overrideHint = regexp.MustCompile(`--override '[^']+'`)
	// Only the operator can agree to a loss of data, to old keys, or to less security. Any other refusal contradicts the recommendation.
	consentToLoss = regexp.MustCompile(`'(newer-data-exists|restore-while-quorum|rescue-[a-z-]+|weaker-security)=|=replace-encryption-config `)
)

// follow runs the instructions of a screen, and those that they print in turn. It reports whether there was a new one.
func (o *operator) follow(screen string) (acted bool) {
	mayAskForPhrase := announcesOverride.MatchString(screen)
	var ran []string
	for _, in := range parseInstructions(screen) {
		key := fmt.Sprint(in)
		if in.node != "" {
			key = dropTimes(key)
		}
		if slices.Contains(o.done, key) {
			continue
		}
		o.done, acted = append(o.done, key), true
		if !slices.ContainsFunc(in.lines, func(line string) bool { return in.node == "" && strings.HasPrefix(line, "novatui ") }) {
			o.paste(in)
			continue
		}
		for _, line := range in.lines {
			// The plan that a cause lists is recommended again at the end, and a plan names its apply as well.
			procedure := strings.Join(strings.Fields(line + " - -")[:3], " ")
			if !slices.Contains(ran, procedure) && (len(in.lines) == 1 || !strings.HasPrefix(line, "novatui apply ")) {
				ran = append(ran, procedure)
				o.runNovatui(line, mayAskForPhrase)
			}
		}
	}
	return acted
}

// paste runs the lines in one shell. As in a terminal, a line that fails does not stop the next,
// and a prompt is answered with the password that the operator knows.
func (o *operator) paste(in instruction) {
	script := "failed=0\n"
	for _, line := range in.lines {
		script += "{ " + line + "\n} <<<" + strconv.Quote(o.etcdPassword) + " || failed=1\n"
	}
	run := o.operate
	if in.node != "" {
		run = func(script string) (string, error) { return o.shell(in.node, script) }
	}
	out, err := run(script + "exit $failed")
	o.note("%s# %s\n%s", in.node, strings.Join(in.lines, "\n"), out)
	o.require(err == nil, "unusable advice: a command fails on %q: %s", in.node, strings.Join(in.lines, "; "))
	o.toldHealthy = ""
}

// runNovatui runs one printed line, with the phrases that a refusal asks for.
func (o *operator) runNovatui(line string, mayAskForPhrase bool) {
	out, err := o.operate(line)
	o.note("$ %s\n%s", line, out)
	planning := strings.HasPrefix(line, "novatui plan ")
	if hints := overrideHint.FindAllString(unwrap(out), -1); planning && err != nil && len(hints) > 0 && !strings.Contains(line, hints[0]) {
		needsConsentOnly := !slices.ContainsFunc(hints, func(hint string) bool { return !consentToLoss.MatchString(hint) })
		// Only a plan tries the encryption keys, so no diagnosis can announce this question.
		asksAboutKeys := strings.Contains(unwrap(out), "=replace-encryption-config ")
		o.require((mayAskForPhrase || asksAboutKeys) && needsConsentOnly, "unusable advice: the preflight checks refuse %s: %s", line, hints)
		slices.Sort(hints)
		o.runNovatui(line+" "+strings.Join(slices.Compact(hints), " "), mayAskForPhrase)
		return
	}
	o.require(err == nil, "unusable advice: %s: %v", line, err)
	if !planning {
		o.toldHealthy = saysHealthy.FindString(unwrap(out))
	}
	if planning && err == nil {
		// A new plan may be saved under the name of the last one.
		o.done = slices.DeleteFunc(o.done, func(key string) bool { return strings.Contains(key, "novatui apply") })
	}
	if !o.follow(out) && planning && err == nil && !strings.Contains(line, "--out") {
		o.require(false, "unusable advice: %s does not say how to run the plan", line)
		o.runNovatui(line+" --out plan.json", mayAskForPhrase)
	}
}
