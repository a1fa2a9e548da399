//go:build e2e && linux

package hosts

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"os"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
)

// Where OpenShift has its things. The last two are below a folder of certificates.
const (
	manifestsDir = "/etc/kubernetes/manifests"
	resourcesDir = "/etc/kubernetes/static-pod-resources"
	podCertsDir  = "/etc/kubernetes/static-pod-certs"
	allCerts     = "/secrets/etcd-all-certs"
	etcdScripts  = "/configmaps/etcd-scripts"
)

// firstRevision is in use on fresh hosts. The folders of the one before it are there too.
const firstRevision = 3

const openShiftKubelet = `[Service]
ExecStartPre=
ExecStartPre=/usr/local/sbin/import-images
ExecStart=
ExecStart=/usr/bin/kubelet --config=` + kubeletDir + `/config.yaml --kubeconfig=/etc/kubernetes/kubeconfig --healthz-bind-address=0.0.0.0
`

// byOpenShift is byKubelet under other names. API servers are left alone: these give up soon enough.
func byOpenShift() supervisor {
	s := byKubelet
	names := strings.NewReplacer(manifestPath, etcdOperand.manifest(), "kube-system_", "openshift-etcd_",
		"component=etcd", "app=etcd", endAPIServer, "")
	for _, script := range []*string{&s.stop, &s.start, &s.state, &s.said, &s.last, &s.died, &s.killLoop, &s.signal} {
		*script = names.Replace(*script)
	}
	return s
}

// masterInstaller writes the files and the static pods of OpenShift's masters, at any revision.
type masterInstaller struct {
	options    Options
	nodes      machineList
	machines   machineList // with those that have no etcd
	authority  *etcdnode.Authority
	serviceKey string // signs the tokens of Kubernetes' service accounts
	firstCerts pairs  // what etcd begins with
}

// layMaster writes what OpenShift's installer and operators leave on a master.
func (mi *masterInstaller) layMaster(l *layer, n *node) {
	layKubelet(l, n, mi.options)
	n.runs = byOpenShift()
	l.dirs("/home/core", "/usr/local/bin")
	l.write("/etc/systemd/system/kubelet.service.d/10-openshift.conf", openShiftKubelet, 0o644)
	l.write("/usr/local/sbin/import-images", mi.script(n, "node/import-images"), 0o755)
	l.write("/usr/bin/oc", mi.script(n, "node/oc"), 0o755)
	l.write("/usr/bin/podman", mi.script(n, "node/podman"), 0o755)
	// No pod uses this network, but without any a Node is not Ready.
	l.write("/etc/cni/net.d/10-none.conf", `{"cniVersion":"0.3.1","name":"none","type":"loopback"}`, 0o644)
	for _, unit := range []string{"ovs-vswitchd.service", "ovsdb-server.service"} {
		l.write("/etc/systemd/system/"+unit, "[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true\n", 0o644)
		l.link("/etc/systemd/system/"+unit, "/etc/systemd/system/multi-user.target.wants/"+unit)
	}
	l.write(ovnDir+"/ovnnb_db.db", "installed\n", 0o640)
	l.write(ovnDir+"/ovnsb_db.db", "installed\n", 0o640)
	mi.layAPIAccess(l, n)
	in := inputs{Endpoints: mi.nodes.clientURLs(), Masters: mi.nodes.names()}
	for _, p := range operands {
		l.dirs(p.certs())
		mi.layRevision(l, n, p, firstRevision-1, in, mi.firstCerts)
		mi.layRevision(l, n, p, firstRevision, in, mi.firstCerts)
		l.encode(p.manifest(), json.Marshal, mi.staticPod(n, p, firstRevision, in))
	}
	l.encode(etcdOperand.manifest(), json.Marshal, mi.foundingPod(n, in))
}

// layAPIAccess writes what the API server of a master shows, and how kubelet and administrator get in.
func (mi *masterInstaller) layAPIAccess(l *layer, n *node) {
	own := apiOperand.certs() + "/secrets/serving"
	mi.layPair(l, own, "kube-apiserver", "localhost", "api-int", "127.0.0.1", n.address)
	l.write(own+"/ca.crt", string(mi.authority.PEM), 0o600)
	l.write(own+"/sa.key", mi.serviceKey, 0o600)
	l.write(own+"/address", n.address+"\n", 0o600)
	l.write(own+"/tokens.csv", mi.nodes.tokens(), 0o600)
	// A name with the addresses of all masters does what the load balancer does for a kubelet.
	names := mi.machines.hostsFile()
	for i := range mi.nodes {
		names += mi.nodes[(n.index+i)%len(mi.nodes)].address + " api-int\n"
	}
	l.write("/etc/hosts", names, 0o644)
	config := func(path, server, token string) {
		l.write(path, fmt.Sprintf(`apiVersion: v1
kind: Config
clusters: [{name: k, cluster: {server: "https://%s:6443", certificate-authority-data: %s}}]
users: [{name: k, user: {token: %s}}]
contexts: [{name: k, context: {cluster: k, user: k}}]
current-context: k
`, server, base64.StdEncoding.EncodeToString(mi.authority.PEM), token), 0o600)
	}
	config("/etc/kubernetes/kubeconfig", "api-int", n.name)
	for name, server := range map[string]string{"localhost": "localhost", "localhost-recovery": "localhost", "lb-int": "api-int"} {
		config(kubeconfigs+name+".kubeconfig", server, adminToken)
	}
}

func (mi *masterInstaller) layPair(l *layer, dir, name string, hosts ...string) {
	cert, key, err := mi.authority.Issue(name, hosts...)
	l.do(func() error { return err })
	l.write(dir+"/tls.crt", string(cert), 0o600)
	l.write(dir+"/tls.key", string(key), 0o600)
}

// layRevision writes all that an installer does but the manifest.
func (mi *masterInstaller) layRevision(l *layer, n *node, p operand, revision int, in inputs, certs pairs) {
	folder, pod := p.folder(revision), mi.staticPod(n, p, revision, in)
	l.do(func() error { return os.RemoveAll(l.dir + folder) }) // After a restore numbers come again.
	l.encode(folder+"/"+p.name+"-pod.yaml", json.Marshal, pod)
	l.encode(folder+"/configmaps/"+p.name+"-pod/pod.yaml", yaml.Marshal, pod)
	l.write(folder+"/configmaps/"+p.name+"-pod/forceRedeploymentReason", in.Reason, 0o600)
	switch p {
	case apiOperand:
		l.write(folder+"/configmaps/etcd-serving-ca/ca-bundle.crt", string(mi.authority.PEM), 0o600)
		mi.layPair(l, folder+"/secrets/etcd-client", "etcd-client")
		if len(in.Keys) > 0 {
			l.encode(folder+"/secrets/encryption-config/encryption-config", json.Marshal, encryptionConfig(in.Keys))
		}
	case etcdOperand:
		for _, dir := range []string{folder, p.certs()} {
			for _, file := range mi.options.authorities() {
				l.replace(dir+file, string(mi.authority.PEM), 0o600)
			}
			for name, pair := range certs {
				l.replace(dir+allCerts+"/"+name+".crt", string(pair["tls.crt"]), 0o600)
				l.replace(dir+allCerts+"/"+name+".key", string(pair["tls.key"]), 0o600)
			}
		}
		mi.layScripts(l, n, revision, in)
	}
}

// layScripts writes the scripts where etcd's pod takes them from, and the pods that they start.
func (mi *masterInstaller) layScripts(l *layer, n *node, revision int, in inputs) {
	dir, pods := etcdOperand.certs()+etcdScripts, etcdOperand.certs()+"/configmaps/restore-etcd-pod"
	var env strings.Builder
	for _, v := range mi.etcdEnv(n, in) {
		fmt.Fprintf(&env, "export %s=%q\n", v.Name, v.Value)
	}
	l.replace(dir+"/etcd.env", env.String(), 0o600)
	l.replace(dir+"/etcd-common-tools", mi.script(n, "scripts/etcd-common-tools"), 0o600)
	l.encode(pods+"/pod.yaml", yaml.Marshal, mi.restorePod(n, "pods/restore", revision, in))
	scripts := []string{"cluster-backup", "cluster-restore"}
	if mi.options.OpenShift != oldOpenShift {
		scripts = append(scripts, "disable-etcd", "quorum-restore")
		l.encode(pods+"/quorum-restore-pod.yaml", yaml.Marshal, mi.restorePod(n, "pods/quorum-restore", revision, in))
	}
	for _, name := range scripts {
		l.replace(dir+"/"+name+".sh", mi.script(n, "scripts/"+name), 0o755)
	}
}

// replace writes a file that somebody may be reading. A kubelet overlooks names that begin with a dot.
func (l *layer) replace(path, text string, mode os.FileMode) {
	cut := strings.LastIndex(path, "/") + 1
	half := path[:cut] + "." + path[cut:]
	l.write(half, text, mode)
	l.do(func() error { return os.Rename(l.dir+half, l.dir+path) })
}

func (l *layer) encode(path string, marshal func(any) ([]byte, error), value any) {
	text, err := marshal(value)
	l.do(func() error { return err })
	l.replace(path, strings.TrimSpace(string(text))+"\n", 0o600)
}
