package collect

import (
	"context"

	"github.com/novatui/novatui/etcdops/controlplane"
)

// readMirrorPods gives each component that has lost its manifest and its containers the flags of its mirror pod. A kubelet
// deletes that only while it reaches an API server.
func (e *endpoint) readMirrorPods(ctx context.Context, registry string, n *controlplane.Node) {
	node, _ := n.FindCertifiedName()
	for i, c := range n.Components {
		if _, inPlace := n.Manifest(c.Name); inPlace || c.Last != nil || c.ByUnit || node == "" {
			continue
		}
		// Without an answer the last flags stay unknown, and the peers' decide.
		_ = e.call(ctx, askTimeout, func(ctx context.Context) error {
			response, err := e.kv.Get(ctx, registry+"/pods/kube-system/"+c.Name+"-"+node)
			if err == nil && len(response.Kvs) > 0 {
				n.Components[i].Last = controlplane.ParseMirrorPod(response.Kvs[0].GetValue())
			}
			return err
		})
	}
}
