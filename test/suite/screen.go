package suite

import (
	"bytes"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// followLimit is how long somebody goes on who only does what the screen says.
const followLimit = 4 * time.Minute

const exitRefused = 3

// Follow repairs a world as one does who knows nothing but what the screen says: what diagnose
// recommends is planned and applied, and the phrases that the guards name are typed, until the
// cluster is said to be healthy. It gives all that novatui has said meanwhile.
func Follow(t testing.TB, w World) string {
	t.Helper()
	var said strings.Builder
	does := func(args ...string) Answer {
		t.Helper()
		a, typed := Typing(args, func(args ...string) Answer { return call(t, w, nil, args...) })
		fmt.Fprintf(&said, "$ novatui %s\n%s%s\n", strings.Join(append(args, typed...), " "), a.Stdout, a.Stderr)
		return a
	}
	for end, plans := time.Now().Add(followLimit), 0; ; {
		a := does("diagnose")
		command := Recommended(a.Stdout)
		switch {
		case command != nil:
		case Diagnose(t, w).State == "healthy":
			return said.String()
		case time.Now().After(end):
			t.Fatalf("nothing is recommended any more, and the cluster is not healthy:\n%s", a.Stdout)
		default:
			continue // it says that one should wait
		}
		if plans++; time.Now().After(end) {
			t.Fatalf("after %d plans there is still something to do:\n%s", plans, a.Stdout)
		}
		file := filepath.Join(t.TempDir(), "plan.json")
		t.Logf("the screen says: novatui %s", strings.Join(command, " "))
		if a := does(append(command, "--out", file)...); a.Exit != 0 {
			t.Fatalf("what is recommended cannot be planned: exit %d\n%s", a.Exit, a.Stderr)
		}
		if a := does("apply", file, "--confirm", w.Cluster()); a.Exit != 0 {
			t.Fatalf("what is recommended does not end well: exit %d\n%s\n%s", a.Exit, tail(a.Stdout), tail(a.Stderr))
		}
	}
}

// Typing runs a command, and again with the phrases that a refusal names, until there are no new ones.
func Typing(args []string, run func(args ...string) Answer) (a Answer, typed []string) {
	for {
		a = run(append(slices.Clone(args), typed...)...)
		more := false
		for _, phrase := range Phrases(a.Stderr) {
			if !slices.Contains(typed, phrase) {
				typed, more = append(typed, "--override", phrase), true
			}
		}
		if a.Exit != exitRefused || !more {
			return a, typed
		}
	}
}

// Phrases are those that a refusal names: CHECK=PHRASE, for --override.
func Phrases(refusal []byte) []string {
	var all []string
	for _, line := range strings.Split(string(refusal), "\n") {
		if _, flag, found := strings.Cut(line, "--override "); found {
			all = append(all, SplitWords(flag)[0])
		}
	}
	return all
}

// Recommended is the command that diagnose prints last, without the program's name; nil: there is none.
func Recommended(screen []byte) []string {
	_, last, found := bytes.Cut(screen, []byte("\nTo see the plan:\n  novatui plan ")) // others are examples
	if !found {
		return nil
	}
	line, _, _ := strings.Cut(string(last), "\n")
	return append([]string{"plan"}, SplitWords(line)...)
}

// SplitWords takes apart what a shell would, as far as novatui quotes: within '…', and \' between them.
func SplitWords(line string) []string {
	all, quoted, begun := []string{""}, false, false
	for i := 0; i < len(line); i++ {
		last := &all[len(all)-1]
		switch c := line[i]; {
		case c == '\'':
			quoted, begun = !quoted, true
		case c == '\\' && !quoted && i+1 < len(line):
			i++
			*last += line[i : i+1]
			begun = true
		case c == ' ' && !quoted:
			if begun {
				all, begun = append(all, ""), false
			}
		default:
			*last += string(c)
			begun = true
		}
	}
	if !begun && len(all) > 1 {
		all = all[:len(all)-1]
	}
	return all
}

// GuardNewer is the guard that names what is newer than, or parted from, the data that stay.
const GuardNewer = "newer-data-exists"

// Unsaid tells what was not said of keys that are lost: that there is something newer, which has to be
// confirmed by typing, and at least one of the objects by its name. Empty: it was said.
func Unsaid(lost []string, said string) string {
	if len(lost) == 0 {
		return ""
	}
	named := slices.ContainsFunc(lost, func(key string) bool { return strings.Contains(said, path.Base(key)) })
	typed := strings.Contains(said, "--override "+GuardNewer+"=")
	if named && typed {
		return ""
	}
	return fmt.Sprintf("%d keys are gone, such as %s: one of them was named: %v, and their loss confirmed by typing: %v",
		len(lost), lost[0], named, typed)
}
