package runevents

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"fmt"
	"net/url"
	"strings"
	"unicode"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/ctxio"
	"github.com/novatui/novatui/internal/text/textfile"
)

// maxFile bounds a file of credentials or certificates, in bytes. A system's CA bundle has about 200 kB.
const maxFile = 4 << 20

// Target is an OpenSearch cluster and the credentials for it, as the flags of `novatui events` give them.
type Target struct {
	URL string
	// User and PasswordFile are for basic authentication, TokenFile for a bearer token.
	User, PasswordFile, TokenFile string
	// CAFile replaces the system's CAs. KeyFile may be empty if CertFile contains the key.
	CAFile, CertFile, KeyFile string
}

// parseURL returns the base URL. Its errors do not quote the URL, which may contain a password.
func (t Target) parseURL() (*url.URL, error) {
	u, err := url.Parse(t.URL)
	switch {
	case strings.Contains(t.URL, "@"): // A password with a slash is parsed as a port and a path.
		return nil, msg.Error{Msg: msg.M("events.usage.secret-in-flag")}
	case err != nil, u.Scheme != "https" && u.Scheme != "http", u.Hostname() == "", u.RawQuery != "", u.Fragment != "":
		return nil, msg.Error{Msg: msg.M("events.usage.url")}
	case u.Scheme == "http" && t != Target{URL: t.URL}:
		return nil, msg.Error{Msg: msg.M("events.usage.plain-http")}
	}
	return u, nil
}

// credentials are the value of the Authorization header, and the strings that no output may contain.
type credentials struct {
	header  string
	secrets []string
}

func (t Target) loadCredentials(ctx context.Context) (credentials, error) {
	switch {
	case strings.Contains(t.User, ":"):
		return credentials{}, msg.Error{Msg: msg.M("events.usage.secret-in-flag")}
	case t.TokenFile != "" && (t.User != "" || t.PasswordFile != ""):
		return credentials{}, msg.Error{Msg: msg.M("events.usage.conflict", "flag", "--token-file", "other", "--user, --password-file")}
	case t.User != "" && t.PasswordFile == "":
		return credentials{}, msg.Error{Msg: msg.M("events.usage.requires", "flag", "--user", "other", "--password-file")}
	case t.User == "" && t.PasswordFile != "":
		return credentials{}, msg.Error{Msg: msg.M("events.usage.requires", "flag", "--password-file", "other", "--user")}
	case t.TokenFile != "":
		return loadToken(ctx, t.TokenFile)
	case t.User != "":
		return loadPassword(ctx, t.User, t.PasswordFile)
	}
	return credentials{}, nil
}

func loadPassword(ctx context.Context, user, path string) (credentials, error) {
	text, err := readText(ctx, "--password-file", path)
	if err != nil {
		return credentials{}, err
	}
	password, _, _ := strings.Cut(string(text), "\n")
	if password == "" || strings.ContainsFunc(password, unicode.IsControl) {
		return credentials{}, msg.Error{Msg: msg.M("events.usage.no-password", "path", path)}
	}
	encoded := base64.StdEncoding.EncodeToString([]byte(user + ":" + password))
	return credentials{header: "Basic " + encoded, secrets: []string{encoded, password}}, nil
}

func loadToken(ctx context.Context, path string) (credentials, error) {
	text, err := readText(ctx, "--token-file", path)
	if err != nil {
		return credentials{}, err
	}
	token := strings.TrimSpace(string(text))
	if token == "" || strings.ContainsFunc(token, func(r rune) bool { return r <= ' ' || r > '~' }) {
		return credentials{}, msg.Error{Msg: msg.M("events.usage.no-token", "path", path)}
	}
	return credentials{header: "Bearer " + token, secrets: []string{token}}, nil
}

func (t Target) loadTLS(ctx context.Context) (*tls.Config, error) {
	config := &tls.Config{MinVersion: tls.VersionTLS12}
	if t.CAFile != "" {
		pem, err := readText(ctx, "--cacert", t.CAFile)
		if err != nil {
			return nil, err
		}
		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM(pem) {
			return nil, msg.Error{Msg: msg.M("events.usage.no-ca", "path", t.CAFile)}
		}
	}
	if t.CertFile == "" && t.KeyFile == "" {
		return config, nil
	}
	pair, err := t.loadKeyPair(ctx)
	if err != nil {
		return nil, err
	}
	config.Certificates = []tls.Certificate{pair}
	return config, nil
}

func (t Target) loadKeyPair(ctx context.Context) (tls.Certificate, error) {
	if t.CertFile == "" {
		return tls.Certificate{}, msg.Error{Msg: msg.M("events.usage.requires", "flag", "--key", "other", "--cert")}
	}
	cert, err := readText(ctx, "--cert", t.CertFile)
	key := cert
	if err == nil && t.KeyFile != "" {
		key, err = readText(ctx, "--key", t.KeyFile)
	}
	if err != nil {
		return tls.Certificate{}, err
	}
	pair, err := tls.X509KeyPair(cert, key)
	if err != nil {
		return pair, msg.Error{Msg: msg.M("events.usage.key-pair", "path", t.CertFile, "error", err.Error())}
	}
	return pair, nil
}

// readText returns the decoded content of the file that a flag names. The file may be a pipe.
func readText(ctx context.Context, flag, path string) ([]byte, error) {
	data, err := ctxio.ReadAtMost(ctx, path, maxFile+1)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", flag, err)
	}
	if len(data) > maxFile {
		return nil, msg.Error{Msg: msg.M("events.usage.large-file", "flag", flag, "path", path)}
	}
	return textfile.Decode(data), textfile.CheckEncoding(data)
}
