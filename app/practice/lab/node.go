package lab

import (
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/novatui/novatui/app/practice/lab/internal/journal"
	"github.com/novatui/novatui/app/practice/lab/internal/sshd"
)

// node is one node of a running lab, inside the supervisor.
type node struct {
	nodeInfo
	journal *journal.Journal
	units   map[string]*unit
	service service           // what runs etcd
	runtime *containerRuntime // of containers; nil: the node has none
	sshd    *sshd.Server

	mu     sync.Mutex
	faults []FaultState
}

// FaultState is a fault that was injected and whose effect has not ended.
type FaultState struct {
	Name  string    `json:"name"`
	Since time.Time `json:"since"`
}

func newNode(info nodeInfo) (*node, error) {
	read := func(p string) (string, error) {
		b, err := os.ReadFile(info.path(p))
		return strings.TrimSpace(string(b)), err
	}
	machineID, err := read("etc/machine-id")
	if err != nil {
		return nil, fmt.Errorf("node %s: %w", info.Name, err)
	}
	bootID, err := read("proc/sys/kernel/random/boot_id")
	if err != nil {
		return nil, fmt.Errorf("node %s: %w", info.Name, err)
	}
	j := journal.New(info.Name, machineID, strings.ReplaceAll(bootID, "-", ""), os.Getuid())
	return &node{nodeInfo: info, journal: j, units: map[string]*unit{}}, nil
}

// supervise gives the node what runs etcd: its unit, or a kubelet and a container runtime.
func (n *node) supervise(lab string, lifeline *os.File) error {
	name := unitEtcd
	if n.Kubeadm {
		name = unitKubelet
	}
	u, err := newUnit(lab, n.Root, name, n.journal, lifeline)
	if err != nil {
		return err
	}
	n.units[name] = u
	for _, later := range laterUnits { // there is no such unit before a fault installs it
		if n.units[later], err = newUnit(lab, n.Root, later, n.journal, lifeline); err != nil {
			return err
		}
	}
	if !n.Kubeadm {
		u.onReady = n.clearFaults
		n.service = unitService{u}
		return nil
	}
	n.runtime = newRuntime(lab, n.Root, lifeline, n.journal.CloneEmpty(), n.clearFaults)
	n.service = podService{n}
	return nil
}

// addFault notes a fault; one that is noted already starts anew.
func (n *node) addFault(name string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.faults = slices.DeleteFunc(n.faults, func(f FaultState) bool { return f.Name == name })
	n.faults = append(n.faults, FaultState{Name: name, Since: time.Now()})
}

// overcome forgets one fault.
func (n *node) overcome(name string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.faults = slices.DeleteFunc(n.faults, func(f FaultState) bool { return f.Name == name })
}

// clearFaults forgets the faults: the node's etcd came up again. That sets no clock, and renews no kubeconfig.
func (n *node) clearFaults() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.faults = slices.DeleteFunc(n.faults, func(f FaultState) bool { return f.Name != faultNameClock && f.Name != faultNameYearPassed })
}

func (n *node) hasFault(name string) bool {
	return slices.ContainsFunc(n.faultStates(), func(f FaultState) bool { return f.Name == name })
}

func (n *node) faultStates() []FaultState {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Clone(n.faults)
}

// operatorActed ends the killing of kill-loop: somebody started, restarted or reset a unit
// by hand, or stopped or removed a container.
func (n *node) operatorActed() { n.service.endKilling() }

// tool answers one command line of a shim on this node.
func (n *node) tool(ctx context.Context, name string, args []string, stdout, stderr io.Writer) int {
	switch name {
	case "systemctl":
		return runSystemctl(ctx, n, args, stdout, stderr)
	case "journalctl":
		return journal.RunJournalctl(ctx, n.journal, args, stdout, stderr)
	case "crictl":
		return runCrictl(ctx, n, args, stdout, stderr)
	case "ctr":
		return runCtr(n, args, stdout, stderr)
	case "kubelet":
		return runKubelet(ctx, n, args, stdout)
	case "kubeadm":
		return runKubeadm(n, args, stdout, stderr)
	case "chronyd":
		return runChronyd(ctx, n, stdout)
	case "chronyc":
		return runChronyc(n, args, stdout, stderr)
	case "timedatectl":
		return runTimedatectl(n, stdout)
	}
	fmt.Fprintf(stderr, "%s: not a tool of the lab\n", name)
	return exitFailure
}
