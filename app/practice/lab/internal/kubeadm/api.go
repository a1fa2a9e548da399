package kubeadm

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"
)

const (
	// requestTimeout is for a machine under heavy load.
	requestTimeout = 10 * time.Second
	// maxQuoted is how many bytes of a response an error quotes.
	maxQuoted = 400
)

const adminBinding = `{"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "ClusterRoleBinding",
"metadata": {"name": "` + adminGroup + `"},
"roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": "cluster-admin"},
"subjects": [{"apiGroup": "rbac.authorization.k8s.io", "kind": "Group", "name": "` + adminGroup + `"}]}`

// Bootstrap creates the objects by which kubeadm init grants admin.conf its rights and marks the cluster as its own. It
// fails until the API server is ready, and can be repeated.
func (n Node) Bootstrap(ctx context.Context) error {
	if err := n.call(ctx, superAdmin, http.MethodGet, "/readyz", ""); err != nil {
		return err
	}
	if err := n.call(ctx, superAdmin, http.MethodPost, "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", adminBinding); err != nil {
		return err
	}
	config := fmt.Sprintf(`{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "kubeadm-config"}, "data": {"ClusterConfiguration": %q}}`,
		fmt.Sprintf(initDefaults, "/"+pkiDir))
	return n.call(ctx, admin, http.MethodPost, "/api/v1/namespaces/kube-system/configmaps", config)
}

// CheckAPI reads an object from etcd through the node's API server, with the credentials that admin.conf has now.
func (n Node) CheckAPI(ctx context.Context) error {
	return n.call(ctx, admin, http.MethodGet, "/api/v1/namespaces/kube-system", "")
}

// CheckControllers fails until a controller manager and a scheduler have taken their leases.
func (n Node) CheckControllers(ctx context.Context) error {
	for _, name := range []string{ControllerManager, Scheduler} {
		if err := n.call(ctx, admin, http.MethodGet, "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/"+name, ""); err != nil {
			return err
		}
	}
	return nil
}

// call sends one request over a new connection. An object that exists already counts as created.
func (n Node) call(ctx context.Context, as credential, method, path, body string) error {
	pair, err := n.load(as)
	if err != nil {
		return err
	}
	ca, err := n.loadCA(clusterCA)
	if err != nil {
		return err
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(ca.PEM)
	client := http.Client{Timeout: requestTimeout, Transport: &http.Transport{
		DisableKeepAlives: true, TLSClientConfig: &tls.Config{Certificates: []tls.Certificate{pair}, RootCAs: roots, MinVersion: tls.VersionTLS12},
	}}
	request, err := http.NewRequestWithContext(ctx, method, n.server()+path, strings.NewReader(body))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode < http.StatusMultipleChoices || response.StatusCode == http.StatusConflict {
		return nil
	}
	text, _ := io.ReadAll(io.LimitReader(response.Body, maxQuoted)) // The status stands without it.
	return fmt.Errorf("%s %s: %s: %q", method, request.URL, response.Status, text)
}
