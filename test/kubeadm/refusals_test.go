//go:build e2e && linux

package kubeadm_test

import (
	"errors"
	"regexp"
	"strings"
	"testing"
)

const deadWebhook = `apiVersion: admissionregistration.k8s.io/v1
kind: KIND
metadata: {name: gate}
webhooks:
- name: check.example.com
  admissionReviewVersions: [v1]
  sideEffects: None
  clientConfig: {service: {namespace: default, name: gone}}
  rules: [{operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [RESOURCE]}]`

const denyingPolicy = `apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: freeze}
spec:
  matchConstraints: {resourceRules: [{operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [RESOURCE]}]}
  validations: [{expression: "false", message: frozen}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: freeze-all}
spec: {policyName: freeze, validationActions: [Deny]}`

func applyObjects(text, kind, resource string) string {
	return "kubectl apply -f - <<'end'\n" + strings.NewReplacer("KIND", kind, "RESOURCE", resource).Replace(text) + "\nend"
}

// The requests by which kubectl judges.
const (
	createConfigMap = `kubectl create configmap probe --dry-run=server`
	createPod       = `kubectl run probe --image=probe --dry-run=server`
)

// wayBack matches the first command on a screen that removes a refusal.
var wayBack = regexp.MustCompile(`(?m)^\s*(kubectl --kubeconfig .*( delete | create clusterrolebinding ).*)$`)

// putBack matches the command that creates the removed object again.
var putBack = regexp.MustCompile(`kubectl --kubeconfig .* create -f .*`)

// An object makes the API server refuse while etcd and all pods run. The screen quotes that. If it is a fault, the screen also has the way back.
func TestRefusedWrites(t *testing.T) {
	c := startCluster(t, kit.Places()[0], 1)
	c.build(situation{symptom: works})
	for _, r := range []struct {
		name, fault, request string
		// says is on the screen. undo is for a refusal that is no fault, and has no way back there.
		says, undo      string
		writes, deploys string
	}{
		{"webhook", applyObjects(deadWebhook, "ValidatingWebhookConfiguration", "configmaps"), createConfigMap,
			`validatingwebhookconfiguration/gate blocks writes.*failed calling webhook`, "", "failing", "unknown"},
		{"webhook for pods", applyObjects(deadWebhook, "MutatingWebhookConfiguration", "pods"), createPod,
			`mutatingwebhookconfiguration/gate blocks writes`, "", "working", "failing"},
		// The policy stays for the next case, which removes it.
		{"webhook behind a policy", applyObjects(denyingPolicy, "", "configmaps") + "\n" +
			applyObjects(deadWebhook, "MutatingWebhookConfiguration", "pods"), createConfigMap + " || " + createPod,
			`mutatingwebhookconfiguration/gate blocks writes`, "", "unknown", "failing"},
		{"policy", applyObjects(denyingPolicy, "", "configmaps"), createConfigMap,
			`policy may intend that.* ConfigMap: .*freeze-all.*frozen`, "kubectl delete validatingadmissionpolicybinding freeze-all", "unknown", "unknown"},
		{"policy for pods", applyObjects(denyingPolicy, "", "pods"), createPod,
			`policy may intend that.* Pod: .*frozen`, "kubectl delete validatingadmissionpolicybinding freeze-all", "working", "unknown"},
		{"quota", `kubectl create quota none --hard=configmaps=0`, createConfigMap, `policy may intend that.* ConfigMap: .*quota: none`, "kubectl delete quota none", "unknown", "unknown"},
		{"binding", `kubectl delete clusterrolebinding kubeadm:cluster-admins`, createConfigMap, `may not write`, "", "failing", "unknown"},
	} {
		c.must(errors.Join(on(r.fault)(c), until("if "+r.request+"; then exit 1; fi")(c)))
		d, screen := c.readDiagnosis(), c.readScreen()
		if k := d.Kubernetes; k.Writes != r.writes || k.Deploys != r.deploys || !regexp.MustCompile(r.says).MatchString(unwrap(screen)) ||
			saysDeploysWork.MatchString(screen) || r.undo == "" && saysAllIsWell.MatchString(screen) {
			t.Errorf("%s: %s\n%s", r.name, d, screen)
		}
		undo := r.undo
		if undo != "" && (d.Kubernetes.State == "degraded" || len(d.Causes) > 0) {
			t.Errorf("%s is no fault: %s\n%s", r.name, d, screen)
		}
		if found := wayBack.FindStringSubmatch(screen); found != nil && undo == "" {
			undo = found[1]
		}
		if undo == "" {
			t.Fatalf("%s: no way back:\n%s", r.name, screen)
		}
		c.must(errors.Join(on(undo)(c), until(r.request)(c)))
		if recreate := putBack.FindString(screen); strings.Contains(undo, " -o yaml > ") {
			c.must(errors.Join(on(recreate)(c), until("if "+r.request+"; then exit 1; fi")(c), on(undo)(c), until(r.request)(c)))
		}
	}
	c.must(c.waitFor(settleLimit, func() error {
		if d := c.readDiagnosis(); d.Kubernetes.Writes != "working" || d.Kubernetes.Deploys != "working" {
			return errors.New("at the end: " + d.String())
		}
		return nil
	}))
}
