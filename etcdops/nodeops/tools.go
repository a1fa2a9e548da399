package nodeops

import (
	"errors"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
)

// ToolDoubt says why novatui refuses to run a tool on a node: any user who can replace the binary would become root as
// soon as root runs it (only_roots in lib.sh).
type ToolDoubt struct {
	Tool string `json:"tool"` // etcd, etcdctl or etcdutl
	// Reason is owner (not root's), mode (writable by others), open (in a world-writable directory such as /tmp),
	// runtime (the container runtime did not locate etcd's image) or unknown.
	Reason string `json:"reason"`
	Who    string `json:"who,omitempty"` // the owner's name on the node
	Path   string `json:"path"`          // the tool or one of its parent directories
}

// ErrToolMissing means that no tool on the node supports the operation.
var ErrToolMissing = errors.New("the node lacks the required tool")

// toolError is ErrToolMissing with a message for the user.
type toolError struct{ why msg.Error }

func (e toolError) Error() string { return e.why.Error() }

func (e toolError) Unwrap() []error { return []error{e.why, ErrToolMissing} }

// OwnSnapshotTool is the tool name of the agent when it stands in for etcdutl.
const OwnSnapshotTool = "novatui"

// OwnTool describes the agent as a substitute for a tool that a node lacks.
type OwnTool struct {
	// Path is the agent's path on the node, or the path that a run will upload it to.
	Path string `json:"path,omitempty"`
	// Why is the reason that the agent cannot be used on the node.
	Why msg.Msg `json:"why,omitzero"`
}

// ExplainError converts an error to a message.
func ExplainError(err error) msg.Msg {
	if said, ok := errors.AsType[msg.Error](err); ok {
		return said.Msg
	}
	return msg.Raw(err.Error())
}

// CheckRefused returns an error if one of the named tools is installed but not trusted to run as root.
func CheckRefused(t ToolVersions, names ...string) error {
	i := slices.IndexFunc(t.Refused, func(d ToolDoubt) bool { return slices.Contains(names, d.Tool) })
	if i < 0 {
		return nil
	}
	d, mend := t.Refused[i], t.suggestFix()
	reason := d.Reason
	if mend == "" && reason != "unknown" && reason != "runtime" {
		reason = "open"
	}
	return toolError{msg.Error{Msg: msg.M("tool.refused."+reason, "tool", d.Tool, "who", d.Who, "path", d.Path, "command", mend)}}
}

// suggestFix returns the command line that makes all refused tools safe to run as root. It returns "" if moving them is
// the better fix: a home directory should not be handed to root, nor /tmp locked down.
func (t ToolVersions) suggestFix() string {
	var chown, chmod []string
	for _, d := range t.Refused {
		if d.Reason == "runtime" {
			continue
		}
		if d.Reason == "open" || d.Reason == "unknown" || d.Path == "/" || strings.HasPrefix(d.Path, "/home/") {
			return ""
		}
		to := &chown
		if d.Reason == "mode" {
			to = &chmod
		}
		if path := remote.Quote(d.Path); !slices.Contains(*to, path) {
			*to = append(*to, path)
		}
	}
	var lines []string
	if len(chown) > 0 {
		lines = append(lines, "chown root: "+strings.Join(chown, " "))
	}
	if len(chmod) > 0 {
		lines = append(lines, "chmod go-w "+strings.Join(chmod, " "))
	}
	return strings.Join(lines, " && ")
}

// errToolsUnasked means that it is unknown which tools the node has.
var errToolsUnasked = msg.Error{Msg: msg.M("tool.unasked")}

// Tool returns the path at which the probe found etcd, etcdctl or etcdutl. No other path has had its ownership checked.
func (h Host) Tool(name string) (string, error) {
	v := h.Facts.Versions
	found := map[string]string{"etcd": v.EtcdPath, "etcdctl": v.EtcdctlPath, "etcdutl": v.EtcdutlPath, OwnSnapshotTool: v.Own.Path}[name]
	switch lies := CheckRefused(v, name); {
	case found != "":
		return found, nil
	case lies != nil:
		return "", lies
	case v.CutOff:
		return "", errToolsUnasked
	}
	return "", toolError{msg.Error{Msg: msg.M("tool.missing", "tool", name)}}
}
