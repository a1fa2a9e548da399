package starvault

import (
	"context"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/novatui/novatui/remote"
)

// sealedResponse was recorded from Vault 1.19.0.
const sealedResponse = `{"type":"shamir","initialized":true,"sealed":true,"t":2,"n":3,"progress":1,"version":"1.19.0","storage_type":"raft"}`

// replayConn is a node whose starvault.sh prints a given text.
type replayConn struct {
	remote.Conn
	name, script string
}

func (c replayConn) Node() remote.Node { return remote.Node{Name: c.name} }

func (c replayConn) Run(context.Context, remote.Command, remote.Streams) (remote.Result, error) {
	return remote.Result{Stdout: []byte(c.script + "end=1\n")}, nil
}

func (replayConn) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	return (&net.Dialer{}).DialContext(ctx, network, address)
}

// startServer returns a sealed server that passes all other requests to handle.
func startServer(t *testing.T, withTLS bool, handle http.HandlerFunc) *httptest.Server {
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/v1/sys/seal-status" {
			io.WriteString(w, sealedResponse)
		} else {
			handle(w, r)
		}
	}))
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	if withTLS {
		server.StartTLS()
	} else {
		server.Start()
	}
	t.Cleanup(server.Close)
	return server
}

func formatProcess(server *httptest.Server) string {
	return "pid=7\nlisten=" + server.Listener.Addr().String() + "\n"
}

func TestSecretsGoOnlyToADiscoveredOrVerifiedServer(t *testing.T) {
	var requests atomic.Int32
	count := func(http.ResponseWriter, *http.Request) { requests.Add(1) }
	plain, secure := startServer(t, false, count), startServer(t, true, count)
	ca := ""
	for line := range strings.Lines(string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: secure.Certificate().Raw}))) {
		ca += "ca=" + strings.TrimSpace(line) + "\r\n"
	}
	for name, c := range map[string]struct {
		script   string
		settings Settings
		trusted  bool
	}{
		"discovered":                 {formatProcess(plain), Settings{}, true},
		"discovered with TLS":        {formatProcess(secure), Settings{}, true},
		"address of the process":     {formatProcess(plain), Settings{Address: plain.URL}, true},
		"address with its CA":        {ca, Settings{Address: secure.URL, CAFile: "/ca.crt"}, true},
		"address without TLS":        {"", Settings{Address: plain.URL}, false},
		"address of another process": {formatProcess(plain), Settings{Address: secure.URL}, false},
		"CA file missing":            {formatProcess(secure), Settings{CAFile: "/ca.crt"}, false},
		"CA file, but no TLS":        {formatProcess(plain) + ca, Settings{CAFile: "/ca.crt"}, false},
	} {
		client, err := Discover(t.Context(), replayConn{script: c.script}, c.settings)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		requests.Store(0)
		err = client.WithToken("token").Get(t.Context(), "kv/x", nil)
		client.Unseal(t.Context(), []Secret{"share"})
		if sent := requests.Load(); (err == nil) != c.trusted || c.trusted && sent != 2 || !c.trusted && sent != 0 {
			t.Errorf("%s: %d secrets sent, error %v", name, sent, err)
		}
		if got := client.ReadHealth(t.Context()); got != (Health{State: Sealed, Progress: 1, Threshold: 2}) {
			t.Errorf("%s: health %+v", name, got)
		}
	}
}

func TestReplacedCertificateIsRefused(t *testing.T) {
	server := startServer(t, true, func(http.ResponseWriter, *http.Request) { t.Error("the request was sent") })
	client, err := Discover(t.Context(), replayConn{script: formatProcess(server)}, Settings{})
	if err != nil {
		t.Fatal(err)
	}
	client.certificate = []byte("an earlier one")
	if err := client.WithToken("token").Get(t.Context(), "kv/x", nil); err == nil {
		t.Error("no error")
	}
}

func TestResponsesAreUntrusted(t *testing.T) {
	const token, share = "hvs.planted", "cGxhbnRlZCBwbGFudGVkIHBsYW50ZWQ="
	server := startServer(t, false, func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/v1/redirect":
			http.Redirect(w, r, "/v1/large", http.StatusTemporaryRedirect)
		case "/v1/large":
			w.Write(make([]byte, maxResponse+1))
		default:
			body, _ := io.ReadAll(r.Body)
			w.WriteHeader(http.StatusForbidden)
			json.NewEncoder(w).Encode(map[string][]string{"errors": {"\x1b[2J" + r.Header.Get("X-Vault-Token"), string(body)}})
		}
	})
	client, err := Discover(t.Context(), replayConn{script: formatProcess(server)}, Settings{})
	if err != nil {
		t.Fatal(err)
	}
	client = client.WithToken(token)
	if err := client.Get(t.Context(), "redirect", nil); StatusOf(err) != http.StatusTemporaryRedirect {
		t.Errorf("redirect: %v", err)
	}
	var tooLarge *http.MaxBytesError
	if err := client.Get(t.Context(), "large", nil); !errors.As(err, &tooLarge) {
		t.Errorf("large response: %v", err)
	}
	_, err = client.Unseal(t.Context(), []Secret{share})
	encoded, _ := json.Marshal(Secret(token))
	text := fmt.Sprintf("%v %#v %s", err, Secret(token), encoded)
	if StatusOf(err) != http.StatusForbidden || strings.Contains(text, token) || strings.Contains(text, share) || strings.Contains(text, "\x1b") {
		t.Errorf("got %q", text)
	}
}

func FuzzParseInstallation(f *testing.F) {
	f.Add("pid=1\nlisten=*:8201\nlisten=[::]:8200\nlisten=127.0.0.1%lo:8200\nlisten=:80\nlisten=name:1\nend=1\n")
	f.Fuzz(func(t *testing.T, output string) {
		listeners := parseInstallation(output).listeners
		for i, address := range listeners {
			if !address.IsValid() || i >= maxListeners || i > 0 && address.Port() < listeners[i-1].Port() {
				t.Errorf("got %v", listeners)
			}
		}
	})
}

func TestWildcardListenersAreDialedOnLoopback(t *testing.T) {
	got := fmt.Sprint(parseInstallation("listen=*:8201\nlisten=0.0.0.0:8200\nlisten=[::]:8200\nlisten=[::ffff:192.0.2.1]:8300\n").listeners)
	if want := "[127.0.0.1:8200 [::1]:8200 127.0.0.1:8201 192.0.2.1:8300]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
