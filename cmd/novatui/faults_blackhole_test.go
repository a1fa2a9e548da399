package main

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/charmbracelet/x/ansi"
	"github.com/creack/pty"

	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
	"github.com/novatui/novatui/workflows/engine"
)

// screenOf is a terminal with the program on it, and all that was drawn.
type screenOf struct {
	t      *testing.T
	master *os.File
	mu     sync.Mutex
	out    bytes.Buffer
}

// wizardOn starts the wizard, as its own process, on a terminal of its own.
func wizardOn(t *testing.T, f *faultLab, args ...string) (*screenOf, *os.Process, func() error) {
	t.Helper()
	cmd := command(t, f.home, append([]string{"--cluster", f.file}, args...)...)
	cmd.Env = append(cmd.Env, "NO_COLOR=1")
	master, err := pty.StartWithSize(cmd, &pty.Winsize{Rows: 50, Cols: 200})
	if err != nil {
		t.Skipf("no pseudo-terminal here: %v", err)
	}
	s := &screenOf{t: t, master: master}
	read := make(chan struct{})
	go func() {
		defer close(read)
		buf := make([]byte, 16<<10)
		for {
			n, err := master.Read(buf)
			s.mu.Lock()
			s.out.Write(buf[:n])
			s.mu.Unlock()
			if err != nil {
				return
			}
		}
	}()
	wait := sync.OnceValue(cmd.Wait)
	t.Cleanup(func() {
		_ = cmd.Process.Kill() // it has ended, unless the test failed
		_ = wait()
		_ = master.Close()
		<-read
	})
	return s, cmd.Process, wait
}

// drawn is the text that was drawn since mark, without escape sequences.
func (s *screenOf) drawn(mark int) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return ansi.Strip(string(s.out.Bytes()[mark:]))
}

func (s *screenOf) mark() int { s.mu.Lock(); defer s.mu.Unlock(); return s.out.Len() }

func (s *screenOf) keys(text string) {
	s.t.Helper()
	if _, err := s.master.WriteString(text); err != nil {
		s.t.Fatal(err)
	}
}

// sees waits until one of the words was drawn since mark, and says how long
// that took.
func (s *screenOf) sees(mark int, limit time.Duration, words ...string) time.Duration {
	s.t.Helper()
	began := time.Now()
	for from, looked := mark, -1; ; time.Sleep(time.Millisecond) {
		// Only what is new is read, and a little before it, where a word may begin.
		if end := s.mark(); end > looked {
			text := s.drawn(from)
			if slices.ContainsFunc(words, func(w string) bool { return strings.Contains(text, w) }) {
				return time.Since(began)
			}
			from, looked = max(mark, end-4096), end
		}
		if time.Since(began) > limit {
			text := s.drawn(mark)
			s.t.Fatalf("none of %q was drawn within %s; the end of it: %q", words, limit, text[max(0, len(text)-3000):])
		}
	}
}

// types sends keys and gives the time until the answer was drawn.
func (s *screenOf) types(text string, words ...string) time.Duration {
	s.t.Helper()
	mark := s.mark()
	s.keys(text)
	return s.sees(mark, time.Minute, words...)
}

// typing opens and closes the help for a while, and gives the worst time
// until the answer was drawn. foot are words that the screen below the help has
// in its last line.
func (s *screenOf) typing(d time.Duration, foot ...string) (worst time.Duration) {
	s.t.Helper()
	for began := time.Now(); time.Since(began) < d; {
		// Backspace goes back as escape does, which the terminal library holds
		// back for a moment: it may begin the sequence of another key.
		worst = max(worst, s.types("?", "On every screen", "What the marks"), s.types("\x7f", foot...))
	}
	return worst
}

// TestFaultBlackHoleKeys: while a run goes on, the network of one node
// swallows everything. The keys of the real program on a real terminal are
// answered without waiting for it, the other nodes go on, and when the network is
// back the run ends proved.
func TestFaultBlackHoleKeys(t *testing.T) {
	labtest.OnlyMore(t)
	f := newFaultLab(t)
	f.mustBreak("lose-all")
	s, _, wait := wizardOn(t, f)
	s.sees(0, time.Minute, "★ recommended")
	s.types("\r", "Preflight")
	s.types("\r", "Type the cluster name")
	s.keys("nova-lab\r")
	f.awaits("the stage that starts etcd", func(e engine.Event) bool {
		return e.Type == engine.StageStarted && e.Stage == "start"
	})
	f.lines["master-3"].BlackHole(true)
	mark := s.mark()
	before := map[string]int{}
	for _, node := range []string{"master-1", "master-2"} {
		before[node] = len(read(t, filepath.Join(f.runDir(), "transcript-"+node+".log")))
	}
	// The shortest wait for a silent node is the 2s of a status query, so a quicker key has not waited.
	// The race detector alone can delay a key that long. With it, only the 15s until the node is given up show.
	limit := 1500 * time.Millisecond
	if labtest.RaceDetector {
		limit = 5 * time.Second
	}
	if worst := s.typing(4*time.Second, "pause", "Pause"); worst > limit {
		t.Errorf("a key was answered only after %s", worst)
	}
	// Guards want to know of all nodes, so a step on another node may wait until the silent one
	// is given up, and not longer.
	for node, size := range before {
		// All that a node has to say may have been said before the network broke. Then its step ends.
		started := func(e engine.Event) bool { return e.Type == engine.StepDone && e.Step == "start/"+node }
		goesOn := func() bool {
			return f.has(started) || shows(s.drawn(mark), read(t, filepath.Join(f.runDir(), "transcript-"+node+".log"))[size:])
		}
		testkit.WaitUntil(t, time.Minute, node+" continues, or is drawn anew, while master-3 is unreachable", goesOn)
	}
	f.lines["master-3"].BlackHole(false)
	s.sees(mark, time.Minute, "etcd is healthy")
	s.keys("q")
	if err := wait(); err != nil {
		t.Error(err)
	}
}

var word = regexp.MustCompile(`[A-Za-z0-9:./-]{10,40}`)

// shows reports whether words of the text were drawn.
func shows(drawn, text string) bool {
	return slices.ContainsFunc(word.FindAllString(text, -1), func(w string) bool { return strings.Contains(drawn, w) })
}
