package engine

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"syscall"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
)

// LocalFile is a file on this machine, with the content that a plan expects.
type LocalFile struct {
	Path      string
	SizeBytes int64
	SHA256    string
}

// Upload runs a declared command with a file of this machine as its input, and notes the progress. No byte is sent
// unless the file has the expected content: a run that was adopted from the nodes could name any file. The file may
// still change meanwhile, so the command or the step must verify what has arrived.
func (x *Exec) Upload(ctx context.Context, file LocalFile, node string, write remote.Command) error {
	to, err := x.admit(node, write)
	if err != nil {
		return err
	}
	if to.Stdin != "" || to.Detach {
		return fmt.Errorf("uploading to %s: %q takes no input", node, to.Short())
	}
	f, err := file.open(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }() // it was only read
	var noted time.Time
	note := func(done int64) {
		if file.SizeBytes >= worthNoting && (done == file.SizeBytes || time.Since(noted) >= copyNoteEvery) {
			noted = time.Now()
			x.Note(msg.M("engine.uploading", "done", megabytes(done), "total", megabytes(file.SizeBytes), "percent", 100*done/file.SizeBytes))
		}
	}
	input := &countingReader{ctx: ctx, from: io.NewSectionReader(f, 0, file.SizeBytes), report: note}
	if _, err := x.checked(ctx, node, to, remote.Streams{Stdin: input, Bulk: true}); err != nil {
		return fmt.Errorf("uploading %s to %s: %w", file.Path, node, err)
	}
	return nil
}

// open returns the file if it has the expected content.
func (l LocalFile) open(ctx context.Context) (*os.File, error) {
	f, err := os.OpenFile(l.Path, os.O_RDONLY|syscall.O_NONBLOCK, 0) // a pipe of that name would block
	if errors.Is(err, fs.ErrNotExist) {
		return nil, msg.Error{Msg: msg.M("engine.upload-absent", "path", l.Path)}
	}
	if err != nil {
		return nil, fmt.Errorf("opening the file to upload: %w", err)
	}
	sum := sha256.New()
	_, err = io.Copy(sum, &countingReader{ctx: ctx, from: io.NewSectionReader(f, 0, l.SizeBytes+1), report: func(int64) {}})
	if err == nil && hex.EncodeToString(sum.Sum(nil)) != l.SHA256 {
		err = msg.Error{Msg: msg.M("engine.upload-changed", "path", l.Path)}
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("verifying the file to upload: %w", err), f.Close())
	}
	return f, nil
}

// countingReader reports how much has been read, and ends with its context.
type countingReader struct {
	ctx    context.Context
	from   io.Reader
	done   int64
	report func(done int64)
}

func (c *countingReader) Read(p []byte) (int, error) {
	if err := c.ctx.Err(); err != nil {
		return 0, err
	}
	n, err := c.from.Read(p)
	if c.done += int64(n); n > 0 {
		c.report(c.done)
	}
	return n, err
}
