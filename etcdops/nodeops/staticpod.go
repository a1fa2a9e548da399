package nodeops

import (
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// StaticPod is the driver for an etcd that the kubelet runs as a static pod, configured by its manifest (see
// etcdconf.ReadStaticPod and etcdconf.ReadOpenShiftPod). hold-pod.sh masks the pod by moving the manifest away.
type StaticPod struct{}

// heldManifest returns the path of a component's manifest while the component is masked.
func heldManifest(h Host, name string) string {
	return h.Path("/etc/kubernetes/novatui/" + name + h.Facts.Platform.Traits().ManifestInfix + ".yaml")
}

// podName is the service name of etcd as a static pod.
const podName = "static pod etcd"

// The grace periods of the container runtime, in seconds. An API server always uses up its whole period.
const (
	etcdGrace = 30
	apiGrace  = 2
)

// holdPod returns the command that runs hold-pod.sh on the named components; what is the action and picks the message.
func holdPod(h Host, what string, grace int, names ...string) remote.Command {
	return script.Command("hold-pod.sh", remote.Change, stopTimeout, msg.M("command."+what+"-pod", "name", strings.Join(names, ", ")),
		append([]string{what, h.Facts.Root, strconv.Itoa(grace)}, names...)...)
}

func (StaticPod) showState(h Host) remote.Command { return h.Plane().Show("etcd") }

func (StaticPod) maskAndStop(h Host) []remote.Command {
	return []remote.Command{holdPod(h, "hold", etcdGrace, "etcd")}
}

func (StaticPod) unmaskAndStart(h Host) []remote.Command {
	return []remote.Command{holdPod(h, "release", etcdGrace, "etcd")}
}

func (StaticPod) restart(h Host) []remote.Command {
	return []remote.Command{holdPod(h, "restart", etcdGrace, "etcd")}
}

// restoreState relies on the kubelet running every manifest that is in place: a pod that must not start stays masked,
// and a pod that could not start before the run was not restarted by it.
func (k StaticPod) restoreState(h Host, was ServiceFacts, held, up bool) []remote.Command {
	switch {
	case !up || held && was.Held:
		return nil
	case held:
		return k.unmaskAndStart(h)
	}
	return k.restart(h)
}

func (StaticPod) staysMasked(was ServiceFacts, up bool) bool { return was.Held || !up }

func (StaticPod) unmaskLine(h Host) string {
	return "mv " + remote.Quote(heldManifest(h, "etcd")) + " " + remote.Quote(h.Path(h.Facts.Platform.Traits().Manifest("etcd")))
}

func (StaticPod) serviceID(h Host) string { return "pod:" + h.Facts.Root }

func (StaticPod) configPath(h Host) string { return heldManifest(h, "etcd") }

func (StaticPod) followLog(h Host, n int, limit time.Duration) remote.Command {
	return script.Command("follow-pod.sh", remote.Read, limit, msg.M("command.follow-pod"), h.Facts.Root, strconv.Itoa(n))
}

// checkLimit is how long a member's initial corruption check may delay the start of the next member.
const checkLimit = 10 * time.Second

// AwaitCheck returns the command that waits for etcd's initial corruption check, and whether the node needs it. A peer
// that listens but is still in its own check does not respond for seven seconds, while one that has not been started
// refuses at once. Members that start together therefore stall each other; started one by one they do not.
func (h Host) AwaitCheck() (remote.Command, bool) {
	v := h.Facts.Env.Values
	wanted := v["ETCD_INITIAL_CORRUPT_CHECK"] == "true" || v["ETCD_EXPERIMENTAL_INITIAL_CORRUPT_CHECK"] == "true" ||
		strings.Contains(v["ETCD_FEATURE_GATES"], "InitialCorruptCheck=true")
	return script.Command("await-check.sh", remote.Read, checkLimit+QuickTimeout, msg.M("command.await-check"), h.Facts.Root, strconv.Itoa(int(checkLimit/time.Second))),
		wanted && h.Facts.Platform.Traits().Pods && !h.Facts.Platform.Traits().Operated
}

// ParseState converts the state reported by the kubelet and the container runtime to ServiceFacts. The kubelet keeps
// etcd running as long as the manifest is in its directory.
func (StaticPod) ParseState(answer []byte) ServiceFacts {
	v := script.Answer(answer)
	container := remote.Clean(strings.ToLower(strings.TrimPrefix(v["state"], "CONTAINER_")))
	s := ServiceFacts{Name: podName, Active: container, SinceSeconds: -1, User: "root", Missing: v["manifest"] == "", Rival: remote.Clean(v["rival"])}
	s.Copies = remote.Clean(strings.TrimSpace(v["copies"]))
	// Anyone may stop the pod by moving its manifest. A run is recognised by moving it to novatui's own directory.
	s.HeldByUs = strings.Contains(v["away"], "/kubernetes/novatui/") || strings.HasSuffix(v["away"], ".yaml.novatui")
	s.Held, s.TakenOff = s.HeldByUs, v["away"] != "" && !s.HeldByUs
	s.HeldBy = runName.FindString(v["run"])
	s.MainPID, _ = strconv.Atoi(v["pid"])
	s.Restarts, _ = strconv.Atoi(v["attempt"])
	code, _ := strconv.Atoi(v["code"])
	since := v["started"]
	s.Unsupervised = v["kubelet"] != "active"
	switch {
	case v["manifest"] == "" && container == "":
		s.State, s.Active = ServiceStopped, "no manifest"
	case container == "" && v["asked"] == "":
		return s // crictl is missing, so the state is unknown
	case container == "running":
		s.State = ServiceRunning
	case v["away"] != "" || s.Missing:
		s.State, s.Active, s.Sub = ServiceStopped, "stopped", "its manifest was moved away"
	case s.Unsupervised:
		s.State, s.Result = ServiceFailed, ResultSupervisorDown
		s.Active, s.Sub = "stopped", "kubelet is "+remote.Clean(v["kubelet"])
	case container == "exited":
		s.State, s.Sub = ServiceRetrying, "the kubelet starts it again"
	default: // created, or nothing yet
		s.State = ServiceStarting
	}
	if container == "exited" {
		since = v["finished"]
		s.setExitStatus(code, v["reason"])
	}
	now, _ := strconv.ParseInt(v["now"], 10, 64)
	if t, err := time.Parse(time.RFC3339Nano, since); err == nil && now >= t.Unix() && t.Unix() > 0 {
		s.SinceSeconds = now - t.Unix()
	}
	return s
}

// setExitStatus records a container's exit in systemd's terms. A code above 128 means that a signal killed it.
func (s *ServiceFacts) setExitStatus(code int, reason string) {
	s.ExitCode, s.ExitStatus = "exited", code
	if code > 128 {
		s.ExitCode, s.ExitStatus = "killed", code-128
	}
	if s.Result != "" {
		return
	}
	switch {
	case reason == "OOMKilled":
		s.Result = ResultOutOfMemory
	case code == 0:
		s.Result = ResultSuccess
	default:
		s.Result = "exit-code"
	}
}
