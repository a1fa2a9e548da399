package planecheck

import (
	"cmp"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/kube/controlplane"
	"github.com/novatui/novatui/internal/kube/encryption"
	"github.com/novatui/novatui/internal/kube/speaker"
)

// checkEncryption reports Secrets that the API server cannot decrypt. One that has reloaded its keys stays ready and
// lists Secrets from its cache, so the key names in etcd are compared too.
func (n componentCheck) checkEncryption() bool {
	m, inPlace := n.Manifest(controlplane.APIServer)
	if !inPlace || m.Error != "" || n.cluster.operated() {
		return false
	}
	var missing []string
	if _, configured := m.Flag("encryption-provider-config"); !configured || len(n.host.KeyNames) > 0 {
		missing = slices.DeleteFunc(slices.Clone(n.cluster.facts.ControlPlane.Keys), func(key string) bool { return encryption.MayHaveKey(n.host.KeyNames, key) })
	}
	attempt, _ := n.Attempt(controlplane.APIServer)
	logged := recognize(attempt.Log, speaker.APIServer, "encryption-key-missing")
	if len(missing) == 0 && len(logged) == 0 {
		return false
	}
	file := cmp.Or(n.host.KeyFile, m.Path)
	f := n.report(etcdops.LayerAPIServer, "encryption-key-missing", "encryption", "path", file)
	f.DoNot = []msg.Msg{msg.M("plane.encryption.dont")}
	if len(missing) > 0 {
		f.citeWords("etcd", msg.M("evidence.encrypted", "missing", missing, "path", file, "keys", n.host.KeyNames))
	}
	f.citeLog(controlplane.APIServer, logged)
	for _, other := range n.cluster.nodes {
		if len(missing) > 0 && !slices.ContainsFunc(missing, func(key string) bool { return !encryption.MayHaveKey(other.host.KeyNames, key) }) {
			f.Do = append(f.Do, msg.M("plane.encryption.other", "node", other.host.Node, "path", other.host.KeyFile))
			break
		}
	}
	return true
}
