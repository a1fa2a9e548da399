// Package change describes how a file of the control plane differs from an earlier version, and how to get that version
// back. Facts, plans and bundles store these types, so they hold no secret: lines are masked, and a splice refers to
// the files on the node for any text that may not be shown.
package change

import (
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
)

// Host stands for the programs that read /etc/hosts.
const Host = "host"

// Source says where the other version of a file comes from.
type Source string

// The sources. The first two were seen to work on the node.
const (
	// FromRecord is novatui's own record on the node.
	FromRecord Source = "record"
	// FromMirrorPod is the last mirror pod in etcd that was ready.
	FromMirrorPod Source = "mirror-pod"
	// FromBackup is the manifest that kubeadm has kept at the last upgrade.
	FromBackup Source = "upgrade-backup"
	// FromConfigMap is the cluster's kubelet-config.
	FromConfigMap Source = "kubelet-config"
	// FromPeer is the same file on a node that works.
	FromPeer Source = "peer"
	// FromCopy is a file beside it, such as config.toml.bak.
	FromCopy Source = "copy"
	// FromUpgrade is the new manifest, with what the operator had added to the old one.
	FromUpgrade Source = "upgrade"
	// FromError is the file without what its program rejects.
	FromError Source = "error"
	// FromAge is no file at all, in the place of one that a unit can do without, and that was written just before it failed.
	FromAge Source = "age"
)

// HasServed reports whether a version from this source is known to have worked on the node.
func (s Source) HasServed() bool { return s == FromRecord || s == FromMirrorPod }

// IsDerived reports whether novatui has made the version up, so that the difference is nothing that happened.
func (s Source) IsDerived() bool { return s == FromUpgrade || s == FromError || s == FromAge }

// Kind says what has happened to a file.
type Kind string

// The kinds of change.
const (
	Edited  Kind = "edited"
	Added   Kind = "added"
	Removed Kind = "removed"
	// Replaced is a file whose content is not compared, such as a certificate or a key.
	Replaced Kind = "replaced"
)

// File is the difference between a file as it is now and its version in one source.
type File struct {
	Path string `json:"path"`
	// Program is the one that reads the file.
	Program string `json:"program"`
	// Kind is empty if only the owner or the mode differs.
	Kind Kind `json:"kind,omitempty"`
	// Source is empty for an Unread file of which no other version is known. From names the peer or the copy.
	Source Source `json:"source,omitempty"`
	From   string `json:"from,omitempty"`
	// Served is when the other version was known to work, and Changed when the file, or the directory of a missing one, was last written.
	// Both are by the operator's clock, and zero if unknown.
	Served  time.Time `json:"served,omitzero"`
	Changed time.Time `json:"changed,omitzero"`
	// IsLast means that no later version is known to have worked, although that would have left a trace.
	IsLast bool `json:"is_last,omitempty"`
	// Unread means that the program has run since before the change, so that its next start meets it.
	Unread bool `json:"unread,omitempty"`
	// IsUnusable means that the file is missing, is empty or does not parse.
	IsUnusable bool   `json:"is_unusable,omitempty"`
	Edits      []Edit `json:"edits,omitempty"`
	// Access is the file's owner and mode, and EarlierAccess those of the other version. Each is zero if unknown.
	Access        Access `json:"access,omitzero"`
	EarlierAccess Access `json:"earlier_access,omitzero"`
	Basis         Basis  `json:"basis,omitzero"`
}

// HasOtherAccess reports whether the owner or the mode has changed.
func (f File) HasOtherAccess() bool {
	return f.Access != Access{} && f.EarlierAccess != Access{} && f.Access != f.EarlierAccess
}

// DescribeSource names the other version.
func (f File) DescribeSource() msg.Msg {
	return msg.M("change.source."+string(f.Source), "from", f.From)
}

// Describe says in a line what has happened to the file, and when.
func (f File) Describe() msg.Msg {
	what := msg.M("change.kind.access", "old", f.EarlierAccess.String(), "new", f.Access.String())
	if f.Kind != "" {
		what = msg.M("change.kind." + string(f.Kind))
	}
	args := []any{"path", f.Path, "what", what, "time", msg.Stamp(f.Changed), "dated", !f.Changed.IsZero(), "program", f.Program, "unread", f.Unread}
	if f.Source == "" {
		return msg.M("change.file.unknown", args...)
	}
	return msg.M("change.file", append(args, "source", f.DescribeSource())...)
}

// Summarize returns the first lines of what was done to the file.
func (f File) Summarize() []string { return Summarize(f.Edits, Edit.FormatDiff) }

// Summarize returns the first lines of some edits, without their indentation. Of a longer edit it has only the settings,
// behind "~" if the edit both removes and adds lines.
func Summarize(edits []Edit, format func(Edit) []string) []string {
	const most, mostOfOne = 4, 2
	var summary []string
	for _, e := range edits {
		lines := format(e)
		switch {
		case len(lines) <= mostOfOne:
			for _, line := range lines {
				summary = append(summary, line[:1]+" "+strings.TrimPrefix(strings.TrimSpace(line[1:]), "- "))
			}
		case len(e.Settings) > most: // an entire file
		case lines[0][0] == lines[len(lines)-1][0]:
			summary = append(summary, lines[0][:1]+" "+strings.Join(e.Settings, ", "))
		default:
			summary = append(summary, "~ "+strings.Join(e.Settings, ", "))
		}
	}
	if len(summary) > most {
		return append(summary[:most-1], "…")
	}
	return summary
}

// Access is an owner, as UID:GID, and an octal mode.
type Access struct {
	Owner string `json:"owner"`
	Mode  string `json:"mode"`
}

func (a Access) String() string { return a.Owner + " " + a.Mode }

// Basis identifies the files that splices refer to, by their SHA-256.
type Basis struct {
	// Sum is that of the changed file; empty if it is missing.
	Sum string `json:"sum,omitempty"`
	// Reference is a file on the node that has the other version.
	Reference    string `json:"reference,omitempty"`
	ReferenceSum string `json:"reference_sum,omitempty"`
}

// Edit is a part of a difference that can be undone by itself, such as a flag together with its volume.
type Edit struct {
	// Settings are the flags, keys and variables that it sets or unsets.
	Settings []string `json:"settings,omitempty"`
	// Line is where it begins in the file.
	Line int `json:"line,omitempty"`
	// Earlier are the lines of the other version, and Current those of the file.
	Earlier []string `json:"earlier,omitempty"`
	Current []string `json:"current,omitempty"`
	// Splices turn the file into the other version. There are none if that needs a secret which no file on the node has.
	Splices []Splice `json:"splices,omitempty"`
}

// FormatDiff returns the lines of what was done to the file.
func (e Edit) FormatDiff() []string { return formatDiff(e.Earlier, e.Current) }

// FormatUndo returns the lines of what undoing it does.
func (e Edit) FormatUndo() []string { return formatDiff(e.Current, e.Earlier) }

func formatDiff(removed, added []string) []string {
	var lines []string
	for _, line := range removed {
		lines = append(lines, "-"+line)
	}
	for _, line := range added {
		lines = append(lines, "+"+line)
	}
	return lines
}

// Span is a range of bytes.
type Span struct {
	Start int `json:"start"`
	End   int `json:"end"`
}

// End is the end of a span that goes to the end of its file.
const End = -1

// Splice replaces a span of the file with a span of the reference, or else with Text.
type Splice struct {
	Cut  Span   `json:"cut"`
	Copy Span   `json:"copy,omitzero"`
	Text string `json:"text,omitempty"`
}

// Baseline says what a node's files were compared with.
type Baseline struct {
	IsCompared bool `json:"is_compared,omitempty"`
	// Recorded is when the node's record was last written; zero if it has none.
	Recorded time.Time `json:"recorded,omitzero"`
	// Unrecorded are the programs of which the record has no file.
	Unrecorded []string `json:"unrecorded,omitempty"`
}

// Upgrade is a run of kubeadm upgrade that has not ended on a node. It is zero if there is none.
type Upgrade struct {
	// IsRunning means that kubeadm is still at work.
	IsRunning bool `json:"is_running,omitempty"`
	// From and To are versions of Kubernetes; empty until the first manifest is replaced.
	From string `json:"from,omitempty"`
	To   string `json:"to,omitempty"`
}
