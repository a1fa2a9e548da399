package collect

import (
	"encoding/json"
	"reflect"
	"testing"
	"time"

	certificates "k8s.io/api/certificates/v1"
	coordination "k8s.io/api/coordination/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/novatui/novatui/etcdops"
)

// stored is an object as an API server keeps it in etcd.
func stored(t testing.TB, o interface{ Marshal() ([]byte, error) }, asJSON bool) string {
	t.Helper()
	if asJSON {
		b, err := json.Marshal(o)
		if err != nil {
			t.Fatal(err)
		}
		return string(b)
	}
	raw, err := o.Marshal()
	if err != nil {
		t.Fatal(err)
	}
	b, err := (&runtime.Unknown{Raw: raw}).Marshal()
	if err != nil {
		t.Fatal(err)
	}
	return "k8s\x00" + string(b)
}

// TestHeartbeats reads the signs of life of Kubernetes from a real etcd: now, as they were
// before, and from a member that has lost its quorum.
func TestHeartbeats(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 2)
	c.start("master-1")
	c.start("master-2")
	c.waitHealthy("master-1")
	now := time.Now().UTC().Truncate(time.Second)
	etcd := c.client("master-1")
	put := func(key, value string) int64 {
		r, err := etcd.Put(t.Context(), key, value)
		if err != nil {
			t.Fatal(err)
		}
		return r.Header.Revision
	}
	report := func(node string, at time.Time, asJSON bool) int64 {
		return put("/registry"+reportsPrefix+node, stored(t, &coordination.Lease{Spec: coordination.LeaseSpec{RenewTime: &meta.MicroTime{Time: at}}}, asJSON))
	}
	ask := func(name, signer string, decided bool) {
		q := certificates.CertificateSigningRequest{Spec: certificates.CertificateSigningRequestSpec{SignerName: signer, Username: "system:bootstrap:" + name}}
		if decided {
			q.Status.Conditions = []certificates.CertificateSigningRequestCondition{{Type: certificates.CertificateApproved}}
		}
		put("/registry"+requestsPrefix+name, stored(t, &q, false))
	}
	for _, node := range []string{"w1", "w2", "w3", "w4"} {
		put("/registry"+nodesPrefix+node, "anything")
	}
	put("/registry"+serversPrefix+"127.0.0.1", "anything")
	report("w1", now, false)
	report("w2", now.Add(-time.Hour), true)
	report("w3", now.Add(-30*time.Second), false)
	put("/registry"+reportsPrefix+"w4", "k8s:enc:aescbc:v1:key1:nobody can read this")
	report("gone", now, false) // it is registered no more
	ask("wanted", certificates.KubeAPIServerClientKubeletSignerName, false)
	ask("answered", certificates.KubeAPIServerClientKubeletSignerName, true)
	ask("serving", certificates.KubeletServingSignerName, false)
	before := report("w1", now, false)
	last := report("w2", now, true)

	collector := c.collector()
	f, err := collector.Collect(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	k := f.Kubernetes
	if got := k.SilentNodes(); got != nil {
		t.Errorf("silent are %v: %+v", got, k.Nodes)
	}
	if want := []etcdops.CertificateRequest{{Name: "wanted", By: "system:bootstrap:wanted"}}; !reflect.DeepEqual(k.Requests, want) {
		t.Errorf("asked for: %+v, want %+v", k.Requests, want)
	}
	if one := f.Nodes[:1]; len(k.NotWriting(0, one)) != 0 || len(k.NotWriting(last, one)) != 1 {
		t.Errorf("servers %+v", k.Servers)
	}
	was, err := collector.Kubernetes(t.Context(), f.Nodes[1], before)
	if err != nil || !reflect.DeepEqual(was.SilentNodes(), []string{"w2"}) {
		t.Errorf("before: %+v, %v", was, err)
	}
	c.kill("master-2")
	if left := c.collect().Kubernetes; !reflect.DeepEqual(left, k) {
		t.Errorf("without quorum:\n%+v\nwant\n%+v", left, k)
	}
}
