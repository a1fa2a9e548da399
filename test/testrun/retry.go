package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// maxFlaky is how many packages or units may fail by chance in one stage of CI. It also limits the time of the retries.
const maxFlaky = 3

// retryFailures returns an error for the failed attempts, each of one package. In CI it first runs them once more, with
// nothing beside them, and names those that pass then in the file flaky.
func (t tree) retryFailures(ctx context.Context, failures []attempt) (err error) {
	mayPass := t.ciResults != "" && len(failures) <= maxFlaky && !slices.ContainsFunc(failures, func(a attempt) bool { return !a.outcomes.mayBeFlaky() })
	for i, a := range failures {
		if mayPass {
			// All of it runs again, because TestMain looks for leaks only once the tests have passed.
			c := a.call
			c.name, c.mustRun = fmt.Sprint("retry ", i+1, " of ", a.name), true
			again, errRun := t.runAttempt(ctx, c)
			if mayPass = errRun == nil && again.findFailure() == nil; mayPass {
				err = errors.Join(err, appendLine(filepath.Join(t.ciResults, "flaky"), a.dirs[0]+" "+strings.Join(a.outcomes.listFailedTests(), " ")))
				continue
			}
			err = errors.Join(err, errRun)
		}
		err = errors.Join(err, a.findFailure())
	}
	if ctx.Err() != nil {
		stopLeftovers()
	}
	return err
}

// mayBeFlaky is false for a failure outside the tests, a binary that was killed, a data race and a panic. These are bugs
// however rare they are.
func (all outcomes) mayBeFlaky() bool {
	return len(all.listFailedTests()) > 0 && !slices.ContainsFunc(all, func(o *outcome) bool {
		return o.status == "" || o.status == failed && o.hasCrashed
	})
}

func appendLine(path, line string) error {
	file, err := os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600) //nolint:gosec // The developer names the directory.
	if err != nil {
		return err
	}
	_, err = file.WriteString(line + "\n")
	return errors.Join(err, file.Close())
}
