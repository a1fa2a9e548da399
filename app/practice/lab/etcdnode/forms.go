package etcdnode

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// Settings are those of etcd in an env file, by the names of its variables, without etcdctl's.
func (f EnvFile) Settings() map[string]string {
	settings := map[string]string{}
	for line := range strings.Lines(f.String()) {
		if name, value, ok := strings.Cut(strings.TrimSpace(line), "="); ok && strings.HasPrefix(name, "ETCD_") {
			settings[name] = value
		}
	}
	return settings
}

// Flags are the same settings for etcd's command line.
func Flags(settings map[string]string) []string {
	var flags []string
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		flags = append(flags, "--"+flagOf(name)+"="+settings[name])
	}
	return flags
}

// flagOf is the flag that says the same as a variable.
func flagOf(variable string) string {
	return strings.ToLower(strings.ReplaceAll(strings.TrimPrefix(variable, "ETCD_"), "_", "-"))
}

var bareValue = regexp.MustCompile(`^(\d+|true|false)$`)

// ConfigFile is a configuration file of etcd that says the same. It turns off all that is said elsewhere.
func ConfigFile(settings map[string]string) string {
	text := map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		section, key, value := "", flagOf(name), settings[name]
		if rest, ok := strings.CutPrefix(key, "peer-"); ok {
			section, key = "peer-transport-security", rest
		} else if strings.Contains(key, "cert") || key == "key-file" || strings.Contains(key, "trusted") {
			section = "client-transport-security"
		}
		if section != "" {
			key = "  " + key
		}
		if key == "auto-compaction-retention" || !bareValue.MatchString(value) {
			value = fmt.Sprintf("%q", value)
		}
		text[section] += key + ": " + value + "\n"
	}
	whole := text[""]
	for _, section := range []string{"client-transport-security", "peer-transport-security"} {
		if text[section] != "" {
			whole += section + ":\n" + text[section]
		}
	}
	return whole
}
