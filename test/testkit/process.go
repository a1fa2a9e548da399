package testkit

import (
	"os/exec"
	"strings"
	"sync"
	"testing"
)

// Process is a server, such as etcd, that runs until the test ends. The caller builds the command, because each test
// configures etcd in the way that it tests: by flags, by an env file or as another user.
type Process struct {
	Cmd *exec.Cmd
	// Exited is closed once the output is complete and Cmd.ProcessState is set.
	Exited <-chan struct{}

	output lockedBuffer
}

// StartProcess starts the command and records its stdout and stderr.
func StartProcess(t testing.TB, cmd *exec.Cmd) *Process {
	t.Helper()
	exited := make(chan struct{})
	p := &Process{Cmd: cmd, Exited: exited}
	cmd.Stdout, cmd.Stderr = &p.output, &p.output
	Must(t, cmd.Start())
	go func() {
		defer close(exited)
		_ = cmd.Wait() // A server usually ends by a signal, and ProcessState has the status.
	}()
	t.Cleanup(p.Kill)
	return p
}

// Kill sends SIGKILL and waits for the exit. It does nothing to a process that has exited.
func (p *Process) Kill() {
	_ = p.Cmd.Process.Kill()
	<-p.Exited
}

// Output returns what the process has written so far.
func (p *Process) Output() string {
	p.output.mu.Lock()
	defer p.output.mu.Unlock()
	return p.output.text.String()
}

type lockedBuffer struct {
	mu   sync.Mutex
	text strings.Builder
}

func (b *lockedBuffer) Write(data []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.text.Write(data)
	return len(data), nil
}
