package planecheck_test

import (
	"fmt"
	"testing"

	"github.com/novatui/novatui/etcdops"
	cp "github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/planecheck"
)

func TestBrokenLoadBalancer(t *testing.T) {
	checkVerdicts(t, []verdictCase{
		{"own proxy hangs", func(s scene) {
			s.Endpoint, s.Balancer = "https://127.0.0.1:8443", cp.Reply{URL: "https://api:6443", Failure: cp.FailureTimeout}
		}, stillWorks, "load-balancer load-balancer-down", ""},
		{"VIP is gone", func(s scene) {
			s.Balancer = cp.Reply{URL: "https://api:6443", Failure: cp.FailureTimeout}
			s.Details.Balancers = []cp.Unit{{Name: "keepalived.service", Active: "inactive", File: "enabled"}}
		}, stillWorks, "load-balancer load-balancer-down", "systemctl start keepalived"},
		{"load balancer", func(s scene) {
			s.Balancer = cp.Reply{URL: "https://api:6443", Failure: cp.FailureRefused}
			s.Details.Balancers = []cp.Unit{{Name: "haproxy.service", Active: "inactive", File: "enabled"}}
		}, stillWorks, "load-balancer load-balancer-down", "systemctl start haproxy"},
	})
}

func TestEndpointThatTimesOutMayLackHairpin(t *testing.T) {
	ok, late := cp.Reply{URL: "https://api:6443", Status: 200}, cp.Reply{URL: "https://api:6443", Failure: cp.FailureTimeout}
	for want, replies := range map[string][]cp.Reply{
		"working, 0 causes, 0 warnings":  {ok, ok, ok},
		"working, 0 causes, 1 warnings":  {ok, late, ok},
		"degraded, 2 causes, 0 warnings": {late, late, ok},
		"degraded, 3 causes, 0 warnings": {late, late, late},
		"degraded, 1 causes, 0 warnings": {{URL: ok.URL, Failure: cp.FailureRefused}, ok, ok},
		"unknown, 0 causes, 1 warnings":  {late},
	} {
		s := newScene(t)
		s.Nodes, s.ControlPlane.Nodes = nil, nil
		for i, reply := range replies {
			plane, host := *s.Node, *s.host
			name := fmt.Sprint("kube", i+1)
			plane.Name, plane.Balancer, host.Node, host.Host.Hostname = name, reply, name, name
			s.ControlPlane.Nodes, s.Nodes = append(s.ControlPlane.Nodes, plane), append(s.Nodes, host)
		}
		r := planecheck.Check(*s.Facts, etcdops.Verdict{State: etcdops.ClusterHealthy})
		if got := fmt.Sprintf("%s, %d causes, %d warnings", r.Kubernetes.State, len(r.Causes), len(r.Risks)); got != want {
			t.Errorf("got %s, want %s: %+v", got, want, r.Causes)
		}
	}
}
