package ldaplogin

import (
	"context"
	"fmt"
	"net/netip"
	"net/url"
	"slices"

	"github.com/novatui/novatui/assets/msg"
)

// shortTTL is the lifetime, in seconds, below which a token may expire during a login in a browser.
const shortTTL = 60

// reservedPolicies make Vault refuse a login that would get one.
var reservedPolicies = []string{"root", "response-wrapping", "control-group"}

// tokenSettings is the part of auth/MOUNT/config that shapes a login's token.
type tokenSettings struct {
	Policies        []string `json:"token_policies"`
	NoDefaultPolicy bool     `json:"token_no_default_policy"`
	BoundCIDRs      []string `json:"token_bound_cidrs"`
	Uses            int      `json:"token_num_uses"`
	TTL             int      `json:"token_ttl"`
	MaxTTL          int      `json:"token_max_ttl"`
	ExplicitMaxTTL  int      `json:"token_explicit_max_ttl"`
}

// checkToken checks that Vault would issue a token, and that it lasts.
func (v *vaultCheck) checkToken(context.Context) bool {
	for _, name := range v.access.listPolicies() {
		if slices.Contains(reservedPolicies, name) {
			return v.out.fail(finding{id: "reserved-policy", args: []any{"name", name}, likely: v.directory.viewDiffers})
		}
	}
	var limits []string
	t := v.access.token
	if t.Uses > 0 {
		limits = append(limits, fmt.Sprint("token_num_uses=", t.Uses))
	}
	for key, seconds := range map[string]int{"token_ttl": t.TTL, "token_max_ttl": t.MaxTTL, "token_explicit_max_ttl": t.ExplicitMaxTTL} {
		if seconds > 0 && seconds < shortTTL {
			limits = append(limits, fmt.Sprintf("%s=%ds", key, seconds))
		}
	}
	if slices.Sort(limits); len(limits) > 0 {
		v.out.record(Warn, msg.M("ldap.step.token.limits", "limits", joinNames(limits)))
	}
	return true
}

// checkAddress checks token_bound_cidrs. The user's address is not known, so the list is suspected only if it excludes
// even the server's own node.
func (v *vaultCheck) checkAddress() {
	cidrs := v.access.token.BoundCIDRs
	if len(cidrs) == 0 {
		return
	}
	server, err := url.Parse(v.mount.client.Address())
	if err == nil && !containsHost(cidrs, server.Hostname()) && !containsHost(cidrs, v.mount.client.Conn().Node().Address) {
		v.out.suspectRefusal(finding{id: "token-bound-cidrs", args: []any{"cidrs", joinNames(cidrs)}}, true)
		return
	}
	v.out.record(Unknown, msg.M("ldap.step.address", "cidrs", joinNames(cidrs)))
	v.out.doubtSuccess()
}

func containsHost(cidrs []string, host string) bool {
	address, _ := netip.ParseAddr(host) // no prefix contains a host name
	return slices.ContainsFunc(cidrs, func(cidr string) bool {
		prefix, _ := netip.ParsePrefix(cidr) // Vault prints a single address without its length
		return cidr == host || prefix.Bits() == 0 || prefix.Contains(address)
	})
}
