//go:build e2e && linux

package e2e_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestReplacedKubernetes: all three masters lose their data, and an empty Kubernetes takes the place of
// theirs. Whoever only does what the screen says gets each of his objects back from a snapshot that
// somebody has left on one of them.
func TestReplacedKubernetes(t *testing.T) {
	labtest.OnlyFull(t)
	besideOthers(t)
	h := start(t, hosts.Options{Kubeadm: true, Versions: []string{etcd36}})
	api := h.API()
	defer api.Close()
	mine := shop(t, api)
	const snapshot = "/root/before-upgrade.db"
	if err := h.SaveSnapshot(t.Context(), h.Nodes()[1], snapshot); err != nil {
		t.Fatal(err)
	}
	if err := h.Break(t.Context(), "empty-cluster"); err != nil {
		t.Fatal(err)
	}
	d := suite.Diagnose(t, h)
	if d.State != "replaced" || d.Quorum.Holds {
		t.Errorf("state %s, quorum %+v", d.State, d.Quorum)
	}
	for _, m := range d.Members {
		if m.Healthy {
			t.Errorf("%s is called healthy", m.Name)
		}
	}
	screen, _, _ := strings.Cut(suite.Follow(t, h), "$ novatui plan")
	praise := regexp.MustCompile(`(?i)writes work|quorum holds|cluster has quorum|members are healthy`)
	headline := regexp.MustCompile(`^\$ novatui diagnose\n(A new, empty Kubernetes has replaced yours|An empty etcd has replaced your cluster)`)
	if !headline.MatchString(screen) || praise.MatchString(screen) ||
		!slices.Contains(suite.Recommended([]byte(screen)), h.Nodes()[1]+":"+snapshot) {
		t.Errorf("it says:\n%s", screen)
	}
	for server := range h.Nodes() {
		for path, uid := range mine {
			if now := served(t, api, server, path); now != uid {
				t.Errorf("%s of %s is %q, and was %q", path, h.Nodes()[server], now, uid)
			}
		}
	}
}

// shop makes objects as people have them, and gives the uid of each by its path.
func shop(t *testing.T, api *hosts.API) map[string]string {
	t.Helper()
	objects := map[string]string{"/api/v1/namespaces/kube-system": ""}
	add := func(path, kind, name, more string) {
		t.Helper()
		body := fmt.Sprintf(`{"kind":%q,"metadata":{"name":%q}%s}`, kind, name, more)
		answer, err := api.Ask(t.Context(), 0, http.MethodPost, path, strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = answer.Body.Close() }()
		if said, _ := io.ReadAll(answer.Body); answer.StatusCode != http.StatusCreated {
			t.Fatalf("%s: %s\n%s", path, answer.Status, said)
		}
		objects[path+"/"+name] = ""
	}
	add("/api/v1/namespaces", "Namespace", "shop", "")
	for i := range 20 {
		add("/api/v1/namespaces/shop/configmaps", "ConfigMap", fmt.Sprintf("order-%d", i), `,"data":{"paid":"yes"}`)
	}
	add("/api/v1/namespaces/shop/secrets", "Secret", "card", `,"stringData":{"number":"4111"}`)
	add("/api/v1/namespaces/shop/services", "Service", "till", `,"spec":{"ports":[{"port":80}]}`)
	for path := range objects {
		objects[path] = served(t, api, 0, path)
	}
	return objects
}

// served is the uid of an object as an API server has it; empty: it is not there.
func served(t *testing.T, api *hosts.API, server int, path string) string {
	t.Helper()
	answer, err := api.Ask(t.Context(), server, http.MethodGet, path, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = answer.Body.Close() }()
	var object struct{ Metadata struct{ UID string } }
	if err := json.NewDecoder(answer.Body).Decode(&object); err != nil {
		t.Fatal(err)
	}
	return object.Metadata.UID
}
