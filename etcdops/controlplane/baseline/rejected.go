package baseline

import (
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/logs/logrules"
)

// listFlags are the flags whose values are lists of names, any of which a new version may drop.
var listFlags = []string{
	"--feature-gates", "--enable-admission-plugins", "--disable-admission-plugins", "--runtime-config", "--controllers",
	"--tls-cipher-suites", "--cipher-suites",
}

var (
	errorWord = regexp.MustCompile(`[\w./-]*\w`)
	// emptyItem matches what is left of a list's item without its flag.
	emptyItem = regexp.MustCompile(`^\s*- *(""|'')?\s*(#.*)?\s*$`)
)

// takeOutRejected returns a config file without the first flag, or member of a list, that its program's errors name.
func takeOutRejected(program, text string, errors []string) string {
	lines := slices.Collect(strings.Lines(text))
	for _, message := range slices.Backward(errors) {
		for i, line := range lines {
			corrected := takeOutFlag(program, line, message)
			if keys := listKeys(lines, i); len(keys) == 2 && keys[0] == "featureGates" && namesWord(message, keys[1]) {
				corrected = ""
			}
			if corrected == line || isComment(line) {
				continue
			}
			if lines[i] = corrected; emptyItem.MatchString(corrected) {
				lines[i] = ""
			}
			return strings.Join(lines, "")
		}
	}
	return text
}

func namesWord(message, word string) bool {
	return slices.Contains(errorWord.FindAllString(message, -1), word)
}

// takeOutFlag corrects one line. A flag that kubeadm writes stays although its value is rejected: with the default in its
// place, the program would serve another service range, for example.
func takeOutFlag(program, line, message string) string {
	for _, at := range flagWord.FindAllStringSubmatchIndex(line, -1) {
		flag, value := line[at[2]:at[3]], strings.TrimPrefix(line[at[4]:at[5]], "=")
		replace := func(with string) string { return line[:at[2]] + with + line[at[5]:] }
		bare, known := strings.TrimPrefix(flag, "--"), controlplane.CommonFlags(program)
		if logrules.UnknownFlag.Value("flag", message) == bare {
			if meant := controlplane.GuessFlag(known, bare); meant != "" && meant != bare {
				return replace("--" + meant + line[at[4]:at[5]])
			}
			return replace("")
		}
		if slices.Contains(listFlags, flag) {
			switch rest := takeOutMembers(value, message); {
			case rest == "" && value != "":
				return replace("")
			case rest != value:
				return replace(flag + "=" + rest)
			}
		} else if !slices.Contains(known, bare) && namesWord(message, flag) && !strings.Contains(message, "deprecated") {
			return replace("")
		}
	}
	return line
}

// takeOutMembers ignores where a message quotes the entire list.
func takeOutMembers(list, message string) string {
	members := strings.Split(list, ",")
	if len(members) > 1 {
		message = strings.ReplaceAll(message, list, "")
	}
	return strings.Join(slices.DeleteFunc(members, func(member string) bool {
		name, _, _ := strings.Cut(member, "=")
		return namesWord(message, strings.TrimPrefix(name, "-"))
	}), ",")
}
