// Package control is how a program reaches the supervisor of a lab: it sends a request of
// one line over a loopback port, with a token that only the lab's owner can read. The
// package knows nothing of etcd, so that systemctl, journalctl, crictl and kubelet of a lab
// can be a small program that starts at once (test/testkit/systemctl): a repair starts them hundreds
// of times.
package control

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"
)

// The environment of a lab's processes. Every process of a lab has EnvLab, which is how
// the guard and Down find them.
const (
	EnvLab  = "NOVATUI_LAB"      // the lab's folder
	EnvNode = "NOVATUI_LAB_NODE" // the node that an SSH session is on
)

// StateDir is the supervisor's folder in that of the lab.
const StateDir = ".lab"

// BesideProgram ends the name of the small program that plays systemctl and journalctl of
// a lab, where one lies beside the program that plays the lab.
const BesideProgram = "-systemctl"

// ErrNotRunning: no supervisor answers for this folder.
var ErrNotRunning = errors.New("no lab is running there")

// Address is how to reach a supervisor.
type Address struct {
	Port  int    `json:"port"`
	Token string `json:"token"`
}

// File is where the supervisor of the lab in a folder leaves its address, beside what else
// it has to say. Only the lab's owner can read it.
func File(dir string) string { return filepath.Join(dir, StateDir, "lab.json") }

// Read reads that file.
func Read(dir string, into any) error {
	b, err := os.ReadFile(File(dir))
	if err != nil {
		return fmt.Errorf("reading lab.json: %w", err)
	}
	if err := json.Unmarshal(b, into); err != nil {
		return fmt.Errorf("reading lab.json: %w", err)
	}
	return nil
}

// Operations of the control port.
const (
	OpTool   = "tool" // systemctl, journalctl, crictl, ctr or kubelet on a node
	OpStatus = "status"
	OpBreak  = "break"
	// OpPowerOn switches nodes on again.
	OpPowerOn = "power-on"
	OpDown    = "down"
	OpInstall = "install"
	OpAnimate = "animate"
)

// Request is the one line that a client of the control port sends. Ending the connection
// cancels it.
type Request struct {
	Token string   `json:"token"`
	Op    string   `json:"op"`
	Node  string   `json:"node,omitempty"`
	Tool  string   `json:"tool,omitempty"`
	Args  []string `json:"args,omitempty"`
	Fault string   `json:"fault,omitempty"`
	Nodes []string `json:"nodes,omitempty"`
}

// Reply is one of the lines that come back; the last one has Done.
type Reply struct {
	Out    []byte          `json:"out,omitempty"`
	Err    []byte          `json:"err,omitempty"`
	Done   bool            `json:"done,omitempty"`
	Exit   int             `json:"exit,omitempty"`
	Error  string          `json:"error,omitempty"`
	Kind   string          `json:"kind,omitempty"` // of Error, for errors.Is
	Result json.RawMessage `json:"result,omitempty"`
}

// Call sends a request to the supervisor, passes its streams on, and returns the last
// reply. That one may hold an error of the supervisor's own.
func (a Address) Call(ctx context.Context, r Request, stdout, stderr io.Writer) (Reply, error) {
	r.Token = a.Token
	dialer := net.Dialer{Timeout: 5 * time.Second}
	conn, err := dialer.DialContext(ctx, "tcp", fmt.Sprintf("127.0.0.1:%d", a.Port))
	if err != nil {
		return Reply{}, fmt.Errorf("%w: %w", ErrNotRunning, err)
	}
	defer conn.Close()
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	defer stop()
	if err := json.NewEncoder(conn).Encode(r); err != nil {
		return Reply{}, fmt.Errorf("contacting the lab: %w", err)
	}
	dec := json.NewDecoder(conn)
	for {
		var answer Reply
		if err := dec.Decode(&answer); err != nil {
			if ctx.Err() != nil {
				return Reply{}, fmt.Errorf("contacting the lab: %w", ctx.Err())
			}
			return Reply{}, fmt.Errorf("%w: the supervisor disconnected: %w", ErrNotRunning, err)
		}
		if _, err := stdout.Write(answer.Out); err != nil {
			return Reply{}, fmt.Errorf("forwarding the lab's output: %w", err)
		}
		if _, err := stderr.Write(answer.Err); err != nil {
			return Reply{}, fmt.Errorf("forwarding the lab's output: %w", err)
		}
		if answer.Done {
			return answer, nil
		}
	}
}

// Play is one of these tools on a node: it asks the supervisor of the lab that the
// environment names, or that the link lies in, and returns the exit status.
func Play(args []string) int {
	tool, dir, name := filepath.Base(args[0]), os.Getenv(EnvLab), os.Getenv(EnvNode)
	if dir == "" || name == "" {
		root := locateNode(args[0])
		dir, name = filepath.Dir(root), filepath.Base(root)
	}
	var supervisor Address
	if err := Read(dir, &supervisor); err != nil {
		fmt.Fprintf(os.Stderr, "%s: this is not a node of a lab: %v\n", tool, err)
		return 1
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	if tool == "journalctl" {
		// As in systemd since 246: following ends when nobody reads any more. The
		// goroutine belongs to the process.
		go func() {
			defer func() { _ = recover() }()
			waitForHangup(os.Stdout)
			cancel()
		}()
	}
	answer, err := supervisor.Call(ctx, Request{Op: OpTool, Node: name, Tool: tool, Args: args[1:]}, os.Stdout, os.Stderr)
	if ctx.Err() != nil {
		return 1
	}
	if err == nil && answer.Error != "" {
		err = errors.New(answer.Error)
	}
	if err != nil {
		fmt.Fprintf(os.Stderr, "Failed to connect to bus: %v\n", err)
		return 1
	}
	return answer.Exit
}

// locateNode returns the node's directory for the name that ROOT/usr/bin/TOOL was started by. The link is not
// followed, because it leads out of the lab.
func locateNode(name string) string {
	if found, _ := exec.LookPath(name); found != "" { // A relative entry of PATH gives both a path and an error.
		name = found
	}
	if abs, err := filepath.Abs(name); err == nil {
		name = abs
	}
	return filepath.Dir(filepath.Dir(filepath.Dir(name)))
}

// waitForHangup returns when the other side of an output is closed.
func waitForHangup(f *os.File) {
	fds := []unix.PollFd{{Fd: int32(f.Fd())}}
	for {
		_, err := unix.Poll(fds, -1)
		if !errors.Is(err, unix.EINTR) && (err != nil || fds[0].Revents != 0) {
			return
		}
	}
}
