package nodeops

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/novatui/novatui/assets/msg"
)

// This file is the only place that knows how versions of etcd and its tools differ. The sources are etcd's changelogs
// and measurements on 3.4.45, 3.5.33, 3.6.14 and 3.7.1; docs/dev/etcd.md has the table.

// Version is a release of etcd.
type Version struct{ Major, Minor, Patch int }

// ParseVersion parses a version such as "3.6.14", "v3.6.14" or "3.6.14-rc.0"; ok is false if s is not one.
func ParseVersion(s string) (v Version, ok bool) {
	s = strings.TrimPrefix(strings.TrimSpace(s), "v")
	s, _, _ = strings.Cut(s, "-")
	s, _, _ = strings.Cut(s, "+")
	parts := strings.Split(s, ".")
	if len(parts) < 2 || len(parts) > 3 {
		return Version{}, false
	}
	var n [3]int
	for i, p := range parts {
		var err error
		if n[i], err = strconv.Atoi(p); err != nil || n[i] < 0 || n[i] > 1_000_000 {
			return Version{}, false
		}
	}
	return Version{n[0], n[1], n[2]}, true
}

// String returns the version in the form "3.6.14".
func (v Version) String() string { return fmt.Sprintf("%d.%d.%d", v.Major, v.Minor, v.Patch) }

// AtLeast reports whether v is the given release or a later one.
func (v Version) AtLeast(major, minor, patch int) bool {
	switch {
	case v.Major != major:
		return v.Major > major
	case v.Minor != minor:
		return v.Minor > minor
	}
	return v.Patch >= patch
}

// SameMinor reports whether both are releases of one minor version.
func (v Version) SameMinor(w Version) bool { return v.Major == w.Major && v.Minor == w.Minor }

// SnapshotTool returns the tool that restores and reads snapshots on the node: the installed one, or the agent
// (OwnSnapshotTool) if none is installed or it cannot bump the revision. This is the only place that makes the choice.
// The error wraps ErrToolMissing if neither is available.
func (t ToolVersions) SnapshotTool() (string, error) {
	tool, err := t.installedTool()
	switch why := t.Own.Why; {
	case !LacksTool(t):
	case t.Own.Path != "":
		return OwnSnapshotTool, nil
	case err != nil && !why.Zero():
		return "", toolError{msg.Error{Msg: msg.M("tool.neither", "why", ExplainError(err), "own", why)}}
	}
	return tool, err
}

// LacksTool reports whether the node has no tool that can restore a snapshot and bump the revision. A tool that timed
// out does not count as missing.
func LacksTool(t ToolVersions) bool {
	tool, err := t.installedTool()
	if err != nil {
		return errors.Is(err, ErrToolMissing)
	}
	return !t.canBumpWith(tool)
}

// installedTool returns the node's own snapshot tool: etcdutl since 3.5.0, or etcdctl before 3.6.0. That release
// removed the commands, and its etcdctl snapshot restore prints help and exits 0.
func (t ToolVersions) installedTool() (string, error) {
	if _, ok := ParseVersion(t.Etcdutl); ok {
		return "etcdutl", nil
	}
	if v, ok := ParseVersion(t.Etcdctl); ok && !v.AtLeast(3, 6, 0) {
		return "etcdctl", nil
	}
	if t.CutOff {
		return "", errToolsUnasked
	}
	if t.Etcdutl == "" && t.EtcdutlPath != "" {
		// etcdutl is installed, but a busy node took too long to start it.
		return "", msg.Error{Msg: msg.M("tool.late", "path", t.EtcdutlPath)}
	}
	if lies := CheckRefused(t, "etcdutl", "etcdctl"); lies != nil {
		return "", lies
	}
	return "", toolError{msg.Error{Msg: msg.M("tool.none-restores")}}
}

// CanBump reports whether the snapshot tool supports --bump-revision and --mark-compacted.
func (t ToolVersions) CanBump() bool {
	tool, err := t.SnapshotTool()
	return err == nil && t.canBumpWith(tool)
}

// canBumpWith is CanBump for one tool. The flags exist since 3.4.27 (etcdctl), 3.5.10 and 3.6.0.
func (t ToolVersions) canBumpWith(tool string) bool {
	if tool == OwnSnapshotTool {
		return true
	}
	s := t.Etcdutl
	if tool == "etcdctl" {
		s = t.Etcdctl
	}
	v, ok := ParseVersion(s)
	switch {
	case !ok:
		return false
	case v.Major == 3 && v.Minor == 4:
		return v.Patch >= 27
	case v.Major == 3 && v.Minor == 5:
		return v.Patch >= 10
	}
	return v.AtLeast(3, 6, 0)
}

// CanHashKV reports whether etcdutl supports hashkv (3.6.0).
func (t ToolVersions) CanHashKV() bool {
	v, ok := ParseVersion(t.Etcdutl)
	return ok && v.AtLeast(3, 6, 0)
}

// CanLearner reports whether etcd can promote learners safely. Learners exist since 3.4.0, but before 3.4.24 and 3.5.7
// etcd accepted the promotion of an unstarted learner.
func (t ToolVersions) CanLearner() bool {
	v, ok := ParseVersion(t.Etcd)
	switch {
	case !ok:
		return false
	case v.Major == 3 && v.Minor == 4:
		return v.Patch >= 24
	case v.Major == 3 && v.Minor == 5:
		return v.Patch >= 7
	}
	return v.AtLeast(3, 6, 0)
}

// RunsDataOf reports whether etcd of version run starts on data restored from a snapshot of version from. run must not
// be an older minor version (measured: 3.6 refuses data of 3.7 with `version "3.7.0" is not supported`).
func RunsDataOf(run, from Version) bool {
	return run.SameMinor(from) || run.AtLeast(from.Major, from.Minor, 0)
}
