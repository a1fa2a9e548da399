package controlplane

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path"
	"testing"
)

func TestDryRunsGoOnAfterADenial(t *testing.T) {
	denied := Reply{Status: 422, Text: "with binding 'b' denied request: frozen"}
	dead := Reply{Status: 500, Text: `failed calling webhook "check.example.com"`}
	for name, c := range map[string]struct {
		replies map[string]Reply
		want    string
	}{
		"nothing refuses":              {nil, "201, Pod 201"},
		"denied ConfigMap":             {map[string]Reply{"configmaps": denied}, "422, Pod 201"},
		"webhook behind the ConfigMap": {map[string]Reply{"configmaps": denied, "pods": dead}, "422, Pod 500"},
		"webhook behind both":          {map[string]Reply{"configmaps": denied, "deployments": denied, "pods": dead}, "422, Pod 500"},
		"denied Deployment":            {map[string]Reply{"deployments": denied}, "201, Deployment 422"},
		"webhook for Deployments":      {map[string]Reply{"configmaps": denied, "deployments": dead}, "422, Deployment 500"},
		"webhook for ConfigMaps":       {map[string]Reply{"configmaps": dead}, "500,  0"},
	} {
		t.Run(name, func(t *testing.T) {
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				reply := c.replies[path.Base(r.URL.Path)]
				w.WriteHeader(cmp.Or(reply.Status, http.StatusCreated))
				if err := json.NewEncoder(w).Encode(map[string]string{"kind": "Status", "message": reply.Text}); err != nil {
					t.Error(err)
				}
			}))
			defer server.Close()
			write, deploy := apiClient{&http.Transport{}, server.URL}.tryWrites(t.Context())
			if got := fmt.Sprintf("%d, %s %d", write.Reply.Status, deploy.Kind, deploy.Reply.Status); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}
