package screens

import (
	"time"

	"github.com/novatui/novatui/assets/msg"
)

// flashFor is how long a flash stays.
const flashFor = 8 * time.Second

// Flash is a sentence that the footer shows for a while.
type Flash struct {
	Now func() time.Time

	text msg.Msg
	at   time.Time
	// isTrue, unless it is nil, ends it early.
	isTrue func() bool
}

// Show replaces the sentence.
func (f *Flash) Show(m msg.Msg) { f.showWhile(m, nil) }

// showWhile is Show for a sentence that can stop being true.
func (f *Flash) showWhile(m msg.Msg, isTrue func() bool) { f.text, f.at, f.isTrue = m, f.Now(), isTrue }

// Current returns the sentence, and whether it is to be shown now.
func (f *Flash) Current() (msg.Msg, bool) {
	return f.text, !f.text.Zero() && f.Now().Sub(f.at) < flashFor && (f.isTrue == nil || f.isTrue())
}
