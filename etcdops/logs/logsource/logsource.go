// Package logsource tells which program wrote each line of a paste: etcd, kubectl, the kubelet and
// so on. It goes by the line's prefix, its format, and the last shell command above it.
package logsource

import (
	"bytes"
	"cmp"
	"strings"

	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/internal/text/substring"
)

// Speaker is a program that writes lines.
type Speaker string

// The speakers.
const (
	Unknown Speaker = "unknown"
	Shell   Speaker = "shell" // a command that the user typed
	Etcd    Speaker = "etcd"
	Etcdctl Speaker = "etcdctl" // etcdutl too
	// EtcdClient is etcd's client library inside a program that the paste does not name.
	EtcdClient        Speaker = "etcd-client"
	Kubectl           Speaker = "kubectl"
	APIServer         Speaker = "kube-apiserver"
	ControllerManager Speaker = "kube-controller-manager"
	Scheduler         Speaker = "kube-scheduler"
	Kubelet           Speaker = "kubelet"
	// Kubernetes is a component of Kubernetes that the paste does not name.
	Kubernetes Speaker = "kubernetes"
	Kubeadm    Speaker = "kubeadm"
	Containerd Speaker = "containerd"
	Crictl     Speaker = "crictl"
	K3s        Speaker = "k3s"
	RKE2       Speaker = "rke2"
	Systemd    Speaker = "systemd"
	Kernel     Speaker = "kernel"
)

// All lists the speakers.
var All = []Speaker{
	Unknown, Shell, Etcd, Etcdctl, EtcdClient, Kubectl, APIServer, ControllerManager, Scheduler, Kubelet, Kubernetes,
	Kubeadm, Containerd, Crictl, K3s, RKE2, Systemd, Kernel,
}

// Line says who wrote a line.
type Line struct {
	Speaker Speaker
	// Subject is the program that systemd speaks of, and otherwise the speaker.
	Subject Speaker
	// Host is the node that the journal names, if any.
	Host string
	// Message is the line without its prefix.
	Message string
	// AboutEtcd says that the command above the line asked about etcd.
	AboutEtcd bool
	// Prompted says that there is a command above the line.
	Prompted bool
}

// Tracker follows one text from line to line. The zero value is ready to use.
type Tracker struct {
	section   section
	previous  Speaker
	component Speaker // the last component that a klog line was recognised as
	wrapper   Speaker // K3s or RKE2, once the text has named it
	continued bool    // the last line was a command that ended in a backslash
}

// NewTracker returns a tracker for a text that is known to be the log of one program.
func NewTracker(of Speaker) *Tracker { return &Tracker{section: section{speaker: of}} }

// headBytes is how far into a line its format shows.
const headBytes = 240

// SkipEtcd reports whether a line is a JSON record of the etcd server, which then need not be
// given to Next. It allocates nothing, because long logs consist of such lines.
func (t *Tracker) SkipEtcd(line []byte) bool {
	at := bytes.IndexByte(line[:min(len(line), headBytes)], '{')
	if at < 0 || !bytes.HasPrefix(line[at:], []byte(`{"level":"`)) {
		return false
	}
	head := line[at:min(len(line), at+zapHeadBytes)]
	for _, mark := range clientMarks {
		if bytes.Contains(head, []byte(mark)) {
			return false
		}
	}
	t.previous, t.continued = Etcd, false
	return true
}

// Next returns who wrote the next line.
func (t *Tracker) Next(text string) Line {
	text = strings.TrimRight(text, "\r\n")
	host, program, message := etcdlog.SplitPrefix(text)
	if program == "" {
		program, message = cutBareTag(message)
	}
	l := Line{Host: host, Message: message}
	if program == "" && t.readCommand(message) {
		l.Speaker = Shell
	} else {
		l.Speaker = t.identify(ofProgram(program), message, text != strings.TrimLeft(text, " \t"))
	}
	l.Subject, l.AboutEtcd, l.Prompted = l.Speaker, t.section.aboutEtcd, t.section.prompted
	if l.Speaker == Systemd {
		l.Subject = cmp.Or(ofUnit(message), t.section.unit, Systemd)
	}
	if l.Subject == K3s || l.Subject == RKE2 {
		t.wrapper = l.Subject
	}
	t.previous = l.Speaker
	return l
}

// identify returns the speaker of a line that is no command. tagged is the program that the
// line's prefix names.
func (t *Tracker) identify(tagged Speaker, message string, indented bool) Speaker {
	switch tagged {
	case "", K3s, RKE2: // K3s has etcd and all of Kubernetes inside its process.
	default:
		return tagged
	}
	if s := t.byFormat(tagged, message); s != "" {
		return s
	}
	if unit, ok := cutStatusHeader(message); ok {
		t.section = section{speaker: Systemd, unit: unit}
		return Systemd
	}
	if s := ofPhrase(message); s != "" {
		return s
	}
	switch {
	case tagged != "":
		return Unknown // A panic, for example, which may be that of the embedded etcd.
	case isCrash(message) && !t.section.speaker.isDaemon():
		return Unknown
	case t.section.speaker != "":
		return t.section.speaker
	case (t.previous == Kubernetes || t.previous == APIServer) && strings.HasPrefix(message, "Error: "):
		return t.previous // A component prints the error that ends it without klog's header.
	case t.previous == Kubeadm && !strings.Contains(message, "etcd"), indented && t.previous != "" && t.previous != Shell:
		return t.previous
	}
	return t.ofWording(message)
}

// byFormat returns the speaker that the logging library of a line gives away, or "".
func (t *Tracker) byFormat(tagged Speaker, message string) Speaker {
	if file, text, ok := cutKlog(message); ok {
		return t.ofKlog(tagged, file, text)
	}
	head := message[:min(len(message), headBytes)]
	switch {
	case isZap(head) && isClientRecord(head):
		return t.ofClient(tagged, head)
	case isZap(head), isCapnslog(head):
		if tagged == "" && t.section.speaker == Etcdctl {
			return Etcdctl // A restore logs through the server's packages.
		}
		return Etcd
	case isLogrus(head):
		return t.ofLogrus(tagged, message)
	}
	return ""
}

// ofKlog returns the component that wrote a klog line from a source file.
func (t *Tracker) ofKlog(tagged Speaker, file, text string) Speaker {
	if tagged == "" && t.section.speaker.usesKlog() && t.section.speaker != Kubectl {
		return t.section.speaker
	}
	if s := cmp.Or(klogFiles[file], ofKlogText(text)); s != "" {
		if s != Kubectl {
			t.component = s
		}
		return s
	}
	if tagged == "" && t.section.speaker == Kubectl {
		return Kubectl
	}
	return cmp.Or(tagged, t.component, Kubernetes)
}

// ofClient returns the program around etcd's client library.
func (t *Tracker) ofClient(tagged Speaker, head string) Speaker {
	switch s := t.section.speaker; {
	case tagged != "":
		return tagged
	case s == Etcdctl, s == APIServer, s == Kubeadm, s == K3s, s == RKE2:
		return s
	case strings.Contains(head, "snapshot/v3_snapshot.go"):
		return cmp.Or(t.wrapper, Etcdctl)
	case t.component == APIServer, t.component == Kubeadm:
		return t.component
	}
	return cmp.Or(t.wrapper, EtcdClient)
}

// ofLogrus returns the writer of a logrus line. Many unrelated programs use that library.
func (t *Tracker) ofLogrus(tagged Speaker, message string) Speaker {
	switch s := t.section.speaker; {
	case tagged != "":
		return tagged
	case s == K3s, s == RKE2, s == Containerd, s == Crictl:
		return s
	case strings.Contains(message, "rke2"):
		return RKE2
	case strings.Contains(message, "k3s"):
		return cmp.Or(t.wrapper, K3s) // RKE2 shares K3s's code and some of its paths.
	case substring.ContainsAny(message, containerdPhrases...):
		return Containerd
	case substring.ContainsAny(message, wrapperPhrases...):
		return cmp.Or(t.wrapper, K3s)
	}
	return cmp.Or(t.wrapper, t.ofWording(message))
}

func (s Speaker) isDaemon() bool {
	return s == Etcd || s == APIServer || s == ControllerManager || s == Scheduler || s == Kubelet || s == Containerd
}

func (s Speaker) usesKlog() bool {
	return s == APIServer || s == ControllerManager || s == Scheduler || s == Kubelet || s == Kubeadm || s == Kubectl
}

// CarriesForeign reports whether a collector's record has a klog or logrus line inside.
func CarriesForeign(record []byte) bool {
	_, rest, ok := bytes.Cut(record, []byte(".go:"))
	return ok && bytes.HasPrefix(bytes.TrimLeft(rest, "0123456789"), []byte("] ")) ||
		bytes.Contains(record, []byte(" level=")) && !bytes.Contains(record, []byte(`msg="{\"`))
}
