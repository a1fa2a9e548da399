package runevents

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
)

const (
	searchTimeout = 10 * time.Minute
	// scrollLifetime is how long OpenSearch keeps a search between two pages.
	scrollLifetime = "1m"
	clearTimeout   = 2 * time.Second
)

// Timeline is the JSON of `novatui events search -o json`.
type Timeline struct {
	Schema string    `json:"schema"`
	Since  time.Time `json:"since"`
	Until  time.Time `json:"until"`
	// Total counts the matches. Events are the newest of them, oldest first.
	Total  int          `json:"total"`
	Events []FoundEvent `json:"events"`
	// Incomplete means that a request or a shard failed.
	Incomplete bool `json:"incomplete"`
	// SourcesWithoutRecords may not be collected at all, so what happened there is unknown.
	SourcesWithoutRecords []string `json:"sources_without_records"`
}

// page is a response of the search API.
type page struct {
	ScrollID string `json:"_scroll_id"`
	TimedOut bool   `json:"timed_out"`
	Shards   struct {
		Total, Successful int
		Failures          []struct {
			Index  string
			Reason cause
		}
	} `json:"_shards"`
	Hits *struct {
		Total struct{ Value int }
		Hits  []hit
	}
	Aggregations struct {
		Sources struct {
			Buckets map[string]struct {
				Count int `json:"doc_count"`
			}
		}
	}
}

// Search returns the events that match. Beside an error, it returns those that it has got.
func (c *Client) Search(ctx context.Context, s Search) (Timeline, error) {
	ctx, cancel := context.WithTimeout(ctx, searchTimeout)
	defer cancel()
	t := Timeline{Schema: "novatui/event-search/v1", Since: s.Since.UTC(), Until: s.Until.UTC(), Events: []FoundEvent{}, SourcesWithoutRecords: []string{}}
	err := c.scrollEvents(ctx, s, &t)
	if err == nil {
		err = c.findEmptySources(ctx, s, &t)
	}
	slices.Reverse(t.Events)
	t.Incomplete = err != nil
	return t, err
}

// scrollEvents reads page after page. A scroll neither skips nor repeats an event while logs keep arriving, or where
// many have the same time.
func (c *Client) scrollEvents(ctx context.Context, s Search, t *Timeline) error {
	p, err := c.requestPage(ctx, url.PathEscape(s.Index)+"/_search?scroll="+scrollLifetime, s.buildEventRequest())
	if err != nil {
		return err
	}
	t.Total = p.Hits.Total.Value
	var scrollID string
	defer func() { c.clearScroll(ctx, scrollID) }()
	var partial error
	for {
		scrollID, partial = cmp.Or(p.ScrollID, scrollID), cmp.Or(partial, c.checkShards(p))
		for _, h := range p.Hits.Hits[:min(len(p.Hits.Hits), s.Limit-len(t.Events))] {
			t.Events = append(t.Events, s.Catalog.describeHit(h))
		}
		if len(t.Events) >= min(s.Limit, t.Total) {
			return partial
		}
		if len(p.Hits.Hits) == 0 {
			return cmp.Or(partial, c.reportBadResponse())
		}
		if p, err = c.requestPage(ctx, "_search/scroll", clause{"scroll": scrollLifetime, "scroll_id": scrollID}); err != nil {
			return err
		}
	}
}

// clearScroll frees a search on the server. If that fails, it expires.
func (c *Client) clearScroll(ctx context.Context, id string) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), clearTimeout)
	defer cancel()
	if body, err := json.Marshal(clause{"scroll_id": id}); err == nil && id != "" {
		_, _ = c.request(ctx, http.MethodDelete, "_search/scroll", "application/json", body)
	}
}

func (c *Client) findEmptySources(ctx context.Context, s Search, t *Timeline) error {
	p, err := c.requestPage(ctx, url.PathEscape(s.Index)+"/_search", s.buildCountRequest())
	if err = cmp.Or(err, c.checkShards(p)); err != nil {
		return err
	}
	t.SourcesWithoutRecords = slices.DeleteFunc(s.Catalog.listSources(), func(name string) bool { return p.Aggregations.Sources.Buckets[name].Count > 0 })
	return nil
}

func (c *Client) requestPage(ctx context.Context, path string, request clause) (p page, err error) {
	body, err := json.Marshal(request)
	if err != nil {
		return p, fmt.Errorf("encoding the search: %w", err)
	}
	resp, err := c.request(ctx, http.MethodPost, path, "application/json", body)
	switch {
	case err != nil:
		return p, err
	case resp.status != http.StatusOK:
		return p, c.explainSearchStatus(resp)
	case json.Unmarshal(resp.body, &p) != nil || p.Hits == nil:
		return p, c.reportBadResponse()
	}
	return p, nil
}

// checkShards returns an error for a partial result, which OpenSearch sends with the status 200.
func (c *Client) checkShards(p page) error {
	reason := fmt.Sprint(p.Shards.Successful, "/", p.Shards.Total)
	switch {
	case len(p.Shards.Failures) > 0:
		first := p.Shards.Failures[0]
		reason = first.Index + ": " + cmp.Or(first.Reason.Reason, first.Reason.Type)
	case p.TimedOut:
		reason = "timed_out"
	case p.Shards.Successful >= p.Shards.Total:
		return nil
	}
	return newSendError(msg.M("events.search.incomplete", "reason", c.quote(reason)), msg.M("events.search.hint.request"))
}

func (c *Client) explainSearchStatus(resp response) error {
	var body struct {
		Error struct {
			RootCause [1]cause `json:"root_cause"`
		}
	}
	_ = json.Unmarshal(resp.body, &body) // Without it, the reason is only "all shards failed".
	why := cmp.Or(body.Error.RootCause[0], resp.parseCause())
	args := []any{"host", c.base.Host, "reason", c.describe(resp.status, why)}
	switch {
	case resp.status == http.StatusForbidden:
		return newSendError(msg.M("events.send.forbidden", args...), msg.M("events.search.hint.permissions"))
	case resp.status == http.StatusUnauthorized, why.Type == "" && resp.status < http.StatusTooManyRequests:
		return c.explainStatus(resp.status, why)
	}
	return newSendError(msg.M("events.send.failed", args...), msg.M("events.search.hint.request"))
}
