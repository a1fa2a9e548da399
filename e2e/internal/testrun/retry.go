package main

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// maxRetried is how many tests of a package may fail by chance.
const maxRetried = 5

// requirePass judges the attempt of one package. In CI it runs the failed tests once more, with nothing beside them, and
// names those that pass then in the file flaky.
func (t tree) requirePass(ctx context.Context, a attempt) error {
	failure := a.findFailure()
	if failure == nil || t.ciResults == "" || !a.outcomes.mayBeFlaky() {
		return failure
	}
	c := a.narrowToFailures()
	c.name, c.mustRun = strings.Join([]string{"retry of", a.name, c.dirs[0]}, " "), true
	if len(a.tests) > 0 {
		c.name = "retry of " + a.name
	}
	again, err := t.runAttempt(ctx, c)
	if err != nil {
		return err
	}
	if again.findFailure() != nil {
		return failure
	}
	return appendLine(filepath.Join(t.ciResults, "flaky"), c.dirs[0]+" "+strings.Join(a.outcomes.listFailedTests(), " "))
}

// mayBeFlaky reports whether a retry of the failed tests proves a package. If TestMain has failed or the binary was
// killed, the other tests have not run. A data race and a panic are bugs however rare they are.
func (all outcomes) mayBeFlaky() bool {
	count := len(all.listFailedTests())
	return count > 0 && count <= maxRetried && !slices.ContainsFunc(all, func(o *outcome) bool {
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
