package nodeops

import (
	"cmp"
	"os"
	"path"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// systemd is the driver for an etcd that runs as a unit configured by an env file.
type systemd struct{}

// unitProperties are the properties requested from systemctl show.
const unitProperties = "Id,LoadState,ActiveState,SubState,Result,UnitFileState,ExecMainCode,ExecMainStatus," +
	"NRestarts,MainPID,StateChangeTimestampMonotonic,User,DropInPaths,ExecStart"

// Timeouts of the systemd commands. stopTimeout exceeds a unit's default TimeoutStopSec of 90 s.
const (
	QuickTimeout = 20 * time.Second
	stopTimeout  = 150 * time.Second
)

// holdDropIn is the drop-in that keeps a unit from starting where systemctl mask cannot.
const holdDropIn = "90-novatui-hold.conf"

// ReleasedSuffix ends the name that hold.sh gives this drop-in on unmasking, because a run never deletes a file.
const ReleasedSuffix = "-novatui-hold.conf.released"

func (systemd) showState(h Host) remote.Command {
	return remote.Command{
		Argv:   []string{"systemctl", "show", h.Unit(), "--no-pager", "--property=" + unitProperties},
		Effect: remote.Read, Timeout: QuickTimeout,
	}
}

func (systemd) ParseState(answer []byte) ServiceFacts { return ParseUnit(answer, -1) }

func buildSystemctl(h Host, timeout time.Duration, words ...string) remote.Command {
	return remote.Command{
		Argv: append(append([]string{"systemctl"}, words...), h.Unit()), Effect: remote.Change, Timeout: timeout,
	}
}

// maskAndStop masks the unit, then stops it. systemctl mask fails if the unit file itself is in /etc/systemd/system,
// where the vendor installs it; in that case a drop-in adds a condition that is never met.
func (systemd) maskAndStop(h Host) []remote.Command {
	return []remote.Command{maskUnit(h), buildSystemctl(h, stopTimeout, "stop")}
}

func maskUnit(h Host) remote.Command {
	return script.Command("hold.sh", remote.Change, QuickTimeout, msg.M("command.hold", "unit", h.Unit()), "hold", h.Unit(), dropInDir(h))
}

func unmaskUnit(h Host) remote.Command {
	return script.Command("hold.sh", remote.Change, QuickTimeout, msg.M("command.release", "unit", h.Unit()), "release", h.Unit(), dropInDir(h))
}

// StartUnit returns the commands that queue a start or restart. Without quorum, a blocking start would fail after 90 s
// (docs/dev/etcd.md). They first reset the start limit, which succeeds even if there is nothing to reset.
func StartUnit(h Host, how string) []remote.Command {
	now := []remote.Command{buildSystemctl(h, QuickTimeout, how, "--no-block")}
	if h.Facts.Service.Missing {
		return now // reset-failed returns an error for a unit that was installed after the probe
	}
	return append([]remote.Command{buildSystemctl(h, QuickTimeout, "reset-failed")}, now...)
}

func (systemd) unmaskAndStart(h Host) []remote.Command {
	return append([]remote.Command{unmaskUnit(h)}, StartUnit(h, "start")...)
}

func (systemd) restart(h Host) []remote.Command {
	if h.Facts.Service.HeldByUs { // masked by a run that has ended
		return append([]remote.Command{unmaskUnit(h)}, StartUnit(h, "restart")...)
	}
	return StartUnit(h, "restart")
}

func (systemd) restoreState(h Host, was ServiceFacts, held, up bool) []remote.Command {
	var commands []remote.Command
	if held && was.Up() && !up {
		// If the run died before it stopped the unit, systemd is still trying to start it.
		commands = append(commands, buildSystemctl(h, stopTimeout, "stop"))
	}
	if held && (!was.Held || up) {
		commands = append(commands, unmaskUnit(h))
	}
	switch {
	case up && held && was.Held:
		return append(append(commands, StartUnit(h, "start")...), maskUnit(h))
	case up:
		return append(commands, StartUnit(h, "start")...)
	case !held:
		return append(commands, buildSystemctl(h, stopTimeout, "stop"))
	}
	return commands
}

func (systemd) unmaskLine(h Host) string {
	if !h.Facts.Service.HeldByUs {
		return "systemctl unmask " + remote.Quote(h.Unit())
	}
	return "rm -- " + remote.Quote(path.Join(dropInDir(h), h.Unit()+".d", holdDropIn)) + " && systemctl daemon-reload"
}

func (systemd) staysMasked(was ServiceFacts, _ bool) bool { return was.Held }

func (systemd) serviceID(h Host) string { return "unit:" + h.Unit() }

// configPath returns the first-start drop-in if one is needed, else the env file that was read or is configured.
func (systemd) configPath(h Host) string {
	if h.Settings().FirstStartOnly() {
		return path.Join(dropInDir(h), h.Unit()+".d", FirstStartDropIn)
	}
	return cmp.Or(h.Facts.Env.Path, h.Path(h.Config.EnvFile))
}

func (systemd) followLog(h Host, n int, limit time.Duration) remote.Command {
	return remote.Command{
		Argv: []string{
			"journalctl", "-u", h.Unit(), "-n", strconv.Itoa(n), "-f", "--no-pager", "-o", "short-iso", "--all",
		},
		Effect: remote.Read, Timeout: limit,
	}
}

// Unit returns the name of etcd's unit.
func (h Host) Unit() string { return cmp.Or(h.Facts.Unit, h.Config.Unit, "etcd.service") }

// runName validates a run ID read from a node, because the ID is shown in commands that users type.
var runName = regexp.MustCompile(`^\d{8}-\d{6}-[a-z]+-[0-9a-f]{4}$`)

func dropInDir(h Host) string { return h.Path("/etc/systemd/system") }

// ParseUnit parses the output of systemctl show. monotonic is the node's time since boot in seconds, from which the age
// of the state is computed; it is negative if unknown.
func ParseUnit(out []byte, monotonic float64) ServiceFacts {
	v := script.Answer(out)
	s := ServiceFacts{
		Name: remote.Clean(v["Id"]), Active: v["ActiveState"], Sub: v["SubState"], Enabled: v["UnitFileState"],
		HeldByUs: strings.Contains(v["DropInPaths"], holdDropIn),
		Result:   v["Result"], ExitCode: exitCode(v["ExecMainCode"]), User: remote.Clean(v["User"]), SinceSeconds: -1,
	}
	if s.HeldByUs {
		s.HeldBy = runName.FindString(v["HeldBy"])
	}
	s.setUnitState(v["LoadState"])
	s.ExitStatus, _ = strconv.Atoi(v["ExecMainStatus"])
	s.Restarts, _ = strconv.Atoi(v["NRestarts"])
	s.MainPID, _ = strconv.Atoi(v["MainPID"])
	us, err := strconv.ParseFloat(v["StateChangeTimestampMonotonic"], 64)
	if err == nil && us > 0 && monotonic >= 0 && monotonic >= us/1e6 {
		s.SinceSeconds = int64(monotonic - us/1e6)
	}
	if _, argv, ok := strings.Cut(v["ExecStart"], "argv[]="); ok {
		argv, _, _ = strings.Cut(argv, " ; ignore_errors=")
		for _, word := range strings.Fields(argv) {
			if len(s.Args) < 200 {
				s.Args = append(s.Args, TruncateLine(remote.Clean(MaskArg(word))))
			}
		}
	}
	return s
}

// setUnitState derives State, Missing and Held from the systemd states in s and the unit's LoadState.
func (s *ServiceFacts) setUnitState(load string) {
	s.State = unitState(s.Active, s.Sub)
	s.Missing = load == "not-found"
	s.Held = s.HeldByUs || load == "masked" || strings.HasPrefix(s.Enabled, "masked")
}

// unitState converts a unit's ActiveState and SubState to a ServiceState.
func unitState(active, sub string) ServiceState {
	switch active {
	case "active", "reloading", "refreshing":
		return ServiceRunning
	case "activating":
		if strings.HasPrefix(sub, "auto-restart") {
			return ServiceRetrying
		}
		return ServiceStarting
	case "deactivating":
		return ServiceStopping
	case "inactive", "maintenance":
		return ServiceStopped
	case "failed":
		return ServiceFailed
	}
	return ""
}

// exitCode returns the name of a numeric ExecMainCode (CLD_EXITED, …).
func exitCode(s string) string {
	switch s {
	case "1":
		return "exited"
	case "2":
		return "killed"
	case "3":
		return "dumped"
	case "0", "":
		return ""
	}
	return remote.Clean(s)
}

// Doubled returns an initial-cluster flag that the command line sets to a literal value although the setting comes from
// the env file, or "". etcd does not start with both, and a change to the file would have no effect.
func (n NodeFacts) Doubled() string {
	if n.Service.startsContainer() {
		return ""
	}
	for _, name := range etcdconf.StartSettings[:3] {
		for _, word := range n.Service.Args {
			flag, value, _ := strings.Cut(strings.TrimLeft(strings.Trim(word, `"'\`), "-"), "=")
			if flag == variableToFlag(name) && n.Env.From[name] == "" && !strings.Contains(value, "$") {
				return flag
			}
		}
	}
	return ""
}

// Flag returns the value of an etcd flag ("data-dir") on the service's command line, with the env file's variables
// expanded; an unknown variable keeps its $. etcd takes a setting from a flag or from the environment, and refuses to
// start if both set it (pkg/flags, verifyEnv).
func (n NodeFacts) Flag(name string) (value string, set bool) {
	if n.Service.startsContainer() { // the flags are the container runtime's
		return "", false
	}
	for i, word := range n.Service.Args {
		word = strings.Trim(word, `"'`)
		flag, rest, joined := strings.Cut(strings.TrimPrefix(strings.TrimPrefix(word, "-"), "-"), "=")
		if flag != name || !strings.HasPrefix(word, "-") {
			continue
		}
		if !joined && i+1 < len(n.Service.Args) {
			rest = n.Service.Args[i+1]
		}
		set = true
		value = os.Expand(strings.Trim(rest, `"'`), func(v string) string {
			if s, known := n.Env.Values[v]; known {
				return s
			}
			return "$" + v
		})
	}
	return value, set
}
