package encryption

import (
	"encoding/base64"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"

	"k8s.io/apiserver/pkg/storage/value"

	et "github.com/novatui/novatui/test/testkit/encryptiontest"
)

// encryptSecrets returns Secrets as Kubernetes' prefix transformer stores them. The key's name is its seed too.
func encryptSecrets(t *testing.T, provider Provider, name string, count int) Values {
	cipher, err := newTransformer(provider, et.Secret(name))
	must(t, err)
	prefixed := value.NewPrefixTransformers(nil, value.PrefixTransformer{Prefix: fmt.Appendf(nil, "k8s:enc:%s:v1:%s:", provider, name), Transformer: cipher})
	values := Values{}
	for i := range count {
		etcdKey := fmt.Sprintf("/registry/secrets/default/%s-%d", base64.URLEncoding.EncodeToString([]byte(name)), i)
		values[etcdKey], err = prefixed.TransformToStorage(t.Context(), []byte(`{"kind":"Secret"}`), value.DefaultContext(etcdKey))
		must(t, err)
	}
	return values
}

func configureKeys(t *testing.T, provider Provider, names ...string) Config {
	var providers []string
	for _, name := range names {
		providers = append(providers, et.Provider(string(provider), strconv.Quote(name), name))
	}
	return parse(t, et.Config(et.Rule("secrets", providers...)))
}

// TestAnyKeyName: the API server only requires that a name is not empty. Among so many values, some ciphertexts look
// like more of the name.
func TestAnyKeyName(t *testing.T) {
	for _, provider := range []Provider{AESCBC, AESGCM, Secretbox} {
		for _, name := range []string{"key1", "key:2024", "2024-01-02T03:04:05Z", ":", "a:", "my key", "ключ:один", "a\tb", strings.Repeat("k", 400)} {
			values, config := encryptSecrets(t, provider, name, 600), configureKeys(t, provider, "key", "key:2025", name)
			if got := config.Decrypt(SelectEncrypted(values)); len(got) != len(values) {
				t.Errorf("%s %.30q: %d of %d were decrypted", provider, name, len(got), len(values))
			}
			samples := sample(t, values)
			if r := (Result{Problems: config.ListProblems(samples)}); r.Fails() || len(samples) != 1 {
				t.Errorf("%s %.30q: %d groups, problems %v", provider, name, len(samples), r.Problems)
			}
		}
	}
}

func TestKeysThatDifferAfterAColon(t *testing.T) {
	for _, provider := range []Provider{AESCBC, AESGCM, Secretbox} {
		values := encryptSecrets(t, provider, "key:1", 600)
		maps.Copy(values, encryptSecrets(t, provider, "key:2", 1))
		samples := sample(t, values, encryptSecrets(t, provider, "key:3", 600))
		if got := configureKeys(t, provider, "key:3", "key:2", "key:1").ListProblems(samples); len(got) != 0 {
			t.Errorf("%s, with every key: %v", provider, got)
		}
		if got := configureKeys(t, provider, "key:3", "key:1").ListProblems(samples); len(got) != 1 || got[0].Cause != KeyMissing {
			t.Errorf("%s, without the key of one Secret: %v", provider, got)
		}
	}
}

// TestPastedConfig: the user's file may come from a chat, but an API server would not start with such a file.
func TestPastedConfig(t *testing.T) {
	path := t.TempDir() + "/enc.yaml"
	must(t, os.WriteFile(path, []byte(strings.ReplaceAll(et.Original, " ", "\u00a0")), 0o600))
	if configs, err := Load(t.Context(), path); err != nil || configs[0].Decrypt(et.Load(t).Values)[et.SecretKey] == nil || !CheckFile(path, nil).Invalid {
		t.Errorf("with non-breaking spaces: %v", err)
	}
	must(t, os.WriteFile(path, []byte("```yaml\n"+et.Original+"```\n"), 0o600))
	if _, err := Load(t.Context(), path); err == nil || !strings.Contains(err.Error(), "Markdown") {
		t.Errorf("in a code fence: %v", err)
	}
}

// TestNamesThatTheProbeLists runs the probe's own function: a key that is there must never be reported as missing.
func TestNamesThatTheProbeLists(t *testing.T) {
	script, err := os.ReadFile("../../../assets/remote/pod.sh") // go test's cache would not see the shell read it.
	must(t, err)
	for _, name := range []string{"key1", "key:2024", "my key", "a,b", "it's", "key: {1}"} {
		probe := exec.CommandContext(t.Context(), "sh", "-c", string(script)+"\napi_keys -")
		probe.Stdin = strings.NewReader(et.Config(et.Rule("secrets", et.Provider("aescbc", strconv.Quote(name), name))))
		out, err := probe.Output()
		must(t, err)
		for _, provider := range localProviders {
			stored := sample(t, encryptSecrets(t, provider, name, 1))[0].Key.Name
			if !MayHaveKey(strings.Fields(string(out)), stored) || MayHaveKey([]string{"key10", "other"}, stored) {
				t.Errorf("%s: %q is stored as %q and listed as %q", provider, name, stored, out)
			}
		}
	}
}
