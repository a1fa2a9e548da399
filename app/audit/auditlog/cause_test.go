package auditlog

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/assets/msg"
)

func printReport(t *testing.T, lang string, r Report) string {
	t.Helper()
	var out bytes.Buffer
	if err := Print(output.Console{Stdout: &out, Printer: msg.New(lang)}, r); err != nil {
		t.Fatal(err)
	}
	return strings.Join(strings.Fields(out.String()), " ")
}

// TestRecordedCases searches the recorded log with the real script.
func TestRecordedCases(t *testing.T) {
	known := func(kind, path string, owners ...subject) subject {
		s := newSubject(kind, path)
		s.found, s.decoded, s.labels, s.owners = true, true, map[string]string{"n": s.Name}, owners
		return s
	}
	names := regexp.MustCompile(`pods/((web-\w+)-\w+)`).FindStringSubmatch(findLine(t, "generic-garbage-collector", "/pods/web-"))
	pod, replicaSet := "shop/"+names[1], "shop/"+names[2]
	for _, c := range []struct {
		subject  subject
		presence Presence
		want     string
	}{
		{known("ConfigMap", "shop/plain"), Absent, `User alice deleted it at .*, from 127.0.0.1, with kubectl/`},
		{known("ConfigMap", "shop/denied"), Exists, `User bob was refused the deletion.*invalid credentials \(401\): 1`},
		{known("ConfigMap", "shop/dry"), Exists, `User alice asked to delete it.*may have been a dry run`},
		{known("ConfigMap", "shop/dry"), PresenceUnknown, `User alice asked to delete it.*A dry run can be logged`},
		{known("ConfigMap", "loud/dry"), Exists, `User alice did a dry run`},
		{known("ConfigMap", "doomed/inside"), Absent, `User alice deleted its Namespace doomed`},
		{newSubject("cm", "doomed/misspelt"), Absent, `asked to delete its Namespace doomed.*could not be verified`},
		{known("Pod", pod, known("ReplicaSet", replicaSet, known("Deployment", "shop/web"))), Absent, `User alice deleted its owner Deployment shop/web`},
		{newSubject("pod", pod), Absent, `alice asked to delete its owner Deployment shop/web.*likely cause`},
		{known("Pod", pod), Absent, `garbage-collector deleted it.*That request was not found`},
		{known("ConfigMap", "shop/label"), Absent, `User alice deleted the collection ConfigMap shop/\* \(n=label\)`},
		{newSubject("cm", "shop/label"), Absent, `alice asked to delete the collection.*likely cause`},
		{known("Pod", "shop/drained"), Absent, `User alice deleted it by eviction`},
		{known("ConfigMap", "shop/as"), Absent, `User alice \(as carol\) deleted it`},
		{known("ConfigMap", "shop/raw"), Absent, `No request that deleted it was found.*the files begin at`},
		{known("ConfigMap", "shop/raw"), Exists, `Last write: create by admin`},
	} {
		search, events := searchLog(t.Context(), &localConn{}, fixture, newObjectFilter(c.subject, time.Time{}))
		slices.SortFunc(events, compareEvents)
		r := Report{Object: c.subject.Object, Presence: c.presence, Events: events, Nodes: []NodeSearch{search}}
		r.findCause(c.subject)
		if got := printReport(t, "en", r); !regexp.MustCompile(c.want).MatchString(got) {
			t.Errorf("want %s in:\n%s", c.want, got)
		}
		for _, lang := range msg.Languages {
			if got := printReport(t, lang, r); regexp.MustCompile(`planted|who\.|<no value>`).MatchString(got) {
				t.Errorf("a request body or an unfilled message in:\n%s", got)
			}
		}
	}
}

func TestDeletionAmongSeveralRequests(t *testing.T) {
	pod := newSubject("Pod", "shop/web-0")
	pod.found = true
	for requests, want := range map[string]string{
		"alice delete, system:node:a delete":            "alice true",
		"alice delete, bob delete":                      "bob true",
		"alice delete, bob deletecollection":            "alice false",
		"alice deletecollection, bob deletecollection":  "alice true",
		"alice delete, ci create":                       "",
		"alice deletecollection, ci create, bob delete": "bob true",
	} {
		var events []Event
		for request := range strings.SplitSeq(requests, ", ") {
			e := Event{Time: time.Unix(int64(len(events)), 0), Object: pod.Object, Outcome: Succeeded}
			e.User, e.Verb, _ = strings.Cut(request, " ")
			switch e.Verb {
			case "create":
				e.Code = 201
			case "deletecollection":
				e.Object.Name = ""
			}
			events = append(events, e)
		}
		got := ""
		if d := pod.findDeletion(events); d != nil {
			got = fmt.Sprint(d.Event.User, " ", d.Certain)
		}
		if got != want {
			t.Errorf("%s: %q, want %q", requests, got, want)
		}
	}
}

func TestEmptyResultsNameTheirReason(t *testing.T) {
	since := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	before, after := since.Add(-time.Minute), since.Add(time.Minute)
	for want, node := range map[string]NodeSearch{
		`^No changes by people[^;]*$`:     {State: Searched, Policy: Logged, From: before, To: after},
		`the files begin at`:              {State: Searched, Policy: Logged, From: after, To: after},
		`before the requested time`:       {State: Searched, Policy: Logged, From: before, To: before},
		`may leave some of these`:         {State: Searched, Policy: MayOmit},
		`^Auditing is off on all nodes`:   {State: Off},
		`^No audit log could be.*timeout`: {State: Unreachable, Error: "timeout"},
	} {
		if got := printReport(t, "en", Report{Since: since, Nodes: []NodeSearch{node}}); !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("want %s in:\n%s", want, got)
		}
	}
}
