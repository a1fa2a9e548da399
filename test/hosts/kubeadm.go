//go:build e2e && linux

package hosts

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
)

// initPhases has kubeadm write the kubeconfigs of the control plane, and keep its settings in the
// cluster, as it does when it sets a node up. Whoever reads these settings needs more than the
// super-admin.conf that writes them: see adminBinding.
const initPhases = `cat >/root/kubeadm.yaml <<end
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: $2}
nodeRegistration: {name: $(hostname), criSocket: "unix:///run/containerd/containerd.sock"}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: v$3
end
for c in admin super-admin controller-manager scheduler; do kubeadm init phase kubeconfig $c --config /root/kubeadm.yaml; done
kubeadm init phase upload-config all --config /root/kubeadm.yaml --kubeconfig /etc/kubernetes/super-admin.conf
`

const adminBinding = `{"apiVersion":"rbac.authorization.k8s.io/v1","kind":"ClusterRoleBinding","metadata":{"name":"kubeadm:cluster-admins"},
"roleRef":{"apiGroup":"rbac.authorization.k8s.io","kind":"ClusterRole","name":"cluster-admin"},
"subjects":[{"apiGroup":"rbac.authorization.k8s.io","kind":"Group","name":"kubeadm:cluster-admins"}]}`

// InitPhases gives the nodes what kubeadm itself needs later on (Options.KubeadmTool).
func (h *Hosts) InitPhases(ctx context.Context) error {
	api := h.API()
	defer api.Close()
	answer, err := api.Ask(ctx, 0, http.MethodPost, "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", strings.NewReader(adminBinding))
	if err != nil {
		return err
	}
	defer func() { _ = answer.Body.Close() }()
	if answer.StatusCode != http.StatusCreated && answer.StatusCode != http.StatusConflict {
		said, _ := io.ReadAll(io.LimitReader(answer.Body, 1000))
		return fmt.Errorf("letting kubeadm's administrators in: %s %s", answer.Status, said)
	}
	return on(h.nodes, func(n *node) error {
		_, err := n.run(ctx, initPhases, n.address, h.options.kubernetes())
		return err
	})
}
