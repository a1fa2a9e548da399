// Package clierr marks the errors that a command ends with in a way of their own: wrong usage, and those already reported.
package clierr

import (
	"errors"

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
