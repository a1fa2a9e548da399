package ldaplogin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/go-ldap/ldap/v3"
	"golang.org/x/crypto/ssh"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
)

const (
	maxURLs = 16
	// activeDirectoryCapability is LDAP_CAP_ACTIVE_DIRECTORY_OID.
	activeDirectoryCapability = "1.2.840.113556.1.4.800"
)

var rootQuery = query{filter: anyEntry, baseOnly: true, attrs: []string{"namingContexts", "defaultNamingContext", "supportedCapabilities"}}

// connect tries the URLs in order. As in Vault, only a failure to connect moves on to the next.
func (d *directoryCheck) connect(ctx context.Context) bool {
	urls := strings.Split(d.config.URL, ",")
	if len(urls) > maxURLs {
		return d.out.giveUp(msg.M("ldap.unknown.request"), fmt.Sprintf("url: %d > %d", len(urls), maxURLs))
	}
	var evidence []string
	fault, timedOut := CauseID("unreachable"), false // Vault may wait longer than novatui does
	for i, address := range urls {
		dir, err := openDirectory(ctx, d.dial, d.config, address)
		if err == nil {
			d.dir = dir
			return d.readRoot(ctx, evidence, urls[i+1:])
		}
		evidence = append(evidence, fmt.Sprintf("%q: %v", address, err))
		timedOut = timedOut || errors.Is(err, context.DeadlineExceeded)
		isUntrusted := strings.Contains(err.Error(), "x509:") // go-ldap does not wrap the error of StartTLS
		switch {
		case isTunnelError(err):
			return d.out.giveUp(msg.M("ldap.unknown.ssh"), evidence...)
		case d.config.Certificate == "" && strings.Contains(err.Error(), "unknown authority"):
			return d.out.giveUp(msg.M("ldap.unknown.system-ca"), evidence...)
		case errors.Is(err, errBadURL):
			fault = "invalid-url"
		case isUntrusted:
			fault = "certificate"
		case errors.Is(err, errTLS):
			fault = "tls"
		}
	}
	return d.fail(finding{id: fault, evidence: evidence, likely: timedOut})
}

// isTunnelError reports whether SSH failed, rather than the node's attempt to connect. That tells nothing of the directory.
func isTunnelError(err error) bool {
	if refused, ok := errors.AsType[*ssh.OpenChannelError](err); ok {
		return refused.Reason != ssh.ConnectionFailed
	}
	return errors.Is(err, remote.ErrUnreachable) && !errors.Is(err, context.DeadlineExceeded)
}

// readRoot asks for the root DSE, which needs no bind: a server that hangs never gets a password.
func (d *directoryCheck) readRoot(ctx context.Context, skipped, remaining []string) bool {
	entries, err := d.dir.search(ctx, rootQuery)
	if err != nil && resultCode(err) == 0 {
		d.out.commands = []string{d.dir.formatSearch(rootQuery)}
		evidence := slices.Concat(skipped, []string{err.Error()}, d.probeURLs(ctx, remaining))
		// Vault may wait longer than novatui did.
		likely := errors.Is(err, context.DeadlineExceeded) && d.config.timeout() == maxWait
		return d.fail(finding{id: "not-responding", args: []any{"url", d.dir.url}, evidence: evidence, likely: likely})
	}
	d.root = d.config.UserDN
	if len(entries) == 1 {
		contexts := entries[0].GetEqualFoldAttributeValues("namingContexts")
		if i := slices.IndexFunc(contexts, func(dn string) bool { return dn != "" && isWithin(d.config.UserDN, dn) }); i >= 0 {
			d.root = contexts[i]
		} else if len(contexts) > 0 {
			d.root = cmp.Or(entries[0].GetEqualFoldAttributeValue("defaultNamingContext"), contexts[0])
		}
		d.isActiveDirectory = slices.Contains(entries[0].GetEqualFoldAttributeValues("supportedCapabilities"), activeDirectoryCapability)
	}
	if d.config.Certificate == "" && !d.config.InsecureTLS && (d.config.StartTLS || strings.HasPrefix(d.dir.url, "ldaps:")) {
		d.out.note(msg.M("ldap.note.system-ca"))
	}
	if len(skipped) > 0 {
		d.out.record(Warn, msg.M("ldap.step.connect.later", "url", d.dir.url), skipped...)
	} else {
		d.out.record(Pass, msg.M("ldap.step.connect", "url", d.dir.url))
	}
	return true
}

// probeURLs tells of each server whether it responds.
func (d *directoryCheck) probeURLs(ctx context.Context, urls []string) []string {
	lines := make([]string, len(urls))
	for i, err := range remote.Each(urls, func(_ int, address string) error {
		dir, err := openDirectory(ctx, d.dial, d.config, address)
		if err != nil {
			return err
		}
		defer dir.close()
		if _, err := dir.search(ctx, rootQuery); resultCode(err) == 0 {
			return err
		}
		return nil
	}) {
		if lines[i] = urls[i] + ": OK"; err != nil {
			lines[i] = fmt.Sprintf("%q: %v", urls[i], err)
		}
	}
	return lines
}

// bindAccount is the only place that sends a password.
func (d *directoryCheck) bindAccount(ctx context.Context) bool {
	service := d.config.BindDN
	isService := service != "" && isSameDN(d.account.DN, service)
	d.viewDiffers = !isService // without a service account, Vault searches as the user
	if d.account.password == nil {
		d.out.record(Unknown, msg.M("ldap.step.bind.anonymous"))
		return true
	}
	if reason, err := d.dir.bind(ctx, d.account); err != nil {
		return d.explainRefusal(isService, reason, err)
	}
	if isService {
		d.out.record(Pass, msg.M("ldap.step.bind", "dn", service))
		return true
	}
	d.out.note(msg.M("ldap.note.other-account", "dn", d.account.DN))
	if _, err := ldap.ParseDN(service); err == nil && service != "" && !d.checkServiceEntry(ctx) {
		return false
	}
	d.out.record(Unknown, msg.M("ldap.step.bind.other", "dn", d.account.DN))
	return true
}

func (d *directoryCheck) explainRefusal(isService bool, reason string, err error) bool {
	// No command is printed here: repeating the bind could lock the account.
	evidence := []string{strings.ReplaceAll(err.Error(), d.account.password(), "***")}
	if reason != "" {
		evidence = append(evidence, "ppolicy: "+reason)
	}
	code := resultCode(err)
	switch {
	case code == ldap.LDAPResultStrongAuthRequired || code == ldap.LDAPResultConfidentialityRequired:
		return d.fail(finding{id: "encryption-required", evidence: evidence})
	case code != ldap.LDAPResultInvalidCredentials && code != ldap.LDAPResultInvalidDNSyntax:
		return d.out.giveUp(msg.M("ldap.unknown.request"), evidence...)
	case !isService:
		return d.out.giveUp(msg.M("ldap.unknown.refused", "dn", d.account.DN), evidence...)
	}
	if state := parseRefusal(err.Error(), reason); state != "" {
		return d.fail(newServiceFinding(d.account.DN, state, evidence))
	}
	// Likely only: the password that Vault has stored may differ from the one given.
	return d.fail(finding{id: "service-credentials", args: []any{"dn", d.account.DN}, evidence: evidence, likely: true})
}

func newServiceFinding(dn string, state CauseID, evidence []string) finding {
	return finding{id: "service-blocked", args: []any{"dn", dn, "state", msg.M("ldap.state." + string(state))}, evidence: evidence}
}

// checkServiceEntry reads the service account's entry as another account.
func (d *directoryCheck) checkServiceEntry(ctx context.Context) bool {
	dn := d.config.BindDN
	entries, err := d.search(ctx, d.buildAccountQuery(dn))
	if resultCode(err) == ldap.LDAPResultNoSuchObject {
		// No fault: OpenLDAP's rootdn has no entry, and access rules often hide service accounts.
		d.out.note(msg.M("ldap.note.no-service-entry", "dn", dn))
	}
	if err != nil || len(entries) != 1 {
		return true
	}
	state := d.readAccountState(ctx, entries[0])
	if state.fault == "" {
		return true
	}
	f := newServiceFinding(dn, state.fault, state.evidence)
	f.likely = state.likely
	return d.fail(f)
}
