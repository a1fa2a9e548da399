package main

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// requireRetriesProve checks the events of gotestsum, which repeats only the tests that have failed. If TestMain has
// failed or the test binary was killed, the others have not run, and the retry passes without them.
func requireRetriesProve(paths []string) (problems error) {
	for _, path := range paths {
		events, err := readEvents(path)
		if err != nil {
			return err
		}
		attempts := map[string]map[string]status{} // By package, the top-level tests of its running binary.
		for _, e := range events {
			switch {
			case e.Action == "start":
				attempts[e.Package] = map[string]status{}
			case attempts[e.Package] == nil, strings.Contains(e.Test, "/"):
			case e.Action == "run":
				attempts[e.Package][e.Test] = ""
			case e.Test != "" && e.isEnd():
				attempts[e.Package][e.Test] = status(e.Action)
			case status(e.Action) == failed:
				if ends := slices.Collect(maps.Values(attempts[e.Package])); slices.Contains(ends, "") || !slices.Contains(ends, failed) {
					problems = errors.Join(problems, fmt.Errorf("%s has failed outside its tests, or was killed", e.Package))
				}
			}
		}
	}
	return problems
}

// mayBeFlaky reports whether a failure with this output may be retried.
func mayBeFlaky(output []byte) bool {
	return !bytes.Contains(output, []byte("DATA RACE")) && !bytes.Contains(output, []byte("panic:"))
}
