package etcdconf

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	yaml "go.yaml.in/yaml/v3"
	"mvdan.cc/sh/v3/syntax"
)

// etcd takes a setting from a flag, a variable, or a config file, which disables the other two
// (server/etcdmain/config.go). On many hosts the unit's env file has all settings; this file resolves the rest. Callers
// read them all from EnvFacts.Values, by variable name. etcdops/started_read.go finds the command that starts etcd,
// through units, scripts (shell.go), containers and pods.

// The sources of a setting that is not in the env file (EnvFacts.From). A config file is recorded by its path.
const (
	FromFlag = "flag"
	FromUnit = "unit" // Environment= in the unit or a drop-in, another env file, or the process's environment
)

// Invocation holds the arguments and the environment that etcd is started with.
type Invocation struct {
	args []string          // without the binary
	vars map[string]string // from the unit and its env file
	File map[string]string // from the env file only
}

// NewInvocation returns the Invocation of a resolved Launch. File keeps only the env file's values still in effect.
func NewInvocation(l Launch) Invocation {
	s := Invocation{vars: l.Vars, File: map[string]string{}}
	if len(l.Words) > 0 {
		s.args = l.Words[1:]
	}
	for name, value := range l.FromFile {
		if l.Vars[name] == value && !IsUnknown(value) {
			s.File[name] = value
		}
	}
	return s
}

// ExpandVariables expands variables in a command as systemd does: $NAME as a whole word is split into words, and
// ${NAME} is replaced within a word. An unset variable is empty, and $$ is a dollar sign.
func ExpandVariables(command []string, vars map[string]string) []string {
	var out []string
	room := maxExpansion
	for _, word := range command {
		if room < 0 {
			break
		}
		if name, ok := strings.CutPrefix(word, "$"); ok && syntax.ValidName(name) {
			room -= len(vars[name])
			out = append(out, SplitQuoted(vars[name])...)
			continue
		}
		out = append(out, inWord.ReplaceAllStringFunc(word, func(found string) string {
			if found == "$$" {
				return "$"
			}
			value := vars[found[2:len(found)-1]]
			if room -= len(value); room < 0 {
				return ""
			}
			return value
		}))
	}
	return out
}

var inWord = regexp.MustCompile(`\$\$|\$\{[A-Za-z_][A-Za-z0-9_]*\}`)

// parseFlags returns etcd's flags by variable name. As in Go's flag package, a flag has one or two dashes and the last
// one wins. A flag without a value is "true".
func (s Invocation) parseFlags() map[string]string {
	found := map[string]string{}
	for i := 0; i < len(s.args); i++ {
		word := strings.Trim(s.args[i], `"'`)
		name, value, joined := strings.Cut(strings.TrimPrefix(strings.TrimPrefix(word, "-"), "-"), "=")
		if !strings.HasPrefix(word, "-") || name == "" {
			continue
		}
		if !joined {
			value = "true"
			if i+1 < len(s.args) && !strings.HasPrefix(s.args[i+1], "-") {
				i++
				value = s.args[i]
			}
		}
		found[FlagToVariable(name)] = strings.Trim(value, `"'`)
	}
	return found
}

func IsUnknown(value string) bool { return strings.Contains(value, unknownValue) }

// FindDynamicSetting returns the first identity or directory setting that only a running shell could resolve, or "".
func (s Invocation) FindDynamicSetting() string {
	flags := s.parseFlags()
	for _, name := range []string{"ETCD_NAME", "ETCD_DATA_DIR", "ETCD_WAL_DIR", "ETCD_INITIAL_ADVERTISE_PEER_URLS", "ETCD_INITIAL_CLUSTER"} {
		if IsUnknown(flags[name]) || IsUnknown(s.vars[name]) && flags[name] == "" {
			return name
		}
	}
	return ""
}

// FlagToVariable returns the variable that corresponds to one of etcd's flags.
func FlagToVariable(flag string) string {
	return "ETCD_" + strings.ToUpper(strings.ReplaceAll(flag, "-", "_"))
}

const ConfigFileVariable = "ETCD_CONFIG_FILE"

// FindConfigFile returns the config file that etcd reads, or "".
func (s Invocation) FindConfigFile() string {
	if file := s.parseFlags()[ConfigFileVariable]; file != "" {
		return file
	}
	return s.vars[ConfigFileVariable]
}

// ResolveSettings returns the settings that are not in the env file, and the source of each. config is the content of
// etcd's config file; if etcd uses one, all other sources are ignored.
func (s Invocation) ResolveSettings(config []byte) (values, from map[string]string, err error) {
	values, from = map[string]string{}, map[string]string{}
	if file := s.FindConfigFile(); file != "" {
		values, err = parseConfig(config)
		for name := range values {
			from[name] = file
		}
		return values, from, err
	}
	add := func(found map[string]string, where string) {
		for name, value := range found {
			if _, known := values[name]; !known && s.File[name] == "" && strings.HasPrefix(name, "ETCD") && !IsUnknown(value) {
				values[name], from[name] = value, where
			}
		}
	}
	add(s.parseFlags(), FromFlag)
	add(s.vars, FromUnit)
	return values, from, nil
}

// transports maps the two TLS sections of a config file to the prefix of the corresponding flags.
var transports = map[string]string{"client-transport-security": "", "peer-transport-security": "peer-"}

// parseConfig parses an etcd config file (embed.configYAML), whose keys are the names of the flags.
func parseConfig(text []byte) (map[string]string, error) {
	var all map[string]any
	if err := yaml.NewDecoder(bytes.NewReader(text)).Decode(&all); err != nil {
		return nil, fmt.Errorf("reading etcd's configuration file: %w", err)
	}
	values := map[string]string{}
	for key, value := range all {
		section, isSection := value.(map[string]any)
		prefix, known := transports[key]
		switch {
		case isSection && known:
			for name, value := range section {
				values[FlagToVariable(prefix+name)] = fmt.Sprint(value)
			}
		case isSection || value == nil:
		default:
			values[FlagToVariable(key)] = fmt.Sprint(value)
		}
	}
	return values, nil
}

// SplitQuoted splits s at unquoted blanks and removes the quotes.
func SplitQuoted(s string) []string {
	var out []string
	var word strings.Builder
	quote, inWord := rune(0), false
	for _, r := range s + " " {
		switch {
		case quote != 0 && r == quote:
			quote = 0
		case quote != 0:
			word.WriteRune(r)
		case r == '"' || r == '\'':
			quote, inWord = r, true
		case r == ' ' || r == '\t':
			if inWord {
				out = append(out, word.String())
			}
			word.Reset()
			inWord = false
		default:
			inWord = true
			word.WriteRune(r)
		}
	}
	return out
}

func KeepPrefixed(values map[string]string, prefix string) map[string]string {
	kept := map[string]string{}
	for name, value := range values {
		if strings.HasPrefix(name, prefix) {
			kept[name] = value
		}
	}
	return kept
}

// probed are the variables that probe.sh itself depends on.
var probed = []string{
	"ETCD_DATA_DIR", "ETCD_WAL_DIR", "ETCD_TRUSTED_CA_FILE", "ETCD_CERT_FILE", "ETCD_KEY_FILE",
	"ETCD_PEER_TRUSTED_CA_FILE", "ETCD_PEER_CERT_FILE", "ETCD_PEER_KEY_FILE",
	"ETCDCTL_CACERT", "ETCDCTL_CERT", "ETCDCTL_KEY", "ETCDCTL_CA_FILE", "ETCDCTL_CERT_FILE", "ETCDCTL_KEY_FILE",
}

// FormatProbeHints returns the NAME=VALUE lines that the probe needs, or "" if the env file already provides them.
func FormatProbeHints(e EnvFacts) string {
	var lines []string
	for _, name := range append([]string{ConfigFileVariable}, probed...) {
		value := e.Values[name]
		if name == ConfigFileVariable {
			value = FindConfigFile(e)
		}
		if value != "" && !strings.ContainsAny(value, "\n\r\x00") {
			lines = append(lines, name+"="+value)
		}
	}
	if !e.Mapped && !slices.ContainsFunc(slices.Collect(maps.Keys(e.From)), func(name string) bool {
		return name == ConfigFileVariable || slices.Contains(probed, name)
	}) {
		return ""
	}
	return strings.Join(lines, "\n")
}

// FindConfigFile returns the config file that the settings come from, or "".
func FindConfigFile(e EnvFacts) string {
	if file := e.From[ConfigFileVariable]; strings.HasPrefix(file, "/") {
		return file
	}
	for _, from := range e.From {
		if strings.HasPrefix(from, "/") {
			return from
		}
	}
	return ""
}

// RecordSourceFile records the path of the file that holds the settings, and its checksum unless it was truncated.
func RecordSourceFile(e *EnvFacts, name string, text []byte) {
	e.Path, e.Exists, e.SHA256, e.Error = name, true, "", ""
	if len(text) < MaxFileBytes {
		e.SHA256 = fmt.Sprintf("%x", sha256.Sum256(text))
	}
}

func IsSetting(name string) bool { return strings.HasPrefix(name, "ETCD_") }

func IsFlag(word string) bool { return strings.HasPrefix(word, "--") }

// ParseExecCommands returns the commands that systemctl show prints for a property. Their quoting is lost.
func ParseExecCommands(unit []byte, property string) (commands [][]string) {
	for line := range strings.Lines(string(unit)) {
		if _, argv, ok := strings.Cut(line, "argv[]="); ok && strings.HasPrefix(line, property+"=") && len(commands) < 20 {
			argv, _, _ = strings.Cut(argv, " ; ignore_errors=")
			commands = append(commands, strings.Fields(argv))
		}
	}
	return commands
}
