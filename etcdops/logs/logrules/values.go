package logrules

import (
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/internal/text/lazyregexp"
)

// Value returns one of the rule's values in a single text, or "".
func (r *Rule) Value(name, text string) string {
	return r.findValues([]*Hit{{messages: []string{text}}}, nil)[name]
}

// findValues returns the values in the lines of Match and With. Where both have one, that of Match counts.
func (r *Rule) findValues(matched, company []*Hit) map[string]string {
	found := map[string]string{}
	own, others := r.extract(matched), r.extract(company)
	for _, values := range []map[string][]string{others, own} {
		for name, list := range values {
			found[name] = list[0]
		}
	}
	if r.Same != "" {
		shared := slices.DeleteFunc(own[r.Same], func(v string) bool { return !slices.Contains(others[r.Same], v) })
		found[r.Same] = strings.Join(shared, " ")
	}
	return found
}

// plainWord matches what a shell takes literally and no program takes for a flag.
var plainWord = lazyregexp.MustParse(`^[A-Za-z0-9/][A-Za-z0-9._:/@+-]{0,250}$`)

// IsPlainWord reports whether a value from a paste may stand in a command.
func IsPlainWord(s string) bool {
	return plainWord().MatchString(s) && !strings.Contains(s, "..") && etcdlog.Redact(s) == s
}

// extract returns the distinct values that the lines of hits carry, by name.
func (r *Rule) extract(hits []*Hit) map[string][]string {
	values := map[string][]string{}
	add := func(name, value string) {
		if name != "" && IsPlainWord(value) && !slices.Contains(values[name], value) {
			values[name] = append(values[name], value)
		}
	}
	for _, h := range hits {
		for _, message := range h.messages {
			message = strings.ReplaceAll(message, `\"`, `"`)
			for _, re := range r.values {
				for i, value := range re.FindStringSubmatch(message) {
					add(re.SubexpNames()[i], value)
				}
			}
			compareMembership(message, add)
		}
	}
	return values
}

var (
	membershipError = regexp.MustCompile(`Found \[(.*?)\], expect: ([\w.-]+)=(?:https?://)?(\[[\w:]+\]|[\w.-]+)`)
	memberEntry     = regexp.MustCompile(`([\w.-]*)=https?://(\[[\w:]+\]|[\w.-]+)`)
)

// compareMembership reads K3s's "Found [NAME=URL …], expect: NAME=URL". It yields this server's
// node and new address, its old address if the list has another one for it, and "only" if the
// list has no other member.
func compareMembership(message string, add func(name, value string)) {
	m := membershipError.FindStringSubmatch(message)
	if m == nil {
		return
	}
	name, address := m[2], m[3]
	add("new", strings.Trim(address, "[]"))
	if suffix := strings.LastIndexByte(name, '-'); suffix > 0 {
		add("node", name[:suffix])
	}
	members := memberEntry.FindAllStringSubmatch(m[1], keepLines)
	for _, member := range members {
		if member[1] == name && member[2] != address {
			add("old", strings.Trim(member[2], "[]"))
			if len(members) == 1 {
				add("only", name)
			}
		}
	}
}
