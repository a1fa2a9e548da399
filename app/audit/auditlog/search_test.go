package auditlog

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/distro"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
)

// localConn runs the real scripts on this machine.
type localConn struct {
	remote.Conn
	root string
	// received has the output of the last command.
	received bytes.Buffer
	// cpu is what the commands have used.
	cpu time.Duration
}

func (c *localConn) Node() remote.Node { return remote.Node{Name: "master-1", Root: c.root} }

func (c *localConn) Run(ctx context.Context, command remote.Command, s remote.Streams) (remote.Result, error) {
	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, command.Argv[0], command.Argv[1:]...)
	cmd.Stdout, cmd.Stderr, cmd.Env = &c.received, &stderr, append(os.Environ(), command.Env...)
	if c.received.Reset(); s.Stdout != nil {
		cmd.Stdout = io.MultiWriter(s.Stdout, &c.received)
	}
	var exited *exec.ExitError
	if err := cmd.Run(); err != nil && !errors.As(err, &exited) {
		return remote.Result{}, err
	}
	c.cpu += cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	return remote.Result{Exit: cmd.ProcessState.ExitCode(), Stdout: c.received.Bytes(), Stderr: stderr.Bytes()}, nil
}

// fixture was recorded from kube-apiserver 1.34.3 by TestWho in test/undelete.
const fixture = "testdata/audit.log"

func readFixture(t testing.TB) []byte {
	t.Helper()
	content, err := os.ReadFile(fixture)
	if err != nil {
		t.Fatal(err)
	}
	return content
}

func findLine(t testing.TB, parts ...string) string {
	t.Helper()
next:
	for line := range strings.Lines(string(readFixture(t))) {
		for _, part := range parts {
			if !strings.Contains(line, part) {
				continue next
			}
		}
		return line
	}
	t.Fatalf("no line has %q", parts)
	return ""
}

func newSubject(kind, path string) subject {
	namespace, name, _ := strings.Cut(path, "/")
	return subject{Object: kubeobject.Object{Kind: kind, Namespace: namespace, Name: name}}
}

func compress(text string) string {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	w.Write([]byte(text))
	w.Close()
	return b.String()
}

// writeTree returns a new directory with the files. In their content, $ROOT stands for it.
func writeTree(t *testing.T, files map[string]string) string {
	t.Helper()
	root := t.TempDir()
	for name, content := range files {
		file := filepath.Join(root, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte(strings.ReplaceAll(content, "$ROOT", root)), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	return root
}

func TestSearchReadsRotatedAndCorruptFiles(t *testing.T) {
	line := findLine(t, `"verb":"delete"`, "configmaps/plain", "ResponseComplete")
	withID := func(id string) string { return strings.Replace(line, `"auditID":"`, `"auditID":"`+id, 1) }
	for name, c := range map[string]struct {
		files           map[string]string
		state           State
		events, skipped int
	}{
		"rotated": {files: map[string]string{
			"audit.log": line, "audit-2026-01-01T00-00-00.000.log": withID("a") + line, "audit-2026-01-02T00-00-00.000.log.gz": compress(withID("b")),
			"audit.log.1": withID("c"), "audit.log.2.gz": compress(withID("d")), "audit-other.log": withID("e"),
		}, state: Searched, events: 5},
		"logrotate": {files: map[string]string{
			"audit-20261227.log": withID("a"), "audit.1.log": withID("b"), "audit.2.log.gz": compress(withID("c")), "audit.log_2026-12-27": withID("d"),
			"old/audit.log.1": withID("e"), "audit.log.gz": compress(withID("f")), "audit.log.old": withID("g"),
		}, state: Searched, events: 7},
		"other compression": {files: map[string]string{"audit.log": line, "audit.1.log.zst": "?"}, state: Incomplete, events: 1},
		"power cut":         {files: map[string]string{"audit.log": withID("a") + "\x00\x00" + withID("b") + line[:len(line)-20]}, state: Searched, events: 2, skipped: 1},
		"cut archive":       {files: map[string]string{"audit.log": line, "audit.log.1.gz": compress(line)[:50]}, state: Incomplete, events: 1},
		"no files":          {state: NoFiles},
	} {
		dir := writeTree(t, c.files)
		search, events := searchLog(t.Context(), &localConn{}, filepath.Join(dir, "audit.log"), newObjectFilter(newSubject("cm", "shop/plain"), time.Time{}))
		if search.State != c.state || len(events) != c.events || search.SkippedLines != c.skipped {
			t.Errorf("%s: %d events, %+v", name, len(events), search)
		}
	}
}

func TestSearchFollowsOlddirAndNamesWhatItSkips(t *testing.T) {
	line := findLine(t, `"verb":"delete"`, "configmaps/plain", "ResponseComplete")
	for _, config := range []string{
		"$ROOT/log/audit.log {\n olddir $ROOT/archive\n}\n/other.log {\n olddir $ROOT/foreign\n}",
		"/other.log\n\"$ROOT/log/*.log\"\n{\n # olddir $ROOT/foreign\n olddir=../archive/\n postrotate\n /bin/true ${x}\n endscript\n}\n",
		"olddir $ROOT/archive\n/other.log {\n noolddir\n}\n$ROOT/log/audit.log{\n daily\n}\n",
	} {
		root := writeTree(t, map[string]string{
			"etc/logrotate.d/kube": config, "log/audit.log": "", "archive/audit.log.1": line, "foreign/audit.log.1": line,
			"log/audit-policy.yaml": "kind: Policy", "log/audit-copy.log": line, "log/open/audit.log.1": line, "log/other/audit.log": line,
		})
		if err := os.Chmod(root+"/log/open", 0o777); err != nil {
			t.Fatal(err)
		}
		search, events := searchLog(t.Context(), &localConn{root: root}, root+"/log/audit.log", newPeopleFilter(time.Time{}))
		skipped := strings.ReplaceAll(fmt.Sprint(search.SkippedPaths), root+"/log/", "")
		if search.State != Searched || search.Files != 2 || len(events) != 1 || skipped != "[audit-copy.log open/audit.log.1 other/audit.log]" {
			t.Errorf("%s\n%d events, %+v", config, len(events), search)
		}
	}
}

func TestReadDistroConfig(t *testing.T) {
	const arg, extra = "kube-apiserver-arg=", "spec.api.extraArgs."
	withManifest := writeTree(t, map[string]string{"agent/pod-manifests/kube-apiserver.yaml": `spec: {volumes: [{name: d, hostPath: {path: /m}}],
  containers: [{args: [--audit-policy-file=/m/p, --audit-log-path=/m/a.log], volumeMounts: [{name: d, mountPath: /m}]}]}`})
	for _, c := range []struct {
		platform      nodeops.Platform
		dir, settings string
		want          config
	}{
		{nodeops.PlatformK3s, "/d", arg + "--audit-policy-file=/p " + arg + "audit-log-path=logs/a.log", config{Searched, "/d/server/logs/a.log", "/p"}},
		{nodeops.PlatformK3s, "/d", "audit-policy-file=/p", config{state: Off}},
		{nodeops.PlatformRKE2, withManifest, "profile=cis", config{Searched, "/m/a.log", "/m/p"}},
		{nodeops.PlatformRKE2, "/d", "profile=cis", config{Searched, "/d/server/logs/audit.log", "/etc/rancher/rke2/audit-policy.yaml"}},
		{nodeops.PlatformRKE2, "/d", "audit-policy-file=/p " + arg + "audit-log-path=-", config{state: NotInFile}},
		{nodeops.PlatformK0s, "/d", extra + "audit-policy-file=/p " + extra + "audit-log-path=/a.log", config{Searched, "/a.log", "/p"}},
	} {
		n := nodeops.NodeFacts{Platform: c.platform, Distro: distro.Facts{DataDir: c.dir}}
		for setting := range strings.FieldsSeq(c.settings) {
			name, value, _ := strings.Cut(setting, "=")
			n.Distro.Settings = append(n.Distro.Settings, distro.Setting{Name: name, Value: value, Appends: true})
		}
		if got, err := readDistroConfig(t.Context(), &localConn{root: t.TempDir()}, n); got != c.want || err != nil {
			t.Errorf("%s with %s: %+v, %v", c.platform, c.settings, got, err)
		}
	}
}

func TestSearchForReadsAndRefusals(t *testing.T) {
	const db, robot = `"resource":"secrets","namespace":"shop","name":"db"`, "system:serviceaccount:ci:deploy"
	var log strings.Builder
	for id, e := range []struct {
		user, verb, object string
		code               int
	}{
		0: {"alice", "get", db, 200},
		1: {robot, "watch", `"resource":"secrets"`, 200},
		2: {"alice", "list", `"resource":"secrets","namespace":"other"`, 200},
		3: {"bob", "get", db, 403},
		4: {robot, "delete", db, 403},
		5: {"", "get", "", 401},
		6: {"alice", "get", `"resource":"pods","namespace":"shop","name":"db"`, 200},
		7: {"alice", "patch", db, 200},
		8: {"system:k3s-supervisor", "list", `"resource":"secrets","namespace":"kube-system"`, 200},
	} {
		fmt.Fprintf(&log, `{"auditID":"%d","verb":%q,"user":{"username":%q},"objectRef":{%s},"responseStatus":{"code":%d},`+
			`"responseObject":{"data":"hidden","resource":"secrets","verb":"get","code":403},"requestReceivedTimestamp":"2026-01-01T00:00:00Z"}`+"\n",
			id, e.verb, e.user, e.object, e.code)
	}
	root, secret := writeTree(t, map[string]string{"audit.log": log.String()}), newSubject("secrets", "shop/db").Object
	for request, want := range map[Request]string{
		{Topic: Reads}: "023", {Topic: Reads, Object: secret}: "013", {Topic: Refusals}: "345", {Topic: Refusals, Object: secret}: "34",
	} {
		conn, got := &localConn{root: root}, ""
		search, events := searchLog(t.Context(), conn, root+"/audit.log", newAccessFilter(request))
		for _, e := range slices.SortedFunc(slices.Values(events), compareEvents) {
			got += e.ID
		}
		if got != want || search.State != Searched || strings.Contains(conn.received.String(), "hidden") {
			t.Errorf("%+v: found %s, want %s, in\n%s", request, got, want, &conn.received)
		}
	}
	if got := evaluatePolicy([]byte("kind: Policy\nrules: [{level: None, verbs: [get, list, watch]}, {level: Metadata}]"), secret, Reads); got != Omitted {
		t.Errorf("a policy without reads: %s", got)
	}
}

// The API server may be in the middle of a line, and a full disk or logrotate's copytruncate cuts one for good.
func TestSecretsStayOnTheNode(t *testing.T) {
	const body = `{"kind":"Secret","data":{"a":"hidden"}}`
	for _, c := range []struct {
		verb, request string
		want          Outcome
	}{
		{"get", "", Succeeded},
		{"update", `"requestObject":` + body + ",", Succeeded},
		{"patch", `"requestObject":[{"value":"hidden"}],`, Succeeded},
		{"delete", `"requestObject":{"kind":"DeleteOptions","dryRun":["All"]},`, DryRun},
	} {
		line := fmt.Sprintf(`{"auditID":"1","verb":%q,"user":{"username":"alice"},"objectRef":{"resource":"secrets","name":"db"},`+
			`"responseStatus":{"code":200},%s"responseObject":%s,"requestReceivedTimestamp":"2026-01-01T00:00:00Z"}`, c.verb, c.request, body)
		var log strings.Builder
		for i := range line {
			log.WriteString(line[:i+1] + "\n")
		}
		conn, f := &localConn{root: writeTree(t, map[string]string{"audit.log": log.String()})}, newPeopleFilter(time.Time{})
		if c.verb == "get" {
			f = newAccessFilter(Request{Topic: Reads})
		}
		search, events := searchLog(t.Context(), conn, conn.root+"/audit.log", f)
		if sent := strings.Count(conn.received.String(), "hidden"); sent > 0 || search.SkippedLines == 0 || len(events) != 1 || events[0].Outcome != c.want {
			t.Errorf("%s: the value was sent %d times; %+v, %+v", c.verb, sent, search, events)
		}
	}
}

func TestSearchForPeople(t *testing.T) {
	search, events := searchLog(t.Context(), &localConn{}, fixture, newPeopleFilter(time.Time{}))
	users := map[string]bool{}
	for _, e := range events {
		users[e.User] = true
	}
	if fmt.Sprint(users) != "map[admin:true alice:true bob:true]" || search.Unauthenticated != 1 {
		t.Errorf("users %v, %+v", users, search)
	}
	if _, events := searchLog(t.Context(), &localConn{}, fixture, newPeopleFilter(search.To.Add(time.Hour))); len(events) > 0 {
		t.Errorf("%d events after the end of the log", len(events))
	}
}

func TestCollectorIsBounded(t *testing.T) {
	c := newCollector("master-1", newObjectFilter(newSubject("cm", "shop/plain"), time.Time{}))
	fmt.Fprintf(c, "|%s\n|%s", strings.Repeat("x", maxLine), findLine(t, `"verb":"delete"`, "configmaps/plain", "ResponseComplete"))
	for i := range 2 * maxEvents {
		fmt.Fprintf(c, `|{"auditID":"%d","verb":"patch","objectRef":{"resource":"configmaps","namespace":"shop","name":"plain"},"requestReceivedTimestamp":"2100-01-01T00:00:00Z"}`+"\n", i)
	}
	if len(c.changes) != maxEvents || len(c.deletions) != 1 || !c.search.Truncated || c.search.SkippedLines != 1 || cap(c.line) > maxLine {
		t.Errorf("%d changes, %d deletions, %+v", len(c.changes), len(c.deletions), c.search)
	}
}

func TestMutatedLinesGiveCleanEvents(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	line := findLine(t, "labelSelector", "ResponseComplete")
	pieces := []string{`\u001b[2J`, `\u202e`, `\n`, "%1b", `"`, "{", "\x00", "\xff", strings.Repeat("я", 300)}
	decoded := 0
	for range 2000 {
		at := random.IntN(len(line))
		e, ok := decodeEvent([]byte(line[:at] + pieces[random.IntN(len(pieces))] + line[at:]))
		if text := fmt.Sprint(e.ID, e.User, e.UserAgent, e.SourceIPs, e.formatVerb(), e.formatObject()); remote.Clean(text) != text || strings.Contains(text, "\n") {
			t.Fatalf("not safe to print: %q", text)
		}
		if ok {
			decoded++
		}
	}
	if decoded == 0 {
		t.Error("no line was decoded")
	}
}

func TestParseConfig(t *testing.T) {
	const on = "--audit-policy-file=/etc/p.yaml --audit-log-path"
	manifest := func(flags string) string {
		return base64.StdEncoding.EncodeToString([]byte("\ufeffspec:\r\n  containers: [{command: [kube-apiserver, " + strings.ReplaceAll(flags, " ", ", ") + `],
    volumeMounts: [{name: etc, mountPath: /etc}, {name: all, mountPath: /var}, {name: logs, mountPath: /var/log/, subPath: api}]}]
  volumes: [{name: etc, hostPath: {path: /srv/etc}}, {name: all, emptyDir: {}}, {name: logs, hostPath: {path: /srv/logs}}]`))
	}
	for _, c := range []struct {
		answer map[string]string
		want   config
	}{
		{map[string]string{"manifest": manifest(on + "=/var/log/a.log")}, config{Searched, "/srv/logs/api/a.log", "/srv/etc/p.yaml"}},
		{map[string]string{"manifest": manifest(on + "=/var/logs/a.log")}, config{state: NotInFile}},
		{map[string]string{"manifest": manifest(on + "=-")}, config{state: NotInFile}},
		{map[string]string{"manifest": manifest("--audit-log-path=/var/log/a.log")}, config{state: Off}},
		{map[string]string{"manifest": manifest(on + "=/var/log/a.log"), "origin": "pod"}, config{state: Off}},
		{map[string]string{"origin": "unit", "process": on + " /a.log"}, config{Searched, "/a.log", "/etc/p.yaml"}},
		{map[string]string{"unit": on + "=/a.log"}, config{Searched, "/a.log", "/etc/p.yaml"}},
		{map[string]string{}, config{state: NoAPIServer}},
		{map[string]string{"unit": on + "=$LOG"}, config{}},
		{map[string]string{"unit": on + "=/a.log --audit-log-format=legacy"}, config{}},
		{map[string]string{"manifest": "AAAA"}, config{}},
	} {
		if got, err := parseConfig(c.answer, remote.Node{}); got != c.want || (err != nil) != (c.want == config{}) {
			t.Errorf("%v: %+v, %v", c.answer, got, err)
		}
	}
}

func TestEvaluatePolicy(t *testing.T) {
	for rules, want := range map[string]Coverage{
		`{level: Metadata}`: Logged,
		`{level: None, users: [kube-proxy], verbs: [watch]}, {level: None, nonResourceURLs: [/healthz]}, {level: Metadata}`: Logged,
		`{level: None, namespaces: [other]}, {level: Request, resources: [{group: apps}]}`:                                  Logged,
		`{level: None, users: [ci]}, {level: Metadata}`:                                                                     MayOmit,
		`{level: Metadata, verbs: [create]}`:                                                                                MayOmit,
		`{level: Metadata, resources: [{group: "", resources: [secrets]}]}`:                                                 Omitted,
		`{level: None, resources: [{group: apps, resources: [deployments]}]}, {level: Metadata}`:                            Omitted,
		`{`: PolicyUnknown,
	} {
		if got := evaluatePolicy([]byte("kind: Policy\nrules: ["+rules+"]"), newSubject("deploy", "shop/web").Object, Changes); got != want {
			t.Errorf("%s: %s, want %s", rules, got, want)
		}
	}
}

// TestPeopleAreFoundWithAndWithoutPCRE also tries to hide a person behind a component's name in the request body.
func TestPeopleAreFoundWithAndWithoutPCRE(t *testing.T) {
	const robot = `"user":{"username":"system:serviceaccount:ci:deploy"`
	line := findLine(t, "configmaps/plain", `"verb":"delete"`, "ResponseComplete")
	byRobot := strings.Replace(line, `"user":{"username":"alice"`, robot, 1)
	log := filepath.Join(t.TempDir(), "audit.log")
	content := strings.ReplaceAll(byRobot, "plain", "by-robot") +
		strings.NewReplacer("plain", "as-carol", `"auditID":"`, `"auditID":"1`, `"sourceIPs"`, `"impersonatedUser":{"username":"carol"},"sourceIPs"`).Replace(byRobot) +
		strings.NewReplacer("plain", "hidden", `"auditID":"`, `"auditID":"2`, `"annotations"`, `"requestObject":{`+robot+`}},"annotations"`).Replace(line)
	grep, err := exec.LookPath("grep")
	bin := t.TempDir()
	withoutPCRE := "#!/bin/sh\ncase \" $* \" in *' -P '*) exit 2 ;; esac\nexec " + grep + " \"$@\"\n"
	if err := errors.Join(err, os.WriteFile(log, []byte(content), 0o600), os.WriteFile(filepath.Join(bin, "grep"), []byte(withoutPCRE), 0o700)); err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{os.Getenv("PATH"), bin + ":" + os.Getenv("PATH")} {
		t.Setenv("PATH", path)
		search, events := searchLog(t.Context(), &localConn{}, log, newPeopleFilter(time.Time{}))
		var names []string
		for _, e := range events {
			names = append(names, e.Object.Name)
		}
		if slices.Sort(names); search.State != Searched || fmt.Sprint(names) != "[as-carol hidden]" {
			t.Errorf("PATH=%s: found %v, %+v", path, names, search)
		}
	}
}
