package etcdlog

import (
	"regexp"
	"slices"
	"strings"
)

// wordOrQuote is a word or a quoted text. Within a JSON string its quotes are escaped.
const wordOrQuote = `(?:\\?"[^"]+"|'[^']+'|\\?["']?-?[^\s"'\\-][^\s"]*)`

// stdinFlags matches the flags with which a command takes a password from its standard input.
const stdinFlags = `(?:sudo (?:[^|;&]* )?-[a-zA-Z]*S[a-zA-Z]*|--(?:password-)?stdin|--interactive=false)\b`

// secretForms match a secret, and keep what stands around it in their groups. The hints spare most lines the search.
var secretForms = []struct {
	hint func(lower string) bool
	form *regexp.Regexp
}{
	{hasAll("@", "://"), regexp.MustCompile(`(://[^\s/:@"]*:)(?:[^\s"/]*|[^\s",]*)(@(?:sha256:)?)`)},
	{hasAll("@tcp("), regexp.MustCompile(`(\w:)[^\s"/:][^\s"]*(@tcp\()`)},
	{hasAll("sshpass"), regexp.MustCompile(`(\bsshpass +(?:-v +|-P *` + wordOrQuote + ` +)*-v?p *|\bSSHPASS=)(?:` + wordOrQuote + `)+()`)},
	{hasAll("|", " -"), regexp.MustCompile(`(\b(?:echo|printf) +)(?:"[^"]*"|'[^']*'|[^|;&])+?( *\|[^|;&]*` + stdinFlags + `)`)},
	{hasAll("<<<"), regexp.MustCompile(`(` + stdinFlags + `[^|;&<]*<<< *)` + wordOrQuote + `()`)},
	// A quoted password may have spaces.
	{hasName("user", "-u"), regexp.MustCompile(`((?:--user|\s-u|ETCDCTL_USER|user add)[= ]+(?:'[\w.@-]+:|[\w.@-]+:'))[^']+(')`)},
	{hasName("user", "-u"), regexp.MustCompile(`((?:--user|\s-u|ETCDCTL_USER|user add)[= ]+(?:\\?"[\w.@-]+:|[\w.@-]+:\\?"))[^"]+(")`)},
	{hasAll("curl "), regexp.MustCompile(`(\s(?:-[a-zA-Z]*[uU] *|--proxy-user +)\\?["']?[\w.@-]+:)[^\s"']+()`)},
	{hasName("user", "-username", "-u"), regexp.MustCompile(`((?:--user(?:name)?|\s-u|ETCDCTL_USER|user add)[= ]+\\?["']?[\w.@-]+:)[^\s"']+()`)},
	{hasName("-t"), regexp.MustCompile(`(\b(?:server|agent) (?:[^|;&]* )?-t[= ]+)` + wordOrQuote + `()`)},
	{hasName("token", "password", "secret", "-key"), regexp.MustCompile(
		`(--(?:(?:agent-|discovery-|tls-bootstrap-|etcd-s3-session-)?token|[\w-]*(?:password|secret|secret-key|access-key)|certificate-key)(?:=| +|\\?["'], ?))` + wordOrQuote + `()`)},
	{hasName("token", "password", "secret", "_key", "-key", "secretkey", "key-data"), regexp.MustCompile(
		`(?i)((?:password|secret(?:_access)?(?:_?key)?|(?:[a-z\d]+_|^|[\s?&"])token)(?:=|\\?": ?)|_password: +|password:|` +
			`(?:^|[|>:\]] |  )\s*(?:(?:agent-)?token|[\w-]*(?:password|secret|secret-key|key-data)): +)` + wordOrQuote + `()`)},
	{hasName("bearer", "basic"), regexp.MustCompile(`((?i:authorization)\W+(?i:bearer|basic) )[\w.~+/=-]+()`)},
	{hasAll("k10"), regexp.MustCompile(`(K10[0-9a-f]{8,}::)[^\s"'\\]+()`)},
	{hasAll("eyj"), regexp.MustCompile(`\beyJ[\w-]{8,}\.[\w.-]+`)},
	{hasName("token", "tokens"), regexp.MustCompile(`(\b[a-z0-9]{6}\.)[a-z0-9]{16}($|[\s"'\\,])`)},
}

// noSecret matches what only has the form of a secret: an error about a flag, a Secret's name, etcd's cluster token and
// token type, an image digest, and a host name.
var noSecret = regexp.MustCompile(`^--[\w-]+ (?:is|to|or|and|must|flag|string|cannot|can|requires|should|was|not)$|` +
	`^secret=\\?"[a-z][a-z\d-]*/[a-z\d.-]+\\?"$|^CLUSTER_TOKEN=|^AUTH_TOKEN=\W*(?:simple|jwt)\b|^://[^:]*:\d+/[^@]*@sha256:$|` +
	`^[a-z]{6}\.(?:internal|cluster|local)[a-z]*\W?$`)

func hasAll(parts ...string) func(string) bool {
	return func(lower string) bool {
		return !slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(lower, part) })
	}
}

// hasName returns a test for names that a value can follow. "peer-urls" and "/registry/secrets", which fill etcd's
// log, have neither "-u" nor "secret" in this sense.
func hasName(names ...string) func(string) bool {
	return func(lower string) bool {
		for _, name := range names {
			for before, after, ok := strings.Cut(lower, name); ok; before, after, ok = strings.Cut(after, name) {
				if (after == "" || strings.IndexByte(` =:"'\`, after[0]) >= 0) && !strings.HasSuffix(before, "initial-cluster-") {
					return true
				}
			}
		}
		return false
	}
}

// Redact masks the passwords and tokens that a line shows by their form: in a URL, a flag, a variable or a header.
func Redact(text string) string {
	lower := strings.ToLower(text)
	for _, s := range secretForms {
		if s.hint(lower) {
			text = s.form.ReplaceAllStringFunc(text, func(found string) string {
				if noSecret.MatchString(found) {
					return found
				}
				return s.form.ReplaceAllString(found, "${1}***${2}")
			})
		}
	}
	return text
}
