package lab

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
)

// takeDown ends every process and takes the lab's files away. It works on a lab
// that is half built, too.
func (s *supervisor) takeDown() {
	s.down()
	if s.control != nil {
		_ = s.control.listener.Close()
		if s.control.cancel != nil {
			s.control.cancel()
		}
	}
	var closing sync.WaitGroup
	for _, n := range s.nodes {
		closing.Go(func() {
			defer s.recovered("taking down")
			for _, u := range n.units {
				u.close()
			}
			if n.runtime != nil {
				n.runtime.close()
			}
		})
		closing.Go(func() {
			defer s.recovered("taking down")
			n.sshd.Close()
		})
	}
	closing.Wait()
	s.wg.Wait()
	if s.lifeline != nil {
		_ = s.lifeline.Close()
	}
	except := []int{os.Getpid()}
	if s.guard != nil {
		except = append(except, s.guard.cmd.Process.Pid)
	}
	killLab(s.Dir, except...)
	if err := removeLab(s.Dir, s.Created); err != nil {
		s.logf("%v", err)
	}
	if s.guard != nil {
		s.guard.dismiss()
	}
}

// removeLab takes away what Up put into a lab's folder, and the folder too when Up had made it. What somebody else has
// put there stays.
func removeLab(dir string, created bool) error {
	errs := []error{unmountDisks(dir)}
	names := []string{fileCluster, fileKnownHosts, fileKey, fileKey + ".pub"}
	nodes, err := filepath.Glob(filepath.Join(dir, "master-*"))
	errs = append(errs, err)
	for _, n := range nodes {
		names = append(names, filepath.Base(n))
	}
	for _, name := range append(names, dirState) { // last: it says whose the rest is
		errs = append(errs, os.RemoveAll(filepath.Join(dir, name)))
	}
	if left, err := os.ReadDir(dir); created && err == nil && len(left) == 0 {
		errs = append(errs, os.Remove(dir))
	}
	if err := errors.Join(errs...); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("removing the lab's files: %w", err)
	}
	return nil
}
