package main

import (
	"io"
	"strings"
	"testing"

	"charm.land/lipgloss/v2"
	"github.com/creack/pty"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/practice/drill"
	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/assets/msg"
)

// captureTerminal returns what write prints to a terminal of that width.
func captureTerminal(t *testing.T, width int, write func(tty io.Writer)) string {
	t.Helper()
	own, tty, err := pty.Open()
	if err != nil {
		t.Fatal(err)
	}
	defer own.Close()
	if err := pty.Setsize(own, &pty.Winsize{Rows: 24, Cols: uint16(width)}); err != nil {
		t.Fatal(err)
	}
	go func() {
		defer tty.Close()
		write(tty)
	}()
	shown, _ := io.ReadAll(own) // Linux ends it with EIO.
	return strings.ReplaceAll(string(shown), "\r\n", "\n")
}

// printOnTerminal returns the standard output of a command in a terminal of that width.
func printOnTerminal(t *testing.T, width int, env []string, args ...string) string {
	t.Helper()
	return captureTerminal(t, width, func(tty io.Writer) {
		var said strings.Builder
		if status := (&program{term: terminal{stdout: tty, stderr: &said, env: env}}).run(args); status != exitDone {
			t.Errorf("%v: status %d: %s", args, status, &said)
		}
	})
}

// requireFit fails if a line of shown is wider than width, or ends with a space.
func requireFit(t *testing.T, shown string, width int) {
	t.Helper()
	if shown == "" {
		t.Error("nothing was printed")
	}
	for line := range strings.SplitSeq(shown, "\n") {
		if lipgloss.Width(line) > width || strings.HasSuffix(line, " ") {
			t.Errorf("a line has %d of %d columns, or ends with a space: %q", lipgloss.Width(line), width, line)
		}
	}
}

// TestListsFitTheTerminal covers the tables that app/output does not build itself.
func TestListsFitTheTerminal(t *testing.T) {
	home := t.TempDir() + strings.Repeat("/a-long-directory", 6)
	env := []string{"HOME=" + home, "XDG_STATE_HOME=" + home}
	scenarios, err := drill.LoadScenarios("")
	if err != nil {
		t.Fatal(err)
	}
	results := []drills.Result{{Attempt: drills.Attempt{Drill: scenarios[0].Name}, Grade: drills.Grade{Points: 45}}}
	status := lab.Status{Nodes: []lab.NodeStatus{{
		Name: "master-1", Member: "etcd1", SSHPort: 40022, Unit: lab.UnitStatus{Active: "activating", Sub: "auto-restart"},
		Faults: []lab.FaultState{{Name: "restored-alone"}, {Name: "cert-expired"}}, Etcd: lab.EtcdStatus{Healthy: true, Leader: true},
	}}}
	const host = "ip-10-128-201-117.eu-central-1.compute.internal"
	others := backend.Others{Text: msg.Raw("found"), Found: []backend.Found{{Name: host, Address: host, From: msg.M("others.from.env", "node", host[:17])}}}
	for _, lang := range msg.Languages {
		for _, width := range []int{80, 120} {
			for _, command := range []string{"info", "drill list", "lab break --list"} {
				args := append(strings.Fields(command), "--lang", lang)
				shown, wide := printOnTerminal(t, width, env, args...), printOnTerminal(t, width, env, append(args, "-o", "wide")...)
				table, _, _ := strings.Cut(shown, "\n\n")
				requireFit(t, table, width)
				if strings.Contains(shown, "…") && !strings.Contains(shown, "-o wide") || strings.Contains(wide, "…") {
					t.Errorf("%v: cut without a hint, or with -o wide:\n%s\n%s", args, shown, wide)
				}
			}
			shown := captureTerminal(t, width, func(tty io.Writer) {
				c, p := output.Console{Stdout: tty, Stderr: tty, Printer: msg.New(lang)}, &program{term: terminal{stderr: tty, printer: msg.New(lang)}}
				for _, err := range []error{drill.WriteLabStatus(c, status), drill.WriteList(c, scenarios, results, false), showFound(&p.term, others)} {
					if err != nil {
						t.Error(err)
					}
				}
			})
			requireFit(t, shown, width)
			if strings.Count(shown, host) != 2 {
				t.Errorf("an address that the user agrees to is cut:\n%s", shown)
			}
		}
	}
}
