//go:build e2e && linux

package kubeadm_test

import (
	"errors"
	"os"
	"slices"
	"time"

	"github.com/novatui/novatui/test/hosts"
)

// holdLimit is how long a cluster waits for a person.
const holdLimit = time.Hour

// hold builds a situation and leaves its repair to a person, who gets a script that runs commands where the operator is.
// The script has a number and not the situation's name, which would give the fault away. Removing it ends the wait.
func hold(c *cluster, s situation, r *result, script string) {
	if s.etcdPassword != "" {
		c.env = []string{"ETCDCTL_USER=root:" + s.etcdPassword}
	}
	r.truth = c.build(s).String()
	command := c.Operate(c.ctx)
	command.Env = slices.Concat(command.Env, c.env, []string{"PATH=" + binDir + ":" + os.Getenv("PATH")})
	c.must(hosts.WriteShellScript(script, command))
	c.t.Logf("run %s for the operator's shell, and remove that file when you are done", script)
	c.must(c.waitFor(holdLimit, func() error {
		if _, err := os.Stat(script); err == nil {
			return errors.New("nobody has removed " + script)
		}
		return nil
	}))
	r.outcome = "repaired by hand"
	if err := c.waitFor(patience, c.checkRepaired); err != nil {
		r.outcome = "not repaired"
		r.findings.require(s.left != "", "not repaired: %.300s", unwrap(err.Error()))
	}
}
