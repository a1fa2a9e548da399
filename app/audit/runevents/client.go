package runevents

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/ctxio"
)

const (
	requestTimeout = 30 * time.Second
	// maxResponse bounds a response, in bytes. It fits an error for every event of a full batch.
	maxResponse = 8 << 20
	// maxReason bounds what is quoted of a response, in bytes.
	maxReason = 300
)

// Client sends events to one OpenSearch cluster, and searches it.
type Client struct {
	base        *url.URL
	http        *http.Client
	credentials credentials
	// pause waits before a retry.
	pause func(context.Context, time.Duration) error
}

// NewClient checks a target and reads its files, without connecting. Every error is one of usage.
func NewClient(ctx context.Context, t Target) (*Client, error) {
	base, err := t.parseURL()
	if err != nil {
		return nil, err
	}
	credentials, err := t.loadCredentials(ctx)
	if err != nil {
		return nil, err
	}
	config, err := t.loadTLS(ctx)
	if err != nil {
		return nil, err
	}
	return &Client{base: base, credentials: credentials, pause: ctxio.Sleep, http: &http.Client{
		Timeout:   requestTimeout,
		Transport: &http.Transport{Proxy: http.ProxyFromEnvironment, TLSClientConfig: config},
		// A redirect would take credentials and events to an address that the operator did not name.
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}, nil
}

// response is a complete HTTP response.
type response struct {
	status int
	body   []byte
}

// cause is OpenSearch's description of an error.
type cause struct {
	Type   string `json:"type"`
	Reason string `json:"reason"`
}

// parseCause returns the error in a response, or nothing: proxies and the security plugin also send HTML and plain text.
func (r response) parseCause() cause {
	var body struct {
		Error cause `json:"error"`
	}
	if err := json.Unmarshal(r.body, &body); err != nil {
		return cause{}
	}
	return body.Error
}

func (c *Client) request(ctx context.Context, method, path, contentType string, body []byte) (response, error) {
	path, query, _ := strings.Cut(path, "?")
	address := c.base.JoinPath(path) //nolint:gosec // The callers escape the one part that the operator gives, the index pattern.
	address.RawQuery = query
	req, err := http.NewRequestWithContext(ctx, method, address.String(), bytes.NewReader(body))
	if err != nil {
		return response{}, fmt.Errorf("building the request for %s: %w", path, err)
	}
	req.Header.Set("Content-Type", contentType)
	req.Header.Set("User-Agent", "novatui")
	if c.credentials.header != "" {
		req.Header.Set("Authorization", c.credentials.header)
	}
	resp, err := c.http.Do(req)
	if err != nil {
		return response{}, c.explainTransportError(ctx, err)
	}
	defer resp.Body.Close()
	data, err := io.ReadAll(io.LimitReader(resp.Body, maxResponse+1))
	switch {
	case resp.StatusCode != http.StatusOK: // The status is enough, and a proxy may close the connection right after it.
	case err != nil:
		return response{}, c.explainTransportError(ctx, err)
	case len(data) > maxResponse:
		return response{}, c.reportBadResponse()
	}
	return response{resp.StatusCode, data}, nil
}

func (c *Client) explainTransportError(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if wrapped, ok := errors.AsType[*url.Error](err); ok {
		err = wrapped.Err
	}
	hint := msg.M("events.hint.connection")
	if _, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		hint = msg.M("events.hint.ca")
	}
	return newSendError(msg.M("events.send.no-response", "host", c.base.Host, "error", c.quote(err.Error())), hint)
}

// explainStatus returns the error for a status that ends the sending, of a request or of one event.
func (c *Client) explainStatus(status int, why cause) error {
	args := []any{"host", c.base.Host, "reason", c.describe(status, why)}
	switch {
	case why.Type == clusterBlock:
		return newSendError(msg.M("events.send.blocked", args...), msg.M("events.hint.blocked"))
	case status == http.StatusUnauthorized:
		return newSendError(msg.M("events.send.unauthorized", args...), msg.M("events.hint.credentials"))
	case status == http.StatusForbidden:
		return newSendError(msg.M("events.send.forbidden", args...), msg.M("events.hint.permissions"))
	case status == http.StatusTooManyRequests:
		return newSendError(msg.M("events.send.overloaded", args...), msg.M("events.hint.again"))
	case status >= http.StatusInternalServerError:
		return newSendError(msg.M("events.send.failed", args...), msg.M("events.hint.again"))
	case status >= http.StatusMultipleChoices && status < http.StatusBadRequest:
		return newSendError(msg.M("events.send.redirect", args...), msg.M("events.hint.url"))
	case status == http.StatusBadRequest && why.Type != "":
		return newSendError(msg.M("events.send.failed", args...), msg.M("events.hint.bug"))
	}
	return newSendError(msg.M("events.send.failed", args...), msg.M("events.hint.url"))
}

func (c *Client) reportBadResponse() error {
	return newSendError(msg.M("events.send.bad-response", "host", c.base.Host), msg.M("events.hint.url"))
}

func newSendError(what, hint msg.Msg) error { return msg.WithHint(msg.Error{Msg: what}, hint) }

// describe returns a status and its cause as printable text.
func (c *Client) describe(status int, why cause) string {
	text := fmt.Sprint("HTTP ", status)
	for _, part := range []string{why.Type, why.Reason} {
		if part != "" {
			text += ": " + part
		}
	}
	return c.quote(text)
}

// quote makes text from the server printable. Some proxies repeat the request's credentials in their errors.
func (c *Client) quote(text string) string {
	for _, secret := range c.credentials.secrets {
		text = strings.ReplaceAll(text, secret, "***")
	}
	return cleanText(msg.Unmarked(text), maxReason)
}
