package nodeops

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// agentSource is an OwnProgram that can also provide novatui-agent for any CPU architecture.
type agentSource interface {
	// CheckAgent returns why FindAgent would fail. It is quick, and builds nothing.
	CheckAgent(arch string) error
	FindAgent(ctx context.Context, node, arch string) (OwnProgram, error)
}

// FindAgentSource returns the source of the node's agent and the node's GOARCH. ok is false if only own can run: on a
// lab node, and on a system for which there is no agent.
func FindAgentSource(h Host, own OwnProgram) (source agentSource, arch string, ok bool) {
	source, ok = own.(agentSource)
	if system, _, _ := strings.Cut(h.Facts.Host.Kernel, " "); !ok || h.Facts.Root != "" || system != "Linux" {
		return nil, "", false
	}
	for arch, names := range MachineArchs {
		if slices.Contains(names, h.Facts.Host.Arch) {
			return source, arch, true
		}
	}
	return nil, "", false
}

// ChooseAgent returns the binary that is uploaded to the node. It may have to be built first.
func (h Host) ChooseAgent(ctx context.Context, own OwnProgram) (OwnProgram, ProgramFacts, error) {
	if source, arch, ok := FindAgentSource(h, own); ok {
		var err error
		if own, err = source.FindAgent(ctx, h.Facts.Node, arch); err != nil {
			return nil, ProgramFacts{}, AsProgramError(err)
		}
	}
	facts, err := h.Fitting(own)
	return own, facts, err
}

// OwnProgram is a binary that serves the agent's requests: novatui-agent, or novatui itself.
type OwnProgram interface {
	// Describe returns the binary's platform, size and checksum, or an error that explains why no node can run it.
	Describe() (ProgramFacts, error)
	// Packed returns the binary compressed with gzip.
	Packed() ([]byte, error)
}

// ProgramFacts identifies an agent binary and the platform that it runs on.
type ProgramFacts struct {
	System    string `json:"system"`    // GOOS: linux
	Processor string `json:"processor"` // GOARCH: amd64
	SizeBytes int64  `json:"size_bytes"`
	SHA256    string `json:"sha256"`
}

// FileName returns the name of the agent binary on a node. Only novatui creates files with such a name.
func FileName(p ProgramFacts) string { return "novatui-" + p.SHA256[:16] }

// MachineArchs maps each GOARCH to the names that uname -m prints for it.
var MachineArchs = map[string][]string{
	"amd64": {"x86_64", "amd64"}, "arm64": {"aarch64", "arm64"}, "386": {"i386", "i486", "i586", "i686"},
	"arm": {"armv6l", "armv7l"}, "ppc64le": {"ppc64le"}, "s390x": {"s390x"}, "riscv64": {"riscv64"}, "loong64": {"loongarch64"},
}

// CheckArch returns an error if the binary is built for another OS or architecture than the node's.
func CheckArch(p ProgramFacts, h HostFacts) error {
	system, _, _ := strings.Cut(h.Kernel, " ")
	fits := strings.EqualFold(system, p.System)
	for _, m := range MachineArchs[p.Processor] {
		if fits && m == h.Arch {
			return nil
		}
	}
	return noProgram("machine", "system", cmp.Or(system, "?"), "processor", cmp.Or(remote.Clean(h.Arch), "?"), "ours", p.System+"/"+p.Processor)
}

// ErrNoProgram means that the agent cannot run on a node and that retrying will not help. The wrapping error holds the
// reason as a msg.Error. Callers fall back to the node's own tools.
var ErrNoProgram = errors.New("the agent cannot run on the node")

type programError struct{ why msg.Error }

func (e programError) Error() string { return e.why.Error() }

func (e programError) Unwrap() []error { return []error{e.why, ErrNoProgram} }

func noProgram(reason string, pairs ...any) error {
	return programError{msg.Error{Msg: msg.M("program."+reason, pairs...)}}
}

// Fitting describes own and checks that the node can run it. A lab node has the agent preinstalled and gets no upload,
// so a failure to describe own is ignored there.
func (h Host) Fitting(own OwnProgram) (ProgramFacts, error) {
	facts, err := own.Describe()
	switch {
	case err != nil && h.Facts.Root != "":
		return ProgramFacts{SHA256: strings.Repeat("0", 64)}, nil
	case err != nil:
		return facts, AsProgramError(err)
	}
	return facts, CheckArch(facts, h.Facts.Host)
}

// AsProgramError makes err match ErrNoProgram if it holds a message for the operator (msg.Error).
func AsProgramError(err error) error {
	if said, ok := errors.AsType[msg.Error](err); ok {
		return programError{said}
	}
	return fmt.Errorf("finding the agent: %w", err)
}

// OnNode is an encoded request to the agent: `novatui-agent on-node ARGS…`.
type OnNode struct {
	Args []string
	// Limit is the timeout on the node; 0 means one minute.
	Limit time.Duration
	// MaxOutput limits the response, in bytes; 0 means remote.DefaultMaxOutput.
	MaxOutput int
	// Input is the agent's standard input, for what must not be on a command line.
	Input []byte
}

// IsOwnTool reports whether path is the one reserved on the node for the agent acting as etcdutl.
func (h Host) IsOwnTool(path string) bool {
	return path == AgentEtcdutlPath(h, false) || h.Facts.Root != "" && path == AgentEtcdutlPath(h, true)
}

// agentTimeout allows for checking the agent on a busy node, uploadTimeout for uploading it over a slow link.
const (
	agentTimeout  = time.Minute
	uploadTimeout = 10 * time.Minute
)

// CheckAgentCommand checks for the agent and, if it is installed, runs the request do. known is the stamp of a file
// that has already been verified. ReadProgram parses the output.
func CheckAgentCommand(h Host, what string, p ProgramFacts, known string, do OnNode) remote.Command {
	if !IsStamp(known) {
		known = ""
	}
	return h.buildAgentCommand(what, remote.Read, agentTimeout, []string{FileName(p), strconv.FormatInt(p.SizeBytes, 10), p.SHA256, known}, do)
}

// UploadAgentCommand is like CheckAgentCommand, but first installs the agent from standard input.
func UploadAgentCommand(h Host, p ProgramFacts, do OnNode) remote.Command {
	return h.buildAgentCommand("put", remote.Change, uploadTimeout, []string{FileName(p), strconv.FormatInt(p.SizeBytes, 10), p.SHA256, ""}, do)
}

// BringTool returns the commands that make the agent available as OwnSnapshotTool: look checks for it, and put reads
// the compressed binary from standard input. Their slots are filled from ProgramFacts.Slots, so that a plan does not
// depend on the novatui build that made it.
func (h Host) BringTool() (look, put remote.Command) {
	slots := []string{"novatui-@{" + slotProgram + "}", "@{" + slotProgramSize + "}", "@{" + slotProgramSum + "}", ""}
	return h.buildAgentCommand("tool", remote.Read, agentTimeout, slots, OnNode{}), h.buildAgentCommand("put", remote.Change, uploadTimeout, slots, OnNode{})
}

// Slots of BringTool.
const (
	slotProgram     = "novatui-id"
	slotProgramSize = "novatui-size"
	slotProgramSum  = "novatui-sha256"
)

// Slots returns the values for the slots of BringTool.
func (p ProgramFacts) Slots() map[string]string {
	return map[string]string{
		slotProgram: p.SHA256[:16], slotProgramSize: strconv.FormatInt(p.SizeBytes, 10), slotProgramSum: p.SHA256,
	}
}

func (h Host) buildAgentCommand(what string, effect remote.Effect, timeout time.Duration, file []string, do OnNode) remote.Command {
	limit := cmp.Or(do.Limit, time.Minute)
	args := slices.Concat([]string{what, h.Facts.Root, AgentDir(h)}, file, []string{strconv.Itoa(int(limit / time.Second))}, do.Args)
	c := script.Command("node-program.sh", effect, timeout+limit, msg.M("command.node-program"), args...)
	c.MaxOutput = cmp.Or(do.MaxOutput, remote.DefaultMaxOutput) + 1000 // plus the script's header
	c.Quiet = effect == remote.Read
	return c
}

// AgentDir returns the directory of the agent binary on a node.
func AgentDir(h Host) string { return path.Join(h.Path(script.Dir), "bin") }

// AgentEtcdutlPath returns the path under which the agent acts as etcdutl. In a lab, no injected fault removes it.
func AgentEtcdutlPath(h Host, lab bool) string {
	if lab {
		return h.Path("/usr/lib/novatui/etcdutl")
	}
	return path.Join(AgentDir(h), "etcdutl")
}

// ProgramAnswer is the parsed output of node-program.sh. If There is false, the agent is missing but can be uploaded.
type ProgramAnswer struct {
	There  bool
	Output []byte // of the agent
	Lab    bool
	Stamp  string
}

// ReadProgram parses the output of a command that checks for or uploads the agent.
func (h Host) ReadProgram(p ProgramFacts, c remote.Command, res remote.Result) (ProgramAnswer, error) {
	head, output, whole := bytes.Cut(res.Stdout, []byte("\n\n"))
	said := script.Answer(head)
	switch {
	case whole && said["result"] == "missing" && c.Effect == remote.Read:
		return ProgramAnswer{}, nil
	case whole && said["why"] != "":
		return ProgramAnswer{}, p.explainFailure(said["why"], remote.Clean(said["said"]))
	case !whole || said["result"] != "there" || !IsStamp(said["stamp"]):
		return ProgramAnswer{}, fmt.Errorf("running novatui on %s: %w", h.Facts.Node,
			cmp.Or(res.Check(h.Facts.Node, c), errors.New("the script printed no result")))
	}
	a := ProgramAnswer{There: true, Stamp: said["stamp"], Lab: said["lab"] != "", Output: output}
	if a.Lab && isRequestRejected(res) { // A lab keeps the binary that started it.
		return ProgramAnswer{}, noProgram("lab")
	}
	err := res.Check(h.Facts.Node, c)
	if err == nil && res.Truncated {
		err = fmt.Errorf("running novatui on %s: its output is longer than %d bytes", h.Facts.Node, c.MaxOutput)
	}
	return a, err
}

// isRequestRejected reports whether the agent did not understand its command line. A crash of Go has the same status.
func isRequestRejected(res remote.Result) bool {
	const exitUsage = 2
	return res.Exit == exitUsage && !bytes.Contains(res.Stderr, []byte("goroutine "))
}

// explainFailure returns the error for a failure reason that node-program.sh reported.
func (p ProgramFacts) explainFailure(reason, said string) error {
	switch reason {
	case "gzip", "lab":
		return noProgram(reason)
	case "owner", "noexec", "read-only", "write":
		return noProgram(reason, "path", said)
	case "policy":
		return noProgram(reason, "said", said)
	case "room":
		return noProgram(reason, "need", p.SizeBytes>>20+1, "free", said)
	}
	return noProgram("start", "said", said)
}
