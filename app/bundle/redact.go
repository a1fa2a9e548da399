package bundle

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"sync"
	"unicode"

	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/change"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/distro"
	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/internal/text/lazyregexp"
)

const mask = "***"

// listSecretForms adds to those of etcdlog.Redact, which only has to guard the few lines that a diagnosis quotes. A
// bundle has every line that was read. Each form keeps what stands around the secret in its groups.
var listSecretForms = sync.OnceValue(func() []*regexp.Regexp {
	return []*regexp.Regexp{
		regexp.MustCompile(`(?s)(PRIVATE KEY-----).+?(-----END|$)`),
		regexp.MustCompile(`(?i)((?:[_-]pass|passwd|passphrase|[_-]pwd|credentials?|(?:api|access|private)[_-]?key(?:_id)?)=)(?:"[^"]*"|'[^']*'|[^/\s]\S*)()`),
		regexp.MustCompile(`(\bhv[sbr]\.|discovery\.etcd\.io/)[\w-]{20,}()`),
		// The contents of objects, as etcd, the kubelet and Go print them. Quoting varies, so the rest of the line goes.
		regexp.MustCompile(`([ <{]value:\\*"|" +value: \\*"|\{Name:[^, ]*[, ] ?Value:|Data: ?map\[|"(?:data|stringData|binaryData)\\*": ?\{).+()`),
		regexp.MustCompile(`("name\\*": ?\\*"[^"]*", ?\\*"value\\*": ?).+()`),
		// Any word in the command of a pod, a probe or a hook may be a password, as the kubelet logs them.
		regexp.MustCompile(`(\b(?:cmd|execCommand)\\*"?[=:] ?\[|\b(?:Command|Args): ?\[|\b(?:ExecSync [0-9a-f]+|command) '|command timed out: ).+()`),
		// Kubernetes gives the reason behind an "Invalid value", and the diagnosis needs that.
		regexp.MustCompile(`(?m)([ <{]value: \\*").*?(\\*": [a-z]|$)`),
	}
})

var (
	base64Run  = lazyregexp.MustParse(`[A-Za-z0-9+/]{60,}=*|[A-Za-z0-9+/]{22,}==|[A-Za-z0-9+/]{43}=`)
	base64Line = regexp.MustCompile(`^\s*(?:[A-Za-z0-9+/]{4})*[A-Za-z0-9+/]{2}[A-Za-z0-9+/=]{2}\s*$`)
)

// Redact returns a copy without secrets. The probes fetch none on purpose, but logs and command lines may have any.
func (b *Bundle) Redact() (*Bundle, error) {
	encoded, err := json.Marshal(b)
	if err != nil {
		return nil, fmt.Errorf("encoding the bundle: %w", err)
	}
	redacted := &Bundle{}
	if err := json.Unmarshal(encoded, redacted); err != nil {
		return nil, fmt.Errorf("copying the bundle: %w", err)
	}
	visitAll(redacted, redactArguments)
	visitAll(redacted, redactVariables)
	visitAll(redacted, func(l *nodeops.LogLine) { l.Text = base64Line.ReplaceAllString(l.Text, mask) })
	visitAll(redacted, func(l *controlplane.LogLine) { l.Text = base64Line.ReplaceAllString(l.Text, mask) })
	rewriteTexts(redacted, redactText)
	randomizeIDs(redacted, listSecretHashes(redacted))
	return redacted, nil
}

// loggedVariable matches a variable as etcd logs it at its start. quotedVariable is the same within another
// program's message, where only the end of the line surely ends the value.
var (
	loggedVariable = regexp.MustCompile(`("variable-name": ?"(\w+)", ?"variable-value": ?")((?:[^"\\]|\\.)*)`)
	quotedVariable = regexp.MustCompile(`(\\"variable-name\\": ?\\"(\w+)\\", ?\\"variable-value\\": ?\\")(.*)`)
)

func redactText(text string) string {
	for _, form := range []*regexp.Regexp{loggedVariable, quotedVariable} {
		text = form.ReplaceAllStringFunc(text, func(found string) string {
			parts := form.FindStringSubmatch(found)
			return parts[1] + redactValue(parts[2], parts[3])
		})
	}
	for _, form := range listSecretForms() {
		text = form.ReplaceAllString(text, "${1}"+mask+"${2}")
	}
	return base64Run().ReplaceAllStringFunc(etcdlog.Redact(text), func(run string) string {
		// Two fifths of base64 are capitals. Paths and hashes have few or none.
		capitals := len(run) - len(strings.Join(strings.FieldsFunc(run, unicode.IsUpper), ""))
		if capitals*6 < len(run) {
			return run
		}
		return mask
	})
}

// redactValue masks all of a value whose name says that it is a secret: it may have spaces.
func redactValue(name, value string) string {
	if pair := name + "=" + value; redactText(pair) != name+"="+redactText(value) {
		return mask
	}
	return value
}

// redactArguments masks the values of flags, whether they are in the flag's argument or in the next.
func redactArguments(list *[]string) {
	args := *list
	for i, arg := range args {
		if name, value, ok := strings.Cut(arg, "="); ok {
			args[i] = name + "=" + redactValue(" "+name, value)
		} else if strings.HasPrefix(arg, "-") && i+1 < len(args) {
			args[i+1] = redactValue(" "+arg, args[i+1])
		}
	}
}

func redactVariables(env *etcdconf.EnvFacts) {
	for name, value := range env.Values {
		env.Values[name] = redactValue(name, value)
	}
}

// listSecretHashes returns the hashes against which a weak token or password could be guessed.
func listSecretHashes(b *Bundle) (hashes []string) {
	visitAll(b, func(d *distro.Facts) { hashes = append(hashes, d.TokenHash, d.ConfiguredTokenHash) })
	visitAll(b, func(d *etcddb.Distro) { hashes = append(hashes, d.TokenHashes...) })
	visitAll(b, func(env *etcdconf.EnvFacts) { hashes = append(hashes, env.SHA256) })
	visitAll(b, func(basis *change.Basis) { hashes = append(hashes, basis.Sum, basis.ReferenceSum) })
	return hashes
}
