package planterms

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/novatui/novatui/assets/msg"
)

// lowercaseNames are programs and commands, which keep their spelling at the start of a sentence.
var lowercaseNames = []string{
	"etcd", "etcdctl", "etcdutl", "kubeadm", "kubectl", "kubelet", "containerd", "systemd", "novatui", "sudo", "resume", "rejoin",
}

// capitalize returns the text of m as a note begins. The reason of a preflight check is written to follow a colon. A
// name stays as it is, and so does any word that comes from an argument.
func capitalize(said string, m msg.Msg) string {
	word, _, _ := strings.Cut(said, " ")
	word = strings.TrimRight(word, ",:")
	if word == "" || m.ID == "raw" || slices.Contains(lowercaseNames, word) || strings.ContainsFunc(word, func(r rune) bool { return !unicode.IsLower(r) }) {
		return said
	}
	if isArgument(word, m) {
		return said
	}
	first, size := utf8.DecodeRuneInString(said)
	return string(unicode.ToUpper(first)) + said[size:]
}

// isArgument reports whether an argument of m, or of a message in it, begins with the word.
func isArgument(word string, m msg.Msg) bool {
	for _, arg := range m.Args {
		if nested, ok := arg.(msg.Msg); ok {
			if isArgument(word, nested) {
				return true
			}
		} else if words := strings.FieldsFunc(fmt.Sprint(arg), func(r rune) bool { return !unicode.IsLetter(r) }); len(words) > 0 && words[0] == word {
			return true
		}
	}
	return false
}
