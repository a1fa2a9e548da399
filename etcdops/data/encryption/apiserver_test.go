package encryption

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"flag"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/server/v3/embed"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3client"

	"github.com/novatui/novatui/test/testkit"
	et "github.com/novatui/novatui/test/testkit/encryptiontest"
	"github.com/novatui/novatui/test/testkit/labtest"
)

var record = flag.Bool("record", false, "write encryptiontest/recording.json")

// probes are the recorded objects, all called default/probe: their paths in the API by their resources.
var probes = map[string]string{
	"secrets": "api/v1", "configmaps": "api/v1", "podtemplates": "api/v1", "serviceaccounts": "api/v1", "widgets.example.com": "apis/example.com/v1",
}

const (
	definition = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {plural: widgets, kind: Widget}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
`
	objects = `apiVersion: v1
kind: List
items:
- {apiVersion: example.com/v1, kind: Widget, metadata: {name: probe}, spec: {text: ` + et.Content + `}}
- {apiVersion: v1, kind: Secret, metadata: {name: probe}, stringData: {text: ` + et.Content + `}}
- {apiVersion: v1, kind: ConfigMap, metadata: {name: probe}, data: {text: ` + et.Content + `}}
- {apiVersion: v1, kind: PodTemplate, metadata: {name: probe}, template: {spec: {containers: [{name: a, image: ` + et.Content + `}]}}}
- {apiVersion: v1, kind: ServiceAccount, metadata: {name: probe}}
`
)

// TestAgainstAPIServer has a real kube-apiserver encrypt with each provider, and restarts it with each situation's
// configuration: it must fail to read exactly the resources that ListProblems names.
func TestAgainstAPIServer(t *testing.T) {
	labtest.OnlyFull(t)
	c := startControlPlane(t)
	var r et.Recording
	c.serve(et.Original, func() {
		c.retry(definition, "create", "-f", "-")
		c.retry("", "wait", "--for=condition=Established", "crd", "--all")
		c.retry(objects, "create", "-f", "-")
	})
	r.Values = c.readProbes()
	samples := sample(t, r.Values)
	for _, s := range listSituations(t, r.Values) {
		causes := listCauses(parse(t, s.config), samples)
		c.serve(s.config, func() {
			for resource, api := range probes {
				plural, _, _ := strings.Cut(resource, ".")
				path := "/" + api + "/namespaces/default/" + plural + "/probe"
				if reads := c.reads(path); reads != (causes[resource] == "") {
					t.Errorf("%s: the API server reads %s: %t, but the check says %q", s.name, resource, reads, causes[resource])
				}
			}
		})
	}
	c.serve(et.Rotated, func() {
		c.retry(c.retry("", "get", "secret", "probe", "-o", "json"), "replace", "-f", "-")
		r.Rewritten = c.readProbes()[et.SecretKey]
		c.retry("", "patch", "secret", "probe", "-p", `{"stringData":{"text":"changed"}}`)
		r.Changed = c.readProbes()[et.SecretKey]
	})
	decrypt := func(stored []byte) []byte {
		return parse(t, et.Rotated).Decrypt(Values{et.SecretKey: stored})[et.SecretKey]
	}
	if identifyKey(r.Rewritten).Name != "key2" || !bytes.Equal(decrypt(r.Rewritten), decrypt(r.Values[et.SecretKey])) {
		t.Errorf("a rotation has changed the plaintext from\n%q to\n%q", decrypt(r.Values[et.SecretKey]), decrypt(r.Rewritten))
	}
	if *record {
		text, err := json.MarshalIndent(r, "", "  ")
		must(t, err)
		must(t, os.WriteFile("encryptiontest/recording.json", append(text, '\n'), 0o644))
	}
}

// controlPlane is an etcd, on which API servers run in turn.
type controlPlane struct {
	t        *testing.T
	dir, bin string
	etcd     *embed.Etcd
	port     int
}

func startControlPlane(t *testing.T) *controlPlane {
	server, err := exec.LookPath(filepath.Join(os.Getenv("NOVATUI_TEST_KUBERNETES"), "kube-apiserver"))
	if err != nil {
		t.Skip("kube-apiserver is not in PATH; set NOVATUI_TEST_KUBERNETES to the directory that has it")
	}
	ports := labtest.FreePorts(t, 3)
	c := &controlPlane{t: t, dir: t.TempDir(), bin: filepath.Dir(server), port: ports[0]}
	local := func(port int) []url.URL { return []url.URL{{Scheme: "http", Host: fmt.Sprint("127.0.0.1:", port)}} }
	config := embed.NewConfig()
	config.Dir, config.LogLevel, config.UnsafeNoFsync = c.dir+"/etcd", "fatal", true
	config.ListenClientUrls, config.AdvertiseClientUrls = local(ports[1]), local(ports[1])
	config.ListenPeerUrls, config.AdvertisePeerUrls = local(ports[2]), local(ports[2])
	config.InitialCluster = config.InitialClusterFromName(config.Name)
	c.etcd, err = embed.StartEtcd(config)
	must(t, err)
	t.Cleanup(c.etcd.Close)
	_, key := testkit.GenerateKey(t, testkit.RSA)
	token := rand.Text()
	c.write("accounts.key", key)
	c.write("tokens.csv", token+",admin,admin,system:masters\n")
	c.write("kubeconfig", fmt.Sprintf(`clusters: [{name: test, cluster: {server: "https://127.0.0.1:%d", certificate-authority: apiserver.crt}}]
users: [{name: test, user: {token: %q}}]
contexts: [{name: test, context: {cluster: test, user: test}}]
current-context: test
`, c.port, token))
	return c
}

func (c *controlPlane) write(name, text string) {
	must(c.t, os.WriteFile(filepath.Join(c.dir, name), []byte(text), 0o600))
}

// serve runs an API server with a configuration for as long as use takes. It may never be ready.
func (c *controlPlane) serve(config string, use func()) {
	c.write("encryption.yaml", config)
	ctx, stop := context.WithCancel(c.t.Context())
	server := exec.CommandContext(ctx, c.bin+"/kube-apiserver", "--etcd-servers="+c.etcd.Config().ListenClientUrls[0].String(),
		"--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none", fmt.Sprint("--secure-port=", c.port),
		"--cert-dir=.", "--token-auth-file=tokens.csv", "--authorization-mode=RBAC", "--service-cluster-ip-range=10.96.0.0/16", "--watch-cache=false",
		"--service-account-issuer=test", "--service-account-key-file=accounts.key", "--service-account-signing-key-file=accounts.key",
		"--encryption-provider-config=encryption.yaml")
	server.Dir = c.dir
	must(c.t, server.Start())
	defer func() { stop(); server.Wait() }()
	c.retry("", "get", "--raw", "/api/v1/namespaces/default")
	use()
}

func (c *controlPlane) kubectl(input string, args ...string) (string, error) {
	command := exec.CommandContext(c.t.Context(), c.bin+"/kubectl", append([]string{"--kubeconfig=kubeconfig", "--request-timeout=20s"}, args...)...)
	command.Dir, command.Env, command.Stdin = c.dir, []string{"HOME=" + c.dir}, strings.NewReader(input)
	out, err := command.CombinedOutput()
	return string(out), err
}

// poll runs kubectl until its result is final.
func (c *controlPlane) poll(final func(out string, err error) bool, input string, args ...string) (out string, err error) {
	c.t.Helper()
	testkit.WaitFor(c.t, 2*time.Minute, fmt.Sprint("kubectl ", args), func() error {
		out, err = c.kubectl(input, args...)
		return testkit.Expect(final(out, err), "got %v\n%s", err, out)
	})
	return out, err
}

func (c *controlPlane) retry(input string, args ...string) string {
	c.t.Helper()
	out, _ := c.poll(func(_ string, err error) bool { return err == nil }, input, args...)
	return out
}

// reads reports whether the API server returns an object. Until it serves a custom resource, that says nothing.
func (c *controlPlane) reads(path string) bool {
	c.t.Helper()
	starting := func(out string) bool {
		return strings.Contains(out, "(NotFound)") || strings.Contains(out, "(ServiceUnavailable)")
	}
	_, err := c.poll(func(out string, _ error) bool { return !starting(out) }, "", "get", "--raw", path)
	return err == nil
}

func (c *controlPlane) readProbes() Values {
	client := v3client.New(c.etcd.Server)
	defer client.Close()
	values := Values{}
	for resource := range probes {
		plural, group, _ := strings.Cut(resource, ".")
		key := filepath.Join("/registry", group, plural, "default/probe")
		response, err := client.Get(c.t.Context(), key)
		if err != nil || response.Count != 1 {
			c.t.Fatalf("%s is not in etcd: %v", key, err)
		}
		values[key] = response.Kvs[0].Value
	}
	return values
}
