package novabackup

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/remote"
)

// maxRunning is Velero's default timeout for a volume. A backup in progress for longer counts as not completed.
const maxRunning = 4 * time.Hour

type backupSpec struct {
	IncludedNamespaces, ExcludedNamespaces []string
	StorageLocation                        string
}

// coversNodes tells a backup of the control-plane nodes from one of an application.
func (s backupSpec) coversNodes() bool {
	matches := func(pattern string) bool {
		ok, err := path.Match(pattern, namespace)
		return ok && err == nil
	}
	included := len(s.IncludedNamespaces) == 0 || slices.ContainsFunc(s.IncludedNamespaces, matches)
	return included && !slices.ContainsFunc(s.ExcludedNamespaces, matches)
}

type veleroBackup struct {
	Metadata metadata
	Spec     backupSpec
	Status   struct {
		Phase               string
		CompletionTimestamp time.Time
	}
}

func (b veleroBackup) isRunning(now time.Time) bool {
	phases := []string{"", "New", "Queued", "ReadyToStart", "InProgress", "WaitingForPluginOperations", "Finalizing"}
	return slices.Contains(phases, b.Status.Phase) && now.Sub(b.Metadata.CreationTimestamp) < maxRunning
}

type veleroSchedule struct {
	Metadata metadata
	Spec     struct {
		Schedule string
		Paused   bool
		Template backupSpec
	}
}

type storageLocation struct {
	Metadata metadata
	Spec     struct {
		Default       bool
		ObjectStorage struct{ Bucket, Prefix string }
	}
	Status struct{ Phase string }
}

func (e *evaluation) checkVelero() {
	backups, ok := decodeAll[veleroBackup](e, "Backup", backupsDir)
	if !ok {
		return
	}
	backups = slices.DeleteFunc(backups, func(b veleroBackup) bool { return !b.Spec.coversNodes() || b.isRunning(e.now) })
	slices.SortStableFunc(backups, func(a, b veleroBackup) int {
		return b.Metadata.CreationTimestamp.Compare(a.Metadata.CreationTimestamp)
	})
	job, location := Job{Method: "velero"}, ""
	if i := slices.IndexFunc(backups, func(b veleroBackup) bool { return b.Status.Phase == "Completed" }); i >= 0 {
		job.LastSuccess, location = backups[i].Status.CompletionTimestamp, backups[i].Spec.StorageLocation
	}
	if len(backups) > 0 && backups[0].Status.Phase != "Completed" {
		e.warn("not-completed", "Backup/"+backups[0].Metadata.Name, backups[0].Status.Phase)
	}
	scheduled := e.checkSchedules(job.LastSuccess)
	job.Destination = e.checkLocation(cmp.Or(location, scheduled))
	e.Jobs = append(e.Jobs, job)
}

// checkSchedules returns the storage location that a schedule names, if any.
func (e *evaluation) checkSchedules(lastSuccess time.Time) (location string) {
	schedules, ok := decodeAll[veleroSchedule](e, "Schedule", schedulesDir)
	schedules = slices.DeleteFunc(schedules, func(s veleroSchedule) bool { return !s.Spec.Template.coversNodes() })
	if ok && len(schedules) == 0 {
		e.warn("no-schedule", "", "")
	}
	for _, s := range schedules {
		object := "Schedule/" + s.Metadata.Name
		if s.Spec.Paused {
			e.warn("suspended", object, "")
		}
		e.checkAge(object, s.Spec.Schedule, cmp.Or(lastSuccess, s.Metadata.CreationTimestamp))
		location = cmp.Or(location, s.Spec.Template.StorageLocation)
	}
	return location
}

// checkLocation returns the address of a storage location; without a name, of the default one.
func (e *evaluation) checkLocation(name string) string {
	locations, ok := decodeAll[storageLocation](e, "BackupStorageLocation", locationsDir)
	i := slices.IndexFunc(locations, func(l storageLocation) bool { return l.Metadata.Name == name || name == "" && l.Spec.Default })
	if i < 0 {
		i = slices.IndexFunc(locations, func(l storageLocation) bool { return name == "" && l.Metadata.Name == "default" })
	}
	if i < 0 {
		if ok {
			e.warn("no-location", "BackupStorageLocation/"+cmp.Or(name, "default"), "")
		}
		return ""
	}
	l := locations[i]
	if l.Status.Phase != "Available" {
		e.warn("not-available", "BackupStorageLocation/"+l.Metadata.Name, l.Status.Phase)
	}
	// Nova's Velero has the plugin for S3 alone.
	return remote.OneLine(strings.TrimSuffix("s3://"+l.Spec.ObjectStorage.Bucket+"/"+l.Spec.ObjectStorage.Prefix, "/"))
}
