package readiness

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/common/expfmt"
)

// gauges makes each metric when it gets its first value.
type gauges struct {
	registry *prometheus.Registry
	byName   map[string]*prometheus.GaugeVec
}

// find returns the series of a metric with some labels, given as names and values in turn.
func (g gauges) find(name, help string, labels ...string) prometheus.Gauge {
	var names, values []string
	for i := 0; i+1 < len(labels); i += 2 {
		names, values = append(names, labels[i]), append(values, strings.ToValidUTF8(labels[i+1], "?"))
	}
	if g.byName[name] == nil {
		g.byName[name] = prometheus.NewGaugeVec(prometheus.GaugeOpts{Namespace: "novatui", Subsystem: "cluster", Name: name, Help: help}, names)
		g.registry.MustRegister(g.byName[name])
	}
	return g.byName[name].WithLabelValues(values...)
}

// WriteMetrics prints the clusters in Prometheus' text format. What is unknown is left out.
func WriteMetrics(w io.Writer, clusters []Summary) error {
	g := gauges{prometheus.NewRegistry(), map[string]*prometheus.GaugeVec{}}
	for _, s := range clusters {
		g.add(s)
	}
	families, err := g.registry.Gather()
	for _, family := range families {
		if err == nil {
			_, err = expfmt.MetricFamilyToText(w, family)
		}
	}
	if err != nil {
		return fmt.Errorf("writing the metrics: %w", err)
	}
	return nil
}

func (g gauges) add(s Summary) {
	const cluster = "etcd_cluster"
	set := func(name, help string, value float64) { g.find(name, help, cluster, s.Cluster).Set(value) }
	date := func(name, help string, t time.Time) {
		if !t.IsZero() {
			set(name+"_timestamp_seconds", help, float64(t.Unix()))
		}
	}
	date("checked", "When the cluster was checked.", s.At)
	date("backup", "When the newest backup was saved that would survive the loss of the nodes.", s.Loss.BackedUp)
	date("certificate_expiry", "When the first certificate expires.", s.CertsExpire)
	for _, state := range states {
		if series := g.find("state", "1 for the state that the cluster is in, otherwise 0.", cluster, s.Cluster, "state", string(state)); state == s.State {
			series.Set(1)
		}
	}
	if ready := g.find("ready", "1 if nothing needs doing, otherwise 0.", cluster, s.Cluster); s.IsReady() {
		ready.Set(1)
	}
	if s.Quorum.Holds {
		set("tolerated_failures", "How many more members can fail without a loss of quorum.", float64(s.Quorum.Spare()))
	}
	if seconds := s.Loss.DisksLost.Seconds; seconds != nil {
		set("potential_loss_seconds", "How many seconds of writes the loss of all disks would cost.", float64(*seconds))
	}
	if r := s.Loss.Rehearsal; r.HasPassed() {
		date("rehearsal", "When the last rehearsal ran, if it has passed.", r.At)
		set("rehearsal_duration_seconds", "How long its restore took.", r.Duration().Seconds())
	}
	if s.QuotaPercent != nil {
		set("quota_used_ratio", "Size of the largest database, as a share of its quota.", float64(*s.QuotaPercent)/100)
	}
	for _, r := range s.Risks {
		g.find("risks", "Number of risks of a kind.", cluster, s.Cluster, "id", string(r.Kind), "severity", string(r.Severity())).Inc()
	}
}
