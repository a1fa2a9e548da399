package ssh

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strconv"
	"sync"
	"syscall"

	xssh "golang.org/x/crypto/ssh"
)

// process is a local program as a session: the requests of RFC 4254 start it, send it a
// signal, and say how it ended.
type process struct {
	// argv is what runs a command line.
	argv  func(line string) []string
	alive func() // called when somebody asks for a sign of life
	cmd   *exec.Cmd
	once  sync.Once
	mu    sync.Mutex
	reqs  chan *xssh.Request // closed with the channel, or when the command has ended
	done  bool
	// ours and theirs are the two ends of standard input, output and error.
	ours, theirs [3]*os.File
}

func newProcess(argv func(line string) []string) *process {
	return &process{argv: argv, alive: func() {}, reqs: make(chan *xssh.Request, 1)}
}

func (p *process) prepare() error {
	for i := range 3 {
		r, w, err := os.Pipe()
		if err != nil {
			closeFiles(p.ours[:i]...)
			closeFiles(p.theirs[:i]...)
			return fmt.Errorf("creating a pipe: %w", err)
		}
		p.ours[i], p.theirs[i] = r, w
		if i == 0 {
			p.ours[i], p.theirs[i] = w, r
		}
	}
	return nil
}

func closeFiles(files ...*os.File) {
	for _, f := range files {
		_ = f.Close() // a pipe that nobody uses any more
	}
}

// SendRequest implements xssh.Channel.
func (p *process) SendRequest(kind string, _ bool, payload []byte) (bool, error) {
	switch kind {
	case "exec":
		var m struct{ Line string }
		if err := xssh.Unmarshal(payload, &m); err != nil || p.running() != nil {
			return false, errors.Join(errRefused, err)
		}
		return true, p.start(m.Line)
	case "signal":
		if cmd := p.running(); cmd != nil {
			_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGTERM) // It may have ended.
			return true, nil
		}
	case endOfWrite:
		closeFiles(p.ours[1])
		return true, nil
	}
	p.alive()
	return false, nil
}

func (p *process) start(line string) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.done {
		return errClosed
	}
	argv := p.argv(line)
	cmd := exec.Command(argv[0], argv[1:]...) //nolint:gosec // that is what a node is for
	cmd.Dir = "/"
	cmd.Stdin, cmd.Stdout, cmd.Stderr = p.theirs[0], p.theirs[1], p.theirs[2]
	// As with sshd: no terminal, and no signal that is meant for this program.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	err := cmd.Start()
	closeFiles(p.theirs[:]...)
	if err != nil {
		return fmt.Errorf("starting %s: %w", argv[0], err)
	}
	p.cmd = cmd
	go func() { // It lives as long as the command, which may go on without us.
		_ = cmd.Wait()                                // How it ended is in its state.
		status := uint32(cmd.ProcessState.ExitCode()) //nolint:gosec // at most 255
		kind, body := "exit-status", xssh.Marshal(struct{ Status uint32 }{status})
		if s, ok := cmd.ProcessState.Sys().(syscall.WaitStatus); ok && s.Signaled() {
			kind, body = "exit-signal", xssh.Marshal(struct {
				Signal     string
				CoreDumped bool
				Error      string
				Language   string
			}{Signal: signalName(int(s.Signal()))})
		}
		p.end(&xssh.Request{Type: kind, Payload: body})
	}()
	return nil
}

// running is the command, once it was started.
func (p *process) running() *exec.Cmd {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.cmd
}

// end says how the command ended, unless nobody listens any more.
func (p *process) end(how *xssh.Request) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.done {
		return
	}
	p.done = true
	if how != nil {
		p.reqs <- how // There is room for one.
	}
	close(p.reqs)
}

// signalName is a signal as RFC 4254 names it.
func signalName(number int) string {
	for name, n := range signals {
		if n == number {
			return name
		}
	}
	return strconv.Itoa(number)
}

func (p *process) Read(b []byte) (int, error)  { return p.ours[1].Read(b) }
func (p *process) Write(b []byte) (int, error) { return p.ours[0].Write(b) }
func (p *process) CloseWrite() error           { return p.ours[0].Close() }
func (p *process) Stderr() io.ReadWriter       { return p.ours[2] }

// Close implements xssh.Channel: the command loses its streams.
func (p *process) Close() error {
	p.end(nil)
	p.once.Do(func() {
		closeFiles(p.ours[:]...)
		if p.running() == nil {
			closeFiles(p.theirs[:]...)
		}
	})
	return nil
}
