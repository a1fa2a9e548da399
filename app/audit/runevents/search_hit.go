package runevents

import (
	"cmp"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/remote"
)

// FoundEvent is a record in OpenSearch. Its texts are safe to print.
type FoundEvent struct {
	Time    time.Time `json:"time"`
	Source  string    `json:"source"`
	Kinds   []string  `json:"kinds"`
	User    string    `json:"user,omitempty"`
	Host    string    `json:"host,omitempty"`
	Summary string    `json:"summary"`
	// Index and ID locate the whole record.
	Index string `json:"index"`
	ID    string `json:"id"`
}

type hit struct {
	Index   string     `json:"_index"`
	ID      string     `json:"_id"`
	Fields  jsonObject `json:"_source"`
	Sort    [1]int64   `json:"sort"`
	Matched []string   `json:"matched_queries"`
}

type jsonObject map[string]json.RawMessage

// describeHit shows a hit as an event of the first source that it matches with a kind.
func (c Catalog) describeHit(h hit) FoundEvent {
	e := FoundEvent{Time: time.UnixMilli(h.Sort[0]).UTC(), Kinds: []string{}, Index: cleanText(h.Index, maxText), ID: cleanText(h.ID, maxText)}
	for _, name := range c.listSources() {
		source := c.Sources[name]
		kinds := slices.DeleteFunc(slices.Sorted(maps.Keys(source.Kinds)), func(kind string) bool { return !slices.Contains(h.Matched, name+"/"+kind) })
		if len(kinds) > 0 && slices.Contains(h.Matched, name) {
			e.Source, e.Kinds = name, kinds
			e.User, e.Host = cmp.Or(h.Fields.listValues(source.User)...), cmp.Or(h.Fields.listValues(source.Host)...)
			e.Summary = cleanText(strings.Join(h.Fields.listValues(source.Summary), " "), maxText)
			break
		}
	}
	return e
}

// pathSecrets matches what audit logs leave readable in a request's path: the arguments of `kubectl exec`, and a Vault token.
var pathSecrets = regexp.MustCompile(`([?&]command=)[^&\s]+|\b((?:hv)?[sbr]\.)[\w-]{24,}`)

// maskSecrets needs the whole text, because a secret that is cut off may have lost its form.
func maskSecrets(text string) string {
	return etcdlog.Redact(pathSecrets.ReplaceAllString(text, "${1}${2}***"))
}

// listValues returns the distinct values of fields, each on one printable line.
func (o jsonObject) listValues(fields []string) (values []string) {
	for _, field := range fields {
		value := cleanText(maskSecrets(remote.Clean(msg.Unmarked(strings.Join(strings.Fields(o.findValue(field)), " ")))), maxText)
		if value != "" && !slices.Contains(values, value) {
			values = append(values, value)
		}
	}
	return values
}

// findValue returns a field as text. As in OpenSearch, a dot is either a part of a key or a step into an object.
func (o jsonObject) findValue(field string) string {
	if raw, found := o[field]; found {
		return formatValue(raw)
	}
	for i, r := range field {
		var inner jsonObject
		if r == '.' && json.Unmarshal(o[field[:i]], &inner) == nil {
			if value := inner.findValue(field[i+1:]); value != "" {
				return value
			}
		}
	}
	return ""
}

// formatValue returns a scalar or a list of strings as text, and nothing for an object.
func formatValue(raw json.RawMessage) string {
	var text string
	var list []string
	switch {
	case json.Unmarshal(raw, &text) == nil:
		return text
	case json.Unmarshal(raw, &list) == nil:
		return strings.Join(list, ",")
	case strings.ContainsAny(string(raw), "{["):
		return ""
	}
	return string(raw)
}
