package runevents

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"net/http"
	"os"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/test/testkit"
)

func TestCredentialsInEveryEncoding(t *testing.T) {
	for name, encode := range map[string]func(string) string{
		"plain":        func(s string) string { return s },
		"no newline":   strings.TrimSpace,
		"BOM and CRLF": func(s string) string { return "\ufeff" + strings.ReplaceAll(s, "\n", "\r\n") },
		"UTF-16": func(s string) string {
			s, _ = unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(s)
			return s
		},
	} {
		s := newServer(t)
		var got string
		s.intercept = func(_ http.ResponseWriter, r *http.Request, _ bulk) bool {
			got = r.Header.Get("Authorization")
			return false
		}
		url := s.start(t).URL
		ca := writeFile(t, encode(encodePEM("CERTIFICATE", s.Certificate().Raw)))
		for want, target := range map[string]Target{
			"Bearer a.b-c": {URL: url, CAFile: ca, TokenFile: writeFile(t, encode("a.b-c\n"))},
			"Basic " + base64.StdEncoding.EncodeToString([]byte("u:па роль:1")): {URL: url + "/", CAFile: ca, User: "u", PasswordFile: writeFile(t, encode("па роль:1\n"))},
		} {
			if _, err := s.sendTo(t, target, newDocuments(1)); err != nil || got != want {
				t.Errorf("%s: %q, want %q: %v", name, got, want, err)
			}
		}
	}
}

func TestCertificatesAreVerified(t *testing.T) {
	client := testkit.SelfSign(t, testkit.CertSpec{})
	cert, key := client.PEM, client.KeyPEM

	s := newServer(t)
	s.TLS = &tls.Config{ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: x509.NewCertPool()}
	s.TLS.ClientCAs.AppendCertsFromPEM([]byte(cert))
	base := s.start(t)
	for name, c := range map[string]struct {
		target Target
		hint   string
	}{
		"two files":      {Target{CAFile: base.CAFile, CertFile: writeFile(t, cert), KeyFile: writeFile(t, key)}, ""},
		"one file":       {Target{CAFile: base.CAFile, CertFile: writeFile(t, key+cert)}, ""},
		"no certificate": {Target{CAFile: base.CAFile}, "events.hint.connection"},
		"another CA":     {Target{CAFile: writeFile(t, cert), CertFile: writeFile(t, key+cert)}, "events.hint.ca"},
	} {
		c.target.URL = base.URL
		result, err := s.sendTo(t, c.target, newDocuments(1))
		var hinted interface{ Hint() msg.Msg }
		if c.hint == "" && result.Stored != 1 || c.hint != "" && (!errors.As(err, &hinted) || hinted.Hint().ID != c.hint) {
			t.Errorf("%s: %+v, %v", name, result, err)
		}
	}
}

func TestUnusableTargetsAreRefused(t *testing.T) {
	const url = "https://127.0.0.1"
	secret := writeFile(t, planted)
	for want, targets := range map[string][]Target{
		"url": {{URL: "127.0.0.1:9200"}, {URL: "localhost:9200"}, {URL: "https://"}, {URL: url + "?token=" + planted}},
		"secret-in-flag": {
			{URL: "https://u:" + planted + "@127.0.0.1"}, {URL: "https://u:1/" + planted + "@127.0.0.1"}, {URL: url, User: "u:" + planted},
		},
		"plain-http": {
			{URL: "http://127.0.0.1", User: "u", PasswordFile: secret}, {URL: "HTTP://127.0.0.1", TokenFile: secret}, {URL: "http://127.0.0.1", CAFile: secret},
		},
		"requires":    {{URL: url, User: "u"}, {URL: url, PasswordFile: secret}, {URL: url, KeyFile: secret}},
		"conflict":    {{URL: url, User: "u", PasswordFile: secret, TokenFile: secret}},
		"no-password": {{URL: url, User: "u", PasswordFile: writeFile(t, "\n"+planted)}},
		"no-token":    {{URL: url, TokenFile: writeFile(t, "")}, {URL: url, TokenFile: writeFile(t, "Bearer "+planted)}},
		"no-ca":       {{URL: url, CAFile: secret}},
		"key-pair":    {{URL: url, CertFile: secret}},
		"large-file":  {{URL: url, CAFile: writeFile(t, strings.Repeat("x", maxFile+1))}},
	} {
		for _, target := range targets {
			if _, err := NewClient(t.Context(), target); findMessageID(err) != "events.usage."+want || strings.Contains(err.Error(), planted) {
				t.Errorf("%+v: %v, want %s", target, err, want)
			}
		}
	}
	if _, err := NewClient(t.Context(), Target{URL: url, TokenFile: secret + "-missing"}); !errors.Is(err, os.ErrNotExist) {
		t.Error(err)
	}
}
