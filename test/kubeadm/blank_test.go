//go:build e2e && linux

package kubeadm_test

import (
	"errors"
	"os"
	"path/filepath"
)

// reinstall replaces some nodes with blank ones; none means all. They keep only the logins with which the truth is found.
func reinstall(nodes ...string) step {
	return func(c *cluster) error {
		return c.each(nodes, func(_ int, node string) error {
			logins := map[string][]byte{spareLogin: nil, "/root/.kube/config": nil}
			for path := range logins {
				var err error
				if logins[path], err = os.ReadFile(c.Path(node, path)); err != nil {
					return err
				}
			}
			err := c.Reinstall(c.ctx, node)
			for path, content := range logins {
				err = errors.Join(err, os.MkdirAll(filepath.Dir(c.Path(node, path)), 0o700), os.WriteFile(c.Path(node, path), content, 0o600))
			}
			return err
		})
	}
}

func trustHostKeys(c *cluster) error { return c.TrustHostKeys() }

var blankSituations = []situation{
	{name: "blank-machines-3", nodes: 3, live: []step{saveFullBackup, reinstall(), trustHostKeys}, symptom: noQuorum},
	{name: "blank-machine-1", nodes: 1, live: []step{saveFullBackup, reinstall(), trustHostKeys}, symptom: noQuorum},
}
