package backup

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
)

// HasSystemd reports whether this machine was booted with it, as sd_booted(3) does.
func HasSystemd() bool {
	_, err := os.Stat("/run/systemd/system")
	return err == nil
}

// systemdStep is a command that puts the units to work. text says what it waits for.
type systemdStep struct {
	text  string
	words []string
}

// listSteps returns the commands for the result of Units. The follower needs a snapshot, and the rehearsal both.
func listSteps(units []Unit, root bool) []systemdStep {
	systemctl := []string{"systemctl", "--user"}
	if root {
		systemctl = systemctl[:1]
	}
	step := func(text, verb, prefix, ending string) []systemdStep {
		words := slices.Concat(systemctl, strings.Fields(verb))
		for _, u := range units {
			if name := filepath.Base(u.Path); strings.HasPrefix(name, prefix) && strings.HasSuffix(name, ending) {
				words = append(words, name)
			}
		}
		if !strings.HasSuffix(words[len(words)-1], ending) {
			return nil
		}
		return []systemdStep{{text, words}}
	}
	var steps []systemdStep
	// logind asks for permission even if the user lingers already. Without a name it takes the session's owner, also under sudo.
	if me, err := user.Current(); !root && err == nil && !isLingering(me.Username) {
		steps = append(steps, systemdStep{"", []string{"loginctl", "enable-linger", me.Username}})
	}
	steps = append(steps, systemdStep{"", slices.Concat(systemctl, []string{"daemon-reload"})})
	return slices.Concat(steps, step("", "enable --now", "", ".timer"), step("timer.first-backup", "start", savePrefix, ".service"),
		step("", "enable", followPrefix, ".service"), step("", "restart", followPrefix, ".service"),
		step("timer.first-rehearsal", "start", rehearsePrefix, ".service"))
}

func isLingering(name string) bool {
	_, err := os.Stat(filepath.Join("/var/lib/systemd/linger", name))
	return err == nil
}

// StartUnits enables the result of Units, and waits for the first backup and for its rehearsal.
func (c Client) StartUnits(ctx context.Context, units []Unit, root bool) error {
	steps := listSteps(units, root)
	for i, s := range steps {
		if s.text != "" {
			c.Console.PrintWrapped(c.Console.T(s.text))
		}
		out, err := exec.CommandContext(ctx, s.words[0], s.words[1:]...).CombinedOutput() //nolint:gosec // The words are ours, and the names of our units.
		if err == nil {
			continue
		}
		// systemctl only points at the journal, where a service has written why it has failed.
		if s.text != "" && ctx.Err() == nil {
			words := slices.Concat(s.words[1:len(s.words)-2], []string{"--no-pager", "-q", "-o", "cat", "-n", "15", "-u"}, s.words[len(s.words)-1:])
			if logged, _ := exec.CommandContext(ctx, "journalctl", words...).Output(); len(logged) > 0 { //nolint:gosec // likewise
				out = logged
			}
		}
		c.Console.Printf("%s", remote.Clean(strings.TrimSpace(string(out))))
		c.printSteps("timer.steps-left", steps[i:])
		return fmt.Errorf("%w: %w", msg.Error{Msg: msg.M("timer.step-failed", "command", strings.Join(s.words, " "))}, err)
	}
	c.Console.PrintWrapped(c.Console.Printer.Marked().T("timer.protected"))
	return nil
}

// PrintEnableSteps says how the result of Units begins to work, on a machine where StartUnits cannot do that.
func (c Client) PrintEnableSteps(units []Unit, root bool) {
	c.printSteps("timer.enable", listSteps(units, root))
}

func (c Client) printSteps(text string, steps []systemdStep) {
	c.Console.PrintWrapped(c.Console.T(text))
	for _, s := range steps {
		c.Console.Printf("  %s", remote.Command{Argv: s.words}.Line())
	}
}
