package fromfiles

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"io"
	"regexp"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/collected"
	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/logs/logread"
	"github.com/novatui/novatui/etcdops/logs/logsource"
	"github.com/novatui/novatui/internal/ctxio"
	"github.com/novatui/novatui/internal/text/untrusted"
)

// podLayouts take the pod and the container from the path of a log.
var podLayouts = []*regexp.Regexp{
	regexp.MustCompile(`/pods/([^/]+)/([^/]+)/[^/]+/logs/`),                 // must-gather and oc adm inspect
	regexp.MustCompile(`/[^/_]+_([^/_]+)_[^/_]+/([^/]+)/\d+\.log[^/]*$`),    // /var/log/pods
	regexp.MustCompile(`/([^/_]+)_[^/_]+_([^/_]+)-[0-9a-f]{64}\.log[^/]*$`), // /var/log/containers
}

var (
	// notEtcdLog matches files that at most quote etcd, as the status of its pod does.
	notEtcdLog = regexp.MustCompile(`\.(ya?ml|html|md|go)$|/(audit_logs|host_service_logs)/`)
	// rotation matches what logrotate and the kubelet add to a name.
	rotation = regexp.MustCompile(`(log|messages)([.-]\d[\d-]*)?(\.(gz|xz|zst|bz2))?$`)
)

const (
	// maxToolBytes is far more than etcdctl prints about a cluster.
	maxToolBytes = 64 << 10
	// maxLogs bounds the logs of etcd that are kept, which are the newest ones.
	maxLogs = 256
)

// logFile is a member's log in one file.
type logFile struct {
	collected.File
	*logread.Source
	end time.Time
}

// sortOthers reads etcdctl's outputs, judges the logs of other programs, and returns etcd's logs.
func (r *reader) sortOthers(ctx context.Context, files []collected.File) (logs []*logFile) {
	for _, file := range files {
		pod, container := parsePodPath(file)
		program, isRelated := logread.FindProgram(container)
		if file.Size == 0 || notEtcdLog.MatchString("/"+file.Name) && len(files) > 1 || pod != "" && !isRelated {
			continue
		}
		text, head, err := readText(ctx, file, logread.Origin{File: file.Name, Pod: pod, Program: program})
		if r.noteFailure(file.Name, err); text == nil {
			continue
		}
		logs = append(logs, r.sortText(file, text, head, len(files) == 1 || program != "")...)
		if len(logs) > maxLogs {
			slices.SortStableFunc(logs, compareEnds)
			logs = slices.Delete(logs, 0, len(logs)-maxLogs)
		}
	}
	return logs
}

// sortText returns etcd's logs in a file, and takes the rest. isMeant says that the file is a log whoever has written it.
func (r *reader) sortText(file collected.File, text *logread.Text, head []byte, isMeant bool) (logs []*logFile) {
	for _, s := range text.Sources {
		if s.HasEtcd() {
			logs = append(logs, &logFile{File: file, Source: s, end: s.FindEnd()})
		}
	}
	isKnown := len(logs) > 0
	if !isKnown && file.Size <= maxToolBytes && len(r.Etcdctl) < maxMembers && r.readTool(file.Name, head) {
		r.Etcdctl, isKnown = append(r.Etcdctl, file.Name), true
	} else if isMeant || slices.ContainsFunc(text.Speakers, isOfKubernetes) {
		isKnown = r.judgeOthers(file.Name, text) || isKnown
	}
	if isKnown {
		advanceTime(&r.modified, file.Modified)
	}
	return logs
}

func isOfKubernetes(v logread.Voice) bool {
	return slices.Contains([]logsource.Speaker{
		logsource.APIServer, logsource.ControllerManager, logsource.Scheduler, logsource.Kubelet, logsource.Kubeadm, logsource.Kubectl, logsource.K3s, logsource.RKE2,
	}, v.Speaker)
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

// readText reads a log, and returns its first bytes too. A binary file has neither.
func readText(ctx context.Context, file collected.File, origin logread.Origin) (text *logread.Text, head []byte, err error) {
	err = file.Read(func(content *io.SectionReader) error {
		decoded, err := etcdlog.Open(content)
		if why, ok := errors.AsType[msg.Error](err); ok && why.Msg.ID == "explain.file.journal" {
			return msg.Error{Msg: msg.M("files.journal", "path", file.Name, "file", untrusted.Quote(file.Name))}
		} else if err != nil {
			return err
		}
		lines := bufio.NewReaderSize(ctxio.NewReader(ctx, decoded), maxToolBytes)
		head, _ = lines.Peek(maxToolBytes)                                                                                     // Reading meets an error again.
		if head = slices.Clone(head); bytes.IndexByte(head[:min(len(head), 16)], 0) >= 0 && !rotation.MatchString(file.Name) { // copytruncate leaves zeros.
			return nil
		}
		text, err = logread.Read(lines, origin)
		return err
	})
	return text, head, err
}
