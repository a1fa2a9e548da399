package encryption

import (
	"bytes"
	"crypto/aes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"

	kubeaes "k8s.io/apiserver/pkg/storage/value/encrypt/aes"
	"sigs.k8s.io/yaml"

	"github.com/novatui/novatui/test/testkit"
	et "github.com/novatui/novatui/test/testkit/encryptiontest"
)

var must = testkit.Must

func parse(t testing.TB, text string) Config {
	t.Helper()
	config, err := Parse([]byte(text))
	must(t, err)
	return config
}

func sample(t testing.TB, batches ...Values) []Sample {
	t.Helper()
	path := filepath.Join(t.TempDir(), "snapshot.db")
	et.WriteSnapshot(t, path, batches...)
	samples, err := ReadSamples(t.Context(), t.TempDir(), path)
	must(t, err)
	return samples
}

// findLuckySeed returns the seed of a wrong aescbc key with which a value has valid padding all the same.
func findLuckySeed(t testing.TB, stored []byte) string {
	ciphertext := bytes.TrimPrefix(stored, []byte("k8s:enc:aescbc:v1:key1:"))
	for i := range 100_000 {
		secret, _ := base64.StdEncoding.DecodeString(et.Secret(fmt.Sprint(i)))
		block, _ := aes.NewCipher(secret)
		if _, _, err := kubeaes.NewCBCTransformer(block).TransformFromStorage(t.Context(), ciphertext, nil); err == nil {
			return fmt.Sprint(i)
		}
	}
	t.Fatal("no wrong key gives valid padding")
	return ""
}

// situation is a configuration, and why it cannot read each recorded resource. TestAgainstAPIServer confirms them.
type situation struct {
	name, config string
	want         map[string]Cause
}

func listSituations(t testing.TB, stored Values) []situation {
	right, lucky := et.Provider("aescbc", "key1", "cbc"), et.Provider("aescbc", "key1", findLuckySeed(t, stored[et.SecretKey]))
	wrong := func(kind, name string) string { return et.Provider(kind, name, "wrong") }
	others := et.ConfigMaps + et.PodTemplates + et.Widgets
	return []situation{
		{"the original", et.Original, nil},
		{"other keys of the same names", et.Config(
			et.Rule("secrets", wrong("aescbc", "key1")), et.Rule("configmaps", wrong("aesgcm", "key1")),
			et.Rule("podtemplates", wrong("secretbox", "key1")), et.Rule("widgets.example.com", wrong("aescbc", "custom")),
		), map[string]Cause{"secrets": KeyDiffers, "configmaps": KeyDiffers, "podtemplates": KeyDiffers, "widgets.example.com": KeyDiffers}},
		{"a wrong key with valid padding", et.Config(et.Rule("secrets", lucky), others), map[string]Cause{"secrets": KeyDiffers}},
		{"a wrong key before the right one", et.Config(
			et.Rule("secrets", lucky, right), et.Rule("configmaps", wrong("aesgcm", "key1"), et.Provider("aesgcm", "key1", "gcm")), et.PodTemplates, et.Widgets,
		), map[string]Cause{"secrets": KeyShadowed}},
		{"a wrong key after the right one", et.Config(et.Rule("secrets", right, lucky), others), nil},
		{"another name, provider or resource", et.Config(
			et.Rule("secrets", et.Provider("aescbc", "key2", "cbc")), et.Rule("configmaps", et.Provider("aescbc", "key1", "gcm")),
			et.Rule("pods", et.Provider("secretbox", "key1", "box")), et.Widgets,
		), map[string]Cause{"secrets": KeyMissing, "configmaps": KeyMissing, "podtemplates": KeyMissing}},
		{"the core group without identity", et.Config(et.Rule("namespaces", et.Identity), others, et.Rule("*.", right)), map[string]Cause{"serviceaccounts": KeyMissing}},
		{"everything, after a rule that hides it", et.Config(
			et.Rule("configmaps", et.Identity), et.Rule("*.*", right, et.Provider("aesgcm", "key1", "gcm"), et.Provider("secretbox", "key1", "box"), et.Provider("aescbc", "custom", "json"), et.Identity),
		), map[string]Cause{"configmaps": KeyMissing}},
	}
}

func listCauses(config Config, samples []Sample) map[string]Cause {
	causes := map[string]Cause{}
	for _, p := range config.ListProblems(samples) {
		causes[p.Resource] = p.Cause
	}
	return causes
}

func TestListProblems(t *testing.T) {
	stored := et.Load(t).Values
	samples := sample(t, stored)
	for _, s := range listSituations(t, stored) {
		if got := listCauses(parse(t, s.config), samples); !maps.Equal(got, s.want) {
			t.Errorf("%s: got %v, want %v", s.name, got, s.want)
		}
	}
	if got := listCauses(Config{}, samples); len(got) != 4 || got["secrets"] != KeyMissing {
		t.Errorf("no configuration: got %v", got)
	}
}

func TestKMSIsNotChecked(t *testing.T) {
	samples := sample(t, Values{et.SecretKey: []byte("k8s:enc:kms:v2:vault:\x0a\x01x")})
	for name, want := range map[string]Cause{"vault": NotChecked, "other": KeyMissing} {
		config := parse(t, et.Config(et.Rule("secrets", "{kms: {apiVersion: v2, name: "+name+", endpoint: 'unix:///kms.sock'}}")))
		if got := listCauses(config, samples)["secrets"]; got != want {
			t.Errorf("a provider named %s: got %q, want %q", name, got, want)
		}
	}
}

func TestDecrypt(t *testing.T) {
	stored := et.Load(t).Values
	decrypted := parse(t, et.Original).Decrypt(stored)
	for key := range SelectEncrypted(stored) {
		if !bytes.Contains(decrypted[key], []byte(et.Content)) {
			t.Errorf("%s became %q", key, decrypted[key])
		}
	}
	if len(decrypted) != 4 {
		t.Errorf("%d values were decrypted, want 4", len(decrypted))
	}
	lucky := et.Config(et.Rule("secrets", et.Provider("aescbc", "key1", findLuckySeed(t, stored[et.SecretKey]))))
	if got := parse(t, lucky).Decrypt(stored); len(got) > 0 {
		t.Errorf("a wrong key has decrypted %q", got)
	}
}

func TestSamplesAreOfExistingObjectsFromOldestToNewest(t *testing.T) {
	value := func(name string) []byte { return []byte("k8s:enc:aescbc:v1:" + name + ":x") }
	path := func(i int) string { return fmt.Sprintf("/custom/secrets/ns-%d/s-%03d", i%7, i) }
	batches := []Values{{"/custom/namespaces/kube-system": []byte("{}"), "/calico/ipam/a": []byte("x")}}
	for i := range 100 {
		batches = append(batches, Values{path(i): value("old")})
	}
	batches = append(batches, Values{path(0): nil, path(1): value("new"), path(99): nil})
	var got []string
	for _, s := range sample(t, batches...) {
		got = append(got, fmt.Sprint(s.Key, s.Resource, s.Objects, slices.Sorted(maps.Keys(s.Values))))
	}
	want := []string{
		fmt.Sprint(KeyID{Provider: Identity}, "namespaces", 1, []string{}),
		fmt.Sprint(KeyID{AESCBC, "new"}, "secrets", 1, []string{path(1)}),
		fmt.Sprint(KeyID{AESCBC, "old"}, "secrets", 97, []string{path(98), path(2), path(66), path(34)}),
	}
	if !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}

func TestParseReadsEveryFormOfAFile(t *testing.T) {
	compact, err := yaml.YAMLToJSON([]byte(et.Original))
	must(t, err)
	var indented bytes.Buffer
	must(t, json.Indent(&indented, compact, "", "\t"))
	wide := []byte{0xff, 0xfe}
	for _, unit := range utf16.Encode([]rune(et.Original)) {
		wide = append(wide, byte(unit), byte(unit>>8))
	}
	samples := sample(t, et.Load(t).Values)
	for form, text := range map[string]string{
		"JSON": string(compact), "JSON with tabs": indented.String(), "UTF-16": string(wide),
		"BOM and CRLF": "\ufeff---\r\n" + strings.ReplaceAll(et.Original, "\n", "\r\n"),
	} {
		if got := listCauses(parse(t, text), samples); len(got) > 0 {
			t.Errorf("%s: %v", form, got)
		}
	}
}

func TestNothingQuotesAKey(t *testing.T) {
	secret := et.Secret("cbc")
	for text, want := range map[string]string{
		"":                     "kind or resources is missing",
		secret:                 "line 1",
		"kind: *" + secret[:7]: "not YAML",
		et.Config(et.Rule("secrets", "{aescbc: {keys: "+secret+"}}")):                          "line 5",
		et.Config(et.Rule("secrets", "{aescbc: {keys: [{name: a, secret: "+secret+"x}]}}")):    "not base64",
		et.Config(et.Rule("secrets", "{aesgcm: {keys: [{name: a, secret: "+secret[:8]+"}]}}")): "no secret of 6 bytes",
		et.Config(et.Rule("secrets", "{"+secret+": {}}")):                                      "no known provider",
	} {
		if _, err := Parse([]byte(text)); !errors.Is(err, ErrInvalid) || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), secret[:5]) {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
	config := parse(t, et.Original)
	raw, _ := base64.StdEncoding.DecodeString(et.Secret("box"))
	printed := fmt.Sprintf("%+v %#v", config, config)
	for _, form := range []string{secret, fmt.Sprint(raw[:4])[1:8], fmt.Sprintf("%#x, %#x, %#x", raw[0], raw[1], raw[2])} {
		if strings.Contains(printed, form) {
			t.Errorf("a printed Config has %q", form)
		}
	}
}

func TestLoadReadsOtherFormsOrNamesThem(t *testing.T) {
	const secret = "apiVersion: v1\nkind: Secret\ndata:\n  %s: %s\n"
	encoded, path := base64.StdEncoding.EncodeToString([]byte(et.Original)), t.TempDir()+"/config"
	for text, want := range map[string]string{
		"# \xea\xeb\xfe\xf7\xe8\n" + et.Original:          "",
		fmt.Sprintf(secret, "encryption-config", encoded): "",
		fmt.Sprintf(secret, "other", encoded):             "a Secret without",
		"$ANSIBLE_VAULT;1.1;AES256\n3132\n":               "Ansible Vault",
	} {
		must(t, os.WriteFile(path, []byte(text), 0o600))
		configs, err := Load(t.Context(), path)
		if want != "" && !strings.Contains(fmt.Sprint(err), want) || want == "" && (err != nil || len(configs[0].Decrypt(et.Load(t).Values)) == 0) {
			t.Errorf("%.30q: got %v, want %q", text, err, want)
		}
	}
}

func TestCheckFileTellsUnusableFromUnknown(t *testing.T) {
	dir := t.TempDir()
	must(t, os.WriteFile(dir+"/empty", nil, 0o600))
	for path, fails := range map[string]bool{dir + "/empty": true, dir + "/absent": true, dir: false} {
		if r := CheckFile(path, nil); r.Error == "" || r.Fails() != fails {
			t.Errorf("%s: %+v", path, r)
		}
	}
}

func FuzzParseAndDecrypt(f *testing.F) {
	for _, stored := range et.Load(f).Values {
		f.Add(et.Original, stored)
		for _, cut := range []int{8, 23, 23 + cbcBlockBytes, 26 + 24} {
			f.Add(et.Original, stored[:cut])
		}
	}
	f.Fuzz(func(t *testing.T, text string, stored []byte) {
		config, err := Parse([]byte(text))
		if err != nil && !errors.Is(err, ErrInvalid) {
			t.Fatal(err)
		}
		for _, plaintext := range config.Decrypt(Values{et.SecretKey: stored}) {
			if len(plaintext) >= len(stored) {
				t.Errorf("%q became %q", stored, plaintext)
			}
		}
	})
}
