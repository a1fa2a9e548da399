package stepkit

import (
	"context"
	"fmt"
	"strconv"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

// Snapshot builds the steps that save, verify and distribute snapshots.
type Snapshot struct{ *Builder }

// The checksum and the size of a snapshot that the run has yet to save or read.
const (
	pendingSum  = "@{" + planning.SlotSum + "}"
	pendingSize = "@{" + planning.SlotSize + "}"
)

// NewPending returns the snapshot that the run saves on a node. Slots stand for its checksums until then.
func NewPending(in *planning.Input, node string) nodeops.Snapshot {
	return nodeops.Snapshot{Node: node, Path: in.SnapshotPath(node), SHA256: pendingSum, ContentSHA256: pendingSum}
}

// IsPending reports whether a snapshot is inspected by the run, and was not by the plan.
func IsPending(b nodeops.Snapshot) bool { return b.SHA256 == pendingSum }

// toPacked returns an archive as the argument of Host.Unpack.
func toPacked(b nodeops.Snapshot, arrives bool) nodeops.Packed {
	return nodeops.Packed{
		Path: b.File(), Member: b.Member, Arrives: arrives, Packing: b.Packing, SizeBytes: b.SizeBytes,
		MaxBytes: max(b.ContentBytes+1<<20, 1), SHA256: b.ContentSHA256,
	}
}

// Save saves a snapshot of a running member on its own node.
func (sb Snapshot) Save(node string) []engine.Step {
	h := sb.Host(node)
	save, err := h.Etcdctl().SnapshotSave(sb.In.SnapshotPath(node))
	return []engine.Step{sb.SaveWith(node, sb.On(node, save, err))}
}

// SaveWith makes a snapshot on a node by commands whose last one leaves it at
// SnapshotPath, and checks its hash. Once saved under its name it is not saved
// again.
func (sb Snapshot) SaveWith(node string, commands ...engine.NodeCommand) engine.Step {
	h := sb.Host(node)
	file := sb.In.SnapshotPath(node)
	mkdir, mkErr := h.MakeRunDir(sb.In.Request.Tag)
	commands = append([]engine.NodeCommand{sb.On(node, mkdir, mkErr)}, commands...)
	stat := sb.Stat(node, file)
	check, checkErr := nodeops.HashSnapshot(file)
	status, statusErr := h.Snapshots().SnapshotStatus(file)
	saved := func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
		found, err := RunStat(ctx, x, stat)
		if err != nil || !found[file].Exists() {
			return engine.NotDone, err
		}
		return engine.Done, sb.CheckAndRecord(ctx, x, node, check, status)
	}
	return engine.Step{
		ID: planning.StepID(planning.StepSnapshot, node), Node: node, Effect: remote.Change,
		Title: msg.M("step.snapshot.title", "member", sb.In.Label(node)), Why: msg.M("step.snapshot.why"), IfItFails: msg.M("step.snapshot.fail"),
		Commands: commands,
		Checks:   []engine.NodeCommand{stat, sb.On(node, check, checkErr), sb.On(node, status, statusErr)},
		Probe:    saved,
	}
}

// CheckAndRecord checks a plain snapshot's hash and fills the slots. A
// wrong hash is an error: etcdutl snapshot status would not notice it.
func (sb Snapshot) CheckAndRecord(ctx context.Context, x *engine.Exec, node string, check, status remote.Command) error {
	c, err := RunAndParse(ctx, x, node, check, nodeops.ParseCheckSnapshot, "reading the snapshot verification result on")
	if err != nil {
		return err
	}
	if c.Hash == nodeops.HashBad {
		return msg.Error{Msg: msg.M("snapshot.damaged", "node", node)}
	}
	st, err := RunAndParse(ctx, x, node, status, nodeops.ParseSnapshotStatus, "reading the status of the snapshot on")
	if err != nil {
		return err
	}
	return SetAll(x, map[string]string{
		planning.SlotSum: c.SHA256, planning.SlotSize: strconv.FormatInt(c.SizeBytes, 10),
		planning.SlotRevision: strconv.FormatInt(st.Revision, 10), planning.SlotKeys: strconv.FormatInt(st.TotalKeys, 10),
	})
}

// CopyToSecondNode copies the saved snapshot to a second node (not the one that
// is repaired), where there is one.
func (sb Snapshot) CopyToSecondNode(from, repaired string) []engine.Step {
	to := sb.In.ChooseSecondNode(from, repaired)
	if to == "" {
		return nil
	}
	s := sb.Fetch(NewPending(sb.In, from), to)
	s.ID, s.Title, s.Why, s.IfItFails = planning.StepID(planning.StepCopy, to), msg.M("step.copy.title", "node", to), msg.M("step.copy.why"), msg.M("step.copy.fail")
	return []engine.Step{s}
}

// Verify makes sure, on its own node and before it goes anywhere, that
// the chosen snapshot still is what was inspected when the plan was made: the
// sha256 of the database is the same, so etcd's own checksum in it and what the
// tool read are the same too, and nobody has to read a gigabyte for them again.
// A plain database is used where it lies. An archive is unpacked into the run
// folder there, and compared while it is restored.
func (sb Snapshot) Verify(b nodeops.Snapshot) engine.Step {
	h, db := sb.Host(b.Node), sb.DatabasePath(b, b.Node)
	sum, sumErr := h.FileSHA256(db)
	s := engine.Step{
		ID: planning.StepID("verify", b.Node), Node: b.Node, Effect: remote.Read,
		Title: msg.M("step.verify.title", "path", b.File(), "node", b.Node), Why: msg.M("step.verify.why"), IfItFails: msg.M("step.verify.fail"),
		Checks: []engine.NodeCommand{sb.On(b.Node, sum, sumErr)},
		Verify: func(ctx context.Context, x *engine.Exec) error {
			if err := checkSum(ctx, x, b.Node, db, b, sum); err != nil {
				return err
			}
			return recordSnapshot(x, b)
		},
	}
	if !b.Archive {
		return s
	}
	mkdir, mkErr := h.MakeRunDir(sb.In.Request.Tag)
	unpack, unpackErr := h.Snapshots().Unpack(toPacked(b, false), db)
	stat := sb.Stat(b.Node, db)
	s.Effect, s.Title, s.Why = remote.Change, msg.M("step.unpack.title", "path", b.File(), "node", b.Node), msg.M("step.unpack.why")
	s.Commands = []engine.NodeCommand{sb.On(b.Node, mkdir, mkErr), sb.On(b.Node, unpack, unpackErr)}
	s.Checks = append(s.Checks, stat)
	s.Probe = sb.probeUnpacked(b, stat, sum)
	s.Verify = sb.verifyUnpacked(b, stat)
	return s
}

// recordSnapshot fills the slots of a snapshot that the plan inspected.
func recordSnapshot(x *engine.Exec, s nodeops.Snapshot) error {
	return SetAll(x, map[string]string{
		planning.SlotSum: s.ContentSHA256, planning.SlotSize: strconv.FormatInt(s.ContentBytes, 10),
		planning.SlotRevision: strconv.FormatInt(s.Revision, 10), planning.SlotKeys: strconv.FormatInt(s.TotalKeys, 10),
	})
}

// probeUnpacked probes whether a node has the database from the archive, whole.
// It is compared: what an earlier try left need not have reached the disk when
// the power failed. One that is another is unpacked again; the script renames it
// first.
func (sb Snapshot) probeUnpacked(b nodeops.Snapshot, stat engine.NodeCommand, sum remote.Command) func(context.Context, *engine.Exec) (engine.Probed, error) {
	file := sb.DatabasePath(b, stat.Node)
	return func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
		found, err := RunStat(ctx, x, stat)
		if err != nil || !found[file].Exists() {
			return engine.NotDone, err
		}
		got, err := readSum(ctx, x, stat.Node, file, sum)
		if err != nil || got != b.ContentSHA256 {
			return engine.NotDone, err
		}
		return engine.Done, recordSnapshot(x, b)
	}
}

// verifyUnpacked verifies an unpacking of this moment: the whole archive was read,
// and the file has the right size. Its content is compared where it is used, see
// restoreBeside.
func (sb Snapshot) verifyUnpacked(b nodeops.Snapshot, stat engine.NodeCommand) func(context.Context, *engine.Exec) error {
	file := sb.DatabasePath(b, stat.Node)
	return func(ctx context.Context, x *engine.Exec) error {
		if err := checkSize(ctx, x, stat, file, b.ContentBytes); err != nil {
			return err
		}
		return recordSnapshot(x, b)
	}
}

func checkSize(ctx context.Context, x *engine.Exec, stat engine.NodeCommand, file string, want int64) error {
	found, err := RunStat(ctx, x, stat)
	if f := found[file]; err == nil && (f.Kind != "file" || f.SizeBytes != want) {
		err = msg.Error{Msg: msg.M("snapshot.not-whole", "node", stat.Node, "got", f.SizeBytes, "want", want)}
	}
	return err
}

// DatabasePath returns where the plain database of a snapshot lies, or will lie, on a node.
func (sb Snapshot) DatabasePath(b nodeops.Snapshot, node string) string {
	if node == b.Node && !b.Archive {
		return b.File()
	}
	return sb.In.SnapshotPath(node)
}

// Fetch makes sure that a node's run folder holds the plain database of the
// snapshot, intact, copied from its node through this machine. A plain one is
// compared by sha256. An archive is unpacked while it arrives, and not kept
// there; what came of it is compared while it is restored.
func (sb Snapshot) Fetch(b nodeops.Snapshot, node string) engine.Step {
	src, h := sb.Host(b.Node), sb.Host(node)
	dest := sb.In.SnapshotPath(node)
	mkdir, mkErr := h.MakeRunDir(sb.In.Request.Tag)
	read, readErr := src.CatFile(b.File())
	put, putErr := h.PutFile(dest, formatSize(b), b.SHA256)
	if b.Archive {
		put, putErr = h.Snapshots().Unpack(toPacked(b, true), dest)
	}
	stat := sb.Stat(node, dest)
	sum, sumErr := h.FileSHA256(dest)
	s := engine.Step{
		ID: planning.StepID("distribute", node), Node: node, Effect: remote.Change,
		Title: msg.M("step.distribute.title", "node", node), Why: msg.M("step.distribute.why"), IfItFails: msg.M("step.distribute.fail"),
		Commands: []engine.NodeCommand{sb.On(node, mkdir, mkErr), sb.On(b.Node, read, readErr), sb.On(node, put, putErr)},
		Checks:   []engine.NodeCommand{stat, sb.On(node, sum, sumErr)},
	}
	if b.Archive {
		s.Probe = sb.probeUnpacked(b, stat, sum)
		s.Verify = sb.verifyUnpacked(b, stat)
	} else {
		s.Probe = func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
			found, err := RunStat(ctx, x, stat)
			if err != nil || !found[sb.DatabasePath(b, node)].Exists() {
				return engine.NotDone, err
			}
			return engine.Done, checkSum(ctx, x, node, dest, b, sum) // Another file there is an error: it is never overwritten.
		}
		// The file has got its name from put-file.sh, which has read it back and compared its sha256.
		s.Verify = func(ctx context.Context, x *engine.Exec) error {
			return checkSize(ctx, x, stat, dest, resolveSize(x, b))
		}
	}
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		if _, err := x.Run(ctx, node, mkdir); err != nil {
			return err
		}
		return x.Copy(ctx, b.Node, read, node, put, resolveSize(x, b))
	}
	return s
}

// checkSum checks a copy on another node: with the sha256 of a snapshot that
// was inspected, it is that snapshot.
func checkSum(ctx context.Context, x *engine.Exec, node, file string, b nodeops.Snapshot, sum remote.Command) error {
	want := b.ContentSHA256
	if IsPending(b) {
		want, _ = x.Value(planning.SlotSum)
	}
	got, err := readSum(ctx, x, node, file, sum)
	if err == nil && got != want {
		err = msg.Error{Msg: msg.M("snapshot.other", "node", node, "path", file, "got", got, "want", want)}
	}
	return err
}

// readSum asks for the sha256 of a file; empty when it is not there.
func readSum(ctx context.Context, x *engine.Exec, node, file string, sum remote.Command) (string, error) {
	sums, err := RunAndParse(ctx, x, node, sum, nodeops.ParseSums, "reading the checksum of the snapshot on")
	return sums[file].SHA256, err
}

// formatSize returns the size of a snapshot's file as a command's argument.
func formatSize(b nodeops.Snapshot) string {
	if IsPending(b) {
		return pendingSize
	}
	return strconv.FormatInt(b.SizeBytes, 10)
}

// resolveSize returns how many bytes will be copied, or 0 if that is unknown.
func resolveSize(x *engine.Exec, b nodeops.Snapshot) int64 {
	if !IsPending(b) {
		return b.SizeBytes
	}
	size, _ := x.Value(planning.SlotSize)
	n, _ := strconv.ParseInt(size, 10, 64)
	return n
}

// UploadAgent makes sure that the agent is on a node and starts there.
func (sb Snapshot) UploadAgent(node string) engine.Step {
	h := sb.Host(node)
	probe, put := h.BringTool()
	// ready gives the program its names, and asks a node for it.
	ready := func(ctx context.Context, x *engine.Exec) (engine.Probed, nodeops.ProgramFacts, error) {
		_, own, err := h.ChooseAgent(ctx, sb.Live.Source.OwnProgram())
		if err == nil {
			err = SetAll(x, own.Slots())
		}
		if err != nil {
			return engine.Unknown, own, err
		}
		r, err := x.Try(ctx, node, probe)
		if err != nil {
			return engine.Unknown, own, err
		}
		a, err := h.ReadProgram(own, probe, r)
		p, err := DoneIf(a.There, err)
		return p, own, err
	}
	return engine.Step{
		ID: planning.StepID("program", node), Node: node, Effect: remote.Change,
		Title: msg.M("step.program.title", "node", node), Why: msg.M("step.program.why"), IfItFails: msg.M("step.program.fail"),
		Commands: []engine.NodeCommand{sb.On(node, put, nil)},
		Checks:   []engine.NodeCommand{sb.On(node, probe, nil)},
		Probe: func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
			p, _, err := ready(ctx, x)
			return p, err
		},
		Do: func(ctx context.Context, x *engine.Exec) error {
			p, own, err := ready(ctx, x)
			if err != nil || p == engine.Done {
				return err
			}
			agent, _, err := h.ChooseAgent(ctx, sb.Live.Source.OwnProgram())
			if err != nil {
				return err
			}
			packed, err := agent.Packed()
			if err != nil {
				return fmt.Errorf("compressing the agent: %w", err)
			}
			r, err := x.Send(ctx, node, put, packed)
			if err != nil {
				return err
			}
			_, err = h.ReadProgram(own, put, r)
			return err
		},
	}
}
