package undelete

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	cbor "k8s.io/apimachinery/pkg/runtime/serializer/cbor/direct"
	"sigs.k8s.io/yaml"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
)

// snapshot holds values by their keys below /registry/.
type snapshot map[string]string

// object returns JSON for an object in the namespace mail; metadata and body are YAML in flow style.
func object(apiVersion, kind, name, metadata, body string) string {
	text, err := yaml.YAMLToJSON(fmt.Appendf(nil, "{apiVersion: %s, kind: %s, metadata: {name: %s, namespace: mail, %s}, %s}", apiVersion, kind, name, metadata, body))
	if err != nil {
		panic(err)
	}
	return string(text)
}

func ownedBy(apiVersion, kind, name string) string {
	return fmt.Sprintf("ownerReferences: [{apiVersion: %s, kind: %s, name: %s, uid: dead, controller: true}]", apiVersion, kind, name)
}

const mailNamespace = `{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"mail"}}`

var wholeMail = Request{Source: "a.db", Kind: "ns", Name: "mail"}

// build plans a request from only those keys that it selects.
func (s snapshot) build(r Request) (Plan, error) {
	selection, selected := r.Selection(), etcddb.Selected{Registry: "/registry", Values: map[string][]byte{}}
	for key, value := range s {
		key = "/registry/" + key
		if slices.ContainsFunc(selection.Suffixes, func(end string) bool { return strings.HasSuffix(key, end) }) ||
			slices.ContainsFunc(selection.Contains, func(part string) bool { return strings.Contains(key, part) }) {
			selected.Values[key] = []byte(value)
		}
	}
	return Build(r, selected)
}

// render returns a plan as text, each note behind the name of its list.
func render(p Plan, lang string) string {
	text := p.YAML
	for _, id := range p.Recreated {
		text += "recreated " + id.String() + "\n"
	}
	for list, notes := range map[string][]Note{"skipped": p.Skipped, "changed": p.Changed, "warning": p.Warnings, "missing": p.Missing, "step": p.Steps} {
		for _, n := range notes {
			text += fmt.Sprintf("%s %s: %s $ %s\n", list, n.Object, msg.New(lang).S(n.Text), n.Command)
		}
	}
	return text
}

func TestNamespace(t *testing.T) {
	queue := ownedBy("mq.example.com/v1", "Queue", "outbox")
	claim := object("v1", "PersistentVolumeClaim", "x", queue, "spec: {volumeName: disk}")
	volume := func(policy string) string {
		return object("v1", "PersistentVolume", "disk", "", "spec: {persistentVolumeReclaimPolicy: "+policy+"}")
	}
	const deleted = `deletionTimestamp: "2026-01-01T00:00:00Z"`
	binary, err := cbor.Marshal(map[string]any{"apiVersion": "a.io/v1", "kind": "Queue", "spec": map[string]any{"id": int64(1<<53 + 1)}})
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		has snapshot
		// want are parts of the rendered plan; one that begins with "!" must be absent.
		want []string
	}{
		"failed Job": {snapshot{"jobs/mail/x": object("batch/v1", "Job", "x", "", `status: {conditions: [{type: Failed, status: "True"}]}`)},
			[]string{"skipped Job mail/x", "novatui snapshot get a.db job mail/x", "!kind: Job"}},
		"running Job": {snapshot{"jobs/mail/x": object("batch/v1", "Job", "x", "labels: {controller-uid: dead}", "spec: {selector: {matchLabels: {controller-uid: dead}}}")},
			[]string{"suspend: true", "kubectl patch job x -n mail", "!dead"}},
		"Job with its own selector": {snapshot{"jobs/mail/x": object("batch/v1", "Job", "x", "", "spec: {manualSelector: true, selector: {matchLabels: {a: mine}}}")},
			[]string{"a: mine"}},
		"Job of a CronJob": {snapshot{"jobs/mail/x": object("batch/v1", "Job", "x", ownedBy("batch/v1", "CronJob", "c"), "")}, []string{"recreated Job mail/x"}},
		"custom kind named Job": {snapshot{"batch.volcano.sh/jobs/mail/x": object("batch.volcano.sh/v1", "Job", "x", "", "spec: {selector: mine}")},
			[]string{"selector: mine", "!suspend", "get a.db customresourcedefinition jobs.batch.volcano.sh"}},
		"finished custom run": {snapshot{"tekton.dev/taskruns/mail/x": object("tekton.dev/v1", "TaskRun", "x", "", "status: {completionTime: then}")},
			[]string{"skipped taskruns.tekton.dev mail/x"}},
		"finished Pod": {snapshot{"pods/mail/x": object("v1", "Pod", "x", "", "status: {phase: Succeeded}")}, []string{"skipped Pod mail/x"}},
		"killed Pod": {snapshot{"pods/mail/x": object("v1", "Pod", "x", deleted+", finalizers: [orphan, a.io/keep]",
			"spec: {nodeName: n1, ephemeralContainers: [{name: debug}]}, status: {phase: Failed}")},
			[]string{"kind: Pod", "a.io/keep", "nodeName n1 removed", "already being deleted", "!orphan", "!deletionTimestamp", "!debug"}},
		"owned Secret": {snapshot{"secrets/mail/x": object("v1", "Secret", "x", queue, "data: {a: Yg==}")},
			[]string{"a: Yg==", "changed Secret mail/x: ownerReferences to Queue outbox", "!dead"}},
		"ReplicaSet of a custom Deployment": {snapshot{"replicasets/mail/x": object("apps/v1", "ReplicaSet", "x", ownedBy("a.io/v1", "Deployment", "d"), "")},
			[]string{"kind: ReplicaSet"}},
		"retained volume": {snapshot{"persistentvolumeclaims/mail/x": claim, "persistentvolumes/disk": volume("Retain")},
			[]string{"volumeName: disk", "step  : Free the volume disk", "kubectl patch pv disk", "!kind: PersistentVolume\n"}},
		"deleted volume": {snapshot{"persistentvolumeclaims/mail/x": claim, "persistentvolumes/disk": volume("Delete")},
			[]string{"volumeName: disk", "reclaim policy Delete", "!Free the volume"}},
		"unknown volume": {snapshot{"persistentvolumeclaims/mail/x": claim}, []string{"disk still exists is unknown"}},
		"ephemeral claim": {snapshot{"persistentvolumeclaims/mail/p-tmp": object("v1", "PersistentVolumeClaim", "p-tmp", ownedBy("v1", "Pod", "p"), "")},
			[]string{"recreated PersistentVolumeClaim"}},
		"Endpoints of a selector": {snapshot{
			"services/specs/mail/x":     object("v1", "Service", "x", "", "spec: {selector: {a: b}, clusterIP: None, clusterIPs: [None]}"),
			"services/endpoints/mail/x": object("v1", "Endpoints", "x", "", ""),
		}, []string{"recreated Endpoints mail/x", "clusterIP: None"}},
		"Endpoints whose selector was removed": {snapshot{
			"services/specs/mail/x":     object("v1", "Service", "x", "", ""),
			"services/endpoints/mail/x": object("v1", "Endpoints", "x", "labels: {endpoints.kubernetes.io/managed-by: endpoint-controller}", ""),
		}, []string{"kind: Endpoints"}},
		"own EndpointSlice": {snapshot{"endpointslices/mail/x": object("discovery.k8s.io/v1", "EndpointSlice", "x", "", "")}, []string{"kind: EndpointSlice"}},
		"allocated address": {snapshot{"services/specs/mail/x": object("v1", "Service", "x", `managedFields: [{fieldsV1: {"f:spec": {"f:ports": {}}}}]`,
			"spec: {clusterIP: 10.0.0.7, ports: [{nodePort: 30080}]}")},
			[]string{"clusterIP 10.0.0.7 removed", "!clusterIP:", "nodePort: 30080", "keeps nodePort 30080"}},
		"plain default account": {snapshot{"serviceaccounts/mail/default": object("v1", "ServiceAccount", "default", "", "secrets: [{name: default-token-abcde}]")},
			[]string{"recreated ServiceAccount mail/default"}},
		"default account without tokens": {snapshot{"serviceaccounts/mail/default": object("v1", "ServiceAccount", "default", "", "automountServiceAccountToken: false")},
			[]string{"automountServiceAccountToken: false", "kubectl apply --server-side", "kubernetes.io/metadata.name: mail"}},
		"token": {snapshot{"secrets/mail/x": object("v1", "Secret", "x", "annotations: {kubernetes.io/service-account.uid: dead}",
			"type: kubernetes.io/service-account-token, data: {token: dead}")}, []string{"kind: Secret", "old token", "!dead"}},
		"CBOR": {snapshot{"a.io/queues/mail/x": "\xd9\xd9\xf7" + string(binary)}, []string{"id: 9007199254740993"}},
		"unreadable objects": {snapshot{
			"secrets/mail/x": "k8s:enc:aescbc:v1:key1:\x00", "pods/mail/x": "\x00", "events/mail/x": "k8s:enc:aescbc:v1:key1:\x00",
			"configmaps/mail/x": object("v1", "ConfigMap", "x", "", ""),
		}, []string{"missing Secret mail/x", "key1", "missing Pod mail/x", "recreated Event", "kind: ConfigMap"}},
		"snapshot during the deletion": {snapshot{"namespaces/mail": object("v1", "Namespace", "mail", deleted, "")}, []string{"missing Namespace mail"}},
	} {
		t.Run(name, func(t *testing.T) {
			if c.has["namespaces/mail"] == "" {
				c.has["namespaces/mail"] = mailNamespace
			}
			plan, err := c.has.build(wholeMail)
			if err != nil {
				t.Fatal(err)
			}
			got := render(plan, "en")
			for _, want := range c.want {
				if part, absent := strings.CutPrefix(want, "!"); strings.Contains(got, part) == absent {
					t.Errorf("want %q in\n%s", want, got)
				}
			}
			if incomplete := strings.HasPrefix(c.want[0], "missing"); incomplete != (len(plan.Missing) > 0) {
				t.Errorf("missing: %v", plan.Missing)
			}
			if both := got + render(plan, "ru"); strings.Contains(both, "undelete.") || strings.Contains(both, "<no value>") {
				t.Errorf("a text is not translated:\n%s", both)
			}
		})
	}
}

func TestOrderOfCreation(t *testing.T) {
	const rbac = "rbac.authorization.k8s.io/v1"
	plan, err := snapshot{
		"namespaces/mail": mailNamespace, "a.io/queues/mail/x": object("a.io/v1", "Queue", "x", "", ""),
		"rolebindings/mail/x": object(rbac, "RoleBinding", "x", "", ""), "roles/mail/x": object(rbac, "Role", "x", "", ""),
		"secrets/mail/x": object("v1", "Secret", "x", "", ""), "serviceaccounts/mail/x": object("v1", "ServiceAccount", "x", "", ""),
		"deployments/mail/x": object("apps/v1", "Deployment", "x", "", ""), "resourcequotas/mail/x": object("v1", "ResourceQuota", "x", "", ""),
		"networkpolicies/mail/x": object("networking.k8s.io/v1", "NetworkPolicy", "x", "", ""),
	}.build(wholeMail)
	var kinds []string
	for line := range strings.Lines(plan.YAML) {
		if kind, ok := strings.CutPrefix(line, "kind: "); ok {
			kinds = append(kinds, strings.TrimSpace(kind))
		}
	}
	if got := strings.Join(kinds, " "); err != nil || got != "Namespace ServiceAccount Role RoleBinding Secret NetworkPolicy Deployment Queue ResourceQuota" {
		t.Error(got, err)
	}
}

func TestLiveDeletionPartlyCompacted(t *testing.T) {
	has := snapshot{
		"namespaces/mail":                  object("v1", "Namespace", "mail", `deletionTimestamp: "2026-01-01T00:00:00Z"`, "status: {conditions: [{type: NamespaceContentRemaining}]}"),
		"configmaps/mail/kube-root-ca.crt": "", "serviceaccounts/mail/default": object("v1", "ServiceAccount", "default", "", ""),
	}
	live := Request{Source: "live", Live: true, Kind: "ns", Name: "mail"}
	if plan, err := has.build(live); err != nil || len(plan.Missing) > 0 {
		t.Errorf("the whole deletion: %v, %v", plan.Missing, err)
	}
	delete(has, "configmaps/mail/kube-root-ca.crt")
	if plan, err := has.build(live); err != nil || len(plan.Missing) != 1 {
		t.Errorf("a part of the deletion: %v, %v", plan.Missing, err)
	}
}

func TestOneObject(t *testing.T) {
	has := snapshot{
		"a.io/queues/mail/x": object("a.io/v1", "Queue", "x", "", ""), "b.io/queues/mail/x": object("b.io/v1", "Queue", "x", "", ""),
		"services/specs/mail/x": object("v1", "Service", "x", "", ""), "serving.knative.dev/services/mail/x": object("serving.knative.dev/v1", "Service", "x", "", ""),
		"jobs/mail/x":        object("batch/v1", "Job", "x", "", "status: {completionTime: then}"),
		"deployments/shop/x": object("apps/v1", "Deployment", "x", "", ""), "secrets/mail/x": "k8s:enc:aescbc:v1:key1:\x00",
		"persistentvolumeclaims/mail/x": object("v1", "PersistentVolumeClaim", "x", "", `spec: {volumeName: "a;b"}`),
		"persistentvolumes/a;b":         object("v1", "PersistentVolume", "a", "", "spec: {persistentVolumeReclaimPolicy: Retain}"),
	}
	for kind, want := range map[string]string{
		"queues":                       "refused: queues is ambiguous: an object of that name exists in queues.a.io, queues.b.io",
		"queues.b.io":                  "apiVersion: b.io/v1",
		"queue.v1.a.io":                "apiVersion: a.io/v1",
		"services":                     "get live services.serving.knative.dev mail/x --cluster 'my file'",
		"services.serving.knative.dev": "apiVersion: serving.knative.dev/v1",
		"jobs.batch.volcano.sh":        "refused: live has no jobs.batch.volcano.sh mail/x",
		"namespaces.a.io":              "refused: live has no namespaces.a.io mail/x",
		"job":                          "suspend: true",
		"pvc":                          "Released: $ kubectl patch pv 'a;b'",
		"secret":                       "refused: Secret mail/x: it is encrypted",
		"deploy":                       "another namespace: shop/x\nthe cluster keeps deleted objects for only five to ten minutes; novatui snapshot list",
	} {
		plan, err := has.build(Request{Source: "live", Flags: []string{"--cluster", "my file"}, Live: true, Kind: kind, Namespace: "mail", Name: "x"})
		got := render(plan, "en")
		if refused := (*Error)(nil); errors.As(err, &refused) {
			got = "refused: " + err.Error() + "\n" + msg.New("en").S(refused.Hint)
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: want %q in\n%s", kind, want, got)
		}
	}
}

// TestNamespaceNamedRegistry: its name is also the beginning of every key.
func TestNamespaceNamedRegistry(t *testing.T) {
	patterns := Request{Kind: "ns", Name: "registry"}.Selection().Contains
	for key, want := range map[string]bool{"/registry/pods/registry/a": true, "/registry/pods/mail/a": false} {
		if got := slices.ContainsFunc(patterns, func(part string) bool { return strings.Contains(key, part) }); got != want {
			t.Errorf("%s is selected: %t", key, got)
		}
	}
}
