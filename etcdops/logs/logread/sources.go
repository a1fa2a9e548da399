package logread

import (
	"bytes"
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/logs/logsource"
	"github.com/novatui/novatui/internal/text/substring"
)

// maxSources bounds the sources of one input. Further logs are added to the last one, which is then mixed.
const maxSources = 64

var (
	// podMark stands around each log in the output of kubectl cluster-info dump.
	podMark = regexp.MustCompile(`^==== (START|END) logs for container (\S+) of pod ([^/\s]+)/(\S+) ====`)
	// titleMark stands above each part of minikube logs, and above each file that tail prints.
	titleMark = regexp.MustCompile(`^(?:\* )?==> ([^\[<]+?)(?: \[\W*[0-9a-f]+\W*\])? <==\s*$`)
	// listKind begins the objects that a dump has between its logs.
	listKind = regexp.MustCompile(`^\s+"kind": "[A-Z]\w+List",`)
	// podPrefix is what kubectl logs --prefix writes.
	podPrefix = regexp.MustCompile(`^\[pod/([^/\s]+)/([^/\s]+)\] `)
	// composePrefix is what docker compose logs writes.
	composePrefix = regexp.MustCompile(`^([a-z][\w.-]+) +\| `)
	// etcdContainer leaves out sidecars. OpenShift's etcd-metrics is etcd's own binary, and logs as a member does.
	etcdContainer = regexp.MustCompile(`(^|-)etcd(-member|-container|-manager|-?\d+)?$`)
)

// FindProgram returns the program in a container. isRelated is false unless it belongs to the control plane.
func FindProgram(container string) (program logsource.Speaker, isRelated bool) {
	switch program = logsource.Speaker(container); program {
	case logsource.APIServer, logsource.ControllerManager, logsource.Scheduler, logsource.Kubelet:
		return program, true
	default:
		if !etcdContainer.MatchString(container) {
			return "", false
		}
	}
	if strings.HasPrefix(container, "etcd") { // Not wait-for-etcd.
		return logsource.Etcd, true
	}
	return "", true
}

// part is the stretch of an input between two marks.
type part struct {
	Source
	lines       buffer
	tracker     *logsource.Tracker
	isUnrelated bool
	isInList    bool
}

func (r *reader) beginPart(s Source) {
	if r.part != nil && len(r.text.Sources) >= maxSources-1 {
		r.part.IsMixed, r.part.isUnrelated, r.part.tracker = true, false, logsource.NewTracker(s.Program)
		return
	}
	if r.part != nil {
		r.endPart()
	}
	s.Files = []string{r.origin.File}
	r.part = &part{Source: s, tracker: logsource.NewTracker(s.Program)}
}

func (r *reader) endPart() {
	s := r.part.Source
	if s.Entries = r.part.lines.listEntries(r.origin.File); len(s.Entries) == 0 {
		return
	}
	for _, byPrefix := range splitByPrefix(&s) {
		r.text.Sources = append(r.text.Sources, splitByMember(byPrefix)...)
	}
}

// readMark reports whether a line divides the input, or belongs to a list of objects.
func (r *reader) readMark(line []byte) bool {
	if r.part.isInList {
		if r.part.isInList = line[0] == ' ' || line[0] == '\t'; r.part.isInList || line[0] == '}' {
			return true
		}
	}
	if line[0] != '=' && line[0] != '*' {
		return false
	}
	var s Source
	isRelated := true
	if m := podMark.FindSubmatch(line); m != nil {
		r.isDump = true
		if string(m[1]) == "START" {
			s = Source{Namespace: etcdlog.Sanitize(string(m[3])), Pod: etcdlog.Sanitize(string(m[4])), IsDumped: true}
			s.Program, isRelated = FindProgram(string(m[2]))
		}
	} else if m := titleMark.FindSubmatch(line); m == nil {
		return false
	} else if title := string(m[1]); strings.ContainsAny(title, "/.") {
		s.Program, _ = FindProgram(path.Base(path.Dir(title)))
	} else {
		r.isDump = r.isDump || title == "Audit" || title == "container status" // A part that is pasted alone was picked by hand.
		s = Source{Pod: etcdlog.Sanitize(title), IsDumped: r.isDump}
		s.Program, isRelated = FindProgram(title)
		isRelated = isRelated || !r.isDump && !bytes.Contains(line, []byte("[")) // It may be the name of a file.
	}
	r.endPretty()
	r.beginPart(s)
	r.part.isUnrelated = !isRelated
	return true
}

func isOfOtherContainer(line []byte) bool {
	if !bytes.HasPrefix(line, []byte("[pod/")) {
		return false
	}
	m := podPrefix.FindSubmatch(line)
	if m == nil {
		return false
	}
	_, isRelated := FindProgram(string(m[2]))
	return !isRelated
}

// origin is what a prefix names. A container runtime names nothing, but its lines are in no journal.
type origin struct {
	pod, host string
	isRuntime bool
}

func (e *Entry) findOrigin() origin {
	if m := podPrefix.FindStringSubmatch(e.Text); m != nil {
		return origin{pod: etcdlog.Sanitize(m[1])}
	}
	if m := composePrefix.FindStringSubmatch(e.Text); m != nil && e.Speaker == logsource.Etcd {
		return origin{host: m[1]}
	}
	return origin{host: etcdlog.Sanitize(e.Host), isRuntime: e.Host == "" && substring.ContainsAny(e.Text[:min(len(e.Text), 60)], " stderr ", " stdout ")}
}

// splitByPrefix separates the pods and hosts that prefixes name. A line without one belongs to the line before it.
func splitByPrefix(all *Source) (sources []*Source) {
	var origins []origin
	at := -1
	for _, e := range all.Entries {
		switch from := e.findOrigin(); {
		case at >= 0 && from == origin{}:
		case slices.Contains(origins, from):
			at = slices.Index(origins, from)
		case at >= 0 && origins[at] == origin{}: // The lines above the first prefix.
			origins[at] = from
		case len(sources) == maxSources:
			sources[at].IsMixed = true
		default:
			s := *all
			s.Entries = nil
			at, sources, origins = len(sources), append(sources, &s), append(origins, from)
		}
		s := sources[at]
		s.Entries, s.Pod, s.Host = append(s.Entries, e), cmp.Or(origins[at].pod, all.Pod), origins[at].host
	}
	return sources
}

// splitByMember separates logs that were joined without a mark, by the name or else the ID with which etcd speaks. A
// host or a pod has one member, which may be replaced, and which K3s renames when it rejoins.
func splitByMember(all *Source) []*Source {
	if all.Host != "" || all.Pod != "" {
		return []*Source{all}
	}
	var sources []*Source
	var current *Source
	all.trace()
	for _, p := range all.Processes {
		pieces, isMixed := p.splitByID()
		for i, piece := range pieces {
			all.IsMixed = all.IsMixed || isMixed
			who := findMember(piece)
			at := slices.IndexFunc(sources, func(s *Source) bool { return s.Member.isSame(who) })
			if at >= 0 {
				current = sources[at]
			} else if current == nil || (i > 0 || current.Member.isOther(who, piece)) && len(sources) < maxSources {
				current = &Source{Files: all.Files, Program: all.Program, IsMixed: all.IsMixed}
				sources = append(sources, current)
			}
			current.Entries, current.Member = append(current.Entries, piece...), current.Member.Update(who)
		}
	}
	for _, e := range all.Entries {
		if e.End != e {
			e.End, e.HasFaded = nil, false // Another member's success ends nothing.
		}
	}
	if all.IsMixed {
		return []*Source{all}
	}
	return sources
}

// joinContainers makes one source of the containers that a program has had one after the other.
func joinContainers(all []*Source) (joined []*Source) {
	for i, s := range all {
		isSame := func(o *Source) bool {
			return o == s || o.Pod != "" && o.Pod == s.Pod && o.Namespace == s.Namespace && o.Program == s.Program
		}
		if slices.IndexFunc(all, isSame) < i {
			continue
		}
		parts := slices.DeleteFunc(slices.Clone(all), func(o *Source) bool { return !isSame(o) })
		slices.SortStableFunc(parts, func(a, b *Source) int {
			gap, _ := measureGap(b.Entries[len(b.Entries)-1], a.Entries[len(a.Entries)-1])
			return cmp.Compare(gap, 0)
		})
		joined = append(joined, Join(parts))
	}
	return joined
}

var (
	namedPod = regexp.MustCompile(`\bpod(?:Name)?(?:=|/| )\\*"?[a-z0-9][a-z0-9.-]*[/_-][a-z0-9]|\bpod/[a-z0-9]`)
	// controlPlane matches the pods, and the ports of the probes, on which the API depends.
	controlPlane = regexp.MustCompile(`etcd|kube-apiserver|kube-controller|kube-scheduler|kube-vip|haproxy|keepalived|:(?:23[78]\d|6443|8443|9980|1025[79])\b`)
	failedProbe  = regexp.MustCompile(`probe failed: (?:Get |dial tcp )\S*:\d+`)
	killedTask   = regexp.MustCompile(`(?:[Kk]ill(?:ed)? process \d+ \(|,task=)\w`)
	ownTask      = regexp.MustCompile(`(?:process \d+ \(|,task=)(?:etcd|kube|k3s|rke2|k0s|containerd)`)
)

// isAboutOthers reports whether the node speaks of a pod or a process that is not part of the control plane.
func isAboutOthers(l logsource.Line) bool {
	// An event does not name its pod, but the command above it may.
	isAskedFor := l.AboutEtcd && l.Speaker == logsource.Kubelet && !namedPod.MatchString(l.Message)
	return l.Speaker != logsource.Etcd && l.Speaker != logsource.Shell && !isAskedFor && namesOthers(l.Message)
}

func namesOthers(m string) bool {
	switch {
	case substring.ContainsAny(m, "ed process ", "ill process ", ",task="):
		return killedTask.MatchString(m) && !ownTask.MatchString(m)
	case strings.Contains(m, "probe failed: ") && failedProbe.MatchString(m), strings.Contains(m, "pod") && namedPod.MatchString(m):
		return !controlPlane.MatchString(m)
	}
	return false
}
