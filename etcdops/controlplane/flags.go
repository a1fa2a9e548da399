package controlplane

import (
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/agnivade/levenshtein"
)

// commonFlags are the flags that kubeadm writes, and those that operators add most often. None takes a secret.
var commonFlags = map[string]string{
	Etcd: `advertise-client-urls auto-compaction-mode auto-compaction-retention cert-file cipher-suites client-cert-auth data-dir
		election-timeout feature-gates heartbeat-interval initial-advertise-peer-urls initial-cluster initial-cluster-state key-file
		listen-client-http-urls listen-client-urls listen-metrics-urls listen-peer-urls name peer-cert-file peer-client-cert-auth
		peer-key-file peer-trusted-ca-file quota-backend-bytes snapshot-count trusted-ca-file wal-dir watch-progress-notify-interval`,
	APIServer: `advertise-address allow-privileged anonymous-auth api-audiences audit-log-maxage audit-log-maxbackup
		audit-log-maxsize audit-log-path audit-policy-file authentication-config authorization-config authorization-mode bind-address
		client-ca-file disable-admission-plugins enable-admission-plugins enable-bootstrap-token-auth encryption-provider-config
		etcd-cafile etcd-certfile etcd-keyfile etcd-servers feature-gates kubelet-certificate-authority kubelet-client-certificate
		kubelet-client-key kubelet-preferred-address-types oidc-client-id oidc-groups-claim oidc-issuer-url oidc-username-claim
		profiling proxy-client-cert-file proxy-client-key-file requestheader-allowed-names requestheader-client-ca-file
		requestheader-extra-headers-prefix requestheader-group-headers requestheader-username-headers runtime-config secure-port
		service-account-issuer service-account-key-file service-account-signing-key-file service-cluster-ip-range
		service-node-port-range tls-cert-file tls-cipher-suites tls-min-version tls-private-key-file`,
	ControllerManager: `allocate-node-cidrs authentication-kubeconfig authorization-kubeconfig bind-address client-ca-file
		cluster-cidr cluster-name cluster-signing-cert-file cluster-signing-key-file controllers feature-gates kubeconfig leader-elect
		profiling requestheader-client-ca-file root-ca-file secure-port service-account-private-key-file service-cluster-ip-range
		terminated-pod-gc-threshold use-service-account-credentials`,
	Scheduler: `authentication-kubeconfig authorization-kubeconfig bind-address config feature-gates kubeconfig
		leader-elect profiling secure-port`,
	Kubelet: `bootstrap-kubeconfig cloud-provider config container-runtime-endpoint hostname-override kubeconfig node-ip root-dir`,
}

// CommonFlags returns the flags of a component that are known to exist, without dashes.
func CommonFlags(component string) []string { return strings.Fields(commonFlags[component]) }

// GuessFlag returns the one flag among the known ones that a rejected flag is a typo of; empty if there is none.
func GuessFlag(known []string, rejected string) string {
	const mostEdits = 2
	near := slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(known))), func(flag string) bool {
		return levenshtein.ComputeDistance(flag, rejected) > min(mostEdits, len(flag)/4)
	})
	if len(near) != 1 {
		return ""
	}
	return near[0]
}

// Content is what a file has to hold.
type Content string

// The contents. Of a file with ContentOther only the existence is checked.
const (
	ContentCertificate Content = "certificate"
	ContentCA          Content = "ca"
	ContentPrivateKey  Content = "private-key"
	ContentPublicKey   Content = "public-key"
	ContentKubeconfig  Content = "kubeconfig"
	ContentOther       Content = "other"
)

// inputFiles tells by its name what the file of a flag or of a kubelet's setting holds. The first match counts.
var inputFiles = []struct {
	name  *regexp.Regexp
	holds Content
}{
	{regexp.MustCompile(`^(log-file|write-config-to)$`), ""},
	{regexp.MustCompile(`^service-account-key-file$`), ContentPublicKey},
	{regexp.MustCompile(`(key-?file|client-key|KeyFile)$`), ContentPrivateKey},
	{regexp.MustCompile(`(ca-?file|certificate-authority|CAFile)$`), ContentCA},
	{regexp.MustCompile(`(cert-?file|client-certificate|CertFile)$`), ContentCertificate},
	{regexp.MustCompile(`kubeconfig$`), ContentKubeconfig},
	{regexp.MustCompile(`(-file|config|Conf|Endpoint)$`), ContentOther},
}

// findContent returns what the file that a setting names has to hold; empty if the setting names no file to read.
func findContent(setting string) Content {
	for _, input := range inputFiles {
		if input.name.MatchString(setting) {
			return input.holds
		}
	}
	return ""
}

// MayShow reports whether the value of a flag is known not to be a secret.
func MayShow(name, value string) bool {
	if strings.HasPrefix(value, "/") && findContent(name) != "" {
		return true
	}
	for component := range commonFlags {
		if slices.Contains(CommonFlags(component), name) {
			return !strings.Contains(value, "@") // A URL may have a password.
		}
	}
	return false
}

// trimServer returns a server's URL without its user, password and path; empty if it is no URL.
func trimServer(server string) string {
	parsed, err := url.Parse(server)
	if err != nil || parsed.Host == "" {
		return ""
	}
	return clip(parsed.Scheme + "://" + parsed.Host)
}
