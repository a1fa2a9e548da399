//go:build e2e && linux

package main

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"sigs.k8s.io/yaml"
)

// This file follows cmd/controller/controller.go and pkg/component/controller/etcd.go of k0s.

func (k *k0s) runController(ctx context.Context) error {
	lock, err := lockRuntimeConfig()
	if err != nil {
		return err
	}
	defer func() { check(errors.Join(os.Remove(k0sRuntimeConfig), lock.Close())) }()
	writeFile(k0sRuntimeConfig, must(yaml.Marshal(object{"kind": "RuntimeConfig", "spec": object{"k0sVars": k.k0sVars}})), 0o600)
	config, err := readK0sConfig(k.StartupConfigPath)
	if err != nil {
		return err
	}
	check(os.MkdirAll(k.DataDir, 0o755))
	if config.Spec.Storage.Type == "kine" || k.get("single") == "true" {
		k.generateCredentials(config)
		writeSQLiteFile(k.path("db/state.db"))
		<-ctx.Done()
		return nil
	}
	var initial []string
	if !exists(k.path("etcd/member/snap/db")) { // without a token, this founds a cluster
		if initial, err = k.join(ctx, config); err != nil {
			return err
		}
	}
	k.generateCredentials(config)
	var children sync.WaitGroup
	defer children.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	flags, owner := k.prepareEtcd(config, initial)
	children.Go(func() { supervise(ctx, stage(embedded+"/etcd", k.path("bin/etcd")), flags, owner) })
	etcd := k.dialEtcd()
	children.Go(func() { repeat(ctx, func(ctx context.Context) error { return promoteLearners(ctx, etcd) }) })
	starting, started := context.WithTimeout(ctx, 2*time.Minute)
	defer started()
	if err := retry(starting, "", func(ctx context.Context) error { _, err := etcd.Get(ctx, "health"); return err }); err != nil {
		return fmt.Errorf("failed to start controller node components: Etcd health-check timed out: %w", err)
	}
	link(embedded+"/kube-apiserver", k.path("bin/kube-apiserver"))
	children.Go(func() {
		supervise(ctx, k.path("bin/kube-apiserver"), apiServerFiles{
			clientCA: k.pair("ca"), serving: k.pair("server"), etcdCA: k.pair("etcd/ca"), etcdClient: k.pair("apiserver-etcd-client"), serviceKey: k.path("pki/sa.key"),
		}.flags(config.Spec.API.Address, "--secure-port=6443"), nil)
	})
	if err := k.serveJoinAPI(etcd); err != nil {
		return err
	}
	api, node := k.dialAPI(), must(os.Hostname())
	repeat(ctx, func(ctx context.Context) error {
		if err := requireLeader(ctx, etcd); err != nil {
			return err
		}
		defer pause(ctx, 4*time.Second)
		return api.renewLeaderLeases(ctx, node)
	})
	return nil
}

func (k *k0s) dialAPI() endpoint {
	return newEndpoint("https://localhost:6443", clientTLS(k.pair("ca"), k.pair("admin")))
}

func (k *k0s) generateCredentials(config k0sConfig) {
	check(os.MkdirAll(k.path("pki/etcd"), 0o751))
	k.pair("ca").ensureCA("kubernetes-ca")
	k.pair("etcd/ca").ensureCA("etcd-ca")
	if key := k.path("pki/sa.key"); !exists(key) {
		writeKey(key)
	}
	peer := config.Spec.Storage.Etcd.PeerAddress
	k.pair("admin").ensureLeaf(k.pair("ca"), commonName("admin", "system:masters"))
	k.pair("server").ensureLeaf(k.pair("ca"), commonName("kubernetes"), "localhost", "127.0.0.1", must(os.Hostname()), config.Spec.API.Address, detectAddress())
	k.pair("apiserver-etcd-client").ensureLeaf(k.pair("etcd/ca"), commonName("apiserver-etcd-client"), "127.0.0.1", "localhost")
	k.pair("etcd/server").ensureLeaf(k.pair("etcd/ca"), commonName("etcd-server"), "127.0.0.1", "localhost")
	k.pair("etcd/peer").ensureLeaf(k.pair("etcd/ca"), commonName(peer), peer)
	writeKubeconfig(k.path("pki/admin.conf"), "https://localhost:6443", k.pair("ca"), k.pair("admin"), embedFile)
}

// prepareEtcd gives etcd's files to its user, and returns its flags and that user.
func (k *k0s) prepareEtcd(config k0sConfig, initial []string) ([]string, *syscall.Credential) {
	uid := 0
	if owner, err := user.Lookup("etcd"); err == nil {
		uid = must(strconv.Atoi(owner.Uid))
	}
	check(os.MkdirAll(k.path("etcd"), 0o700))
	for _, dir := range []string{"etcd", "pki/etcd"} {
		check(filepath.WalkDir(k.path(dir), func(path string, _ fs.DirEntry, err error) error { return errors.Join(err, os.Chown(path, uid, 0)) }))
	}
	peerURL := formatURL(config.Spec.Storage.Etcd.PeerAddress, "2380")
	ca, server, peer := k.pair("etcd/ca"), k.pair("etcd/server"), k.pair("etcd/peer")
	values := map[string]string{
		"data-dir": k.path("etcd"), "listen-client-urls": localEtcd, "advertise-client-urls": localEtcd, "client-cert-auth": "true",
		"listen-peer-urls": peerURL, "initial-advertise-peer-urls": peerURL, "name": must(os.Hostname()), "tls-min-version": "TLS1.2",
		"trusted-ca-file": ca.cert(), "cert-file": server.cert(), "key-file": server.key(), "log-level": "info", "enable-pprof": "false",
		"peer-trusted-ca-file": ca.cert(), "peer-cert-file": peer.cert(), "peer-key-file": peer.key(), "peer-client-cert-auth": "true",
	}
	if initial != nil {
		values["initial-cluster"], values["initial-cluster-state"] = strings.Join(initial, ","), "existing"
	}
	var flags []string
	for name, value := range config.Spec.Storage.Etcd.ExtraArgs {
		values[name] = value
	}
	for name, value := range values {
		flags = append(flags, "--"+name+"="+value)
	}
	infof("Starting etcd")
	return flags, &syscall.Credential{Uid: uint32(uid)}
}

// supervise restarts a child until ctx ends, and logs its output. The child survives a killed k0s, and the next k0s
// ends it (k0s: pkg/supervisor/supervisor.go).
func supervise(ctx context.Context, path string, args []string, owner *syscall.Credential) {
	name := filepath.Base(path)
	component, pidFile := " component="+name, "/run/k0s/"+name+".pid"
	if pid := readText(pidFile); pid != "" {
		for strings.HasPrefix(readText("/proc/"+pid+"/cmdline"), path) && pause(ctx, 100*time.Millisecond) {
			_ = syscall.Kill(must(strconv.Atoi(pid)), syscall.SIGKILL) // it may just have ended
		}
	}
	for ok := true; ok; ok = pause(ctx, 5*time.Second) {
		child := newChild(ctx, path, args...)
		child.Env, child.SysProcAttr = []string{"_K0S_MANAGED=yes", apiServerEnv}, &syscall.SysProcAttr{Setpgid: true, Credential: owner}
		lines := bufio.NewScanner(must(child.StderrPipe()))
		if err := child.Start(); err != nil {
			logLine("warning", "Failed to start: "+err.Error(), component)
			continue
		}
		writeFile(pidFile, []byte(strconv.Itoa(child.Process.Pid)), 0o644)
		for lines.Buffer(nil, 1<<20); lines.Scan(); {
			logLine("info", lines.Text(), component+" stream=stderr")
		}
		err := child.Wait()
		check(os.Remove(pidFile))
		if ctx.Err() == nil {
			logLine("error", "Failed to wait for process", component+fmt.Sprintf(" error=%q", cmp.Or(err, errors.New("exit status 0"))))
			logLine("info", "respawning in 5s", component)
		}
	}
}

// join returns etcd's initial cluster, or nil if the controller has no token.
func (k *k0s) join(ctx context.Context, config k0sConfig) ([]string, error) {
	token := os.Getenv("K0S_TOKEN")
	if file := k.get("token-file"); file != "" {
		if token = readText(file); token == "" {
			problem := map[bool]string{true: "is empty", false: "not found"}[exists(file)]
			return nil, fmt.Errorf(`token file "%s" %s: obtain a new token via "k0s token create ..." and store it in the file`, file, problem)
		}
	}
	if token = cmp.Or(k.flags.Arg(0), token); token == "" {
		return nil, nil
	}
	remote, err := decodeJoinToken(token)
	if err != nil {
		return nil, fmt.Errorf("failed to join controller: failed to create join client: %w", err)
	}
	infof("Joining existing cluster via %s", remote.url)
	var files map[string][]byte
	if err := callPatiently(ctx, remote, "/v1beta1/ca", nil, &files); err != nil {
		return nil, fmt.Errorf("failed to join controller: failed to join existing cluster via %s: %w", remote.url, err)
	}
	keepEtcdCA := exists(k.pair("etcd/ca").cert()) && exists(k.pair("etcd/ca").key())
	for name, content := range files {
		if !keepEtcdCA || !strings.HasPrefix(name, "etcd/") {
			writeFile(k.path("pki", name), content, 0o640)
		}
	}
	if keepEtcdCA {
		warnf("etcd ca certs already exists, not gonna overwrite. If you wish to re-sync them, delete the existing ones.")
	}
	var initial []string
	request := joinRequest{must(os.Hostname()), formatURL(config.Spec.Storage.Etcd.PeerAddress, "2380")}
	if err := callPatiently(ctx, remote, "/v1beta1/etcd/members", request, &initial); err != nil {
		return nil, fmt.Errorf("failed to start controller node components: failed to sync etcd config: failed to synchronize etcd config with existing cluster via %s: %w", remote.url, err)
	}
	return initial, nil
}

// callPatiently makes 20 attempts.
func callPatiently(ctx context.Context, remote endpoint, path string, in, out any) (err error) {
	for range 20 {
		attempt, cancel := context.WithTimeout(ctx, 10*time.Second)
		err = remote.call(attempt, http.MethodPost, path, in, out)
		cancel()
		if err == nil || !pause(ctx, time.Second) {
			break
		}
	}
	return err
}
