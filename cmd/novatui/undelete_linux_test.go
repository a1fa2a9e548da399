package main

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/testkit/labtest"
)

func TestUndeleteOfAnExistingNamespaceHasOnlyWhatIsMissing(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	a := newArchiveLab(t, 1)
	put := func(resource, kind, name, metadata string) {
		_, err := a.etcd.Put(t.Context(), "/registry/"+resource+"/"+name, fmt.Sprintf(`{"apiVersion":"v1","kind":%q,"metadata":{"name":%q%s}}`, kind, filepath.Base(name), metadata))
		a.check(err)
	}
	remove := func(keys ...string) {
		for _, key := range keys {
			_, err := a.etcd.Delete(t.Context(), "/registry/"+key)
			a.check(err)
		}
	}
	const inMail, undelete = `,"namespace":"mail"`, "undelete namespace mail"
	put("namespaces", "Namespace", "mail", "")
	for _, name := range []string{"mail/kept", "mail/gone", "mail/back", "shop/other"} {
		put("configmaps", "ConfigMap", name, inMail)
	}
	put("pods", "Pod", "mail/web-1", inMail+`,"ownerReferences":[{"apiVersion":"apps/v1","kind":"ReplicaSet","name":"web","uid":"1","controller":true}]`)
	remove("pods/mail/web-1")
	a.requireText(a.runOnTerminal(2, strings.Fields(undelete)), "no object to recover in namespace mail")

	remove("configmaps/mail/gone", "configmaps/mail/back", "configmaps/shop/other")
	put("configmaps", "ConfigMap", "mail/back", inMail)
	advised := regexp.MustCompile(`novatui (undelete .*?--deleted-only)`).FindStringSubmatch(a.run(2, strings.Fields(undelete)...))
	if advised == nil {
		t.Fatal("a script is not told of --deleted-only")
	}
	a.runOnTerminal(0, strings.Fields(undelete))
	saved, _ := filepath.Glob(filepath.Join(a.home, "novatui/saved/undelete-*.yaml"))
	for _, yaml := range []string{a.run(0, strings.Fields(advised[1])...), read(t, saved[0])} {
		if strings.Count(yaml, "kind: ") != 1 || !strings.Contains(yaml, "name: gone") {
			t.Errorf("want only the ConfigMap gone:\n%s", yaml)
		}
	}
	a.requireText(a.run(2, "undelete", "configmap", "mail/gone", "--deleted-only"), "is for a namespace")
}
