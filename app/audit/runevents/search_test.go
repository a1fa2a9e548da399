package runevents

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"unicode"

	"github.com/novatui/novatui/test/testkit"
)

// A real OpenSearch cannot be made to send these responses.
func TestBrokenSearchIsNeverComplete(t *testing.T) {
	const first = `{"_scroll_id":"s","hits":{"total":{"value":2},"hits":[{"sort":[1]}]}}`
	for want, responses := range map[string][]string{
		"did not return":   {"<html>"},
		"a valid response": {"{}"},
		"OpenSearch's API": {first, `{"hits":{}}`},
		"timed_out":        {`{"timed_out":true,"hits":{}}`},
		"(1/2)":            {first, `{"_shards":{"total":2,"successful":1},"hits":{}}`},
		"denied access":    {first},
	} {
		queue := make(chan string, len(responses))
		for _, body := range responses {
			queue <- body
		}
		close(queue)
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			body, ok := <-queue
			if !ok {
				w.WriteHeader(http.StatusForbidden)
			}
			fmt.Fprint(w, body)
		}))
		client, err := NewClient(t.Context(), Target{URL: server.URL})
		testkit.Must(t, err)
		found, err := client.Search(t.Context(), Search{Index: "*", Limit: 10})
		if !found.Incomplete || !strings.Contains(fmt.Sprint(err), want) || (responses[0] == first) != (len(found.Events) == 1) {
			t.Errorf("want %q: %+v, %v", want, found, err)
		}
		server.Close()
	}
}

func TestSummaryHidesSecrets(t *testing.T) {
	catalog := Catalog{Sources: map[string]Source{"s": {Kinds: map[string]string{"k": "q"}, Summary: []string{"text"}}}}
	for _, text := range []string{
		"/api/v1/namespaces/shop/pods/db/exec?command=mysql&command=--password%3DPLANTED&container=db",
		"auth/token/revoke/hvs.PLANTED01234567890123456",
		"auth/token/lookup/s.PLANTED01234567890123456",
		strings.Repeat("x", maxText-30) + " https://ops:PLANTED01234567890123456789@registry",
	} {
		h := hit{Matched: []string{"s", "s/k"}, Fields: jsonObject{"text": fmt.Appendf(nil, "%q", text)}}
		if got := catalog.describeHit(h).Summary; strings.Contains(got, "PLANTED") || !strings.HasPrefix(got, text[:18]) {
			t.Error(got)
		}
	}
}

func FuzzHitIsPrintable(f *testing.F) {
	catalog, err := LoadCatalog(f.Context(), "")
	testkit.Must(f, err)
	f.Add(`{"message":"a\u001b[2J\r\nb","host":{"name":["x\u0007"]}}`)
	f.Add(`{"log":"` + strings.Repeat("я", 3000) + `","msg":1,"kubernetes":null,"host":{}}`)
	f.Fuzz(func(t *testing.T, record string) {
		h := hit{Matched: []string{"kubelet", "kubelet/api-error"}}
		_ = json.Unmarshal([]byte(record), &h.Fields)
		if e := catalog.describeHit(h); len(e.Summary) > maxText || strings.ContainsFunc(e.Summary+e.Host, unicode.IsControl) {
			t.Errorf("%+v", e)
		}
	})
}

// An empty list in a request would match every record, or download all its fields.
func FuzzCatalogAsksForSomething(f *testing.F) {
	f.Add(DefaultCatalog)
	for _, sources := range []string{"", "a: ", "a: {query: q, summary: [m]}", "a: {query: q, kinds: {k: q}}"} {
		f.Add("time_field: t\nsources: {" + sources + "}")
	}
	f.Fuzz(func(t *testing.T, text string) {
		if c, problem := parseCatalog([]byte(text)); problem.Zero() {
			request, err := json.Marshal(Search{Catalog: c}.buildEventRequest())
			if err != nil || strings.Contains(string(request), `"should":null`) || strings.Contains(string(request), `"_source":null`) {
				t.Errorf("%v: %s", err, request)
			}
		}
	})
}
