package controlplane

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/novatui/novatui/internal/lists"
)

const (
	readyPath = "/readyz?verbose"
	// readPath names one object and no resourceVersion, so the API server reads it from etcd. Lists come from its cache.
	readPath = "/api/v1/namespaces/kube-system"
	maxBody  = 32 << 10
)

// DialFunc opens a connection as seen from a node.
type DialFunc func(ctx context.Context, network, address string) (net.Conn, error)

// identity is the current context of a kubeconfig. It holds a private key and stays out of the facts.
type identity struct {
	server, serverName string
	roots              *x509.CertPool
	certs              []tls.Certificate
}

// parseKubeconfig returns what is embedded in a kubeconfig. With files, tokens or plugins, requests are anonymous.
func parseKubeconfig(content []byte) identity { return parseKubeconfigWith(content, nil) }

// parseKubeconfigWith takes what is not embedded from files, which are keyed like the kubeconfig's references to them.
func parseKubeconfigWith(content []byte, files map[string][]byte) identity {
	type entry struct {
		Name    string
		Context struct{ Cluster, User string }
		Cluster struct {
			Server     string
			ServerName string `json:"tls-server-name"`
			CA         []byte `json:"certificate-authority-data"`
		}
		User struct {
			Cert []byte `json:"client-certificate-data"`
			Key  []byte `json:"client-key-data"`
		}
	}
	var config struct {
		Current                   string `json:"current-context"`
		Contexts, Clusters, Users []entry
	}
	if yaml.Unmarshal(content, &config) != nil {
		return identity{}
	}
	named := func(list []entry, name string) entry {
		e, _ := lists.Find(list, func(e entry) bool { return e.Name == name })
		return e
	}
	current := named(config.Contexts, config.Current).Context
	cluster, user := named(config.Clusters, current.Cluster).Cluster, named(config.Users, current.User).User
	if len(cluster.CA) == 0 {
		cluster.CA = files["certificate-authority"]
	}
	if len(user.Cert) == 0 {
		user.Cert, user.Key = files["client-certificate"], files["client-key"]
	}
	id := identity{server: cluster.Server, serverName: cluster.ServerName}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(cluster.CA) {
		return id
	}
	id.roots = roots
	if cert, err := tls.X509KeyPair(user.Cert, user.Key); err == nil {
		id.certs = []tls.Certificate{cert}
	}
	return id
}

// errCertificate marks a server certificate that kubectl would reject.
var errCertificate = errors.New("server certificate")

// newTransport verifies the server against the kubeconfig's CA, and against name unless that is empty: a node's own
// API server is asked on an address that its certificate need not list.
func (id identity) newTransport(dial DialFunc, name string) *http.Transport {
	verify := func(state tls.ConnectionState) error {
		if id.roots == nil { // No credentials are sent then.
			return nil
		}
		options := x509.VerifyOptions{Roots: id.roots, DNSName: name, Intermediates: x509.NewCertPool()}
		for _, cert := range state.PeerCertificates[1:] {
			options.Intermediates.AddCert(cert)
		}
		if _, err := state.PeerCertificates[0].Verify(options); err != nil {
			return fmt.Errorf("%w: %w", errCertificate, err)
		}
		return nil
	}
	return &http.Transport{DialContext: markDialErrors(dial), TLSClientConfig: &tls.Config{
		ServerName: name, Certificates: id.certs, InsecureSkipVerify: true, VerifyConnection: verify, //nolint:gosec // verify checks the chain
	}}
}

// dialError is a connection that was not established.
type dialError struct{ error }

func markDialErrors(dial DialFunc) DialFunc {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dial(ctx, network, address)
		if err != nil {
			return nil, dialError{err}
		}
		return conn, nil
	}
}

// classify names the failure of a request. sshd reports why it could not connect only as text.
func classify(ctx context.Context, target string, err error) Reply {
	r := Reply{URL: clip(target), Failure: FailureUnreachable, Text: clip(err.Error())}
	text := strings.ToLower(r.Text)
	switch {
	case ctx.Err() != nil:
		r.Failure, r.Text = FailureTimeout, "no response"
	case errors.Is(err, errCertificate):
		r.Failure = FailureTLS
	case !errors.As(err, &dialError{}): // It accepted the connection and dropped it.
	case strings.Contains(text, "connection refused"):
		r.Failure, r.Text = FailureRefused, "connection refused"
	default:
		r.Failure = FailureTunnel
		for _, reason := range []string{"no route to host", "network is unreachable", "timed out", "not known", "name resolution", "no such host"} {
			if strings.Contains(text, reason) {
				r.Failure = FailureUnreachable
			}
		}
	}
	return r
}

func newRequest(ctx context.Context, method, target, body string) (*http.Request, error) {
	request, err := http.NewRequestWithContext(ctx, method, target, strings.NewReader(body))
	if err != nil {
		return nil, fmt.Errorf("building a request: %w", err)
	}
	request.Header.Set("User-Agent", "novatui")
	if body != "" {
		request.Header.Set("Content-Type", "application/json")
	}
	return request, nil
}

func get(ctx context.Context, transport *http.Transport, target string) Reply {
	return send(ctx, transport, http.MethodGet, target, "")
}

func send(ctx context.Context, transport *http.Transport, method, target, object string) Reply {
	request, err := newRequest(ctx, method, target, object)
	if err != nil {
		return Reply{}
	}
	response, err := transport.RoundTrip(request)
	if err != nil {
		return classify(ctx, target, err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(io.LimitReader(response.Body, maxBody))
	if err != nil {
		return classify(ctx, target, err)
	}
	r := Reply{URL: clip(target), Status: response.StatusCode}
	if r.Status >= http.StatusMultipleChoices {
		r.Text = clip(response.Status + " " + summarize(body))
	}
	return r
}

// summarize returns the message of a Status object, or the failing checks of /readyz.
func summarize(body []byte) string {
	var status struct{ Message, Reason string }
	if json.Unmarshal(body, &status) == nil {
		if status.Message == status.Reason {
			return ""
		}
		return status.Message
	}
	var failing []string
	for line := range strings.Lines(string(body)) {
		if check, _, _ := strings.Cut(line, " "); strings.HasPrefix(check, "[-]") {
			failing = append(failing, check)
		}
	}
	return strings.Join(failing, " ")
}

// LocalServer returns the URL at which the node's own API server listens.
func (n Node) LocalServer() string {
	if n.Server != "" {
		return n.Server
	}
	m, _ := n.Manifest(APIServer)
	host := m.Value("bind-address")
	if ip := net.ParseIP(host); ip == nil || ip.IsUnspecified() {
		host = "127.0.0.1"
	}
	return "https://" + net.JoinHostPort(host, cmp.Or(m.Value("secure-port"), "6443"))
}

// AdvertisedServer returns the URL at which other nodes reach the node's API server; empty if unknown.
func (n Node) AdvertisedServer() string {
	m, _ := n.Manifest(APIServer)
	if m.Value("advertise-address") == "" || m.Value("secure-port") == "" {
		return ""
	}
	return "https://" + net.JoinHostPort(m.Value("advertise-address"), m.Value("secure-port"))
}

// localReplies are those of a node's own API server.
type localReplies struct {
	ready, read   Reply
	write, deploy DryRun
}

// askLocal asks the node's own API server whether it is ready, reads an object through it, and tries to write. The reads
// and the writes each have a limit.
func (id identity) askLocal(ctx context.Context, dial DialFunc, server string, readLimit, writeLimit time.Duration) (r localReplies) {
	reading, cancel := context.WithTimeout(ctx, readLimit)
	defer cancel()
	transport := id.newTransport(dial, "")
	defer transport.CloseIdleConnections()
	r.ready = get(reading, transport, server+readyPath)
	switch {
	case len(id.certs) == 0:
	case r.ready.Failure != "":
		r.read = r.ready
	default:
		r.read = get(reading, transport, server+readPath)
	}
	if r.read.OK() || r.read.Status == http.StatusForbidden {
		writing, cancel := context.WithTimeout(ctx, writeLimit)
		defer cancel()
		r.write, r.deploy = apiClient{transport, server}.tryWrites(writing)
	}
	return r
}

// askEndpoint asks the server of the kubeconfig, unless that is the node's own API server.
func (id identity) askEndpoint(ctx context.Context, dial DialFunc, n Node, limit time.Duration) Reply {
	endpoint, err := url.Parse(id.server)
	if err != nil || endpoint.Scheme != "https" || id.server == n.LocalServer() {
		return Reply{}
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	transport := id.newTransport(dial, cmp.Or(id.serverName, endpoint.Hostname()))
	defer transport.CloseIdleConnections()
	return get(ctx, transport, "https://"+endpoint.Host+"/livez/ping")
}

// dialURL reports why no connection to a URL's host can be opened; zero if one can.
func dialURL(ctx context.Context, dial DialFunc, target string, limit time.Duration) Reply {
	parsed, err := url.Parse(target)
	if err != nil || parsed.Port() == "" {
		return Reply{}
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	conn, err := markDialErrors(dial)(ctx, "tcp", parsed.Host)
	if err != nil {
		return classify(ctx, target, err)
	}
	_ = conn.Close()
	return Reply{}
}
