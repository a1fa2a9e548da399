//go:build e2e && linux

package main

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"strings"
	"sync"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// server is "k3s server" or "rke2 server".
type server struct {
	*rancher
	node, address string
	token         string // as configured; may be empty
	member        string // etcd's name
	etcd          *clientv3.Client
	api           endpoint
	remote        *endpoint // the server to join, if it responded
	notifySocket  string
	pods          *staticPods
	running       sync.WaitGroup // what ends with the context of run
}

func newServer(r *rancher) *server {
	s := &server{rancher: r, token: r.get("token"), notifySocket: os.Getenv("NOTIFY_SOCKET")}
	check(os.Unsetenv("NOTIFY_SOCKET"))
	s.node = strings.ToLower(cmp.Or(r.get("node-name"), must(os.Hostname())))
	s.address, _, _ = strings.Cut(cmp.Or(r.get("node-ip"), findInterfaceAddress(cmp.Or(r.get("flannel-iface"), findDefaultInterface()))), ",")
	s.pods = &staticPods{config: r, node: s.node, address: s.address, running: &s.running}
	if file := r.get("token-file"); file != "" {
		s.token = strings.TrimSpace(string(must(os.ReadFile(file))))
	}
	return s
}

func (s *server) resetFlag() string { return s.path("server/db/reset-flag") }
func (s *server) peerURL() string   { return formatURL(s.address, "2380") }
func (s *server) hasData() bool     { return exists(s.etcdDir() + "/member/wal") }

// run follows pkg/cli/server/server.go and pkg/cluster of k3s.
func (s *server) run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer s.running.Wait()
	defer cancel()
	if s.usesPods() {
		s.pods.removeStalePods(ctx)
	}
	if err := s.checkResetFlags(); err != nil {
		return err
	}
	infof("Starting %s %s (0000000)", s.program, s.version())
	check(os.MkdirAll(s.path("server"), 0o700))
	s.setMemberName(false) // on SQLite too
	if !s.usesEtcd() {
		return s.runWithoutEtcd(ctx)
	}
	if err := s.bootstrap(ctx); err != nil {
		return fmt.Errorf("preparing server: failed to bootstrap cluster data: %w", err)
	}
	s.generateCredentials()
	if err := s.handleTombstone(); err != nil {
		return fmt.Errorf("preparing server: %w", err)
	}
	s.etcd = must(clientv3.New(etcdClientConfig(s.etcdTLS(), localEtcd)))
	if err := s.serveSupervisor(); err != nil {
		return fmt.Errorf("preparing server: %w", err)
	}
	if s.usesPods() {
		s.pods.startRuntime(ctx)
	}
	if s.resets() {
		return s.reset(ctx)
	}
	s.writeToken()
	if err := s.startMember(ctx); err != nil {
		return err
	}
	return s.runKubernetes(ctx)
}

func (s *server) checkResetFlags() error {
	restores := s.get("cluster-reset-restore-path") != ""
	switch token := s.path("server/token"); {
	case restores && !s.resets():
		return errors.New("invalid flag use; --cluster-reset required with --cluster-reset-restore-path")
	case s.resets() && s.get("server") != "":
		return errors.New("cannot perform cluster-reset while server URL is set - remove server from configuration before resetting")
	case restores && s.get("token") == "" && !exists(token):
		return errors.New(token + " does not exist, please pass --token to complete the restoration")
	}
	return nil
}

// usesEtcd follows assignManagedDriver. RKE2 always sets cluster-init.
func (s *server) usesEtcd() bool {
	asked := s.usesPods() || s.isOn("cluster-init") || s.resets() || s.token != "" && s.get("server") != ""
	return s.hasData() || asked && s.get("datastore-endpoint") == ""
}

func (s *server) runWithoutEtcd(ctx context.Context) error {
	s.generateCredentials()
	s.writeToken()
	if s.get("datastore-endpoint") == "" {
		infof("Configuring database table schema and indexes, this may take a moment...")
		writeSQLiteFile(s.path("server/db/state.db"))
	}
	infof("Kine available at unix://kine.sock")
	notifyReady(s.notifySocket)
	<-ctx.Done()
	return nil
}

func writeSQLiteFile(path string) {
	writeFile(path, append([]byte("SQLite format 3\x00"), make([]byte, 4080)...), 0o644)
}

func (s *server) runKubernetes(ctx context.Context) error {
	s.running.Go(func() { repeat(ctx, func(ctx context.Context) error { return promoteLearners(ctx, s.etcd) }) })
	if err := retry(ctx, "Failed to test etcd connection", s.testEtcd); err != nil {
		return err
	}
	infof("ETCD server is now running")
	if err := s.saveBootstrap(ctx); err != nil {
		return requestShutdown(fmt.Errorf("failed to save bootstrap data: %w", err))
	}
	s.startAPIServer(ctx)
	if err := s.api.waitReady(ctx); err != nil {
		return err
	}
	infof("Kube API server is now running")
	if err := retry(ctx, "Failed to register the node", s.registerNode); err != nil {
		return err
	}
	infof("%s is up and running", s.program)
	notifyReady(s.notifySocket)
	s.runControllers(ctx)
	return nil
}

// requestShutdown logs the reason. The exit status is 0 whatever it is (k3s: pkg/signals/signals.go, cmd/server/main.go).
func requestShutdown(reason error) error {
	errorf("Shutdown request received: %q", reason)
	return nil
}

func (s *server) startAPIServer(ctx context.Context) {
	flags := apiServerFiles{
		clientCA: s.pair("client-ca"), serving: s.pair("serving-kube-apiserver"), etcdCA: s.pair("etcd/server-ca"),
		etcdClient: s.pair("etcd/client"), serviceKey: s.path("server/tls/service.key"),
	}.flags(s.address)
	if config := s.path("server", encryptionConfig); exists(config) {
		flags = append(flags, "--encryption-provider-config="+config)
	}
	for _, arg := range s.values["kube-apiserver-arg"] {
		flags = append(flags, "--"+strings.TrimLeft(arg, "-"))
	}
	if s.usesPods() {
		s.pods.writeAPIServerPod(append(flags, "--secure-port=6443"))
		return
	}
	child := newChild(ctx, embedded+"/inside-k3s", append(flags, "--bind-address=127.0.0.1", "--secure-port=6444")...)
	child.Cancel = func() error { return child.Process.Kill() }
	child.Env, child.Stderr = []string{apiServerEnv}, os.Stderr
	s.running.Go(func() {
		if err := runBound(child); ctx.Err() == nil {
			fatalf("apiserver exited: %v", err)
		}
	})
}

// serveSupervisor serves joining servers and etcd-snapshot. In K3s the same port leads to the API server.
func (s *server) serveSupervisor() error {
	admin := clientTLS(s.pair("server-ca"), s.pair("client-admin"))
	s.api = newEndpoint("https://127.0.0.1:6443", admin)
	mux := http.NewServeMux()
	protect := func(pattern string, handler http.HandlerFunc) {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			if _, password, _ := r.BasicAuth(); password != s.readPassword() {
				http.Error(w, "not authorized", http.StatusUnauthorized)
				return
			}
			handler(w, r)
		})
	}
	mux.HandleFunc("/ping", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "pong") })
	mux.HandleFunc("/cacerts", func(w http.ResponseWriter, r *http.Request) { http.ServeFile(w, r, s.pair("server-ca").cert()) })
	protect("/v1-"+s.program+"/server-bootstrap", respond(func(*http.Request) (bootstrapFiles, error) { return s.readBootstrapFiles(), nil }))
	protect("/db/info", respond(func(r *http.Request) (*clientv3.MemberListResponse, error) { return s.etcd.MemberList(r.Context()) }))
	protect("/db/snapshot", respond(s.serveSnapshots))
	if !s.usesPods() {
		asAdmin, asNobody := newAPIProxy(admin), newAPIProxy(&tls.Config{RootCAs: admin.RootCAs, MinVersion: tls.VersionTLS12})
		mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
			if len(r.TLS.VerifiedChains) > 0 {
				asAdmin.ServeHTTP(w, r)
			} else {
				asNobody.ServeHTTP(w, r)
			}
		})
	}
	return serveTLS(s.supervisorPort(), s.pair("serving-kube-apiserver"), s.pair("client-ca"), mux)
}

func newAPIProxy(trust *tls.Config) http.Handler {
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "https", Host: "127.0.0.1:6444"})
	proxy.Transport, proxy.ErrorLog = &http.Transport{TLSClientConfig: trust}, log.New(io.Discard, "", 0)
	proxy.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, _ error) {
		http.Error(w, "apiserver not ready", http.StatusServiceUnavailable)
	}
	return proxy
}
