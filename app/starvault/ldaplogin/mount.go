package ldaplogin

import (
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/novatui/novatui/app/output/clierr"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/starvault"
	"github.com/novatui/novatui/remote"
)

// Mount is an LDAP auth method in Vault.
type Mount struct {
	Path     string // below auth/, without slashes at its ends
	client   *starvault.Client
	accessor string
	kind     string // the type, which names its logger
	isNamed  bool   // by the operator
}

// FindMount returns the auth method at a path, or with an empty path the only one of type ldap.
func FindMount(ctx context.Context, client *starvault.Client, path string) (*Mount, error) {
	var response struct {
		Data map[string]struct{ Type, Accessor string }
	}
	if err := client.Get(ctx, "sys/auth", &response); err != nil {
		return nil, explainDenial(err)
	}
	path = strings.TrimPrefix(strings.Trim(path, "/"), "auth/")
	var all, found []string
	for _, key := range slices.Sorted(maps.Keys(response.Data)) {
		name := strings.TrimSuffix(key, "/")
		all = append(all, name)
		if name == path || path == "" && response.Data[key].Type == "ldap" {
			found = append(found, name)
		}
	}
	if len(found) != 1 {
		return nil, clierr.Usage(cleanMessage(msg.M("ldap.mount.none", "path", path, "count", len(found))),
			cleanMessage(msg.M("ldap.mount.hint", "names", joinNames(all))))
	}
	method := response.Data[found[0]+"/"]
	return &Mount{Path: found[0], client: client, accessor: method.Accessor, kind: method.Type, isNamed: path != ""}, nil
}

func explainDenial(err error) error {
	if starvault.StatusOf(err) == http.StatusForbidden {
		return msg.WithHint(err, msg.M("ldap.token.hint"))
	}
	return err
}

// ReadConfig returns the method's config.
func (m *Mount) ReadConfig(ctx context.Context) (Config, error) {
	var response json.RawMessage
	if err := m.client.Get(ctx, m.locate("config"), &response); starvault.StatusOf(err) == http.StatusNotFound {
		return Config{}, msg.Error{Msg: msg.M("ldap.config.no-url")}
	} else if err != nil {
		return Config{}, explainDenial(err)
	}
	return ParseConfig(response)
}

// locate returns the API path of something below the mount.
func (m *Mount) locate(names ...string) string {
	path := "auth"
	for _, name := range append(strings.Split(m.Path, "/"), names...) {
		path += "/" + url.PathEscape(name)
	}
	return path
}

// readData returns the data at a path, and the zero value if there is none.
func readData[T any](ctx context.Context, m *Mount, path string) (T, error) {
	var response struct{ Data T }
	err := m.client.Get(ctx, path, &response)
	// Vault redirects a path with a name such as ".." or "a//b", under which nothing can be stored.
	if status := starvault.StatusOf(err); status == http.StatusNotFound || status == http.StatusMovedPermanently {
		err = nil
	}
	return response.Data, err
}

// identity is an entity or an identity group. Its ID is empty if there is none.
type identity struct {
	ID       string   `json:"id"`
	Name     string   `json:"name"`
	Type     string   `json:"type"`
	Policies []string `json:"policies"`
	Disabled bool     `json:"disabled"`
	Groups   []string `json:"direct_group_ids"`
	Parents  []string `json:"parent_group_ids"`
	Alias    struct {
		Accessor string `json:"mount_accessor"`
	} `json:"alias"`
}

// findByAlias returns the "entity" or "group" that has an alias on this mount. Despite its method, the request only reads.
func (m *Mount) findByAlias(ctx context.Context, kind, name string) (identity, error) {
	var response struct{ Data identity }
	if name == "" {
		return identity{}, nil
	}
	err := m.client.Post(ctx, "identity/lookup/"+kind, map[string]string{"alias_name": name, "alias_mount_accessor": m.accessor}, &response)
	return response.Data, err
}

// checkLockout checks Vault's own lockout, which counts failed logins whatever their cause. It reports whether
// the name is listed as it was typed. That is no proof: the list keeps an expired lock until a periodic cleanup.
func (v *vaultCheck) checkLockout(ctx context.Context) bool {
	var response struct {
		Data struct {
			Namespaces []struct {
				Mounts []struct {
					Accessor string   `json:"mount_accessor"`
					Names    []string `json:"alias_identifiers"`
				} `json:"mount_accessors"`
			} `json:"by_namespace"`
		}
	}
	if err := v.mount.client.Get(ctx, "sys/locked-users", &response); err != nil {
		return v.out.giveUpOnVault(err)
	}
	var locked []string
	for _, namespace := range response.Data.Namespaces {
		for _, mount := range namespace.Mounts {
			if mount.Accessor == v.mount.accessor {
				locked = append(locked, mount.Names...)
			}
		}
	}
	i := slices.Index(locked, v.user)
	isExact := i >= 0
	if !isExact {
		i = slices.IndexFunc(locked, func(name string) bool { return strings.EqualFold(name, v.user) })
	}
	if i < 0 {
		v.out.record(Pass, msg.M("ldap.step.lockout"))
		return false
	}
	path := remote.Quote("sys/locked-users/" + v.mount.accessor + "/unlock/" + locked[i])
	v.out.suspectRefusal(finding{id: "vault-lockout", args: []any{"name", locked[i], "path", path}}, isExact)
	return isExact
}
