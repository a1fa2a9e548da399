package main

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/workflows"
)

// russianTerms match the one term of each procedure in all its forms.
var russianTerms = map[string]string{
	"fix-cause": `устран\S+ причин|причина.* устранена`, "restart": "перезапус", "rejoin": "замен", "join": "добав", "remove": "удал", "renew": `обнов\S+ сертификат`,
	"readdress": `обнов\S+ адрес`, "relieve": "диск|часы", "defrag": "дефрагмент", "salvage": "восстанов.* с уцелевшего",
	"restore": "восстанов.* снапшот", "rebuild": "разв[её]р", "postrestore": `заверш\S+ восстановлени|восстановление заверш`,
	"backup": "бэкап", "encrypt": `включ\S+ шифрован|шифрование.* включ`, "decrypt": `выключ\S+ шифрован|шифрование.* выключ`,
}

// listNamingIDs returns the texts that name a procedure: in the wizard, the help, its plan and its report.
func listNamingIDs(name string) []string {
	ids := []string{"ui.procedure." + name, "ui.purpose." + name, name + ".title", name + ".done"}
	for _, id := range []string{"help.%.short", "runbook.title.%", "recovered.%.title", "recovered.%.done", "%.room.title", "%.room.done", "%.clock.title", "%.clock.done"} {
		if id = strings.Replace(id, "%", name, 1); msg.Known(id) {
			ids = append(ids, id)
		}
	}
	return ids
}

func TestEachProcedureHasOneName(t *testing.T) {
	english, russian := msg.New("en"), msg.New("ru")
	forms := strings.NewReplacer("back up", "backup", "backed up", "backup", "rebuilt", "rebuild", "fix the cause", "fix-cause", "fixed the cause", "fix-cause")
	for _, name := range workflows.Plannable() {
		if russianTerms[name] == "" {
			t.Errorf("%s has no Russian term", name)
		}
		for _, id := range listNamingIDs(name) {
			m := msg.M(id, "n", 3, "member", "etcd1", "members", "etcd1", "node", "m1", "nodes", "m1")
			en, ru := strings.ToLower(english.S(m)), strings.ToLower(russian.S(m))
			if !strings.HasPrefix(forms.Replace(en), name) {
				t.Errorf("%s: %q does not begin with %s", id, en, name)
			}
			for other, term := range russianTerms {
				// A rebuild names the backup that it reads.
				if has := regexp.MustCompile(term).MatchString(ru); has != (other == name) && (name != "rebuild" || other != "backup") {
					t.Errorf("%s: %q has the term of %s: %t", id, ru, other, has)
				}
			}
		}
	}
}

func TestEachRepairHasItsCommandAndHeading(t *testing.T) {
	pages, _ := filepath.Glob("../../docs/incident/*.md")
	var manual strings.Builder
	for _, page := range pages {
		manual.WriteString(read(t, page))
	}
	for _, name := range append(workflows.Repairs(), "rebuild", "postrestore") {
		if findCommand(newRoot(&program{}), name) == nil {
			t.Errorf("%s is no command", name)
		}
		if !regexp.MustCompile(`(?im)^#+ ` + strings.TrimSuffix(name, "e")).MatchString(manual.String()) {
			t.Errorf("no heading begins with %s", name)
		}
	}
}
