package nodeops

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strconv"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// ServiceState is the state of etcd's service, independent of the platform.
type ServiceState string

// The states of a service.
const (
	// ServiceRunning means that the process is up. etcd may still not respond.
	ServiceRunning ServiceState = "running"
	// ServiceStarting means that the service is being started.
	ServiceStarting ServiceState = "starting"
	// ServiceRetrying means that the process has exited and is about to be restarted.
	ServiceRetrying ServiceState = "retrying"
	ServiceStopping ServiceState = "stopping"
	// ServiceStopped means that no process is running and no start is pending.
	ServiceStopped ServiceState = "stopped"
	// ServiceFailed is ServiceStopped after an exit that counts as a failure.
	ServiceFailed ServiceState = "failed"
)

// The values of ServiceFacts.Result that are evaluated. Others are only displayed.
const (
	ResultSuccess     = "success"
	ResultOutOfMemory = "oom-kill"
	// ResultTimeout means that the service did not become ready, or did not stop, in time.
	ResultTimeout = "timeout"
	// ResultSupervisorDown means that the supervisor that would restart the service is not running.
	ResultSupervisorDown = "supervisor-down"
)

// ServiceFacts describes etcd's service on a node, on any platform.
type ServiceFacts struct {
	Name  string       `json:"name"`
	State ServiceState `json:"state"` // empty if unknown
	// Active, Sub and Enabled are the platform's own terms for the state and for start at boot; only for display.
	Active  string `json:"active"`
	Sub     string `json:"sub"`
	Enabled string `json:"unit_file"`
	// Rival is a second definition of the service that the platform also runs.
	Rival string `json:"rival,omitempty"`
	// Copies lists the moved definitions of the service if there are several and it is unknown which one is current.
	Copies string `json:"copies,omitempty"`
	// Unsupervised means that the supervisor is not running, so the service can be neither started nor stopped.
	Unsupervised bool `json:"unsupervised,omitempty"`
	// Missing means that the node has no such service.
	Missing bool `json:"missing,omitempty"`
	// Held means that the service is masked: nothing starts it, even after a reboot, until it is unmasked.
	Held bool `json:"held_down,omitempty"`
	// HeldByUs means that it is masked by a method that only novatui uses.
	HeldByUs bool `json:"held,omitempty"`
	// HeldBy is the ID of the run that masked it, if recorded.
	HeldBy string `json:"held_by,omitempty"`
	// TakenOff means that someone else moved the definition away. Stopping what still runs is left to them.
	TakenOff bool `json:"taken_off,omitempty"`

	Result     string `json:"result"`    // why it is in this state
	ExitCode   string `json:"exit_code"` // exited, killed, dumped
	ExitStatus int    `json:"exit_status"`
	Restarts   int    `json:"restarts"`
	MainPID    int    `json:"main_pid"`
	// SinceSeconds is how long the service has been in this state, or -1 if unknown.
	SinceSeconds int64  `json:"since_seconds"`
	User         string `json:"user,omitempty"`
	// Args is the command line, with variables unexpanded. It is empty if not reported, as for a masked systemd unit.
	Args []string `json:"args,omitempty"`
}

// UnmarshalJSON also accepts the format in plans of earlier versions, which has only systemd's own states. A rollback
// of such a run needs to know whether etcd was running before.
func (s *ServiceFacts) UnmarshalJSON(raw []byte) error {
	type plain ServiceFacts
	old := struct {
		*plain
		Load string `json:"load"`
	}{plain: (*plain)(s)}
	if err := json.Unmarshal(raw, &old); err != nil {
		return fmt.Errorf("reading the state of a service: %w", err)
	}
	if old.Load != "" && s.State == "" {
		s.setUnitState(old.Load)
	}
	return nil
}

// Seen reports whether the state of the service is known.
func (s ServiceFacts) Seen() bool { return s.State != "" }

// Installed reports whether the node has the service, masked or not.
func (s ServiceFacts) Installed() bool { return s.Seen() && !s.Missing }

// Running reports whether the service's process is up.
func (s ServiceFacts) Running() bool { return s.State == ServiceRunning }

// ComingUp reports whether the service is starting or about to be restarted.
func (s ServiceFacts) ComingUp() bool {
	return s.State == ServiceStarting || s.State == ServiceRetrying
}

// Up reports whether the service is running or starting, that is, whether the platform wants it to run.
func (s ServiceFacts) Up() bool { return s.Running() || s.ComingUp() }

// Down reports whether the service is stopped or failed, with no start pending.
func (s ServiceFacts) Down() bool { return s.State == ServiceStopped || s.State == ServiceFailed }

// FailsAgainAndAgain reports whether the service is in a crash loop.
func (s ServiceFacts) FailsAgainAndAgain() bool {
	return s.ComingUp() && (s.Restarts > 0 || s.State == ServiceRetrying)
}

// Pod reports whether the service is a static pod rather than a unit.
func (s ServiceFacts) Pod() bool { return s.Name == podName }

// Words returns the state in the platform's own terms: "activating (auto-restart)".
func (s ServiceFacts) Words() string {
	if s.Sub == "" || s.Sub == s.Active {
		return s.Active
	}
	return s.Active + " (" + s.Sub + ")"
}

// driver builds the commands that query, mask, unmask and restart etcd's service on a platform, and locates its config.
// Facts.Platform selects a node's driver. docs/dev/architecture.md explains how to add one.
type driver interface {
	// showState queries the state of the service and is cheap enough to poll. ParseState parses its output.
	showState(h Host) remote.Command
	ParseState(answer []byte) ServiceFacts
	// maskAndStop keeps the service from starting, even after a reboot, and stops it. unmaskAndStart reverses that and
	// does not wait for the service.
	maskAndStop(h Host) []remote.Command
	unmaskAndStart(h Host) []remote.Command
	// restart restarts the service, even if the platform has given up on it.
	restart(h Host) []remote.Command
	// restoreState implements Service.Back. staysMasked reports whether that leaves the service masked.
	restoreState(h Host, was ServiceFacts, held, start bool) []remote.Command
	staysMasked(was ServiceFacts, start bool) bool
	// unmaskLine returns the command line that unmasks the service manually.
	unmaskLine(h Host) string
	// serviceID identifies the service to prove-stopped.sh.
	serviceID(h Host) string
	followLog(h Host, n int, limit time.Duration) remote.Command
	// configPath implements Settings.File. set-env.sh reads and writes that file.
	configPath(h Host) string
}

// driver returns the driver of the host's platform, or systemd if it has none. No plan is made for such platforms.
func (h Host) driver() driver {
	switch t := h.Facts.Platform.Traits(); {
	case t.driver != nil:
		return t.driver
	case t.Distro != nil:
		return distroUnit{layout: t.Distro}
	}
	return systemd{}
}

// Service builds the commands that control etcd's service on a host, on any platform.
type Service struct{ Host }

// Service returns the host's etcd service.
func (h Host) Service() Service { return Service{h} }

// Show returns the command that queries the state of the service. Read parses its output.
func (h Service) Show() remote.Command { return h.driver().showState(h.Host) }

// Read parses the output of Show. For a systemd unit, SinceSeconds is left unknown.
func (h Service) Read(answer []byte) ServiceFacts { return h.driver().ParseState(answer) }

// HoldDown returns the commands that mask the service, so that it cannot start even after a reboot, and stop it. The
// last command stops whatever is still running after the first.
func (h Service) HoldDown() []remote.Command { return h.driver().maskAndStop(h.Host) }

// LetGoAndStart returns the commands that undo HoldDown and start the service. They do not wait for it, because a
// member does not become ready until it has quorum.
func (h Service) LetGoAndStart() []remote.Command { return h.driver().unmaskAndStart(h.Host) }

// Restart returns the commands that restart the service without waiting, even if the platform has given up on it.
func (h Service) Restart() []remote.Command { return h.driver().restart(h.Host) }

// Back returns the commands that restore the state from before a run that masked the service or, if held is false,
// restarted it. If start is false, the service stays stopped even though it was running. There are no commands if it
// was already stopped and masked.
func (h Service) Back(was ServiceFacts, held, start bool) []remote.Command {
	return h.driver().restoreState(h.Host, was, held, start)
}

// HeldAfterBack reports whether Back leaves the service masked.
func (h Service) HeldAfterBack(was ServiceFacts, start bool) bool {
	return h.driver().staysMasked(was, start)
}

// LetGoByHand returns the command line that unmasks the service manually on the node.
func (h Service) LetGoByHand() string { return h.driver().unmaskLine(h.Host) }

// ProveStopped returns the command that verifies that etcd is down: the service is stopped, nothing listens on its
// ports, and no process has a file open under its data or WAL directory. It exits 0, or script.Differs with the reasons
// on stdout. Any other status means that the check itself failed.
func (h Service) ProveStopped() (remote.Command, error) {
	args := []string{h.driver().serviceID(h.Host)}
	var err error
	for _, p := range etcdconf.ListenPorts(h.Facts.Env) {
		args = append(args, "port:"+strconv.Itoa(p.Port))
	}
	for _, d := range h.StateDirs() {
		if d.Path == "" {
			continue
		}
		args = append(args, "dir:"+d.Actual())
		err = cmp.Or(err, script.CheckPath(d.Actual()))
	}
	return script.Command("prove-stopped.sh", remote.Read, fileTimeout, msg.M("command.prove-stopped"), args...), err
}

// Follow returns the command that prints the last n lines of etcd's log and follows it until cancelled or past limit.
func (h Service) Follow(n int, limit time.Duration) remote.Command {
	return h.driver().followLog(h.Host, n, limit)
}
