package undelete

import (
	"slices"
	"testing"

	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/etcdops/data/etcddb"
)

func TestStepsNameTheSavedFile(t *testing.T) {
	const account = `printf %s '{"note":"kubectl create -f FILE"}' | kubectl apply --server-side -f -`
	for command, want := range map[string]string{
		"kubectl create -f FILE -l a=FILE":    "kubectl create -f '/my dir/a.yaml' -l a=FILE",
		"kubectl apply --server-side -f FILE": "kubectl apply --server-side -f '/my dir/a.yaml'",
		account:                               account,
	} {
		if got := (Plan{Steps: []Note{{Command: command}}}).ListSteps("/my dir/a.yaml")[0].Command; got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

func TestStepsUseTheDistributionsKubectl(t *testing.T) {
	const own = "/usr/local/bin/k3s kubectl"
	for k, want := range map[kubectl][]string{
		{here: own}:                    {own + " create -f /a.yaml"},
		{there: own, node: "server-1"}: {"alias kubectl='" + own + "'", "kubectl create -f /a.yaml"},
	} {
		plan, err := snapshot{"namespaces/mail": mailNamespace}.build(Request{Kind: "ns", Name: "mail", kubectl: k})
		var got []string
		for _, step := range plan.ListSteps("/a.yaml") {
			got = append(got, step.Command)
		}
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("got %q, %v; want %q", got, err, want)
		}
	}
}

func TestDeletedObjectsAreToldFromExistingOnes(t *testing.T) {
	plan, err := snapshot{
		"namespaces/mail":      mailNamespace,
		"configmaps/mail/kept": object("v1", "ConfigMap", "kept", "", ""),
		"configmaps/mail/gone": object("v1", "ConfigMap", "gone", "", ""),
	}.build(wholeMail)
	if err != nil {
		t.Fatal(err)
	}
	plan.divideObjects(etcddb.Selected{Registry: "/registry", Values: map[string][]byte{"/registry/configmaps/mail/kept": nil, "/registry/secrets/mail/gone": nil}})
	deleted, existing := listByKind(plan.Deleted, fewNames), listByKind(plan.Existing, fewNames)
	if !slices.Equal(deleted, []string{"ConfigMap (1): gone", "Namespace (1): mail"}) || !slices.Equal(existing, []string{"ConfigMap (1): kept"}) {
		t.Errorf("deleted %q, existing %q", deleted, existing)
	}
	const gone, mail = "/registry/configmaps/mail/gone", "/registry/namespaces/mail"
	for name, c := range map[string]struct {
		goneAt, terminatingAt, createdAt int64
		earlier                          int
	}{
		"long before, in etcd":         {100, 0, 0, 1},
		"together, in etcd":            {499, 0, 0, 0},
		"by a slow controller":         {100, 90, 0, 0},
		"just before kubectl's delete": {498, 499, 0, 1},
		"created again since":          {100, 90, 600, 0},
		"after an older deletion":      {100, 50, 60, 1},
	} {
		plan.recordDeletions("/registry", "mail", collect.Deletions{
			Revisions:   map[string]int64{gone: c.goneAt, mail: 500, "/registry/events/mail/expired": 900},
			Terminating: map[string]int64{mail: c.terminatingAt}, Created: map[string]int64{mail: c.createdAt},
		})
		if last, earlier := plan.divideDeleted(); len(earlier) != c.earlier || len(last) != 2-c.earlier {
			t.Errorf("%s: last %v, earlier %v", name, last, earlier)
		}
	}
}
