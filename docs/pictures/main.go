// Command pictures makes the pictures of the docs from the program itself: it breaks and repairs a lab in tmux as a
// person would, and writes the screens that the manual shows as SVG. With -all it writes every screen in every size and
// language instead. It needs tmux and bin/novatui (make pictures).
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/charmbracelet/x/ansi"
)

const (
	clusterName = "nova-lab"
	recording   = "repair.svg"
)

// manualScreens are the screens that the manual shows. No others are committed.
var manualScreens = []string{"changes", "clusters", "dashboard", "incident", "plan", "quiz", "run", "space"}

func main() {
	program := flag.String("program", "bin/novatui", "the program to show")
	out := flag.String("out", "docs/pictures", "directory for the manual's pictures")
	all := flag.String("all", "", "write every screen, size and language into this `directory` instead")
	flag.Parse()
	if err := run(*program, cmp.Or(*all, *out), *all != ""); err != nil {
		fmt.Fprintln(os.Stderr, "pictures:", err)
		os.Exit(1)
	}
}

func run(program, out string, all bool) (err error) {
	ctx, cancel := context.WithTimeout(context.Background(), 15*time.Minute)
	defer cancel()
	t := &terminal{ctx: ctx, out: out, all: all}
	if t.program, err = filepath.Abs(program); err != nil {
		return fmt.Errorf("finding %s: %w", program, err)
	}
	if t.dir, err = os.MkdirTemp("", ""); err != nil {
		return fmt.Errorf("creating a directory for the lab: %w", err)
	}
	t.lab("up")
	t.tmux("new-session", "-d", "-x", strconv.Itoa(usual.w), "-y", strconv.Itoa(usual.h), ";", "set", "status", "off", ";", "set", "remain-on-exit", "on")
	for _, script := range []func(*terminal){recordRepair, showRejoin, showTabs, showRestore, showClusters, showDrill} {
		script(t)
	}
	err, t.ctx = t.err, context.WithoutCancel(ctx)
	// The drill ends first: without its terminal it stops its lab, and may have done so before it is told to.
	for _, stop := range []func(){func() { t.exec(t.program, "drill", "end") }, func() { t.tmux("kill-server") }, func() { t.lab("down") }} {
		t.err = nil
		stop()
		err = errors.Join(err, t.err)
	}
	return errors.Join(err, os.RemoveAll(t.dir))
}

// openBroken injects a fault, and opens the wizard on its diagnosis.
func (t *terminal) openBroken(fault string) {
	t.lab("break", fault)
	t.open("--cluster", filepath.Join(t.dir, "lab", "novatui.yaml"))
	t.waitFor(`› (Rejoin member|Restore).*★`)
}

// recordRepair makes the README's recording, in real time.
func recordRepair(t *terminal) {
	const reading = 5 * time.Second
	t.openBroken("corrupt-db")
	t.began = time.Now()
	t.linger(reading)
	t.press("Enter")
	t.waitFor("Preflight")
	for range 3 {
		t.linger(reading / 4)
		t.press("Down")
	}
	t.linger(reading / 4)
	t.press("Enter")
	t.linger(reading / 4)
	for _, letter := range clusterName {
		t.press("-l", string(letter))
		t.linger(0)
	}
	t.linger(reading / 5)
	t.press("Enter")
	t.waitFor(" DONE ")
	t.linger(reading)
	t.press("Escape")
	t.waitFor("HEALTHY")
	t.linger(reading)
	t.write(recording, animate(t.frames, time.Since(t.began), usual))
	t.began = time.Time{}
}

func showRejoin(t *terminal) {
	t.openBroken("corrupt-wal")
	t.shoot("incident")
	t.press("Enter")
	t.waitFor("Preflight")
	t.shoot("plan")
	t.press("Enter")
	t.waitFor("Type the cluster name")
	t.shoot("confirm", "C-c", "Enter")
	t.press(clusterName, "Enter")
	t.waitFor(`step [6-9]/10`)
	t.press("p")
	t.waitFor("PAUSED")
	t.shoot("run")
	t.press("p")
	t.waitFor(" DONE ")
	t.shoot("result")
	t.press("Enter")
	t.waitFor("REPORT")
	t.shoot("report")
	t.press("Escape")
	t.waitFor("HEALTHY")
}

func showTabs(t *terminal) {
	t.press("3")
	t.waitFor("Largest objects")
	t.shoot("space")
	t.press("2")
	t.waitFor(`searched \d`)
	t.shoot("snapshots")
	t.etcdctl(1, "del", "--prefix", "/registry/deployments/orders/")
	t.press("Enter")
	t.waitFor("▾ Deployment")
	t.press("Down", "Down")
	t.waitFor("apiVersion")
	t.shoot("changes")
	t.press("4")
	t.waitFor(`updated`)
	t.shoot("history")
	t.press("5")
	t.waitFor("Level 1")
	t.shoot("drills")
	t.press("6")
	t.waitFor("deleted: Deployment")
	t.shoot("events")
	t.press("1")
	t.waitFor("Needs attention")
	t.writeKeys(time.Minute)
	t.shoot("dashboard")
	t.press("f")
	t.waitFor("CHOOSE")
	t.shoot("choose")
}

func showRestore(t *terminal) {
	t.openBroken("lose-all")
	t.shoot("incident-restore")
	t.press("Enter")
	t.waitFor("Staged")
	t.press("Enter")
	t.waitFor("Type the cluster name")
	t.shoot("confirm-restore", "C-c", "Enter")
}

// showClusters lists the broken lab beside one that has a backup, and one whose backup was rehearsed too.
func showClusters(t *terminal) {
	const add = `mkdir -p novatui/clusters && sed "s/^cluster: .*/cluster: $1/" "$0/novatui.yaml" >"novatui/clusters/$1.yaml"`
	t.exec("sh", "-c", add, "lab", clusterName)
	for _, name := range []string{"payments", "staging"} {
		t.exec(t.program, "lab", "--dir", filepath.Join(t.dir, name), "up")
		defer func() {
			_ = exec.CommandContext(t.ctx, t.program, "lab", "--dir", filepath.Join(t.dir, name), "down").Run()
		}() //nolint:gosec // also after an error
		t.exec("sh", "-c", add, name, name)
		t.exec(t.program, "backup", "--full", name+"-backups/", "--cluster", name)
	}
	t.exec(t.program, "rehearse", "staging-backups")
	t.open()
	t.waitFor(`(?s)nova-lab +down.*payments +working.*staging +working`)
	t.press("Down")
	t.waitFor("never been rehearsed")
	t.shoot("clusters")
}

func showDrill(t *terminal) {
	t.open("drill", "stop")
	t.waitFor("Incident channel")
	t.press("Enter")
	t.waitFor("enter answer")
	t.press("Enter")
	t.waitFor("What is the root cause")
	t.shoot("quiz")
	t.choose("stopped or killed externally")
	t.choose("Restart members")
	t.waitFor("correct")
	for _, next := range []string{"★ recommended", "Preflight", "y: start"} {
		t.press("Enter")
		t.waitFor(next)
	}
	t.press("y")
	t.waitFor(" DONE ")
	t.press("Enter", "Enter")
	t.waitFor("points")
	t.shoot("score")
}

// choose moves the cursor of a list down to an entry, and selects it.
func (t *terminal) choose(entry string) {
	for t.err == nil {
		before := t.await(entry, func(plain string) bool { return strings.Contains(plain, entry) })
		if strings.Contains(ansi.Strip(before), "› "+entry) {
			t.press("Enter")
			return
		}
		t.press("Down")
		t.await("the cursor", func(plain string) bool { return findCursors(plain) != findCursors(ansi.Strip(before)) })
	}
}

func findCursors(screen string) string {
	return strings.Join(regexp.MustCompile(`› \S+ \S*`).FindAllString(screen, -1), "")
}
