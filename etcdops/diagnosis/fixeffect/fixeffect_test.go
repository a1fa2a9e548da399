package fixeffect

import (
	"io/fs"
	"regexp"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets"
	"github.com/novatui/novatui/assets/msg"
)

// adviceLine matches advice in a catalogue. The control plane's is not there: its effects are those of its actions.
var adviceLine = regexp.MustCompile(`(?m)^((?:diagnosis|distro|explain|openshift|quota|relieve)\.(?:\S+\.)?do(?:\.\S+)?|` +
	`diagnosis\.dont\.\S+|explain\.(?:rancher|next|renew)\.\S+):(.*)`)

// wordings are phrases that give an effect away.
var wordings = map[Effect]string{
	RestartsEtcd | LetsEtcdStart:     `restart etcd`,
	RestartsEtcd | RestartsUnit:      `restart (k3s|rke2|the unit|the servers|\{\{.unit|\{\{.program)`,
	RemovesMember:                    `member remove|remove (the|these|its) (stale |old )?(member|learner)|replace (this |any |\{\{.)member|delete (this|its) node`,
	ReplacesMember | ReplacesData:    `replace (this |\{\{.)member|restore (from (the newest|a snapshot|it)|a snapshot)|server --cluster-reset| --force-new-cluster`,
	NeedsKubeadm | NeedsKubeadmFiles: `kubeadm|/etc/kubernetes/(pki|manifests|admin\.conf|kubelet\.conf)`,
	NeedsKubeconfig:                  `(copy|with) \{\{.kubeconfig`,
}

func TestAdviceDeclaresItsEffects(t *testing.T) {
	var advice [][]string
	files, _ := fs.Glob(assets.Locales, "locales/en/*.yaml")
	for _, file := range files {
		if strings.HasSuffix(file, "/retired.yaml") {
			continue
		}
		text, _ := assets.Locales.ReadFile(file)
		advice = append(advice, adviceLine.FindAllStringSubmatch(string(text), -1)...)
	}
	if len(advice) < 500 {
		t.Fatalf("only %d texts were found", len(advice))
	}
	for _, m := range advice {
		if _, ok := load().texts[m[1]]; !ok {
			t.Errorf("%s is not in assets/rules/effects.yaml", m[1])
		}
	}
	// Warnings name what they warn of, and OpenShift's own text has kubeadm's path.
	exempt := regexp.MustCompile(`\.dont\.|^openshift\.`)
	for e, wording := range wordings {
		re := regexp.MustCompile(`(?i)` + wording)
		for _, m := range advice {
			if re.MatchString(m[2]) && !load().texts[m[1]].Has(e) && !exempt.MatchString(m[1]) {
				t.Errorf("%s says %q and does not declare it", m[1], re.FindString(m[2]))
			}
		}
	}
	for id := range load().texts {
		if !msg.Known(id) {
			t.Errorf("%s has no text", id)
		}
	}
}

func TestUnknownEffectIsRejected(t *testing.T) {
	if _, err := parseDeclarations([]byte("restart-etcd: {diagnosis.do.*: restart}")); err == nil {
		t.Error("a misspelt effect was accepted")
	}
}

func TestCheck(t *testing.T) {
	text := func(name string) Effect { return OfTexts(msg.Msg{ID: "diagnosis." + name}) }
	for name, c := range map[string]struct {
		now    Situation
		advice Effect
		want   Reason
	}{
		"nothing is known":               {Situation{}, ^None, Allowed},
		"a removal without quorum":       {Situation{NoQuorum: true}, OfCommand("etcdctl member remove 1"), LacksQuorum},
		"evidence goes before quorum":    {Situation{NoQuorum: true, KeepsMember: true}, text("do.rejoin"), LacksEvidence},
		"a needed member":                {Situation{Needed: true}, text("do.restart"), IsNeeded},
		"its kubelet":                    {Situation{Needed: true}, RestartsUnit | LetsEtcdStart, Allowed},
		"its K3s":                        {Situation{Needed: true, UnitRunsEtcd: true}, RestartsUnit, IsNeeded},
		"a planned restart":              {Situation{Needed: true, RestartPlanned: true}, RestartsEtcd, Allowed},
		"the kubelet on bad data":        {Situation{BadData: true, RestartPlanned: true}, text("do.start-kubelet"), HasBadData},
		"API servers beside a unit":      {Situation{NoKubeadm: true}, text("do.api-off"), Allowed},
		"a warning against the course":   {Situation{Course: Rejoined}, text("dont.rejoin-now"), Contradicts},
		"causes that disagree":           {Situation{Advised: RestartsEtcd | WarnsOfStart}, RestartsEtcd, Contradicts},
		"a course that decides for them": {Situation{Advised: RestartsEtcd | WarnsOfStart, Course: Started}, RestartsEtcd, Allowed},
	} {
		if got := c.now.Check(c.advice); got != c.want {
			t.Errorf("%s: got reason %d, want %d", name, got, c.want)
		}
	}
}
