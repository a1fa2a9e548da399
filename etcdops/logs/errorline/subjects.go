package errorline

import (
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/logs/logsource"
)

var loggingPackage = regexp.MustCompile(`(?:"caller": ?"|\t)(\w+)[^\s"/]*/\w+\.go:|\b[WEC] \| (?:\w+/)*(\w+): `)

// findSubject goes by the innermost clause that has one, and then by the package of etcd that wrote the line.
func findSubject(said, message string, byEtcd bool) *logrules.Rule {
	subjects, by := logrules.For(logrules.Subjects), logsource.Unknown
	if byEtcd || strings.Contains(strings.ToLower(said), "etcd") {
		by = logsource.Etcd
	}
	// An installer's checks of an external etcd all fail alike when it is not reached.
	if external := subjects.Rule("external"); external.Matches(logrules.NewText(by, said)) {
		return external
	}
	for _, clause := range slices.Backward(strings.Split(said, ": ")) {
		if s := subjects.First(logrules.NewText(by, clause)); s != nil {
			return s
		}
	}
	if m := loggingPackage.FindStringSubmatch(message); m != nil && by == logsource.Etcd {
		return subjects.First(&logrules.Line{Package: m[1] + m[2]})
	}
	return nil
}

// Inner returns the error that the other clauses wrap, if it is a sentence of no known kind.
func (f Failure) Inner() string {
	at := strings.LastIndex(f.Clause, ": ")
	if at < 0 {
		return ""
	}
	inner := f.Clause[at+2:]
	if strings.Count(inner, " ") < 3 || strings.ContainsAny(inner, "={}") || findKind(inner).ID != Other {
		return ""
	}
	return inner
}
