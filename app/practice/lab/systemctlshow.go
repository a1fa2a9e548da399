package lab

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/novatui/novatui/app/practice/lab/internal/journal"
	"github.com/novatui/novatui/app/practice/lab/internal/proc"
	"github.com/novatui/novatui/app/practice/lab/internal/unitfile"
)

// property is one line of systemctl show.
type property struct{ name, value string }

// show prints the properties of units; a unit that does not exist has a few
// too, and exit status 0.
func (s *systemctl) show(units []string) int {
	if len(units) == 0 {
		units = []string{""}
	}
	for i, name := range units {
		if i > 0 {
			fmt.Fprintln(s.out)
		}
		s.showOne(name)
	}
	return 0
}

// ShowUnit is what systemctl show prints of a unit below a root folder, on which nothing runs.
func ShowUnit(root, name string) (string, error) {
	c, err := unitfile.Load(root, name)
	if err != nil {
		return "", err
	}
	var out strings.Builder
	s := systemctl{node: &node{nodeInfo: nodeInfo{Root: root}, units: map[string]*unit{}}, out: &out, all: true}
	if c.Load != "not-found" {
		s.node.units[name] = &unit{root: root, name: name, m: newMachine(c, nil)}
	}
	s.showOne(name)
	return out.String(), nil
}

func (s *systemctl) showOne(name string) {
	var props []property
	if u, ok := s.node.units[name]; ok {
		st, c := u.state()
		props = s.unitProperties(st, c)
	} else if name == "" {
		props = []property{{"Version", "252 (novatui lab)"}, {"SystemState", "running"}, {"Environment", "PATH=" + servicePath}}
	} else {
		props = []property{
			{"Id", name}, {"Names", name}, {"Description", name}, {"LoadState", "not-found"},
			{"ActiveState", "inactive"}, {"SubState", "dead"}, {"UnitFileState", unitfile.ReadState(s.node.Root, name)},
			{"Result", resultSuccess}, {"MainPID", "0"}, {"NRestarts", "0"}, {"NeedDaemonReload", "no"},
		}
	}
	// systemctl prints in the bus's order, whatever order was asked for.
	for _, p := range props {
		if len(s.properties) > 0 && !slices.Contains(s.properties, p.name) {
			continue
		}
		if len(s.properties) == 0 && p.value == "" && !s.all {
			continue
		}
		if s.valueOnly {
			fmt.Fprintln(s.out, p.value)
		} else {
			fmt.Fprintln(s.out, p.name+"="+p.value)
		}
	}
}

func (s *systemctl) unitProperties(st unitState, c unitfile.Config) []property {
	stamp := func(name string, t time.Time) []property {
		return []property{{name, s.stamp(t)}, {name + "Monotonic", monotonicOf(t)}}
	}
	code := strconv.Itoa(st.ExecCode)
	props := []property{
		{"Type", c.Type}, {"Restart", c.Restart}, {"NotifyAccess", "all"}, {"RestartUSec", showSpan(c.RestartSec)},
		{"TimeoutStartUSec", showSpan(c.StartTimeout)}, {"TimeoutStopUSec", showSpan(c.StopTimeout)},
		{"TimeoutAbortUSec", showSpan(c.StopTimeout)}, {"MainPID", strconv.Itoa(st.MainPID)}, {"ControlPID", "0"},
		{"StatusText", ""}, {"Result", st.Result}, {"ReloadResult", resultSuccess}, {"CleanResult", resultSuccess},
		{"UID", "[not set]"}, {"GID", "[not set]"}, {"NRestarts", strconv.Itoa(st.Restarts)}, {"OOMPolicy", "stop"},
	}
	props = append(props, stamp("ExecMainStartTimestamp", st.ExecStart)...)
	props = append(props, stamp("ExecMainExitTimestamp", st.ExecExit)...)
	props = append(props, []property{
		{"ExecMainPID", strconv.Itoa(st.ExecPID)}, {"ExecMainCode", code}, {"ExecMainStatus", strconv.Itoa(st.ExecStatus)},
		{"Slice", "system.slice"}, {"ControlGroup", s.cgroup(st, c)}, {"MemoryCurrent", "[not set]"},
		{"Environment", showEnvironment(c.Environment)},
		{"WorkingDirectory", ""}, {"User", c.User}, {"KillMode", "control-group"}, {"KillSignal", "15"},
		{"SendSIGKILL", "yes"}, {"Id", c.Name}, {"Names", c.Name}, {"WantedBy", strings.Join(c.WantedBy, " ")},
		{"Description", c.Description}, {"LoadState", c.Load}, {"ActiveState", st.Active()}, {"FreezerState", "running"},
		{"SubState", st.Sub}, {"FragmentPath", c.Fragment}, {"DropInPaths", strings.Join(c.DropIns, " ")},
		{"UnitFileState", unitfile.ReadState(s.node.Root, c.Name)}, {"UnitFilePreset", "enabled"},
	}...)
	props = append(props, s.commands(st, c)...)
	props = append(props, showEnvFiles(c.EnvFiles)...)
	for _, t := range []struct {
		name string
		at   time.Time
	}{
		{"StateChangeTimestamp", st.StateChange}, {"InactiveExitTimestamp", st.InactiveExit},
		{"ActiveEnterTimestamp", st.ActiveEnter}, {"ActiveExitTimestamp", st.ActiveExit},
		{"InactiveEnterTimestamp", st.InactiveEnter},
	} {
		props = append(props, stamp(t.name, t.at)...)
	}
	yes := "yes"
	if c.Load != "loaded" {
		yes = "no"
	}
	return append(props, []property{
		{"CanStart", yes}, {"CanStop", "yes"}, {"CanReload", "no"}, {"NeedDaemonReload", "no"},
		{"StartLimitIntervalUSec", showSpan(c.LimitWindow)}, {"StartLimitBurst", strconv.Itoa(c.LimitBurst)},
		{"StartLimitAction", "none"},
	}...)
}

// commands are the unit's commands. As in systemd 252 their arguments have lost their quotes.
func (s *systemctl) commands(st unitState, c unitfile.Config) []property {
	const form = "{ path=%s ; argv[]=%s ; ignore_errors=no ; start_time=[%s] ; stop_time=[%s] ; pid=%d ; code=%s ; status=%s }"
	var props []property
	for _, command := range c.ExecStartPre {
		words := unitfile.SplitWords(command)
		props = append(props, property{"ExecStartPre", fmt.Sprintf(form, words[0], strings.Join(words, " "), "n/a", "n/a", 0, "(null)", "0/0")})
	}
	if c.ExecStart == "" {
		return append(props, property{"ExecStart", ""})
	}
	words := unitfile.SplitWords(c.ExecStart)
	return append(props, property{"ExecStart", fmt.Sprintf(form, words[0], strings.Join(words, " "),
		orNA(s.stamp(st.ExecStart)), orNA(s.stamp(st.ExecExit)), st.ExecPID, orNull(codeName(st.ExecCode)), showStatus(st))})
}

// showEnvironment quotes what has blanks, as systemctl does.
func showEnvironment(env []string) string {
	words := make([]string, 0, len(env))
	for _, e := range env {
		if strings.ContainsAny(e, " \t\"\\$`*?['()<>|&;!") {
			e = `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`, "$", `\$`, "`", "\\`").Replace(e) + `"`
		}
		words = append(words, e)
	}
	return strings.Join(words, " ")
}

// showEnvFiles has a line for each file.
func showEnvFiles(files []string) []property {
	props := make([]property, 0, len(files))
	for _, f := range files {
		ignore := "no"
		if strings.HasPrefix(f, "-") {
			f, ignore = f[1:], "yes"
		}
		props = append(props, property{"EnvironmentFiles", fmt.Sprintf("%s (ignore_errors=%s)", f, ignore)})
	}
	return props
}

func (s *systemctl) cgroup(st unitState, c unitfile.Config) string {
	if st.MainPID == 0 {
		return ""
	}
	return "/system.slice/" + c.Name
}

func showSpan(d time.Duration) string {
	if d == 0 {
		return "infinity"
	}
	return unitfile.FormatSpan(d)
}

func showStatus(st unitState) string {
	switch st.ExecCode {
	case 0:
		return "0/0"
	case proc.CodeExited:
		return strconv.Itoa(st.ExecStatus)
	}
	return fmt.Sprintf("%d/%s", st.ExecStatus, proc.FormatSignal(syscall.Signal(st.ExecStatus)))
}

func orNA(s string) string {
	if s == "" {
		return "n/a"
	}
	return s
}

func orNull(s string) string {
	if s == "" {
		return "(null)"
	}
	return s
}

// stamp writes a time as --timestamp= asks, by default in local time.
func (s *systemctl) stamp(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	switch s.stamps {
	case "unix":
		return "@" + strconv.FormatInt(t.Unix(), 10)
	case "us", "µs":
		return t.Format("Mon 2006-01-02 15:04:05.000000 MST")
	case "utc":
		return t.UTC().Format("Mon 2006-01-02 15:04:05 MST")
	case "us+utc", "µs+utc":
		return t.UTC().Format("Mon 2006-01-02 15:04:05.000000 MST")
	}
	return t.Format("Mon 2006-01-02 15:04:05 MST")
}

// monotonicOf is a wall-clock time of this boot on the monotonic clock, in
// microseconds; 0 for never.
func monotonicOf(t time.Time) string {
	if t.IsZero() {
		return "0"
	}
	return strconv.FormatInt(int64(journal.ReadMonotonicMicros())-time.Since(t).Microseconds(), 10) //nolint:gosec // the time since boot fits
}

// status prints what people read, and the last lines of the journal.
func (s *systemctl) status(name string) int {
	u, ok := s.node.units[name]
	var st unitState
	var c unitfile.Config
	if ok {
		st, c = u.state()
	}
	if !ok || c.Load == "not-found" && st.MainPID == 0 {
		fmt.Fprintf(s.err, "Unit %s could not be found.\n", name)
		return exitNoSuchUnit
	}
	w := s.out
	fmt.Fprintf(w, "%s %s\n", dot(st), unitTitle(c))
	if c.Load == "masked" {
		fmt.Fprintf(w, "     Loaded: masked (Reason: Unit %s is masked.)\n", name)
	} else {
		fmt.Fprintf(w, "     Loaded: %s (%s; %s; preset: enabled)\n", c.Load, c.Fragment, unitfile.ReadState(s.node.Root, name))
	}
	if len(c.DropIns) > 0 {
		fmt.Fprintf(w, "    Drop-In: %s\n", strings.Join(c.DropIns, "\n             "))
	}
	what := st.Sub
	if st.Result != resultSuccess && st.Active() != "active" {
		what += ") (Result: " + st.Result
	}
	fmt.Fprintf(w, "     Active: %s (%s)", st.Active(), what)
	if !st.StateChange.IsZero() {
		fmt.Fprintf(w, " since %s; %s ago", s.stamp(st.StateChange), ago(time.Since(st.StateChange)))
	}
	fmt.Fprintln(w)
	s.statusProcess(w, st, c)
	s.statusJournal(w, name)
	switch st.Active() {
	case "inactive", "failed":
		return exitNotRunning
	}
	return 0
}

func (s *systemctl) statusProcess(w io.Writer, st unitState, c unitfile.Config) {
	if st.MainPID > 0 {
		argv := c.ExpandCommand(nil)
		fmt.Fprintf(w, "   Main PID: %d (etcd)\n", st.MainPID)
		fmt.Fprintf(w, "     CGroup: /system.slice/%s\n             └─%d %s\n", c.Name, st.MainPID, strings.Join(argv, " "))
		return
	}
	if st.ExecPID > 0 && c.ExecStart != "" {
		how := fmt.Sprintf("code=%s, status=%d/%s", codeName(st.ExecCode), st.ExecStatus, statusName(st.ExecCode, st.ExecStatus))
		if st.ExecCode != proc.CodeExited {
			how = fmt.Sprintf("code=%s, signal=%s", codeName(st.ExecCode), proc.FormatSignal(syscall.Signal(st.ExecStatus)))
		}
		fmt.Fprintf(w, "    Process: %d ExecStart=%s (%s)\n   Main PID: %d (%s)\n", st.ExecPID, c.ExecStart, how, st.ExecPID, how)
	}
}

func (s *systemctl) statusJournal(w io.Writer, name string) {
	if tail := s.node.journal.FormatTail(name, s.output, s.lines); tail != "" {
		fmt.Fprint(w, "\n"+tail)
	}
}

// ago writes an age as systemd does: its two largest units.
func ago(d time.Duration) string {
	if d < time.Second {
		return unitfile.FormatSpan(d.Truncate(time.Millisecond))
	}
	parts := strings.Fields(unitfile.FormatSpan(d.Truncate(time.Second)))
	return strings.Join(parts[:min(2, len(parts))], " ")
}
