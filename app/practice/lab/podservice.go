package lab

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/novatui/novatui/app/practice/lab/internal/journal"
)

// etcdPod is the name of etcd's component and container.
const etcdPod = "etcd"

// podService is etcd in a static pod.
type podService struct{ *node }

// manifestPath is where the manifest lies while etcd is to run; movedManifest is where an
// operator moves it to stop etcd.
func (n *node) manifestPath() string  { return filepath.Join(n.manifestDir(), "etcd.yaml") }
func (n *node) movedManifest() string { return n.path("root/etcd.yaml") }

// newest is etcd's last container, nil: there is none. The runtime's lock is held.
func (s podService) newest() *container {
	var last *container
	for _, p := range s.runtime.pods {
		for _, c := range p.Containers {
			if c.Spec.Name == etcdPod && (last == nil || c.Started.After(last.Started)) {
				last = c
			}
		}
	}
	return last
}

// start makes the runtime forget what has ended, so that the next start does not wait, and
// puts the manifest back where an operator had moved it away.
func (s podService) start() {
	s.runtime.do(func() {
		for _, p := range s.runtime.pods {
			for _, c := range slices.Clone(p.Containers) {
				if c.Spec.Name == etcdPod && !c.Runs() {
					p.drop(c)
				}
			}
		}
	})
	_ = os.Rename(s.movedManifest(), s.manifestPath()) // it may lie there already
}

// stop also waits until the kubelet has seen that the manifest is gone: until then it starts
// a container that has just ended once more.
func (s podService) stop(ctx context.Context) error {
	if err := os.Rename(s.manifestPath(), s.movedManifest()); err != nil && !os.IsNotExist(err) {
		return fmt.Errorf("moving the manifest away: %w", err)
	}
	return s.until(ctx, func() bool {
		return !slices.ContainsFunc(s.runtime.pods, func(p *sandbox) bool {
			return p.Ready && slices.ContainsFunc(p.Manifest.Spec.Containers, func(c containerSpec) bool { return c.Name == etcdPod })
		})
	})
}

func (s podService) state() (st serviceState) {
	s.runtime.look(func() { st = s.now() })
	return st
}

// now is the state; the runtime's lock is held.
func (s podService) now() serviceState {
	c := s.newest()
	if c == nil {
		return serviceState{}
	}
	if c.Runs() {
		return serviceState{Ready: c.Ready, PID: c.PID}
	}
	return serviceState{Ended: !c.Asked, Crashes: c.Attempt + 1, Result: fmt.Sprintf("%s, exit status %d", c.Reason(), c.Exit)}
}

func (s podService) wait(ctx context.Context, cond func(serviceState) bool) error {
	return s.until(ctx, func() bool { return cond(s.now()) })
}

// until waits for a condition, which is asked with the runtime's lock held.
func (s podService) until(ctx context.Context, cond func() bool) error {
	for {
		var met bool
		var st serviceState
		changed := s.runtime.look(func() { met, st = cond(), s.now() })
		if met {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return fmt.Errorf("the etcd pod is %+v: %w", st, ctx.Err())
		}
	}
}

func (s podService) signal(sig syscall.Signal) {
	s.runtime.look(func() {
		if c := s.newest(); c != nil && c.Runs() {
			_ = syscall.Kill(c.PID, sig)
		}
	})
}

// killLoopCrashes is how often etcd has to crash until its next start is some seconds away.
const killLoopCrashes = 3

// killLoop goes on after it has returned: a kubelet never gives up.
func (s podService) killLoop(ctx context.Context) error {
	s.runtime.do(func() { s.runtime.killer = true })
	s.signal(syscall.SIGKILL)
	return s.wait(ctx, func(st serviceState) bool { return st.Ended && st.Crashes >= killLoopCrashes })
}

func (s podService) endKilling() { s.runtime.do(func() { s.runtime.killer = false }) }

func (s podService) said() *journal.Journal { return s.runtime.written }

func (s podService) status() UnitStatus {
	u := UnitStatus{Load: "static-pod", Active: "inactive", Sub: "no container"}
	if _, err := os.Stat(s.manifestPath()); err != nil {
		u.Load = "no manifest"
	}
	s.runtime.look(func() {
		c := s.newest()
		if c == nil {
			return
		}
		u.Restarts, u.Active, u.Sub = c.Attempt, "active", "running"
		if c.Runs() {
			u.PID = c.PID
			return
		}
		u.Active, u.Sub, u.Result = "inactive", "exited", fmt.Sprint(c.Exit)
	})
	return u
}
