package collect

import (
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"slices"
	"strings"

	certificates "k8s.io/api/certificates/v1"
	core "k8s.io/api/core/v1"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/remote"
)

// Where an API server lists requests for certificates, and nodes.
const (
	RequestsPath = "/apis/certificates.k8s.io/v1/certificatesigningrequests"
	NodesPath    = "/api/v1/nodes"
)

// bootstrapper is who asks for a kubelet of OpenShift that has no certificate.
const bootstrapper = "system:serviceaccount:openshift-machine-config-operator:node-bootstrapper"

// NodeRequest is a kubelet's request for a certificate on which nobody has decided.
type NodeRequest struct {
	etcdops.CertificateRequest
	Node string // for which it is
	// Valid: it is for a node of the cluster, and gives nobody more than that node has.
	Valid bool
}

// ParseNodeRequests reads the answers at RequestsPath and NodesPath. Anybody with the bootstrapper's token can ask in
// the name of any node, so his request is valid only for one of the silent nodes, which cannot ask for themselves.
func ParseNodeRequests(requests, nodes []byte, silent []string) ([]NodeRequest, error) {
	var asked certificates.CertificateSigningRequestList
	var known core.NodeList
	if err := json.Unmarshal(requests, &asked); err != nil {
		return nil, fmt.Errorf("reading the certificate signing requests: %w", err)
	}
	if err := json.Unmarshal(nodes, &known); err != nil {
		return nil, fmt.Errorf("reading the list of nodes: %w", err)
	}
	var all []NodeRequest
	for _, c := range asked.Items {
		serves := c.Spec.SignerName == certificates.KubeletServingSignerName
		ofKubelet := serves || c.Spec.SignerName == certificates.KubeAPIServerClientKubeletSignerName
		if ofKubelet && len(c.Status.Conditions) == 0 && nodeops.CheckObjectName(c.Name) == nil {
			all = append(all, judgeRequest(c, serves, known.Items, silent))
		}
	}
	return all, nil
}

func judgeRequest(c certificates.CertificateSigningRequest, serves bool, nodes []core.Node, silent []string) NodeRequest {
	r := NodeRequest{CertificateRequest: etcdops.CertificateRequest{Name: c.Name, By: nodeops.TruncateLine(remote.Clean(c.Spec.Username))}}
	block, _ := pem.Decode(c.Spec.Request)
	if block == nil {
		return r
	}
	x, err := x509.ParseCertificateRequest(block.Bytes)
	if err != nil {
		return r
	}
	name, ofNode := strings.CutPrefix(x.Subject.CommonName, "system:node:")
	r.Node = nodeops.TruncateLine(remote.Clean(name))
	at := slices.IndexFunc(nodes, func(n core.Node) bool { return n.Name == name })
	if !ofNode || at < 0 || !slices.Equal(x.Subject.Organization, []string{"system:nodes"}) || len(x.EmailAddresses)+len(x.URIs) > 0 {
		return r
	}
	names := x.DNSNames
	for _, ip := range x.IPAddresses {
		names = append(names, ip.String())
	}
	for _, wanted := range names {
		if !serves || !slices.ContainsFunc(nodes[at].Status.Addresses, func(a core.NodeAddress) bool { return etcdconf.IsSameHost(a.Address, wanted) }) {
			return r
		}
	}
	r.Valid = c.Spec.Username == x.Subject.CommonName || !serves && c.Spec.Username == bootstrapper && slices.Contains(silent, name)
	return r
}

// Pods is what a list of pods says of those that are not being deleted.
type Pods struct {
	Count, Running int
	// Oldest and Newest are when they were made, in seconds by the API server's clock.
	Oldest, Newest int64
}

// ParsePods reads a list of pods. Those on the nodes that are left out do not count: nobody would start them.
func ParsePods(answer []byte, leftOut []string) (Pods, error) {
	var list core.PodList
	if err := json.Unmarshal(answer, &list); err != nil {
		return Pods{}, fmt.Errorf("reading a list of pods: %w", err)
	}
	var p Pods
	for _, pod := range list.Items {
		if pod.DeletionTimestamp != nil || slices.Contains(leftOut, pod.Spec.NodeName) {
			continue
		}
		made := pod.CreationTimestamp.Unix()
		if p.Count++; p.Count == 1 {
			p.Oldest = made
		}
		p.Oldest, p.Newest = min(p.Oldest, made), max(p.Newest, made)
		if pod.Status.Phase == core.PodRunning {
			p.Running++
		}
	}
	return p, nil
}
