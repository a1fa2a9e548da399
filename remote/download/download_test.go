package download

import (
	"bytes"
	"context"
	"errors"
	"io"
	"testing"
	"time"

	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/test/testkit/remotetest"
)

var errTooLarge = errors.New("too large")

// copyChunks downloads at most five bytes from a node that sends some chunks, and then ends as end says.
func copyChunks(ctx context.Context, t *testing.T, to io.Writer, end func(context.Context) (remote.Result, error), chunks ...string) (remote.Result, error) {
	t.Helper()
	conn := remotetest.NewConn(t, remote.Node{Name: "m1"})
	conn.Expect("cat", "/file").Do(func(ctx context.Context, _ remote.Command, s remote.Streams) (remote.Result, error) {
		if !s.Bulk {
			t.Error("the transport was not told of a bulk transfer")
		}
		for _, chunk := range chunks {
			if _, err := io.WriteString(s.Stdout, chunk); err != nil {
				return remote.Result{}, err
			}
		}
		return end(ctx)
	})
	command := remote.Command{Argv: []string{"cat", "/file"}, Effect: remote.Read, Timeout: time.Minute}
	return Copy(ctx, conn, Request{Node: "m1", Command: command, Limit: 5, TooLarge: errTooLarge, Bulk: true}, to)
}

func succeed(context.Context) (remote.Result, error) { return remote.Result{}, nil }

func TestCopyStopsAtTheLimit(t *testing.T) {
	for name, c := range map[string]struct {
		chunks []string
		want   string
		err    error
	}{
		"empty":              {nil, "", nil},
		"below":              {[]string{"12", "34"}, "1234", nil},
		"exactly":            {[]string{"123", "45", ""}, "12345", nil},
		"one byte more":      {[]string{"12345", "6"}, "12345", errTooLarge},
		"in a larger chunk":  {[]string{"123", "4567"}, "12345", errTooLarge},
		"in the first chunk": {[]string{"1234567"}, "12345", errTooLarge},
	} {
		var out bytes.Buffer
		_, err := copyChunks(t.Context(), t, &out, succeed, c.chunks...)
		if !errors.Is(err, c.err) || out.String() != c.want {
			t.Errorf("%s: got %q, %v; want %q, %v", name, &out, err, c.want, c.err)
		}
	}
}

func TestCopyReportsAShortRead(t *testing.T) {
	var out bytes.Buffer
	result, err := copyChunks(t.Context(), t, &out, func(context.Context) (remote.Result, error) {
		return remote.Result{Exit: 1, Stderr: []byte("Input/output error")}, nil
	}, "12")
	var exit *remote.ExitError
	if !errors.As(err, &exit) || exit.Node != "m1" || result.Exit != 1 || out.String() != "12" {
		t.Errorf("got %q, status %d, %v; want the readable part and the failure on m1", &out, result.Exit, err)
	}
}

func TestCopyEndsWithItsContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	result, err := copyChunks(ctx, t, io.Discard, func(ctx context.Context) (remote.Result, error) {
		cancel()
		return remote.Result{Truncated: true}, ctx.Err()
	}, "12")
	if !errors.Is(err, context.Canceled) || result.Truncated {
		t.Errorf("got %+v, %v; want no result and a cancellation", result, err)
	}
}

func TestCopyReportsItsWriter(t *testing.T) {
	full := errors.New("no space left")
	reader, writer := io.Pipe()
	reader.CloseWithError(full)
	if _, err := copyChunks(t.Context(), t, writer, succeed, "1234567"); !errors.Is(err, full) {
		t.Errorf("got %v, want %v", err, full)
	}
}
