package lab

import (
	"context"
	"fmt"
	"slices"
	"syscall"

	"github.com/novatui/novatui/app/practice/lab/control"
	"github.com/novatui/novatui/app/practice/lab/internal/proc"
	"github.com/novatui/novatui/app/practice/lab/internal/unitfile"
)

// A node without power: nothing of it runs, nothing of it writes a last line, and whoever
// calls its SSH port hears nothing at all, not even that it is closed. Its disk stays as it
// was, so that it comes back with the data of that moment.

// faultDeadNode takes the power from a node.
func faultDeadNode(ctx context.Context, s *supervisor, n *node) error {
	if n.sshd.IsOff() {
		return fmt.Errorf("%w: %s is already powered off", ErrBadNodes, n.Name)
	}
	for _, u := range n.units {
		u.cut()
	}
	if n.runtime != nil {
		n.runtime.close()
	}
	if err := n.sshd.PowerOff(ctx); err != nil {
		return fmt.Errorf("blocking the SSH port of %s: %w", n.Name, err)
	}
	// What an operator's session had left behind is in groups of its own.
	ofNode := proc.FindByEnv(control.EnvNode + "=" + n.Name)
	for _, pid := range proc.FindByEnv(envLab + "=" + s.Dir) {
		if slices.Contains(ofNode, pid) {
			_ = syscall.Kill(pid, syscall.SIGKILL)
		}
	}
	return nil
}

// powerOn gives the power back to nodes, to all that have none where none is named. What
// starts with the machine starts; whether etcd comes up is another question.
func (s *supervisor) powerOn(names []string) error {
	var nodes []*node
	for _, n := range s.nodes {
		if off := n.sshd.IsOff(); off && (len(names) == 0 || slices.Contains(names, n.Name)) {
			nodes = append(nodes, n)
		}
	}
	if len(nodes) == 0 || len(names) > len(nodes) {
		return fmt.Errorf("%w: only powered-off nodes can be powered on", ErrBadNodes)
	}
	for _, n := range nodes {
		s.logf("power on %s", n.Name)
		n.clearFaults()
		if n.runtime != nil {
			n.runtime.do(func() { n.runtime.closed = false })
		}
		if err := n.sshd.PowerOn(); err != nil {
			return fmt.Errorf("opening the SSH port of %s: %w", n.Name, err)
		}
		s.serveSSH(n)
		for _, u := range n.units {
			u.boot()
		}
	}
	return nil
}

// PowerOn switches nodes on again that the fault dead-node has switched off, with the data
// that they had; without names all of them. Errors match ErrBadNodes or ErrNotRunning.
func (l *Lab) PowerOn(ctx context.Context, nodes ...string) error {
	_, err := l.file.ask(ctx, control.Request{Op: control.OpPowerOn, Nodes: nodes})
	return err
}

// cut ends the unit as a power failure does: its process is gone, nobody has noticed, and
// nothing starts it before the machine does.
func (u *unit) cut() {
	u.do(func(m *machine) {
		u.killer = false
		u.stopTimer()
		u.kill(m.st.MainPID, syscall.SIGKILL)
		finish(&m.startJobs, jobCanceled)
		finish(&m.stopJobs, jobCanceled)
		*m = *newMachine(m.c, u)
	})
}

// boot starts the unit as the machine's start does: where it is enabled.
func (u *unit) boot() {
	if err := u.reload(); err != nil || unitfile.ReadState(u.root, u.name) != "enabled" {
		return
	}
	u.do(func(m *machine) { m.Start(newJob()) })
}
