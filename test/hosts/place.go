//go:build e2e && linux

package hosts

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
)

// Places is how many sets of hosts Prepare gives to a process.
const Places = 2

// allPlaces is how many a machine has.
const allPlaces = 10

const (
	stateDir    = "/var/lib/novatui-e2e" // everything of the hosts that run
	cgroupName  = "novatui-e2e-"
	spacePrefix = "nvt-"
)

// place is where one set of hosts runs: a folder, cgroups and network namespaces. The machines of every set
// have the same names and addresses, because each set has a network of its own.
type place int

func (p place) String() string { return strconv.Itoa(int(p)) }

func (p place) dir() string { return filepath.Join(stateDir, p.String()) }

// operatorDir is the operator's home: the key, known_hosts, the cluster file and, in state, what novatui
// writes.
func (p place) operatorDir() string { return filepath.Join(p.dir(), "operator") }

// space is the network namespace of a machine.
func (p place) space(machine string) string { return spacePrefix + p.String() + "-" + machine }

// operator is the namespace in which novatui and the judges run.
func (p place) operator() string { return p.space("operator") }

// sweep takes down the hosts of a place: processes, mounts, namespaces, cgroups and files. What is not there is
// no error.
func (p place) sweep() error {
	var errs []error
	for _, h := range hierarchies() {
		errs = append(errs, kill(filepath.Join(h, cgroupName+p.String())))
	}
	errs = append(errs, unmountBelow(p.dir()))
	spaces, _ := filepath.Glob("/run/netns/" + p.space("*"))
	for _, s := range spaces {
		errs = append(errs, quiet(exec.Command("ip", "netns", "delete", filepath.Base(s))))
	}
	for _, h := range hierarchies() {
		errs = append(errs, removeGroup(filepath.Join(h, cgroupName+p.String())))
	}
	if mounted, err := mountedBelow(p.dir()); err != nil || mounted {
		return errors.Join(append(errs, err, errors.New("something is still mounted in "+p.dir()))...)
	}
	return errors.Join(append(errs, os.RemoveAll(p.dir()))...)
}

// sweep takes down the hosts of some places.
func sweep(places []place) error {
	var errs []error
	for _, p := range places {
		errs = append(errs, p.sweep())
	}
	return errors.Join(errs...)
}
