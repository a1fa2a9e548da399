package bundle

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/test/testkit"
)

func newBundle(lines ...string) *Bundle {
	n := nodeops.NodeFacts{Node: "m1", Reachable: true}
	for i, line := range lines {
		n.Journal = append(n.Journal, nodeops.LogLine{N: i + 1, Unit: "etcd", Text: line})
	}
	return &Bundle{Schema: Schema, Facts: etcdops.Facts{CollectedAt: time.Unix(1e9, 0).UTC(), Nodes: []nodeops.NodeFacts{n}}}
}

func encode(t testing.TB, b *Bundle) string {
	t.Helper()
	encoded, err := json.Marshal(b)
	testkit.Must(t, err)
	return string(encoded)
}

func redact(t testing.TB, b *Bundle) *Bundle {
	t.Helper()
	redacted, err := b.Redact()
	testkit.Must(t, err)
	return redacted
}

// fillTexts sets every text that a bundle can have, so that a field which is added later is tested too.
func fillTexts(text string) *Bundle {
	b := &Bundle{}
	walk(reflect.ValueOf(b).Elem(), func(v reflect.Value) bool {
		switch kind := v.Kind(); {
		case v.Type() == reflect.TypeFor[msg.Msg]():
			v.Set(reflect.ValueOf(msg.M("raw", "text", text, "nested", []msg.Msg{msg.Raw(text)}, "list", []string{text})))
			return false
		case v.Type() == reflect.TypeFor[string]():
			v.SetString(text)
		case kind == reflect.Pointer:
			v.Set(reflect.New(v.Type().Elem()))
		case kind == reflect.Slice:
			v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		case kind == reflect.Map:
			v.Set(reflect.MakeMap(v.Type()))
			v.SetMapIndex(reflect.Zero(v.Type().Key()), reflect.Zero(v.Type().Elem()))
		}
		return true
	})
	b.Schema, b.Version, b.Facts.CollectedAt = Schema, "v1", time.Unix(1e9, 0)
	return b
}

func TestNoFieldKeepsASecret(t *testing.T) {
	for _, text := range []string{
		"--password=hunter2", "https://root:hunter2@m1:2379", "K3S_TOKEN=hunter2", "BACKUP_PASS=hunter2", "Authorization: Bearer hunter2",
		"token hvs.hunter2hunter2hunter2", "https://discovery.etcd.io/hunter2hunter2hunter2",
		`"request":"put:<key:\"/registry/secrets/a/b\" value:\"hunter2\" >"`, "Env:[]EnvVar{EnvVar{Name:DSN,Value:hunter2,ValueFrom:nil,}",
		`{"kind":"Secret","stringData":{"dsn":"hunter2"}}`, `-----BEGIN EC PRIVATE KEY-----\nhunter2\n-----END EC PRIVATE KEY-----`,
		`{"name":"DB_PASSWORD","value":"hunter2"}`, "Env:[{Name:DSN Value:hunter2 ValueFrom:nil}]", "HTTPHeader{Name:X-Key,Value:hunter2,}",
		`"ExecSync cmd from runtime service failed" containerID="7d4d" cmd=["redis-cli","-a","hunter2","ping"]`,
		`{"msg":"ExecSync cmd from runtime service failed","cmd":["mysqladmin","-phunter2"]}`, `ExecSync 7d4d 'redis-cli -a hunter2' from runtime service failed`,
		`"PreStop hook failed" err="command 'redis-cli -a hunter2 shutdown' exited with 137: "`, `err="command timed out: \"redis-cli -a hunter2 ping\""`,
		`"Exec lifecycle hook for Container in Pod failed" execCommand=["redis-cli","-a","hunter2"]`,
		"container &Container{Name:cache,Image:redis:7,Command:[],Args:[--requirepass hunter2],WorkingDir:,",
		`{"msg":"recognized and used environment variable","variable-name":"ETCD_DISCOVERY_PASSWORD","variable-value":"a \"hunter2"}`,
		`msg="{\"variable-name\":\"ETCD_DISCOVERY_PASSWORD\",\"variable-value\":\"hunter2\"}" component=etcd`,
	} {
		b := fillTexts(text)
		if left := strings.Count(encode(t, redact(t, b)), "hunter2"); left > 0 {
			t.Errorf("%s is left in %d places", text, left)
		}
		if planted := strings.Count(encode(t, b), "hunter2"); planted < 300 {
			t.Errorf("the original has %s in only %d places", text, planted)
		}
	}
}

func TestSecretsThatSpanTexts(t *testing.T) {
	_, key := testkit.GenerateKey(t, testkit.PKCS8)
	lines := strings.Split(strings.TrimSpace(key), "\n")
	b := newBundle(lines[1:]...) // An excerpt begins anywhere.
	n := &b.Facts.Nodes[0]
	n.Service.Args = []string{"etcd", "--password", "correct horse", "--user", "root:battery", "--token=red staple", "-e", "S3_API_KEY=tr0ub4dor"}
	n.Env.Values = map[string]string{"ETCD_DISCOVERY_TOKEN": "open sesame"}
	n.Distro.TokenHash, n.Distro.ConfiguredTokenHash = "0123456789ab", "0123456789ab"
	redacted := redact(t, b)
	for _, secret := range append(lines[1:len(lines)-1], "horse", "battery", "staple", "tr0ub4dor", "sesame", "0123456789ab") {
		if strings.Contains(encode(t, redacted), secret) {
			t.Errorf("%q is left", secret)
		}
	}
	if d := redacted.Facts.Nodes[0].Distro; d.TokenHash == "" || d.TokenHash != d.ConfiguredTokenHash {
		t.Errorf("equal tokens have become %q and %q", d.TokenHash, d.ConfiguredTokenHash)
	}
}

func TestValidationErrorKeepsItsReason(t *testing.T) {
	const line = `invalid configuration: providers[0].kms.endpoint: Invalid value: "%s": unsupported scheme`
	if got := redactText(fmt.Sprintf(line, "hunter2")); got != fmt.Sprintf(line, mask) {
		t.Error(got)
	}
}

func TestRealLogsAreLeftAsTheyAre(t *testing.T) {
	logs, err := filepath.Glob("../../etcdops/diagnosis/testdata/*.log")
	testkit.Must(t, err, testkit.Expect(len(logs) > 0, "no logs"))
	for _, path := range logs {
		content, err := os.ReadFile(path)
		testkit.Must(t, err)
		lines := strings.Split(string(content), "\n")
		for i, got := range redact(t, newBundle(lines...)).Facts.Nodes[0].Journal {
			if got.Text != etcdlog.Redact(lines[i]) {
				t.Errorf("%s:\n%s\nhas become\n%s", path, lines[i], got.Text)
			}
		}
	}
}
