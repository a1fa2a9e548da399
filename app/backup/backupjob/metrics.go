package backupjob

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// WriteMetrics atomically replaces a file for node_exporter's textfile collector. archived is the time of the WAL
// archive's last copy, or zero. What is unknown is left out, except the last success: an alert on its age must fire.
func (j Job) WriteMetrics(path string, archived, now time.Time) error {
	registry := prometheus.NewRegistry()
	labels := prometheus.Labels{
		"etcd_cluster": strings.ToValidUTF8(j.Cluster, "?"), "directory": strings.ToValidUTF8(j.Dir, "?"), "full": strconv.FormatBool(j.Full),
	}
	add := func(name, help string, value int64) {
		options := prometheus.GaugeOpts{Namespace: "novatui", Name: name, Help: help, ConstLabels: labels}
		registry.MustRegister(prometheus.NewGaugeFunc(options, func() float64 { return float64(value) }))
	}
	add("backup_last_success_timestamp_seconds", "When the last successful backup ended, or 0.", max(0, j.LastSuccess.Unix()))
	if !j.LastSuccess.IsZero() {
		add("backup_size_bytes", "Size of the etcd snapshot in the last successful backup.", j.SizeBytes)
	}
	if !j.LastRun.IsZero() {
		var failed int64
		if j.Failure != "" {
			failed = 1
		}
		add("backup_last_run_failed", "1 if the last backup failed, otherwise 0.", failed)
	}
	if !j.Token.Expires.IsZero() {
		add("backup_token_expiry_timestamp_seconds", "When the StarVault token expires unless it is renewed.", j.Token.Expires.Unix())
	}
	if !archived.IsZero() {
		add("wal_archive_last_copy_timestamp_seconds", "The WAL archive has every write acknowledged before this time.", archived.Unix())
		add("wal_archive_lag_seconds", "Age of the WAL archive's last copy when this file was written.", max(0, now.Unix()-archived.Unix()))
	}
	if err := prometheus.WriteToTextfile(path, registry); err != nil {
		return fmt.Errorf("writing %s: %w", path, err)
	}
	return nil
}
