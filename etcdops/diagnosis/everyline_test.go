package diagnosis_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/diagnosis/explain"
	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/test/testkit/logtest"
)

// TestEveryLineAgrees gives single lines to both commands: those that the rules
// themselves are made of, and every different line that a really broken etcd
// wrote. What diagnose knows of a line, explain must know when it is pasted.
func TestEveryLineAgrees(t *testing.T) {
	texts := append(ownLines(), "panic: failed to open database")
	own := len(texts)
	seen := map[string]bool{}
	for _, file := range logtest.MadeFiles(t) {
		for _, c := range logtest.ReadCases(t, file) {
			for _, l := range c.Log {
				in := etcdlog.Parse(nodeops.LogLine{Text: l})
				if key := in.Level + in.Caller + firstWords(in.Msg+" "+in.Err); !seen[key] {
					seen[key] = true
					texts = append(texts, l)
				}
			}
		}
	}
	f := diagnosis.Cluster(3)
	diagnosis.Crashing(&f, 2)
	known := 0
	for _, text := range texts {
		f.Nodes[1].Journal = nil
		for i, l := range strings.Split(text, "\n") {
			f.Nodes[1].Journal = append(f.Nodes[1].Journal, nodeops.LogLine{N: i + 1, Text: l})
		}
		diagnosis.CaseIDs(logtest.Case{}, &f, 2) // whether that is another cluster no line can say
		x, err := explain.Texts(explain.Input{Log: []explain.Text{{Name: "log", R: strings.NewReader(text)}}, UnitState: "activating (auto-restart)", Members: 3, Down: 1})
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range diagnosis.Diagnose(f).Causes {
			fromLog := slices.ContainsFunc(c.Evidence, func(e etcdops.Evidence) bool { return e.Source == "log" })
			if c.ID == "unknown" || !fromLog {
				continue
			}
			known++
			// These lines have a second reading, such as a wrong clock, a slow disk or another version, and explain cannot measure.
			ambiguous := slices.Contains([]string{"cert-expired", "lock-held", "network-partition"}, c.ID) || strings.Contains(text, "determined cluster version") ||
				c.ID == "wal-corrupt" && (strings.Contains(text, "wal: snapshot") || strings.Contains(text, "wal: conflicting"))
			if !slices.ContainsFunc(x.Causes, func(o etcdops.Cause) bool {
				return o.ID == c.ID && (ambiguous || o.Confidence.Weight() >= c.Confidence.Weight())
			}) {
				t.Errorf("diagnose says %s (%s), explain %s (%s) of\n%s", c.ID, c.Confidence, x.Causes[0].ID, x.Causes[0].Confidence, text)
			}
		}
	}
	t.Logf("%d lines of the rules, %d of samples; diagnose names a cause of %d", own, len(texts)-own, known)
	if known < 100 {
		t.Errorf("only %d lines say anything to diagnose", known)
	}
}

// firstWords tells lines apart without their numbers.
func firstWords(s string) string {
	return strings.Map(func(r rune) rune {
		if r >= '0' && r <= '9' {
			return -1
		}
		return r
	}, s[:min(len(s), 80)])
}

// ownLines are records that say just what the rules look for, one for each
// alternative of each rule that diagnose has, with what must be said besides.
func ownLines() []string {
	var all []string
	for _, r := range logrules.For(logrules.Etcd).List {
		if r.Pasted {
			continue
		}
		with := ""
		for _, m := range r.With {
			with += linesFor(m)[0] + "\n"
		}
		for _, m := range r.Match {
			for _, l := range linesFor(m) {
				all = append(all, with+l)
			}
		}
	}
	return all
}

// linesFor are records that a pattern matches, one for each alternative of what it needs.
func linesFor(m logrules.Pattern) []string {
	first := func(a []string) string { return strings.Join(a[:min(len(a), 1)], "") }
	var all []string
	for _, said := range m.Needs() {
		record := map[string]string{"level": "panic", "msg": first(m.Msg), "error": first(m.Error), "caller": first(m.Caller)}
		if len(m.Level) > 0 {
			record["level"] = first(m.Level)
		}
		switch {
		case slices.Contains(m.Msg, said):
			record["msg"] = said
		case slices.Contains(m.Text, said):
			record["msg"] = strings.TrimSpace(record["msg"] + " " + said)
		default:
			record["error"] = said
		}
		if !slices.Contains(m.Text, said) && len(m.Text) > 0 {
			record["msg"] += " " + first(m.Text)
		}
		for k, v := range m.Fields {
			record[k] = v
		}
		b, err := json.Marshal(record)
		if err != nil {
			panic(err)
		}
		all = append(all, string(b))
	}
	return all
}
