package fromfiles

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/etcdlog"
	"github.com/novatui/novatui/internal/recovery/collected"
	"github.com/novatui/novatui/internal/text/untrusted"
)

// podLayouts take the pod and the container from the path of a log.
var podLayouts = []*regexp.Regexp{
	regexp.MustCompile(`/pods/([^/]+)/([^/]+)/[^/]+/logs/`),                 // must-gather and oc adm inspect
	regexp.MustCompile(`/[^/_]+_([^/_]+)_[^/_]+/([^/]+)/\d+\.log[^/]*$`),    // /var/log/pods
	regexp.MustCompile(`/([^/_]+)_[^/_]+_([^/_]+)-[0-9a-f]{64}\.log[^/]*$`), // /var/log/containers
}

var (
	// etcdContainer leaves out sidecars. OpenShift's etcd-metrics is etcd's own binary, and logs as a member does.
	etcdContainer = regexp.MustCompile(`(^|-)etcd(-member|-container|-manager|-?\d+)?$`)
	// notEtcdLog matches files that at most quote etcd, as the status of its pod does.
	notEtcdLog = regexp.MustCompile(`\.(ya?ml|html|md|go)$|/(audit_logs|host_service_logs)/`)
	// rotation matches what logrotate and the kubelet add to a name.
	rotation      = regexp.MustCompile(`(log|messages)([.-]\d[\d-]*)?(\.(gz|xz|zst|bz2))?$`)
	landmarkWords = []string{"Running: ", "etcd Version", "starting an etcd server", "ready to serve", "published ", "ed leader", "became ", "established "}
	// serverPackages tell etcd from other programs with the same logging library.
	serverPackages = []string{"etcdserver", "etcdmain", "embed", "rafthttp", "mvcc", "v3rpc", "etcdhttp", "wal", "txn", "pkg/flags"}
)

const (
	lineBytes = 64 << 10
	// maxToolBytes is far more than etcdctl prints about a cluster.
	maxToolBytes = 64 << 10
	// maxLandmarks bounds what is kept of a log, which is its end.
	maxLandmarks = 4096
)

// landmark is a line that shows the time, or how far etcd has come.
type landmark struct {
	line                                      int
	time                                      time.Time
	starts, serves, elects, reconnects, exits bool
}

// logFile is what a first pass has found in a file, or in one pod's part of it.
type logFile struct {
	collected.File
	pod, host, name, id, version string
	// namespace is known only for a part.
	namespace string
	// mixed means that it has the lines of several members.
	isEtcd, mixed bool
	formerID      string
	// skipped lines at the start of the file are of another log. lines is the number of the last one.
	skipped, lines int
	landmarks      []landmark
	begin, end     time.Time
	minute, last   string
}

// sortOthers reads etcdctl's outputs, and returns etcd's logs.
func (r *reader) sortOthers(ctx context.Context, files []collected.File) (logs []*logFile) {
	for _, file := range files {
		pod, container := parsePodPath(file)
		if file.Size == 0 || notEtcdLog.MatchString("/"+file.Name) || pod != "" && !etcdContainer.MatchString(container) {
			continue
		}
		parts := newLogParts(file, pod, container)
		var short bytes.Buffer
		err := readLines(ctx, file, func(n int, line []byte) error {
			if file.Size <= maxToolBytes && short.Len() <= maxToolBytes {
				short.Write(line)
			}
			parts.addLine(n, string(line))
			return nil
		})
		parts.endPart()
		switch {
		case err != nil:
			r.noteFailure(file.Name, err)
		case len(parts.ended) > 0:
			logs = append(logs, parts.ended...)
			advanceTime(&r.modified, file.Modified)
		case len(r.Etcdctl) < maxMembers && r.readTool(file.Name, short.Bytes()):
			r.Etcdctl = append(r.Etcdctl, file.Name)
			advanceTime(&r.modified, file.Modified)
		}
	}
	return logs
}

func parsePodPath(file collected.File) (pod, container string) {
	for _, layout := range podLayouts {
		for _, path := range []string{"/" + file.Name, file.Path} {
			if parts := layout.FindStringSubmatch(path); parts != nil {
				return untrusted.OneLine(parts[1]), parts[2]
			}
		}
	}
	return "", ""
}

// readLines visits the lines of a text with their numbers and line breaks, a long one in parts. A binary file has none.
func readLines(ctx context.Context, file collected.File, visit func(n int, line []byte) error) error {
	return file.Read(func(content *io.SectionReader) error {
		text, err := etcdlog.Open(content)
		if why, ok := errors.AsType[msg.Error](err); ok && why.Msg.ID == "explain.file.journal" {
			return msg.Error{Msg: msg.M("files.journal", "path", file.Name, "file", untrusted.Quote(file.Name))}
		} else if err != nil {
			return err
		}
		lines := bufio.NewReaderSize(text, int(min(lineBytes, 2*file.Size)))
		if head, _ := lines.Peek(16); bytes.IndexByte(head, 0) >= 0 && !rotation.MatchString(file.Name) { // copytruncate leaves zeros.
			return nil
		}
		for n := 1; ctx.Err() == nil; {
			line, err := lines.ReadSlice('\n')
			if errors.Is(err, io.EOF) {
				return visit(n, append(slices.Clip(line), '\n'))
			}
			if failed := visit(n, line); failed != nil || err != nil && !errors.Is(err, bufio.ErrBufferFull) {
				return cmp.Or(failed, err)
			}
			if err == nil {
				n++
			}
		}
		return ctx.Err()
	})
}

// cutField returns a field of a JSON line. Parsing every line of a long log would take several times as long.
func cutField(line, key string) string {
	_, rest, _ := strings.Cut(line, `"`+key+`":"`)
	value, _, _ := strings.Cut(rest, `"`)
	return value
}

func containsAny(line string, parts ...string) bool {
	return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(line, part) })
}

func isExit(line string) bool {
	return containsAny(line, "panic: ", `"level":"panic"`, `"level":"fatal"`, " C | ", "Main process exited", "shutting down")
}

func isServerLine(line string) bool {
	caller, _, _ := strings.Cut(cutField(line, "caller"), "/")
	if caller == "" { // etcd 3.4 writes "I | etcdserver: ".
		_, rest, _ := strings.Cut(line, " | ")
		caller, _, _ = strings.Cut(rest, ":")
	}
	return slices.Contains(serverPackages, caller) ||
		containsAny(line, `"local-member-id":"`, `"logger":"raft"`, `"environment-variable":"ETCD_`,
			" etcd[", ": etcd.service: ", " INFO: raft.node: ", "\tetcdserver/", "\tetcdmain/")
}

func (f *logFile) addLine(n int, line string) {
	if f.lines = n; containsAny(line, `\"`, "etcd", " | ") {
		line = etcdlog.Carried(line)
	}
	if !isServerLine(line) && (f.pod == "" || !f.isEtcd || strings.TrimSpace(line) == "") {
		return
	}
	f.isEtcd, f.last = true, line
	if id := cutField(line, "local-member-id"); id != f.id && len(id) > 1 && len(id) <= 16 && strings.Trim(id, "0123456789abcdef") == "" {
		host, _, _ := etcdlog.SplitPrefix(line)
		host = etcdlog.Sanitize(host)
		f.mixed = f.mixed || id == f.formerID || f.id != "" && host != f.host // A member that was replaced has had two IDs too.
		f.id, f.formerID, f.host = id, f.id, host
	}
	stamp := cmp.Or(cutField(line, "ts"), line)
	minute := stamp[:min(len(stamp), len("2006-01-02T15:04"))]
	if minute != f.minute || containsAny(line, landmarkWords...) || isExit(line) {
		f.minute = minute
		f.addLandmark(n, line)
	}
}

func (f *logFile) addLandmark(n int, text string) {
	line := etcdlog.Parse(etcdops.LogLine{Text: text})
	starts := line.Msg == "starting an etcd server" // An embedded etcd has no banner.
	host, _, _ := etcdlog.SplitPrefix(text)
	host = etcdlog.Sanitize(host)
	if starts {
		name := etcdlog.Sanitize(line.Field("name"))
		f.mixed = f.mixed || f.name != "" && name != f.name && (host == "" || host != f.host) // K3s renames a member that rejoins.
		f.name, f.version = name, etcdlog.Sanitize(line.Field("etcd-version"))
	}
	f.host = cmp.Or(f.host, host)
	if !line.Time.IsZero() {
		f.begin, f.end = cmp.Or(f.begin, line.Time), line.Time
	}
	if len(f.landmarks) == 2*maxLandmarks {
		f.landmarks = slices.Delete(f.landmarks, 0, maxLandmarks)
	}
	f.landmarks = append(f.landmarks, landmark{
		line: n, time: line.Time, starts: starts || line.IsBanner(), serves: line.HasServed(), exits: isExit(text),
		elects: etcdlog.FindsLeader(line.Msg), reconnects: containsAny(line.Msg, "established TCP streaming", "established a TCP streaming"),
	})
}
