// Package proc starts the processes of a lab, and finds them again by their environment.
package proc

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/novatui/novatui/app/practice/lab/internal/envfile"
)

// How a process ended: si_code of wait(2), which is systemd's ExecMainCode.
const (
	CodeExited = 1
	CodeKilled = 2
	CodeDumped = 3
)

// envLifeline names the descriptor that WatchLifeline reads.
const envLifeline = "NOVATUI_LAB_LIFELINE"

// lineMax is journald's default LineMax: longer lines are split.
const lineMax = 48 << 10

// Command is a program to run on a node, with the callbacks of its starter.
type Command struct {
	Argv, Env []string // Argv[0] is a path
	Dir       string
	Lifeline  *os.File // read end, see WatchLifeline
	// OnLine gets each line of its output, split at lineMax.
	OnLine func(pid int, text string)
	// OnExit is called once, after the last line: code and status are those of wait(2).
	OnExit func(pid, code, status int)
	// Recover is deferred in each goroutine.
	Recover func(what string)
}

// Start starts the program. Its goroutines are added to wg.
func (p Command) Start(wg *sync.WaitGroup) (pid int, err error) {
	out, in, err := os.Pipe()
	if err != nil {
		return 0, err
	}
	cmd := &exec.Cmd{
		Path: p.Argv[0], Args: p.Argv, Env: envfile.Set(p.Env, envLifeline, "3"), Dir: p.Dir, Stdout: in, Stderr: in,
		ExtraFiles: []*os.File{p.Lifeline}, SysProcAttr: NewChildAttr(),
	}
	err = cmd.Start()
	_ = in.Close()
	if err != nil {
		_ = out.Close()
		return 0, err
	}
	drained := make(chan struct{})
	wg.Go(func() {
		defer close(drained)
		defer p.Recover("log reader")
		for lines := bufio.NewReaderSize(out, lineMax); ; {
			line, _ := lines.ReadSlice('\n') // With an error it returns a part of a long line, or the unterminated last one.
			if len(line) == 0 {
				return
			}
			p.OnLine(cmd.Process.Pid, strings.TrimSuffix(string(line), "\n"))
		}
	})
	wg.Go(func() {
		defer p.Recover("process watcher")
		p.reap(cmd, out, drained)
	})
	return cmd.Process.Pid, nil
}

// reap waits for a process and its last line, and reports how it ended. A descendant that still holds the pipe does not
// delay it for long.
func (p Command) reap(cmd *exec.Cmd, out *os.File, drained <-chan struct{}) {
	_ = cmd.Wait()
	select {
	case <-drained:
	case <-time.After(2 * time.Second):
	}
	_ = out.Close()
	<-drained
	code, status := CodeExited, cmd.ProcessState.ExitCode()
	if ws, ok := cmd.ProcessState.Sys().(syscall.WaitStatus); ok && ws.Signaled() {
		code, status = CodeKilled, int(ws.Signal())
		if ws.CoreDump() {
			code = CodeDumped
		}
	}
	p.OnExit(cmd.Process.Pid, code, status)
}

// WatchLifeline kills this process when the pipe of Command.Lifeline breaks, which is when the supervisor is gone for
// whatever reason. It does nothing in an etcd that was started by hand.
func WatchLifeline() {
	fd, err := strconv.Atoi(os.Getenv(envLifeline))
	if err != nil || fd < 3 {
		return
	}
	_ = os.Unsetenv(envLifeline)
	syscall.CloseOnExec(fd)
	pipe := os.NewFile(uintptr(fd), "lifeline")
	// The goroutine belongs to the process: both end together.
	go func() {
		defer func() { _ = recover() }()
		_, _ = pipe.Read(make([]byte, 1))
		_ = syscall.Kill(os.Getpid(), syscall.SIGKILL)
	}()
}

// signalNames are the names that ssh and systemd use, without SIG.
var signalNames = map[syscall.Signal]string{
	syscall.SIGABRT: "ABRT", syscall.SIGALRM: "ALRM", syscall.SIGBUS: "BUS", syscall.SIGCONT: "CONT",
	syscall.SIGFPE: "FPE", syscall.SIGHUP: "HUP", syscall.SIGILL: "ILL", syscall.SIGINT: "INT",
	syscall.SIGKILL: "KILL", syscall.SIGPIPE: "PIPE", syscall.SIGQUIT: "QUIT", syscall.SIGSEGV: "SEGV",
	syscall.SIGSTOP: "STOP", syscall.SIGTERM: "TERM", syscall.SIGTRAP: "TRAP", syscall.SIGUSR1: "USR1",
	syscall.SIGUSR2: "USR2",
}

// FormatSignal returns the name of a signal without SIG, or else its number.
func FormatSignal(s syscall.Signal) string {
	if name, ok := signalNames[s]; ok {
		return name
	}
	return fmt.Sprint(int(s))
}

// ParseSignal returns the signal with a name without SIG.
func ParseSignal(name string) (syscall.Signal, bool) {
	for s, n := range signalNames {
		if n == name {
			return s, true
		}
	}
	return 0, false
}
