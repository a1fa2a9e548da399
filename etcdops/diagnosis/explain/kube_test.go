package explain

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/logs/logplatform"
	"github.com/novatui/novatui/etcdops/logs/logrules"
)

// longText is a size from which an input is streamed, and not mended as a paste.
const longText = 256 << 10

// paste is one file of testdata/pastes.txtar.
type paste struct {
	name, text string
	labels     map[string]string
}

func readPastes(tb testing.TB) []paste {
	tb.Helper()
	archive, err := txtar.ParseFile("testdata/pastes.txtar")
	if err != nil {
		tb.Fatal(err)
	}
	var pastes []paste
	for _, f := range archive.Files {
		head, text, _ := strings.Cut(string(f.Data), "\n\n")
		p := paste{name: f.Name, text: text, labels: map[string]string{}}
		for line := range strings.SplitSeq(head, "\n") {
			key, value, _ := strings.Cut(line, ": ")
			p.labels[key] = value
		}
		pastes = append(pastes, p)
	}
	return pastes
}

func explainPaste(tb testing.TB, text string) Answer {
	tb.Helper()
	a, err := Texts(Input{Log: []Text{{"paste", strings.NewReader(text)}}, Members: Unknown, Down: Unknown})
	if err != nil {
		tb.Fatal(err)
	}
	return a
}

// render returns what the user reads, without the evidence.
func render(a Answer, lang string) string {
	first := a.Causes[0]
	texts := slices.Concat([]msg.Msg{a.Verdict, a.Why, first.Why, first.CommandsOn}, first.Do, first.DoNot)
	for _, c := range a.Causes {
		texts = append(texts, c.Title)
	}
	var lines []string
	for _, m := range texts {
		lines = append(lines, msg.New(lang).S(m))
	}
	for _, command := range first.Commands {
		lines = append(lines, command.Line)
	}
	return strings.Join(lines, "\n")
}

func TestPastes(t *testing.T) {
	t.Parallel()
	for _, p := range readPastes(t) {
		t.Run(p.name, func(t *testing.T) {
			a := explainPaste(t, p.text)
			text := render(a, "en")
			if got := a.Causes[0].ID + " " + string(a.Remedy); got != p.labels["want"] {
				t.Errorf("got %s, want %s", got, p.labels["want"])
			}
			var speakers []string
			for _, s := range a.Speakers {
				speakers = append(speakers, s.Name)
			}
			if want := p.labels["by"]; want != "" && !slices.Equal(slices.DeleteFunc(speakers, func(s string) bool { return s == "unknown" }), strings.Fields(want)) {
				t.Errorf("speakers %v, want %s", a.Speakers, want)
			}
			if !strings.Contains(text, p.labels["says"]) {
				t.Errorf("%q is missing", p.labels["says"])
			}
			forbidden := []string{"Restart etcd", "Then restart etcd", p.labels["not"]}
			if !strings.Contains(p.text, "2380: connect: no route") {
				forbidden = append(forbidden, "network partition")
			}
			if logplatform.Platform(a.Platform).IsRancher() {
				forbidden = append(forbidden, "novatui plan", "novatui diagnose", "kubeadm")
			}
			for _, s := range forbidden {
				if s != "" && strings.Contains(text, s) {
					t.Errorf("%q is said", s)
				}
			}
			if want := p.labels["chain"]; want != "" && formatChain(a) != want {
				t.Errorf("chain %s, want %s", formatChain(a), want)
			}
			if want := p.labels["fatal"]; want != "" && (len(a.Unexplained) != 1 || !strings.Contains(a.Unexplained[0].Text, want)) {
				t.Errorf("unexplained %v, want %s", a.Unexplained, want)
			}
			hasWords(t, a)
			if t.Failed() {
				t.Log(text)
			}
		})
	}
}

// TestPastesInOtherForms saves the pastes as Windows does, and puts them behind a long log.
func TestPastesInOtherForms(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("Feb 12 08:00:00 oak-1 cron[5]: "+strings.Repeat("x", 9000)+"\n", longText/9000+1)
	for i, p := range readPastes(t) {
		forms := map[string]string{"BOM and CRLF": "\ufeff" + strings.ReplaceAll(p.text, "\n", "\r\n")}
		if i%4 == 0 {
			forms["long"] = long + p.text
		}
		for name, text := range forms {
			if a := explainPaste(t, text); a.Causes[0].ID+" "+string(a.Remedy) != p.labels["want"] {
				t.Errorf("%s, %s: got %s %s, want %s", p.name, name, a.Causes[0].ID, a.Remedy, p.labels["want"])
			}
		}
	}
}

// TestKubeRulesAreComplete renders every rule on every platform, and has sh parse all commands.
func TestKubeRulesAreComplete(t *testing.T) {
	t.Parallel()
	values := map[string]string{}
	for name := range strings.FieldsSeq("old new node ids dir file flag image name port endpoint") {
		values[name] = "value"
	}
	var script strings.Builder
	for _, platform := range []logplatform.Platform{
		logplatform.Unknown, logplatform.Kubeadm, logplatform.K3s, logplatform.RKE2, logplatform.OpenShift, logplatform.Talos, logplatform.K0s, logplatform.RKE,
		logplatform.MicroK8s, logplatform.Bitnami, logplatform.Kops,
	} {
		x := &writer{newRanker(&input{platform: platform})}
		for _, rule := range logrules.For(logrules.Kubernetes).List {
			if rule.Rancher && !platform.IsRancher() {
				continue
			}
			f := logrules.Finding{Rule: rule, Confidence: rule.Confidence, Values: values}
			a := x.answerFinding(f)
			a.Causes = []etcdops.Cause{x.describeFinding(f)}
			c := a.Causes[0]
			x.addNextCommand(&c)
			x.addPlatformNotes(&a.Causes[0])
			hasWords(t, a)
			if c.Title.ID == c.Why.ID || strings.HasPrefix(c.Do[0].ID, "explain.kube.dont") {
				t.Errorf("%s lacks a text", rule.ID)
			}
			if rule.Commands["any"] != nil && platform.Family() != "other" && len(c.Commands) == 0 {
				t.Errorf("%s on %s: a command has an unknown placeholder", rule.ID, platform)
			}
			for _, command := range c.Commands {
				script.WriteString(command.Line + "\n")
			}
		}
		for id, s := range rancherSteps {
			lines := platform.Expand(s.commands, nil)
			if platform.IsRancher() && len(lines) != len(s.commands) {
				t.Errorf("%s on %s: a command has an unknown placeholder", id, platform)
			}
			script.WriteString(strings.Join(lines, "\n") + "\n")
		}
	}
	if out, err := exec.CommandContext(t.Context(), "sh", "-n", "-c", script.String()).CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, out)
	}
}
