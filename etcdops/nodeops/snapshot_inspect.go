package nodeops

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/backupfile"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/internal/text/nodepath"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// Snapshots builds the commands that check and unpack a snapshot file on a node.
type Snapshots struct{ Host }

// Snapshots returns the command builder for the node's snapshot files.
func (h Host) Snapshots() Snapshots { return Snapshots{h} }

// InspectCommands returns the commands that InspectSnapshot runs, in order. They change only the run directory.
func (h Snapshots) InspectCommands(file, tag string) ([]remote.Command, error) {
	var cs []remote.Command
	add := func(c remote.Command, err error) error {
		cs = append(cs, c)
		return err
	}
	plain := h.PlainPath(file, tag)
	packing, _ := detectCompression(file)
	limits, err := backupfile.LimitsFromEnv()
	err = cmp.Or(err, script.CheckPath(file), add(h.SnapshotOwner(file)), add(h.MakeRunDir(tag)))
	if plain != file {
		err = cmp.Or(err, add(h.FileSHA256(file)), add(h.Unpack(Packed{Path: file, Packing: packing, MaxBytes: limits.Bytes}, plain)))
	}
	err = cmp.Or(err, add(h.CheckSnapshot(plain)), add(h.SnapshotStatus(plain)))
	return cs, cmp.Or(err, add(h.Discard(file, tag)))
}

// SnapshotOwner returns the command that prints the owners of a snapshot and its parent directories.
func (h Snapshots) SnapshotOwner(file string) (remote.Command, error) {
	c := script.Command("owner.sh", remote.Read, fileTimeout, msg.M("command.stat", "path", file), file)
	return c, script.CheckPath(file)
}

// inspectTag is the tag suffix of run directories that exist only to inspect a snapshot.
const inspectTag = "-look"

// Discard returns the command that removes what an inspection wrote to the run directory of tag, which never holds the
// snapshot itself. The command accepts only inspection tags.
func (h Snapshots) Discard(file, tag string) (remote.Command, error) {
	c := script.Command("discard.sh", remote.Change, fileTimeout, msg.M("command.discard", "path", h.RunDir(tag)),
		h.Path(script.Dir), tag, path.Base(h.PlainPath(file, tag)))
	return c, cmp.Or(script.CheckTag(tag), script.CheckPath(file))
}

// InspectSnapshot inspects a snapshot with the node's own tools, for nodes where the agent cannot run (see
// NodePrograms.InspectSnapshot). It unpacks an archive into a separate run directory named after tag and removes that
// even on failure. It returns an error if the node cannot be queried; an unreadable file is reported in Snapshot.Error.
func (h Snapshots) InspectSnapshot(ctx context.Context, conn remote.Conn, file, tag string) (Snapshot, error) {
	tag += inspectTag
	s := NewSnapshot(h.Facts.Node, file)
	s.Packing, _ = detectCompression(file)
	cs, err := h.InspectCommands(file, tag)
	if err != nil {
		return s, fmt.Errorf("inspecting %s: %w", file, err)
	}
	for i, c := range cs {
		if last := i == len(cs)-1; err != nil && !last {
			continue // after a failure, run only the cleanup
		}
		ctx, cancel := context.WithTimeout(ctx, c.Timeout)
		res, runErr := conn.Run(ctx, c, remote.Streams{})
		cancel()
		if runErr == nil {
			runErr = s.applyResult(h.Host, h.PlainPath(file, tag), c, res)
		}
		if runErr != nil && err == nil {
			err = fmt.Errorf("inspecting %s: %w", file, runErr)
		}
	}
	if !s.Archive {
		s.SHA256, s.SizeBytes = s.ContentSHA256, s.ContentBytes
	}
	if _, ok := errors.AsType[*remote.ExitError](err); ok {
		s.Error = remote.Clean(err.Error())
		return s, nil
	}
	return s, err
}

// SumFile returns the size and SHA-256 of a file on the node, or an error if it is missing or unreadable.
func (h Snapshots) SumFile(ctx context.Context, conn remote.Conn, file string) (Sum, error) {
	c, err := h.FileSHA256(file)
	if err != nil {
		return Sum{}, fmt.Errorf("the checksum of %s: %w", file, err)
	}
	res, err := RunChecked(ctx, conn, h.Facts.Node, c)
	if err != nil {
		return Sum{}, fmt.Errorf("the checksum of %s: %w", file, err)
	}
	sums, err := ParseSums(res.Stdout)
	if err != nil {
		return Sum{}, err
	}
	sum, ok := sums[file]
	if !ok {
		return Sum{}, fmt.Errorf("the checksum of %s: the file does not exist", file)
	}
	return sum, nil
}

// applyResult stores the result of one of InspectCommands in s. plain is the path of the unpacked snapshot.
func (s *Snapshot) applyResult(h Host, plain string, c remote.Command, res remote.Result) error {
	same := func(d remote.Command, err error) bool { return err == nil && c.Same(d) }
	if same(h.Snapshots().SnapshotStatus(plain)) {
		// An unreadable snapshot is a result of the inspection, not a failure.
		info, err := ParseSnapshotStatus(res.Stdout)
		if err = cmp.Or(res.Check(s.Node, c), err); err != nil {
			s.Error = remote.Clean(err.Error())
		}
		s.Revision, s.TotalKeys, s.Version = info.Revision, info.TotalKeys, info.Version
		return nil
	}
	if err := res.Check(s.Node, c); err != nil {
		return err
	}
	switch {
	case same(h.Snapshots().SnapshotOwner(s.Path)):
		ApplyOwner(s, h, res)
	case same(h.Snapshots().CheckSnapshot(plain)):
		check, err := ParseCheckSnapshot(res.Stdout)
		if err != nil {
			return err
		}
		s.ContentBytes, s.ContentSHA256, s.Hash, s.EtcdSum = check.SizeBytes, check.SHA256, check.Hash, check.EtcdSum
		s.PeerURLs, s.CopiedDB = check.PeerURLs, isCopiedDB(check.SizeBytes)
	case same(h.FileSHA256(s.Path)):
		sums, err := ParseSums(res.Stdout)
		if err != nil {
			return err
		}
		sum, ok := sums[s.Path]
		if !ok {
			return errors.New("the file does not exist")
		}
		s.SHA256, s.SizeBytes = sum.SHA256, sum.SizeBytes
	}
	return nil
}

// ApplyInspection stores the result of the agent's inspection in s.
func ApplyInspection(s *Snapshot, x etcddb.Inspection) {
	ApplyCopy(s, x.Copy)
	s.SHA256, s.ContentSHA256, s.Hash, s.EtcdSum = x.SHA256, x.ContentSHA256, SnapshotHash(x.Hash), x.EtcdSum
	s.CopiedDB = isCopiedDB(x.ContentBytes)
	if x.Condition != etcddb.Whole {
		x.Node = s.Node
		s.Error, s.Why = remote.Clean(x.Error), x.Renamed(nodepath.Join(s.Node, s.Path)).Explain()
	}
}

// isCopiedDB reports whether size is whole pages, as for a database file. A snapshot's SHA-256 adds 32 bytes to that.
func isCopiedDB(size int64) bool { return size > 0 && size%512 == 0 }

// ApplyOwner sets s.Doubt from the result of SnapshotOwner.
func ApplyOwner(s *Snapshot, h Host, res remote.Result) {
	s.Doubt = SnapshotDoubt{Reason: "unknown", Path: s.Path}
	if files := ParseSnapshotFiles(res.Stdout, s.Node, ListEtcdUsers(h.Facts)); len(files) == 1 {
		s.Doubt = files[0].Doubt
	}
}
