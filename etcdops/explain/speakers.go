package explain

import (
	"bytes"
	"slices"
	"strconv"
	"strings"

	"github.com/novatui/novatui/etcdops/etcdlog"
	"github.com/novatui/novatui/etcdops/logrules"
	"github.com/novatui/novatui/internal/kube/kuberules"
	"github.com/novatui/novatui/internal/kube/speaker"
	"github.com/novatui/novatui/internal/text/lazyregexp"
)

// Speaker is a program whose lines the texts contain.
type Speaker struct {
	Name  string `json:"name"`
	Lines int    `json:"lines"`
}

// platformLines is how many lines are searched for the platform's name.
const platformLines = 2000

// route gives one line to the rules of the program that wrote it.
func (r *textReader) route(n int, b []byte) {
	if r.x.examined < platformLines {
		r.x.examined++
		text := string(b)
		r.x.platform = r.x.platform.Refine(text)
		r.x.staticPod = r.x.staticPod || containsAny(text, "crictl logs", "crictl ps", "logs etcd-", "kube-system_etcd-", "k8s_etcd")
		r.x.etcdUnit = r.x.etcdUnit || containsAny(text, " etcd[", "etcd.service", "-u etcd", "TASK [etcd", "if etcd cluster is healthy", "/etc/etcd.env", "/etc/ssl/etcd/", "/etc/etcd/")
	}
	if r.tracker.SkipEtcd(b) {
		r.x.countLine(speaker.Etcd)
		r.readEtcd(n, b, speaker.Line{Speaker: speaker.Etcd})
		return
	}
	if etcdlog.MayCarry(b) && r.routeCarried(n, b) {
		return
	}
	text := string(b)
	l := r.tracker.Next(text)
	r.x.countLine(l.Speaker)
	if r.isUserDenied(text) {
		r.keepWords(n, b)
		return
	}
	r.keepRecent(n, l, text)
	if l.Speaker != speaker.Etcd {
		r.addToKubeRules(n, l, text)
		r.x.objects.read(l.Message)
		if givesExitReason(l) {
			r.s.noteFatal(l.Speaker, n, l.Message, text)
		}
	}
	if l.Speaker == speaker.Etcd && strings.Contains(l.Message, " ==> ") { // The chart's start script shares etcd's log.
		script := l
		script.Subject = speaker.Unknown
		r.addToKubeRules(n, script, text)
	}
	if r.isEtcdctlOutput(l) && r.s.source == logrules.Log && r.s.text.Len() < maxToolText {
		r.s.text.WriteString(l.Message + "\n")
	}
	r.offerToEtcdRules(n, b, l)
}

// offerToEtcdRules passes on a line that can say something about etcd.
func (r *textReader) offerToEtcdRules(n int, b []byte, l speaker.Line) {
	switch {
	case fillsOtherDisk(l):
		r.keepWords(n, b)
		r.run().bad++
	case r.s.source == logrules.Etcdctl, r.s.source == logrules.Unit:
		r.readEtcd(n, b, speaker.Line{Speaker: l.Speaker, Subject: speaker.Unknown})
	case concernsEtcd(l):
		r.readEtcd(n, b, l)
	case l.Speaker != speaker.Shell:
		r.keepWords(n, b)
		if isForeignError(l.Message) {
			r.run().bad++
		}
	}
}

// isEtcdctlOutput also matches a table of hashes that was pasted without its command.
func (r *textReader) isEtcdctlOutput(l speaker.Line) bool {
	r.sawHashes = r.sawHashes || strings.Contains(l.Message, " HASH ") && strings.Contains(l.Message, "ENDPOINT")
	return l.Speaker == speaker.Etcdctl || r.sawHashes && hashTable.MatchString(l.Message)
}

// givesExitReason matches a fatal line, except those with which etcdctl ends whatever the error above was.
func givesExitReason(l speaker.Line) bool {
	isSummary := l.Speaker == speaker.Etcdctl && slices.Contains([]string{"Error: unhealthy cluster", "Error: context deadline exceeded"}, l.Message)
	return l.Speaker != speaker.Shell && speaker.IsFatal(l.Message) && !isSummary
}

// routeCarried routes the lines inside a collector's record. It is false for a line that is none.
func (r *textReader) routeCarried(n int, b []byte) bool {
	if !speaker.CarriesForeign(b) {
		if b[0] != '{' && !bytes.Contains(b, []byte(`msg="{\"`)) {
			return false
		}
		r.x.countLine(speaker.Etcd)
		r.readEtcd(n, b, speaker.Line{Speaker: speaker.Etcd})
		return true
	}
	text := etcdlog.Carried(string(b))
	if len(text) >= len(b) {
		return false
	}
	for line := range strings.Lines(text) {
		r.route(n, []byte(line))
	}
	return true
}

func (r *textReader) addToKubeRules(n int, l speaker.Line, text string) {
	if r.s.source == logrules.Log || r.s.source == logrules.Etcdctl {
		r.x.kube.Add(l, text, kuberules.Position{Text: len(r.x.said) - 1, Line: n})
	}
}

func (x *explainer) countLine(s speaker.Speaker) {
	for i := range x.speakers {
		if x.speakers[i].Name == string(s) {
			x.speakers[i].Lines++
			return
		}
	}
	x.speakers = append(x.speakers, Speaker{Name: string(s), Lines: 1})
}

func (x *explainer) heard(s speaker.Speaker) bool {
	return slices.ContainsFunc(x.speakers, func(o Speaker) bool { return o.Name == string(s) })
}

// heardOnlyOthers reports whether the texts have lines of Kubernetes, and none of etcd.
func (x *explainer) heardOnlyOthers() bool {
	others := []speaker.Speaker{
		speaker.Kubectl, speaker.APIServer, speaker.ControllerManager, speaker.Scheduler, speaker.Kubelet, speaker.Kubernetes,
		speaker.Kubeadm, speaker.Containerd, speaker.K3s, speaker.RKE2,
	}
	return !x.heard(speaker.Etcd) && slices.ContainsFunc(others, x.heard)
}

// isForeignError reports whether another program calls its line an error. Such a paste is not
// answered with "nothing is wrong".
func isForeignError(message string) bool {
	klog := len(message) > 8 && (message[0] == 'E' || message[0] == 'F') && message[5] == ' ' && message[8] == ':'
	return klog || strings.HasPrefix(message, "Error") || strings.HasPrefix(message, "error") ||
		containsAny(message[:min(len(message), 64)], "level=error", "level=fatal", "ERRO[", "FATA[")
}

// isOwn reports whether etcd or its host wrote a line, or nothing says otherwise.
func isOwn(l speaker.Line) bool {
	switch l.Subject {
	case "", speaker.Etcd, speaker.Kernel, speaker.Systemd:
		return true
	case speaker.Unknown:
		return !containsAny(l.Message, ":6443", ":8443", ":8080", ":10250", "http: TLS handshake error") // These are the API server's and the kubelet's.
	case speaker.K3s, speaker.RKE2:
		return l.Speaker == speaker.Systemd // Their unit is etcd's.
	default:
		return false
	}
}

// concernsEtcd reports whether etcd's rules need to see a line at all.
func concernsEtcd(l speaker.Line) bool {
	if isOwn(l) || managesEtcd(l) {
		return true
	}
	// Most lines of a long journal end here. A search is fast if its first byte is rare, and "e" is not.
	if !l.AboutEtcd && !isEvent(l) && !containsAny(l.Message, "cd", "w on resource", "DiskPressure", "-storage") {
		return false
	}
	return quotesEtcd(l) || supervisesEtcd(l)
}

// managesEtcd matches the lines in which a tool reports what etcd, or etcd's code inside it, did.
func managesEtcd(l speaker.Line) bool {
	switch l.Speaker {
	case speaker.Etcdctl, speaker.EtcdClient:
		return true
	case speaker.K3s, speaker.RKE2, speaker.Kubeadm:
		return containsAny(l.Message, "etcd", "ETCD", "snapshot", "level=fatal", "FATA[", "cluster-reset", "Port-23", "learner") &&
			!containsAny(l.Message, ":6443", ":9345", ":6444")
	default:
		return false
	}
}

// quotesEtcd matches the lines in which a client passes an error of etcd on.
func quotesEtcd(l speaker.Line) bool {
	return l.Speaker != speaker.Shell && containsAny(l.Message, "etcdserver: ", "etcd member", "etcd cluster is")
}

// supervisesEtcd matches what the kubelet or the runtime says of etcd's container or of the node.
func supervisesEtcd(l speaker.Line) bool {
	switch l.Speaker {
	case speaker.Kubelet, speaker.Containerd, speaker.Crictl, speaker.Kubectl, speaker.Kubernetes:
		return l.AboutEtcd || containsAny(l.Message, "etcd", "low on resource", "DiskPressure", "ephemeral-storage") || isEvent(l)
	default:
		return false
	}
}

// isEvent matches an event that was pasted without the command that names its pod.
func isEvent(l speaker.Line) bool {
	return !l.Prompted && (strings.HasPrefix(l.Message, "Warning ") || strings.HasPrefix(l.Message, "Normal "))
}

// Causes of etcd that other programs can attest, or cannot.
var (
	quotedCauses     = []string{"nospace-alarm", "quorum-lost", "data-inconsistent", "learner-behind", "no-quorum-safe-guard"}
	supervisedCauses = []string{"stopped-by-supervisor", "oom-killed", "disk-full", "unknown"}
	// A client's failed connection says nothing about the network between the members.
	memberOnlyCauses = []string{"peer-down", "network-partition"}
)

// isClientDial matches an unknown program's connection to anything but a peer.
func isClientDial(l speaker.Line) bool {
	return l.Speaker == speaker.Unknown && strings.Contains(l.Message, "dial tcp") && !containsAny(l.Message, "2380", ":7001", "peer", "member", "stream", "raft")
}

// attestable returns which of etcd's causes a line of another program can be evidence of.
func attestable(l speaker.Line) func(cause string) bool {
	if isOwn(l) && isClientDial(l) {
		return func(cause string) bool { return !slices.Contains(memberOnlyCauses, cause) }
	}
	if isOwn(l) {
		return nil
	}
	manages, quotes, supervises := managesEtcd(l), quotesEtcd(l), supervisesEtcd(l)
	joins := containsAny(l.Message, "from peer urls", "from the given URLs")
	return func(cause string) bool {
		return manages && (joins || !slices.Contains(memberOnlyCauses, cause)) ||
			quotes && slices.Contains(quotedCauses, cause) || supervises && slices.Contains(supervisedCauses, cause)
	}
}

func containsAny(s string, parts ...string) bool {
	return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(s, part) })
}

// objectCount is the most numerous resource in the API server's metrics.
type objectCount struct {
	resource string
	count    float64
}

var objectMetric = lazyregexp.MustParse(`^(?:apiserver_storage_objects|apiserver_resource_objects|etcd_object_counts)\{[^}]*resource="([\w.-]{1,200})"[^}]*\} (\S+)`)

func (o *objectCount) read(line string) {
	if !strings.HasPrefix(line, "apiserver_") && !strings.HasPrefix(line, "etcd_object") {
		return
	}
	if m := objectMetric().FindStringSubmatch(line); m != nil {
		if count, err := strconv.ParseFloat(m[2], 64); err == nil && count > o.count && count < 1e12 {
			o.resource, o.count = m[1], count
		}
	}
}
