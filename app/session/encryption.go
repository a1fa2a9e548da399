package session

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/agent/protocol"
	"github.com/novatui/novatui/etcdops/data/encryption"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// The limits of the agent's requests about encryption.
var (
	sampleLimits  = nodeops.OnNode{Limit: 10 * time.Minute, MaxOutput: 32 << 20}
	keyLimits     = nodeops.OnNode{Limit: 2 * encryption.SearchTimeout}
	decryptLimits = nodeops.OnNode{Limit: 2 * time.Minute, MaxOutput: 400 << 20}
)

// queryAgent sends a request to a node's agent.
func queryAgent[R any](ctx context.Context, a agentClient, f etcdops.Facts, node string, q protocol.Query[R], do nodeops.OnNode) (response R, err error) {
	h, err := f.Host(node)
	if err != nil {
		return response, err
	}
	do.Args = protocol.Encode(q, protocol.Options{Version: protocol.Version, Timeout: do.Limit})
	out, err := a.run(ctx, h, do)
	if err != nil {
		return response, err
	}
	return q.ReadResponse(out)
}

// feedAgent is queryAgent for a request with standard input.
func feedAgent[I, R any](ctx context.Context, a agentClient, f etcdops.Facts, node string, q protocol.InputQuery[I, R], input I, do nodeops.OnNode) (response R, err error) {
	if do.Input, err = q.EncodeInput(input); err != nil {
		return response, err
	}
	return queryAgent(ctx, a, f, node, q, do)
}

// CheckEncryption tries each API server's keys on samples of a snapshot or a database. The samples go to the nodes, and
// only the outcome comes back.
func (s site) CheckEncryption(ctx context.Context, f etcdops.Facts, source encryption.Location) encryption.Check {
	source.Node = nameMachine(f, source.Node)
	samples, err := s.agent.readSamples(ctx, f, source, string(s.Dirs))
	if err != nil {
		return encryption.Check{Error: remote.OneLine(err.Error())}
	}
	servers := slices.DeleteFunc(slices.Clone(f.Nodes), func(n nodeops.NodeFacts) bool { return n.KeyFile == "" && len(n.APIEtcd) == 0 })
	check := encryption.Check{Keys: encryption.ListKeys(samples), Nodes: make([]encryption.Result, len(servers))}
	for i, err := range remote.Each(servers, func(i int, n nodeops.NodeFacts) (err error) {
		check.Nodes[i], err = s.agent.checkKeys(ctx, f, n, samples)
		return err
	}) {
		if check.Nodes[i].Node = servers[i].Node; err != nil {
			check.Nodes[i].Error = remote.OneLine(err.Error())
		}
	}
	if _, found := check.FindReplacement(); !found && len(check.Keys) > 0 && (check.Fails() || len(servers) == 0) {
		check.Backups = s.agent.findKeys(ctx, f, source, samples)
	}
	return check
}

// nameMachine returns the node of a backup as encryption.Location has it: empty for the operator's machine.
func nameMachine(f etcdops.Facts, node string) string {
	n, _ := f.NodeByName(node)
	return n.Node
}

func (a agentClient) readSamples(ctx context.Context, f etcdops.Facts, source encryption.Location, scratch string) ([]encryption.Sample, error) {
	if source.Node == "" {
		return encryption.ReadSamples(ctx, scratch, source.Path)
	}
	n, _ := f.NodeByName(source.Node)
	return queryAgent(ctx, a, f, source.Node, &protocol.Sample{Target: protocol.Target{File: source.Path, Root: n.Root}}, sampleLimits)
}

func (a agentClient) checkKeys(ctx context.Context, f etcdops.Facts, n nodeops.NodeFacts, samples []encryption.Sample) (encryption.Result, error) {
	if n.KeyFile == "" {
		return encryption.Result{Problems: encryption.Config{}.ListProblems(samples)}, nil
	}
	r, err := feedAgent(ctx, a, f, n.Node, &protocol.CheckKeys{File: n.LocateKeyFile()}, samples, keyLimits)
	r.Location, r.Error = encryption.Location{Path: n.LocateKeyFile()}, remote.OneLine(r.Error)
	return r, err
}

// findKeys searches this machine and the nodes for configurations that decrypt the samples. A machine that cannot be
// searched adds nothing.
func (a agentClient) findKeys(ctx context.Context, f etcdops.Facts, source encryption.Location, samples []encryption.Sample) []encryption.Result {
	machines := slices.DeleteFunc(append([]nodeops.NodeFacts{{}}, f.Nodes...), func(n nodeops.NodeFacts) bool { return n.Node != "" && !n.Reachable })
	found := make([][]encryption.Result, len(machines))
	remote.Each(machines, func(i int, n nodeops.NodeFacts) (err error) {
		places := encryption.Places{Dirs: listBackupDirs(f, n)}
		if n.Node == source.Node {
			places.Snapshot = source.Path
		}
		if n.Node == "" {
			found[i] = encryption.FindBackups(ctx, places, samples)
			return nil
		}
		found[i], err = feedAgent(ctx, a, f, n.Node, &protocol.FindKeys{Places: places}, samples, keyLimits)
		for j := range found[i] {
			found[i][j].Node = n.Node
		}
		return err
	})
	return slices.DeleteFunc(slices.Concat(found...), func(r encryption.Result) bool { // no command could name it
		return script.CheckPath(r.Path) != nil || strings.ContainsFunc(r.Member, unicode.IsControl)
	})
}

// listBackupDirs returns the directories of a machine in which an old encryption configuration may be.
func listBackupDirs(f etcdops.Facts, n nodeops.NodeFacts) []string {
	var dirs []string
	for _, c := range f.Copies.List {
		if nameMachine(f, c.Node) == n.Node && c.Kind == etcddb.Snapshot {
			dirs = append(dirs, path.Dir(c.File()))
		}
	}
	if n.Node == "" {
		return slices.Compact(slices.Sorted(slices.Values(dirs)))
	}
	for _, dir := range f.Config.SnapshotDirs {
		dirs = append(dirs, path.Join(n.Root, dir))
	}
	if n.KeyFile != "" { // an edited file often has its predecessor beside it
		dirs = append(dirs, path.Dir(n.LocateKeyFile()))
	}
	return slices.Compact(slices.Sorted(slices.Values(dirs)))
}

// Decrypt returns the plaintext of those stored values for which an API server's node has the key. Its agent decrypts
// them. The error is about nodes that could not be asked, and comes only if values remain.
func (s *Session) Decrypt(ctx context.Context, values map[string][]byte) (map[string][]byte, error) {
	f, err := s.LastFacts(ctx)
	if err != nil {
		return nil, err
	}
	decrypted, left := encryption.Values{}, maps.Clone(values)
	var errs []error
	for _, n := range f.Nodes {
		if !n.Reachable {
			errs = append(errs, fmt.Errorf("%s: %s", n.Node, n.Error))
		}
		if n.KeyFile == "" {
			continue
		}
		places := encryption.Places{Files: []string{n.LocateKeyFile()}, Dirs: listBackupDirs(f, n)}
		found, err := feedAgent(ctx, s.agent, f, n.Node, &protocol.Decrypt{Places: places}, left, decryptLimits)
		errs = append(errs, err)
		maps.Copy(decrypted, found)
		if maps.DeleteFunc(left, func(key string, _ []byte) bool { return found[key] != nil }); len(left) == 0 {
			return decrypted, nil
		}
	}
	return decrypted, errors.Join(errs...)
}

// DecryptWithBackup returns the plaintext of those stored values whose key is in a source's own archive, or in a file
// in its directory.
func DecryptWithBackup(ctx context.Context, from Source, values map[string][]byte) (map[string][]byte, error) {
	switch from := from.(type) {
	case File:
		return encryption.Decrypt(ctx, encryption.Places{Snapshot: from.Path}, values), ctx.Err()
	case copied:
		if from.of.Kind != etcddb.Member {
			request := &protocol.Decrypt{Places: encryption.Places{Snapshot: from.of.Path}}
			return feedAgent(ctx, from.agent, from.facts, from.of.Node, request, values, decryptLimits)
		}
	}
	return nil, nil
}
