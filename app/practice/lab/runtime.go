package lab

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"syscall"
	"time"

	"github.com/novatui/novatui/app/practice/lab/internal/envfile"
	"github.com/novatui/novatui/app/practice/lab/internal/journal"
	"github.com/novatui/novatui/app/practice/lab/internal/proc"
)

// containerRuntime is the container runtime of a node: what crictl and the kubelet speak to. Its
// containers are processes without walls: they share the machine, and see the node's files
// by their whole paths, as units do (layout.go).
type containerRuntime struct {
	lab      string // the lab's folder
	root     string
	lifeline *os.File
	// written gets what etcd writes. It dies at its first line while killer is set.
	written *journal.Journal
	onReady func() // is told that etcd came up

	mu      sync.Mutex
	changed chan struct{} // closed at every change
	pods    []*sandbox    // the oldest first
	views   []string      // of the image's layers, which ctr has made
	killer  bool
	closed  bool
	wg      sync.WaitGroup
}

// sandbox is a pod as the runtime knows it.
type sandbox struct {
	ID         string
	Manifest   podManifest
	Ready      bool
	Created    time.Time
	Containers []*container // the oldest first
}

// container is one that runs or has run.
type container struct {
	ID      string
	Spec    containerSpec
	Attempt int
	Log     string // the file that holds what it writes
	Started time.Time
	// Ended is zero while it runs; Exit is its status, above 128 that of a signal.
	Ended time.Time
	Exit  int
	PID   int
	Ready bool
	Asked bool // to end
}

// drop forgets a container.
func (s *sandbox) drop(c *container) {
	s.Containers = slices.DeleteFunc(s.Containers, func(one *container) bool { return one == c })
}

// Runs reports whether its process is there.
func (c *container) Runs() bool { return c.Ended.IsZero() }

// State is the runtime's word for it.
func (c *container) State() string {
	if c.Runs() {
		return "CONTAINER_RUNNING"
	}
	return "CONTAINER_EXITED"
}

// Reason is the runtime's word for how it ended.
func (c *container) Reason() string {
	switch {
	case c.Runs():
		return ""
	case c.Exit == 0:
		return "Completed"
	}
	return "Error"
}

func newRuntime(lab, root string, lifeline *os.File, written *journal.Journal, onReady func()) *containerRuntime {
	return &containerRuntime{lab: lab, root: root, lifeline: lifeline, written: written, onReady: onReady, changed: make(chan struct{})}
}

// do runs f under the lock and wakes everybody who waits.
func (r *containerRuntime) do(f func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	f()
	close(r.changed)
	r.changed = make(chan struct{})
}

// look runs f under the lock, and gives a channel that is closed at the next change.
func (r *containerRuntime) look(f func()) <-chan struct{} {
	r.mu.Lock()
	defer r.mu.Unlock()
	f()
	return r.changed
}

// imagePath is where the runtime keeps the programs of the one image that there is, unpacked, and
// imageLayer the only layer of that image.
const (
	imageLayer = "var/lib/containerd/io.containerd.snapshotter.v1.overlayfs/snapshots/1/fs"
	imagePath  = imageLayer + "/usr/local/bin"
)

// logDir is the folder of a pod's logs, podDir that of the kubelet's own notes.
func (r *containerRuntime) logDir(m podManifest) string {
	return filepath.Join(r.root, "var/log/pods", m.Metadata.Namespace+"_"+m.Metadata.Name+"_"+m.uid)
}

func (r *containerRuntime) podDir(m podManifest) string {
	return filepath.Join(r.root, "var/lib/kubelet/pods", m.uid)
}

// run starts a container in a pod; the lock is held.
func (r *containerRuntime) run(s *sandbox, spec containerSpec, attempt int) error {
	if r.closed {
		return errors.New("the container runtime is shutting down")
	}
	argv := slices.Concat(spec.Command, spec.Args)
	if len(argv) == 0 {
		return fmt.Errorf("container %s has no command", spec.Name)
	}
	argv[0] = filepath.Join(r.root, imagePath, filepath.Base(argv[0]))
	c := &container{
		ID: randomHex(32), Spec: spec, Attempt: attempt, Started: time.Now(),
		Log: filepath.Join(r.logDir(s.Manifest), spec.Name, fmt.Sprintf("%d.log", attempt)),
	}
	if err := os.MkdirAll(filepath.Dir(c.Log), 0o755); err != nil {
		return err
	}
	log, err := os.OpenFile(c.Log, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	if err != nil {
		return err
	}
	env := []string{"PATH=/usr/local/bin", envLab + "=" + r.lab}
	for _, e := range spec.Env {
		env = envfile.Set(env, e.Name, e.Value)
	}
	c.PID, err = proc.Command{
		Argv: argv, Env: env, Dir: r.root, Lifeline: r.lifeline, Recover: r.recovered,
		OnLine: func(pid int, text string) {
			fmt.Fprintf(log, "%s stderr F %s\n", time.Now().UTC().Format(time.RFC3339Nano), text)
			if spec.Name != etcdPod {
				return
			}
			r.written.Add(journal.Entry{Priority: prioInfo, Identifier: spec.Name, PID: pid, Message: text})
			r.look(func() {
				if r.killer {
					_ = syscall.Kill(pid, syscall.SIGKILL)
				}
			})
		},
		OnExit: func(pid, code, status int) {
			_ = log.Close()
			if code != proc.CodeExited {
				status += 128
			}
			r.do(func() {
				c.Ended, c.Exit, c.Ready = time.Now(), status, false
				_ = os.RemoveAll(r.procDir(pid))
			})
		},
	}.Start(&r.wg)
	if err != nil {
		_ = log.Close()
		return fmt.Errorf("starting container %s: %w", spec.Name, err)
	}
	s.Containers = append(s.Containers, c)
	r.wg.Go(func() { // until it is ready, or has ended
		defer r.recovered("readiness probe")
		r.awaitReady(c, spec.readyURL())
	})
	if spec.Name == etcdPod {
		return nil
	}
	// The nodes see each other's processes. processes.sh takes one for a static pod only on the node that has its cgroup.
	return writeNodeFile(filepath.Join(r.procDir(c.PID), "cgroup"), "0::/kubepods/burstable/pod"+s.Manifest.uid+"/"+c.ID+"\n")
}

func (r *containerRuntime) procDir(pid int) string {
	return filepath.Join(r.root, "proc", strconv.Itoa(pid))
}

// listControlPlane returns the containers other than etcd's; the lock is held.
func (r *containerRuntime) listControlPlane() []*container {
	var all []*container
	for _, s := range r.pods {
		all = append(all, s.Containers...)
	}
	return slices.DeleteFunc(all, func(c *container) bool { return c.Spec.Name == etcdPod })
}

// killControlPlane kills the containers other than etcd's, and waits until they have exited.
func (r *containerRuntime) killControlPlane(ctx context.Context) error {
	for {
		running := false
		changed := r.look(func() {
			for _, c := range r.listControlPlane() {
				if c.Runs() {
					running = true
					_ = syscall.Kill(c.PID, syscall.SIGKILL)
				}
			}
		})
		if !running {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// checkCrashLoop returns an error, with the end of its log, if a container other than etcd's keeps exiting.
func (r *containerRuntime) checkCrashLoop() (err error) {
	const maxQuoted = 600
	r.look(func() {
		for _, c := range r.listControlPlane() {
			if !c.Runs() && c.Attempt+1 >= killLoopCrashes {
				log, _ := os.ReadFile(c.Log) // The error stands without it.
				err = fmt.Errorf("%s keeps exiting with status %d: %s", c.Spec.Name, c.Exit, log[max(0, len(log)-maxQuoted):])
			}
		}
	})
	return err
}

// readyEvery is how often a container is asked whether it is ready; a kubelet asks every
// second.
const readyEvery = 100 * time.Millisecond

// awaitReady asks a container until it says that it is ready.
func (r *containerRuntime) awaitReady(c *container, url string) {
	client := http.Client{Timeout: healthTime}
	defer client.CloseIdleConnections()
	for {
		runs := false
		changed := r.look(func() { runs = c.Runs() })
		if !runs {
			return
		}
		ready := url == ""
		if !ready {
			ready = answersOK(&client, url)
		}
		if ready {
			r.do(func() {
				c.Ready = c.Runs()
				if c.Ready && c.Spec.Name == etcdPod {
					r.onReady()
				}
			})
			return
		}
		select {
		case <-changed:
		case <-time.After(readyEvery):
		}
	}
}

func answersOK(client *http.Client, url string) bool {
	r, err := http.NewRequestWithContext(context.Background(), http.MethodGet, url, nil)
	if err != nil {
		return false
	}
	answer, err := client.Do(r)
	if err != nil {
		return false
	}
	_ = answer.Body.Close()
	return answer.StatusCode == http.StatusOK
}

// stop asks a container to end, and kills it after the grace; the lock is held. It does
// not wait. A suspended process does not follow before it is killed, as with runc.
func (r *containerRuntime) stop(c *container, grace time.Duration) {
	if !c.Runs() {
		return
	}
	c.Asked = true
	_ = syscall.Kill(c.PID, syscall.SIGTERM)
	time.AfterFunc(grace, func() {
		r.look(func() {
			if c.Runs() {
				_ = syscall.Kill(c.PID, syscall.SIGKILL)
			}
		})
	})
}

// forget removes a pod and what is in it; the lock is held. Nothing of it may run.
func (r *containerRuntime) forget(s *sandbox) {
	r.pods = slices.DeleteFunc(r.pods, func(p *sandbox) bool { return p == s })
}

// find gives the container, or the pod, whose id begins with a word; the lock is held.
func (r *containerRuntime) find(id string) (s *sandbox, c *container) {
	begins := func(whole string) bool { return id != "" && len(id) <= len(whole) && whole[:len(id)] == id }
	for _, s := range r.pods {
		if begins(s.ID) {
			return s, nil
		}
		for _, c := range s.Containers {
			if begins(c.ID) {
				return s, c
			}
		}
	}
	return nil, nil
}

// close kills everything and waits until it is gone.
func (r *containerRuntime) close() {
	r.look(func() {
		r.closed = true
		for _, s := range r.pods {
			for _, c := range s.Containers {
				if c.Runs() {
					_ = syscall.Kill(c.PID, syscall.SIGKILL)
				}
			}
		}
	})
	r.wg.Wait()
}

func (r *containerRuntime) recovered(what string) {
	if p := recover(); p != nil {
		r.written.Add(journal.Entry{Priority: prioErr, Identifier: "novatui-lab", Message: fmt.Sprintf("panic in %s: %v", what, p)})
	}
}
