package nodeops

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestRenamedReplacesWholeWords(t *testing.T) {
	words := map[string]string{"master-1": "master-7", "10.0.0.1": "10.0.0.2", "10.0.0.2": "10.0.0.1", "master": "x"}
	for text, want := range map[string]string{
		"etcd-member-master-1": "etcd-member-master-7", "master-10": "master-10", "master-1.nova.internal": "master-7.nova.internal",
		"10.0.0.1": "10.0.0.2", "10.0.0.2": "10.0.0.1", "10.0.0.12": "10.0.0.12", "110.0.0.1": "110.0.0.1", "master-2": "master-2",
	} {
		if got := replaceWords(text, words); got != want {
			t.Errorf("%s became %s, want %s", text, got, want)
		}
	}
}

// TestKubeadmRenewsNothing: kubeadm ends well also where it takes the authority for somebody
// else's, or the certificate for missing. That is no renewal, and the old files are as they were.
func TestKubeadmRenewsNothing(t *testing.T) {
	for _, shell := range shells(t) {
		dir := t.TempDir()
		program, cert, key := filepath.Join(dir, "kubeadm"), filepath.Join(dir, "server.crt"), filepath.Join(dir, "server.key")
		for path, text := range map[string]string{program: "#!/bin/sh\necho \"Detected external etcd-ca, $3 can't be renewed\"\n", cert: "old", key: "old key"} {
			if err := os.WriteFile(path, []byte(text), 0o700); err != nil {
				t.Fatal(err)
			}
		}
		_, said, status := runScript(shell, "", "cert-kubeadm.sh", program, "etcd-server", dir, cert, key, "tag")
		if status != 1 || !strings.Contains(said, "Detected external") {
			t.Errorf("%s: status %d: %s", shell, status, said)
		}
		if text, err := os.ReadFile(cert); err != nil || string(text) != "old" {
			t.Errorf("%s: the certificate is %q, %v", shell, text, err)
		}
	}
}
