//go:build e2e && linux

package kubeadm_test

import (
	"errors"
	"fmt"
	"net/netip"
	"os"
	"slices"
	"strings"
	"testing"
)

// The incidents here are from public reports, in the proportions in which such reports occur. The two that are left are
// upgrades, and TestInterruptedUpgradeGoesForward has both at once.

func TestPublicIncidentsOnOneNode(t *testing.T) { repairReported(t, 1, listPublic(node1)) }

func TestPublicIncidentsOnThreeNodes(t *testing.T) {
	repairReported(t, 3, slices.Concat(listPublic(node3), publicWithPeers))
}

func TestLaterIncidentsOnOneNode(t *testing.T) { repairReported(t, 1, laterOnOneNode) }

func TestLaterIncidentsOnThreeNodes(t *testing.T) { repairReported(t, 3, laterOnThreeNodes) }

const addProxyLogin = `for name in kube-controller-manager kube-scheduler; do
	edit $name 's#^    image: .*#    env:\n    - name: HTTPS_PROXY\n      value: http://ops:` + secretInFile + `@127.0.0.1:3128\n&#'
done`

// fillDisk puts etcd on a small file system that it shares with logs.
const fillDisk = `systemctl stop kubelet; kill_containers 'etcd|kube-apiserver'
mkdir -p /mnt/var /var/log/archive; mount -t tmpfs -o size=300m,mode=755 var /mnt/var; mkdir /mnt/var/log
cp -a --sparse=always /var/lib/etcd /mnt/var/etcd; mount --bind /mnt/var/etcd /var/lib/etcd; mount --bind /mnt/var/log /var/log/archive
head -c 2M /dev/zero >/var/log/archive/audit.log.1; head -c 2M /dev/zero >/var/log/archive/messages
head -c 400M /dev/zero >/var/log/archive/messages.1 || true
systemctl start kubelet`

// replaceCAs makes new CAs by hand, and renews all with them. A copy of the directory is made before.
const replaceCAs = `cp -a /etc/kubernetes /etc/kubernetes-before-new-ca; cd /etc/kubernetes/pki
for ca in ca front-proxy-ca; do cp /usr/share/new-ca/$ca.crt /usr/share/new-ca/$ca.key .; done
timeout 60 kubeadm certs renew all >/dev/null
systemctl stop kubelet; kill_containers 'kube-.*'; rm -f /var/lib/kubelet/pki/*; systemctl start kubelet`

const (
	makeCAs   = "kubeadm init phase certs ca --cert-dir /usr/share/new-ca $version; kubeadm init phase certs front-proxy-ca --cert-dir /usr/share/new-ca $version"
	ownImages = `version="--kubernetes-version $(kubeadm version -o short)"` + "\n"
)

// listPublic returns those that fit a cluster of any size. Some strike one node, which is the last.
func listPublic(last string) []reported {
	movedAside := reported{name: "member-moved-aside-after-panic", lasts: true, steps: []step{
		on(removeAllPods+"mv /var/lib/etcd/member /var/lib/etcd/member.bak; systemctl start kubelet", node1), until("[ -d /var/lib/etcd/member/wal ]", node1),
	}}
	if last == node1 { // The empty cluster serves, and may have taken writes.
		movedAside.decision, movedAside.override = "restore --snapshot "+node1+":/var/lib/etcd/member.bak/snap/db", "newer-data-exists snapshot-sound"
	}
	return []reported{
		{name: "removed-feature-gate", exact: true, says: "--feature-gates=RemoveSelfLink=false", steps: []step{
			asInDrill("old-guide", node1), logged("kube-apiserver", "RemoveSelfLink", node1),
		}},
		{name: "secure-port-changed", exact: true, steps: []step{
			on("edit kube-apiserver s/--secure-port=6443/--secure-port=8081/", last), logged("kube-apiserver", "Serving securely on .*:8081", last),
		}},
		{name: "scheduler-config-without-kubeconfig", after: "rm /etc/kubernetes/tuning.yaml; ! grep -q tuning $manifests/kube-scheduler.yaml", steps: []step{
			asInDrill("pods-pending"), exited("kube-scheduler"),
		}},
		{name: "proxy-variable-in-manifests", exact: true, steps: []step{on(addProxyLogin), logged("kube-scheduler", "proxyconnect"), showChanges}},
		{name: "upgrade-wrote-wrong-etcd-servers", steps: []step{
			on("edit kube-apiserver 's#--etcd-servers=.*#--etcd-servers=https://127.0.1.1:2379#'", last), logged("kube-apiserver", "127.0.1.1:2379", last),
		}},
		{name: "kubelet-flag-removed-by-upgrade", after: "! grep -q network-plugin " + kubeletFlags, steps: []step{
			asInDrill("patch-night"), kubeletLogged("unknown flag: --network-plugin"),
		}},
		{name: "static-pod-path-changed", exact: true, steps: []step{
			asInDrill("silent-node", last),
		}},
		{name: "swap-back-after-reboot", after: "! grep -q '^/.*swap' /etc/fstab", steps: []step{
			asInDrill("first-reboot", node1), kubeletLogged("swap on is not supported", node1),
		}},
		{name: "cgroup-driver-changed-in-runtime", exact: true, steps: []step{
			asInDrill("fresh-defaults"), kubeletLogged("expected cgroupsPath"),
		}},
		{name: "etcd-certificates-expired", steps: []step{
			expire(etcdCertificates, apiEtcdCertificate), on("kill_containers 'etcd|kube-apiserver'"), logged("etcd", "certificate has expired|bad certificate"),
		}},
		{name: "renewed-all-but-kubelet", steps: []step{
			on("kubeadm certs renew all >/dev/null; cp " + adminLogin + " " + homeLogin + "\n" + removeAllPods), expire(kubeletCertificate),
			on("systemctl start kubelet"), kubeletLogged("expired"),
		}},
		{
			name: "webhook-blocks-after-outage", override: "webhook", decision: "fix-cause --node " + node1, says: "create -f /var/lib/novatui/",
			steps: []step{asInDrill("cannot-deploy", node1), until("! "+createConfigMap, node1)},
			after: "[ $HOSTNAME != " + node1 + " ] || { kubectl create -f /var/lib/novatui/*/files/1-policy-agent/old; kubectl delete validatingwebhookconfiguration policy-agent; }",
		},
		{name: "package-version-as-image-tag", lasts: true, after: "grep -q encryption-provider $manifests/kube-apiserver.yaml", steps: []step{
			on("systemctl stop kubelet\n" + encryptByHand), asInDrill("shortcut"), on("systemctl start kubelet"), kubeletLogged("ErrImagePull"),
		}},
		{
			name: "logs-fill-etcd-volume", lasts: true, override: "deleted-logs", decision: "fix-cause --node " + last, says: "-/var/log/archive/messages.1",
			steps: []step{on(fillDisk, last), logged("etcd", "no space left", last)},
			after: "[ $HOSTNAME != " + last + " ] || { cd /var/log/archive; [ -s audit.log.1 ]; [ -s messages ]; [ ! -e messages.1 ]; }",
		},
		{name: "power-cut-damages-all-members", lasts: true, steps: []step{damageAllMembers, exited("etcd")}},
		movedAside,
		{name: "ca-replaced-by-hand", lasts: true, steps: []step{
			on(ownImages+makeCAs+"\n"+replaceCAs, node1), kubeletLogged("command failed", node1),
		}},
	}
}

var publicWithPeers = []reported{
	{name: "renewed-certificates-copied-to-others", steps: []step{
		on("kubeadm certs renew all >/dev/null", node1), copyCertificates, on("kill_containers 'etcd|kube-.*'"), logged("etcd", "certificate", node2),
	}},
	{name: "address-changed-by-dhcp", lasts: true, steps: []step{setUpForOtherAddress, logged("etcd", "cannot assign requested address", node3)}},
	{name: "masters-deleted-but-still-members", lasts: true, decision: "join --node " + node2, steps: retireTwoNodes},
}

// retireTwoNodes forgets their members.
var retireTwoNodes = []step{
	on("kubectl delete node "+node2+" "+node3, node1), on("rm -rf /etc/kubernetes\n"+removeAllPods+"systemctl start kubelet", node2, node3),
	until("! kubectl --request-timeout=3s get namespace shop", node1),
}

// damageAllMembers is a power cut after which the first node's database is intact, but behind its raft snapshot. The
// others have lost pages.
func damageAllMembers(c *cluster) error {
	const lastSnapshot = `ls /var/lib/etcd/member/snap | grep '\.snap$' | tail -n 1`
	c.perform(on(`edit etcd 's/--snapshot-count=10000/--snapshot-count=3/'`, node1), logged("etcd", "snapshot-count=3", node1), waitUntilWorking)
	c.must(c.PowerCut(node1))
	stale, err := os.ReadFile(c.Path(node1, databasePath))
	c.must(errors.Join(err, c.Boot(c.ctx, node1)))
	c.perform(waitUntilWorking, on(lastSnapshot+" >/root/snapshot", node1))
	c.perform(writeSome...)
	c.perform(until(`[ "$(`+lastSnapshot+`)" != "$(cat /root/snapshot)" ]`, node1))
	return powerCut(func(c *cluster) error {
		err := os.WriteFile(c.Path(node1, databasePath), stale, 0o600)
		for _, node := range c.Nodes()[1:] {
			content, readErr := os.ReadFile(c.Path(node, databasePath))
			clear(content[min(len(content), 8*4096):min(len(content), 136*4096)])
			err = errors.Join(err, readErr, os.WriteFile(c.Path(node, databasePath), content, 0o600))
		}
		return err
	})(c)
}

// copyCertificates gives the other nodes those of the first, which have its names.
func copyCertificates(c *cluster) error {
	archive, err := c.shell(node1, "cd "+pkiDir+"; tar -c apiserver* front* etcd | base64 -w 0")
	return errors.Join(err, c.onNodes([]string{node2, node3}, "echo "+archive+" | base64 -d | tar -xC "+pkiDir))
}

// setUpForOtherAddress leaves the last node as if it had had another address until its reboot.
func setUpForOtherAddress(c *cluster) error {
	now, unused := c.Address(node3), netip.MustParseAddr(c.Address(node3)).As4()
	unused[3] = 250
	former := netip.AddrFrom4(unused).String()
	const script = `systemctl stop kubelet; cd /etc/kubernetes; rm pki/apiserver.{crt,key} pki/etcd/{server,peer}.{crt,key}
kubectl -n kube-system get configmap kubeadm-config -o 'jsonpath={.data.ClusterConfiguration}' >/run/former.yaml
printf '%%s\n' --- "$(grep ^apiVersion /run/former.yaml)" 'kind: InitConfiguration' 'localAPIEndpoint: {advertiseAddress: %[2]s}' >>/run/former.yaml
for name in apiserver etcd-server etcd-peer; do kubeadm init phase certs $name --config /run/former.yaml >/dev/null; done
sed -i 's/%[1]s/%[2]s/g' manifests/*.yaml controller-manager.conf scheduler.conf kubelet.conf
` + defineEtcdctl + `etcdctl member update "$(etcdctl member list | awk -F ', ' '$3 == "%[3]s" { print $1 }')" --peer-urls=https://%[2]s:2380
` + removeAllPods + "systemctl start kubelet"
	return c.onNodes([]string{node3}, fmt.Sprintf(script, strings.ReplaceAll(now, ".", `\.`), former, node3))
}
