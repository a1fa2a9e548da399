package manual

import (
	"cmp"
	"path"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/distro/runbook"
)

// k0s is the vendor of k0s. File names in its comments are those of k0sproject/k0s.
type k0s struct{}

// formatK0s returns a command of k0s, which knows no data directory but the default while it is stopped.
func formatK0s(s server, args ...string) []string {
	return slices.Concat([]string{s.Distro.Program}, args, []string{"--data-dir=" + s.Distro.DataDir})
}

// waitHealthy also waits for a learner's promotion: the unit counts as started at once.
func (k0s) waitHealthy(s server) chain {
	get := fold(slices.Concat([]string{curl + " -f -m 5"}, formatTLS(s.layout.ServerCA, s.layout.Client), []string{`"https://127.0.0.1:2379/$1"`})...)
	return chain{
		command("cd", s.Distro.DataDir), "get() { " + get + "; }",
		waitUntil("get 'health?exclude=NOSPACE' >/dev/null &&\nget metrics | grep -q '^etcd_server_is_learner 0'"),
	}
}

// listReplaced returns the directories over which a restore copies the archive's (pkg/backup/manager_unix.go).
func (k0s) listReplaced(s server) []string {
	return []string{s.Distro.Path(s.layout.CertDir), s.Distro.Path("manifests")}
}

// backUp renames the certificates, because a join keeps an etcd CA that it finds (pkg/component/controller/etcd.go).
func (k0s) backUp(s server) chain {
	certs := s.Distro.Path(s.layout.CertDir)
	return chain{copyIfExists(s.Distro.Path("manifests"), s.suffix), renameIfExists(certs, certs+s.suffix)}
}

func (k k0s) clearCredentials(s server, newCluster bool) chain {
	if !newCluster {
		return nil
	}
	return k.backUp(s)
}

func (k0s) removeMember(helper, s server) string {
	return run(formatK0s(helper, "etcd", "leave", "--peer-address="+etcdops.FirstHost(s.member.PeerURLs...))...)
}

// reset leaves the node's own config in force: the archive's may be that of another controller.
func (k0s) reset(s server, archive string) chain {
	return chain{
		renameIfExists(s.data(), s.data()+".failed"+s.suffix), // k0s refuses what a failed attempt has left.
		run(append(formatK0s(s, "restore", "--config-out="+s.Distro.Path("k0s.yaml"+s.suffix)), archive)...),
	}
}

// prepareJoin gives a controller a fresh token, without which it bootstraps a cluster of its own
// (cmd/controller/controller.go: needToJoin).
func (k0s) prepareJoin(s, seed server, access runbook.Access) (steps []runbook.Step, prepared chain) {
	fresh := s.Distro.Path("join-token" + s.suffix)
	create := runOver(access, seed.Node, formatK0s(seed, "token", "create", "--role=controller", "--expiry=2h", "--wait")...)
	token := newLocalStep("token/"+s.Node, msg.M("runbook.token", "node", s.Node),
		create+" |\n"+writeOver(access, s.Node, fresh), runOver(access, s.Node, "test", "-s", fresh))
	token.Note = msg.M("runbook.token.note")

	named := s.Distro.Value(s.layout.JoinOption)
	file := cmp.Or(named, path.Join(path.Dir(s.layout.ConfigFile), "join-token"))
	inUnit := command("systemctl show -p ExecStart", s.unit()) + " |\n  grep -q -e --token-file"
	c := chain{require(test("-s", fresh), notSent), command("install -D -C -b -m 600", "--suffix="+s.suffix, fresh, file)}
	if named == "" {
		add := `/^ExecStart=/s| "?controller"?|& --token-file=` + file + "|"
		c = append(c, either(inUnit, command("sed -E", "-i"+s.suffix, add, s.Distro.CommandFile)), "systemctl daemon-reload", inUnit)
	}
	point := s.newStep("point", msg.M("runbook.install-token"), c...)
	point.Note, point.Verify = msg.M("runbook.install-token.note"), msg.M("runbook.install-token.verify", "path", file)
	return []runbook.Step{token, point}, chain{require(command("cmp -s", fresh, file)+" &&\n"+inUnit, notInstalled)}
}

func (k0s) revertJoin(_, _ server) []runbook.Step { return nil }
