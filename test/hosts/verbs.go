//go:build e2e && linux

package hosts

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
)

// PowerCut switches nodes off as a power failure does: nothing is told.
func (h *Hosts) PowerCut(names ...string) error {
	return h.on(names, (*node).off)
}

// Boot switches nodes on and waits for their sshd.
func (h *Hosts) Boot(ctx context.Context, names ...string) error {
	return h.on(names, func(n *node) error {
		return errors.Join(n.boot(), n.up(ctx))
	})
}

// Outage cuts the power of nodes whose etcd cannot start, switches them on again, and returns
// when it has ended there once more.
func (h *Hosts) Outage(ctx context.Context, names ...string) error {
	if err := errors.Join(h.PowerCut(names...), h.Boot(ctx, names...)); err != nil {
		return err
	}
	return h.on(names, func(n *node) error {
		ctx, cancel := context.WithTimeout(ctx, commandTime)
		defer cancel()
		return until(ctx, func() error {
			_, err := n.run(ctx, n.runs.died)
			return err
		})
	})
}

// askTime is how long asking a machine to reboot may take.
const askTime = 5 * time.Second

// Reboot has nodes reboot themselves and waits until sshd of the next boot
// greets. Nothing enters a node that is on its way down: systemd stops all its
// processes for a moment before it kills them; nsenter, which sees its child
// stopped, stops itself as well, for good, and then nobody reaps the child and
// the machine never ends.
func (h *Hosts) Reboot(ctx context.Context, names ...string) error {
	return h.on(names, func(n *node) error {
		before, err := n.leader()
		if err != nil {
			return err
		}
		// The command may be killed, or stopped, by what it asked for.
		asking, cancel := context.WithTimeout(ctx, askTime)
		_, asked := n.in(asking, "systemctl", "reboot")
		cancel()
		waiting, cancel := context.WithTimeout(ctx, bootTime)
		defer cancel()
		err = until(waiting, func() error {
			now, err := n.leader()
			if err == nil && now == before {
				err = errors.New("it has not rebooted yet")
			}
			return err
		})
		if err != nil {
			return errors.Join(fmt.Errorf("rebooting %s: %w", n.name, err), asked)
		}
		return n.up(ctx)
	})
}

// on runs a function for the named nodes at once.
func (h *Hosts) on(names []string, f func(*node) error) error {
	chosen := map[string]bool{}
	for _, name := range names {
		if _, err := h.machines.named(name); err != nil {
			return err
		}
		chosen[name] = true
	}
	return on(h.nodes, func(n *node) error {
		if !chosen[n.name] {
			return nil
		}
		return f(n)
	})
}

// FillDisk takes all the room of the file system of a node's data directory
// (Options.DataMount or VarMount). DiskFreed undoes it.
func (h *Hosts) FillDisk(name string) error {
	n, err := h.machines.named(name)
	if err != nil {
		return err
	}
	if !h.options.DataMount && !h.options.VarMount {
		return errors.New("FillDisk needs Options.DataMount or VarMount: it would fill this machine")
	}
	return etcdnode.FillDisk(h.disks.filler(n))
}

// DiskFull fills a node's disk as FillDisk does, and waits until etcd has died of it. On a
// /var of its own lie packages and journals then that nobody needs any more.
func (h *Hosts) DiskFull(ctx context.Context, name string) error {
	n, err := h.machines.named(name)
	if err != nil {
		return err
	}
	if h.options.VarMount {
		_, err := n.sh(ctx, `mkdir -p /var/cache/apt/archives/partial
fallocate -l 400M /var/cache/apt/archives/linux-image_6.1_amd64.deb
journalctl --rotate
touch -d '20 days ago' /var/log/journal/*/*@*`)
		if err != nil {
			return err
		}
	}
	if err := h.FillDisk(name); err != nil {
		return err
	}
	mark, err := n.mark(ctx)
	if err != nil {
		return err
	}
	// etcd has room preallocated: it dies when its database has to grow. The
	// others have room, and so the quorum takes the writes.
	if err := h.members.grow(ctx, h.nodes[(n.index+1)%len(h.nodes)]); err != nil {
		return err
	}
	if h.options.Kubeadm { // Neither its last words nor containerd's record of its exit may find room.
		ctx, cancel := context.WithTimeout(ctx, commandTime)
		defer cancel()
		return until(ctx, func() error {
			_, err := n.sh(ctx, `! grep -qsx etcd /proc/[0-9]*/comm`)
			return err
		})
	}
	return n.dies(ctx, mark, "no space left")
}

// DiskFreed takes away what filled a disk.
func (h *Hosts) DiskFreed(name string) error {
	n, err := h.machines.named(name)
	if err != nil {
		return err
	}
	return os.Remove(h.disks.filler(n))
}

// ClockShift shifts the clock of one node's etcd and of its date command by
// libfaketime ("+2d", "-90s"): the machines share a kernel and so a clock, and
// a time namespace does not shift the time of day. Everything else on the node
// keeps the right time. etcd has to read the time through the C library: Go
// programs do not, so this shows what novatui's own look at the node's clock
// finds, and not what etcd does.
func (h *Hosts) ClockShift(ctx context.Context, name, by string) error {
	n, err := h.machines.named(name)
	if err != nil {
		return err
	}
	found, err := filepath.Glob(filepath.Join(h.debian, "usr/lib/*/faketime/libfaketime.so.1"))
	if err != nil || len(found) != 1 {
		return fmt.Errorf("libfaketime is not among the packages: %w", err)
	}
	if err := run(ctx, "cp", found[0], n.path("/usr/local/lib/libfaketime.so.1")); err != nil {
		return err
	}
	script := "#!/bin/sh\nexport LD_PRELOAD=/usr/local/lib/libfaketime.so.1 FAKETIME='" + by + "'\nexec /usr/bin/date \"$@\"\n"
	return os.WriteFile(n.path("/usr/local/bin/date"), []byte(script), 0o755)
}

// FreezeSSHD suspends a node's sshd: the port is open, and nothing greets.
func (h *Hosts) FreezeSSHD(ctx context.Context, name string) error {
	return h.signalSSHD(ctx, name, "STOP")
}

// ThawSSHD undoes FreezeSSHD.
func (h *Hosts) ThawSSHD(ctx context.Context, name string) error {
	return h.signalSSHD(ctx, name, "CONT")
}

func (h *Hosts) signalSSHD(ctx context.Context, name, signal string) error {
	n, err := h.machines.named(name)
	if err != nil {
		return err
	}
	_, err = n.in(ctx, "systemctl", "kill", "--signal="+signal, "ssh.service")
	return err
}

// Exec runs a command on a node, as root and not through SSH, and gives its
// output.
func (h *Hosts) Exec(ctx context.Context, name string, argv ...string) (string, error) {
	n, err := h.machines.named(name)
	if err != nil {
		return "", err
	}
	return n.in(ctx, argv...)
}

// Path is a file of a node as this machine sees it.
func (h *Hosts) Path(name, path string) string {
	n, err := h.machines.named(name)
	if err != nil {
		return ""
	}
	return n.path(path)
}

// State is what runs etcd says of it on a node: "active", "inactive", ….
func (h *Hosts) State(ctx context.Context, name string) (string, error) {
	n, err := h.machines.named(name)
	if err != nil {
		return "", err
	}
	return n.run(ctx, n.runs.state)
}
