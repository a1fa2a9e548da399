package stepkit

import (
	"context"
	"strconv"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

// UploadFile makes sure that a node has a file of this machine at dest, which is in the run directory. The step reads
// the local file only if the node lacks it, so a run can be resumed without it. The caller gives the step its texts.
func (sb Snapshot) UploadFile(kind planning.StepKind, file engine.LocalFile, node, dest string) engine.Step {
	h := sb.Host(node)
	put, putErr := h.PutFile(dest, strconv.FormatInt(file.SizeBytes, 10), file.SHA256)
	sum, sumErr := h.FileSHA256(dest)
	s := sb.uploadWith(kind, file, sb.On(node, put, putErr))
	s.Checks = []engine.NodeCommand{sb.On(node, sum, sumErr)}
	s.Probe = func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
		got, err := readSum(ctx, x, node, dest, sum)
		return DoneIf(got == file.SHA256, err) // The command refuses to overwrite another file.
	}
	return s
}

// Upload is Fetch for a snapshot on this machine.
func (sb Snapshot) Upload(b nodeops.Snapshot, node string) engine.Step {
	const kind = "upload"
	h, dest := sb.Host(node), sb.In.SnapshotPath(node)
	file := engine.LocalFile{Path: b.File(), SizeBytes: b.SizeBytes, SHA256: b.SHA256}
	var s engine.Step
	if b.Archive {
		unpack, err := h.Snapshots().Unpack(toPacked(b, true), dest)
		s = sb.uploadWith(kind, file, sb.On(node, unpack, err))
	} else {
		s = sb.UploadFile(kind, file, node, dest)
	}
	stat := sb.Stat(node, dest)
	sum, sumErr := h.FileSHA256(dest)
	s.Title, s.Why, s.IfItFails = msg.M("step.upload.title", "path", b.Path, "node", node), msg.M("step.upload.why"), msg.M("step.upload.fail")
	s.Checks = []engine.NodeCommand{stat, sb.On(node, sum, sumErr)}
	s.Probe, s.Verify = sb.probeUnpacked(b, stat, sum), sb.verifyUnpacked(b, stat)
	return s
}

// uploadWith returns a step that makes the run directory, and runs write with the file as its input.
func (sb Snapshot) uploadWith(kind planning.StepKind, file engine.LocalFile, write engine.NodeCommand) engine.Step {
	node := write.Node
	mkdir, mkErr := sb.Host(node).MakeRunDir(sb.In.Request.Tag)
	return engine.Step{
		ID: planning.StepID(kind, node), Node: node, Effect: remote.Change,
		Commands: []engine.NodeCommand{sb.On(node, mkdir, mkErr), write},
		Guards:   sb.GuardIdentity(node), // the file has the cluster's Secrets
		Do: func(ctx context.Context, x *engine.Exec) error {
			if _, err := x.Run(ctx, node, mkdir); err != nil {
				return err
			}
			return x.Upload(ctx, file, node, write.Command)
		},
	}
}
