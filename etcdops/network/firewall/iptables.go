package firewall

import (
	"slices"
	"strings"
)

var iptablesFields = map[string]field{
	"-s": sourceAddress, "-d": destinationAddress, "--src-range": sourceAddress, "--dst-range": destinationAddress,
	"--sport": sourcePort, "--sports": sourcePort, "--dport": destinationPort, "--dports": destinationPort, "--ports": eitherPort,
	"-i": inputDevice, "-o": outputDevice, "-p": protocol, "--state": connectionState, "--ctstate": connectionState,
	"--dst-type": destinationType,
}

var iptablesVerdicts = map[string]verdict{"ACCEPT": accept, "DROP": drop, "REJECT": reject, "RETURN": back}

// parseIptables reads the output of iptables-save.
func parseIptables(tool Tool, lines []string) []*table {
	family := "ip"
	if strings.HasPrefix(string(tool), string(IP6tables)) {
		family = "ip6"
	}
	var tables []*table
	var t *table
	for _, line := range lines {
		switch words := splitWords(line); {
		case strings.HasPrefix(line, "*"):
			t = &table{tool: tool, family: family, name: line[1:]}
			tables = append(tables, t)
		case t == nil || len(words) < 2:
		case strings.HasPrefix(line, ":"):
			c := t.chain(words[0][1:])
			if words[1] != "-" {
				c.hook = strings.ToLower(c.name)
			}
			if words[1] == "DROP" {
				c.policy = &rule{verdict: drop, text: "-P " + c.name + " DROP"}
			}
		case words[0] == "-A":
			r := parseIptablesRule(t, words[2:])
			r.text = line
			c := t.chain(words[1])
			c.rules = append(c.rules, r)
		}
	}
	return tables
}

// parseIptablesRule reads what follows a rule's chain. iptables-save puts the target last, and has declared all chains.
func parseIptablesRule(t *table, words []string) (r rule) {
	for len(words) > 0 {
		negated := words[0] == "!" && len(words) > 1
		if negated {
			words = words[1:]
		}
		end := 1
		for end < len(words) && words[end] != "!" && !strings.HasPrefix(words[end], "-") {
			end++
		}
		option, values := words[0], words[1:end]
		words = words[end:]
		switch {
		case option == "-m" || option == "--comment":
		case (option == "-j" || option == "-g") && len(values) > 0:
			r.target, r.verdict = values[0], findIptablesVerdict(t, option, values[0])
			return r
		default:
			c := parseIptablesCondition(option, values)
			if negated {
				c = negate(c)
			}
			r.conditions = append(r.conditions, c)
			r.aimed = r.aimed || isAimed(option, values, negated)
		}
	}
	return r
}

// isAimed leaves out the sets of destinations, with which kube-proxy guards its Services.
func isAimed(option string, values []string, negated bool) bool {
	if option == "--match-set" {
		return len(values) == 2 && strings.HasPrefix(values[1], "src")
	}
	return !negated && slices.Contains([]string{"--dport", "--dports", "--ports"}, option)
}

func findIptablesVerdict(t *table, option, target string) verdict {
	switch {
	case t.byName[target] == nil:
		return iptablesVerdicts[target] // Others, such as LOG and MARK, proceed.
	case option == "-g":
		return goTo
	}
	return jump
}

func parseIptablesCondition(option string, values []string) condition {
	if f := iptablesFields[option]; f != nil && len(values) == 1 {
		return matchAny(f, strings.Split(values[0], ","))
	}
	if option == "--tcp-flags" && len(values) == 2 {
		return matchFlags(strings.Split(values[0], ","), strings.Split(values[1], ","))
	}
	return always(unknown)
}

// splitWords splits at spaces outside double quotes. The quotes stay, so that a comment is never taken for an option.
func splitWords(line string) []string {
	var quoted, escaped bool
	var words []string
	start := 0
	for i := range len(line) + 1 {
		switch {
		case i == len(line) || line[i] == ' ' && !quoted:
			if i > start {
				words = append(words, line[start:i])
			}
			start = i + 1
		case escaped:
			escaped = false
		case line[i] == '\\':
			escaped = quoted
		case line[i] == '"':
			quoted = !quoted
		}
	}
	return words
}
