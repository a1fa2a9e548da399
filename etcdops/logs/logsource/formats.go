package logsource

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/internal/text/substring"
)

// programs maps the names of binaries, units and containers to speakers.
var programs = map[string]Speaker{
	"etcd": Etcd, "etcdctl": Etcdctl, "etcdutl": Etcdctl, "kubectl": Kubectl, "kubeadm": Kubeadm, "kubelet": Kubelet,
	"kube-apiserver": APIServer, "kube-controller-manager": ControllerManager, "kube-scheduler": Scheduler,
	"kube-controller": ControllerManager, // The journal cuts names to 15 characters.
	"kubenswrapper":   Kubelet,           // OpenShift
	"containerd":      Containerd, "crictl": Crictl, "systemd": Systemd, "kernel": Kernel,
	"k3s": K3s, "k3s-agent": K3s, "rke2": RKE2, "rke2-server": RKE2, "rke2-agent": RKE2,
}

func ofProgram(name string) Speaker { return programs[strings.TrimSuffix(name, ".service")] }

// cutBareTag cuts "kubelet[12]: " from a journal line that has lost its time and host.
func cutBareTag(line string) (program, message string) {
	tag, rest, ok := strings.Cut(line[:min(len(line), 80)], "]: ")
	if open := strings.LastIndexByte(tag, '['); ok && open > 0 {
		if name := tag[strings.LastIndexByte(tag[:open], ' ')+1 : open]; programs[name] != "" {
			return name, line[min(len(line), 80)-len(rest):]
		}
	}
	return "", line
}

// ofUnit returns the program whose unit a line of systemd names, or "".
func ofUnit(message string) Speaker {
	if before, _, ok := strings.Cut(message, ".service"); ok {
		return programs[before[strings.LastIndexAny(before, " /")+1:]]
	}
	for _, unit := range []struct {
		description string
		speaker     Speaker
	}{
		{"Kubernetes Node Agent", Kubelet}, {"Kubernetes Kubelet", Kubelet}, {"containerd container runtime", Containerd},
		{"Lightweight Kubernetes", K3s}, {"Rancher Kubernetes Engine v2", RKE2}, {"Kubernetes API Server", APIServer},
	} {
		if strings.Contains(message, unit.description) {
			return unit.speaker
		}
	}
	return ""
}

// cutStatusHeader reads the first line of systemctl status: "● kubelet.service - kubelet: …".
func cutStatusHeader(message string) (unit Speaker, ok bool) {
	name, _, ok := strings.Cut(strings.TrimLeft(message, "●○×* "), ".service - ")
	if !ok || strings.Contains(name, " ") {
		return "", false
	}
	return programs[name], true
}

// cutKlog takes "E0122 05:20:39.780701 2080071 file.go:325] text" apart.
func cutKlog(message string) (file, text string, ok bool) {
	if len(message) < 25 || strings.IndexByte("IWEF", message[0]) < 0 || message[5] != ' ' || message[8] != ':' {
		return "", "", false
	}
	end := strings.Index(message[:min(len(message), 120)], "] ")
	if end < 0 {
		return "", "", false
	}
	file, _, _ = strings.Cut(message[strings.LastIndexByte(message[:end], ' ')+1:end], ".go:")
	return file, message[end+2:], true
}

// klogFiles maps the source files that only one component logs from to that component.
var klogFiles = func() map[string]Speaker {
	files := map[string]Speaker{}
	for s, names := range map[Speaker]string{
		Kubectl: "memcache cached_discovery",
		APIServer: `authentication cacher compact status instance storage_decorator storage_factory storage_rbac storage_scheduling watcher
			available_controller remote_available_controller apf_controller genericapiserver writers wrap timeout finisher
			crd_finalizer customresource_handler autoregister_controller dispatcher storage_scheduling watch_cache`,
		Kubelet: `kubelet kubelet_node_status kubelet_pods kubelet_volumes kubelet_getters pod_workers pod_container_deletor
			kuberuntime_manager kuberuntime_container kuberuntime_sandbox kuberuntime_gc eviction_manager prober status_manager
			container_manager_linux remote_runtime remote_image nodelease mirror_client file file_linux bootstrap certificate_store
			image_gc_manager cpu_manager topology_manager csi_plugin`,
		ControllerManager: "controllermanager node_lifecycle_controller garbagecollector replica_set deployment_controller resource_quota_controller",
		Scheduler:         "scheduler schedule_one scheduling_queue",
		Kubeadm:           "checks initconfiguration joinconfiguration configset kubeconfig staticpods waitcontrolplane preflight removeetcdmember",
	} {
		for name := range strings.FieldsSeq(names) {
			files[name] = s
		}
	}
	return files
}()

// ofKlogText returns the component that a klog message from a shared source file belongs to, or "".
func ofKlogText(text string) Speaker {
	switch {
	case isKubeadmPhase(text):
		return Kubeadm
	case substring.ContainsAny(text, "run Kubelet", "kubelet config file", "kubelet flag", "ensure lease exists", "Started kubelet", "Kubelet version"):
		return Kubelet
	case substring.ContainsAny(text, "storage/cacher.go", "external host was not specified", "addrConn.createTransport"):
		return APIServer
	case strings.Contains(text, "kube-system/kube-controller-manager"):
		return ControllerManager
	case strings.Contains(text, "kube-system/kube-scheduler"):
		return Scheduler
	}
	return ""
}

// zapHeadBytes is how far into a JSON record its logger and caller stand.
const zapHeadBytes = 150

// clientMarks are loggers and callers of etcd's client library.
var clientMarks = []string{`client","caller"`, "retry_interceptor.go", "unary invoker", "v3_snapshot.go"}

func isClientRecord(head string) bool { return substring.ContainsAny(head, clientMarks...) }

// isZap matches zap's JSON and console encodings.
func isZap(head string) bool {
	return strings.Contains(head, `{"level":"`) || substring.ContainsAny(head, "\tinfo\t", "\twarn\t", "\terror\t") && strings.Contains(head, ".go:")
}

// isCapnslog matches the text format of etcd up to 3.4: "2019-05-11 03:20:18.227869 C | etcdmain: …".
func isCapnslog(head string) bool {
	if strings.HasPrefix(head, "raft20") { // 3.4 leaves raft its own logger.
		return true
	}
	bar := strings.Index(head[:min(len(head), 44)], " | ")
	return bar > 0 && strings.IndexByte("DINWEC", head[bar-1]) >= 0 && (bar == 1 || head[bar-2] == ' ')
}

// isLogrus matches `time="…" level=info msg="…"` and the terminal form, "FATA[0001] …".
func isLogrus(head string) bool {
	return strings.Contains(head, "level=") && strings.Contains(head, "msg=") ||
		len(head) > 6 && head[4] == '[' && slices.Contains([]string{"INFO", "WARN", "ERRO", "FATA", "DEBU"}, head[:4])
}

// fatalPrefixes begin the last words of a program that prints them without a log format.
var fatalPrefixes = []string{
	"Error: ", "error: ", "error execution phase ", "panic: ", "fatal error: ", "unexpected fault address", "FATA", "open /", "stat /", "failed to create listener",
	"invalid configuration: ",
}

// fatalMarks stand near the start of a record with which a program exits.
var fatalMarks = []string{"level=fatal", `"level":"fatal"`, `"level":"panic"`, " C | ", " ERROR ==> ", "] FATAL"}

// IsFatal reports whether a program exits with a message.
func IsFatal(message string) bool {
	if _, text, ok := cutKlog(message); ok {
		return message[0] == 'F' || strings.HasPrefix(text, `"command failed"`) || strings.HasPrefix(text, `"Failed to run kubelet"`)
	}
	return hasAnyPrefix(message, fatalPrefixes) || substring.ContainsAny(message[:min(len(message), 80)], fatalMarks...)
}

func isCrash(message string) bool {
	return hasAnyPrefix(message, []string{"panic: ", "fatal error: ", "goroutine ", "unexpected fault address", "[signal "})
}

var (
	containerdPhrases = []string{"PodSandbox", "StopContainer", "StartContainer", "shim disconnected", "io.containerd."}
	wrapperPhrases    = []string{
		"Managed etcd", "data store connection", "etcd server to become available", "starting kubernetes: ", "cluster-reset",
		"bootstrap data", "member of the etcd cluster", "etcd cluster join failed", "ETCD join failed", "newer than datastore",
		"CA cert validation failed",
	}
	kubectlPrefixes = []string{
		"The connection to the server ", "Unable to connect to the server", "Error from server", "error: You must be logged in",
		"No resources found", "error: error loading config file", "error: error validating", "error: the server doesn't have",
		"Error in configuration", "* unable to read ", "error: context ", "error: current-context", "error: no context exists",
		"error: no server found", "error: Missing or incomplete configuration",
	}
	kubeadmPrefixes = []string{"error execution phase ", "error: error execution phase ", "[ERROR ", "[WARNING ", "To see the stack trace of this error"}
	kubeadmPhases   = []string{
		"init", "preflight", "certs", "kubeconfig", "control-plane", "control-plane-check", "etcd", "check-etcd", "kubelet-start",
		"kubelet-check", "wait-control-plane", "api-check", "apiclient", "upgrade", "reset", "discovery", "download-certs",
		"upload-certs", "upload-config", "mark-control-plane", "check-expiration", "renew", "addons",
	}
)

// ofPhrase returns the speaker of a line without a log format, by its wording, or "".
func ofPhrase(message string) Speaker {
	switch {
	case hasAnyPrefix(message, kubectlPrefixes):
		return Kubectl
	case hasAnyPrefix(message, kubeadmPrefixes), isKubeadmPhase(message):
		return Kubeadm
	case hasAnyPrefix(message, []string{"Normal ", "Warning "}) && strings.Contains(message, " kubelet"):
		return Kubelet // An event, as kubectl describe prints it.
	case hasAnyPrefix(message, []string{"[+]", "[-]"}):
		return APIServer // The checks of /readyz.
	case strings.Contains(message, "grpc: addrConn."):
		return EtcdClient
	}
	if unit, _, ok := strings.Cut(message[:min(len(message), 48)], ".service: "); ok && !strings.Contains(unit, " ") {
		return Systemd
	}
	return ""
}

// isKubeadmPhase matches "[preflight] …" and "[upgrade/etcd] …".
func isKubeadmPhase(message string) bool {
	rest, ok := strings.CutPrefix(message, "[")
	end := strings.IndexAny(rest[:min(len(rest), 24)], "]/")
	return ok && end > 0 && slices.Contains(kubeadmPhases, rest[:end]) && !strings.Contains(message, "host [") // That is RKE.
}

func hasAnyPrefix(s string, prefixes []string) bool {
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(s, prefix) })
}
