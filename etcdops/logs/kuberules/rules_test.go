package kuberules

import (
	"strings"
	"testing"
	"testing/fstest"
)

func TestBadRulesAreRefused(t *testing.T) {
	for rule, want := range map[string]string{
		`confidence: sure, from: f, match: [m]`:                     "confidence",
		`confidence: certain, match: [m]`:                           "from is missing",
		`confidence: certain, from: f, match: ["@nobody & m"]`:      "unknown speaker",
		`confidence: certain, from: f, match: ["!m"]`:               "every line",
		`confidence: certain, from: f, match: [m], remedy: x`:       "remedy",
		`confidence: certain, from: f, match: [m], remedy: rejoin`:  "replaces data",
		`confidence: certain, from: f, match: [m], remedy: restore`: "replaces data",
		`confidence: certain, from: f, match: [m], on: x`:           "place",
		`confidence: certain, from: f, match: [m], values: [(]`:     "values",
	} {
		_, err := load(fstest.MapFS{"rules/kubernetes/a.yaml": {Data: []byte("[{id: a, " + rule + "}]")}})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", rule, err, want)
		}
	}
}
