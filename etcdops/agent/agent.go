// Package agent serves the requests of package protocol on a node. Only novatui calls it, so it has no help texts
// and reads no configuration.
package agent

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/signal"
	"path/filepath"
	"strconv"
	"syscall"
	"time"

	"github.com/novatui/novatui/etcdops/agent/protocol"
	"github.com/novatui/novatui/etcdops/data/backupfile"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/data/mirrorpod"
	"github.com/novatui/novatui/etcdops/data/raftlog"
	"github.com/novatui/novatui/internal/etcdutlcmd"
	"github.com/novatui/novatui/internal/text/untrusted"
)

// Exit statuses, as novatui's.
const (
	exitFailed = 1
	exitUsage  = 2
)

// exitDelay is how long a request may outlast its deadline. A read from a dead disk ignores the context.
const exitDelay = 5 * time.Second

// IsCalled reports whether a command line is a request to the agent.
func IsCalled(args []string) bool { return len(args) > 1 && args[1] == protocol.Prefix }

// Main runs the agent with a command line, and returns its exit status.
func Main(args []string) int {
	switch {
	case IsCalled(args):
		return serveCommandLine(args[2:])
	case filepath.Base(args[0]) == "etcdutl":
		return runEtcdutl(args[1:])
	}
	fmt.Fprintf(os.Stderr, "novatui-agent, protocol %d: novatui uploads and runs this program; see novatui --help\n", protocol.Version)
	return exitUsage
}

// runEtcdutl runs etcdutl's own `snapshot` and `version` commands.
func runEtcdutl(args []string) int {
	root := etcdutlcmd.NewRoot("The snapshot commands of etcdutl.")
	root.SetArgs(args)
	if root.Execute() != nil { // cobra has printed the error
		return exitFailed
	}
	return 0
}

func serveCommandLine(args []string) int {
	request, options, err := protocol.Decode(args)
	if err == nil {
		err = backupfile.SetLimits(options.Limits)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, untrusted.OneLine(err.Error()))
		return exitUsage
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	ctx, cancel := context.WithTimeout(ctx, options.Timeout)
	defer cancel()
	defer time.AfterFunc(options.Timeout+exitDelay, func() { os.Exit(exitFailed) }).Stop()
	if err := serve(ctx, request, os.Stdin, os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, untrusted.OneLine(err.Error()))
		return exitFailed
	}
	return 0
}

func serve(ctx context.Context, request protocol.Request, in io.Reader, out io.Writer) error {
	switch r := request.(type) {
	case *protocol.Ready:
		return r.WriteResponse(out)
	case *protocol.Search:
		return r.WriteResponse(out, etcddb.Search(ctx, r.Places))
	case *protocol.Index:
		index, err := etcddb.ReadPackedIndex(ctx, r.Root, r.File)
		if err != nil {
			return fmt.Errorf("indexing %s: %w", r.File, err)
		}
		return r.WriteResponse(out, index)
	case *protocol.Inspect:
		inspection, err := etcddb.Inspect(ctx, r.Root, r.File)
		if errors.Is(err, fs.ErrNotExist) {
			inspection.Problem, inspection.Error = etcddb.ProblemAbsent, "no such file"
		} else if err != nil {
			return fmt.Errorf("inspecting %s: %w", r.File, err)
		}
		return r.WriteResponse(out, inspection)
	case *protocol.Select:
		selected, err := etcddb.Select(ctx, r.Root, r.File, r.Selection)
		if err != nil {
			return fmt.Errorf("reading objects in %s: %w", r.File, err)
		}
		return r.WriteResponse(out, selected)
	case *protocol.Usage:
		measured, err := kubeobject.Measure(ctx, r.File, r.Registry)
		if err != nil {
			return fmt.Errorf("measuring %s: %w", r.File, err)
		}
		return r.WriteResponse(out, measured)
	case *protocol.Members:
		return serveMembers(ctx, r, out)
	case *protocol.MirrorPods:
		return serveMirrorPods(ctx, r, out)
	case *protocol.Unpack:
		result, err := unpack(ctx, r, in)
		if err != nil {
			return fmt.Errorf("unpacking %s: %w", r.File, err)
		}
		return r.WriteResponse(out, result)
	}
	return serveEncryption(ctx, request, in, out)
}

func serveMembers(ctx context.Context, r *protocol.Members, out io.Writer) error {
	members, err := raftlog.ReadMembers(ctx, r.WAL, r.Snap)
	if err != nil {
		return fmt.Errorf("reading the members in %s: %w", r.WAL, err)
	}
	listed := make([]etcddb.ListedMember, len(members))
	for i, m := range members {
		listed[i] = etcddb.ListedMember{ID: strconv.FormatUint(m.ID, 16), Name: m.Name, PeerURLs: m.PeerURLs, ClientURLs: m.ClientURLs, Learner: m.Learner}
	}
	return r.WriteResponse(out, listed)
}

func serveMirrorPods(ctx context.Context, r *protocol.MirrorPods, out io.Writer) error {
	values, err := mirrorpod.Read(ctx, r.Query)
	if err != nil {
		return err
	}
	return r.WriteResponse(out, values)
}

func unpack(ctx context.Context, r *protocol.Unpack, in io.Reader) (string, error) {
	r.ComparedLater = true // By restore.sh, as for a node's own gzip and tar.
	if r.File == protocol.Stdin {
		return r.UnpackStream(ctx, in, r.StdinBytes)
	}
	return r.UnpackFile(ctx, r.File)
}
