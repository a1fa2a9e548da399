// Package clierr marks the errors that a command ends with in a way of their own: wrong usage, and those already reported.
package clierr

import (
	"errors"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
)

// UsageError is a command line or a file that cannot be used as it is. Hint
// says what to do instead.
type UsageError struct {
	err  error
	hint msg.Msg
}

// Error implements error.
func (e *UsageError) Error() string { return e.err.Error() }

// Unwrap returns the cause.
func (e *UsageError) Unwrap() error { return e.err }

// Hint says what to do instead.
func (e *UsageError) Hint() msg.Msg { return e.hint }

// Usage makes a UsageError of what is wrong and what to do instead.
func Usage(what, hint msg.Msg) error { return BadFile(msg.Error{Msg: what}, hint) }

// BadFile marks an error of a file that the operator gave.
func BadFile(err error, hint msg.Msg) error {
	if err == nil {
		return nil
	}
	return &UsageError{err: err, hint: hint}
}

// ErrReported marks an error that has been explained already.
var ErrReported = errors.New("explained already")

// Near names the words that somebody may have meant who mistyped one; without any the hint stays.
func Near(given string, words []string, hint msg.Msg) msg.Msg {
	all := &cobra.Command{SuggestionsMinimumDistance: 2}
	for _, word := range words {
		all.AddCommand(&cobra.Command{Use: word, Run: func(*cobra.Command, []string) {}})
	}
	if meant := all.SuggestionsFor(given); len(meant) > 0 {
		return msg.M("usage.hint.near", "commands", meant)
	}
	return hint
}
