package ldaplogin

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"text/template"

	"github.com/go-ldap/ldap/v3"
	"sigs.k8s.io/yaml"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text/textfile"
	"github.com/novatui/novatui/remote"
)

// Vault's defaults.
const (
	defaultUserFilter  = "({{.UserAttr}}={{.Username}})"
	defaultGroupFilter = "(|(memberUid={{.Username}})(member={{.UserDN}})(uniqueMember={{.UserDN}}))"
)

// Config is the part of auth/MOUNT/config that decides a login. It has no bindpass: Vault never returns it.
type Config struct {
	URL                  string `json:"url"`
	StartTLS             bool   `json:"starttls"`
	InsecureTLS          bool   `json:"insecure_tls"`
	Certificate          string `json:"certificate"`
	TLSMinVersion        string `json:"tls_min_version"`
	TLSMaxVersion        string `json:"tls_max_version"`
	RequestTimeout       int    `json:"request_timeout"`
	DereferenceAliases   string `json:"dereference_aliases"`
	BindDN               string `json:"binddn"`
	DiscoverDN           bool   `json:"discoverdn"`
	UserDN               string `json:"userdn"`
	UserAttr             string `json:"userattr"`
	UserFilter           string `json:"userfilter"`
	UPNDomain            string `json:"upndomain"`
	UsernameAsAlias      bool   `json:"username_as_alias"`
	GroupDN              string `json:"groupdn"`
	GroupFilter          string `json:"groupfilter"`
	GroupAttr            string `json:"groupattr"`
	UseTokenGroups       bool   `json:"use_token_groups"`
	AnonymousGroupSearch bool   `json:"anonymous_group_search"`
	MaxPageSize          int32  `json:"max_page_size"`
	CaseSensitiveNames   bool   `json:"case_sensitive_names"`
	UpperCaseCNOnly      bool   `json:"use_pre111_group_cn_behavior"`
}

// ParseConfig reads a config in JSON or YAML: either the API's response, or only its keys.
// Missing keys get Vault's defaults.
func ParseConfig(data []byte) (Config, error) {
	c := Config{UserAttr: "cn", GroupAttr: "cn", GroupFilter: defaultGroupFilter}
	text, err := textfile.Read(data)
	if err != nil {
		return c, err
	}
	if line := textfile.FindInvalidLine(text); line > 0 {
		return c, msg.Error{Msg: msg.M("ldap.config.encoding", "line", line)}
	}
	// The parsers' errors are not shown: they can quote the file, which may contain bindpass.
	if !json.Valid(text) {
		text, err = yaml.YAMLToJSON(text)
	}
	var response struct {
		Data json.RawMessage `json:"data"`
	}
	if err != nil || json.Unmarshal(text, &response) != nil {
		return c, msg.Error{Msg: msg.M("ldap.config.syntax")}
	}
	if response.Data != nil {
		text = response.Data
	}
	var wrongType *json.UnmarshalTypeError
	switch err := json.Unmarshal(text, &c); {
	case errors.As(err, &wrongType) && wrongType.Field != "":
		return c, msg.Error{Msg: msg.M("ldap.config.type", "key", remote.OneLine(wrongType.Field), "type", wrongType.Type.String())}
	case err != nil:
		return c, msg.Error{Msg: msg.M("ldap.config.syntax")}
	case c.URL == "":
		return c, msg.Error{Msg: msg.M("ldap.config.no-url")}
	}
	return c, nil
}

// searchesForUser reports whether Vault searches for the user's DN, rather than building it from the name.
func (c Config) searchesForUser() bool { return c.BindDN != "" || c.DiscoverDN }

func (c Config) renderUserFilter(user string) (string, error) {
	attr := c.UserAttr
	if c.UPNDomain != "" {
		attr, user = "userPrincipalName", user+"@"+c.UPNDomain
	}
	return renderFilter(cmp.Or(c.UserFilter, defaultUserFilter),
		struct{ UserAttr, Username string }{ldap.EscapeFilter(attr), ldap.EscapeFilter(user)})
}

func (c Config) buildUserDN(user string) string {
	return c.UserAttr + "=" + ldap.EscapeDN(user) + "," + c.UserDN
}

func renderGroupFilter(filter, user, dn string) (string, error) {
	return renderFilter(filter, struct{ UserDN, Username string }{ldap.EscapeFilter(dn), ldap.EscapeFilter(user)})
}

// unboundedAction matches the template actions that can run or grow without limit.
var unboundedAction = regexp.MustCompile(`\{\{[^}]*\b(range|template|block|printf)\b`)

var errUnboundedTemplate = errors.New("novatui does not evaluate range, template, block or printf in a filter")

func renderFilter(text string, values any) (string, error) {
	if unboundedAction.MatchString(text) {
		return "", errUnboundedTemplate
	}
	t, err := template.New("filter").Parse(text)
	if err != nil {
		return "", fmt.Errorf("parsing: %w", err)
	}
	var filter strings.Builder
	if err := t.Execute(&filter, values); err != nil {
		return "", fmt.Errorf("rendering: %w", err)
	}
	if _, err := ldap.CompileFilter(filter.String()); err != nil {
		return "", fmt.Errorf("%s: %w", filter.String(), err)
	}
	return filter.String(), nil
}

// splitConditions returns the conditions that must all hold for a filter to match.
func splitConditions(filter string) []string {
	packet, err := ldap.CompileFilter(filter)
	if err != nil || packet.Tag != ldap.FilterAnd {
		return []string{filter}
	}
	var conditions []string
	for _, child := range packet.Children {
		if text, err := ldap.DecompileFilter(child); err == nil {
			conditions = append(conditions, splitConditions(text)...)
		}
	}
	return conditions
}

// extractCN returns the first CN of a DN, and any other value unchanged.
func (c Config) extractCN(value string) string {
	dn, err := ldap.ParseDN(value)
	if err != nil {
		return value
	}
	for _, rdn := range dn.RDNs {
		for _, a := range rdn.Attributes {
			if a.Type == "CN" || !c.UpperCaseCNOnly && strings.EqualFold(a.Type, "CN") {
				return a.Value
			}
		}
	}
	return value
}

// isWithin reports whether dn is base or an entry below it.
func isWithin(dn, base string) bool {
	d, errDN := ldap.ParseDN(dn)
	b, errBase := ldap.ParseDN(base)
	return errDN == nil && errBase == nil && (b.EqualFold(d) || b.AncestorOfFold(d))
}

func isSameDN(a, b string) bool { return strings.EqualFold(a, b) || isWithin(a, b) && isWithin(b, a) }

// ExposesPasswords reports whether a bind may be unencrypted, or go to a server whose certificate is not verified.
func (c Config) ExposesPasswords() bool {
	return c.InsecureTLS || !c.StartTLS && strings.Contains(strings.ToLower(c.URL), "ldap://")
}
