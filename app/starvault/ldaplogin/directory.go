package ldaplogin

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/go-ldap/ldap/v3"

	"github.com/novatui/novatui/remote"
)

const (
	maxWait     = 10 * time.Second // for a connection or a request
	maxReceived = 16 << 20         // bytes on one connection
	anyEntry    = "(objectClass=*)"
	noAttribute = "1.1"
	// caFile is where the printed commands expect the config's certificate.
	caFile = "ldap-ca.pem"
)

var (
	errBadURL      = errors.New("invalid URL")
	errTLS         = errors.New("TLS")
	errTooMuchData = errors.New("the directory sent more than 16 MB")
)

// DialFunc opens a TCP connection as seen from the node on which Vault runs.
type DialFunc func(ctx context.Context, network, addr string) (net.Conn, error)

// directory is a connection to one LDAP server.
type directory struct {
	config  Config
	url     string
	raw     net.Conn
	conn    *ldap.Conn
	boundAs string // empty while anonymous
}

// query is a search.
type query struct {
	base, filter string
	attrs        []string
	baseOnly     bool
	pageSize     int32
	sizeLimit    int
}

// limitedConn fails once too much was read from it.
type limitedConn struct {
	net.Conn
	received int
}

func (c *limitedConn) Read(b []byte) (int, error) {
	if c.received > maxReceived {
		return 0, errTooMuchData
	}
	n, err := c.Conn.Read(b)
	c.received += n
	return n, err
}

func (c Config) timeout() time.Duration {
	if c.RequestTimeout > 0 && c.RequestTimeout < int(maxWait/time.Second) {
		return time.Duration(c.RequestTimeout) * time.Second
	}
	return maxWait
}

func (c Config) buildTLS(host string) (*tls.Config, error) {
	versions := map[string]uint16{"tls10": tls.VersionTLS10, "tls11": tls.VersionTLS11, "tls12": tls.VersionTLS12, "tls13": tls.VersionTLS13}
	config := &tls.Config{
		ServerName:         host,
		InsecureSkipVerify: c.InsecureTLS, //nolint:gosec // Vault's own TLS options are what is being checked.
		MinVersion:         cmp.Or(versions[c.TLSMinVersion], tls.VersionTLS12),
		MaxVersion:         cmp.Or(versions[c.TLSMaxVersion], tls.VersionTLS12),
	}
	if c.Certificate != "" {
		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM([]byte(c.Certificate)) {
			return nil, fmt.Errorf("%w: certificate is not in PEM format", errTLS)
		}
	}
	return config, nil
}

// openDirectory connects to one URL as Vault does. It sends no credentials.
func openDirectory(ctx context.Context, dial DialFunc, c Config, address string) (*directory, error) {
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "ldap" && u.Scheme != "ldaps" || u.Hostname() == "" {
		return nil, errBadURL
	}
	port := cmp.Or(u.Port(), map[string]string{"ldap": "389", "ldaps": "636"}[u.Scheme])
	dialCtx, cancel := context.WithTimeout(ctx, maxWait)
	defer cancel()
	raw, err := dial(dialCtx, "tcp", net.JoinHostPort(u.Hostname(), port))
	if err != nil {
		return nil, cmp.Or(dialCtx.Err(), err)
	}
	d := &directory{config: c, url: u.Scheme + "://" + u.Host, raw: raw}
	if err := d.limit(ctx, func() error { return d.start(ctx, u) }); err != nil {
		d.close()
		return nil, err
	}
	return d, nil
}

func (d *directory) start(ctx context.Context, u *url.URL) error {
	var conn net.Conn = &limitedConn{Conn: d.raw}
	isLDAPS := u.Scheme == "ldaps"
	config, err := d.config.buildTLS(u.Hostname())
	if err != nil && (isLDAPS || d.config.StartTLS) {
		return err
	}
	if isLDAPS {
		secure := tls.Client(conn, config)
		if err := secure.HandshakeContext(ctx); err != nil {
			return fmt.Errorf("%w: %w", errTLS, err)
		}
		conn = secure
	}
	d.conn = ldap.NewConn(conn, isLDAPS)
	d.conn.SetTimeout(d.config.timeout() + time.Second) // also bounds Close
	d.conn.Start()
	if d.config.StartTLS && !isLDAPS {
		if err := d.conn.StartTLS(config); err != nil {
			return fmt.Errorf("%w: %w", errTLS, err)
		}
	}
	return nil
}

// limit runs a request with a deadline. go-ldap takes no context, so it closes the connection to end one.
func (d *directory) limit(ctx context.Context, request func() error) error {
	ctx, cancel := context.WithTimeout(ctx, d.config.timeout())
	defer cancel()
	stop := context.AfterFunc(ctx, func() { _ = d.raw.Close() })
	err := request()
	if !stop() {
		return fmt.Errorf("%s: %w", d.url, ctx.Err())
	}
	return err
}

func (d *directory) close() {
	_ = d.raw.Close()
	if d.conn != nil {
		_ = d.conn.Close()
	}
}

// bind sends a password. On a refusal it also returns the reason from OpenLDAP's password policy, if there is one.
func (d *directory) bind(ctx context.Context, a Account) (reason string, err error) {
	err = d.limit(ctx, func() error {
		result, err := d.conn.SimpleBind(ldap.NewSimpleBindRequest(a.DN, a.password(), []ldap.Control{ldap.NewControlBeheraPasswordPolicy()}))
		if err == nil {
			d.boundAs = a.DN
			return nil
		}
		if result != nil {
			if policy, ok := ldap.FindControl(result.Controls, ldap.ControlTypeBeheraPasswordPolicy).(*ldap.ControlBeheraPasswordPolicy); ok {
				reason = policy.ErrorString
			}
		}
		return fmt.Errorf("bind: %w", err)
	})
	return reason, err
}

func (d *directory) search(ctx context.Context, q query) ([]*ldap.Entry, error) {
	scope := ldap.ScopeWholeSubtree
	if q.baseOnly {
		scope = ldap.ScopeBaseObject
	}
	deref := map[string]int{"finding": ldap.DerefFindingBaseObj, "searching": ldap.DerefInSearching, "always": ldap.DerefAlways}[d.config.DereferenceAliases]
	request := ldap.NewSearchRequest(q.base, scope, deref, q.sizeLimit, 0, false, q.filter, q.attrs, nil)
	var result *ldap.SearchResult
	err := d.limit(ctx, func() (err error) {
		if q.pageSize > 0 {
			result, err = d.conn.SearchWithPaging(request, uint32(q.pageSize))
		} else {
			result, err = d.conn.Search(request)
		}
		if err != nil {
			return fmt.Errorf("search: %w", err)
		}
		return nil
	})
	if result == nil {
		return nil, err
	}
	return result.Entries, err
}

var attributeName = regexp.MustCompile(`^\w[\w.;-]*$`)

// formatSearch returns the ldapsearch command for a query, in the syntax of OpenLDAP 2.4 and later.
func (d *directory) formatSearch(q query) string {
	var words []string
	startTLS := d.config.StartTLS && strings.HasPrefix(d.url, "ldap:")
	switch {
	case !startTLS && !strings.HasPrefix(d.url, "ldaps:"):
	case d.config.InsecureTLS:
		words = append(words, "LDAPTLS_REQCERT=never")
	case d.config.Certificate != "":
		words = append(words, "LDAPTLS_CACERT="+caFile)
	}
	words = append(words, "ldapsearch -x -LLL -H", remote.Quote(d.url))
	if startTLS {
		words = append(words, "-ZZ")
	}
	if d.boundAs != "" {
		words = append(words, "-D", remote.Quote(d.boundAs), "-W")
	}
	if q.pageSize > 0 {
		words = append(words, "-E pr="+strconv.Itoa(int(q.pageSize))+"/noprompt")
	}
	if q.baseOnly {
		words = append(words, "-s base")
	}
	words = append(words, "-b", remote.Quote(q.base), remote.Quote(q.filter))
	for _, attr := range q.attrs {
		if attributeName.MatchString(attr) {
			words = append(words, remote.Quote(attr))
		}
	}
	return strings.ReplaceAll(remote.Clean(strings.Join(words, " ")), "\n", " ")
}

// resultCode returns the server's result code in an error, or 0 if the server gave none.
func resultCode(err error) uint16 {
	if e, ok := errors.AsType[*ldap.Error](err); ok && e.ResultCode < ldap.ErrorNetwork {
		return e.ResultCode
	}
	return 0
}

func listDNs(entries []*ldap.Entry) []string {
	dns := make([]string, len(entries))
	for i, e := range entries {
		dns[i] = e.DN
	}
	return dns
}
