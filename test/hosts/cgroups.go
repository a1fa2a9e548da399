//go:build e2e && linux

package hosts

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// hierarchies are the mounts of the cgroup hierarchies in which a node needs a group of
// its own, that of version 2 first. Where the machine still has those of version 1, a
// kubelet wants a group in each.
func hierarchies() []string {
	var found []string
	for _, dir := range []string{"/sys/fs/cgroup", "/sys/fs/cgroup/unified"} {
		if _, err := os.Stat(filepath.Join(dir, "cgroup.controllers")); err == nil {
			found = append(found, dir)
		}
	}
	if len(found) > 0 {
		old, _ := filepath.Glob("/sys/fs/cgroup/*/cgroup.clone_children") // only version 1 has this file
		for _, file := range old {
			found = append(found, filepath.Dir(file))
		}
	}
	return found
}

func (n *node) cgroups() []string {
	var groups []string
	for _, h := range hierarchies() {
		groups = append(groups, filepath.Join(h, cgroupName+n.place.String(), n.name))
	}
	return groups
}

// makeGroup makes a cgroup and those above it. A cpuset of version 1 takes no process
// until it is told its processors and its memory.
func makeGroup(group string) error {
	if err := os.MkdirAll(group, 0o755); err != nil {
		return err
	}
	for _, of := range []string{"cpuset.cpus", "cpuset.mems"} {
		hierarchy := filepath.Dir(filepath.Dir(group))
		all, err := os.ReadFile(filepath.Join(hierarchy, of))
		if err != nil || filepath.Base(hierarchy) != "cpuset" {
			continue
		}
		for _, g := range []string{filepath.Dir(group), group} {
			if err := os.WriteFile(filepath.Join(g, of), all, 0); err != nil {
				return fmt.Errorf("filling %s: %w", g, err)
			}
		}
	}
	return nil
}

// kill ends every process of a cgroup of version 2 and of those below it, and
// waits until there is none. A group of another version holds the same
// processes and is only waited for.
func kill(group string) error {
	if _, err := os.Stat(group); errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if _, err := os.Stat(filepath.Join(group, "cgroup.kill")); err == nil {
		if err := os.WriteFile(filepath.Join(group, "cgroup.kill"), []byte("1"), 0); err != nil {
			return err
		}
	}
	for deadline := time.Now().Add(20 * time.Second); ; time.Sleep(poll) {
		pids, err := processes(group)
		if err != nil || len(pids) == 0 {
			return err
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("processes %v of %s do not end", pids, group)
		}
	}
}

// processes are those of a cgroup and of all below it.
func processes(group string) (pids []string, err error) {
	err = filepath.WalkDir(group, func(path string, d os.DirEntry, err error) error {
		if err != nil || !d.IsDir() {
			return nil //nolint:nilerr // a group that vanished meanwhile holds nobody
		}
		b, _ := os.ReadFile(filepath.Join(path, "cgroup.procs"))
		pids = append(pids, strings.Fields(string(b))...)
		return nil
	})
	return pids, err
}

// removeGroup removes a cgroup and those below it, the innermost first.
func removeGroup(group string) error {
	var groups []string
	err := filepath.WalkDir(group, func(path string, d os.DirEntry, err error) error {
		if err == nil && d.IsDir() {
			groups = append(groups, path)
		}
		return nil //nolint:nilerr // a group that is gone is what is wanted
	})
	slices.Reverse(groups)
	for _, g := range groups {
		if e := os.Remove(g); e != nil && !errors.Is(e, os.ErrNotExist) {
			err = errors.Join(err, e)
		}
	}
	return err
}
