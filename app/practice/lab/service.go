package lab

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"

	"github.com/novatui/novatui/app/practice/lab/internal/journal"
	"github.com/novatui/novatui/app/practice/lab/internal/unitfile"
)

// service is what runs etcd on a node: a unit of systemd, or a static pod of the kubelet
// (podservice.go). It is driven here as an operator or a fault would; what a repair does
// reaches it through the node's own tools.
type service interface {
	// start has etcd started, whatever became of it before. It does not wait.
	start()
	// stop returns when etcd is down and nothing starts it again.
	stop(ctx context.Context) error
	state() serviceState
	// wait waits until the service is in a state that cond accepts.
	wait(ctx context.Context, cond func(serviceState) bool) error
	// signal reaches etcd itself.
	signal(sig syscall.Signal)
	// killLoop kills etcd at the first line of every start, until there is no next start
	// for a while. endKilling ends that: somebody does something about it.
	killLoop(ctx context.Context) error
	endKilling()
	// said is what etcd has written.
	said() *journal.Journal
	status() UnitStatus
}

// serviceState is what a service does at one moment.
type serviceState struct {
	Ready bool // etcd runs and serves
	// Ended: etcd has ended by itself. It may be about to be started again.
	Ended   bool
	Result  string // of that end
	Crashes int    // so far, where the service counts them
	PID     int    // 0: no process
}

// unitService is a unit of systemd.
type unitService struct{ *unit }

func (s unitService) start() {
	s.do(func(m *machine) {
		m.ResetFailed() // what happened before does not count against the start limit
		m.Start(newJob())
	})
}

func (s unitService) stop(ctx context.Context) error {
	result, err := s.runJob(ctx, (*machine).Stop)
	if err == nil && result != jobDone {
		err = errors.New("the stop was " + result)
	}
	return err
}

func serviceStateOf(st unitState) serviceState {
	return serviceState{
		Ready: st.Sub == subRunning, Ended: st.Sub == subAutoRestart || st.Sub == subFailed,
		Result: st.Result, PID: st.MainPID,
	}
}

func (s unitService) state() serviceState {
	st, _ := s.unit.state()
	return serviceStateOf(st)
}

func (s unitService) wait(ctx context.Context, cond func(serviceState) bool) error {
	return s.unit.wait(ctx, func(st unitState) bool { return cond(serviceStateOf(st)) })
}

func (s unitService) signal(sig syscall.Signal) {
	s.do(func(m *machine) { m.fx.kill(m.st.MainPID, sig) })
}

func (s unitService) said() *journal.Journal { return s.journal }

func (s unitService) status() UnitStatus {
	st, c := s.unit.state()
	return UnitStatus{
		Load: c.Load, Active: st.Active(), Sub: st.Sub, Result: st.Result,
		UnitFile: unitfile.ReadState(s.root, s.name), PID: st.MainPID, Restarts: st.Restarts,
	}
}

// killLoopDropIn makes systemd restart etcd at once (which is systemd's own
// default), so that its start limit of 5 in 10 s is hit within seconds. With the
// unit's 2 s it never would be.
const killLoopDropIn = "[Service]\nRestartSec=100ms\n"

func (u *unit) killLoopPath() string {
	return filepath.Join(u.root, "run/systemd/system", u.name+".d", "50-kill-loop.conf")
}

func (s unitService) killLoop(ctx context.Context) error {
	if err := os.MkdirAll(filepath.Dir(s.killLoopPath()), 0o755); err != nil {
		return fmt.Errorf("writing a drop-in: %w", err)
	}
	if err := os.WriteFile(s.killLoopPath(), []byte(killLoopDropIn), 0o644); err != nil {
		return fmt.Errorf("writing a drop-in: %w", err)
	}
	if err := s.reload(); err != nil {
		return err
	}
	s.do(func(m *machine) {
		s.killer = true
		m.fx.kill(m.st.MainPID, syscall.SIGKILL)
		m.fx.kill(m.st.MainPID, syscall.SIGCONT)
		if m.st.Sub == subDead || m.st.Sub == subFailed {
			m.ResetFailed()
			m.Start(newJob())
		}
	})
	if err := s.unit.wait(ctx, func(st unitState) bool { return st.Sub == subFailed }); err != nil {
		return err
	}
	s.endKilling()
	return nil
}

// endKilling ends kill-loop and takes its drop-in away.
func (u *unit) endKilling() {
	u.mu.Lock()
	u.killer = false
	u.mu.Unlock()
	if err := os.Remove(u.killLoopPath()); err != nil {
		return // there was none
	}
	_ = os.Remove(filepath.Dir(u.killLoopPath()))
	_ = u.reload() // the unit file itself was read before
}
