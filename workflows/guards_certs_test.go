package workflows

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/workflows/engine"
)

// TestRenewalIsRefused where it would be worth nothing.
func TestRenewalIsRefused(t *testing.T) {
	authority := func(end func(f etcdops.Facts) time.Time) func(*etcdops.Facts) {
		return func(f *etcdops.Facts) {
			f.Nodes[0].Authorities[0].NotAfter = end(*f)
		}
	}
	for name, c := range map[string]struct {
		left  time.Duration // of the certificates
		spoil func(*etcdops.Facts)
		guard string
		want  engine.GuardResult
	}{
		"valid for long":        {365 * 24 * time.Hour, func(*etcdops.Facts) {}, "certs-due", engine.Block},
		"due":                   {24 * time.Hour, func(*etcdops.Facts) {}, "certs-due", engine.Pass},
		"the clock is ahead":    {365 * 24 * time.Hour, func(f *etcdops.Facts) { f.Nodes[1].Host.SkewMillis = 2 * 365 * 24 * 3600 * 1000 }, "certs-due", engine.Block},
		"the authority is over": {-time.Hour, authority(func(f etcdops.Facts) time.Time { return f.CollectedAt.Add(-time.Minute) }), "authority-valid", engine.Block},
		"it ends with them":     {24 * time.Hour, authority(func(f etcdops.Facts) time.Time { return f.CollectedAt.Add(24 * time.Hour) }), "authority-valid", engine.Block},
		"it ends soon":          {-time.Hour, authority(func(f etcdops.Facts) time.Time { return f.CollectedAt.Add(24 * time.Hour) }), "authority-valid", engine.Warn},
		"another node trusts another authority": {24 * time.Hour, func(f *etcdops.Facts) {
			other := &f.Nodes[2]
			other.Certs = slices.Clone(other.Certs)
			for i := range other.Certs {
				if len(other.Certs[i].KeyIDs) > 0 {
					other.Certs[i].KeyIDs = []string{"another"}
				}
			}
		}, "one-authority", engine.Block},
		"its key is on no node":  {-time.Hour, func(f *etcdops.Facts) { f.Nodes[0].Authorities = nil }, "certs-signed", engine.Warn},
		"its key is on one node": {-time.Hour, func(*etcdops.Facts) {}, "certs-signed", engine.Pass},
	} {
		t.Run(name, func(t *testing.T) {
			f, v := factsOf(3)
			withCerts(&f, f.CollectedAt.Add(c.left))
			c.spoil(&f)
			p := mustBuild(t, noSite{}, f, v, renewOf("master-2"))
			found := false
			for _, g := range p.Guards {
				if g.ID == c.guard {
					found = true
					if g.Result != c.want {
						t.Errorf("%s: %s (%v), want %s", g.ID, g.Result, g.Reason, c.want)
					}
				}
			}
			if !found || c.want == engine.Block && len(p.Stages) > 0 {
				t.Errorf("guard found: %t; %d stages", found, len(p.Stages))
			}
		})
	}
}

// TestOtherCertsOfKubeadm: whoever has renewed etcd's certificates is told of all the others that
// end on the same day.
func TestOtherCertsOfKubeadm(t *testing.T) {
	f, v := factsOf(3)
	inPods(&f)
	withKubeadmCerts(&f, f.CollectedAt.Add(-time.Hour))
	o := opened(t, mustBuild(t, noSite{}, f, v, renewOf("master-1")))
	if todo := o.OtherCerts(); len(todo) != 1 {
		t.Fatalf("%d things are left", len(todo))
	}
	script := ""
	for _, c := range o.OtherCertCommands() {
		script += c.Node + ": " + c.Line + "\n"
	}
	for _, want := range []string{"master-1: kubeadm certs renew all ", "kube-apiserver|kube-controller-manager|kube-scheduler", "admin.conf ~/.kube/config"} {
		if !strings.Contains(script, want) {
			t.Errorf("nothing of %s:\n%s", want, script)
		}
	}
}
