package diagnosis

import (
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/test/testkit"
)

// fixedCauses has, by procedure, the causes that it ends at least in their usual form. Those in the data and those that a
// restart ends say so in causes.yaml.
var fixedCauses = map[string]string{
	"fix-cause": `permission bad-config port-in-use unknown runtime-down cgroup-driver-mismatch kubelet-down swap-on unknown-flag
		node-name-changed node-ip-stale manifest-invalid manifest-missing manifest-duplicate image-missing endpoint-wrong probe-denied
		file-missing file-invalid credential-wrong apiserver-down apiserver-etcd-endpoint encryption-key-missing write-refused
		controller-manager-down scheduler-down load-balancer-down`,
	"relieve":   "disk-full clock-skew",
	"renew":     "cert-expired cert-bad kube-cert-expired kubelet-cert-expired",
	"readdress": "listen-addr-absent",
	"defrag":    "nospace-alarm",
	"restart":   "stopped-by-supervisor",
	"rejoin":    "initial-cluster-mismatch",
}

const onlyInTexts = "it is read from a pasted text, which gives novatui no node to act on"

// unfixedCauses has every other cause, with the reason why a person has to act.
var unfixedCauses = map[string]string{
	"data-dir-not-mounted":   "which of two directories has the data to keep is the operator's decision",
	"data-dir-wrong":         "which of two directories has the data to keep is the operator's decision",
	"disk-error":             "the hardware or the file system needs a repair",
	"bus-error":              "the disk or the file may be at fault, and the log does not say which",
	"slow-disk":              "it takes another disk, or less load from programs that are not ours",
	"oom-killed":             "it takes more memory, or less use of it by programs that are not ours",
	"fd-limit":               "a higher limit would hide the client that opens the connections",
	"dns":                    "the name server is outside the cluster",
	"network-partition":      "the network is outside the cluster, and a firewall's rule may be meant",
	"peer-down":              "the cause is on another node, which has its own",
	"lock-held":              "the process that holds the data may be the member that serves",
	"version-mismatch":       "which version the cluster is to run is the operator's decision",
	"known-bug":              "it takes another release of etcd",
	"learner-behind":         "it ends by itself",
	"quorum-lost":            "it follows from the causes of the members that are down",
	"no-quorum-safe-guard":   "it is etcd's refusal of a person's command",
	"snapshot-file-bad":      "it is etcd's refusal of a person's command",
	"data-dir-exists":        "it is etcd's refusal of a person's command",
	"distro-no-join":         "novatui changes nothing on K3s, RKE2 and k0s",
	"distro-address-changed": "novatui changes nothing on K3s, RKE2 and k0s",
	"distro-token-mismatch":  "novatui changes nothing on K3s, RKE2 and k0s",
	"join-server-down":       "novatui changes nothing on K3s, RKE2 and k0s",
	"no-embedded-etcd":       "there is no etcd to repair",
	"member-unstarted":       "only a person knows whether the added member, on none of our nodes, is still to come",
	"auth-denied":            "it takes the password of etcd's root, and a decision on who may have access",

	"stale-member":                onlyInTexts,
	"service-account-key-changed": onlyInTexts,
	"control-plane-not-up":        onlyInTexts,
	"lease-lost":                  onlyInTexts,
	"data-empty":                  onlyInTexts,
	"ca-mismatch":                 onlyInTexts,
	"pod-crash-loop":              onlyInTexts,
	"etcd-down":                   onlyInTexts,
	"probe-failed":                onlyInTexts,
	"etcd-timeout":                onlyInTexts,
	"node-not-ready":              onlyInTexts,
	"unauthorized":                onlyInTexts,
}

// listPlaneCauses returns the causes in the table of the control plane's layers.
func listPlaneCauses(t *testing.T) (ids []string) {
	t.Helper()
	page, err := os.ReadFile(testkit.FindRoot(t) + "/docs/dev/diagnosis.md")
	testkit.Must(t, err)
	_, table, _ := strings.Cut(string(page), "| Layer | What is checked | Causes |\n")
	table, _, _ = strings.Cut(table, "\n\n")
	for row := range strings.Lines(table) {
		for _, found := range regexp.MustCompile("`([a-z-]+)`").FindAllStringSubmatch(strings.Split(row, "|")[3], -1) {
			ids = append(ids, found[1])
		}
	}
	return ids
}

func TestEveryCauseHasAFixOrAReason(t *testing.T) {
	fixed := strings.Fields(strings.Join(slices.Collect(maps.Values(fixedCauses)), " "))
	all := slices.AppendSeq(listPlaneCauses(t), maps.Keys(logrules.Known().Causes))
	for _, id := range all {
		kind := kindOf(id)
		hasFix := slices.Contains(fixed, id) || slices.Contains([]string{"data", "restart", "none"}, string(kind.Remedy))
		if _, hasReason := unfixedCauses[id]; hasFix == hasReason {
			t.Errorf("%s needs either a fix, or the reason why it has none", id)
		}
	}
	for _, id := range slices.AppendSeq(fixed, maps.Keys(unfixedCauses)) {
		if !slices.Contains(all, id) {
			t.Errorf("%s is no cause", id)
		}
	}
}
