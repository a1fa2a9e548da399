package classroom

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/creack/pty"

	"github.com/novatui/novatui/app/output/clierr"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
)

// sshServer is this machine's own OpenSSH server, with a configuration of ours, for the trainees of one session.
type sshServer struct {
	program string
	config  string // the file
	log     serverLog
	ready   chan struct{} // closed when it listens
}

// FindSSHD finds the server, which often lies in a folder that is in no user's PATH.
func FindSSHD() (string, error) {
	found, err := exec.LookPath("sshd")
	for _, dir := range []string{"/usr/sbin", "/usr/local/sbin", "/sbin", "/opt/homebrew/sbin", "/run/current-system/sw/bin"} {
		if err == nil {
			break
		}
		found, err = exec.LookPath(filepath.Join(dir, "sshd"))
	}
	if err == nil {
		found, err = filepath.Abs(found) // without the whole path it refuses to start
	}
	if err != nil {
		return "", clierr.Usage(msg.M("host.no-sshd"), msg.M("host.hint.no-sshd"))
	}
	return found, nil
}

// serverOptions are what differs between two sessions.
type serverOptions struct {
	Host, Port string // Host is empty for all addresses
	Key, Keys  string // the server's key, and the file with those of the trainees
	User       string
	Root       bool
}

// configText is the server's configuration. Whatever it does not say is not inherited from that of the machine.
func (o serverOptions) configText() string {
	listen := "Port " + o.Port
	if o.Host != "" {
		listen = "ListenAddress " + net.JoinHostPort(o.Host, o.Port)
	}
	// Root's account may be locked for passwords, which only PAM tells from one that is closed. Nobody else may ask PAM.
	pam := "no"
	if o.Root {
		pam = "yes"
	}
	return strings.Join([]string{
		listen,
		"HostKey " + quoteConfigPath(o.Key),
		"PidFile none",
		"AllowUsers " + o.User,
		"PermitRootLogin forced-commands-only",
		"AuthenticationMethods publickey",
		"PubkeyAuthentication yes",
		"PasswordAuthentication no",
		"KbdInteractiveAuthentication no",
		"HostbasedAuthentication no",
		"AuthorizedKeysFile " + quoteConfigPath(o.Keys),
		// It takes no file below a folder in which others may write, as /tmp is. There they can replace nothing of ours.
		"StrictModes no",
		"UsePAM " + pam,
		"PermitUserRC no",
		"PermitUserEnvironment no",
		"AcceptEnv LANG LC_*",
		"DisableForwarding yes",
		"AllowTcpForwarding no",
		"AllowStreamLocalForwarding no",
		"AllowAgentForwarding no",
		"X11Forwarding no",
		"PermitTunnel no",
		"MaxSessions 1",
		"MaxAuthTries 20",      // an agent offers its own keys first
		"MaxStartups 32:30:64", // a whole class comes at once
		"LoginGraceTime 30",
		"ClientAliveInterval 15",
		"ClientAliveCountMax 3",
		"PrintMotd no",
		"PrintLastLog no",
		"UseDNS no",
		"LogLevel INFO",
	}, "\n") + "\n"
}

// quoteConfigPath is a path in the server's configuration, where a percent sign begins a variable.
func quoteConfigPath(path string) string { return `"` + strings.ReplaceAll(path, "%", "%%") + `"` }

// formatKeyLine lets a key in for one command, and for nothing else.
func formatKeyLine(command, public string) string {
	return `restrict,pty,command="` + strings.ReplaceAll(command, `"`, `\"`) + `" ` + public
}

// missingDir is the folder that a server started as root wants, and that only its own service makes.
var missingDir = regexp.MustCompile(`Missing privilege separation directory: (/(?:var/)?run/[a-z]+)\b`)

// serve runs the server until ctx ends. An error is one of the start.
func (s *sshServer) serve(ctx context.Context) error {
	err := s.runOnce(ctx)
	if m := missingDir.FindStringSubmatch(s.log.tail(3)); err != nil && m != nil && os.Geteuid() == 0 {
		if err := os.Mkdir(m[1], 0o755); err != nil {
			return fmt.Errorf("starting the SSH server: %w", err)
		}
		err = s.runOnce(ctx)
	}
	return err
}

func (s *sshServer) runOnce(ctx context.Context) error {
	runtime.LockOSThread() // the thread has to last as long as the server, see setParentDeathSignal
	defer runtime.UnlockOSThread()
	cmd := exec.CommandContext(ctx, s.program, "-D", "-e", "-f", s.config)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // a Ctrl-C is for us alone
	setParentDeathSignal(cmd.SysProcAttr)
	cmd.Stderr = &s.log
	cmd.Cancel = func() error { return stopServer(ctx, cmd.Process.Pid) }
	cmd.WaitDelay = 5 * time.Second
	s.log.listening = func() { close(s.ready) }
	err := cmd.Run()
	if ctx.Err() != nil {
		return nil
	}
	return msg.WithHint(msg.Error{Msg: msg.M("host.sshd-ended", "why", cmp.Or(s.log.tail(1), fmt.Sprint(err)))}, msg.M("host.hint.sshd-ended"))
}

// stopServer ends the server with every connection, of which each is a process of its own that would outlive it. While it
// is stopped it begins no other.
func stopServer(ctx context.Context, pid int) error {
	_ = syscall.Kill(pid, syscall.SIGSTOP)
	for _, child := range listDescendants(context.WithoutCancel(ctx), pid) {
		_ = syscall.Kill(child, syscall.SIGTERM) // it may have ended just now
	}
	return errors.Join(syscall.Kill(pid, syscall.SIGTERM), syscall.Kill(pid, syscall.SIGCONT))
}

// listDescendants are the processes below one, those that were started first before the others.
func listDescendants(ctx context.Context, pid int) []int {
	below := map[int][]int{}
	for child, parent := range listParents(ctx) {
		below[parent] = append(below[parent], child)
	}
	all := slices.Sorted(slices.Values(below[pid]))
	for i := 0; i < len(all); i++ {
		all = append(all, slices.Sorted(slices.Values(below[all[i]]))...)
	}
	return all
}

// listParents are all processes with the one that started each.
func listParents(ctx context.Context) map[int]int {
	all := map[int]int{}
	note := func(child, parent string) {
		c, errChild := strconv.Atoi(child)
		p, errParent := strconv.Atoi(parent)
		if errChild == nil && errParent == nil {
			all[c] = p
		}
	}
	files, _ := filepath.Glob("/proc/[0-9]*/stat") // the pattern is right
	for _, file := range files {
		b, err := os.ReadFile(file)
		if err != nil {
			continue // it has ended
		}
		stat := string(b) // its number, its name in parentheses, its state, its parent
		if fields := strings.Fields(stat[strings.LastIndexByte(stat, ')')+1:]); len(fields) > 1 {
			note(filepath.Base(filepath.Dir(file)), fields[1])
		}
	}
	if len(files) > 0 {
		return all
	}
	out, _ := exec.CommandContext(ctx, "ps", "-A", "-o", "pid=,ppid=").Output() // without it the connections end by themselves
	for line := range strings.Lines(string(out)) {
		if fields := strings.Fields(line); len(fields) == 2 {
			note(fields[0], fields[1])
		}
	}
	return all
}

// serverLog keeps the last lines that the server has said.
type serverLog struct {
	mu        sync.Mutex
	lines     []string
	rest      string
	listening func()
}

const (
	maxLogLines  = 20
	maxLineBytes = 1 << 10
)

// Write implements io.Writer.
func (l *serverLog) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	lines := strings.Split(l.rest+string(b), "\n")
	l.rest = lines[len(lines)-1]
	l.rest = l.rest[max(0, len(l.rest)-maxLineBytes):]
	for _, line := range lines[:len(lines)-1] {
		line = remote.OneLine(line[:min(len(line), maxLineBytes)])
		l.lines = append(l.lines, line)
		if strings.Contains(line, "Server listening on") && l.listening != nil {
			l.listening()
			l.listening = nil
		}
	}
	l.lines = slices.Clone(l.lines[max(0, len(l.lines)-maxLogLines):])
	return len(b), nil
}

// tail are its last lines.
func (l *serverLog) tail(n int) string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return strings.Join(l.lines[max(0, len(l.lines)-n):], "\n")
}

// MemoryPerTrainee is the memory that a lab and its wizard have for themselves during a repair.
const MemoryPerTrainee = 200 << 20

var memAvailable = regexp.MustCompile(`(?m)^MemAvailable:\s+(\d{1,15}) kB$`)

// ReadFreeMemory returns how many bytes are available, on systems that tell.
func ReadFreeMemory() (bytes int64, known bool) {
	meminfo, _ := os.ReadFile("/proc/meminfo") // Only Linux has it.
	return parseMemAvailable(meminfo)
}

func parseMemAvailable(meminfo []byte) (bytes int64, known bool) {
	m := memAvailable.FindSubmatch(meminfo)
	if m == nil {
		return 0, false
	}
	kB, err := strconv.ParseInt(string(m[1]), 10, 64)
	return kB << 10, err == nil
}

// CheckPort fails where the server could not listen on an address.
func CheckPort(ctx context.Context, listen string) error {
	l, err := (&net.ListenConfig{}).Listen(ctx, "tcp", listen)
	if err != nil {
		var why *os.SyscallError // without the address, which is said already
		if errors.As(err, &why) {
			err = why.Err
		}
		return msg.WithHint(msg.Error{Msg: msg.M("host.port", "listen", listen, "why", err.Error())}, msg.M("host.hint.port"))
	}
	return l.Close()
}

// CheckTerminals finds out whether the SSH server can give out terminals. It wants them to belong to the group tty.
// Where the system does not make them so, only root can.
func CheckTerminals() error {
	group, err := user.LookupGroup("tty")
	if err != nil || os.Geteuid() == 0 || runtime.GOOS != "linux" {
		return nil //nolint:nilerr // without the group it takes the user's own
	}
	master, slave, err := pty.Open()
	if err != nil {
		return fmt.Errorf("opening a terminal: %w", err)
	}
	defer func() { _, _ = master.Close(), slave.Close() }()
	info, err := slave.Stat()
	if err != nil {
		return fmt.Errorf("inspecting a terminal: %w", err)
	}
	if stat, ok := info.Sys().(*syscall.Stat_t); ok && strconv.Itoa(int(stat.Gid)) != group.Gid {
		return msg.WithHint(msg.Error{Msg: msg.M("host.no-terminals")}, msg.M("host.hint.no-terminals", "gid", group.Gid))
	}
	return nil
}
