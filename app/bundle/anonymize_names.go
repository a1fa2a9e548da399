package bundle

import (
	"cmp"
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/workflows/engine"
)

// commonWords name nobody, and rules and paths depend on them.
const commonWords = `admin api apiserver auto backup ca client cluster control control-plane controller controlplane data db default dev
	etcd etcd-ca etcd-client etcd-cluster etcd-peer etcd-server front-proxy-ca home host k0s k3s k8s kube kube-apiserver
	kube-controller-manager kube-scheduler kubeadm kubelet kubernetes lab leader local localdomain localhost main
	master member new node nova novatui openshift peer prod production proxy rancher registry rke2 root server staging
	starvault svc system systemd test token unix vault worker`

// hostForms find the hosts that only a text names: in a URL, a member list or an error, or by their top-level domain.
var hostForms = []string{
	`(?:https?|tcp)://(?:[^\s/@"]*@)?([a-z0-9][a-z0-9.-]*)`,
	`(?:^|[ ,"=])([a-z0-9][a-z0-9.-]*)=https?://[^\s,"]*:2380`,
	`(?:dial tcp:? lookup |system:node:|/registry/minions/|kube-node-lease/(?:leases/)?|\bnode(?:name)?[= ]\\?")([a-z0-9][a-z0-9.-]*)`,
	`\b((?:[a-z0-9][a-z0-9-]*\.)+(?:com|net|org|io|ru|su|by|kz|de|uk|eu|fr|cn|dev|edu|gov|cloud|tech|corp|internal|intra|lan|local))(?:$|[^\w(.-]|\.(?:$|\s))`,
	`(?:jump host|resolve hostname|connect to host) (?:[^\s@]*@)?([a-z0-9][a-z0-9.-]*)(?:[:,;]| port )`,
	`(?:@|\blookup )([a-z0-9][a-z0-9.-]*)(?:: permission denied \(|: no such host| on \S+:53\b)`,
	`\b(ip(?:-\d+){4})\b`,
}

// publicHosts are in API groups, images and stack traces, or the same in every cluster.
const publicHosts = `(?:^|\.)(?:(?:k8s|x-k8s|kubernetes|etcd|openshift|cattle|k3s|k0sproject|docker|quay|ghcr|gcr|containerd)\.io|` +
	`(?:golang|uber|freedesktop)\.org|(?:github|coreos)\.com|(?:in-addr|ip6)\.arpa|svc|svc\.cluster|cluster\.local|kube-system|kubernetes\.default|localhost\.localdomain)$`

// mentionedHost is the replacement of a host that is neither a node nor a member.
const mentionedHost = "host%d"

// maxName is the limit of DNS.
const maxName = 253

var (
	// memberSuffix is what K3s and RKE2 add to a node's name. A plan finds the member by the rest.
	memberSuffix = regexp.MustCompile(`-[0-9a-f]{8}$`)
	// innerAddress is left to addressMap, as in "etcd-10.1.2.3".
	innerAddress = regexp.MustCompile(`[.-]?\b\d+(?:\.\d+){3}\b[.-]?`)
)

// nameMap replaces the names of hosts and domains. A host's first label and its domain are replaced separately, so that
// a short name still matches the full one, and a wildcard its hosts.
type nameMap struct {
	replacements map[string]string // by the name in lower case
	counts       map[string]int    // by the format of the replacement
	longest      int
	public       *regexp.Regexp
}

func collectNames(b *Bundle) *nameMap {
	m := &nameMap{replacements: map[string]string{}, counts: map[string]int{}, public: regexp.MustCompile(publicHosts)}
	visitAll(b, func(n *nodeops.NodeFacts) { m.addHosts("node%d", n.Node) })
	addHosts := func(names ...string) { m.addHosts(mentionedHost, names...) }
	visitAll(b, func(n *nodeops.NodeFacts) { m.addHosts("machine%d", n.Address, n.Host.Hostname, n.Distro.NodeName) })
	visitAll(b, func(env *etcdconf.EnvFacts) {
		m.addHosts("member%d", env.Name())
		token, _ := env.Founded()
		m.add("id%d", token)
	})
	visitAll(b, func(member *nodeops.Member) { m.addHosts("member%d", member.Name) })
	visitAll(b, func(member *etcddb.ListedMember) { m.addHosts("member%d", member.Name) })
	visitAll(b, func(h *etcdops.Heartbeat) { addHosts(h.Name) })
	visitAll(b, func(l *controlplane.Lease) { addHosts(l.Host) })
	visitAll(b, func(k *controlplane.Kubeconfig) { addHosts(k.ServerName) })
	visitAll(b, func(c *nodeops.CertFacts) { addHosts(c.SANs...) })
	visitAll(b, func(h *engine.Holder) { addHosts(h.Host); m.add("user%d", h.Owner) })
	m.addHosts("cluster%d", b.Facts.Config.Cluster)

	var texts []string
	for _, cert := range listCerts(b) {
		addHosts(cert.DNSNames...)
		texts = append(texts, cert.Subject.String(), cert.Issuer.String())
	}
	rewriteTexts(b, func(text string) string { texts = append(texts, text); return text })
	for _, form := range hostForms {
		host := regexp.MustCompile(form)
		for _, text := range texts {
			for _, found := range host.FindAllStringSubmatch(strings.ToLower(text), -1) {
				addHosts(found[1])
			}
		}
	}
	return m
}

func (m *nameMap) addHosts(format string, names ...string) {
	for _, name := range names {
		name = strings.TrimSuffix(strings.TrimRight(strings.ToLower(name), "."), ".cluster.local")
		if node := memberSuffix.ReplaceAllString(name, ""); node != name && m.rewrite(node) != node {
			name = node
		}
		if _, err := netip.ParseAddr(name); err == nil || len(name) > maxName || m.public.MatchString(name) {
			continue
		}
		if parts := innerAddress.Split(name, -1); len(parts) > 1 {
			m.addHosts(format, parts...)
			continue
		}
		label, domain, _ := strings.Cut(name, ".")
		if service, clusterDomain, ok := strings.Cut(name, ".svc."); ok && service != "" {
			m.addDomain(clusterDomain)
			continue
		}
		if format == mentionedHost && domain != "" && m.replacements[label] == "" && isWord(label) {
			// A label such as "registry" is replaced only with its domain, because paths and messages have it too.
			if domain = m.addDomain(domain); m.add(format, name) {
				m.replacements[name] += "." + domain
			}
			continue
		}
		m.add(format, label)
		m.addDomain(domain)
	}
}

// addVariables adds OpenShift's NODE_<name>_IP and NODE_<name>_ETCD_*, which spell a node's name with underscores.
func (m *nameMap) addVariables(b *Bundle, rewrite func(string) string) {
	var names []string
	visitAll(b, func(n *nodeops.NodeFacts) { names = append(names, n.Node, n.Host.Hostname, n.Env.Name()) })
	visitAll(b, func(member *nodeops.Member) { names = append(names, member.Name) })
	spell := strings.NewReplacer("-", "_", ".", "_").Replace
	for _, name := range slices.DeleteFunc(names, func(name string) bool { return len(name) > maxName }) {
		for _, format := range []string{"NODE_%s_IP", "NODE_%s_ETCD"} {
			variable := strings.ToLower(fmt.Sprintf(format, spell(name)))
			m.replacements[variable], m.longest = fmt.Sprintf(format, spell(rewrite(name))), max(m.longest, len(variable))
		}
	}
}

// addDomain returns the replacement of a domain. A top-level domain stays.
func (m *nameMap) addDomain(domain string) string {
	if _, parent, ok := strings.Cut(domain, "."); ok {
		m.addDomain(parent)
		m.add("domain%d.example", domain)
	}
	return cmp.Or(m.replacements[domain], domain)
}

func isWord(label string) bool {
	return !strings.ContainsFunc(label, func(r rune) bool { return !unicode.IsLetter(r) })
}

// isCommon is true of a number, unless it may be an address with dashes, and of a common word.
func isCommon(name string) bool {
	if !strings.ContainsFunc(name, unicode.IsLetter) {
		return strings.Count(name, "-") < 3
	}
	return slices.Contains(strings.Fields(commonWords), name)
}

// add reports whether the name is new, and will be replaced.
func (m *nameMap) add(format, name string) bool {
	name = strings.ToLower(name)
	if len(name) < 2 || len(name) > maxName || m.replacements[name] != "" || isCommon(name) {
		return false
	}
	m.counts[format]++
	m.replacements[name], m.longest = fmt.Sprintf(format, m.counts[format]), max(m.longest, len(name))
	return true
}

// rewrite replaces the names that stand between other characters than letters and digits, as in "etcd-NAME.pem".
func (m *nameMap) rewrite(text string) string {
	var out strings.Builder
	for at := 0; at < len(text); {
		if replacement, length := m.match(text, at); length > 0 {
			out.WriteString(replacement)
			at += length
			continue
		}
		out.WriteByte(text[at])
		at++
	}
	return out.String()
}

// match finds the longest name that begins at a position.
func (m *nameMap) match(text string, at int) (replacement string, length int) {
	if !beginsWord(text, at) {
		return "", 0
	}
	for end := min(len(text), at+m.longest); end > at; end-- {
		if end < len(text) && isAlphanumeric(text[end]) {
			continue
		}
		if replacement, found := m.replacements[strings.ToLower(text[at:end])]; found {
			return replacement, end - at
		}
	}
	return "", 0
}

// beginsWord is also true behind an escaped character: \n in a quoted text, \u003e in JSON, or %3D in a URL.
func beginsWord(text string, at int) bool {
	return at == 0 || !isAlphanumeric(text[at-1]) || at >= 2 && text[at-2] == '\\' || at >= 3 && text[at-3] == '%' ||
		at >= 6 && text[at-6:at-4] == `\u`
}

func isAlphanumeric(c byte) bool {
	return '0' <= c && c <= '9' || 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z'
}
