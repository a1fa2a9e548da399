package baseline

import (
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/internal/text/untrusted"
	"github.com/novatui/novatui/remote"
)

// This file names the settings on a line of any config file. It needs no parser, because the file may be one that no
// parser accepts.

// setting is a name with the text that sets it. The text may be a secret.
type setting struct{ name, text string }

var (
	flagWord    = regexp.MustCompile(`(?:^|[\s"'=\[])(--[\w.-]*\w)([^\s"']*)`)
	yamlKey     = regexp.MustCompile(`^(\s*(?:- +)*)([A-Za-z][\w./-]*):(?:\s|$)`)
	assignedKey = regexp.MustCompile(`^\s*(?:export +|Environment="?)?([A-Za-z_][\w.-]*)\s*=`)
	loneSetting = regexp.MustCompile(`^\s*- +["']?(--[\w.-]*\w)|^([A-Z][A-Z0-9_]*)=`)
)

func isComment(line string) bool {
	line = strings.TrimSpace(line)
	return line == "" || line[0] == '#' || line[0] == ';'
}

// listSettings returns the flags on some lines, and the key of each line that has none.
func listSettings(lines []string, start, end int) []setting {
	var settings []setting
	for i := start; i < end; i++ {
		line := lines[i]
		flags, assigned := flagWord.FindAllStringSubmatch(line, -1), assignedKey.FindStringSubmatch(line)
		switch {
		case isComment(line):
		case len(flags) > 0:
			for _, found := range flags {
				settings = append(settings, setting{found[1], found[2]})
			}
			// What is wrong with such a line may be its quotes or its variable.
			settings = append(settings, setting{"flags", strings.Join(strings.Fields(flagWord.ReplaceAllString(line, " ")), "")})
		case assigned != nil:
			settings = append(settings, setting{assigned[1], strings.TrimSpace(line)})
		default:
			settings = append(settings, setting{strings.Join(listKeys(lines, i), "."), strings.TrimSpace(line)})
		}
	}
	return settings
}

// listLoneSettings returns the name of the flag or the variable that each line is; empty for any other line.
func listLoneSettings(lines []string) []string {
	names := make([]string, len(lines))
	for i, line := range lines {
		if found := loneSetting.FindStringSubmatch(line); found != nil {
			names[i] = found[1] + found[2]
		}
	}
	return names
}

// listKeys returns the keys under which a line of YAML stands, by their indentation, and then its own.
func listKeys(lines []string, at int) []string {
	var keys []string
	limit := len(lines[at]) + 1
	if !yamlKey.MatchString(lines[at]) {
		limit = len(lines[at]) - len(strings.TrimLeft(lines[at], " -"))
	}
	for _, line := range slices.Backward(lines[:at+1]) {
		if found := yamlKey.FindStringSubmatch(line); found != nil && len(found[1]) < limit {
			keys, limit = slices.Insert(keys, 0, found[2]), len(found[1])
		}
	}
	return keys
}

// clip makes a line safe to print, and keeps its indentation.
func clip(line string) string {
	const most = 400
	return untrusted.Truncate(remote.Clean(strings.ReplaceAll(line, "\t", "→")), most)
}
