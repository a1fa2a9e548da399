package baseline

import (
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/change"
)

// A value is shown only if its place or its form says that it is no secret. Anything else is masked.

const mask = "***"

var (
	// secretName matches the name of a setting whose value is masked in any form but a path.
	secretName = regexp.MustCompile(`(?i)pass|pwd|secret|token|credential|key|auth\b|^authorization$|pin\b`)
	// freeKey matches the keys of YAML below which a value can be anything.
	freeKey = regexp.MustCompile(`(?i)^(value|annotations|command|args|.*headers?)$`)

	pathValue = regexp.MustCompile(`^(unix://|-)?(/[\w.@-]+)*/[a-z0-9_.@-]*$`)
	// plainValue matches switches, numbers, addresses, URLs without a user or a path, images, and feature gates.
	plainValue = regexp.MustCompile(`^(|true|false|\{\}|\[\]|[\d.]{1,12}[a-zA-Z%]{0,2}|[\d.]{7,15}(/\d+|:\d+)?|https?://([\w.-]+|\[[\da-f:]+\])(:\d+)?/?|` +
		`[a-z0-9.:-]+(/[a-z0-9._-]+)+:v?\d[\w.-]*|[A-Z][A-Za-z0-9]+=(true|false)|\$\{?[A-Z_]+\}?|io\.containerd\.[\w.]+)$`)
	section     = regexp.MustCompile(`^\s*\[+[\w."'/:-]+\]+\s*$`)
	pinnedImage = regexp.MustCompile(`^[\w./:-]+@sha256:[0-9a-f]+$`)
	bareNumber  = regexp.MustCompile(`^\d+[a-zA-Z%]*$`)
	word        = regexp.MustCompile(`[^\s"'\[\]]+`)
	name        = regexp.MustCompile(`^(--)?[A-Za-z_][\w.-]{0,80}$`)
)

// maskLine returns a line of a file without its end, and without what may be a secret.
func maskLine(e entry, lines []string, at int) string {
	line := strings.TrimRight(lines[at], "\r\n")
	key := yamlKey.FindStringSubmatch(line)
	switch {
	case strings.TrimSpace(line) == "", section.MatchString(line):
		return line
	case isComment(line):
		return line[:strings.IndexAny(line, "#;")+1] + " " + mask
	case e.program == change.Host:
		entry, _, _ := strings.Cut(line, "#")
		return entry
	case key != nil && strings.HasSuffix(e.path, ".yaml"):
		return key[0] + maskYAMLValue(listKeys(lines, at), line[len(key[0]):])
	}
	return maskWords(line)
}

// maskYAMLValue trusts the schemas of Kubernetes for a single word, unless a key says that it is free text.
func maskYAMLValue(keys []string, value string) string {
	if uncommented, _, found := strings.Cut(value, " #"); found && !strings.ContainsAny(uncommented, `"'`) {
		return maskYAMLValue(keys, uncommented) + " # " + mask
	}
	own, bare := keys[len(keys)-1], strings.Trim(value, ` "'`)
	// The key of a variable's value may be misspelt.
	isFree := slices.ContainsFunc(keys, freeKey.MatchString) || slices.Contains(keys, "env") && own != "name"
	switch {
	case bare == "", own == "image" && pinnedImage.MatchString(bare), strings.HasPrefix(bare, "http") && plainValue.MatchString(bare):
		return value
	case strings.HasPrefix(own, "kubeadm.kubernetes.io/") && isPlain(bare):
		return value
	case isFree, secretName.MatchString(own) && !pathValue.MatchString(bare) && !isSwitch(bare), strings.ContainsAny(bare, " @?#"):
		return mask
	}
	return value
}

// maskWords masks a line of flags, variables or TOML. After a name that says so, the rest of the line is a secret: it may
// have spaces.
func maskWords(line string) string {
	var b strings.Builder
	next := 0
	for _, at := range word.FindAllStringIndex(line, -1) {
		isKey := strings.HasPrefix(strings.TrimLeft(line[at[1]:], " \t"), "=")
		shown, hidesRest := maskWord(line[at[0]:at[1]], isKey)
		if bareNumber.MatchString(shown) && !strings.HasSuffix(strings.TrimRight(line[:at[0]], ` "'`), "=") {
			shown = mask // Nothing says what it is.
		}
		b.WriteString(line[next:at[0]] + shown)
		if next = at[1]; hidesRest {
			return b.String()
		}
	}
	return b.String() + line[next:]
}

func maskWord(text string, isKey bool) (shown string, hidesRest bool) {
	setting, value, isPair := strings.Cut(text, "=")
	isNamed := name.MatchString(setting) && (isPair || isKey || strings.HasPrefix(text, "--"))
	switch {
	case !isNamed && (isPlain(text) || slices.Contains([]string{"-", "=", ",", `\`, "export"}, text) || slices.Contains(controlplane.StaticPods(), text)):
		return text, false
	case !isNamed:
		return mask, false
	case value != "" && isKnownHarmless(setting, value):
		return text, false
	case secretName.MatchString(setting):
		return setting + "=" + mask, true
	case isPlain(value):
		return text, false
	}
	// The value of Environment or of KUBELET_EXTRA_ARGS is a setting itself.
	if strings.HasPrefix(value, "--") || setting == "Environment" {
		shown, hidesRest = maskWord(value, false)
		return setting + "=" + shown, hidesRest
	}
	return setting + "=" + mask, false
}

// isKnownHarmless reports whether a flag or one of etcd's variables has no secret, whatever its name sounds like.
func isKnownHarmless(setting, value string) bool {
	flag := strings.ToLower(strings.ReplaceAll(strings.TrimPrefix(strings.TrimPrefix(setting, "--"), "ETCD_"), "_", "-"))
	return controlplane.MayShow(flag, value) || isSwitch(value) || strings.Contains(flag, "file") && pathValue.MatchString(value)
}

func isSwitch(value string) bool { return value == "true" || value == "false" }

// isPlain reports whether each member of a list has a form that no secret has.
func isPlain(list string) bool {
	return !slices.ContainsFunc(strings.Split(list, ","), func(value string) bool {
		return !plainValue.MatchString(value) && !pathValue.MatchString(value)
	})
}
