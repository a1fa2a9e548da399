//go:build e2e && linux

package hosts

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"time"
)

const (
	etcdUnit    = "etcd.service"
	bootTime    = 4 * time.Minute // to boot, and for a cluster to get healthy, on a machine under load; seconds when idle
	poll        = 50 * time.Millisecond
	commandTime = 3 * time.Minute
)

// node is one machine.
type node struct {
	place        place
	name, member string // master-1, etcd1
	index        int
	address      string
	dir          string // holds upper, work, merged and what is mounted
	layers       string // what lies over the root file system: its etcd, and what runs that
	spare        bool   // it began without etcd, and has no layers
	runs         supervisor
	unit, data   string                   // etcd's unit and data directory
	binds        map[string]string        // folders of the node that are not in its root, by their path there
	images       string                   // a folder of containerd that has the images already
	netAdmin     bool                     // root has CAP_NET_ADMIN, in the node's own network namespace
	cmd          atomic.Pointer[exec.Cmd] // the operators of OpenShift read it at any time
	ended        chan struct{}            // closed when the machine is off
}

func newNode(p place, index int) *node {
	name := fmt.Sprintf("master-%d", index+1)
	return &node{
		place: p, name: name, member: fmt.Sprintf("etcd%d", index+1), index: index,
		address: network + strconv.Itoa(11+index), dir: filepath.Join(p.dir(), name), unit: etcdUnit, data: dataDir,
	}
}

func (n *node) machineID() string { return fmt.Sprintf("%032x\n", 0xe2e000+n.index+1) }

func (n *node) space() string { return n.place.space(n.name) }
func (n *node) port() string  { return "port" + strconv.Itoa(n.index+1) }

// path is a file of the node as this machine sees it: through the same mount
// that is the node's root, so that both see every change at once.
func (n *node) path(p string) string { return filepath.Join(n.dir, "merged", p) }

// bootScript enters the node's cgroups and boots it, again after each reboot
// (exit status 133). It takes the cgroups up to "--" and then the command. The groups of
// pods outlive a power cut, and a kubelet would wait for each before it starts one.
const bootScript = `groups=
while [ "$1" != -- ]; do echo $$ >"$1/cgroup.procs" || exit 1; groups="$groups $1"; shift; done
shift
export SYSTEMD_NSPAWN_TMPFS_TMP=0
while :; do
	find $groups -mindepth 1 -depth -type d -exec rmdir {} + 2>/dev/null
	"$@"; s=$?; [ $s = 133 ] || exit $s
done`

// boot switches the machine on. It does not wait for anything.
func (n *node) boot() error {
	args := []string{"-c", bootScript, "boot"}
	for _, group := range n.cgroups() {
		if err := makeGroup(group); err != nil {
			return err
		}
		args = append(args, group)
	}
	args = append(args, "--", "systemd-nspawn", "--quiet", "--boot", "--register=no", "--keep-unit",
		"--console=read-only", "--directory="+n.path(""), "--machine="+n.space(), "--hostname="+n.name,
		"--network-namespace-path=/run/netns/"+n.space(), "--link-journal=no", "--resolv-conf=off", "--timezone=off")
	if n.netAdmin {
		args = append(args, "--capability=CAP_NET_ADMIN")
	}
	for inside, outside := range n.binds {
		args = append(args, "--bind="+outside+":"+inside)
	}
	console, err := os.OpenFile(filepath.Join(n.dir, "console"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer func() { _ = console.Close() }()
	cmd := exec.Command("sh", args...)
	cmd.Stdout, cmd.Stderr = console, console
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	if err := cmd.Start(); err != nil {
		return err
	}
	ended := make(chan struct{})
	n.cmd.Store(cmd)
	n.ended = ended
	go func() { // off waits for it
		defer close(ended)
		_ = cmd.Wait() // killed, as a rule
	}()
	return nil
}

// off is a power cut: everything of the machine is killed at once.
func (n *node) off() error {
	var errs []error
	for _, group := range n.cgroups() {
		errs = append(errs, kill(group))
	}
	if n.ended != nil {
		<-n.ended
		n.cmd.Store(nil)
		n.ended = nil
	}
	return errors.Join(errs...)
}

// errOff: the machine is switched off, or between two boots.
var errOff = errors.New("the machine is off")

// leader is the process that is number 1 on the node.
func (n *node) leader() (int, error) {
	cmd := n.cmd.Load()
	if cmd == nil {
		return 0, errOff
	}
	parents := []int{cmd.Process.Pid}
	for len(parents) > 0 {
		pid := parents[0]
		parents = parents[1:]
		if first(pid) {
			return pid, nil
		}
		b, _ := os.ReadFile(fmt.Sprintf("/proc/%d/task/%d/children", pid, pid))
		for _, f := range strings.Fields(string(b)) {
			if child, err := strconv.Atoi(f); err == nil {
				parents = append(parents, child)
			}
		}
	}
	return 0, errOff
}

// first reports whether a process is number 1 of an inner namespace.
func first(pid int) bool {
	b, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	for _, line := range strings.Split(string(b), "\n") {
		if f := strings.Fields(line); len(f) > 2 && f[0] == "NSpid:" {
			return f[len(f)-1] == "1"
		}
	}
	return false
}

// in runs a command on the node, not through sshd, and gives its output.
func (n *node) in(ctx context.Context, argv ...string) (string, error) {
	pid, err := n.leader()
	if err != nil {
		return "", fmt.Errorf("%s: %w", n.name, err)
	}
	ctx, cancel := context.WithTimeout(ctx, commandTime)
	defer cancel()
	c := exec.CommandContext(ctx, "nsenter", append([]string{"--target", strconv.Itoa(pid), "--all", "--"}, argv...)...)
	c.Env = []string{"PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "LC_ALL=C.UTF-8", "SYSTEMD_PAGER="}
	c.WaitDelay = time.Second
	out, err := c.CombinedOutput()
	if err != nil {
		return string(out), fmt.Errorf("%s: %s: %w: %s", n.name, strings.Join(argv, " "), err, tail(out))
	}
	return string(out), nil
}

func tail(b []byte) string { return strings.TrimSpace(string(b[max(0, len(b)-2000):])) }

// sh runs a shell script on the node.
func (n *node) sh(ctx context.Context, script string, args ...string) (string, error) {
	return n.in(ctx, append([]string{"sh", "-euc", script, "sh"}, args...)...)
}

// up waits until sshd greets and systemd is ready for jobs.
func (n *node) up(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, bootTime)
	defer cancel()
	err := until(ctx, func() error { return n.greeted(ctx) })
	if err != nil {
		console, _ := os.ReadFile(filepath.Join(n.dir, "console"))
		return fmt.Errorf("booting %s: %w\n%s", n.name, err, tail(console))
	}
	return nil
}

// greeted asks sshd for its greeting.
func (n *node) greeted(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	conn, err := n.place.dial(ctx, net.JoinHostPort(n.address, "22"))
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	if err := conn.SetDeadline(time.Now().Add(time.Second)); err != nil {
		return err
	}
	line, err := bufio.NewReader(conn).ReadString('\n')
	if err == nil && !strings.HasPrefix(line, "SSH-2.0-") {
		err = fmt.Errorf("sshd says %q", line)
	}
	return err
}

// until asks again and again, until the answer is no error or ctx ends.
func until(ctx context.Context, ask func() error) error {
	var last error // that is not only the end of ctx
	for {
		err := ask()
		if err == nil {
			return nil
		}
		if last == nil || ctx.Err() == nil {
			last = err
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("%w: %w", ctx.Err(), last)
		case <-time.After(poll):
		}
	}
}
