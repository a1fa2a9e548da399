package collect

import (
	"strings"

	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// apiServerByFiles is how the node runs the API server by the files that the probe has
// found, where they speak of one way only.
func apiServerByFiles(text string) nodeops.APIServer {
	pod := strings.Contains(text, "has=/etc/kubernetes/manifests/kube-apiserver.yaml\n")
	switch unit := strings.Contains(text, "/kube-apiserver.service\n"); {
	case pod && !unit:
		return nodeops.APIServerPod
	case unit && !pod:
		return nodeops.APIServerUnit
	}
	return ""
}

// fillPlatform decides how etcd is run on a node. The probe tells of a pod where it is the
// kubelet that runs it.
func (o probeOutput) fillPlatform(n *nodeops.NodeFacts) {
	text := o.find("platform")
	if text == nil {
		return // the answer was cut off before
	}
	n.APIServer, n.HasKubeadmPKI = apiServerByFiles(string(text)), strings.Contains(string(text), "has="+nodeops.KubeadmPeerCert+"\n")
	said := script.Answer(text)
	n.APIEtcd, n.APIEtcdIn = etcdconf.SplitList(remote.Clean(said["etcd_servers"])), remote.Clean(said["etcd_servers_in"])
	n.KeyFile, n.KeyNames = remote.Clean(said["key_file"]), strings.Fields(remote.Clean(said["key_names"]))
	if api := o.find("api"); api != nil {
		n.API = nodeops.StaticPod{}.ParseState(api)
		n.API.Name = "static pod " + nodeops.APIServerName
		n.Plane = readPlane(o.find("plane"))
	}
	if n.Distro.Unit != "" || o.fillOpenShift(n) {
		return
	}
	if o.find("pod") != nil {
		n.Platform = nodeops.PlatformKubeadm
		return
	}
	n.Platform = nodeops.DetectPlatform(*n, string(text))
}
