package manual

import (
	"path"
	"strconv"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/distro/runbook"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text/nodepath"
)

// The files in the directory in which a restore is staged. snapshotName is the one that k0s expects in its archive.
const (
	snapshotName = "etcd-snapshot.db"
	archiveName  = "backup.tar.gz"
	partialName  = "partial"
)

// stageSteps put a verified copy of the snapshot on the seed before anything is stopped, in the form that the vendor
// restores, and return its path. The original may be pruned meanwhile, and K3s would unpack a zip file into the
// working directory (k3s-io/k3s, pkg/etcd/snapshot.go: decompressSnapshot).
func (p Planner) stageSteps(seed server, source nodeops.Snapshot) (steps []runbook.Step, staged string) {
	file := locateFile(source)
	if source.Node != seed.Node {
		received := seed.Distro.Path("received" + seed.suffix)
		send := p.runOwn("novatui snapshot put", file, nodepath.Join(seed.Node, received))
		if source.Node != etcdops.LocalNode {
			send = runOver(p.access, source.Node, "cat", file) + " |\n" + writeOver(p.access, seed.Node, received)
		}
		steps, file = []runbook.Step{newLocalStep("send/"+seed.Node, msg.M("runbook.send", "node", seed.Node), send)}, received
	}
	extract, _ := formatExtraction(source, file)
	sum, name := source.ContentSHA256, snapshotName
	if !p.isRancher() {
		name = archiveName
	}
	if source.Distro.K0s.Complete() {
		extract, sum = command("cat", file), source.SHA256
	}
	dir := seed.Distro.Path("restore" + seed.suffix)
	staged = path.Join(dir, name)
	c := chain{skipIfExists(staged), "umask 077", command("mkdir -p", dir), command("cd", dir), fold(extract, "> "+partialName), verifySum(partialName, sum)}
	if !p.isRancher() && !source.Distro.K0s.Complete() {
		c = append(c, packK0sBackup(seed)...)
	}
	step := seed.newStep("stage", msg.M("runbook.stage"), append(c, command("mv", partialName, name))...)
	step.Verify = msg.M("runbook.stage.verify", "path", staged)
	step.Effect = runbook.Effect{Kind: runbook.Staged, Node: seed.Node, Path: staged}
	return append(steps, step), staged
}

// packK0sBackup turns the snapshot in partialName into an archive as of `k0s backup`, with the node's certificates. Of
// the config, a restore uses only the peer address (k0sproject/k0s, pkg/backup/manager_unix.go).
func packK0sBackup(s server) chain {
	config := []string{"apiVersion: k0s.k0sproject.io/v1beta1", "kind: ClusterConfig", "spec:", "  storage:", "    type: etcd", "    etcd:", "      peerAddress: " + strconv.Quote(s.Distro.NodeIP)}
	return chain{
		command("mv", partialName, snapshotName), writeLines("k0s.yaml", config),
		command("tar -czhf", partialName, snapshotName, "k0s.yaml", "-C", s.Distro.DataDir, s.layout.CertDir),
	}
}

// locateFile returns the path of a snapshot's file, without the member of an archive.
func locateFile(s nodeops.Snapshot) string {
	if s.Member == "" {
		return s.Path
	}
	return strings.TrimSuffix(s.Path, "#"+s.Member)
}

// formatExtraction returns the command that prints the database in a file, and whether there is one for its packing.
func formatExtraction(s nodeops.Snapshot, file string) (string, bool) {
	switch {
	case s.Packing == etcddb.Plain:
		return command("cat", file), true
	case s.Packing == etcddb.Zip && s.Member != "":
		return command("unzip -p", file, s.Member), true
	case s.Packing == etcddb.Zip, s.Packing == etcddb.Gzip: // gzip reads a zip of one file, and few nodes have unzip.
		return command("gzip -dc <", file), true
	case s.Packing == etcddb.Tar && s.Member != "":
		// Member is a cleaned path, and tar matches the name as it is stored.
		return either(command("tar -xzOf", file, "--", s.Member)+" 2>/dev/null", command("tar -xzOf", file, "--", "./"+s.Member)), true
	case s.Packing == etcddb.Tar:
		return command("tar -xzOf", file), true
	}
	return "", false
}
