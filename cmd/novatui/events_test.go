package main

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/novatui/novatui/app/audit/runevents"
)

// unpackStoredRuns returns a state directory with the rejoin and the restore of an earlier commit.
func unpackStoredRuns(t *testing.T, commit string) string {
	t.Helper()
	archive, err := zip.OpenReader("testdata/stored/" + commit + ".zip")
	if err != nil {
		t.Fatal(err)
	}
	defer archive.Close()
	state := t.TempDir()
	if err := os.CopyFS(state, archive); err != nil {
		t.Fatal(err)
	}
	return state
}

func runEventsCommand(state string, args ...string) (stdout, stderr string, status int) {
	var out, said bytes.Buffer
	p := &program{term: terminal{stdout: &out, stderr: &said, env: []string{"XDG_STATE_HOME=" + state, "HOME=" + state}}}
	status = p.run(append([]string{"events"}, args...))
	return out.String(), said.String(), status
}

func TestEventsOfStoredRuns(t *testing.T) {
	for _, commit := range []string{"cd9cfaa", "0df1983a"} {
		state := unpackStoredRuns(t, commit)
		all, said, status := runEventsCommand(state, "--lang=ru")
		if status != 0 || said != "" || rawMessage.MatchString(all) {
			t.Fatalf("%s: status %d: %s%s", commit, status, said, all)
		}
		var runs []string
		var rejoin string
		for line := range strings.Lines(all) {
			var d runevents.Document
			if err := json.Unmarshal([]byte(line), &d); err != nil || d.User.Name != "" || d.Novatui.Operator != nil {
				t.Errorf("these journals name no operator: %v: %s", err, line)
			}
			if strings.HasPrefix(string(d.Event.Action), "run-") {
				runs = append(runs, d.Novatui.Procedure+" "+string(d.Event.Action))
			}
			if d.Message == "Renamed the data dir on master-2" && d.Novatui.Procedure == "rejoin" {
				rejoin = d.Novatui.Run
			}
		}
		if got := strings.Join(runs, ", "); got != "rejoin run-started, rejoin run-done, restore run-started, restore run-done" {
			t.Errorf("%s: %s", commit, got)
		}
		one, _, _ := runEventsCommand(state, rejoin)
		if one == "" || one == all || !strings.HasPrefix(all, one) {
			t.Fatalf("%s: run %q alone:\n%s", commit, rejoin, one)
		}
		if err := os.WriteFile(filepath.Join(state, "novatui/runs", rejoin, "journal.jsonl"), []byte("x\ny\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		if rest, said, status := runEventsCommand(state); status != 1 || one+rest != all || !strings.Contains(said, rejoin) {
			t.Errorf("%s: with a corrupt run: status %d: %s", commit, status, said)
		}
	}
}

func TestEventsUsage(t *testing.T) {
	for args, want := range map[string]string{
		"--send=":                            "--send is empty",
		"--user u":                           "--user requires --send",
		"--template --send http://127.0.0.1": "--template conflicts with --send",
		"--send http://127.0.0.1 --user u":   "https://",
		"search":                             "URL",
		"search URL":                         "needs a URL",
		"search URL --source etcd":           "kubelet",
		"search URL --source kubelet --kind login": "api-error",
		"search URL --since 1h --until 2h":         "before --until",
		"search URL --limit 0":                     "--limit",
		"search URL --index a/_doc":                "--index",
		"search URL --catalog events.go":           "invalid catalog",
		"no-such-run":                              `no run "no-such-run"`,
	} {
		if out, said, status := runEventsCommand(t.TempDir(), strings.Fields(args)...); status != exitUsage || out != "" || !strings.Contains(said, want) {
			t.Errorf("%s: status %d: %s", args, status, said)
		}
	}
	if out, _, status := runEventsCommand(t.TempDir(), "--template"); status != 0 || !json.Valid([]byte(out)) {
		t.Errorf("--template: status %d: %s", status, out)
	}
}

func TestEventsLeakNoCredentials(t *testing.T) {
	const secret = "PLANTED-s3cret"
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, password, _ := r.BasicAuth()
		w.WriteHeader(http.StatusUnauthorized)
		fmt.Fprintf(w, `{"error":{"reason":"refused %s %s"}}`, r.Header.Get("Authorization"), password)
	}))
	defer server.Close()
	file, ca := filepath.Join(t.TempDir(), "secret"), filepath.Join(t.TempDir(), "ca")
	os.WriteFile(file, []byte(secret+"\n"), 0o600)
	os.WriteFile(ca, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}), 0o600)
	state := unpackStoredRuns(t, "cd9cfaa")
	for _, c := range []struct {
		args []string
		want string
	}{
		{[]string{"--send", server.URL, "--token-file", file}, "***"},
		{[]string{"--send", server.URL, "--user", "u", "--password-file", file}, "40 not confirmed"},
		{[]string{"--send", strings.Replace(server.URL, "//", "//u:"+secret+"@", 1)}, "--password-file"},
	} {
		out, said, status := runEventsCommand(state, append(c.args, "--cacert", ca, "--debug")...)
		if status == 0 || out != "" || strings.Contains(said, secret) || !strings.Contains(said, c.want) {
			t.Errorf("%v: status %d: %s%s", c.args, status, out, said)
		}
	}
	filepath.WalkDir(state, func(path string, _ fs.DirEntry, _ error) error {
		if content, _ := os.ReadFile(path); bytes.Contains(content, []byte(secret)) {
			t.Errorf("%s contains the secret", path)
		}
		return nil
	})
}
