package sshd

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"time"

	"golang.org/x/crypto/ssh"

	"github.com/novatui/novatui/app/practice/lab/internal/envfile"
	"github.com/novatui/novatui/app/practice/lab/internal/proc"
)

// Bounds of a session.
const (
	sessionMaxEnv   = 64
	sessionMaxProcs = 200 // a node, running at once
	ptyDrain        = 500 * time.Millisecond
)

// errTooMany means that a node runs as many commands as it may.
var errTooMany = errors.New("too many processes on this node")

// session is one session channel. Its requests are handled by one goroutine.
type session struct {
	server *Server
	conn   *connection
	ch     ssh.Channel
	env    []string
	term   *terminal

	pid     int
	replied chan struct{} // closed once the request to start it has its answer
	close   func()        // takes the process's terminal or pipes away
}

func (c *connection) serveSession(nc ssh.NewChannel) {
	ch, requests, err := nc.Accept()
	if err != nil {
		return
	}
	defer ch.Close()
	c.server.used.Store(time.Now().Unix())
	s := &session{server: c.server, conn: c, ch: ch, replied: make(chan struct{})}
	markReplied := sync.OnceFunc(func() { close(s.replied) })
	defer markReplied()
	for r := range requests {
		ok := s.handleRequest(r)
		if r.WantReply {
			_ = r.Reply(ok, nil)
		}
		if s.pid != 0 {
			markReplied()
		}
	}
	// The channel is closed. Like sshd: a terminal is hung up, which sends
	// SIGHUP to its foreground process group; a command without one loses its
	// pipes and may go on.
	if s.close != nil {
		s.close()
	}
}

func (s *session) handleRequest(r *ssh.Request) bool {
	switch r.Type {
	case "env":
		var v struct{ Name, Value string }
		return ssh.Unmarshal(r.Payload, &v) == nil && s.acceptEnv(v.Name, v.Value)
	case "pty-req":
		return s.requestPTY(r.Payload)
	case "window-change":
		var v struct{ Columns, Rows, Width, Height uint32 }
		if ssh.Unmarshal(r.Payload, &v) != nil || s.term == nil {
			return false
		}
		s.term.size = makeWinsize(v.Columns, v.Rows, v.Width, v.Height)
		return s.term.master == nil || setWinsize(s.term.master, s.term.size) == nil
	case "signal":
		var v struct{ Name string }
		sig, known := syscall.Signal(0), false
		if ssh.Unmarshal(r.Payload, &v) == nil {
			sig, known = proc.ParseSignal(v.Name)
		}
		return known && s.pid > 0 && syscall.Kill(-s.pid, sig) == nil
	case "shell":
		return s.startCommand(nil)
	case "exec":
		var v struct{ Line string }
		return ssh.Unmarshal(r.Payload, &v) == nil && s.startCommand([]string{"/bin/sh", "-c", v.Line})
	}
	return false // subsystems (sftp), agents and X11 are not there
}

// acceptEnv sets a variable if Debian's sshd would: AcceptEnv LANG LC_*.
func (s *session) acceptEnv(name, value string) bool {
	if s.pid != 0 || len(s.env) >= sessionMaxEnv || len(value) > 4096 || strings.ContainsRune(value, 0) ||
		name != "LANG" && !strings.HasPrefix(name, "LC_") || !envfile.IsName(name) {
		return false
	}
	s.env = envfile.Set(s.env, name, value)
	return true
}

// startCommand runs a command line, or the shell when argv is nil.
func (s *session) startCommand(argv []string) bool {
	if s.pid != 0 {
		return false
	}
	if argv == nil {
		argv = []string{findShell()}
	}
	cmd := &exec.Cmd{Path: argv[0], Args: argv, Env: s.buildEnv(), Dir: s.server.node.Home, SysProcAttr: proc.NewChildAttr()}
	var err error
	if s.term != nil {
		err = s.startPTY(cmd)
	} else {
		err = s.startPipes(cmd)
	}
	if err != nil {
		s.server.node.Logf("%s: starting a session: %v", s.server.node.Name, err)
		return false
	}
	s.pid = cmd.Process.Pid
	return true
}

// findShell returns bash where there is one. It is not started as a login shell: /etc/profile of this machine would put
// its own PATH before the node's.
func findShell() string {
	if _, err := os.Stat("/bin/bash"); err == nil {
		return "/bin/bash"
	}
	return "/bin/sh"
}

func (s *session) buildEnv() []string {
	n := s.server.node
	env := append([]string{
		"HOME=" + n.Home, "USER=" + n.User, "LOGNAME=" + n.User, "SHELL=" + findShell(), "ENV=" + n.Home + "/.bashrc",
		"PATH=" + n.BinDir + ":" + cmp.Or(os.Getenv("PATH"), n.DefaultPath),
		"SSH_CONNECTION=" + formatAddresses(s.conn.conn),
	}, n.Env...)
	if tz, ok := os.LookupEnv("TZ"); ok {
		env = append(env, "TZ="+tz)
	}
	if s.term != nil {
		env = append(env, "TERM="+s.term.name)
	}
	return append(env, s.env...)
}

// formatAddresses returns SSH_CONNECTION: address and port of client and server.
func formatAddresses(c ssh.ConnMetadata) string {
	blank := func(a fmt.Stringer) string {
		s := a.String()
		if i := strings.LastIndexByte(s, ':'); i > 0 {
			return s[:i] + " " + s[i+1:]
		}
		return s
	}
	return blank(c.RemoteAddr()) + " " + blank(c.LocalAddr())
}

// startPipes runs cmd with three pipes, as sshd does without a terminal.
func (s *session) startPipes(cmd *exec.Cmd) error {
	var files [6]*os.File
	for i := 0; i < len(files); i += 2 {
		r, w, err := os.Pipe()
		if err != nil {
			closeAll(files[:])
			return fmt.Errorf("opening a pipe: %w", err)
		}
		files[i], files[i+1] = r, w //nolint:gosec // the length is even
	}
	stdin, stdout, stderr := files[1], files[2], files[4]
	cmd.Stdin, cmd.Stdout, cmd.Stderr = files[0], files[3], files[5]
	err := s.server.procs.start(cmd)
	closeAll([]*os.File{files[0], files[3], files[5]})
	if err != nil {
		closeAll([]*os.File{stdin, stdout, stderr})
		return err
	}
	s.close = sync.OnceFunc(func() { closeAll([]*os.File{stdin, stdout, stderr}) })
	s.startCopier(func() {
		_, _ = io.Copy(stdin, s.ch)
		_ = stdin.Close()
	})
	var drained sync.WaitGroup
	drained.Add(2)
	s.startCopier(func() {
		defer drained.Done()
		_, _ = io.Copy(s.ch, stdout)
	})
	s.startCopier(func() {
		defer drained.Done()
		_, _ = io.Copy(s.ch.Stderr(), stderr)
	})
	finish := s.close
	s.server.procs.reap(cmd, s.server, func() {
		// A descendant may hold the pipes: like sshd, the channel stays open
		// until they are closed, or until the client goes.
		drained.Wait()
		s.sendExit(cmd)
		finish()
	})
	return nil
}

func closeAll(files []*os.File) {
	for _, f := range files {
		if f != nil {
			_ = f.Close()
		}
	}
}

// startCopier runs one of the session's copiers, which ends with the channel or with the process.
func (s *session) startCopier(f func()) {
	s.server.procs.wg.Go(func() {
		defer s.server.logPanic("session")
		f()
	})
}

// sendExit sends the exit status and closes the channel. Like sshd, it first waits for the reply to the start request.
func (s *session) sendExit(cmd *exec.Cmd) {
	<-s.replied
	if ws, ok := cmd.ProcessState.Sys().(syscall.WaitStatus); ok && ws.Signaled() {
		_, _ = s.ch.SendRequest("exit-signal", false, ssh.Marshal(struct {
			Name    string
			Core    bool
			Message string
			Lang    string
		}{proc.FormatSignal(ws.Signal()), ws.CoreDump(), "", ""}))
	} else {
		_, _ = s.ch.SendRequest("exit-status", false, ssh.Marshal(struct{ Status uint32 }{uint32(cmd.ProcessState.ExitCode())})) //nolint:gosec // 0 to 255 without a signal
	}
	// Not before the status: ssh closes the channel at the end of the output, and
	// nothing reaches it after that.
	_ = s.ch.CloseWrite()
	_ = s.ch.Close()
}

// procSet holds the running commands of a node's sessions.
type procSet struct {
	mu     sync.Mutex
	pids   map[int]struct{}
	closed bool
	wg     sync.WaitGroup
}

// reopen lets commands be started again after killAll.
func (p *procSet) reopen() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.closed = false
}

// start starts a command unless there are too many or the server is closing.
func (p *procSet) start(cmd *exec.Cmd) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed || len(p.pids) >= sessionMaxProcs {
		return errTooMany
	}
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("starting %s: %w", cmd.Path, err)
	}
	p.pids[cmd.Process.Pid] = struct{}{}
	return nil
}

// reap waits for a command in the background, and then calls done.
func (p *procSet) reap(cmd *exec.Cmd, s *Server, done func()) {
	p.wg.Go(func() {
		defer s.logPanic("session")
		_ = cmd.Wait()
		p.mu.Lock()
		delete(p.pids, cmd.Process.Pid)
		p.mu.Unlock()
		done()
	})
}

// killAll kills the sessions' processes with their groups. What has left its
// group is found by its environment.
func (p *procSet) killAll() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.closed = true
	for pid := range p.pids {
		_ = syscall.Kill(-pid, syscall.SIGKILL)
	}
}
