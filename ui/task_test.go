package ui

import (
	"context"
	"errors"
	"io/fs"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/assets"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text"
)

// taskLab is the backend of a drill with a task. cmd/novatui plays the same drills against the real servers.
type taskLab struct {
	*fake
	scenario drills.Scenario
	solved   bool
	lost     int
	err      error
}

func (l *taskLab) Drill() backend.Drill {
	return backend.Drill{Scenario: l.scenario, Attempt: drills.Attempt{Drill: l.scenario.Name, At: epoch}}
}

func (l *taskLab) Grade(_ context.Context, a drills.Attempt) (drills.Grade, error) {
	return l.scenario.Judge(a), nil
}

func (*taskLab) PrepareTaskShell(context.Context, string) (backend.Shell, error) {
	return nil, errors.New("no shell in a test")
}

func (l *taskLab) ObserveTask(_ context.Context, a drills.Attempt) (drills.Attempt, msg.Msg, error) {
	a.Proved, a.Lost = l.solved, l.lost
	return a, msg.Raw("state of the lab"), l.err
}

func driveTask(t *testing.T, name, lang string, w, h int) (*driver, *taskLab) {
	t.Helper()
	files, _ := fs.Sub(assets.Drills, "drills/"+name)
	all, err := drills.Load(files, name)
	if err != nil {
		t.Fatal(err)
	}
	d := &driver{t: t, now: epoch}
	d.f = newFake(lang, "healthy", func() time.Time { return d.now })
	d.f.drill, d.f.prod = true, false
	l := &taskLab{fake: d.f, scenario: all[0]}
	return d.begin(newModel(l.services(), look{lang: lang}, d.world()), w, h), l
}

func TestTaskIsGradedOnlyOnceObservedSolved(t *testing.T) {
	d, l := driveTask(t, "namespace-gone", "en", 80, 24)
	d.press("!").shows("no shell in a test")
	d.hides("state of the lab") // It would give the answer away.
	d.press("enter", "2", "enter", "5", "enter").shows("✗ state of the lab", "User anna: wrong", "create them again: correct")
	d.press("enter").hides("RESULT")

	l.solved, l.err = true, errors.New("connection refused")
	d.press("enter").shows("the result is unknown: connection refused")
	d.hides("RESULT")

	l.lost, l.err = 2, nil
	d.press("enter").shows("Not passed: 20 of 100", "2 other objects were lost")
}

func TestTaskScreensFit(t *testing.T) {
	for _, name := range []string{"namespace-gone", "no-login"} {
		for _, lang := range msg.Languages {
			d, l := driveTask(t, name, lang, 60, 20)
			l.solved, l.lost = true, 3
			for _, k := range []string{"i", "esc", "enter", "7", "enter", "2", "enter", "enter"} {
				lines := strings.Split(d.press(k).screen(), "\n")
				for _, line := range lines {
					if text.Width(line) > 60 || len(lines) > 20 {
						t.Fatalf("%s, %s, after %s:\n%s", name, lang, k, d.screen())
					}
				}
			}
			d.shows(msg.New(lang).T("drill.grade.place"))
		}
	}
}

func (l *taskLab) services() backend.Services {
	all := l.fake.services()
	all.Trainer = l
	return all
}
