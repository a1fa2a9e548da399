// Package starvault finds StarVault on the nodes, reports its health, and speaks its HTTP API through a node's SSH
// connection. It uses only what StarVault shares with HashiCorp Vault and OpenBao, and never decides by version.
package starvault

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text/untrusted"
	"github.com/novatui/novatui/remote"
)

const (
	requestTimeout = 30 * time.Second
	// streamTimeout bounds a stream whose context has no earlier deadline.
	streamTimeout = time.Hour
	maxResponse   = 8 << 20
	maxErrorBody  = 16 << 10
	maxErrorText  = 500
)

// Secret is a token or an unseal share. It prints and marshals as ***; convert it to a string to use it.
type Secret string

// Format implements fmt.Formatter.
func (Secret) Format(f fmt.State, _ rune) { fmt.Fprint(f, "***") }

// MarshalText implements encoding.TextMarshaler.
func (Secret) MarshalText() ([]byte, error) { return []byte("***"), nil }

// StatusError is a response with a status other than 2xx. Redirects are never followed, so a standby's 307 is one.
type StatusError struct {
	Node, Method, Path string
	Status             int
	// Text is the server's own list of errors on one line, safe to print.
	Text string
}

// Error implements error.
func (e *StatusError) Error() string {
	return strings.TrimSpace(fmt.Sprintf("StarVault on %s: %s %s: HTTP %d %s", e.Node, e.Method, e.Path, e.Status, e.Text))
}

// StatusOf returns the HTTP status of a StatusError, and 0 for any other error.
func StatusOf(err error) int {
	if status, ok := errors.AsType[*StatusError](err); ok {
		return status.Status
	}
	return 0
}

// Client speaks to the server of one node. Paths are relative to /v1/ and may have a query; escape a name in a path
// with url.PathEscape. It keeps no connection open, so it needs no Close.
type Client struct {
	conn remote.Conn
	base url.URL
	// certificate is the one that the server had when it was discovered; no other is accepted later.
	certificate []byte
	// distrust is why the server must get no secret; nil if it may.
	distrust error
	token    Secret
}

// Node returns the name of the client's node.
func (c *Client) Node() string { return c.conn.Node().Name }

// Conn returns the connection to the client's node.
func (c *Client) Conn() remote.Conn { return c.conn }

// Address returns the server's URL as seen from its node.
func (c *Client) Address() string { return c.base.String() }

// CheckTrusted returns an error unless the server may get a token or a share. Every request with a token or a body
// checks it.
func (c *Client) CheckTrusted() error {
	if c.distrust == nil {
		return nil
	}
	return msg.Error{Msg: msg.M("starvault.untrusted", "node", c.Node(), "address", c.Address(), "reason", remote.OneLine(c.distrust.Error()))}
}

// WithToken returns a client that sends the token with every request.
func (c *Client) WithToken(token Secret) *Client {
	with := *c
	with.token = token
	return &with
}

// Get reads a path, and decodes the whole response into out. With a nil out or an empty response (204) it decodes nothing.
func (c *Client) Get(ctx context.Context, path string, out any) error {
	return c.call(ctx, http.MethodGet, path, nil, out)
}

// List lists a path. The server answers 404 for an empty list.
func (c *Client) List(ctx context.Context, path string, out any) error {
	return c.call(ctx, "LIST", path, nil, out)
}

// Put sends in as JSON.
func (c *Client) Put(ctx context.Context, path string, in, out any) error {
	return c.call(ctx, http.MethodPut, path, in, out)
}

// Post sends in as JSON.
func (c *Client) Post(ctx context.Context, path string, in, out any) error {
	return c.call(ctx, http.MethodPost, path, in, out)
}

// Delete deletes a path.
func (c *Client) Delete(ctx context.Context, path string) error {
	return c.call(ctx, http.MethodDelete, path, nil, nil)
}

func (c *Client) call(ctx context.Context, method, path string, in, out any) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	var body io.Reader
	if in != nil {
		data, err := json.Marshal(in)
		if err != nil {
			return c.wrap(method, path, err)
		}
		body = bytes.NewReader(data)
	}
	stream, err := c.Stream(ctx, method, path, body, maxResponse)
	if err != nil {
		return err
	}
	defer stream.Close()
	data, err := io.ReadAll(stream)
	if err == nil && out != nil && len(data) > 0 {
		err = json.Unmarshal(data, out)
	}
	if err != nil {
		return c.wrap(method, path, err)
	}
	return nil
}

// Stream sends body, which may be nil, and returns the body of a 2xx response. Reading more than limit bytes of it
// fails with *http.MaxBytesError. The caller closes it.
func (c *Client) Stream(ctx context.Context, method, path string, body io.Reader, limit int64) (io.ReadCloser, error) {
	if c.token != "" || body != nil {
		if err := c.CheckTrusted(); err != nil {
			return nil, err
		}
	}
	request, err := http.NewRequestWithContext(ctx, method, c.Address()+"/v1/"+path, body)
	if err != nil {
		return nil, c.wrap(method, path, err)
	}
	if c.token != "" {
		request.Header.Set("X-Vault-Token", string(c.token))
	}
	request.Header.Set("X-Vault-Request", "true") // A listener may require it.
	response, err := c.newHTTPClient().Do(request)
	if err != nil {
		return nil, c.wrap(method, path, err)
	}
	if response.StatusCode/100 == 2 {
		return http.MaxBytesReader(nil, response.Body, limit), nil
	}
	defer response.Body.Close()
	return nil, &StatusError{Node: c.Node(), Method: method, Path: remote.OneLine(path), Status: response.StatusCode, Text: c.readErrors(response.Body)}
}

func (c *Client) newHTTPClient() *http.Client {
	return &http.Client{
		Timeout:       streamTimeout,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		Transport: &http.Transport{
			DialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
				return c.conn.Dial(ctx, network, address)
			},
			TLSClientConfig: &tls.Config{
				MinVersion:         tls.VersionTLS12,
				InsecureSkipVerify: true, //nolint:gosec // Discover has checked the certificate, which is pinned here.
				VerifyConnection: func(state tls.ConnectionState) error {
					if !bytes.Equal(state.PeerCertificates[0].Raw, c.certificate) {
						return errors.New("the server's certificate has changed since it was checked")
					}
					return nil
				},
			},
			DisableKeepAlives: true, DisableCompression: true, MaxResponseHeaderBytes: 64 << 10,
		},
	}
}

func (c *Client) readErrors(body io.Reader) string {
	var response struct{ Errors []string }
	_ = json.NewDecoder(io.LimitReader(body, maxErrorBody)).Decode(&response) // The status is the error; a text only adds to it.
	return cleanText(redact(strings.Join(response.Errors, "; "), c.token))
}

// wrap names the request. The cause may quote the server, so its text is cleaned.
func (c *Client) wrap(method, path string, err error) error {
	if withURL, ok := errors.AsType[*url.Error](err); ok {
		err = withURL.Err
	}
	text := fmt.Sprintf("StarVault on %s: %s %s: %v", c.Node(), method, path, err)
	return cleanError{text: cleanText(redact(text, c.token)), cause: err}
}

// cleanError is an error whose text is safe to print, unlike that of its cause.
type cleanError struct {
	text  string
	cause error
}

func (e cleanError) Error() string { return e.text }
func (e cleanError) Unwrap() error { return e.cause }

func redact(text string, secret Secret) string {
	if secret == "" {
		return text
	}
	return strings.ReplaceAll(text, string(secret), "***")
}

func cleanText(text string) string {
	return untrusted.TruncateRunes(remote.OneLine(text), maxErrorText)
}
