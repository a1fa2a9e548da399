package controlplane

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// Identity is what a node's files have of the node itself.
type Identity struct{ Address, Name string }

// plainHost matches a host name or an IPv4 address.
var plainHost = regexp.MustCompile(`^[A-Za-z0-9][\w.-]*$`)

// IsPlainHost reports whether a name or an address is safe to put into a sed script. An IPv6 address is not.
func IsPlainHost(host string) bool { return plainHost.MatchString(host) }

// Translation turns a text of one node into that of another, word by word.
type Translation struct{ From, To Identity }

func (t Translation) listPairs() [][2]string {
	return [][2]string{{t.From.Address, t.To.Address}, {t.From.Name, t.To.Name}}
}

// IsValid reports whether both identities are known, and can be told apart.
func (t Translation) IsValid() bool {
	isOdd := func(pair [2]string) bool { return !IsPlainHost(pair[0]) || !IsPlainHost(pair[1]) }
	return !slices.ContainsFunc(t.listPairs(), isOdd) && t.From.Name != t.To.Name
}

var hostWord = regexp.MustCompile(`[\w.-]+`)

// Apply translates a value.
func (t Translation) Apply(value string) string {
	return hostWord.ReplaceAllStringFunc(value, func(word string) string {
		for _, pair := range t.listPairs() {
			if word == pair[0] {
				return pair[1]
			}
		}
		return word
	})
}

// ownLines matches the lines of a manifest or of the kubelet's config and flags that differ between the nodes. In any
// other, such as an image or a token's issuer, a node's name means that node for everybody.
const ownLines = `advertise\|--listen-\|--bind-address=\|--name=\|--etcd-servers=[^,]*$\|^ *host:\|^address:\|^healthzBindAddress:\|^KUBELET_KUBEADM_ARGS=`

// FormatScript returns Apply as a sed script for a whole file. It drops the peer's identity at its cloud provider, and
// its labels, of which the kubelet would write the zone into an existing Node. No further address of the peer's stays.
func (t Translation) FormatScript() string {
	const boundary = `[^[:alnum:]_.-]`
	const inFlags = `/^KUBELET_KUBEADM_ARGS=/s/`
	script := []string{
		`/^providerID:/d`, inFlags + `--provider-id=[^ "]* *//`, inFlags + `--node-labels=[^ "]* *//`,
		inFlags + `--node-ip=[^ "]*/--node-ip=` + t.To.Address + "/",
	}
	for _, pair := range t.listPairs() {
		from := strings.ReplaceAll(pair[0], ".", `\.`)
		script = append(script, fmt.Sprintf(`/%[4]s/s#\(%[1]s\)%[2]s\(%[1]s\)#\1%[3]s\2#g`, boundary, from, pair[1], ownLines),
			fmt.Sprintf(`/%[4]s/s#\(%[1]s\)%[2]s$#\1%[3]s#`, boundary, from, pair[1], ownLines))
	}
	return strings.Join(script, "\n")
}
