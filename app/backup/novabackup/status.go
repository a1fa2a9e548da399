// Package novabackup evaluates Nova's own backup jobs from their objects in etcd. It needs no API server.
package novabackup

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/objects"
	"github.com/novatui/novatui/remote"
)

// The names that Nova gives its objects.
const (
	namespace   = "nova-cluster-backup"
	cronJobName = "nova-backup-scheduled"
	daemonName  = "nova-backup-daemon"
	volumeName  = "backup-volume"
)

// The keys of those objects. Every Nova has the namespace of gitOpsKey, with or without backups.
const (
	gitOpsKey    = etcddb.DefaultRegistry + "/namespaces/nova-gitops"
	namespaceKey = etcddb.DefaultRegistry + "/namespaces/" + namespace
	cronJobKey   = etcddb.DefaultRegistry + "/cronjobs/" + namespace + "/" + cronJobName
	daemonKey    = etcddb.DefaultRegistry + "/daemonsets/" + namespace + "/" + daemonName
	schedulesDir = etcddb.DefaultRegistry + "/velero.io/schedules/" + namespace + "/"
	backupsDir   = etcddb.DefaultRegistry + "/velero.io/backups/" + namespace + "/"
	locationsDir = etcddb.DefaultRegistry + "/velero.io/backupstoragelocations/" + namespace + "/"
)

// KeyPrefixes returns what to read from etcd for Evaluate.
func KeyPrefixes() []string {
	return []string{gitOpsKey, namespaceKey, cronJobKey, daemonKey, schedulesDir, backupsDir, locationsDir}
}

// Status is the state of Nova's backups.
type Status struct {
	Jobs     []Job     `json:"jobs"`
	Warnings []Warning `json:"warnings"`
}

// Job is one of Nova's two methods of backup.
type Job struct {
	// Method is "cronjob" or "velero".
	Method      string    `json:"method"`
	LastSuccess time.Time `json:"last_success,omitzero"`
	// Destination is empty where it is unknown.
	Destination string `json:"destination,omitempty"`
}

// Warning is a reason not to rely on the backups.
type Warning struct {
	ID string `json:"id"`
	// Object is KIND/NAME in Nova's backup namespace.
	Object string `json:"object,omitempty"`
	// Value is the variable, phase, schedule or count that the warning is about.
	Value string `json:"value,omitempty"`
}

// Message returns the warning as a sentence.
func (w Warning) Message() msg.Msg {
	return msg.M("novabackup.warning."+w.ID, "object", w.Object, "value", w.Value)
}

// evaluation is the state of one Evaluate.
type evaluation struct {
	Status
	values map[string][]byte
	now    time.Time
}

// Evaluate returns the status at the time now from the values below KeyPrefixes; nil for a cluster that is not Nova.
func Evaluate(values map[string][]byte, now time.Time) *Status {
	has := func(key string) bool { return values[key] != nil }
	if !has(gitOpsKey) && !has(namespaceKey) {
		return nil
	}
	e := evaluation{Status: Status{Jobs: []Job{}, Warnings: []Warning{}}, values: values, now: now}
	if has(cronJobKey) {
		e.checkCronJob()
	}
	if has(daemonKey) {
		e.checkDaemon()
		e.checkVelero()
	}
	if !has(cronJobKey) && !has(daemonKey) {
		e.warn("no-job", "", "")
	}
	return &e.Status
}

func (e *evaluation) warn(id, object, value string) {
	e.Warnings = append(e.Warnings, Warning{ID: id, Object: remote.OneLine(object), Value: remote.OneLine(value)})
}

type metadata struct {
	Name              string
	CreationTimestamp time.Time
}

// decode reads the fields of T from the object under a key, and warns if it cannot, as for an encrypted one.
func decode[T any](e *evaluation, kind, key string) (object T, ok bool) {
	stored, err := objects.Decode(e.values[key])
	var text []byte
	if err == nil {
		text, err = json.Marshal(stored.Object)
	}
	if err != nil || json.Unmarshal(text, &object) != nil {
		e.warn("unreadable", kind+key[strings.LastIndexByte(key, '/'):], "")
		return object, false
	}
	return object, true
}

// decodeAll decodes the objects below a prefix, by name. Of those that it cannot read it warns once.
func decodeAll[T any](e *evaluation, kind, prefix string) (all []T, complete bool) {
	for _, key := range slices.Sorted(maps.Keys(e.values)) {
		if !strings.HasPrefix(key, prefix) {
			continue
		}
		object, ok := decode[T](e, kind, key)
		if !ok {
			return nil, false
		}
		all = append(all, object)
	}
	return all, true
}

type container struct {
	Env []struct{ Name, Value string }
}

type podTemplate struct {
	Spec struct {
		InitContainers, Containers []container
		Volumes                    []volume
	}
}

type volume struct {
	Name                  string
	NFS                   *struct{ Server, Path string }
	HostPath              *struct{ Path string }
	PersistentVolumeClaim *struct{ ClaimName string }
}

func (t podTemplate) findDestination() string {
	for _, v := range t.Spec.Volumes {
		switch {
		case v.Name != volumeName:
		case v.NFS != nil:
			return "nfs://" + v.NFS.Server + "/" + strings.TrimPrefix(v.NFS.Path, "/")
		case v.HostPath != nil:
			return "hostPath " + v.HostPath.Path
		case v.PersistentVolumeClaim != nil:
			return "PersistentVolumeClaim/" + v.PersistentVolumeClaim.ClaimName
		}
	}
	return ""
}

// checkIncluded warns of the variables that leave a part out of every backup.
func (e *evaluation) checkIncluded(object string, t podTemplate) {
	for _, c := range slices.Concat(t.Spec.InitContainers, t.Spec.Containers) {
		for _, v := range c.Env {
			if strings.HasPrefix(v.Name, "INCLUDE_") && strings.EqualFold(v.Value, "false") {
				e.warn("excluded", object, v.Name)
			}
		}
	}
}

// checkAge warns if more than two periods of a schedule have passed since a time.
func (e *evaluation) checkAge(object, schedule string, since time.Time) {
	switch period, known := findPeriod(schedule); {
	case !known:
		e.warn("schedule-unknown", object, schedule)
	case e.now.Sub(since)/2 > period:
		e.warn("overdue", object, schedule)
	}
}

func (e *evaluation) checkCronJob() {
	const object = "CronJob/" + cronJobName
	job, ok := decode[struct {
		Metadata metadata
		Spec     struct {
			Schedule    string
			Suspend     bool
			JobTemplate struct {
				Spec struct{ Template podTemplate }
			}
		}
		Status struct{ LastSuccessfulTime time.Time }
	}](e, "CronJob", cronJobKey)
	if !ok {
		return
	}
	pod := job.Spec.JobTemplate.Spec.Template
	e.Jobs = append(e.Jobs, Job{Method: "cronjob", LastSuccess: job.Status.LastSuccessfulTime, Destination: remote.OneLine(pod.findDestination())})
	if job.Spec.Suspend {
		e.warn("suspended", object, "")
	}
	e.checkAge(object, job.Spec.Schedule, cmp.Or(job.Status.LastSuccessfulTime, job.Metadata.CreationTimestamp))
	e.checkIncluded(object, pod)
}

func (e *evaluation) checkDaemon() {
	const object = "DaemonSet/" + daemonName
	daemon, ok := decode[struct {
		Spec   struct{ Template podTemplate }
		Status struct{ NumberReady, DesiredNumberScheduled int }
	}](e, "DaemonSet", daemonKey)
	if !ok {
		return
	}
	// Its node selector is the control-plane role, so it is desired on each of those nodes.
	if s := daemon.Status; s.NumberReady < max(s.DesiredNumberScheduled, 1) {
		e.warn("not-ready", object, strconv.Itoa(s.NumberReady)+"/"+strconv.Itoa(s.DesiredNumberScheduled))
	}
	e.checkIncluded(object, daemon.Spec.Template)
}
