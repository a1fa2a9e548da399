package runevents

import (
	"bytes"
	"context"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
)

// loadErrors returns errors that OpenSearch 3.5.0 sent, by name, without nested causes. The one named "denied" was not
// recorded, because conda-forge's build has no security plugin.
func loadErrors(t *testing.T) map[string]map[string]any {
	data, err := os.ReadFile("testdata/errors.json")
	must(t, err)
	all := map[string]map[string]any{
		"created": {"status": 201, "result": "created"},
		"denied":  {"status": 403, "error": cause{"security_exception", "no permissions for [indices:data/write/bulk[s]]"}},
	}
	must(t, json.Unmarshal(data, &all))
	return all
}

// bulk is a request to the bulk API.
type bulk struct {
	path string
	ids  []string
	size int
}

// server replays responses. A test changes its fields before it sends.
type server struct {
	*httptest.Server
	// template handles the template's path; nil means that the template is installed.
	template http.HandlerFunc
	// intercept may respond to a bulk request itself.
	intercept func(w http.ResponseWriter, r *http.Request, b bulk) bool
	// items name the responses for an ID, in order. After the last one, the event is created.
	items map[string][]string

	mu     sync.Mutex
	bulks  []bulk
	pauses []time.Duration
}

func newServer(t *testing.T) *server {
	recorded := loadErrors(t)
	s := &server{}
	s.Server = httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s.mu.Lock()
		defer s.mu.Unlock()
		if r.URL.Path == "/"+templatePath {
			if s.template != nil {
				s.template(w, r)
			}
			return
		}
		b := parseBulk(t, r)
		s.bulks = append(s.bulks, b)
		if s.intercept != nil && s.intercept(w, r, b) {
			return
		}
		var items []any
		for _, id := range b.ids {
			name := "created"
			if left := s.items[id]; len(left) > 0 {
				name, s.items[id] = left[0], left[1:]
			}
			items = append(items, map[string]any{"create": map[string]any{"_id": id, "status": recorded[name]["status"], "error": recorded[name]["error"]}})
		}
		json.NewEncoder(w).Encode(map[string]any{"items": items})
	}))
	s.Config.ErrorLog = log.New(io.Discard, "", 0)
	t.Cleanup(s.Close)
	return s
}

func parseBulk(t *testing.T, r *http.Request) bulk {
	body, _ := io.ReadAll(r.Body)
	if !bytes.HasSuffix(body, []byte("\n")) || r.Method != http.MethodPost || r.Header.Get("Content-Type") != "application/x-ndjson" {
		t.Errorf("%s %s: %.200s", r.Method, r.Header.Get("Content-Type"), body)
	}
	b := bulk{path: r.URL.Path, size: len(body)}
	for pair := range slices.Chunk(slices.Collect(bytes.Lines(body)), 2) {
		var action struct{ Create item }
		var d Document
		if err := errors.Join(json.Unmarshal(pair[0], &action), json.Unmarshal(pair[1], &d)); err != nil || action.Create.ID != d.Event.ID {
			t.Errorf("%v: %s", err, pair)
		}
		b.ids = append(b.ids, d.Event.ID)
	}
	return b
}

func writeFile(t *testing.T, content string) string {
	path := filepath.Join(t.TempDir(), "file")
	must(t, os.WriteFile(path, []byte(content), 0o600))
	return path
}

func encodePEM(kind string, der []byte) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}))
}

// start returns a target with the server's CA.
func (s *server) start(t *testing.T) Target {
	s.StartTLS()
	return Target{URL: s.URL, CAFile: writeFile(t, encodePEM("CERTIFICATE", s.Certificate().Raw))}
}

// send starts the server and sends with a password.
func (s *server) send(t *testing.T, documents []Document) (Result, error) {
	target := s.start(t)
	target.User, target.PasswordFile = "novatui", writeFile(t, planted+"\n")
	return s.sendTo(t, target, documents)
}

func (s *server) sendTo(t *testing.T, target Target, documents []Document) (Result, error) {
	c, err := NewClient(t.Context(), target)
	must(t, err)
	c.pause = func(_ context.Context, d time.Duration) error {
		s.pauses = append(s.pauses, d)
		return nil
	}
	return c.Send(t.Context(), documents)
}

// newDocuments returns events with the IDs 0 to n-1.
func newDocuments(n int) []Document {
	documents := slices.Repeat(Convert(newTroubledRun())[:1], n)
	for i := range documents {
		documents[i].Event.ID = fmt.Sprint(i)
	}
	return documents
}

func findMessageID(err error) string {
	if worded, ok := errors.AsType[msg.Error](err); ok {
		return worded.Msg.ID
	}
	if err != nil {
		return err.Error()
	}
	return ""
}

func formatCounts(r Result) string {
	return fmt.Sprint(r.Stored, r.Duplicates, len(r.Rejected), r.CountUnconfirmed())
}

func TestEveryItemIsRead(t *testing.T) {
	for name, c := range map[string]struct {
		second                []string // responses for the second of three events
		counts, requests, err string   // counts are stored, duplicates, rejected and unconfirmed
	}{
		"created":           {nil, "3 0 0 0", "[[0 1 2]]", ""},
		"sent before":       {[]string{"duplicate"}, "2 1 0 0", "[[0 1 2]]", ""},
		"wrong type":        {[]string{"mapping"}, "2 0 1 0", "[[0 1 2]]", ""},
		"queue full":        {[]string{"queue-full", "queue-full"}, "3 0 0 0", "[[0 1 2] [1] [1]]", ""},
		"queue always full": {slices.Repeat([]string{"queue-full"}, 99), "2 0 0 1", "[[0 1 2] [1] [1] [1] [1] [1] [1]]", "events.send.overloaded"},
		"disk full":         {[]string{"disk-full"}, "2 0 0 1", "[[0 1 2]]", "events.send.blocked"},
		"write block":       {[]string{"write-block"}, "2 0 0 1", "[[0 1 2]]", "events.send.blocked"},
		"no permission":     {[]string{"denied"}, "2 0 0 1", "[[0 1 2]]", "events.send.forbidden"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newServer(t)
			s.items = map[string][]string{"1": c.second}
			result, err := s.send(t, newDocuments(3))
			var requests [][]string
			for _, b := range s.bulks {
				requests = append(requests, b.ids)
			}
			if formatCounts(result) != c.counts || fmt.Sprint(requests) != c.requests || findMessageID(err) != c.err {
				t.Errorf("%+v, requests %v, %v", result, requests, err)
			}
			want := []time.Duration{firstPause, 2 * firstPause, 4 * firstPause, 8 * firstPause, 16 * firstPause, 32 * firstPause}
			if !slices.Equal(s.pauses, want[:len(requests)-1]) {
				t.Errorf("pauses %v", s.pauses)
			}
		})
	}
}

func TestFailedRequestsConfirmNothing(t *testing.T) {
	recorded := loadErrors(t)
	encode := func(name string) string { data, _ := json.Marshal(recorded[name]); return string(data) }
	for name, c := range map[string]struct {
		status    int
		body, err string
		requests  int
	}{
		"401 as text":      {401, "Unauthorized", "events.send.unauthorized", 1},
		"403 as HTML":      {403, "<html>", "events.send.forbidden", 1},
		"403 as JSON":      {403, encode("denied"), "events.send.forbidden", 1},
		"malformed":        {400, encode("malformed"), "events.send.failed", 1},
		"blocked":          {429, encode("disk-full"), "events.send.blocked", 1},
		"rate limit":       {429, "slow down", "events.send.overloaded", 1 + maxRetries},
		"gateway":          {502, "", "events.send.failed", 1},
		"redirect":         {307, "", "events.send.redirect", 1},
		"login page":       {200, "<html>", "events.send.bad-response", 1},
		"no items":         {200, `{"errors":false}`, "events.send.bad-response", 1},
		"other items":      {200, `{"items":[{"create":{"_id":"x","status":201}}]}`, "events.send.bad-response", 1},
		"oversized":        {200, `{"items":[{"create":{"_id":"0","status":201}}]}` + strings.Repeat(" ", maxResponse), "events.send.bad-response", 1},
		"echoed and noisy": {401, `{"error":{"reason":"\u001b[2J HEADER ` + planted + strings.Repeat("x", 9999) + `"}}`, "events.send.unauthorized", 1},
	} {
		t.Run(name, func(t *testing.T) {
			s := newServer(t)
			var header string
			s.intercept = func(w http.ResponseWriter, r *http.Request, _ bulk) bool {
				header = r.Header.Get("Authorization")
				w.Header().Set("Location", "/elsewhere")
				w.WriteHeader(c.status)
				io.WriteString(w, strings.Replace(c.body, "HEADER", header, 1))
				return true
			}
			documents := newDocuments(2)
			documents[1].Timestamp = documents[1].Timestamp.AddDate(0, 1, 0) // a second request, which must not be made
			result, err := s.send(t, documents)
			if findMessageID(err) != c.err || result.CountUnconfirmed() != 2 || len(s.bulks) != c.requests {
				t.Fatalf("%+v, %d requests, %v", result, len(s.bulks), err)
			}
			if text := err.Error(); strings.Contains(text, planted) || strings.Contains(text, header) || strings.Contains(text, "\x1b") || len(text) > 500 {
				t.Errorf("%q", text)
			}
		})
	}
}

func TestBatchesAreBoundedAndNamedByTheEventsMonth(t *testing.T) {
	s := newServer(t)
	documents := newDocuments(1000)
	documents[999].Timestamp = time.Date(2027, 2, 1, 1, 0, 0, 0, time.FixedZone("MSK", 3*3600))
	result, err := s.send(t, documents)
	if err != nil || result.Stored != 1000 || len(s.bulks) != 3 {
		t.Fatalf("%+v, %d requests, %v", result, len(s.bulks), err)
	}
	for i, month := range []string{"2026.12", "2026.12", "2027.01"} {
		if b := s.bulks[i]; b.path != "/novatui-"+month+"/_bulk" || b.size > 500_000 {
			t.Errorf("request %d: %s, %d bytes", i, b.path, b.size)
		}
	}
}

func TestTooLargeBatchIsHalved(t *testing.T) {
	for limit, want := range map[int]string{4000: "40 0 0 0", 10: "0 0 40 0"} {
		s := newServer(t)
		refused := 0
		s.intercept = func(w http.ResponseWriter, _ *http.Request, b bulk) bool {
			if b.size > limit {
				refused++
				w.WriteHeader(http.StatusRequestEntityTooLarge)
			}
			return b.size > limit
		}
		result, err := s.send(t, newDocuments(40))
		if err != nil || formatCounts(result) != want || result.Stored > 0 && refused != 3 {
			t.Errorf("limit %d: %s after %d refusals, %v", limit, formatCounts(result), refused, err)
		}
	}
}

func TestTemplateIsInstalledFirst(t *testing.T) {
	for _, c := range []struct {
		get, put int // put is 0 where none is expected
		unknown  bool
		err      string
	}{
		{200, 0, false, ""},
		{404, 200, false, ""},
		{403, 0, true, ""},
		{404, 403, false, "events.send.no-template"},
		{401, 0, false, "events.send.unauthorized"},
		{302, 0, false, "events.send.redirect"},
	} {
		s := newServer(t)
		var installed []byte
		s.template = func(w http.ResponseWriter, r *http.Request) {
			if r.Method == http.MethodGet {
				w.WriteHeader(c.get)
				return
			}
			installed, _ = io.ReadAll(r.Body)
			w.WriteHeader(c.put)
		}
		result, err := s.send(t, newDocuments(1))
		if findMessageID(err) != c.err || result.TemplateUnknown != c.unknown || (len(s.bulks) == 1) != (c.err == "") || (string(installed) == Template) != (c.put != 0) {
			t.Errorf("%+v: %+v, %d requests, %v", c, result, len(s.bulks), err)
		}
	}
}

func TestHangingServerIsGivenUp(t *testing.T) {
	s := newServer(t)
	s.template = func(_ http.ResponseWriter, r *http.Request) {
		<-r.Context().Done()
		panic(http.ErrAbortHandler) // Returning would send a 200, which a client that is closing TLS may still read.
	}
	c, err := NewClient(t.Context(), s.start(t))
	must(t, err)
	if c.http.Timeout == 0 {
		t.Fatal("no deadline")
	}
	c.http.Timeout = 50 * time.Millisecond
	if _, err := c.Send(t.Context(), newDocuments(1)); findMessageID(err) != "events.send.no-response" {
		t.Error(err)
	}
}

func FuzzResponsesAreCountedOnce(f *testing.F) {
	for _, seed := range []string{"", "null", `{"items":[null]}`, `{"error":"text"}`, `{"items":[{"create":{"_id":"0","status":409,"error":{"type":"x"}}}]}`} {
		f.Add(200, []byte(seed))
		f.Add(429, []byte(seed))
	}
	f.Fuzz(func(t *testing.T, status int, body []byte) {
		c, err := NewClient(t.Context(), Target{URL: "http://127.0.0.1"})
		must(t, err)
		s, batch := sender{Client: c, result: Result{Total: 1}}, []entry{{id: "0"}}
		items, err := s.parseItems(response{status, body}, batch)
		if err != nil {
			return
		}
		busy, _, err := s.recordItems(batch, items)
		if open := len(busy) == 1 || err != nil; open != (s.result.CountUnconfirmed() == 1) {
			t.Errorf("%+v, %d to retry, %v", s.result, len(busy), err)
		}
	})
}
