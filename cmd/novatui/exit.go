package main

import (
	"context"
	"errors"
	"syscall"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/output/clierr"
	"github.com/novatui/novatui/app/session/runner"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/workflows/engine"
)

// The exit statuses of the contract that no outcome of a run stands for (those
// are engine.Outcome.ExitStatus).
const (
	exitDone        = 0
	exitUsage       = 2 // wrong usage, or a bad file
	exitNeedsAction = 7 // status --check
	exitInterrupted = 130
)

// Short names of what nearly every command returns.
var (
	wrongUsage = clierr.Usage
	badFile    = clierr.BadFile
	near       = clierr.Near
	errSilent  = clierr.ErrReported
)

// exitStatus is the one place where errors become exit statuses. What the
// engine says of a run comes first: its outcomes are ordered so that the
// status never sounds better than the truth.
func exitStatus(ctx context.Context, err error) int {
	if err == nil {
		return exitDone
	}
	var usage *clierr.UsageError
	outcome := engine.OutcomeOf(err)
	switch {
	case outcome != engine.OutcomeFailed:
	case errors.Is(err, errNeedsAction):
		return exitNeedsAction
	case errors.As(err, &usage) && runner.InterruptedBy(ctx) == "": // An interrupted read looks like a bad file.
		return exitUsage
	case runner.InterruptedBy(ctx) != "":
		return exitInterrupted
	}
	return outcome.ExitStatus()
}

// printError writes one clear line, and the hint when there is one.
func (t *terminal) printError(ctx context.Context, err error) {
	if errors.Is(err, errSilent) || errors.Is(err, syscall.EPIPE) { // whoever read the output has enough
		return
	}
	if runner.InterruptedBy(ctx) != "" && errors.Is(err, context.Canceled) {
		t.printf("novatui: %s", t.text("usage.interrupted"))
		return
	}
	t.printParagraph("novatui: " + t.console().FormatError(err))
	var advised interface{ Hint() msg.Msg }
	if errors.As(err, &advised) && !advised.Hint().Zero() {
		t.printf("%s", output.WrapSentence(t.advicePrinter().S(advised.Hint()), "  "))
	}
}
