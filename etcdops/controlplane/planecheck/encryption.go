package planecheck

import (
	"cmp"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/data/encryption"
	"github.com/novatui/novatui/etcdops/logs/logsource"
)

// checkEncryption reports Secrets that the API server cannot decrypt. One that has reloaded its keys stays ready and
// lists Secrets from its cache, so the key names in etcd are compared too.
func (n componentCheck) checkEncryption() bool {
	m, inPlace := n.Manifest(controlplane.APIServer)
	if !inPlace || m.Error != "" || n.cluster.operated() {
		return false
	}
	var missing []string
	_, configured := m.Flag("encryption-provider-config")
	if !configured || len(n.host.KeyNames) > 0 {
		missing = n.cluster.facts.ListMissingKeys(n.host.KeyNames)
	}
	attempt, _ := n.Attempt(controlplane.APIServer)
	logged := recognize(attempt.Log, logsource.APIServer, "encryption-key-missing")
	if len(missing) == 0 && len(logged) == 0 {
		return false
	}
	file := cmp.Or(n.host.KeyFile, m.Path)
	f := n.report(etcdops.LayerAPIServer, "encryption-key-missing", "encryption", "path", file)
	f.DoNot = []msg.Msg{msg.M("plane.encryption.dont")}
	if len(missing) > 0 {
		f.CiteWords("etcd", msg.M("evidence.encrypted", "missing", missing, "path", file, "keys", n.host.KeyNames))
	}
	f.CiteLog(controlplane.APIServer, logged)
	if !configured {
		f.Do = []msg.Msg{msg.M("plane.encryption.no-flag", "path", m.Path, "manifests", n.host.KeyManifests)}
	}
	f.Do = append(f.Do, n.locateKeys(missing)...)
	return true
}

// locateKeys says where keys of the missing names were seen, or else where to look.
func (n componentCheck) locateKeys(missing []string) (places []msg.Msg) {
	if len(n.host.KeyCopies) > 0 {
		places = append(places, msg.M("plane.encryption.other", "node", n.Name, "path", n.host.KeyCopies))
	}
	for _, other := range n.cluster.nodes {
		if len(missing) > 0 && !slices.ContainsFunc(missing, func(key string) bool { return !encryption.MayHaveKey(other.host.KeyNames, key) }) {
			return append(places, msg.M("plane.encryption.other", "node", other.host.Node, "path", other.host.KeyFile))
		}
	}
	if len(places) == 0 {
		return []msg.Msg{msg.M("plane.encryption.search")}
	}
	return places
}
