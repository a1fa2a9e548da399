package sharefile

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/starvault"
	"github.com/novatui/novatui/test/testkit"
)

func pack(t *testing.T, files map[string]string) []byte {
	tree := fstest.MapFS{}
	for name, text := range files {
		tree[name] = &fstest.MapFile{Data: []byte(text)}
	}
	var b bytes.Buffer
	compressor := gzip.NewWriter(&b)
	archive := tar.NewWriter(compressor)
	testkit.Must(t, archive.AddFS(tree))
	testkit.Must(t, archive.Close())
	testkit.Must(t, compressor.Close())
	return b.Bytes()
}

func TestOnlySharesAreTakenFromAnArchive(t *testing.T) {
	source, encode := rand.NewChaCha8([32]byte{}), base64.StdEncoding.EncodeToString
	random := func(n int) []byte {
		b := make([]byte, n)
		source.Read(b)
		return b
	}
	forms := []struct{ name, format string }{
		{"opt/starvault/.token", "%s\n%s\n"},
		{"init.txt", "Unseal Key 1: %s\nUnseal Key 2: %s\n\nInitial Root Token: hvs.x\n"},
		{"init.json", `{"keys_base64":[%q,%q],"root_token":"hvs.x"}`},
		{"etc/starvault.env", "UNSEAL_TOKEN_1=%s\r\nexport UNSEAL_TOKEN_2='%s'\r\n"},
		{"unseal.yaml", "tokens:\n- %s\n- %s\n"},
		{"Unseal/tokens.json", `[%q,%q]`},
		{"commas.env", "UNSEAL_TOKENS=%s,%s\n"},
		{"array.sh", "UNSEAL_KEYS=(%s %s) # two of three\n"},
		{"start.sh", "starvault operator unseal %s; starvault operator unseal %s >/dev/null\n"},
		{"mixed.json", `{"password":"` + encode(random(33)) + `","unseal":{"1":%q,"2":%q}}`},
	}
	for i := range 10 * len(forms) {
		files := map[string]string{
			"encryption.yaml": "secret: " + encode(random(32)), "aes.key": encode(random(32)), "machine-id": hex.EncodeToString(random(16)),
			"unseal.sha256": hex.EncodeToString(random(32)), "empty": "", "binary": string(random(300)),
			"unseal.pem":     "-----BEGIN KEY-----\n" + encode(random(33)) + "\n-----END KEY-----\n",
			"unseal.service": "ExecStart=/usr/local/libexec/starvault/bin/unsealnodes\n",
			"backup.env":     "INCLUDE_STARVAULT_UNSEAL_TOKENS=true\nS3_SECRET_KEY=" + encode(random(33)) + "\n",
			"unseal/aes.key": encode(random(32)), "kopia/password": encode(random(33)),
		}
		if found, err := Search(t.Context(), pack(t, files)); err == nil {
			t.Fatalf("found shares in %q", found.Members)
		}
		form, a, b := forms[i%len(forms)], random(33), random(33)
		files[form.name] = fmt.Sprintf(form.format, encode(a), hex.EncodeToString(b))
		archive := pack(t, files)
		found, err := Search(t.Context(), archive)
		if err != nil || !slices.Equal(found.Shares, []starvault.Secret{starvault.Secret(encode(a)), starvault.Secret(encode(b))}) {
			t.Errorf("%s: %d shares in %q: %v", form.name, len(found.Shares), found.Members, err)
		}
		if _, err := Search(t.Context(), archive[:rand.New(source).IntN(len(archive))]); err == nil {
			t.Errorf("%s: a truncated archive was accepted", form.name)
		}
	}
}

func TestKeyThatWasNotSplit(t *testing.T) {
	key := base64.StdEncoding.EncodeToString(bytes.Repeat([]byte{7}, 32))
	for name, text := range map[string]string{"etc/unseal-key": key, "init.txt": "Unseal Key 1: " + key} {
		if found, err := Search(t.Context(), pack(t, map[string]string{name: text})); err != nil || len(found.Shares) != 1 {
			t.Errorf("%s: %d shares: %v", name, len(found.Shares), err)
		}
	}
}

func TestTruncatedArchiveIsExplained(t *testing.T) {
	archive := pack(t, map[string]string{"unseal": "text"})
	var translated msg.Error
	if _, err := Search(t.Context(), archive[:len(archive)/2]); !errors.As(err, &translated) || translated.Msg.ID != "explain.file.damaged" {
		t.Errorf("got %v", err)
	}
}

func TestNewestArchiveOfEachNode(t *testing.T) {
	dir := t.TempDir()
	var paths []string
	for _, name := range []string{
		"m2_kubereresources_2024-06-07_124701.tar.gz", "m1_kubereresources_2024-06-07_124700.tar.gz",
		"m1_kuberestores_2024-06-06_124700.tar.gz", "etcd_snapshot_nova-v6.0.1_k8s-v1.27.11_2024-06-07_124701.db.tar.gz",
	} {
		paths = append(paths, filepath.Join(dir, name))
		testkit.Must(t, os.WriteFile(filepath.Join(dir, name), nil, 0o600))
	}
	if got, err := ListArchives(dir); err != nil || !slices.Equal(got, paths[:2]) {
		t.Errorf("got %q, %v", got, err)
	}
}
