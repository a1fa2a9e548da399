//go:build e2e && linux

package e2e_test

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestStandInOld and TestStandInNew follow the vendor's procedures by hand, without novatui: what
// novatui does on the stand-in proves something only if these work there, and their traps bite.
func TestStandInOld(t *testing.T) {
	standInCases(t, "4.16", map[string]func(standIn){"restore": standIn.restoreOld, "faults": standIn.faults})
}

func TestStandInNew(t *testing.T) {
	standInCases(t, "4.18", map[string]func(standIn){
		"restore": standIn.restoreNew, "quorum": standIn.restoreQuorum, "encryption": standIn.encrypt,
	})
}

func standInCases(t *testing.T, version string, cases map[string]func(standIn)) {
	labtest.OnlyFull(t)
	besideOthers(t)
	cases["replace"], cases["traps"] = standIn.replace, standIn.traps
	// They test the stand-in and not novatui, so a sample has one of them.
	for _, name := range labtest.ChooseCases(t, slices.Sorted(maps.Keys(cases)), func(string) []string { return []string{version} }) {
		t.Run(name, func(t *testing.T) {
			labtest.MarkStandalone(t)
			h := start(t, hosts.Options{OpenShift: version})
			defer func() { t.Logf("the operators:\n%s", h.OpenShift.OperatorLog()) }()
			cases[name](standIn{t, h, version == "4.16"})
		})
	}
}

// standIn is an administrator with a shell on each master.
type standIn struct {
	t   *testing.T
	h   *hosts.Hosts
	old bool
}

const standInShell = `export KUBECONFIG=` + hosts.Kubeconfig + `
backup=` + hosts.OpenShiftBackup + `
soon() { until eval "$1"; do [ $SECONDS -lt 150 ]; sleep 0.5; done; }
refused() { if said=$("${@:2}" 2>&1); then return 1; fi; grep "$1" <<<"$said"; }
running() { crictl ps -q --label "io.kubernetes.container.name=$1" | grep .; }
ctl() { crictl exec "$(running etcd)" etcdctl "$@"; }
revision() { ctl get none -w fields | sed -n 's/"Revision" : //p'; }
off() { mv "/etc/kubernetes/manifests/$1-pod.yaml" /root/; soon "! running $1"; }
spec() { oc patch "$1" cluster --type=merge -p "{\"spec\":{\"$2\":$3}}"; }
force() { spec "$1" forceRedeploymentReason "\"$(date +%s%N)\""; }
unguard() { spec etcd unsupportedConfigOverrides '{"useUnsupportedUnsafeNonHANonProductionUnstableEtcd":true}'; }
condition() { oc get "$1" -o "jsonpath={.status.conditions[?(@.type==\"$2\")]}" | grep "$3"; }
`

// on runs a script on some masters, given by their numbers, one after the other.
func (s standIn) on(masters, script string) {
	s.t.Helper()
	for _, number := range strings.Fields(masters) {
		began := time.Now()
		_, err := s.h.Exec(s.t.Context(), "master-"+number, "bash", "-exc", standInShell+script)
		s.must(err)
		s.t.Logf("master-%s: %.1f s", number, time.Since(began).Seconds())
	}
}

func (s standIn) must(err error) {
	s.t.Helper()
	testkit.Must(s.t, err)
}

func (s standIn) keys(node string) map[string]string {
	s.t.Helper()
	keys, err := s.h.Keys(s.t.Context(), node)
	s.must(err)
	return keys
}

// whole waits for the operators, and wants the same keys on every master.
func (s standIn) whole(want map[string]string) {
	s.t.Helper()
	s.must(s.h.OpenShift.RolledOut(s.t.Context()))
	s.must(s.h.Healthy(s.t.Context()))
	s.on("1", `spec etcd unsupportedConfigOverrides null
condition etcd/cluster NodeInstallerProgressing AllNodesAtLatestRevision
running etcdctl`)
	for _, node := range s.h.Nodes() {
		if got := s.keys(node); len(got) == 0 || !maps.Equal(got, want) {
			s.t.Errorf("%s has %d keys, which are not the %d that it should have", node, len(got), len(want))
		}
	}
}

func (s standIn) saved() map[string]string {
	_, keys, err := s.h.Snapshot(s.t.Context())
	s.must(err)
	return keys
}

func (s standIn) replace() {
	before := s.keys("master-1")
	s.must(s.h.Break(s.t.Context(), "wipe-data", "master-2"))
	s.on("2", `off etcd`)
	s.on("1", `cluster-backup.sh /root/b; ls /root/b/snapshot_*[0-9].db /root/b/static_kuberesources_*[0-9].tar.gz
soon 'ctl member remove "$(ctl member list | grep master-2 | cut -d, -f1)"'
oc delete secret -n openshift-etcd etcd-{peer,serving,serving-metrics}-master-2
force etcd
soon 'condition etcd/cluster EtcdMembersAvailable "2 of 2"'
oc get etcd cluster -o json | grep '"latestAvailableRevision": 3'
unguard
soon 'condition co/etcd Progressing True'
refused progressing cluster-backup.sh /root/b`)
	s.whole(before)
	s.on("2", `cd /etc/kubernetes/static-pod-resources
refused differ cmp etcd-{certs,pod-3}/secrets/etcd-all-certs/etcd-peer-master-2.crt`)
}

func (s standIn) restoreOld() {
	s.on("2 3", `off etcd; off kube-apiserver; mv /var/lib/etcd/member /root/`)
	s.on("1", `ETCD_ETCDCTL_RESTORE_ENABLE_BUMP=true cluster-restore.sh $backup
soon 'oc get --raw /readyz'
[ "$(revision)" -gt 1000000000 ]
refused 'revision of etcd' cluster-backup.sh --force /root/b`)
	s.on("1 2 3", `systemctl restart kubelet`)
	request, err := s.h.OpenShift.PendingCSR(s.t.Context(), "master-2")
	s.must(err)
	s.on("1", `oc adm certificate approve `+request+`
rm /var/lib/ovn-ic/etc/ovn*.db
systemctl restart ovs-vswitchd ovsdb-server
oc delete pods -n openshift-ovn-kubernetes -l app=ovnkube-node --field-selector=spec.nodeName=master-1 --wait=false
soon 'grep rebuilt /var/lib/ovn-ic/etc/ovnsb_db.db'
unguard
for kind in etcd kubeapiserver kubecontrollermanager kubescheduler; do force $kind; done`)
	s.whole(s.saved())
}

func (s standIn) restoreNew() {
	s.on("1", `revision >/root/revision`)
	s.on("1 2 3", `disable-etcd.sh`)
	s.on("1", `cluster-restore.sh $backup
soon unguard
[ "$(revision)" -gt "$(cat /root/revision)" ]`)
	s.whole(s.saved())
	s.on("2 3", `ls -d /var/lib/etcd/member-removed-archive-*`)
}

func (s standIn) restoreQuorum() {
	before := s.keys("master-1")
	s.must(s.h.Break(s.t.Context(), "lose-quorum"))
	s.on("2 3", `disable-etcd.sh`)
	s.on("1", `cluster-backup.sh --force /root/b; ls /root/b/snapshot_*__POSSIBLY_DIRTY__.db
quorum-restore.sh
soon unguard`)
	s.whole(before)
}

func (s standIn) traps() {
	s.on("1", `[ -z "$(command -v etcdctl etcdutl)" ]
mkdir -p /var/lib/etcd/lost+found /var/lib/etcd-backup/member/original`)
	if s.old {
		s.on("1", `ETCD_RESTORE_SKIP_MOVE_CP_STATIC_PODS=true cluster-restore.sh $backup
[ "$(ls /home/core/assets/manifests-stopped)" = etcd-pod.yaml ]
soon 'grep "is not empty" /var/log/pods/openshift-etcd_*/etcd/*.log'`)
	} else {
		s.on("1", `refused 'is not empty' cluster-restore.sh $backup; [ ! -e /etc/kubernetes/manifests/etcd-pod.yaml ]`)
	}
	s.on("1", `[ ! -e /var/lib/etcd-backup/member/original ]; ls /var/lib/etcd-backup/{snapshot.db,member/snap/db}`)
	s.on("2", `off kube-apiserver
refused 'revision of kube-apiserver' cluster-backup.sh --force /root/b`)
}

// faults: a revision brings back a manifest that is away, and waits for a dead master until its Node is gone.
func (s standIn) faults() {
	before := s.keys("master-1")
	s.must(s.h.Break(s.t.Context(), "stop"))
	s.on("1", `unguard; force etcd`)
	s.whole(before)
	s.must(s.h.Break(s.t.Context(), "dead-node", "master-3"))
	s.on("1", `soon 'force kubescheduler'
soon 'condition node/master-3 Ready Unknown'
soon 'condition co/kube-scheduler Progressing True'
soon 'ctl member remove "$(ctl member list | grep master-3 | cut -d, -f1)"'
oc delete node master-3
unguard`)
	s.must(s.h.OpenShift.RolledOut(s.t.Context()))
}

func (s standIn) encrypt() {
	const stored = `ctl get /kubernetes.io/secrets/openshift-etcd/etcd-peer-master-1 | grep -ac `
	s.on("1", `spec apiserver encryption '{"type":"aesgcm"}'`)
	s.must(s.h.OpenShift.RolledOut(s.t.Context()))
	s.on("1", `for kind in kubeapiserver openshiftapiserver authentication.operator.openshift.io; do
	condition $kind/cluster Encrypted EncryptionCompleted
done
`+stored+`k8s:enc:aesgcm:v1:1:`)
	s.must(s.h.OpenShift.RotateKeys(s.t.Context()))
	s.must(s.h.OpenShift.RotateKeys(s.t.Context()))
	s.on("1", stored+`k8s:enc:aesgcm:v1:3:
cd "$(grep -o '/etc/[a-z/-]*apiserver-pod-[0-9]*' /etc/kubernetes/manifests/kube-apiserver-pod.yaml)"
refused '^0' grep -c '"name":"1"' secrets/encryption-config/encryption-config
spec apiserver encryption '{"type":"identity"}'`)
	s.must(s.h.OpenShift.RolledOut(s.t.Context()))
	s.on("1", `condition kubeapiserver/cluster Encrypted DecryptionCompleted; `+stored+`CERTIFICATE`)
}
