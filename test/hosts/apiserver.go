//go:build e2e && linux

package hosts

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
)

// Where kubeadm has the things of the API server.
const (
	apiManifestPath = "/etc/kubernetes/manifests/kube-apiserver.yaml"
	apiDir          = "/etc/kubernetes/pki"
	kubeletConf     = "/etc/kubernetes/kubelet.conf"
)

// adminToken lets the tests in as administrators.
const adminToken = "e2e-admin"

// apiManifest is what kubeadm 1.34 writes for the API server, without what only other parts
// of the control plane need. Users come with tokens, or with certificates.
const apiManifest = `apiVersion: v1
kind: Pod
metadata:
  annotations:
    kubeadm.kubernetes.io/kube-apiserver.advertise-address.endpoint: ADDRESS:6443
  labels:
    component: kube-apiserver
    tier: control-plane
  name: kube-apiserver
  namespace: kube-system
spec:
  containers:
  - command:
    - kube-apiserver
    - --advertise-address=ADDRESS
    - --allow-privileged=true
    - --authorization-mode=Node,RBAC
    - --client-ca-file=/etc/kubernetes/pki/ca.crt
    - --enable-admission-plugins=NodeRestriction
    - --etcd-cafile=/etc/kubernetes/pki/etcd/ca.crt
    - --etcd-certfile=/etc/kubernetes/pki/apiserver-etcd-client.crt
    - --etcd-keyfile=/etc/kubernetes/pki/apiserver-etcd-client.key
    - --etcd-servers=ETCD
    - --secure-port=6443
    - --service-account-issuer=https://kubernetes.default.svc.cluster.local
    - --service-account-key-file=/etc/kubernetes/pki/sa.key
    - --service-account-signing-key-file=/etc/kubernetes/pki/sa.key
    - --service-cluster-ip-range=10.96.0.0/12
    - --tls-cert-file=/etc/kubernetes/pki/apiserver.crt
    - --tls-private-key-file=/etc/kubernetes/pki/apiserver.key
    - --token-auth-file=/etc/kubernetes/pki/tokens.csv
    image: IMAGE
    imagePullPolicy: IfNotPresent
    livenessProbe:
      failureThreshold: 8
      httpGet:
        host: ADDRESS
        path: /livez
        port: 6443
        scheme: HTTPS
      initialDelaySeconds: 10
      periodSeconds: 10
      timeoutSeconds: 15
    name: kube-apiserver
    readinessProbe:
      failureThreshold: 3
      httpGet:
        host: ADDRESS
        path: /readyz
        port: 6443
        scheme: HTTPS
      periodSeconds: 1
      timeoutSeconds: 15
    resources:
      requests:
        cpu: 250m
    startupProbe:
      failureThreshold: 24
      httpGet:
        host: ADDRESS
        path: /livez
        port: 6443
        scheme: HTTPS
      initialDelaySeconds: 10
      periodSeconds: 10
      timeoutSeconds: 15
    volumeMounts:
    - mountPath: /etc/kubernetes/pki
      name: k8s-certs
      readOnly: true
  hostNetwork: true
  priorityClassName: system-node-critical
  securityContext:
    seccompProfile:
      type: RuntimeDefault
  volumes:
  - hostPath:
      path: /etc/kubernetes/pki
      type: DirectoryOrCreate
    name: k8s-certs
status: {}
`

// layAPIServer writes the API server of a node, and with what its kubelet goes there.
func (i podInstaller) layAPIServer(l *layer, n *node) {
	etcd := []string{"https://127.0.0.1:2379"}
	if i.options.ListMembers {
		etcd = nil
		for _, m := range i.nodes {
			etcd = append(etcd, m.clientURL())
		}
	}
	l.write(apiManifestPath, strings.NewReplacer("ADDRESS", n.address, "IMAGE", apiServerImage(i.options.kubernetes()),
		"ETCD", strings.Join(etcd, ",")).Replace(apiManifest), 0o600)
	for name, hosts := range map[string][]string{
		"apiserver":             {"kubernetes", "localhost", n.name, "127.0.0.1", n.address, "10.96.0.1"},
		"apiserver-etcd-client": nil,
	} {
		cert, key, err := i.authority.Issue("kube-"+name, hosts...)
		if err != nil {
			l.err = err
			return
		}
		l.write(apiDir+"/"+name+".crt", string(cert), 0o644)
		l.write(apiDir+"/"+name+".key", string(key), 0o600)
	}
	l.write(apiDir+"/ca.crt", string(i.authority.PEM), 0o644) // kubeadm has another one beside etcd's
	l.authorityKey(i.authority, apiDir+"/ca.key")
	l.write(apiDir+"/sa.key", i.serviceKey, 0o600)
	l.write(apiDir+"/tokens.csv", i.nodes.tokens(), 0o600)
	l.write(kubeletConf, `apiVersion: v1
kind: Config
clusters: [{name: k, cluster: {server: "https://`+n.address+`:6443", certificate-authority: `+pkiDir+`/ca.crt}}]
users: [{name: k, user: {token: `+n.name+`}}]
contexts: [{name: k, context: {cluster: k, user: k}}]
current-context: k
`, 0o600)
}

// apiOff stops the API server of a node: without etcd it answers nothing, and its kubelet
// waits for it before it does anything else. apiOn brings it back.
func (n *node) apiOff(ctx context.Context) error {
	_, err := n.run(ctx, `mv `+apiManifestPath+` /root/
while [ -n "$(crictl ps -q --label io.kubernetes.container.name=kube-apiserver)" ]; do sleep 0.1; done`)
	return err
}

func (n *node) apiOn(ctx context.Context) error {
	_, err := n.run(ctx, `mv /root/kube-apiserver.yaml `+apiManifestPath)
	return err
}

// API is a client of the Kubernetes API servers, with an administrator's rights.
type API struct {
	nodes  machineList
	client *http.Client
}

// API makes a client that connects from the operator's namespace.
func (h *Hosts) API() *API { return newAPI(h.options.place(), h.nodes, h.authority) }

func newAPI(p place, nodes machineList, authority *etcdnode.Authority) *API {
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM(authority.PEM)
	return &API{nodes: nodes, client: &http.Client{Transport: &http.Transport{
		DialContext: func(ctx context.Context, _, address string) (net.Conn, error) {
			return p.dial(ctx, address)
		},
		TLSClientConfig: &tls.Config{RootCAs: pool, MinVersion: tls.VersionTLS12},
	}}}
}

// Close ends its connections.
func (a *API) Close() { a.client.CloseIdleConnections() }

// Ask sends a request to the API server of a node, counted from 0. What it patches is applied, as
// kubectl apply --server-side does. Whoever calls it closes the body.
func (a *API) Ask(ctx context.Context, node int, method, path string, body io.Reader) (*http.Response, error) {
	r, err := http.NewRequestWithContext(ctx, method, "https://"+a.nodes[node%len(a.nodes)].address+":6443"+path, body)
	if err != nil {
		return nil, fmt.Errorf("asking an API server: %w", err)
	}
	r.Header.Set("Authorization", "Bearer "+adminToken)
	r.Header.Set("Content-Type", "application/json")
	if method == http.MethodPatch {
		r.Header.Set("Content-Type", "application/apply-patch+yaml")
	}
	answer, err := a.client.Do(r)
	if err != nil {
		return nil, fmt.Errorf("asking an API server: %w", err)
	}
	return answer, nil
}

// apiReady reports why an API server is not ready.
func (h *Hosts) apiReady(ctx context.Context) error {
	api := h.API()
	defer api.Close()
	return on(h.nodes, func(n *node) error {
		ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
		defer cancel()
		answer, err := api.Ask(ctx, n.index, http.MethodGet, "/readyz", nil)
		if err != nil {
			return err
		}
		defer func() { _ = answer.Body.Close() }()
		if answer.StatusCode != http.StatusOK {
			return fmt.Errorf("the API server of %s: %s", n.name, answer.Status)
		}
		return nil
	})
}
