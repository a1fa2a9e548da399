package collect

import (
	"slices"
	"testing"
)

// TestKeyNames: the names of the keys of an API server come from the node, however the file is written, and the keys
// themselves never do.
func TestKeyNames(t *testing.T) {
	const secret = "c2VjcmV0IGlzIHNlY3VyZQ=="
	for form, text := range map[string]string{
		"as documented": "kind: EncryptionConfiguration\nresources:\n  - resources:\n      - secrets\n    providers:\n      - aescbc:\n          keys:\n            # - name: gone\n            - name: june\n              secret: " + secret + "\n            - secret: " + secret + "\n              name: \"march\"\n      - identity: {}\n",
		"JSON":          `{"resources":[{"providers":[{"aescbc":{"keys":[{"name":"june","secret":"` + secret + `"},{"secret":"` + secret + `","name":"march"}]}}]}]}`,
		"in one line":   "resources: [{providers: [{kms: {name: june, endpoint: unix:///x}}, {secretbox: {keys: [{name: 'march', secret: " + secret + "}]}}]}]\n",
	} {
		for _, shell := range shells(t) {
			n := newToolNode(t, map[string]string{
				"etc/kubernetes/manifests/kube-apiserver.yaml": "metadata:\n  name: kube-apiserver\nspec:\n  containers:\n  - command:\n    - kube-apiserver\n    - --encryption-provider-config=/etc/kubernetes/pki/keys.yaml\n    - --etcd-servers=https://127.0.0.1:2379\n    name: kube-apiserver\n",
				"etc/kubernetes/pki/keys.yaml":                 text,
			})
			facts := n.look(t, shell)
			if facts.KeyFile != "/etc/kubernetes/pki/keys.yaml" || !slices.Equal(facts.KeyNames, []string{"june", "march"}) {
				t.Errorf("%s, %v: %q has %q", form, shell, facts.KeyFile, facts.KeyNames)
			}
		}
	}
}
