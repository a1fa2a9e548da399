package runevents

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"github.com/novatui/novatui/assets/msg"
)

const (
	templatePath = "_index_template/novatui"
	// maxBatch bounds a request, in bytes. It is below the 1 MB that proxies accept by default.
	maxBatch = 500_000
	// The pause before a retry doubles from firstPause, for 16s in all.
	firstPause = 250 * time.Millisecond
	maxRetries = 6
	// clusterBlock is the type of error for a read-only index, as on a full disk. It shares status 429 with a full write
	// queue, but does not clear in seconds.
	clusterBlock = "cluster_block_exception"
)

// Result counts what became of the events.
type Result struct {
	Total int
	// Stored events are new; Duplicates were stored before.
	Stored, Duplicates int
	// Rejected events would be rejected again.
	Rejected []Rejection
	// TemplateUnknown means that the account may not check whether the index template is installed.
	TemplateUnknown bool
}

// Rejection is an event that OpenSearch does not accept. Reason is printable.
type Rejection struct{ ID, Reason string }

// CountUnconfirmed returns how many events were not sent, or got no final response. The latter may be stored.
func (r Result) CountUnconfirmed() int { return r.Total - r.Stored - r.Duplicates - len(r.Rejected) }

// Send installs the index template if it is missing, and stores each event unless it is stored already. The result is
// valid with an error too. Rejected events are not an error.
func (c *Client) Send(ctx context.Context, documents []Document) (Result, error) {
	defer c.http.CloseIdleConnections()
	s := sender{Client: c, limit: maxBatch, result: Result{Total: len(documents)}}
	entries, err := encodeEntries(documents)
	if err == nil && len(entries) > 0 {
		err = s.ensureTemplate(ctx)
	}
	for err == nil && len(entries) > 0 {
		n := countBatch(entries, s.limit)
		err = s.deliver(ctx, entries[:n])
		entries = entries[n:]
	}
	return s.result, err
}

// sender is the state of one Send.
type sender struct {
	*Client
	// limit is the size of the next batch, in bytes. A 413 lowers it.
	limit  int
	result Result
}

// ensureTemplate installs the template unless one of that name exists, which an administrator may have adapted.
func (s *sender) ensureTemplate(ctx context.Context) error {
	r, err := s.request(ctx, http.MethodGet, templatePath, "application/json", nil)
	switch {
	case err != nil || r.status == http.StatusOK:
		return err
	case r.status == http.StatusForbidden: // An account that may only write events is the usual case.
		s.result.TemplateUnknown = true
		return nil
	case r.status != http.StatusNotFound:
		return s.explainStatus(r.status, r.parseCause())
	}
	r, err = s.request(ctx, http.MethodPut, templatePath, "application/json", []byte(Template))
	if err != nil || r.status == http.StatusOK {
		return err
	}
	why := r.parseCause()
	if r.status == http.StatusForbidden || r.status == http.StatusBadRequest && why.Type != "" {
		// Sending now would create the month's index with the wrong mappings, which cannot be changed afterwards.
		return newSendError(msg.M("events.send.no-template", "reason", s.describe(r.status, why)), msg.M("events.hint.template"))
	}
	return s.explainStatus(r.status, why)
}

// entry is an event in the format of the bulk API.
type entry struct {
	index, id string
	lines     []byte
}

func encodeEntries(documents []Document) ([]entry, error) {
	type target struct {
		ID string `json:"_id"`
	}
	type action struct {
		Create target `json:"create"` // The action "index" would overwrite.
	}
	entries := make([]entry, len(documents))
	for i, d := range documents {
		var lines bytes.Buffer
		encoder := json.NewEncoder(&lines)
		err := encoder.Encode(action{target{d.Event.ID}})
		if err == nil {
			err = encoder.Encode(d)
		}
		if err != nil {
			return nil, fmt.Errorf("encoding event %s: %w", d.Event.ID, err)
		}
		// IDs are unique per index, so the index depends on the event's time and not on the time of sending.
		entries[i] = entry{index: "novatui-" + d.Timestamp.UTC().Format("2006.01"), id: d.Event.ID, lines: lines.Bytes()}
	}
	return entries, nil
}

// countBatch returns how many of the first entries share an index and fit into limit bytes, and at least 1.
func countBatch(entries []entry, limit int) int {
	size := 0
	for i, e := range entries {
		size += len(e.lines)
		if i > 0 && (size > limit || e.index != entries[0].index) {
			return i
		}
	}
	return len(entries)
}

// deliver sends entries of one index until each has a final status.
func (s *sender) deliver(ctx context.Context, pending []entry) error {
	for retries := 0; len(pending) > 0; {
		batch := pending[:countBatch(pending, s.limit)]
		var body []byte
		for _, e := range batch {
			body = append(body, e.lines...)
		}
		r, err := s.request(ctx, http.MethodPost, batch[0].index+"/_bulk", "application/x-ndjson", body)
		if err != nil {
			return err
		}
		if r.status == http.StatusRequestEntityTooLarge && len(batch) > 1 {
			s.limit = len(body) / 2
			continue
		}
		items, err := s.parseItems(r, batch)
		if err != nil {
			return err
		}
		busy, why, err := s.recordItems(batch, items)
		if err != nil {
			return err
		}
		pending = append(busy, pending[len(batch):]...)
		if len(busy) < len(batch) {
			retries = 0
		}
		if len(busy) == 0 {
			continue
		}
		if retries == maxRetries {
			return s.explainStatus(http.StatusTooManyRequests, why)
		}
		if err := s.pause(ctx, firstPause<<retries); err != nil {
			return err
		}
		retries++
	}
	return nil
}

// item is the bulk API's response for one event.
type item struct {
	ID     string `json:"_id"`
	Status int    `json:"status"`
	Error  cause  `json:"error"`
}

// parseItems returns an item for each entry of a batch. Status 200 alone says nothing about the events.
func (s *sender) parseItems(r response, batch []entry) ([]item, error) {
	items := make([]item, len(batch))
	switch r.status {
	case http.StatusOK:
	case http.StatusTooManyRequests, http.StatusRequestEntityTooLarge: // These apply to every event of the request.
		why := r.parseCause()
		for i := range items {
			items[i] = item{Status: r.status, Error: why}
		}
		return items, nil
	default:
		return nil, s.explainStatus(r.status, r.parseCause())
	}
	var body struct {
		Items []struct {
			Create item `json:"create"`
		} `json:"items"`
	}
	if err := json.Unmarshal(r.body, &body); err != nil || len(body.Items) != len(batch) {
		return nil, s.reportBadResponse()
	}
	for i := range items {
		if items[i] = body.Items[i].Create; items[i].ID != batch[i].id {
			return nil, s.reportBadResponse()
		}
	}
	return items, nil
}

// recordItems counts every item, even after one that ends the sending. It returns the entries to retry, and why.
func (s *sender) recordItems(batch []entry, items []item) (busy []entry, why cause, err error) {
	for i, it := range items {
		switch {
		case it.Status == http.StatusCreated:
			s.result.Stored++
		case it.Status == http.StatusConflict:
			s.result.Duplicates++
		case it.Status == http.StatusBadRequest, it.Status == http.StatusRequestEntityTooLarge:
			s.result.Rejected = append(s.result.Rejected, Rejection{batch[i].id, s.describe(it.Status, it.Error)})
		case it.Status == http.StatusTooManyRequests && it.Error.Type != clusterBlock:
			busy, why = append(busy, batch[i]), it.Error
		case err == nil:
			err = s.explainStatus(it.Status, it.Error)
		}
	}
	return busy, why, err
}
