//go:build e2e && linux

package main

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"path/filepath"
	"time"
)

// object is the JSON of a Kubernetes object, or of a patch.
type object = map[string]any

// apiServerFiles are the credentials of an API server.
type apiServerFiles struct {
	clientCA, serving, etcdCA, etcdClient keyPair
	serviceKey                            string
}

// apiServerEnv and --watch-cache=false halve the processor time of a start.
const apiServerEnv = "GOGC=400"

func (f apiServerFiles) flags(address string, more ...string) []string {
	return append([]string{
		"--advertise-address=" + address, "--anonymous-auth=false", "--authorization-mode=Node,RBAC", "--client-ca-file=" + f.clientCA.cert(),
		"--etcd-cafile=" + f.etcdCA.cert(), "--etcd-certfile=" + f.etcdClient.cert(), "--etcd-keyfile=" + f.etcdClient.key(),
		"--etcd-servers=" + localEtcd, "--profiling=false", "--service-account-issuer=https://kubernetes.default.svc.cluster.local",
		"--service-account-key-file=" + f.serviceKey, "--service-account-signing-key-file=" + f.serviceKey,
		"--service-cluster-ip-range=10.43.0.0/16", "--tls-cert-file=" + f.serving.cert(), "--tls-private-key-file=" + f.serving.key(),
		"--watch-cache=false",
	}, more...)
}

// endpoint is a server that speaks JSON: an API server, or another node's supervisor.
type endpoint struct {
	url           string
	client        *http.Client
	authorization string
}

func newEndpoint(url string, trust *tls.Config) endpoint {
	return endpoint{url: url, client: &http.Client{Transport: &http.Transport{TLSClientConfig: trust}}}
}

// call sends a request, and decodes the response into out unless that is nil. A PATCH is a merge patch.
func (e endpoint) call(ctx context.Context, method, path string, in, out any) error {
	body, err := e.send(ctx, method, path, "application/merge-patch+json", in)
	if err != nil || out == nil {
		return err
	}
	return json.Unmarshal(body, out)
}

// apply creates or updates an object.
func (e endpoint) apply(ctx context.Context, path string, in object) error {
	metadata, _ := in["metadata"].(object)
	if metadata == nil {
		metadata = object{}
	}
	metadata["name"], in["metadata"] = filepath.Base(path), metadata
	_, err := e.send(ctx, http.MethodPatch, path+"?fieldManager=standin&force=true", "application/apply-patch+yaml", in)
	return err
}

func (e endpoint) send(ctx context.Context, method, path, patchType string, in any) ([]byte, error) {
	var content []byte
	if in != nil {
		content = must(json.Marshal(in))
	}
	request, err := http.NewRequestWithContext(ctx, method, e.url+path, bytes.NewReader(content))
	if err != nil {
		return nil, fmt.Errorf("invalid server URL: %w", err)
	}
	request.Header.Set("Content-Type", "application/json")
	if method == http.MethodPatch {
		request.Header.Set("Content-Type", patchType)
	}
	if e.authorization != "" {
		request.Header.Set("Authorization", e.authorization)
	}
	response, err := e.client.Do(request)
	if err != nil {
		return nil, err //nolint:wrapcheck // it names the request
	}
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode >= http.StatusMultipleChoices {
		err = fmt.Errorf("%s: %s: %.300s", request.URL, response.Status, bytes.TrimSpace(body))
	}
	return body, err
}

func (e endpoint) waitReady(ctx context.Context) error {
	return retry(ctx, "", func(ctx context.Context) error { return e.call(ctx, http.MethodGet, "/readyz", nil, nil) })
}

func (e endpoint) renewLease(ctx context.Context, namespace, name, holder string, seconds int) error {
	return e.apply(ctx, "/apis/coordination.k8s.io/v1/namespaces/"+namespace+"/leases/"+name, object{
		"apiVersion": "coordination.k8s.io/v1", "kind": "Lease",
		"spec": object{"holderIdentity": holder, "leaseDurationSeconds": seconds, "renewTime": time.Now().UTC().Format("2006-01-02T15:04:05.000000Z")},
	})
}

// renewLeaderLeases does what shows of a controller manager and a scheduler.
func (e endpoint) renewLeaderLeases(ctx context.Context, node string) error {
	return errors.Join(e.renewLease(ctx, "kube-system", "kube-controller-manager", node+"_standin", 15),
		e.renewLease(ctx, "kube-system", "kube-scheduler", node+"_standin", 15))
}

// serveTLS listens now, and serves until the process ends.
func serveTLS(port string, serving, clientCA keyPair, handler http.Handler) error {
	listener, err := tls.Listen("tcp", net.JoinHostPort("", port), &tls.Config{
		Certificates: []tls.Certificate{must(serving.load())}, ClientCAs: clientCA.pool(), ClientAuth: tls.VerifyClientCertIfGiven, MinVersion: tls.VersionTLS12,
	})
	if err != nil {
		return err
	}
	server := &http.Server{Handler: handler, ReadHeaderTimeout: time.Minute, ErrorLog: log.New(io.Discard, "", 0)}
	go func() { check(server.Serve(listener)) }()
	return nil
}

// respond returns a handler that sends the JSON of a result.
func respond[T any](result func(*http.Request) (T, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		value, err := result(r)
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		_, _ = w.Write(must(json.Marshal(value))) // the client retries
	}
}
