package ldaplogin

import (
	"context"
	"net/http"
	"net/url"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/starvault"
	"github.com/novatui/novatui/internal/lists"
)

const (
	// novaClient is the OIDC client through which Nova's kubectl and console log in.
	novaClient = "oidc-kubernetes-client"
	// allowAll is the built-in assignment. Vault knows it by name: in any other, "*" is no wildcard.
	allowAll   = "allow_all"
	maxClients = 100
)

// oidcClient omits the client's secret, so that it is never decoded.
type oidcClient struct {
	name        string
	ID          string   `json:"client_id"`
	Key         string   `json:"key"`
	Assignments []string `json:"assignments"`
	Redirects   []string `json:"redirect_uris"`
}

// assignment lists who may use an OIDC client.
type assignment struct {
	Groups   []string `json:"group_ids"`
	Entities []string `json:"entity_ids"`
}

// admits reports whether an assignment names the entity or one of the groups.
func (a assignment) admits(entity string, groups map[string]identity) bool {
	return entity != "" && slices.Contains(a.Entities, entity) || slices.ContainsFunc(a.Groups, func(id string) bool { return groups[id].ID != "" })
}

// listOIDC returns the names of the "client"s or "provider"s to check: the one that the operator named, or else all.
func (m *Mount) listOIDC(ctx context.Context, kind, named string) ([]string, error) {
	if named != "" {
		return []string{named}, nil
	}
	var response struct{ Data struct{ Keys []string } }
	if err := m.client.List(ctx, "identity/oidc/"+kind, &response); err != nil && starvault.StatusOf(err) != http.StatusNotFound {
		return nil, err
	}
	switch names := response.Data.Keys; {
	case kind == "client" && slices.Contains(names, novaClient):
		return []string{novaClient}, nil
	case len(names) > maxClients:
		return nil, msg.Error{Msg: msg.M("ldap.unknown.too-many", "limit", maxClients)}
	default:
		return names, nil
	}
}

// allowsClient reports whether a "provider" or "key" serves a client.
func (m *Mount) allowsClient(ctx context.Context, kind, name string, client oidcClient) (bool, error) {
	var response struct {
		Data struct {
			IDs []string `json:"allowed_client_ids"`
		}
	}
	err := m.client.Get(ctx, "identity/oidc/"+kind+"/"+url.PathEscape(name), &response)
	return slices.Contains(response.Data.IDs, "*") || slices.Contains(response.Data.IDs, client.ID), err
}

// route is how far the user gets with one OIDC client.
type route struct {
	fault                 finding
	providers, assignedBy []string
}

// checkOIDC checks that some OIDC client gives the user an ID token.
func (v *vaultCheck) checkOIDC(ctx context.Context) bool {
	clients, err := v.mount.listOIDC(ctx, "client", v.client)
	if err != nil {
		return v.out.giveUpOnVault(err)
	}
	if len(clients) == 0 {
		return v.checkAnyPolicy(ctx)
	}
	providers, err := v.mount.listOIDC(ctx, "provider", v.provider)
	if err != nil {
		return v.out.giveUpOnVault(err)
	}
	open := v.listAuthorized(ctx, providers)
	if len(open) == 0 && len(providers) > 0 {
		return v.deny(v.explainUnauthorized(providers))
	}
	return v.checkClients(ctx, clients, providers, open)
}

// checkClients passes if the user has a route to one of the clients.
func (v *vaultCheck) checkClients(ctx context.Context, clients, providers, open []string) bool {
	var fault finding
	var admitted []string
	closed := slices.Clone(providers)
	for _, name := range clients {
		client, err := readData[oidcClient](ctx, v.mount, "identity/oidc/client/"+url.PathEscape(name))
		if err != nil {
			return v.out.giveUpOnVault(err)
		}
		if client.name = name; client.ID == "" {
			return v.out.giveUp(msg.M("ldap.unknown.client", "name", name))
		}
		switch r, err := v.findRoute(ctx, client, providers, open); {
		case err != nil:
			return v.out.giveUpOnVault(err)
		case r.fault.id == "" && len(r.assignedBy) > 0:
			admitted = append(admitted, joinNames(r.assignedBy)+" → "+name)
			closed = lists.Without(closed, r.providers)
		case len(clients) == 1 || len(r.assignedBy) > 0: // the fault of a client for other users is irrelevant
			fault = r.fault
		}
	}
	switch {
	case len(admitted) == 0 && fault.id != "":
		return v.deny(fault)
	case len(admitted) == 0:
		return v.explainDenied(ctx, joinNames(clients))
	case len(closed) > 0: // only the application knows which provider it uses
		v.out.record(Warn, msg.M("ldap.step.assignment.providers", "admitted", joinNames(admitted), "providers", joinNames(closed)))
	default:
		v.out.record(Pass, msg.Raw(cleanLine(joinNames(admitted))))
	}
	return true
}

func (v *vaultCheck) deny(f finding) bool {
	f.effect = OIDCDenied
	v.out.fail(f)
	if f.id == "no-default-policy" && len(v.directory.groups) == 0 && v.directory.noGroups != nil && v.directory.noGroups.ID != "no-membership" {
		return v.out.blameStep(v.directory.noGroups) // the groups that Vault misses may have the policy
	}
	return false
}

// findRoute makes the checks of Vault's authorize and token endpoints. open are the providers that the user may ask.
func (v *vaultCheck) findRoute(ctx context.Context, client oidcClient, providers, open []string) (r route, err error) {
	for _, name := range client.Assignments {
		a, err := readData[assignment](ctx, v.mount, "identity/oidc/assignment/"+url.PathEscape(name))
		if err != nil {
			return r, err
		}
		if name == allowAll || a.admits(v.access.entity.ID, v.access.groups) {
			r.assignedBy = append(r.assignedBy, name)
		}
		v.access.assigned.Groups = append(v.access.assigned.Groups, a.Groups...)
	}
	var serving []string
	for _, name := range providers {
		if ok, err := v.mount.allowsClient(ctx, "provider", name, client); err != nil {
			return r, err
		} else if ok {
			serving = append(serving, name)
		}
	}
	r.providers = lists.Without(serving, lists.Without(providers, open))
	r.fault.args = []any{"client", client.name, "id", client.ID, "providers", joinNames(providers), "key", client.Key}
	signs, err := v.mount.allowsClient(ctx, "key", client.Key, client)
	switch {
	case len(client.Redirects) == 0:
		r.fault.id = "oidc-redirect"
	case len(serving) == 0:
		r.fault.id = "oidc-provider"
	case len(r.providers) == 0:
		r.fault = v.explainUnauthorized(serving)
	case len(r.assignedBy) > 0 && !signs:
		r.fault.id = "oidc-key"
	}
	return r, err
}
