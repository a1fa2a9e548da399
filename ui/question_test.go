package ui

import (
	"fmt"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/ui/keys"
)

// TestQuestionsTakeLettersByMeaning: the Russian н, for "no", lies on the key
// of the Latin y. It must start nothing and trust nobody, also where the
// terminal reports the physical key; д says yes.
func TestQuestionsTakeLettersByMeaning(t *testing.T) {
	for _, c := range []struct {
		letter string
		base   rune // of the physical key, with the kitty protocol
		want   keys.Action
	}{
		{"y", 0, keys.Yes}, {"Y", 0, keys.Yes}, {"д", 0, keys.Yes}, {"Д", 0, keys.Yes}, {"д", 'l', keys.Yes},
		{"n", 0, keys.No}, {"н", 0, keys.No}, {"Н", 0, keys.No}, {"н", 'y', keys.No}, {"т", 0, keys.No}, {"т", 'n', keys.No},
		{"z", 'y', ""}, {"l", 0, ""}, {" ", 0, ""}, {"", 'y', ""},
	} {
		press := tea.KeyPressMsg{Code: 'x', Text: c.letter, BaseCode: c.base}
		if got := keys.Answer(press); got != c.want {
			t.Errorf("%q on key %q answers %q, want %q", c.letter, c.base, got, c.want)
		}
		for _, lang := range []string{"en", "ru"} {
			t.Run(fmt.Sprintf("%s %s %c", lang, c.letter, c.base), func(t *testing.T) {
				want := c.want
				if lang == "ru" && strings.EqualFold(c.letter, "y") {
					want = "" // it may have been meant as н: see TestLatinYInRussian
				}
				startsOnYes(t, lang, press, want)
				trustsOnYes(t, lang, press, want)
			})
		}
	}
}

// TestLatinYInRussian: with the Latin layout on, the key that says н sends a y. It starts
// nothing before enter has confirmed it.
func TestLatinYInRussian(t *testing.T) {
	d := drive(t, "ru", "one-down", 80, 24, unfinished)
	d.pass(2 * time.Second)
	d.press("enter", "y")
	d.shows("Если вы имели в виду")
	d.press("n")
	if d.f.runs != 0 {
		t.Fatal("started")
	}
	d.press("enter", "y", "enter")
	d.pass(time.Second)
	if d.f.runs != 1 {
		t.Errorf("%d runs", d.f.runs)
	}
}

// startsOnYes asks whether a run shall go on.
func startsOnYes(t *testing.T, lang string, press tea.KeyPressMsg, want keys.Action) {
	d := drive(t, lang, "one-down", 80, 24, unfinished)
	d.pass(2 * time.Second)
	d.press("enter")
	d.shows(map[string]string{"en": "y: resume the run. n or esc: cancel.", "ru": "д: продолжить операцию. н или esc: отмена."}[lang])
	d.shows(map[string]string{"en": "y yes n no", "ru": "д да н нет"}[lang])
	d.update(press)
	if started := d.f.runs > 0; started != (want == keys.Yes) {
		t.Errorf("started: %t", started)
	}
	if _, open := d.m.s.Overlays.Top(); open != (want == "") {
		t.Errorf("the question is still open: %t", open)
	}
}

// trustsOnYes asks about a host key.
func trustsOnYes(t *testing.T, lang string, press tea.KeyPressMsg, want keys.Action) {
	var answers []string
	d := drive(t, lang, "one-down", 80, 24, func(f *fake) {
		hostKey(f)
		f.questions[0].Reply = func(a string, ok bool) { answers = append(answers, fmt.Sprint(a, ok)) }
	})
	d.shows(map[string]string{"en": "y: it matches", "ru": "д: совпадает"}[lang])
	d.pass(time.Second)
	d.update(press)
	expected := map[keys.Action]string{keys.Yes: "[yestrue]", keys.No: "[false]", "": "[]"}[want]
	if got := fmt.Sprint(answers); got != expected {
		t.Errorf("answered %s, want %s", got, expected)
	}
}

// TestLeaveTwice: in a drill q or Ctrl-C asks whether to leave, and the same key again means it.
func TestLeaveTwice(t *testing.T) {
	for _, key := range []string{"q", "ctrl+c"} {
		d := drive(t, "en", "one-down", 80, 24, drill)
		d.toDiagnose().press(key)
		d.shows("Quit novatui?")
		if d.quit {
			t.Errorf("%s left at once", key)
		}
		if d.press(key); !d.quit {
			t.Errorf("%s twice did not leave", key)
		}
	}
}
