// Package download copies the output of a command on a node, up to a limit. A node is not trusted to end its output,
// and must not fill this machine's memory or disk.
package download

import (
	"context"
	"io"

	"github.com/novatui/novatui/remote"
)

// Request is a command whose standard output is downloaded.
type Request struct {
	Node    string
	Command remote.Command
	// Limit is the most bytes that are accepted, and TooLarge the error for more.
	Limit    int64
	TooLarge error
	// Bulk is as in remote.Streams.
	Bulk bool
}

// Copy writes the output to a writer, and fails unless the command succeeds. What came before a failure stays written:
// a rescue uses the readable part of a database. The result is zero if the command did not run to its end.
func Copy(ctx context.Context, conn remote.Conn, r Request, to io.Writer) (remote.Result, error) {
	result, err := conn.Run(ctx, r.Command, remote.Streams{Stdout: Limit(to, r.Limit, r.TooLarge), Bulk: r.Bulk})
	if err != nil {
		return remote.Result{}, err
	}
	return result, result.Check(r.Node, r.Command)
}

// Limit returns a writer that passes on the first limit bytes, and fails with tooLarge if more follow.
func Limit(to io.Writer, limit int64, tooLarge error) io.Writer {
	return &limitedWriter{to, max(limit, 0), tooLarge}
}

type limitedWriter struct {
	to       io.Writer
	left     int64
	tooLarge error
}

func (w *limitedWriter) Write(p []byte) (int, error) {
	n, err := w.to.Write(p[:min(int64(len(p)), w.left)])
	w.left -= int64(n)
	if err == nil && n < len(p) {
		err = w.tooLarge
	}
	return n, err
}
