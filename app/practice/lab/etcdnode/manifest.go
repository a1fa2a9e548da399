package etcdnode

import (
	"strings"
	"text/template"
)

// Manifest says what differs between the manifests of etcd of two nodes of kubeadm
// (/etc/kubernetes/manifests/etcd.yaml).
type Manifest struct {
	Member  string
	DataDir string
	CertDir string

	ClientURL string
	PeerURL   string
	// LocalURL is a second client URL, at which etcd listens for what runs on the node
	// itself; empty: there is none.
	LocalURL string
	// MetricsPort is where the kubelet asks whether etcd is ready.
	MetricsPort int
	// InitialCluster names the members that there were when this one joined, and itself,
	// as MEMBER=PEER-URL with commas. The first member names nobody else.
	InitialCluster string
	// Joined: it is not the first member.
	Joined bool
	Image  string
}

// manifest is that of kubeadm 1.34.
var manifest = template.Must(template.New("etcd.yaml").Parse(`apiVersion: v1
kind: Pod
metadata:
  annotations:
    kubeadm.kubernetes.io/etcd.advertise-client-urls: {{.ClientURL}}
  labels:
    component: etcd
    tier: control-plane
  name: etcd
  namespace: kube-system
spec:
  containers:
  - command:
    - etcd
    - --advertise-client-urls={{.ClientURL}}
    - --cert-file={{.CertDir}}/server.crt
    - --client-cert-auth=true
    - --data-dir={{.DataDir}}
    - --initial-advertise-peer-urls={{.PeerURL}}
    - --initial-cluster={{.InitialCluster}}
{{- if .Joined}}
    - --initial-cluster-state=existing
{{- end}}
    - --key-file={{.CertDir}}/server.key
    - --listen-client-urls={{with .LocalURL}}{{.}},{{end}}{{.ClientURL}}
    - --listen-metrics-urls=http://127.0.0.1:{{.MetricsPort}}
    - --listen-peer-urls={{.PeerURL}}
    - --name={{.Member}}
    - --peer-cert-file={{.CertDir}}/peer.crt
    - --peer-client-cert-auth=true
    - --peer-key-file={{.CertDir}}/peer.key
    - --peer-trusted-ca-file={{.CertDir}}/ca.crt
    - --snapshot-count=10000
    - --trusted-ca-file={{.CertDir}}/ca.crt
    image: {{.Image}}
    imagePullPolicy: IfNotPresent
    livenessProbe:
      failureThreshold: 8
      httpGet:
        host: 127.0.0.1
        path: /livez
        port: probe-port
        scheme: HTTP
      initialDelaySeconds: 10
      periodSeconds: 10
      timeoutSeconds: 15
    name: etcd
    ports:
    - containerPort: {{.MetricsPort}}
      name: probe-port
      protocol: TCP
    readinessProbe:
      failureThreshold: 3
      httpGet:
        host: 127.0.0.1
        path: /readyz
        port: probe-port
        scheme: HTTP
      periodSeconds: 1
      timeoutSeconds: 15
    resources:
      requests:
        cpu: 100m
        memory: 100Mi
    startupProbe:
      failureThreshold: 24
      httpGet:
        host: 127.0.0.1
        path: /readyz
        port: probe-port
        scheme: HTTP
      initialDelaySeconds: 10
      periodSeconds: 10
      timeoutSeconds: 15
    volumeMounts:
    - mountPath: {{.DataDir}}
      name: etcd-data
    - mountPath: {{.CertDir}}
      name: etcd-certs
  hostNetwork: true
  priority: 2000001000
  priorityClassName: system-node-critical
  securityContext:
    seccompProfile:
      type: RuntimeDefault
  volumes:
  - hostPath:
      path: {{.CertDir}}
      type: DirectoryOrCreate
    name: etcd-certs
  - hostPath:
      path: {{.DataDir}}
      type: DirectoryOrCreate
    name: etcd-data
status: {}
`))

// String is the text of the file.
func (m Manifest) String() string { return fill(manifest, m) }

// EtcdImage is the name that kubeadm has for the image of a version of etcd.
func EtcdImage(version string) string {
	return "registry.k8s.io/etcd:" + strings.TrimPrefix(version, "v") + "-0"
}
