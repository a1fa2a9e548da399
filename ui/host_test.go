package ui

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/assets/msg"
)

// fakeClass is a class of trainees, each at another place.
type fakeClass struct {
	lang  string
	all   []backend.Trainee
	did   []string
	fails error
}

func someClass(lang string) *fakeClass {
	f := &fakeClass{lang: lang}
	add := func(place string, a drills.Attempt, keys ...string) *backend.Trainee {
		a.Drill, a.At = "corrupt-db", epoch.Add(-time.Minute)
		t := backend.Trainee{Came: true, Connected: true, Seen: drills.Seen{Place: place, Attempt: a, Keys: keys}}
		t.Grade = f.About().Judge(a)
		f.all = append(f.all, t)
		return &f.all[len(f.all)-1]
	}
	add(drills.PlaceLooks, drills.Attempt{Hints: 1}, "enter", "e", "down", "down", "esc", "l")
	add(drills.PlaceRepairs, drills.Attempt{Cause: "db-corrupt", Procedure: "restore", DecidedMS: 41000}, "enter", "enter", "d", "r", "i", "l", "l", "enter")
	add(drills.PlaceDone, drills.Attempt{Cause: "db-corrupt", Procedure: "rejoin", DecidedMS: 30000, RecoveredMS: 95000, Proved: true, Runs: []string{"rejoin"}}, "q").Finished = true
	f.all = append(f.all, backend.Trainee{})
	add(drills.PlaceChooses, drills.Attempt{DecidedMS: 60000}, "up").Word.Paused = true
	add(drills.PlaceStory, drills.Attempt{}).Connected = false
	f.all = append(f.all, backend.Trainee{Came: true, Problem: msg.M("host.unreadable", "why", "unexpected end of JSON input")})
	return f
}

func (f *fakeClass) About() backend.ClassInfo {
	info := backend.ClassInfo{Scenario: newFake(f.lang, "one-down", nil).Drill().Scenario, Fingerprint: "SHA256:iTbhFjgVc3Q6eYy0vV4m3gEuNnXpVYqQ8k1Jc2Xb9cM"}
	for i := range 7 {
		key := fmt.Sprintf("/tmp/novatui-2918374651/trainee-%d", i+1)
		info.Trainees = append(info.Trainees, backend.Invitation{Name: filepath.Base(key), Key: key, Command: "ssh -i " + key + " -p 2222 anna@172.31.100.97"})
	}
	return info
}

func (f *fakeClass) Look(context.Context) []backend.Trainee {
	return append([]backend.Trainee(nil), f.all...)
}

func (f *fakeClass) note(what string, i int) error {
	f.did = append(f.did, fmt.Sprint(what, " ", i))
	return f.fails
}

func (f *fakeClass) Hint(_ context.Context, i int) error   { return f.note("hint", i) }
func (f *fakeClass) Strike(_ context.Context, i int) error { return f.note("strike", i) }
func (f *fakeClass) End(_ context.Context, i int) error {
	f.all[i].Word.Ended = true
	return f.note("end", i)
}

func (f *fakeClass) Pause(_ context.Context, i int, paused bool) error {
	f.all[i].Word.Paused = paused
	return f.note(fmt.Sprint("pause ", paused), i)
}

func driveClass(t testing.TB, f *fakeClass) *driver {
	d := &driver{t: t, now: epoch, f: &fake{}}
	return d.begin(newClass(f, look{lang: f.lang, colour: true}, d.world()), 80, 24)
}

// TestGoldenTrainersTable: the table and the invitations in both languages and all sizes.
func TestGoldenTrainersTable(t *testing.T) {
	for _, lang := range []string{"en", "ru"} {
		var b strings.Builder
		d := driveClass(t, someClass(lang))
		draw := func() {
			for _, s := range sizes {
				d.update(tea.WindowSizeMsg{Width: s.w, Height: s.h})
				view := d.m.render()
				checkFits(t, view, s.w, s.h)
				fmt.Fprintf(&b, "=== %dx%d\n%s\n", s.w, s.h, trimmed(view))
			}
		}
		draw()
		d.press("esc", "down")
		draw()
		compare(t, filepath.Join("testdata", "class."+lang+".txt"), b.String())
	}
}

// TestTrainersKeys: each key does what it says for the chosen trainee, on a Russian layout too, and nobody is sent home
// without a question.
func TestTrainersKeys(t *testing.T) {
	f := someClass("en")
	d := driveClass(t, f)
	d.press("esc", "i", "down", "И", "p", "x", "n")
	d.pass(time.Second) // what is typed at once still belongs to the answer
	d.press("ч")
	d.shows("Dismiss trainee-2?")
	d.press("y")
	d.pass(time.Second)
	d.press("down", "З")
	want := "hint 0, strike 1, pause true 1, end 1, pause true 0, pause true 2, pause true 3, pause true 4, pause true 5, pause true 6"
	if got := strings.Join(f.did, ", "); got != want {
		t.Errorf("did %s\nwant %s", got, want)
	}
	f.did, f.fails = nil, msg.Error{Msg: msg.M("host.no.more")}
	d.press("i")
	d.shows("trainee-3: no hints left.")
	d.press("q")
	d.shows("ends the session for everyone")
	d.press("enter")
	if !d.quit {
		t.Error("it does not end")
	}
}

// seated is the backend of a trainee with a trainer.
type seated struct {
	*fake
	word drills.Word
	seen drills.Seen
}

func (s *seated) Heard() drills.Word { return s.seen.Heard }

func (s *seated) Tell(_ context.Context, seen drills.Seen) (drills.Word, error) {
	s.seen = seen
	return s.word, nil
}

// TestWithATrainer: he sees where the trainee is and what he types; his hint, his pause and his next fault arrive, and
// nothing leads out of the wizard.
func TestWithATrainer(t *testing.T) {
	d := &driver{t: t, now: epoch}
	d.f = newFake("en", "one-down", func() time.Time { return d.now })
	blind(d.f)
	s := &seated{fake: d.f}
	d.begin(newModel(s.services(), look{lang: "en", colour: true}, d.world()), 80, 24)
	place := func(want string) {
		t.Helper()
		d.pass(2 * time.Second)
		if s.seen.Place != want {
			t.Errorf("he is seen at %q, want %q", s.seen.Place, want)
		}
	}
	place(drills.PlaceStory)
	d.press("enter")
	place(drills.PlaceLooks)
	if got := strings.Join(s.seen.Keys, " "); got != "enter" {
		t.Errorf("keys: %s", got)
	}
	d.update(tea.WindowSizeMsg{Width: 80, Height: 60}) // for all of the help
	d.press("?").shows("redraw screen")
	d.hides("shell", "suspend")
	d.update(tea.WindowSizeMsg{Width: 80, Height: 24})
	d.press("esc", "!", "ctrl+z")

	s.word.Hints = 1
	d.pass(3 * time.Second)
	d.shows("Hint 1 of 3")
	if d.press("esc"); s.seen.Attempt.Hints != 1 {
		t.Errorf("%d hints", s.seen.Attempt.Hints)
	}

	began := s.seen.Attempt.At
	s.word.Paused = true
	d.pass(2 * time.Second)
	d.press("enter", "q", "ctrl+c")
	d.shows("The trainer has paused the drill")
	d.hides("I don't know", "Quit novatui?")
	d.pass(time.Minute)
	s.word.Paused = false
	d.pass(2 * time.Second)
	d.hides("paused")
	if d.pass(time.Second); s.seen.Attempt.At.Sub(began) < time.Minute {
		t.Errorf("the pause counts: begun %s, then %s", began, s.seen.Attempt.At)
	}

	d.press("enter")
	place(drills.PlaceAnswers)
	d.press("enter", "enter", "enter")
	place(drills.PlaceChooses)
	s.word.Strikes = 1
	d.pass(2 * time.Second)
	d.shows("Broken again")

	s.word.Ended = true
	if d.pass(2 * time.Second); !d.quit {
		t.Error("he stays although the trainer has ended the session")
	}
}

func (s *seated) services() backend.Services {
	all := s.fake.services()
	all.Seat = s
	return all
}
