package baseline

import (
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/change"
	"github.com/novatui/novatui/etcdops/logs/logrules"
)

// listFlags are the flags whose values are lists of names, any of which a new version may drop.
var listFlags = []string{
	"--feature-gates", "--enable-admission-plugins", "--disable-admission-plugins", "--runtime-config", "--controllers",
	"--tls-cipher-suites", "--cipher-suites",
}

var (
	errorWord = regexp.MustCompile(`[\w./-]*\w`)
	// errorValue is errorWord with the tag of an image.
	errorValue = regexp.MustCompile(`[\w./:@-]*\w`)
	// emptyItem matches what is left of a list's item without its flag.
	emptyItem = regexp.MustCompile(`^\s*- *(""|'')?\s*(#.*)?\s*$`)
)

// takeOutRejected returns a config file without the first flag, member of a list or setting that its program's errors name.
func takeOutRejected(e entry, text string, errors []string) string {
	lines := slices.Collect(strings.Lines(text))
	for _, message := range slices.Backward(errors) {
		for i, line := range lines {
			corrected := takeOutFlag(e.program, text, line, message)
			// All other files of the API server say who may do what.
			if corrected == line && !e.isManifest() && e.program != controlplane.APIServer && namesLine(e, lines, i, message) {
				corrected = correctSetting(line)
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

var (
	// wholeSetting matches a line of YAML, TOML, a unit or an env file that has a key and all of its value.
	wholeSetting = regexp.MustCompile(`^\s*(?:export +)?([A-Za-z_][\w.-]*)(?: *= *|: +)([^\s#].*?)\s*$`)
	// hasNoDefault matches the keys without which a program starts, but as another node, with other data, or with no pods.
	hasNoDefault = regexp.MustCompile(`^(apiVersion|kind|version|root|state|staticPodPath|cluster(DNS|Domain)|providerID|kubeconfig|` +
		`clientCAFile|Exec(Start|Stop)|User|ETCD_\w*(FILE|URLS|AUTH))$`)
	// capitalSwitch matches a value that YAML accepts and TOML does not.
	capitalSwitch = regexp.MustCompile(`= *(True|False)\s*$`)
)

// correctSetting returns what replaces a line that is rejected: nothing, unless it is evident what was meant.
func correctSetting(line string) string {
	if capitalSwitch.MatchString(line) {
		return capitalSwitch.ReplaceAllStringFunc(line, strings.ToLower)
	}
	return ""
}

// namesLine reports whether an error is about a setting that has a line to itself: by the line's number, by its key, by a
// path or an image, or by key and value where each alone could be there by chance.
func namesLine(e entry, lines []string, at int, message string) bool {
	found := wholeSetting.FindStringSubmatch(lines[at])
	if found == nil || hasNoDefault.MatchString(found[1]) || flagWord.MatchString(lines[at]) || strings.ContainsAny(found[2][len(found[2])-1:], `[{|>\`) {
		return false
	}
	key, value, text := found[1], strings.Trim(found[2], `"'`), change.JoinErrors(message)
	if number := text.FindLine(e.path); number > 0 {
		return number == at+1
	}
	if keys := listKeys(lines, at); len(keys) == 2 && keys[0] == "featureGates" {
		return namesWord(message, key)
	}
	if !slices.Contains(errorValue.FindAllString(message, -1), value) {
		return text.Names(change.Edit{Settings: []string{key}})
	}
	// Nearly every error has an address.
	return namesWord(message, key) || strings.Contains(value, "/") && !strings.Contains(value, "://") || text.Names(change.Edit{Settings: []string{key}})
}

// sandboxSetting matches the runtime's setting for the image of the pods' sandboxes.
var sandboxSetting = regexp.MustCompile(`(?m)^(\s*(?:sandbox|sandbox_image|pause_image) *= *["'])([^"']*)`)

// usePresentSandbox returns the runtime's config with a sandbox image that the node has, in place of one that an error
// names. Any version does, and without the setting the runtime would have to pull its default.
func usePresentSandbox(text string, present, errors []string) string {
	found := sandboxSetting.FindStringSubmatch(text)
	if found == nil || len(present) == 0 || slices.Contains(present, found[2]) || !change.JoinErrors(errors...).Has(found[2]) {
		return text
	}
	return strings.Replace(text, found[0], found[1]+slices.Max(present), 1)
}

func namesWord(message, word string) bool {
	return slices.Contains(errorWord.FindAllString(message, -1), word)
}

// takeOutFlag corrects one line. A flag that kubeadm writes stays although its value is rejected: with the default in its
// place, the program would serve another service range, for example.
func takeOutFlag(program, text, line, message string) string {
	for _, at := range flagWord.FindAllStringSubmatchIndex(line, -1) {
		flag, value := line[at[2]:at[3]], strings.TrimPrefix(line[at[4]:at[5]], "=")
		replace := func(with string) string { return line[:at[2]] + with + line[at[5]:] }
		bare, known := strings.TrimPrefix(flag, "--"), controlplane.CommonFlags(program)
		if logrules.UnknownFlag.Value("flag", message) == bare {
			if meant := controlplane.GuessFlag(known, bare); meant != "" && !namesWord(text, "--"+meant) {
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
