package starvault

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

const (
	scriptTimeout = 20 * time.Second
	// healthTimeout bounds a request that the server answers from memory.
	healthTimeout = 4 * time.Second
	maxListeners  = 4
)

// Errors of Discover.
var (
	ErrNotFound   = errors.New("no StarVault on this node")
	ErrNotRunning = errors.New("StarVault is enabled on this node, but not running")
)

// Settings are the cluster file's overrides; the zero value discovers everything.
type Settings struct {
	// Address is the URL of a node's own server, as seen from that node.
	Address string `json:"address,omitempty"`
	// CAFile is the path on the nodes of the CA that must have signed the server's certificate.
	CAFile string `json:"ca_file,omitempty"`
}

// installation is what starvault.sh found on a node.
type installation struct {
	running, enabled, complete bool
	// listeners are the addresses to dial, lowest port first: the cluster port is the API port plus one by default.
	listeners []netip.AddrPort
	ca        []byte
}

var serverName = regexp.MustCompile(`(?i)\b(starvault|vault|bao|openbao)\b`)

// IsServerName reports whether a description of a process has the name of StarVault, Vault or OpenBao.
func IsServerName(process string) bool { return serverName.MatchString(process) }

// Discover finds the server of a node. The client may send secrets if the server is a process that root, its own unit
// or a static pod started on that node, or if its certificate is verified. With Settings.CAFile it must be verified.
func Discover(ctx context.Context, conn remote.Conn, settings Settings) (*Client, error) {
	found, err := findInstallation(ctx, conn, settings)
	if err != nil {
		return nil, err
	}
	switch {
	case settings.Address != "":
		base, err := url.Parse(settings.Address)
		if err != nil {
			return nil, fmt.Errorf("starvault.address: %w", err)
		}
		return connect(ctx, conn, url.URL{Scheme: base.Scheme, Host: base.Host}, found, settings)
	case !found.running && found.enabled:
		return nil, ErrNotRunning
	case !found.running:
		return nil, ErrNotFound
	}
	var first error
	for _, listener := range found.listeners {
		client, err := connect(ctx, conn, url.URL{Host: listener.String()}, found, settings)
		if err == nil {
			return client, nil
		}
		if first = cmp.Or(first, err); errors.Is(err, context.DeadlineExceeded) {
			break // A process that hangs on one port hangs on all.
		}
	}
	return nil, cmp.Or(first, errors.New("the process has no listening port on the node; set starvault.address in the cluster file"))
}

func findInstallation(ctx context.Context, conn remote.Conn, settings Settings) (installation, error) {
	command := script.Command("starvault.sh", remote.Read, scriptTimeout, msg.M("starvault.command"), conn.Node().Root, settings.CAFile)
	command.Quiet = true
	ctx, cancel := context.WithTimeout(ctx, command.Timeout)
	defer cancel()
	result, err := conn.Run(ctx, command, remote.Streams{})
	if err != nil {
		return installation{}, fmt.Errorf("%w: %w", errUnsearched, err)
	}
	found := parseInstallation(string(result.Stdout))
	if !found.complete {
		return installation{}, fmt.Errorf("%w: incomplete output, exit status %d", errUnsearched, result.Exit)
	}
	return found, nil
}

func parseInstallation(output string) installation {
	var found installation
	for line := range strings.Lines(output) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		switch key {
		case "pid":
			found.running = true
		case "unit":
			found.enabled = true
		case "end":
			found.complete = true
		case "ca":
			found.ca = append(found.ca, strings.TrimPrefix(value, "\ufeff")+"\n"...)
		case "listen":
			if address, ok := parseListener(value); ok {
				found.listeners = append(found.listeners, address)
			}
		}
	}
	slices.SortFunc(found.listeners, func(a, b netip.AddrPort) int { return cmp.Or(cmp.Compare(a.Port(), b.Port()), a.Compare(b)) })
	found.listeners = slices.Compact(found.listeners)
	found.listeners = found.listeners[:min(len(found.listeners), maxListeners)]
	return found
}

// parseListener turns a local address as ss prints it into one to dial.
func parseListener(text string) (netip.AddrPort, bool) {
	colon := strings.LastIndexByte(text, ':')
	if colon < 0 {
		return netip.AddrPort{}, false
	}
	host, _, _ := strings.Cut(text[:colon], "%")
	switch host = strings.Trim(host, "[]"); host {
	case "*", "0.0.0.0":
		host = "127.0.0.1"
	case "::":
		host = "::1"
	}
	address, err := netip.ParseAddrPort(net.JoinHostPort(host, text[colon+1:]))
	return netip.AddrPortFrom(address.Addr().Unmap(), address.Port()), err == nil
}

// connect makes the client for an address at which the API responds. Without a scheme it tries TLS first.
func connect(ctx context.Context, conn remote.Conn, base url.URL, found installation, settings Settings) (*Client, error) {
	ctx, cancel := context.WithTimeout(ctx, healthTimeout)
	defer cancel()
	client := &Client{conn: conn, base: base}
	var chain []*x509.Certificate
	if base.Scheme != "http" {
		var err error
		var notTLS tls.RecordHeaderError
		switch chain, err = readCertificates(ctx, conn, base); {
		case err == nil:
			client.base.Scheme, client.certificate = "https", chain[0].Raw
		case base.Scheme == "" && errors.As(err, &notTLS):
			client.base.Scheme = "http"
		default:
			return nil, cleanError{text: cleanText(fmt.Sprintf("connecting to %s: %v", base.Host, err)), cause: err}
		}
	}
	client.distrust = verifyServer(client.base, chain, found, settings)
	if _, err := client.ReadSeal(ctx); err != nil {
		return nil, err
	}
	return client, nil
}

func readCertificates(ctx context.Context, conn remote.Conn, base url.URL) ([]*x509.Certificate, error) {
	raw, err := conn.Dial(ctx, "tcp", net.JoinHostPort(base.Hostname(), cmp.Or(base.Port(), "443")))
	if err != nil {
		return nil, err
	}
	defer raw.Close()
	//nolint:gosec // Nothing is sent; verifyServer checks the certificates.
	session := tls.Client(raw, &tls.Config{MinVersion: tls.VersionTLS12, ServerName: base.Hostname(), InsecureSkipVerify: true})
	if err := session.HandshakeContext(ctx); err != nil {
		return nil, err
	}
	return session.ConnectionState().PeerCertificates, nil
}

// verifyServer returns why the server at base must get no secret, or nil.
func verifyServer(base url.URL, chain []*x509.Certificate, found installation, settings Settings) error {
	address, err := netip.ParseAddrPort(base.Host)
	own := err == nil && slices.Contains(found.listeners, address)
	switch {
	case own && settings.CAFile == "":
		return nil
	case len(chain) == 0:
		return errors.New("no TLS")
	}
	options := x509.VerifyOptions{Intermediates: x509.NewCertPool()}
	if !own { // A discovered address is often the loopback, which a certificate need not name.
		options.DNSName = base.Hostname()
	}
	if settings.CAFile != "" {
		if options.Roots = x509.NewCertPool(); !options.Roots.AppendCertsFromPEM(found.ca) {
			return fmt.Errorf("no PEM certificate in %s", settings.CAFile)
		}
	}
	for _, certificate := range chain[1:] {
		options.Intermediates.AddCert(certificate)
	}
	_, err = chain[0].Verify(options)
	return err
}
