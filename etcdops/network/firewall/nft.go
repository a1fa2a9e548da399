package firewall

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// nftObject has the fields that matter of a table, a chain, a set, a map or a rule; see libnftables-json(5).
type nftObject struct {
	Family, Name, Chain, Hook, Policy string
	Type                              any
	Handle                            int
	Elem                              []any
	Expr                              []any // A statement that nft cannot write as JSON is a string.
}

// nftFields has the fields by nameExpression.
var nftFields = map[string]field{
	"ip saddr": sourceAddress, "ip6 saddr": sourceAddress, "ip daddr": destinationAddress, "ip6 daddr": destinationAddress,
	"tcp sport": sourcePort, "th sport": sourcePort, "tcp dport": destinationPort, "th dport": destinationPort,
	"meta iif": inputDevice, "meta iifname": inputDevice, "meta oif": outputDevice, "meta oifname": outputDevice,
	"meta l4proto": protocol, "ip protocol": protocol, "ip6 nexthdr": protocol, "meta nfproto": ipVersion,
	"ct state": connectionState, "ct status": connectionStatus,
}

var (
	nftVerdicts = map[string]verdict{"accept": accept, "drop": drop, "reject": reject, "return": back, "jump": jump, "goto": goTo}
	// nftPassive are the statements that every packet passes.
	nftPassive = []string{"counter", "log", "mangle", "notrack", "continue"}
	// otherProtocols have no header in a TCP packet, so that even a negated condition on them fails.
	otherProtocols = []string{"udp", "udplite", "icmp", "icmpv6", "igmp", "sctp", "dccp", "esp", "ah"}
)

// nftSets has the elements of a table's named sets and maps.
type nftSets map[string][]any

// decodeNft returns the objects of a listing by their kind. It skips the kinds that do not matter, whose fields may have
// the same names and other types.
func decodeNft(encoded string) (objects map[string][]nftObject, ok bool) {
	var doc struct{ Nftables []map[string]json.RawMessage }
	if json.Unmarshal([]byte(encoded), &doc) != nil {
		return nil, false
	}
	objects = map[string][]nftObject{}
	for _, entry := range doc.Nftables {
		for kind, raw := range entry {
			if !slices.Contains([]string{"table", "set", "map", "chain", "rule"}, kind) {
				continue
			}
			var o nftObject
			if json.Unmarshal(raw, &o) != nil {
				return nil, false
			}
			objects[kind] = append(objects[kind], o)
		}
	}
	return objects, true
}

// parseNft reads one table's objects, and takes the rules' texts from its listing with handles. It returns nil for a
// table that is invalid or switched off.
func parseNft(objects map[string][]nftObject, listing []string) *table {
	t, sets, texts := &table{tool: Nft}, nftSets{}, indexByHandle(listing)
	for _, o := range objects["table"] {
		t.family, t.name = o.Family, o.Name
	}
	for _, o := range slices.Concat(objects["set"], objects["map"]) {
		sets["@"+o.Name] = o.Elem
	}
	for _, o := range objects["chain"] {
		addNftChain(t, o)
	}
	if !slices.Contains([]string{"inet", "ip", "ip6"}, t.family) || slices.ContainsFunc(listing, isDormant) {
		return nil
	}
	if t.name == string(Firewalld) {
		t.tool = Firewalld
	}
	for _, o := range objects["rule"] {
		c := t.chain(o.Chain)
		text := fmt.Sprintf("chain %s: %s", o.Chain, cmp.Or(texts[o.Handle], "handle "+strconv.Itoa(o.Handle)))
		rules := sets.parseRule(o.Expr, text)
		c.rules = append(c.rules, rules...)
		if !slices.ContainsFunc(o.Expr, sets.isLookup) {
			rules = nil
		}
		c.lookups = append(c.lookups, rules)
	}
	return t
}

func (s nftSets) isLookup(statement any) bool {
	right := get(get(statement, "match"), "right")
	name, _ := right.(string)
	_, named := s[name]
	return named || get(right, "set") != nil || get(statement, "vmap") != nil
}

// isDormant reads the listing, because nft 1.0 leaves a table's flags out of its JSON.
func isDormant(line string) bool {
	return strings.HasPrefix(line, "\tflags ") && strings.Contains(line, "dormant")
}

func indexByHandle(listing []string) map[int]string {
	const mark = " # handle "
	texts := map[int]string{}
	opening := ""
	for _, line := range listing {
		// A rule with a chain of its own has its handle on the closing line.
		switch {
		case strings.HasPrefix(line, "\t\t\t"):
		case strings.HasPrefix(line, "\t\t}"):
			line = opening + " ... " + strings.TrimSpace(line)
		default:
			opening = line
		}
		// A table's own handle is from another sequence, and it comes first.
		if at := strings.LastIndex(line, mark); at >= 0 {
			if handle, err := strconv.Atoi(line[at+len(mark):]); err == nil {
				texts[handle] = strings.TrimSpace(line)
			}
		}
	}
	return texts
}

func addNftChain(t *table, o nftObject) {
	c := t.chain(o.Name)
	if o.Type != "nat" {
		c.hook = o.Hook
	}
	if o.Policy == "drop" {
		c.policy = &rule{verdict: drop, text: "chain " + o.Name + ": policy drop"}
	}
}

// parseRule returns one rule, or one for each entry of a verdict map.
func (s nftSets) parseRule(statements []any, text string) []rule {
	r := rule{text: text}
	for _, statement := range statements {
		kind, body := unwrap(statement)
		switch plain, _ := statement.(string); {
		case strings.HasPrefix(plain, "jump {") || strings.HasPrefix(plain, "goto {"):
			return expandInlineChain(r, plain)
		case kind == "match":
			operator, _ := get(body, "op").(string)
			r.addMatch(s, operator, get(body, "left"), get(body, "right"))
		case kind == "vmap":
			return s.expandMap(r, body)
		case nftVerdicts[kind] != proceed:
			r.setVerdict(statement)
		case !slices.Contains(nftPassive, kind):
			r.conditions = append(r.conditions, always(unknown))
		}
	}
	return []rule{r}
}

// expandInlineChain stands in for a chain that nft gives only as text: it may accept, and may do what its words say.
func expandInlineChain(r rule, text string) []rule {
	r.conditions, r.verdict = append(r.conditions, always(unknown)), accept
	rules := []rule{r}
	for _, word := range strings.Fields(text) {
		if r.verdict = nftVerdicts[word]; r.verdict == drop || r.verdict == reject {
			return append(rules, r)
		}
	}
	return rules
}

func (r *rule) setVerdict(statement any) {
	kind, body := unwrap(statement)
	r.verdict = nftVerdicts[kind]
	r.target, _ = get(body, "target").(string)
}

func (r *rule) addMatch(s nftSets, operator string, left, right any) {
	parts, joined := get(left, "concat").([]any)
	if !joined {
		parts = []any{left}
	}
	for _, part := range parts {
		name := nameExpression(part)
		switch header, _, _ := strings.Cut(name, " "); {
		case slices.Contains(otherProtocols, header):
			r.conditions = append(r.conditions, always(no))
		case header == "ip":
			r.conditions = append(r.conditions, matchAny(ipVersion, []string{"ipv4"}))
		case header == "ip6":
			r.conditions = append(r.conditions, matchAny(ipVersion, []string{"ipv6"}))
		}
		r.aimed = r.aimed || strings.HasSuffix(name, " dport") && (joined || operator != "!=")
	}
	r.conditions = append(r.conditions, s.parseComparison(operator, left, right))
}

func (s nftSets) parseComparison(operator string, left, right any) condition {
	c, name := always(unknown), nameExpression(left)
	masked, _ := get(left, "&").([]any)
	switch f := nftFields[name]; {
	case !slices.Contains([]string{"==", "!=", "in"}, operator):
	case f != nil:
		c = matchAny(f, s.listValues(right))
	case name == "tcp flags" && operator == "in":
		c = matchAny(hasFlag, s.listValues(right))
	case len(masked) == 2 && nameExpression(masked[0]) == "tcp flags":
		if mask, want := s.listValues(masked[1]), s.listValues(right); !slices.Contains(slices.Concat(mask, want), "") && get(right, "set") == nil {
			c = matchFlags(mask, want)
		}
	}
	if operator == "!=" {
		return negate(c)
	}
	return c
}

func (s nftSets) expandMap(before rule, vmap any) []rule {
	var rules []rule
	for _, element := range s.listElements(get(vmap, "data")) {
		if pair, _ := element.([]any); len(pair) == 2 {
			r := before
			r.conditions = slices.Clone(before.conditions)
			r.addMatch(s, "==", get(vmap, "key"), pair[0])
			r.setVerdict(pair[1])
			rules = append(rules, r)
		}
	}
	return rules
}

// listElements returns the elements of a set, named or not, or of a list. Anything else is its own only element.
func (s nftSets) listElements(v any) []any {
	if name, ok := v.(string); ok {
		if elements, known := s[name]; known {
			return elements
		}
	}
	if set := get(v, "set"); set != nil {
		v = set
	}
	if list, ok := v.([]any); ok {
		return list
	}
	return []any{v}
}

func (s nftSets) listValues(v any) []string {
	var values []string
	for _, element := range s.listElements(v) {
		values = append(values, formatValue(element))
	}
	return values
}

// formatValue writes a value as a field takes it; empty for other forms.
func formatValue(v any) string {
	switch v := v.(type) {
	case string:
		return v
	case float64:
		return strconv.FormatFloat(v, 'f', -1, 64)
	}
	kind, body := unwrap(v)
	switch ends, _ := body.([]any); {
	case kind == "prefix":
		return formatValue(get(body, "addr")) + "/" + formatValue(get(body, "len"))
	case kind == "range" && len(ends) == 2:
		return formatValue(ends[0]) + "-" + formatValue(ends[1])
	case kind == "elem": // with a timeout or a comment
		return formatValue(get(body, "val"))
	}
	return ""
}

// nameExpression returns the left side of a match as nft writes it: "tcp dport", "meta iifname".
func nameExpression(v any) string {
	kind, body := unwrap(v)
	if kind == "payload" {
		return formatValue(get(body, "protocol")) + " " + formatValue(get(body, "field"))
	}
	return kind + " " + formatValue(get(body, "key"))
}

// unwrap returns the key and the value of an object that has one of each.
func unwrap(v any) (string, any) {
	if object, _ := v.(map[string]any); len(object) == 1 {
		for key, value := range object {
			return key, value
		}
	}
	return "", nil
}

func get(v any, key string) any {
	object, _ := v.(map[string]any)
	return object[key]
}
