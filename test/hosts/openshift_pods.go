//go:build e2e && linux

package hosts

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// operand is one of the four static pods of a master.
type operand struct {
	name     string // of its files, its main container and its ClusterOperator
	kind     string // of its operator's object
	pod, app string
}

var (
	etcdOperand = operand{"etcd", "Etcd", "etcd", "etcd"}
	apiOperand  = operand{"kube-apiserver", "KubeAPIServer", "kube-apiserver", "openshift-kube-apiserver"}
	operands    = []operand{
		etcdOperand, apiOperand,
		{"kube-controller-manager", "KubeControllerManager", "kube-controller-manager", "kube-controller-manager"},
		{"kube-scheduler", "KubeScheduler", "openshift-kube-scheduler", "openshift-kube-scheduler"},
	}
)

func (p operand) namespace() string { return "openshift-" + p.name }
func (p operand) manifest() string  { return manifestsDir + "/" + p.name + "-pod.yaml" }
func (p operand) certs() string     { return resourcesDir + "/" + p.name + "-certs" }

func (p operand) folder(revision int) string {
	return resourcesDir + "/" + p.name + "-pod-" + strconv.Itoa(revision)
}

// authorities are the files that hold etcd's authority: for clients, for peers, and for the rest.
func (o Options) authorities() []string {
	if o.OpenShift == oldOpenShift {
		return []string{
			"/configmaps/etcd-serving-ca/ca-bundle.crt", "/configmaps/etcd-peer-client-ca/ca-bundle.crt",
			"/configmaps/etcd-metrics-proxy-serving-ca/ca-bundle.crt", "/configmaps/etcd-metrics-proxy-client-ca/ca-bundle.crt",
		}
	}
	const bundles = "/configmaps/etcd-all-bundles/"
	return []string{bundles + "server-ca-bundle.crt", bundles + "server-ca-bundle.crt", bundles + "metrics-ca-bundle.crt"}
}

// etcdFlags are those that etcd has in all three of its pods.
const etcdFlags = `--logger=zap \
  --log-level=info \
  --initial-advertise-peer-urls=https://${NODE_NODE_ENVVAR_NAME_IP}:2380 \
  --cert-file=@CERTS@/etcd-serving-NODE_NAME.crt \
  --key-file=@CERTS@/etcd-serving-NODE_NAME.key \
  --trusted-ca-file=@CA@ \
  --client-cert-auth=true \
  --peer-cert-file=@CERTS@/etcd-peer-NODE_NAME.crt \
  --peer-key-file=@CERTS@/etcd-peer-NODE_NAME.key \
  --peer-trusted-ca-file=@PEER_CA@ \
  --peer-client-cert-auth=true \
  --advertise-client-urls=https://${NODE_NODE_ENVVAR_NAME_IP}:2379 \
  --listen-peer-urls=https://0.0.0.0:2380 \
  --metrics=extensive`

// generational finds the parts of a script that only one generation has. They are cut out and not
// skipped, because a script's text is how others tell what it can do.
var generational = regexp.MustCompile(`(?s)#old\{\n(.*?)#\}\n|#new\{\n(.*?)#\}\n`)

// script is an embedded script as one master has it.
func (mi *masterInstaller) script(n *node, name string) string {
	o, part := mi.options, "$2"
	if o.OpenShift == oldOpenShift {
		part = "$1"
	}
	text := strings.ReplaceAll(generational.ReplaceAllString(embedded(name), part), "@FLAGS@", etcdFlags)
	return strings.NewReplacer("NODE_NAME", n.name, "NODE_ENVVAR_NAME", n.variable(), "@CERTS@", podCertsDir+allCerts,
		"@CA@", podCertsDir+o.authorities()[0], "@PEER_CA@", podCertsDir+o.authorities()[1], "@SERVERS@", mi.nodes.clientURLs(),
		"@RELEASE@", releaseImages, "@ETCD_IMAGE@", o.image("etcd"), "@KUBE_IMAGE@", o.image("hyperkube")).Replace(text)
}

func (n *node) variable() string { return strings.ReplaceAll(n.name, "-", "_") }

// openShiftQuota is 8 GiB.
const openShiftQuota = "8589934592"

// etcdEnv is what the containers of etcd's pods and the scripts are told.
func (mi *masterInstaller) etcdEnv(n *node, in inputs) []core.EnvVar {
	pair := podCertsDir + allCerts + "/etcd-peer-" + n.name
	values := map[string]string{
		"ALL_ETCD_ENDPOINTS": in.Endpoints, "ETCDCTL_ENDPOINTS": in.Endpoints, "ETCDCTL_API": "3",
		"ETCDCTL_CACERT": podCertsDir + mi.options.authorities()[0], "ETCDCTL_CERT": pair + ".crt", "ETCDCTL_KEY": pair + ".key",
		"ETCD_DATA_DIR": dataDir, "ETCD_ELECTION_TIMEOUT": "1000", "ETCD_HEARTBEAT_INTERVAL": "100", "ETCD_ENABLE_PPROF": "true",
		"ETCD_IMAGE": mi.options.image("etcd"), "ETCD_INITIAL_CLUSTER_STATE": "existing",
		"ETCD_QUOTA_BACKEND_BYTES": openShiftQuota, "ETCD_SOCKET_REUSE_ADDRESS": "true",
	}
	for _, m := range mi.nodes {
		if m == n || slices.Contains(in.Masters, m.name) {
			of := "NODE_" + m.variable()
			values[of+"_ETCD_NAME"], values[of+"_ETCD_URL_HOST"], values[of+"_IP"] = m.name, m.address, m.address
		}
	}
	var env []core.EnvVar
	for _, name := range slices.Sorted(maps.Keys(values)) {
		env = append(env, core.EnvVar{Name: name, Value: values[name]})
	}
	return env
}

// idle is a container that does nothing, and ends at once when it is told to.
const idle = "trap 'exit 0' TERM INT; sleep infinity & wait"

func container(name, image, script string, env []core.EnvVar, mounts ...core.VolumeMount) core.Container {
	return core.Container{
		Name: name, Image: image, ImagePullPolicy: core.PullIfNotPresent, Command: []string{"/bin/sh", "-c", script}, Env: env, VolumeMounts: mounts,
		SecurityContext: &core.SecurityContext{Capabilities: &core.Capabilities{Add: []core.Capability{"SYS_NICE"}}},
	}
}

// newPod has little time to end: etcd and the API server would wait for their watchers.
func newPod(namespace, name, app string) *core.Pod {
	return &core.Pod{
		TypeMeta:   meta.TypeMeta{Kind: "Pod", APIVersion: "v1"},
		ObjectMeta: meta.ObjectMeta{Name: name, Namespace: namespace, Labels: map[string]string{"app": app}},
		Spec: core.PodSpec{
			HostNetwork: true, PriorityClassName: "system-node-critical", TerminationGracePeriodSeconds: new(int64(1)),
			Tolerations: []core.Toleration{{Operator: core.TolerationOpExists}},
		},
	}
}

func volume(pod *core.Pod, name, outside, inside string) core.VolumeMount {
	pod.Spec.Volumes = append(pod.Spec.Volumes, core.Volume{
		Name: name, VolumeSource: core.VolumeSource{HostPath: &core.HostPathVolumeSource{Path: outside}},
	})
	return core.VolumeMount{Name: name, MountPath: inside}
}

// frame is what all static pods of an operand share, the restore pods too.
func (p operand) frame(revision int) (*core.Pod, []core.VolumeMount) {
	pod := newPod(p.namespace(), p.pod, p.app)
	pod.Labels["revision"] = strconv.Itoa(revision)
	mounts := []core.VolumeMount{volume(pod, "cert-dir", p.certs(), podCertsDir)}
	if p == etcdOperand {
		pod.Labels["etcd"], pod.Labels["k8s-app"] = "true", "etcd"
		mounts = append(mounts, volume(pod, "static-pod-dir", manifestsDir, manifestsDir), volume(pod, "data-dir", dataDir, dataDir+"/"))
	}
	return pod, mounts
}

// staticPod is an operand at a revision.
func (mi *masterInstaller) staticPod(n *node, p operand, revision int, in inputs) *core.Pod {
	pod, mounts := p.frame(revision)
	mounts = append(mounts, volume(pod, "resource-dir", p.folder(revision), resourcesDir))
	pod.Annotations = map[string]string{"kubectl.kubernetes.io/default-container": p.name}
	if p != etcdOperand {
		script := idle
		if p == apiOperand {
			script, pod.Labels["apiserver"] = mi.script(n, "pods/kube-apiserver"), "true"
		}
		pod.Spec.Containers = []core.Container{container(p.name, mi.options.image("hyperkube"), script, nil, mounts...)}
		return pod
	}
	image := mi.options.image("etcd")
	env := append(mi.etcdEnv(n, in), core.EnvVar{Name: "ETCD_STATIC_POD_VERSION", Value: strconv.Itoa(revision)})
	pod.Spec.InitContainers = []core.Container{container("etcd-resources-copy", image,
		"cp -p --remove-destination "+podCertsDir+etcdScripts+"/*.sh /usr/local/bin", nil,
		mounts[0], volume(pod, "usr-local-bin", "/usr/local/bin", "/usr/local/bin"))}
	pod.Spec.Containers = []core.Container{
		container("etcdctl", image, idle, env, mounts...), container("etcd", image, mi.script(n, "pods/etcd"), env, mounts...),
	}
	if mi.options.OpenShift != oldOpenShift {
		pod.Spec.Containers = append(pod.Spec.Containers, container("etcd-rev", image, "exec cluster-etcd-operator rev", env, mounts...))
	}
	return pod
}

// restorePod has no container etcdctl, and names no folder of a revision.
func (mi *masterInstaller) restorePod(n *node, script string, revision int, in inputs) *core.Pod {
	pod, mounts := etcdOperand.frame(revision)
	mounts = append(mounts, volume(pod, "backup-dir", "/var/lib/etcd-backup", "/var/lib/etcd-backup/"))
	env := append(mi.etcdEnv(n, in), core.EnvVar{Name: "ETCD_STATIC_POD_REV", Value: strconv.Itoa(revision)})
	pod.Spec.Containers = []core.Container{container("etcd", mi.options.image("etcd"), mi.script(n, script), env, mounts...)}
	return pod
}

// foundingPod stands in for the installer's bootstrap: no pod of a revision ever founds a cluster.
func (mi *masterInstaller) foundingPod(n *node, in inputs) *core.Pod {
	var cluster []string
	for _, m := range mi.nodes {
		cluster = append(cluster, m.name+"="+m.peerURL())
	}
	pod := mi.staticPod(n, etcdOperand, firstRevision, in)
	script := &pod.Spec.Containers[1].Command[2]
	_, rest, _ := strings.Cut(*script, "export ETCD_INITIAL_CLUSTER")
	*script = "export ETCD_INITIAL_CLUSTER_STATE=new ETCD_INITIAL_CLUSTER=" + strings.Join(cluster, ",") + rest
	return pod
}
