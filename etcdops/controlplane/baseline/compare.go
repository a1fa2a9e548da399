package baseline

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/change"
	"github.com/novatui/novatui/internal/lists"
)

// Elsewhere has the earlier versions that do not lie on the node. Each may be missing.
type Elsewhere struct {
	// Pods has the mirror pod with which each component last served.
	Pods map[string]MirrorPod
	// KubeletConfig is the text in the ConfigMap of that name, and IssuingConfig a part of that in kubeadm-config.
	KubeletConfig, IssuingConfig string
	// Peer is a node that works, and Translation turns its texts into this node's.
	Peer        *Survey
	Translation controlplane.Translation
}

// version is a text that a file has had, or could have.
type version struct {
	text   string
	source change.Source
	from   string
	served time.Time
	isLast bool
	access change.Access
	// reference is a file on the node from which its lines can be taken.
	reference, referenceSum, referenceText string
}

// Compare returns how the node's files differ from the versions that have served. For the suspects among the programs it
// adds the other versions that may help them.
func (s *Survey) Compare(other Elsewhere, suspects []string) []change.File {
	var changes []change.File
	for _, e := range s.listAllEntries() {
		f, exists := s.files[e.path]
		switch {
		case !exists && s.missing[e.path].IsZero(): // It could not be read.
		case e.kind != config || exists && f.text == nil:
			changes = append(changes, s.compareByHash(e)...)
		default:
			changes = append(changes, s.compareWithServed(e, other)...)
			if slices.Contains(suspects, e.program) {
				changes = append(changes, s.compareWithOthers(e, other)...)
			}
		}
	}
	return changes
}

// describe returns what is known of a file without another version.
func (s *Survey) describe(e entry) change.File {
	f, exists := s.files[e.path]
	return change.File{
		Path: e.path, Program: e.program, Changed: s.toOperatorTime(cmp.Or(f.changed, s.missing[e.path])), Access: f.access, IsUnusable: !exists,
		Unread: e.kind == config && !e.isManifest() && s.isUnread(e.program, f),
	}
}

// emptySum is the SHA-256 of no bytes.
const emptySum = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"

// compareByHash compares a file whose content is not read. The record can give it back only if it is public.
func (s *Survey) compareByHash(e entry) []change.File {
	r, has := s.findRecorded(e)
	f, exists := s.files[e.path]
	c := s.describe(e)
	c.Source, c.Served, c.EarlierAccess = change.FromRecord, s.toOperatorTime(r.served), r.access
	switch {
	case !has:
		return nil
	case !exists:
		c.Kind = change.Removed
	case cmp.Or(f.sum, noSum) != r.sum:
		c.Kind, c.IsUnusable = change.Replaced, f.sum == emptySum
	case !c.HasOtherAccess():
		return nil
	}
	if copied := s.locateCopy(r); c.Kind != "" && r.kind == public && s.files[copied].sum == r.sum {
		c.Basis = change.Basis{Sum: f.sum, Reference: copied, ReferenceSum: r.sum}
		c.Edits = []change.Edit{{Splices: []change.Splice{{Cut: change.Span{End: change.End}, Copy: change.Span{End: change.End}}}}}
	}
	return []change.File{c}
}

// findServed returns the last version of a file that is known to have worked.
func (s *Survey) findServed(e entry, other Elsewhere) (version, bool) {
	r, isRecorded := s.findRecorded(e)
	own, hasOwn := s.findText(s.locateCopy(r))
	if isRecorded && s.files[e.path].sum == r.sum { // The script does not send it twice.
		own, hasOwn = s.findText(e.path)
	}
	own.source, own.served, own.access = change.FromRecord, s.toOperatorTime(r.served), r.access
	pod, hasPod := other.Pods[e.program]
	if !hasPod || !e.isManifest() {
		return own, isRecorded && hasOwn
	}
	// The record has the text as it was. One with another pod is outdated, unless etcd's data is, as after a restore.
	isDisproved := s.isDisproved(e, pod)
	if isDisproved {
		pod = *pod.earlier
	}
	mirrored := pod.render(e.program)
	if own.isLast = isSamePod(own.text, mirrored); isRecorded && hasOwn && (own.isLast || r.served.After(pod.created()) && !isDisproved) {
		own.isLast = own.isLast && !isDisproved
		return own, true
	}
	own.isLast = !isDisproved
	own.text, own.source, own.served, own.access = mirrored, change.FromMirrorPod, s.toOperatorTime(pod.created()), change.Access{}
	return own, true
}

// isDisproved reports whether a controller's new pod has only been ready as a standby. It passes its probes without
// reaching the API, and reads most of its settings once it leads. Its log is collected only while it is down or has no leader.
func (s *Survey) isDisproved(e entry, pod MirrorPod) bool {
	current, _ := s.findText(e.path)
	attempt, _ := s.node.Plane.Attempt(e.program)
	isController := e.program == controlplane.ControllerManager || e.program == controlplane.Scheduler
	fails := (!attempt.Exited || attempt.Restarts > 0) && len(attempt.Log) > 0 && s.node.Plane.Read.OK()
	return isController && fails && pod.earlier != nil && s.now.Sub(pod.created()) < recently && isSamePod(current.text, pod.render(e.program))
}

// recently is how long a change stays suspect for its age alone.
const recently = 24 * time.Hour

func (s *Survey) compareWithServed(e entry, other Elsewhere) []change.File {
	if served, ok := s.findServed(e, other); ok {
		return s.diff(e, served)
	}
	c := s.describe(e)
	_, isRecorded := s.findRecorded(e)
	at := slices.IndexFunc(s.record, func(r recorded) bool { return r.program == e.program })
	switch f, exists := s.files[e.path]; {
	case exists && !isRecorded && at >= 0:
		c.Kind, c.Source, c.Served, c.Basis.Sum = change.Added, change.FromRecord, s.toOperatorTime(s.record[at].served), f.sum
		c.Edits = listEdits(e, *f.text, version{})
	case c.Unread:
		c.Kind = change.Edited
	default:
		return nil
	}
	return []change.File{c}
}

// compareWithOthers compares a file with the versions that have not been seen to work on the node.
func (s *Survey) compareWithOthers(e entry, other Elsewhere) []change.File {
	current, _ := s.findText(e.path)
	errors := s.node.Plane.ListErrors(e.program)
	if e.program == controlplane.Kubelet && s.node.Plane.Kubelet.Up() { // It has accepted its config, and logs about its pods.
		errors = s.node.Plane.ListErrors(s.node.Plane.Runtime.Program())
	}
	served, hasServed := s.findServed(e, other)
	var versions []version
	if merged, isUpgraded := s.mergeUpgrade(e, current.text, served); isUpgraded {
		merged.text = takeOutRejected(e, merged.text, errors)
		versions = append(versions, merged)
	}
	corrected := usePresentSandbox(current.text, s.node.Plane.Details.SandboxImages, errors)
	if corrected == current.text {
		corrected = takeOutRejected(e, current.text, errors)
	}
	versions = append(versions, version{text: corrected, source: change.FromError})
	if !hasServed {
		versions = append(versions, s.listUnproven(e, other)...)
	}
	var changes []change.File
	for _, v := range versions {
		if strings.TrimSpace(v.text) != "" {
			changes = append(changes, s.diff(e, v)...)
		}
	}
	if !hasServed && s.isRecentExtra(e) {
		c := s.describe(e)
		c.Kind, c.Source, c.Basis.Sum, c.Edits = change.Added, change.FromAge, current.referenceSum, listEdits(e, current.text, version{})
		changes = append(changes, c)
	}
	return changes
}

// extraFile matches the files that a unit starts without: an operator's drop-in, and the kubelet's extra flags.
var extraFile = regexp.MustCompile(`/etc/(systemd/system/(kubelet|containerd|crio)\.service\.d/[^/]+|(default|sysconfig)/kubelet)$`)

// isRecentExtra reports whether such a file was written within a day, and its unit fails. systemd retries it every
// few seconds, so a start without the file is no coincidence.
func (s *Survey) isRecentExtra(e entry) bool {
	f, plane := s.files[e.path], s.node.Plane
	fails := func(u controlplane.Unit) bool { return e.program == u.Program() && u.Down() && !u.Stopped() }
	return (fails(plane.Kubelet) || fails(plane.Runtime)) && extraFile.MatchString(e.path) && !strings.HasSuffix(e.path, "/10-kubeadm.conf") && f.text != nil && s.now.Sub(f.changed) < recently
}

// listUnproven returns the versions that stand in for one that has served, the best first. One that is missing has no text.
func (s *Survey) listUnproven(e entry, other Elsewhere) []version {
	backup, _ := s.findBackup(e.path)
	copied, _ := s.findText(s.copies[e.path])
	backup.source, backup.from, copied.source, copied.from = change.FromBackup, s.backup, change.FromCopy, copied.reference
	versions := []version{copied}
	if e.isManifest() {
		versions = []version{backup}
	}
	if strings.HasSuffix(e.path, "/var/lib/kubelet/config.yaml") {
		versions = append(versions, version{text: s.keepOwnKeys(e, other.KubeletConfig), source: change.FromConfigMap})
	}
	// A member's config says how it joined, and the kubelet's flags have the node's identity at its cloud provider.
	isOwn := e.program == controlplane.Etcd || e.program == controlplane.Kubelet && !strings.HasSuffix(e.path, ".yaml") || e.program == change.Host
	if peer := other.Peer; peer != nil && !isOwn && other.Translation.IsValid() {
		theirs, _ := peer.findText(peer.node.Host.Root + strings.TrimPrefix(e.path, s.node.Host.Root))
		versions = append(versions, version{text: s.keepOwnKeys(e, other.Translation.Apply(theirs.text)), source: change.FromPeer, from: peer.node.Host.Node})
	}
	return versions
}

// ownKey matches the lines of the kubelet's config that kubeadm or the operator sets for each node.
var ownKey = regexp.MustCompile(`(?m)^(containerRuntimeEndpoint|resolvConf|providerID|address|healthzBindAddress): *(.*)\n`)

// keepOwnKeys returns a config from elsewhere with this node's own values, except one that an error names.
func (s *Survey) keepOwnKeys(e entry, text string) string {
	current, _ := s.findText(e.path)
	errors := strings.Join(s.node.Plane.ListErrors(e.program), "\n")
	return ownKey.ReplaceAllStringFunc(text, func(line string) string {
		key := ownKey.FindStringSubmatch(line)[1]
		own, has := lists.Find(ownKey.FindAllStringSubmatch(current.text, -1), func(found []string) bool { return found[1] == key })
		switch {
		case has && !strings.Contains(errors, strings.TrimPrefix(own[2], "unix://")):
			return own[0]
		case key == "providerID":
			return ""
		}
		return line
	})
}

// diff returns the difference between a file and a version; none if they mean the same.
func (s *Survey) diff(e entry, v version) []change.File {
	current, exists := s.findText(e.path)
	c := s.describe(e)
	c.Source, c.From, c.Served, c.IsLast, c.EarlierAccess = v.source, v.from, v.served, v.isLast, v.access
	c.Basis = change.Basis{Sum: current.referenceSum, Reference: v.reference, ReferenceSum: v.referenceSum}
	c.IsUnusable = !isUsable(e, current.text)
	switch c.Edits = listEdits(e, current.text, v); {
	case len(c.Edits) > 0 && exists:
		c.Kind = change.Edited
	case len(c.Edits) > 0:
		c.Kind = change.Removed
	case c.HasOtherAccess():
		c.Basis = change.Basis{}
	default:
		return nil
	}
	return []change.File{c}
}
