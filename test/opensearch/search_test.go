//go:build unix

package opensearch_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/vaulttest"
)

// incident is the time of the stored records.
var incident = time.Date(2021, 3, 4, 5, 0, 0, 0, time.UTC)

type timeline struct {
	Total      int
	Incomplete bool
	Unseen     []string `json:"sources_without_records"`
	Events     []struct {
		Time                  time.Time
		Source, User, Summary string
		Kinds                 []string
		ID                    int `json:",string"`
	}
}

// responder searches the hour of the incident.
type responder struct {
	operator
	server
}

func (r responder) print(t *testing.T, status int, args ...string) string {
	t.Helper()
	return r.run(t, status, append([]string{"events", "search", string(r.server), "--until", "2021-03-04 06:00:00 UTC"}, args...)...)
}

func (r responder) search(t *testing.T, status int, args ...string) (found timeline) {
	t.Helper()
	_, out, _ := strings.Cut(r.print(t, status, append(args, "-o", "json")...), "{")
	must(t, json.NewDecoder(strings.NewReader("{"+out)).Decode(&found))
	return found
}

// storeRecords adds a time to each JSON object, as a log collector does. Their positions are their IDs, and each 300 share
// a time, which is more than a page.
func (s server) storeRecords(t *testing.T, index, settings string, records []string) {
	t.Helper()
	s.expect(t, http.StatusOK, http.MethodPut, "/"+index, settings)
	var body strings.Builder
	for i, record := range records {
		at := incident.Add(time.Duration(i/300) * time.Second).Format(time.RFC3339)
		fmt.Fprintf(&body, "{\"index\":{\"_id\":\"%d\"}}\n{\"@timestamp\":%q,%s\n", i, at, record[1:])
		if body.Len() > maxRequest/2 || i == len(records)-1 {
			if out := s.expect(t, http.StatusOK, http.MethodPost, "/"+index+"/_bulk?refresh", body.String()); bytes.Contains(out, []byte(`"errors":true`)) {
				t.Fatalf("%s", out)
			}
			body.Reset()
		}
	}
}

// searchMappings checks the search in records with OpenSearch's default mapping, and with keywords and nanoseconds.
func (r responder) searchMappings(t *testing.T, index string, records []string, check func(timeline)) {
	t.Helper()
	for i, settings := range []string{`{}`, `{"mappings":{"properties":{"@timestamp":{"type":"date_nanos"},"message":{"type":"text"}},
		"dynamic_templates":[{"all":{"match_mapping_type":"string","mapping":{"type":"keyword"}}}]}}`} {
		name := fmt.Sprint(index, "-", i)
		r.storeRecords(t, name, settings, records)
		check(r.search(t, 0, "--index", name))
	}
}

func readLines(t *testing.T, path string) []string {
	content, err := os.ReadFile(path)
	must(t, err)
	return strings.Split(strings.TrimSpace(string(content)), "\n")
}

func expectKinds(t *testing.T, want map[string]int) func(timeline) {
	return func(found timeline) {
		got := map[string]int{}
		for _, e := range found.Events {
			for _, kind := range e.Kinds {
				got[kind]++
			}
		}
		if !maps.Equal(got, want) {
			t.Errorf("got %v, want %v: %+v", got, want, found)
		}
	}
}

func (r responder) testPages(t *testing.T) {
	const n = 1100
	records := slices.Repeat([]string{`{"SYSLOG_IDENTIFIER":"kubelet","MESSAGE":"\"Probe failed\""}`}, n)
	r.storeRecords(t, "many-0", `{"settings":{"number_of_shards":3}}`, records[:600])
	r.storeRecords(t, "many-1", `{"mappings":{"properties":{"@timestamp":{"type":"date_nanos"}}}}`, records)
	found, seen := r.search(t, 0, "--index", "many-*", "--limit", "5000"), make([]int, n)
	for i, e := range found.Events {
		if seen[e.ID]++; e.Time.Before(found.Events[max(0, i-1)].Time) || e.Time.Sub(incident) != time.Duration(e.ID/300)*time.Second {
			t.Fatalf("event %d: %+v", i, e)
		}
	}
	if want := append(slices.Repeat([]int{2}, 600), slices.Repeat([]int{1}, n-600)...); found.Total != n+600 || !slices.Equal(seen, want) {
		t.Errorf("%d events, by ID: %v", found.Total, seen)
	}
	if newest := r.search(t, 0, "--index", "many-*", "--limit", "300"); len(newest.Events) != 300 || newest.Events[0].ID < 600 || newest.Total != n+600 {
		t.Errorf("%+v", newest)
	}
	// novatui does not wait for a busy server to free a scroll. One that it never frees lasts a minute.
	testkit.WaitUntil(t, 45*time.Second, "no scroll is open", func() bool {
		return bytes.Contains(r.expect(t, http.StatusOK, http.MethodGet, "/_nodes/stats/indices/search", ""), []byte(`"scroll_current":0`))
	})
}

func (r responder) testNothing(t *testing.T) {
	r.storeRecords(t, "quiet", `{}`, []string{`{"SYSLOG_IDENTIFIER":"kubelet","MESSAGE":"nothing of note"}`})
	for args, unseen := range map[string]bool{"--index=quiet": false, "--index=absent-*": true, "--until=2019-01-01 00:00": true} {
		found := r.search(t, 0, args)
		if found.Events == nil || len(found.Events) > 0 || slices.Contains(found.Unseen, "kubelet") != unseen || !slices.Contains(found.Unseen, "neuvector") {
			t.Errorf("%s: %+v", args, found)
		}
	}
	if out := r.print(t, 0, "--index=quiet"); !strings.Contains(out, "UTC: 0.\nNo records at all") {
		t.Error(out)
	}
}

func (r responder) testFailures(t *testing.T) {
	record := []string{`{"SYSLOG_IDENTIFIER":"kubelet","MESSAGE":"Started kubelet"}`}
	r.storeRecords(t, "half-0", `{}`, record)
	r.storeRecords(t, "half-1", `{"mappings":{"properties":{"@timestamp":{"type":"text"}}}}`, record)
	defer r.expect(t, http.StatusOK, http.MethodDelete, "/half-1", "")
	if found := r.search(t, 1, "--index=half-*"); !found.Incomplete || len(found.Events) != 1 {
		t.Errorf("%+v", found)
	}
	for arg, want := range map[string]string{"--index=absent": "index_not_found_exception", "--query=a:(": "parse", "--index=half-*": "half-1"} {
		if out := r.print(t, 1, "--index=half-0", arg); !strings.Contains(out, want) || strings.Contains(out, "Events found") {
			t.Errorf("%s: %s", arg, out)
		}
	}
}

// The log is from a real kube-apiserver.
func (r responder) testKubernetes(t *testing.T) {
	r.searchMappings(t, "api", readLines(t, "../../app/audit/auditlog/testdata/audit.log"),
		expectKinds(t, map[string]int{"config-change": 16, "workload-change": 11, "cluster-change": 3, "denied": 2, "authentication": 2}))
	if found := r.search(t, 0, "--index=api-*", "--kind=denied", "--query=responseStatus.code:403"); found.Total != 2 || found.Events[0].User == "" {
		t.Errorf("%+v", found)
	}
	if out := r.print(t, 0, "--index=api-0", "--kind=denied", "--limit=1"); !strings.Contains(out, "configmaps/denied 40") || !strings.Contains(out, "Only the newest") {
		t.Error(out)
	}
}

func (r responder) testStarVault(t *testing.T) {
	log := filepath.Join(t.TempDir(), "audit.log")
	v := vaulttest.Start(t, t.TempDir())
	v.Call(http.MethodPut, "sys/audit/file", `{"type":"file","options":{"file_path":"`+log+`"}}`, nil)
	v.Call(http.MethodPut, "sys/auth/userpass", `{"type":"userpass"}`, nil)
	v.Call(http.MethodPut, "auth/userpass/users/ops", `{"password":"right"}`, nil)
	v.Call(http.MethodPut, "sys/policies/acl/none", `{"policy":"# none"}`, nil)
	v.Call(http.MethodGet, "sys/policies/acl/none", "", nil)
	v.Call(http.MethodPut, "cubbyhole/auth/app/login", `{"a":"b"}`, nil)
	leader := v.AwaitLeader()
	leader.Call("", http.MethodPut, "auth/userpass/login/ops", `{"password":"right"}`)
	leader.Call("", http.MethodPut, "auth/userpass/login/ops", `{"password":"wrong"}`)
	leader.Call("expired", http.MethodGet, "sys/mounts", "")
	leader.Call(v.RootToken, http.MethodGet, "sys/storage/raft/snapshot", "")
	v.Call(http.MethodPut, "auth/token/revoke-self", "", nil)
	r.searchMappings(t, "secrets", readLines(t, log),
		expectKinds(t, map[string]int{"config-change": 2, "role-change": 1, "policy-change": 1, "login": 2, "denied": 2, "backup": 1, "logout": 1}))
}

// The samples are constructed from the messages and fields of each program's source.
func (r responder) testSamples(t *testing.T) {
	var want, records []string
	for _, line := range readLines(t, "testdata/samples.txt") {
		kind, record, _ := strings.Cut(line, " ")
		want, records = append(want, kind), append(records, record)
	}
	r.searchMappings(t, "logs", records, func(found timeline) {
		got := slices.Repeat([]string{"-"}, len(want))
		for i, e := range found.Events {
			if i > 0 && e.ID < found.Events[i-1].ID {
				t.Errorf("event %d is out of order", e.ID)
			}
			got[e.ID] = e.Source + "/" + strings.Join(e.Kinds, ",")
		}
		if !slices.Equal(got, want) || strings.Contains(fmt.Sprint(found), "PLANTED") {
			t.Errorf("got  %v\nwant %v\n%+v", got, want, found)
		}
	})
	catalog := filepath.Join(t.TempDir(), "catalog.yaml")
	own := r.run(t, 0, "events", "search", "--print-catalog") + "  shop: {query: 'app:shop', summary: [message], kinds: {probe: probe}}\n"
	must(t, os.WriteFile(catalog, []byte(own), 0o600))
	expectKinds(t, map[string]int{"probe": 2})(r.search(t, 0, "--catalog", catalog, "--source", "shop"))
}
