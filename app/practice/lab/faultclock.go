package lab

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"
)

// The nodes of a lab share the clock of this machine, which nobody may set. So a wrong clock is
// a date command that is wrong, and what a node has to keep its clock right is played: the
// daemon of chrony is a real unit with a process of its own, and where it is told to set the
// clock, that date command goes. etcd's own times are not touched: it measures them by a clock
// that setting the time does not change.

const (
	faultNameClock = "clock"
	unitChrony     = "chrony.service"
	// clockAhead is by how much a wrong clock is ahead.
	clockAhead = 2 * time.Hour
	wrongDate  = "usr/bin/date"
)

// chronyUnit is the unit as Debian has it, without what only real clocks need.
const chronyUnit = `[Unit]
Description=chrony, an NTP client/server
Documentation=man:chronyd(8) man:chronyc(1)

[Service]
ExecStart=%s
Restart=on-failure

[Install]
WantedBy=multi-user.target
`

// dateScript tells the time of a wrong clock. Whoever asks for another time than that of now gets
// the right answer.
const dateScript = `#!/bin/sh
case " $* " in *' -d '* | *' --date'* | *' -r '* | *' --reference'* | *' -j '*) exec '%[1]s' "$@" ;; esac
exec '%[1]s' %[2]s "$@"
`

// faultClock puts the clock of a node ahead. Its time service is installed and does not run.
func faultClock(ctx context.Context, s *supervisor, n *node) error {
	date, err := exec.LookPath("date")
	if err != nil {
		return fmt.Errorf("finding the date command: %w", err)
	}
	if err := n.installChrony(ctx, s.tools()); err != nil {
		return fmt.Errorf("installing a time service on %s: %w", n.Name, err)
	}
	seconds := strconv.Itoa(int(clockAhead.Seconds()))
	shift := "-d '" + seconds + " seconds'"
	if runtime.GOOS == "darwin" {
		shift = "-v +" + seconds + "S"
	}
	path := n.path(wrongDate)
	if err := writeNodeFile(path, fmt.Sprintf(dateScript, date, shift)); err != nil {
		return fmt.Errorf("changing the clock of %s: %w", n.Name, err)
	}
	if err := os.Chmod(path, 0o755); err != nil {
		return fmt.Errorf("changing the clock of %s: %w", n.Name, err)
	}
	said, err := exec.CommandContext(ctx, path, "+%s").Output()
	now, wrong := strconv.ParseInt(strings.TrimSpace(string(said)), 10, 64)
	if err = errors.Join(err, wrong); err != nil {
		return noEffect(n, err)
	}
	if ahead := time.Until(time.Unix(now, 0)); ahead < clockAhead/2 {
		return noEffect(n, fmt.Errorf("its clock is only %s ahead", ahead))
	}
	return nil
}

// installChrony gives the node a time service that neither runs nor starts with the machine.
func (n *node) installChrony(ctx context.Context, tools string) error {
	for _, path := range []string{"usr/sbin/chronyd", "usr/bin/chronyc", "usr/bin/timedatectl"} {
		err := os.MkdirAll(n.path("usr/sbin"), 0o755)
		if err == nil {
			err = os.Symlink(serviceTools(tools), n.path(path))
		}
		if err != nil && !errors.Is(err, fs.ErrExist) {
			return err
		}
	}
	if err := writeNodeFile(n.path("usr/lib/systemd/system/"+unitChrony), fmt.Sprintf(chronyUnit, n.path("usr/sbin/chronyd"))); err != nil {
		return err
	}
	u := n.units[unitChrony]
	if err := u.reload(); err != nil {
		return err
	}
	if _, err := u.runJob(ctx, (*machine).Stop); err != nil {
		return err
	}
	err := os.Remove(n.path("etc/systemd/system/multi-user.target.wants/" + unitChrony))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// ahead is by how much the node's clock is ahead.
func (n *node) ahead() time.Duration {
	if isFile(n.path(wrongDate)) {
		return clockAhead
	}
	return 0
}

func (n *node) keepsTime() bool {
	st, _ := n.units[unitChrony].state()
	return st.Sub == subRunning
}

// runChronyd lives as long as the process that asks for it. By itself it corrects a clock so
// slowly that one this wrong stays wrong.
func runChronyd(ctx context.Context, n *node, out io.Writer) int {
	fmt.Fprintf(out, "chronyd starting\nSystem clock wrong by %.6f seconds\n", -n.ahead().Seconds())
	<-ctx.Done()
	return 0
}

// runChronyc answers what an operator, and novatui, ask the daemon.
func runChronyc(n *node, args []string, stdout, stderr io.Writer) int {
	if !n.keepsTime() {
		fmt.Fprintln(stdout, "506 Cannot talk to daemon")
		return exitFailure
	}
	args = slices.DeleteFunc(slices.Clone(args), func(a string) bool { return strings.HasPrefix(a, "-") })
	switch verb := strings.Join(args[:min(1, len(args))], ""); verb {
	case "waitsync":
		fmt.Fprintf(stdout, "try: 1, refid: 7F7F0101, correction: %.9f, skew: 0.000\n", n.ahead().Seconds())
	case "tracking":
		fmt.Fprintf(stdout, "Reference ID    : 7F7F0101 (the clock of this machine)\nStratum         : 10\nSystem time     : %.9f seconds fast of NTP time\n", n.ahead().Seconds())
	case "makestep":
		if err := os.Remove(n.path(wrongDate)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			fmt.Fprintln(stderr, err)
			return exitFailure
		}
		n.overcome(faultNameClock)
		fmt.Fprintln(stdout, "200 OK")
	default:
		fmt.Fprintln(stdout, "Unrecognized command: the lab has waitsync, tracking and makestep")
		return exitFailure
	}
	return 0
}

// runTimedatectl tells what the node thinks of its clock.
func runTimedatectl(n *node, stdout io.Writer) int {
	service, synchronised := "inactive", "no"
	if n.keepsTime() {
		service = "active"
		if n.ahead() == 0 {
			synchronised = "yes"
		}
	}
	now := time.Now().Add(n.ahead())
	fmt.Fprintf(stdout, "               Local time: %s\n           Universal time: %s\n", now.Format("Mon 2006-01-02 15:04:05 MST"), now.UTC().Format("Mon 2006-01-02 15:04:05 UTC"))
	fmt.Fprintf(stdout, "System clock synchronized: %s\n              NTP service: %s\n", synchronised, service)
	return 0
}
