package baseline

import (
	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/novatui/novatui/etcdops/data/etcddb"
)

// ParseKubeletConfig returns the text in the ConfigMap kubelet-config, as etcd stores it.
func ParseKubeletConfig(stored []byte) string {
	var m core.ConfigMap
	etcddb.ReadObject(stored, &m)
	return m.Data["kubelet"]
}

// issuingConfig has the keys of kubeadm's ClusterConfiguration that shape certificates and kubeconfigs. Others, such as
// extraArgs, may have secrets.
type issuingConfig struct {
	meta.TypeMeta `json:",inline"`

	Version    string            `json:"kubernetesVersion"`
	Endpoint   string            `json:"controlPlaneEndpoint,omitempty"`
	Algorithm  string            `json:"encryptionAlgorithm,omitempty"`
	Validity   string            `json:"certificateValidityPeriod,omitempty"`
	Networking map[string]string `json:"networking,omitempty"`
	APIServer  struct {
		Names []string `json:"certSANs,omitempty"`
	} `json:"apiServer"`
	Etcd struct {
		Local struct {
			ServerNames []string `json:"serverCertSANs,omitempty"`
			PeerNames   []string `json:"peerCertSANs,omitempty"`
		} `json:"local"`
	} `json:"etcd"`
}

// ParseIssuingConfig returns those keys of the ConfigMap kubeadm-config, as etcd stores it; empty if it has none.
func ParseIssuingConfig(stored []byte) string {
	var m core.ConfigMap
	var c issuingConfig
	if !etcddb.ReadObject(stored, &m) || yaml.Unmarshal([]byte(m.Data["ClusterConfiguration"]), &c) != nil || c.Version == "" {
		return ""
	}
	text, _ := yaml.Marshal(c) // It has only strings.
	return string(text)
}
