package guard

import (
	"cmp"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/encryption"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/query"
)

// RequireEncryptionKeys blocks where an API server could not read the restored data. Only a decrypted sample passes:
// the example in Kubernetes' documentation names every key key1. Without one (Facts.Encryption), a missing name still
// blocks. Overridable: if the key is lost, the other objects are still worth restoring.
func RequireEncryptionKeys(data func(etcdops.Facts) (etcdops.Copy, bool)) Rule {
	return Rule{ID: "encryption-keys", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		c, known := data(f)
		if f.Encryption.Done() {
			return evaluateSamples(f, c.Sealed)
		}
		result := compareKeyNames(f, c, known)
		result.Fact = cmp.Or(result.Fact, f.Encryption.Error)
		return result
	}}
}

func compareKeyNames(f etcdops.Facts, c etcdops.Copy, known bool) Result {
	servers := query.ListAPIServers(f)
	switch {
	case known && c.Condition == etcddb.Whole && len(c.Sealed) == 0 && c.Kind != etcddb.Member:
		return Pass(msg.M("guard.encryption-keys.open"))
	case f.Config.Readyz == "" && len(servers) == 0 && len(c.Sealed) == 0:
		return Pass(msg.M("guard.encryption-keys.none"))
	case len(c.Sealed) == 0:
		return Warn(msg.M("guard.encryption-keys.warn"))
	case len(servers) == 0:
		return Warn(msg.M("guard.encryption-keys.no-servers", "keys", listKeyNames(c.Sealed)))
	}
	if result, found := findMissingName(servers, c.Sealed); found {
		return result
	}
	return Warn(msg.M("guard.encryption-keys.names-only", "keys", listKeyNames(c.Sealed)))
}

// findMissingName blocks for a server that lacks a key's name, and warns of one whose names are unknown.
func findMissingName(servers []nodeops.NodeFacts, sealed []etcddb.Sealed) (result Result, found bool) {
	for _, n := range servers {
		for _, k := range sealed {
			args := []any{"key", k.Key, "n", k.Objects, "node", n.Node, "path", n.KeyFile}
			switch {
			case encryption.MayHaveKey(n.KeyNames, k.Key):
			case len(n.KeyNames) > 0:
				return BlockOverridable(msg.M("guard.encryption-keys.missing", args...)).WithFact("%s: %v", n.KeyFile, n.KeyNames), true
			case n.KeyFile == "" && len(n.APIEtcd) > 0: // its other arguments were read
				return BlockOverridable(msg.M("guard.encryption-keys.unset", args...)), true
			case !found:
				result, found = Warn(msg.M("guard.encryption-keys.unread", args...)), true
			}
		}
	}
	return result, found
}

func listKeyNames(sealed []etcddb.Sealed) []string {
	names := make([]string, len(sealed))
	for i, k := range sealed {
		names[i] = k.Key
	}
	return names
}

// evaluateSamples reports what the nodes did with the samples. sealed serves for the nodes that did not try them.
func evaluateSamples(f etcdops.Facts, sealed []etcddb.Sealed) Result {
	check, servers := f.Encryption, query.ListAPIServers(f)
	plan, installs := check.PlanInstallation()
	if check.Fails() && !installs {
		return BlockOverridable(joinLines(slices.Concat(describeFailures(check), adviseOnKeys(check))))
	}
	var reason string
	untried := slices.DeleteFunc(slices.Clone(servers), func(n nodeops.NodeFacts) bool {
		i := slices.IndexFunc(check.Nodes, func(r encryption.Result) bool { return r.Node == n.Node })
		if i >= 0 {
			reason = cmp.Or(reason, check.Nodes[i].Error)
		}
		return i >= 0 && check.Nodes[i].Error == ""
	})
	if installs {
		return askToInstall(f, plan, untried)
	}
	if result, _ := findMissingName(untried, sealed); result.Status == engine.Block {
		return result
	}
	if doubts := describeDoubts(check, untried); len(doubts) > 0 {
		return Warn(joinLines(doubts)).WithFact("%s", reason)
	}
	if len(check.Keys) == 0 {
		return Pass(msg.M("guard.encryption-keys.open"))
	}
	return Pass(msg.M("guard.encryption-keys.decrypted", "keys", formatKeys(check.Keys)))
}

// askToInstall blocks until the operator agrees to the plan's replacing the config: a key may have been retired
// because it had leaked. The phrase differs from the one that gives up the encrypted objects.
func askToInstall(f etcdops.Facts, plan encryption.Installation, untried []nodeops.NodeFacts) Result {
	lines := []msg.Msg{
		msg.M("guard.encryption-keys.consent", "failures", joinLines(describeFailures(f.Encryption))),
		msg.M("guard.encryption-keys.replace", "file", plan.From.String()),
	}
	if len(untried) > 0 {
		lines = append(lines, msg.M("guard.encryption-keys.not-replaced", "nodes", query.NodeNames(etcdops.Facts{Nodes: untried})))
	}
	result := BlockOverridable(joinLines(lines))
	result.Phrase = "replace-encryption-config " + f.Config.Cluster
	return result
}

// describeDoubts returns what a check without a failure leaves unknown.
func describeDoubts(check encryption.Check, untried []nodeops.NodeFacts) []msg.Msg {
	var doubts []msg.Msg
	if len(check.Keys) == 0 { // plaintext is readable unless a configuration says otherwise
		untried = slices.DeleteFunc(untried, func(n nodeops.NodeFacts) bool { return n.KeyFile == "" })
	}
	if len(untried) > 0 {
		doubts = append(doubts, msg.M("guard.encryption-keys.untried", "nodes", query.NodeNames(etcdops.Facts{Nodes: untried})))
	} else if len(check.Nodes) == 0 && len(check.Keys) > 0 {
		doubts = append(doubts, msg.M("guard.encryption-keys.no-servers", "keys", formatKeys(check.Keys)))
	}
	if backup, ok := (encryption.Check{Keys: check.Keys, Backups: check.Backups}).FindReplacement(); ok {
		doubts = append(doubts, msg.M("guard.encryption-keys.backup", "file", backup.String()))
	}
	var unchecked []encryption.KeyID
	for _, r := range check.Nodes {
		for _, p := range r.Problems {
			unchecked = lists.AppendNew(unchecked, p.Key)
		}
	}
	for _, key := range unchecked[:min(len(unchecked), maxKeyLines)] {
		doubts = append(doubts, msg.M("guard.encryption-keys.not-checked", "key", key.String(), "kms", key.Provider == encryption.KMS))
	}
	return doubts
}

// maxKeyLines keeps the reason short enough for the advice to be seen.
const maxKeyLines = 3

// failure is one thing that is wrong on some nodes.
type failure struct {
	id, path, why    string
	key              encryption.KeyID
	nodes, resources []string
	objects          int
}

// listFailures merges the problems of the nodes, which mostly have the same file.
func listFailures(check encryption.Check) []failure {
	var all []failure
	find := func(like failure, node string) *failure {
		i := slices.IndexFunc(all, func(f failure) bool {
			return f.id == like.id && f.path == like.path && f.key == like.key && f.why == like.why
		})
		if i < 0 {
			i, all = len(all), append(all, like)
		}
		all[i].nodes = lists.AppendNew(all[i].nodes, node)
		return &all[i]
	}
	for _, r := range check.Nodes {
		if r.Invalid || r.Absent {
			find(failure{id: "guard.encryption-keys.unusable", path: r.Path, why: r.Error}, r.Node)
		}
		for _, p := range r.Problems {
			if p.Cause == encryption.NotChecked {
				continue
			}
			f := find(failure{id: chooseFailureText(r, p), path: r.Path, key: p.Key}, r.Node)
			if resource := cmp.Or(p.Resource, "?"); !slices.Contains(f.resources, resource) {
				f.resources, f.objects = append(f.resources, resource), f.objects+p.Objects
			}
		}
	}
	return all
}

func chooseFailureText(r encryption.Result, p encryption.Problem) string {
	switch {
	case r.Path == "":
		return "guard.encryption-keys.no-flag"
	case p.Key.Provider == encryption.Identity:
		return "guard.encryption-keys.no-identity"
	case p.Cause == encryption.KeyDiffers:
		return "guard.encryption-keys.different"
	case p.Cause == encryption.KeyShadowed:
		return "guard.encryption-keys.shadowed"
	}
	return "guard.encryption-keys.no-key"
}

func describeFailures(check encryption.Check) []msg.Msg {
	var lines []msg.Msg
	failures := listFailures(check)
	for _, f := range failures[:min(len(failures), maxKeyLines)] {
		if len(f.resources) > maxKeyLines {
			f.resources = append(f.resources[:maxKeyLines], "…")
		}
		cause := msg.M(f.id, "path", f.path, "key", f.key.String(), "why", f.why)
		lines = append(lines, msg.M("guard.encryption-keys.unreadable", "nodes", f.nodes, "resources", f.resources, "objects", f.objects, "cause", cause))
	}
	return lines
}

// adviseOnKeys says where the keys are, and how they get back onto the nodes.
func adviseOnKeys(check encryption.Check) []msg.Msg {
	if from, ok := check.FindReplacement(); ok {
		return []msg.Msg{msg.M("guard.encryption-keys.install", "file", from.String())}
	}
	var needed []encryption.KeyID
	for _, f := range listFailures(check) {
		if f.key == (encryption.KeyID{}) { // the file is unusable
			needed = slices.Clone(check.Keys)
		} else if f.key.Provider != encryption.Identity {
			needed = lists.AppendNew(needed, f.key)
		}
	}
	var lines []msg.Msg
	for _, key := range needed[:min(len(needed), maxKeyLines)] {
		if from, ok := check.FindKey(key); ok {
			lines = append(lines, msg.M("guard.encryption-keys.add", "key", key.String(), "file", from.String()))
		} else {
			lines = append(lines, msg.M("guard.encryption-keys.not-found", "key", key.String(), "kms", key.Provider == encryption.KMS))
		}
	}
	return lines
}

func formatKeys(keys []encryption.KeyID) []string {
	names := make([]string, len(keys))
	for i, key := range keys {
		names[i] = key.String()
	}
	return names
}

// joinLines returns one message with each of some on a line of its own.
func joinLines(lines []msg.Msg) msg.Msg {
	if len(lines) == 1 {
		return lines[0]
	}
	half := len(lines) / 2
	return msg.M("guard.encryption-keys.lines", "first", joinLines(lines[:half]), "rest", joinLines(lines[half:]))
}
