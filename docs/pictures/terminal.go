package main

import (
	"context"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/charmbracelet/x/ansi"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/ui/overlay"
)

// limit bounds the wait for one screen.
const limit = 90 * time.Second

type size struct{ w, h int }

var (
	sizes = []size{{80, 24}, {200, 50}, usual}
	// usual is the size between pictures, and of the recording.
	usual = size{120, 36}
)

// terminal is the wizard in tmux. After the first error its methods do nothing, so a script reads as a list of steps.
type terminal struct {
	ctx          context.Context //nolint:containedctx // It lives as long as one script.
	program, out string
	// all asks for every screen, size and language, and not only for the manual's pictures.
	all bool
	// dir has the lab, the state directory and tmux's socket, and is the working directory.
	dir string
	err error
	// frames is the recording since began, which is zero while nothing is recorded.
	frames []frame
	began  time.Time
}

func (t *terminal) exec(program string, args ...string) string {
	if t.err != nil {
		return ""
	}
	cmd := exec.CommandContext(t.ctx, program, args...) //nolint:gosec // tmux, or the program that was named
	cmd.Dir = t.dir
	cmd.Env = append(os.Environ(), "XDG_STATE_HOME="+filepath.Join(t.dir, "state"), "XDG_CONFIG_HOME="+t.dir, "LANG=C.UTF-8", "LC_ALL=C.UTF-8", "COLORTERM=truecolor")
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.err = fmt.Errorf("%s %s: %w: %s", program, strings.Join(args, " "), err, out)
	}
	return string(out)
}

func (t *terminal) tmux(args ...string) string {
	return t.exec("tmux", append([]string{"-S", filepath.Join(t.dir, "tmux"), "-f", os.DevNull}, args...)...)
}

func (t *terminal) lab(args ...string) {
	t.exec(t.program, append([]string{"lab", "--dir", filepath.Join(t.dir, "lab")}, args...)...)
}

// open starts novatui in place of whatever the terminal shows.
func (t *terminal) open(args ...string) {
	t.tmux(append([]string{"respawn-pane", "-k", t.program}, args...)...)
}

func (t *terminal) press(keys ...string) { t.tmux(append([]string{"send-keys"}, keys...)...) }

// await captures the screen until done accepts it, and records what it sees.
func (t *terminal) await(what string, done func(plain string) bool) string {
	tick, deadline := time.NewTicker(100*time.Millisecond), time.Now().Add(limit)
	defer tick.Stop()
	for t.err == nil {
		screen := t.tmux("capture-pane", "-e", "-N", "-p")
		if n := len(t.frames); !t.began.IsZero() && (n == 0 || t.frames[n-1].screen != screen) {
			t.frames = append(t.frames, frame{screen, time.Since(t.began)})
		}
		if done(ansi.Strip(screen)) {
			return screen
		}
		if now := <-tick.C; now.After(deadline) {
			t.err = fmt.Errorf("waiting for %s; the screen was:\n%s", what, ansi.Strip(screen))
		}
	}
	return ""
}

// waitFor waits for a regular expression on the screen.
func (t *terminal) waitFor(pattern string) { t.await(pattern, regexp.MustCompile(pattern).MatchString) }

// linger leaves the screen as it is, for the viewer of the recording or for a chart to fill.
func (t *terminal) linger(d time.Duration) {
	end := time.Now().Add(d)
	t.await("a pause", func(string) bool { return time.Now().After(end) })
}

var cyrillic = regexp.MustCompile(`\p{Cyrillic}`)

// shoot takes the pictures of a screen that were asked for. around is as in shootVariants.
func (t *terminal) shoot(name string, around ...string) {
	switch {
	case t.all:
		t.shootVariants(name, around)
	case slices.Contains(manualScreens, name):
		t.write(name+".svg", t.drawScreen(name, usual, "en"))
	}
}

// drawScreen resizes the terminal, and returns the screen as SVG once it is complete in that size and language.
func (t *terminal) drawScreen(name string, at size, lang string) string {
	t.tmux("resize-window", "-x", strconv.Itoa(at.w), "-y", strconv.Itoa(at.h))
	last := ""
	screen := t.await(name, func(plain string) bool {
		// A frame is complete when its last rule has the new width, and it has stopped changing.
		lines, settled := strings.Split(strings.TrimRight(plain, "\n"), "\n"), plain == last
		last = plain
		return settled && len(lines) == at.h && strings.Count(lines[at.h-2], "─") == at.w-2 && cyrillic.MatchString(lines[at.h-1]) == (lang == "ru")
	})
	const home = "/home/operators" // It takes the place of the temporary directory, in the same width.
	return svg(strings.ReplaceAll(screen, t.dir, home[:min(len(home), len(t.dir))]), at)
}

// shootVariants takes pictures of the screen in every size and language. A question takes no keys but its answer, so
// around is what closes it before the language is switched, and what opens it again.
func (t *terminal) shootVariants(name string, around []string) {
	for _, lang := range msg.Languages {
		for _, at := range sizes {
			t.write(filepath.Join(fmt.Sprintf("%dx%d", at.w, at.h), name+"."+lang+".svg"), t.drawScreen(name, at, lang))
		}
		if len(around) == 0 {
			t.press("L")
		} else {
			t.press(around[0])
			t.linger(2 * overlay.Grace) // Letters right after a question count as its answer.
			t.press("L", around[1])
		}
	}
	t.await("English", func(plain string) bool { return !cyrillic.MatchString(plain) })
}

func (t *terminal) write(name, picture string) {
	if t.err != nil {
		return
	}
	path := filepath.Join(t.out, name)
	if t.err = os.MkdirAll(filepath.Dir(path), 0o755); t.err == nil { //nolint:gosec // Pictures are public.
		t.err = os.WriteFile(path, []byte(picture), 0o644) //nolint:gosec // Pictures are public.
	}
}

// etcdctl runs a command on the lab's first node, a number of times.
func (t *terminal) etcdctl(times int, args ...string) {
	const script = `set -ae; . "$0/etc/etcd.env"; n=$1; shift; for _ in $(seq "$n"); do "$0/opt/etcd/etcdctl" "$@"; done`
	t.exec("sh", append([]string{"-c", script, filepath.Join(t.dir, "lab", "master-1"), strconv.Itoa(times)}, args...)...)
}

// writeKeys gives the lab writes at a changing rate for a while, so that the charts have something to show.
func (t *terminal) writeKeys(d time.Duration) {
	for began := time.Now(); t.err == nil && time.Since(began) < d; t.linger(0) {
		t.etcdctl(1+int(4*math.Abs(math.Sin(time.Since(began).Seconds()/7))), "put", "/pictures", "")
	}
}
