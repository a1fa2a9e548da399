//go:build e2e && linux

package main

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"sigs.k8s.io/yaml"
)

// This file follows cmd/token/create.go, pkg/token and cmd/api/api.go of k0s. A join token is a compressed kubeconfig
// that names one controller, and its secret is in Kubernetes, so a restore can make it invalid.

const tokenSecrets = "/api/v1/namespaces/kube-system/secrets/bootstrap-token-"

type joinRequest struct{ Node, PeerAddress string }

func (k *k0s) createToken(ctx context.Context) error {
	if !k.running {
		return fmt.Errorf("failed to get k0s status: %w", errNotRunning)
	}
	config, err := readK0sConfig(k.StartupConfigPath)
	if err != nil {
		return err
	}
	if config.Spec.Storage.Type != "etcd" {
		return errors.New("refusing to create token: cannot join controller into current storage")
	}
	id, secret, role := randomHex(6), randomHex(16), cmp.Or(k.get("role"), "worker")
	data := object{"token-id": id, "token-secret": secret, "usage-controller-join": fmt.Sprint(role == "controller")}
	if expiry := must(time.ParseDuration(cmp.Or(k.get("expiry"), "0s"))); expiry > 0 {
		data["expiration"] = time.Now().Add(expiry).UTC().Format(time.RFC3339)
	}
	if err := k.dialAPI().apply(ctx, tokenSecrets+id, object{"apiVersion": "v1", "kind": "Secret", "type": "bootstrap.kubernetes.io/token", "stringData": data}); err != nil {
		return err
	}
	var packed bytes.Buffer
	writer := gzip.NewWriter(&packed)
	must(writer.Write(must(yaml.Marshal(object{
		"apiVersion": "v1", "kind": "Config",
		"clusters": []object{{"name": "k0s", "cluster": object{"server": formatURL(config.Spec.API.Address, "9443"), "certificate-authority-data": must(os.ReadFile(k.pair("ca").cert()))}}},
		"users":    []object{{"name": role + "-bootstrap", "user": object{"token": id + "." + secret}}},
	}))))
	check(writer.Close())
	fmt.Println(base64.StdEncoding.EncodeToString(packed.Bytes()))
	return nil
}

func decodeJoinToken(token string) (endpoint, error) {
	reader, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, strings.NewReader(token)))
	if err != nil {
		return endpoint{}, fmt.Errorf("failed to decode token: %w", err)
	}
	var config struct {
		Clusters [1]struct {
			Cluster struct {
				Server string
				CA     []byte `json:"certificate-authority-data"`
			}
		}
		Users [1]struct{ User struct{ Token string } }
	}
	text, err := io.ReadAll(reader)
	if err := errors.Join(err, yaml.Unmarshal(text, &config)); err != nil {
		return endpoint{}, fmt.Errorf("failed to decode token: %w", err)
	}
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM(config.Clusters[0].Cluster.CA)
	remote := newEndpoint(config.Clusters[0].Cluster.Server, &tls.Config{RootCAs: pool, MinVersion: tls.VersionTLS12})
	remote.authorization = "Bearer " + config.Users[0].User.Token
	return remote, nil
}

func (k *k0s) serveJoinAPI(etcd *clientv3.Client) error {
	mux := http.NewServeMux()
	mux.Handle("/v1beta1/ca", respond(func(*http.Request) (map[string][]byte, error) {
		files := map[string][]byte{}
		for name := range strings.FieldsSeq("ca.crt ca.key sa.key etcd/ca.crt etcd/ca.key") {
			files[name] = must(os.ReadFile(k.path("pki", name)))
		}
		return files, nil
	}))
	mux.Handle("/v1beta1/etcd/members", respond(func(r *http.Request) (initial []string, err error) {
		var request joinRequest
		if err := json.NewDecoder(r.Body).Decode(&request); err != nil {
			return nil, err
		}
		infof("etcd API, adding new learner member: %s", request.PeerAddress)
		added, err := etcd.MemberAddAsLearner(r.Context(), []string{request.PeerAddress})
		if err != nil {
			return nil, fmt.Errorf("etcd member add as learner failed: %w", err)
		}
		for _, member := range added.Members {
			if member.ID == added.Member.ID {
				member.Name = request.Node
			}
			initial = append(initial, member.Name+"="+member.PeerURLs[0])
		}
		return initial, nil
	}))
	api := k.dialAPI()
	return serveTLS("9443", k.pair("server"), k.pair("ca"), http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !isJoinTokenValid(r.Context(), api, strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer ")) {
			http.Error(w, "go away", http.StatusUnauthorized)
			return
		}
		mux.ServeHTTP(w, r)
	}))
}

func isJoinTokenValid(ctx context.Context, api endpoint, token string) bool {
	id, secret, _ := strings.Cut(token, ".")
	var stored struct{ Data map[string][]byte }
	if api.call(ctx, http.MethodGet, tokenSecrets+id, nil, &stored) != nil {
		return false
	}
	expiry, err := time.Parse(time.RFC3339, string(stored.Data["expiration"]))
	return string(stored.Data["token-secret"]) == secret && string(stored.Data["usage-controller-join"]) == "true" && (err != nil || time.Now().Before(expiry))
}
