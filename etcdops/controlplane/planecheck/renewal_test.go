package planecheck_test

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	cp "github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/planecheck"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/nodeops"
)

const day = 24 * time.Hour

// setValidity gives the certificate of a file a lifetime, of which some is left.
func (s scene) setValidity(file string, lifetime, left time.Duration) {
	c := &s.Certs[slices.IndexFunc(s.Certs, func(c cp.Cert) bool { return filepath.Base(c.Path) == file })]
	c.NotBefore, c.NotAfter = now.Add(left-lifetime), now.Add(left)
}

// rotateKubeletCert makes the kubelet use the file that it rotates.
func (s scene) rotateKubeletCert(lifetime, left time.Duration) {
	s.Certs = slices.DeleteFunc(s.Certs, func(c cp.Cert) bool {
		return strings.Contains(c.Path, "kubelet.conf") || strings.HasSuffix(c.Path, ".pem")
	})
	s.Certs = append(s.Certs, cp.Cert{Path: "/etc/kubernetes/kubelet.conf"}, cp.Cert{Path: "/var/lib/kubelet/pki/kubelet-client-current.pem", Subject: "system:node:kube1"})
	s.setValidity("kubelet-client-current.pem", lifetime, left)
}

func (s scene) addHomeConfig(server string) {
	home, _ := s.Cert("admin.conf")
	home.Path, home.Server, home.NotAfter = "/root/.kube/config", home.Server+server, now.Add(-time.Hour)
	s.Certs = append(slices.DeleteFunc(s.Certs, func(c cp.Cert) bool { return c.Path == home.Path }), home)
}

func TestRenewalIsRecommended(t *testing.T) {
	for _, c := range []struct {
		name  string
		cause func(scene)
		// want is the procedure, then the files that are renewed or the refusal, then whether there is a warning.
		want string
	}{
		{"all valid", func(scene) {}, "none []"},
		{"expired", func(s scene) { s.expire("admin.conf", "scheduler.conf") }, "renew [scheduler.conf admin.conf]"},
		{"29 days left", func(s scene) { s.setValidity("admin.conf", 365*day, 29*day) }, "renew [admin.conf] warns"},
		{"31 days left", func(s scene) { s.setValidity("admin.conf", 365*day, 31*day) }, "none []"},
		{"the CA ends soon", func(s scene) { s.setValidity("front-proxy-ca.crt", 3650*day, 29*day) }, "none [] warns"},
		{"root's copy", func(s scene) { s.addHomeConfig(""); s.HasCAKey = false }, "none [config]"},
		{"root's copy and admin.conf", func(s scene) { s.addHomeConfig(""); s.expire("admin.conf") }, "renew [admin.conf config]"},
		{"root's kubeconfig of another cluster", func(s scene) { s.addHomeConfig("/other") }, "none []"},
		{"kubelet exits", func(s scene) { s.failKubelet(); s.rotateKubeletCert(365*day, -day) }, "renew [kubelet-client-current.pem]"},
		{"rotation is overdue", func(s scene) { s.rotateKubeletCert(365*day, 20*day) }, "renew [kubelet-client-current.pem] warns"},
		{"short-lived kubelet certificate", func(s scene) { s.rotateKubeletCert(7*day, 2*day) }, "none []"},
		{"kubelet would start an empty etcd", func(s scene) {
			s.failKubelet()
			s.expire("kubelet.conf")
			s.host.Data, s.host.WAL, s.host.Asides = nodeops.DirFacts{Path: "/var/lib/etcd", Exists: true, Empty: true}, nodeops.DirFacts{}, []string{"/var/lib/etcd.old"}
		}, "fix-cause kubecerts.starts-etcd"},
		{"kubelet stopped", func(s scene) { s.expire("scheduler.conf"); s.Kubelet.Active = "inactive" }, "fix-cause kubecerts.no-kubelet"},
		{"the API server would not come back", func(s scene) { s.expire("front-proxy-client.crt"); s.ControlPlane.Keys = []string{"key1"} }, "fix-cause [front-proxy-client.crt]"},
		{"expired CA", func(s scene) { s.expire("ca.crt") }, "fix-cause kubecerts.ca-expired"},
		{"external CA", func(s scene) { s.expire("admin.conf"); s.HasCAKey = false }, "fix-cause kubecerts.external-ca"},
		{"external CA, 29 days left", func(s scene) { s.setValidity("admin.conf", 365*day, 29*day); s.HasCAKey = false }, "none kubecerts.external-ca warns"},
		{"no kubeadm", func(s scene) { s.expire("admin.conf"); s.host.Host.Kubeadm = "" }, "fix-cause kubecerts.no-kubeadm"},
		{"another platform", func(s scene) { s.expire("admin.conf"); s.leaveKubeadm() }, "fix-cause []"},
		{"facts of an earlier version", func(s scene) {
			s.expire("admin.conf")
			for i := range s.Certs {
				s.Certs[i].NotBefore = time.Time{}
			}
		}, "fix-cause []"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newScene(t)
			c.cause(s)
			v := diagnosis.Diagnose(*s.Facts)
			r := planecheck.PlanRenewal(*s.Facts, v, []string{"kube1"})
			var files []string
			for _, n := range r.Nodes {
				for _, cert := range n.Certs {
					files = append(files, filepath.Base(cert.Path))
				}
			}
			got := fmt.Sprint(v.Recommended.Procedure, " ", files)
			if !r.Refusal.Zero() {
				got = string(v.Recommended.Procedure) + " " + r.Refusal.ID
			}
			if slices.ContainsFunc(v.Risks.ListWarnings(), func(m msg.Msg) bool { return m.ID == "threat.kube-certs" }) {
				got += " warns"
			}
			if got != c.want {
				t.Errorf("got %s, want %s", got, c.want)
			}
			if script := listCommands(v); v.Recommended.Procedure == nodeops.ProcedureRenew && script != "" {
				t.Errorf("commands beside the procedure:\n%s", script)
			}
			checkTexts(t, v)
		})
	}
}
