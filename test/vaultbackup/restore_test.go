//go:build unix

package vaultbackup_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/testkit/labtest"
	"github.com/novatui/novatui/test/testkit/vaulttest"
)

// operator pastes the commands that --restore-steps has printed.
type operator struct {
	*shell
	// steps has the commands by the name of their step, such as "A2". Those before case A begin with "_".
	steps map[string][]string
}

func readSteps(s *shell, file string) operator {
	o := operator{shell: s, steps: map[string][]string{}}
	section, step := "_", ""
	for line := range strings.Lines(s.expect(0, "novatui snapshot verify --restore-steps "+file)) {
		switch command, is := strings.CutPrefix(strings.TrimSuffix(line, "\n"), "     "); {
		case is:
			o.steps[section+step] = append(o.steps[section+step], command)
		case len(line) < 3 || line[1:3] != ". ":
		case line[0] >= 'A':
			section = line[:1]
		default:
			step = line[:1]
		}
	}
	return o
}

// paste runs steps, with answers to their prompts. Variables last from one call to the next, as in one shell.
func (o operator) paste(steps string, answers ...string) (stdout string) {
	o.t.Helper()
	lines := slices.Concat([]string{"touch ~/vars; . ~/vars"}, o.steps["_2"])
	for step := range strings.FieldsSeq(steps) {
		if step == "unseal" {
			lines = append(lines, step)
		} else if lines = append(lines, o.steps[step]...); o.steps[step] == nil {
			o.t.Fatalf("step %s has no commands", step)
		}
	}
	_, stdout, _ = o.try(strings.Join(append(lines, "declare -p addr token leader > ~/vars 2>/dev/null"), "\n"), strings.Join(answers, "\n")+"\n")
	return stdout
}

func (o operator) pasteFor(want, steps string, answers ...string) {
	o.t.Helper()
	if got := o.paste(steps, answers...); !strings.Contains(got, want) {
		o.t.Fatalf("steps %s did not print %s", steps, want)
	}
}

func (o operator) repeat(step, until string) {
	o.t.Helper()
	vaulttest.Await(o.t, step+" prints "+until, func() bool { return strings.Contains(o.paste(step), until) })
}

func awaitValue(t *testing.T, n *vaulttest.Node, token, want string) {
	t.Helper()
	vaulttest.Await(t, "the secret is "+want, func() bool {
		_, body := n.Call(token, http.MethodGet, "kv/x", "")
		return strings.Contains(string(body), fmt.Sprintf(`"v":%q`, want))
	})
}

func TestPrintedStepsRestoreVault(t *testing.T) {
	labtest.OnlyFull(t)
	vaulttest.Program(t)
	if _, err := exec.LookPath("curl"); err != nil {
		t.Skip("needs curl")
	}
	t.Parallel()
	s, v := newShell(t), vaulttest.Start(t, t.TempDir())
	first, token, shares := v.Nodes[0], v.RootToken, v.Shares
	v.Call(http.MethodPost, "sys/mounts/kv", `{"type":"kv"}`, nil)
	v.Call(http.MethodPost, "kv/x", `{"v":"before"}`, nil)
	s.write("it's.db", download(t, v))
	o := readSteps(s, `"it's.db"`)

	v.Call(http.MethodPost, "kv/x", `{"v":"after"}`, nil)
	o.pasteFor("HTTP 204", "A1 A2", first.URL, token)
	awaitValue(t, first, token, "before")
	o.repeat("A3", "HTTP 200")

	v.Call(http.MethodPost, "kv/x", `{"v":"rekeyed"}`, nil)
	v.Rekey()
	o.pasteFor("could not verify hash file", "A2")
	o.pasteFor("HTTP 204", "B1")
	awaitValue(t, first, token, "before")
	o.repeat("B2", "HTTP 200")
	first.Kill()
	first.Start()
	o.pasteFor(`"sealed":false`, "B3 unseal", first.URL, shares[0], shares[1])
	awaitValue(t, first, token, "before")

	first.Kill()
	fresh, second := vaulttest.NewNode(t, t.TempDir()), vaulttest.NewNode(t, t.TempDir())
	var temporary struct {
		Shares []string `json:"keys_base64"`
		Token  string   `json:"root_token"`
	}
	must(t, json.NewDecoder(strings.NewReader(o.paste("C1", fresh.URL))).Decode(&temporary))
	o.pasteFor(`"sealed":false`, "C2", temporary.Shares[0], temporary.Token)
	o.repeat("C3", "HTTP 200")
	o.pasteFor("HTTP 204", "C4")
	o.repeat("C5", "HTTP 503")
	fresh.Kill()
	fresh.Start()
	o.pasteFor(`"sealed":false`, "C6 C6", shares[0], shares[2])
	o.repeat("C7", "HTTP 200")
	fresh.MustCall(token, http.MethodPost, "sys/storage/raft/autopilot/configuration", `{"server_stabilization_time":"1s"}`, nil)
	o.pasteFor(`"joined":true`, "C8 C9 unseal", second.URL, shares[0], shares[1])
	awaitValue(t, second, token, "before")
	vaulttest.Await(t, "both are voters", func() bool {
		_, body := fresh.Call(token, http.MethodGet, "sys/storage/raft/configuration", "")
		return strings.Count(string(body), `"voter":true`) == 2
	})

	s.write("two.db", download(t, &vaulttest.Cluster{Nodes: []*vaulttest.Node{fresh}, RootToken: token}))
	o = readSteps(s, "two.db")
	fresh.Kill()
	second.Kill()
	id := "vault-" + second.URL[strings.LastIndexByte(second.URL, ':')+1:]
	own := slices.IndexFunc(o.steps["D2"], func(line string) bool { return strings.Contains(line, `"`+id+`"`) })
	s.expect(0, "cd "+filepath.Clean(second.Dir)+" && "+o.steps["D2"][own])
	second.Start()
	o.pasteFor(`"sealed":false`, "D3 unseal", second.URL, shares[0], shares[1])
	o.repeat("D4", "HTTP 200")
	awaitValue(t, second, token, "before")
}
