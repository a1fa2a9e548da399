//go:build unix

package undelete_test

import (
	"encoding/json"
	"os"
	"regexp"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestRoundTrip deletes a namespace and brings it back with the printed commands: once from the live cluster's
// history, and once from a snapshot.
func TestRoundTrip(t *testing.T) {
	labtest.OnlyMore(t)
	c := startCluster(t)
	c.createMail()
	before := c.readMail()
	oldToken := c.get("secret ci-token", "{.data.token}")
	c.run(`novatui snapshot save backup.db --cluster "$CLUSTER"`)
	// The Job that had completed and the CronJob's Job stay away.
	delete(before, "batch/v1 Job migrate")
	delete(before, "batch/v1 Job digest-1")

	for _, source := range []string{`live --cluster "$CLUSTER"`, "backup.db"} {
		c.run("kubectl delete namespace mail --timeout=3m")
		c.waitFor("kubectl get pv mail-spool -o jsonpath={.status.phase} | grep Released")
		notes := c.run("novatui snapshot get " + source + " namespace mail >FILE").stderr
		c.runSteps(notes)
		c.waitForControllers()
		c.compare(before, c.readMail())
		if jobs := c.get("pods -l job-name", "{.items[*].metadata.name}"); jobs != "" {
			t.Errorf("Jobs run again: %s", jobs)
		}
		if secrets := c.get("pods -l app=web", "{.items[*].spec.imagePullSecrets[*].name}"); secrets != "registry" {
			t.Errorf("the Deployment's pod has the pull secrets %q", secrets)
		}
		if c.get("secret ci-token", "{.data.token}") == oldToken {
			t.Error("the invalid token came back")
		}
		for _, want := range []string{"Job mail/migrate: it had finished", "RoleBinding mail/ci: grants Role ci", "ClusterRoleBinding mail-view", "digest-1"} {
			if !strings.Contains(notes, want) {
				t.Errorf("stderr does not say %q:\n%s", want, notes)
			}
		}
		if release := findCommands(notes, "kubectl patch pv")[0]; c.try(release).status == 0 {
			t.Errorf("a volume in use was freed: %s", release)
		}
		for _, start := range append(findCommands(notes, "kubectl patch job import"), findCommands(notes, "kubectl patch pod once")...) {
			c.run(start)
		}
		c.waitFor("kubectl -n mail get pods -l job-name=import -o name | grep pod/")
		if gates := c.get("pod once", "{.spec.schedulingGates}"); gates != "" {
			t.Errorf("the pod is still held by %s", gates)
		}
	}

	const crd = "crd queues.mq.example.com"
	spec := c.get(crd, "{.spec}")
	c.run("kubectl delete " + crd + " && novatui snapshot get backup.db " + crd + " | kubectl create -f -")
	if got := c.get(crd, "{.spec}"); got != spec {
		t.Errorf("the CRD came back as\n%s\nand was\n%s", got, spec)
	}
	if r := c.try("novatui snapshot get backup.db queues mail/outbox"); r.status != 2 || r.stdout != "" || !strings.Contains(r.stderr, "ambiguous") {
		t.Errorf("a kind of two groups: %+v", r)
	}
	c.run("novatui snapshot get backup.db podtemplate vault/hidden | kubectl create --dry-run=client -f -") // encryption.yaml is beside it
	c.run("mkdir alone && mv backup.db alone")
	c.run("novatui snapshot get alone/backup.db namespace vault --encryption-config encryption.yaml | grep 'kind: PodTemplate'")
	if r := c.try("novatui snapshot get alone/backup.db namespace vault"); r.status != 1 || !strings.Contains(r.stdout, "kind: Namespace") ||
		!strings.Contains(r.stderr, "PodTemplate vault/hidden: it is encrypted") {
		t.Errorf("a namespace with an encrypted object: %+v", r)
	}
}

func (c *cluster) get(object, jsonPath string) string {
	c.t.Helper()
	return c.run("kubectl -n mail get " + object + " -o 'jsonpath=" + jsonPath + "'").stdout
}

func (c *cluster) create(manifests string) {
	c.t.Helper()
	c.write("create.yaml", manifests)
	c.run("kubectl create -f create.yaml")
}

func (c *cluster) createMail() {
	fixture := func(name string) string {
		text, err := os.ReadFile("testdata/" + name)
		must(c.t, err)
		return string(text)
	}
	c.create(fixture("cluster.yaml"))
	c.waitFor(`kubectl -n mail patch sa default -p '{"imagePullSecrets":[{"name":"registry"}]}'`)
	c.run("kubectl wait --for=condition=Established crd --all")
	for _, group := range []string{"mq.example.com", "batch.example.org"} {
		c.write("queue.yaml", "apiVersion: "+group+"/v1\nkind: Queue\nmetadata: {name: outbox}\nspec: {offset: 9007199254740993}\n")
		c.waitFor("kubectl -n mail create -f queue.yaml")
	}
	c.write("mail.yaml", strings.ReplaceAll(fixture("mail.yaml"), "QUEUE_UID", c.get("queues.mq.example.com outbox", "{.metadata.uid}")))
	c.write("large", strings.Repeat("x", 300_000))
	c.run("kubectl -n mail create -f mail.yaml && kubectl -n mail create configmap large --from-file=large")
	c.waitFor("kubectl -n mail create job digest-1 --from=cronjob/digest")
	// There is no kubelet to run the Job's pod.
	c.waitFor(`kubectl -n mail patch "$(kubectl -n mail get pods -l job-name=migrate -o name)" --subresource=status -p '{"status":{"phase":"Succeeded"}}'`)
	c.run("kubectl -n mail wait --for=condition=Complete job/migrate --timeout=3m")
	c.waitForControllers()
}

// waitForControllers returns when the controllers have acted on the objects in the namespace.
func (c *cluster) waitForControllers() {
	c.t.Helper()
	c.waitFor("kubectl -n mail get pvc spool -o jsonpath={.status.phase} | grep Bound")
	c.waitFor("kubectl get pv mail-spool -o jsonpath={.status.phase} | grep Bound")
	c.waitFor("kubectl -n mail get secret ci-token -o jsonpath={.data.token} | grep -q .")
	c.waitFor("kubectl -n mail get pods -l app=web -o name | grep pod/")
	c.waitFor("kubectl -n mail get job import -o jsonpath='{.status.active}{.status.conditions}' | grep -q .")
	c.waitFor("kubectl -n mail get endpoints/web endpoints/headless configmap/kube-root-ca.crt")
}

// findCommands returns the commands in notes that begin with a prefix.
func findCommands(notes, prefix string) []string {
	return regexp.MustCompile(`(?m)^ {6}`+prefix+`.*$`).FindAllString(notes, -1)
}

// runSteps runs the printed steps. The only errors that it accepts are the two that they announce.
func (c *cluster) runSteps(notes string) {
	c.t.Helper()
	_, steps, found := strings.Cut(notes, "To restore, run these")
	if !found {
		c.t.Fatal("no steps were printed")
	}
	announced := regexp.MustCompile(`^Warning:|AlreadyExists.*(namespaces "mail"|serviceaccounts "default")`)
	for _, step := range findCommands(steps, "") {
		for line := range strings.Lines(c.try(step).stderr) {
			if !announced.MatchString(line) {
				c.t.Errorf("%s: %s", step, line)
			}
		}
	}
}

// readMail returns what users wrote in the namespace, as JSON by object, without what is meant to differ.
func (c *cluster) readMail() map[string]string {
	c.t.Helper()
	var list unstructured.UnstructuredList
	must(c.t, list.UnmarshalJSON([]byte(c.run("kubectl -n mail get -o json cm,secret,sa,pvc,svc,ep,deploy,job,cronjob,pod,role,rolebinding,quota,"+
		"queues.mq.example.com,queues.batch.example.org").stdout)))
	all := map[string]string{}
	for _, o := range list.Items {
		if o.GetGenerateName() != "" {
			continue
		}
		name := o.GetAPIVersion() + " " + o.GetKind() + " " + o.GetName()
		differs := []string{"status", "metadata"}
		switch o.GetKind() + " " + o.GetName() {
		case "Job import":
			differs = append(differs, "spec.suspend", "spec.selector", "spec.template.metadata")
		case "Pod once":
			differs = append(differs, "spec.schedulingGates")
		case "Secret ci-token":
			differs = append(differs, "data.token")
		case "Service web":
			differs = append(differs, "spec.clusterIP", "spec.clusterIPs")
		}
		for _, path := range differs {
			unstructured.RemoveNestedField(o.Object, strings.Split(path, ".")...)
		}
		text, err := json.Marshal(o.Object)
		must(c.t, err)
		all[name] = string(text)
	}
	return all
}

func (c *cluster) compare(before, after map[string]string) {
	c.t.Helper()
	for name, was := range before {
		if after[name] != was {
			c.t.Errorf("%s came back as\n%.2000s\nand was\n%.2000s", name, after[name], was)
		}
	}
	for name := range after {
		if before[name] == "" {
			c.t.Errorf("%s should not have come back", name)
		}
	}
	if queue := after["mq.example.com/v1 Queue outbox"]; !strings.Contains(queue, "9007199254740993") {
		c.t.Errorf("the integer has changed: %s", queue)
	}
}
