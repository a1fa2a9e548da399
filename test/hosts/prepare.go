//go:build e2e && linux

package hosts

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"
)

// ErrImpossible says that this machine cannot run the hosts; the text says why.
var ErrImpossible = errors.New("the end-to-end tests cannot run here")

// lockFile, followed by the number of a place, keeps two processes with hosts apart.
const lockFile = "/run/lock/novatui-e2e.lock"

// packages by the program that is looked for.
var packages = map[string]string{
	"systemd-nspawn": "systemd-container", "debootstrap": "debootstrap", "ip": "iproute2",
	"ssh": "openssh-client", "nsenter": "util-linux", "mkfs.ext4": "e2fsprogs", "mount": "mount",
}

// Kit is what hosts are made of: the cached root file system and binaries.
type Kit struct {
	cache  string
	places []place    // where this process may run hosts
	locks  []*os.File // keep other processes out of them

	mu     sync.Mutex
	making map[string]*sync.Mutex // by the folder that is made
	warm   sync.WaitGroup

	operators [allPlaces]atomic.Pointer[operators] // of the places that run OpenShift
}

// Prepare is PrepareExtra for exactly Places places.
func Prepare(ctx context.Context) (*Kit, error) {
	return prepare(ctx, func(k *Kit) error { return k.takePlaces(Places, Places) })
}

// PrepareExtra checks that the machine can run hosts, installs the packages it lacks, takes up to n places and cleans
// up what an earlier run left there. Kit.Places returns those that were free, and Close gives them back. Errors that
// match ErrImpossible are one line for the person who started the tests.
func PrepareExtra(ctx context.Context, n int) (*Kit, error) {
	return prepare(ctx, func(k *Kit) error { return k.takePlaces(1, n) })
}

// takePlaces locks them one by one, so that several processes can have hosts at once.
func (k *Kit) takePlaces(least, most int) error {
	for p := place(0); p < allPlaces && len(k.places) < most; p++ {
		if lock, err := tryLock(lockFile + "." + p.String()); err == nil {
			k.places, k.locks = append(k.places, p), append(k.locks, lock)
		}
	}
	if len(k.places) < least {
		return errors.Join(fmt.Errorf("%w: other hosts run in too many places (%s.*)", ErrImpossible, lockFile), k.Close())
	}
	return nil
}

func prepare(ctx context.Context, takePlaces func(*Kit) error) (*Kit, error) {
	k, err := cacheOnly()
	if err != nil {
		return nil, err
	}
	if err := install(ctx); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(filepath.Dir(lockFile), 0o755); err != nil {
		return nil, err
	}
	if err := takePlaces(k); err != nil {
		return nil, err
	}
	if err := sweep(k.places); err != nil {
		return nil, errors.Join(fmt.Errorf("cleaning up after an earlier run: %w", err), k.Close())
	}
	return k, nil
}

// Places returns the values of Options.Place that this process may use.
func (k *Kit) Places() []int {
	var places []int
	for _, p := range k.places {
		places = append(places, int(p))
	}
	return places
}

// Close takes down whatever hosts are left and gives the machine's place back.
// The end of the context of Warm must be before it.
func (k *Kit) Close() error {
	k.warm.Wait()
	for _, p := range k.places {
		k.dismiss(p)
	}
	err := sweep(k.places)
	for _, lock := range k.locks {
		err = errors.Join(err, lock.Close())
	}
	return err
}

// Warm makes what the cache lacks of versions of etcd, and then of the kubelet, beside the
// tests, which mostly wait: whoever needs one before it is there makes it, or waits for it.
func (k *Kit) Warm(ctx context.Context, versions ...string) {
	k.warm.Go(func() { // ends with ctx; Close waits for it
		for _, v := range versions {
			// Who needs it meets the error again, and reports it.
			_, _ = k.etcd(ctx, v)
		}
		_, _ = k.kubelet(ctx, newestKubernetes)
	})
}

// one gives the lock of a folder that is made.
func (k *Kit) one(dir string) *sync.Mutex {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.making[dir] == nil {
		k.making[dir] = &sync.Mutex{}
	}
	return k.making[dir]
}

// tryLock locks a file until the last process that has it open closes it.
func tryLock(path string) (*os.File, error) {
	lock, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}
	if err := unix.Flock(int(lock.Fd()), unix.LOCK_EX|unix.LOCK_NB); err != nil {
		return nil, errors.Join(fmt.Errorf("locking %s: %w", path, err), lock.Close())
	}
	return lock, nil
}

// lockWhenFree repeats tryLock until ctx ends.
func lockWhenFree(ctx context.Context, path string) (lock *os.File, err error) {
	err = until(ctx, func() error {
		lock, err = tryLock(path)
		return err
	})
	return lock, err
}

// possible says why hosts cannot run on this machine.
func possible() error {
	if os.Geteuid() != 0 {
		return fmt.Errorf("%w: they boot machines and need root", ErrImpossible)
	}
	if _, err := os.Stat("/etc/debian_version"); err != nil {
		return fmt.Errorf("%w: they need Debian (no /etc/debian_version)", ErrImpossible)
	}
	if _, err := exec.LookPath("apt-get"); err != nil {
		return fmt.Errorf("%w: there is no apt-get", ErrImpossible)
	}
	known, err := os.ReadFile("/proc/filesystems")
	if err != nil || !bytes.Contains(known, []byte("\toverlay\n")) {
		if exec.Command("modprobe", "overlay").Run() != nil {
			return fmt.Errorf("%w: the kernel has no overlayfs", ErrImpossible)
		}
	}
	if len(hierarchies()) == 0 {
		return fmt.Errorf("%w: no cgroup version 2 hierarchy is mounted in /sys/fs/cgroup", ErrImpossible)
	}
	if out, err := exec.Command("unshare", "--net", "--mount", "--pid", "--fork", "true").CombinedOutput(); err != nil {
		return fmt.Errorf("%w: no namespaces: %s", ErrImpossible, bytes.TrimSpace(out))
	}
	return nil
}

// install installs the Debian packages whose programs are not there.
func install(ctx context.Context) error {
	var missing []string
	for program, name := range packages {
		if _, err := exec.LookPath(program); err != nil {
			if _, err := os.Stat(filepath.Join("/usr/sbin", program)); err != nil {
				missing = append(missing, name)
			}
		}
	}
	if len(missing) == 0 {
		return nil
	}
	apt := func(args ...string) error {
		c := exec.CommandContext(ctx, "apt-get", args...)
		c.Env = append(os.Environ(), "DEBIAN_FRONTEND=noninteractive")
		return quiet(c)
	}
	names := append([]string{"install", "-q", "-y", "--no-install-recommends"}, missing...)
	if apt(names...) == nil {
		return nil
	}
	// The lists may be old, or absent on a fresh machine.
	if err := errors.Join(apt("update", "-q"), apt(names...)); err != nil {
		return fmt.Errorf("%w: installing %s: %w", ErrImpossible, strings.Join(missing, " "), err)
	}
	return nil
}

// quiet runs a command and gives its output only in the error.
func quiet(c *exec.Cmd) error {
	var out bytes.Buffer
	c.Stdout, c.Stderr = &out, &out
	c.WaitDelay = 5 * time.Second
	if err := c.Run(); err != nil {
		b := out.Bytes()
		return fmt.Errorf("%s: %w: %s", strings.Join(c.Args, " "), err, bytes.TrimSpace(b[max(0, len(b)-2000):]))
	}
	return nil
}

// run runs a command of this machine, quietly.
func run(ctx context.Context, argv ...string) error {
	return quiet(exec.CommandContext(ctx, argv[0], argv[1:]...))
}
