//go:build e2e && linux

package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"
	"sigs.k8s.io/yaml"
)

// This file follows pkg/etcd/etcd.go of k3s.

// removedMessage is what etcd logs when it learns that it is no longer a member.
const removedMessage = "data-dir used by this member must be removed"

// initialOptions is empty for a member that has data.
type initialOptions struct {
	PeerURL string `json:"initial-advertise-peer-urls,omitempty"`
	Cluster string `json:"initial-cluster,omitempty"`
	State   string `json:"initial-cluster-state,omitempty"`
}

func (s *server) setMemberName(renew bool) {
	file := s.etcdDir() + "/name"
	if renew || !exists(file) {
		check(os.MkdirAll(s.etcdDir(), 0o700))
		writeFile(file, []byte(s.node+"-"+randomHex(8)), 0o600)
	}
	s.member = readText(file)
}

func (s *server) handleTombstone() error {
	if !exists(s.etcdDir() + "/tombstone") {
		return nil
	}
	if s.get("server") == "" {
		return errors.New("tombstone file has been detected but --server is empty: backup and delete ${datadir}/server/db to create a new cluster, or set --server to rejoin the cluster")
	}
	infof("tombstone file has been detected, removing ${datadir}/server/db to rejoin the cluster")
	check(os.Rename(s.etcdDir(), fmt.Sprintf("%s-backup-%d", s.etcdDir(), time.Now().Unix())))
	s.setMemberName(false)
	return nil
}

func (s *server) startMember(ctx context.Context) error {
	switch {
	case s.hasData():
		infof("Starting etcd for existing cluster member")
		return s.startEtcd(ctx, s.pods.readInitialOptions())
	case s.remote == nil:
		return s.startNewCluster(ctx)
	}
	for {
		options, err := s.join(ctx)
		switch {
		case err == nil:
			return s.startEtcd(ctx, options)
		case errors.Is(err, rpctypes.ErrTooManyLearners), errors.Is(err, rpctypes.ErrUnhealthy):
			infof("Waiting for other members to finish joining etcd cluster: %v", err)
		case errors.Is(err, errMemberList), errors.Is(err, context.DeadlineExceeded):
			infof("Waiting to retrieve etcd cluster member list: %v", err)
		default:
			_ = requestShutdown(fmt.Errorf("etcd cluster join failed: %w", err))
			os.Exit(0)
		}
		if !pause(ctx, time.Second) {
			return ctx.Err()
		}
	}
}

func (s *server) startNewCluster(ctx context.Context) error {
	infof("Starting etcd for new cluster, cluster-reset=%v", s.resets())
	return s.startEtcd(ctx, initialOptions{s.peerURL(), s.member + "=" + s.peerURL(), "new"})
}

var errMemberList = errors.New("failed to get MemberList from server")

// join adds this server as a learner.
func (s *server) join(ctx context.Context) (initialOptions, error) {
	ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()
	var list struct{ Members []*etcdserverpb.Member }
	if err := s.remote.call(ctx, http.MethodGet, "/db/info", nil, &list); err != nil {
		return initialOptions{}, fmt.Errorf("%w: %w", errMemberList, err)
	}
	var cluster, endpoints []string
	listed := false
	for _, member := range list.Members {
		here := member.PeerURLs[0] == s.peerURL()
		if here && (member.Name == "" || member.Name == s.member) {
			member.Name, listed = s.member, true
		}
		if hyphen := strings.LastIndex(member.Name, "-"); member.Name != s.member && hyphen > 1 && member.Name[:hyphen] == s.node {
			check(os.Remove(s.etcdDir() + "/name"))
			return initialOptions{}, errors.New("duplicate node name found, please use a unique name for this node")
		}
		cluster = append(cluster, member.Name+"="+member.PeerURLs[0])
		if !here && !member.IsLearner {
			endpoints = append(endpoints, member.ClientURLs...)
		}
	}
	if !listed {
		infof("Adding member %s=%s to etcd cluster %v", s.member, s.peerURL(), cluster)
		etcd, err := clientv3.New(etcdClientConfig(s.etcdTLS(), endpoints...))
		if err != nil {
			return initialOptions{}, err
		}
		defer func() { _ = etcd.Close() }()
		if _, err := etcd.MemberAddAsLearner(ctx, []string{s.peerURL()}); err != nil {
			return initialOptions{}, err
		}
		cluster = append(cluster, s.member+"="+s.peerURL())
	}
	return initialOptions{s.peerURL(), strings.Join(cluster, ","), "existing"}, nil
}

// writeEtcdConfig writes db/etcd/config. During a reset etcd listens on the loopback only.
func (s *server) writeEtcdConfig(initial initialOptions) string {
	trust := func(pair, ca string) object {
		return object{"cert-file": s.pair(pair).cert(), "key-file": s.pair(pair).key(), "client-cert-auth": true, "trusted-ca-file": s.pair(ca).cert()}
	}
	config := object{
		"name": s.member, "data-dir": s.etcdDir(), "advertise-client-urls": localEtcd, "listen-client-urls": localEtcd,
		"listen-peer-urls": "https://127.0.0.1:2380", "listen-metrics-urls": "http://127.0.0.1:2381", "listen-client-http-urls": "https://127.0.0.1:2382",
		"client-transport-security": trust("etcd/server-client", "etcd/server-ca"), "peer-transport-security": trust("etcd/peer-server-client", "etcd/peer-ca"),
		"snapshot-count": 10000, "election-timeout": 5000, "heartbeat-interval": 500, "logger": "zap", "log-outputs": []string{"stderr"},
		"socket-options":                     object{"reuse-address": true, "reuse-port": true},
		"experimental-initial-corrupt-check": true, "experimental-watch-progress-notify-interval": 5 * time.Second,
	}
	check(yaml.Unmarshal(must(yaml.Marshal(initial)), &config))
	if client := formatURL(s.address, "2379"); s.resets() {
		config["force-new-cluster"] = true
	} else {
		config["advertise-client-urls"], config["listen-client-urls"] = client, localEtcd+","+client
		config["listen-peer-urls"] = "https://127.0.0.1:2380," + s.peerURL()
	}
	for _, arg := range s.values["etcd-arg"] {
		check(yaml.Unmarshal([]byte(strings.Replace(strings.TrimLeft(arg, "-"), "=", ": ", 1)), &config))
	}
	path := s.etcdDir() + "/config"
	writeFile(path, must(yaml.Marshal(config)), 0o600)
	return path
}

func (s *server) startEtcd(ctx context.Context, initial initialOptions) error {
	file := s.writeEtcdConfig(initial)
	if s.usesPods() {
		s.pods.startEtcdPod(ctx, file, initial)
		s.running.Go(func() { repeat(ctx, s.writeTombstoneIfRemoved) })
		return nil
	}
	config, err := embed.ConfigFromFile(file)
	if err != nil {
		return failStart(err)
	}
	config.ZapLoggerBuilder = embed.NewZapLoggerBuilder(config.GetLogger().WithOptions(zap.Hooks(func(entry zapcore.Entry) error {
		if entry.Message == removedMessage { // K3s's own etcd has a channel for this
			writeFile(s.etcdDir()+"/tombstone", nil, 0o600)
			infof("This node has been removed from the cluster - please restart %s to rejoin the cluster", s.program)
		}
		return nil
	})))
	etcd, err := embed.StartEtcd(config)
	if err != nil {
		return failStart(err)
	}
	s.running.Go(func() {
		select {
		case <-ctx.Done():
			infof("Stopping etcd server...")
			etcd.Server.Stop()
		case <-etcd.Server.StopNotify():
			etcd.Close()
		}
	})
	return nil
}

func failStart(err error) error {
	return fmt.Errorf("starting kubernetes: failed to start cluster: start managed database: %w", err)
}

// testEtcd defragments, clears NOSPACE, and requires a voting member with this server's name and address.
func (s *server) testEtcd(ctx context.Context) error {
	status, err := s.etcd.Status(ctx, localEtcd)
	switch {
	case err != nil:
		return fmt.Errorf("failed to get etcd status: %w", err)
	case status.IsLearner:
		return errors.New("this server has not yet been promoted from learner to voting member")
	case status.Leader == 0:
		return rpctypes.ErrNoLeader
	}
	list, err := s.etcd.MemberList(ctx)
	if err != nil {
		return err
	}
	var found []string
	for _, member := range list.Members {
		found = append(found, member.Name+"="+member.PeerURLs[0])
	}
	if self := s.member + "=" + s.peerURL(); !slices.Contains(found, self) {
		return fmt.Errorf("this server is a not a member of the etcd cluster. Found %v, expect: %s", found, self)
	}
	infof("Defragmenting etcd database")
	if _, err := s.etcd.Defragment(ctx, localEtcd); err != nil {
		return fmt.Errorf("failed to defragment etcd database: %w", err)
	}
	_, err = s.etcd.AlarmDisarm(ctx, &clientv3.AlarmMember{MemberID: status.Header.MemberId, Alarm: etcdserverpb.AlarmType_NOSPACE})
	return err
}

// reset makes this server the only member, with its own data or a snapshot's, and ends.
func (s *server) reset(ctx context.Context) error {
	if path := s.get("cluster-reset-restore-path"); path != "" {
		if err := s.restore(path); err != nil {
			return failStart(err)
		}
	} else if exists(s.resetFlag()) {
		return failStart(fmt.Errorf("Managed etcd cluster membership was previously reset, please remove the cluster-reset flag and start %s normally. "+ //nolint:staticcheck // the vendor's words
			"If you need to perform another cluster reset, you must first manually delete the file at %s", s.program, s.resetFlag()))
	}
	s.setMemberName(true)
	writeFile(s.resetFlag(), nil, 0o600)
	if err := s.startNewCluster(ctx); err != nil {
		return err
	}
	s.writeToken()
	err := retry(ctx, "Failed to test etcd connection", func(ctx context.Context) error {
		list, err := s.etcd.MemberList(ctx)
		if err == nil && len(list.Members) == 1 && list.Members[0].PeerURLs[0] != s.peerURL() {
			_, err = s.etcd.MemberUpdate(ctx, list.Members[0].ID, []string{s.peerURL()})
		}
		if err != nil {
			return err
		}
		return s.testEtcd(ctx)
	})
	if err != nil {
		return err
	}
	must(s.etcd.Put(ctx, s.program+"/apiaddresses", ""))
	if stored := must(s.etcd.Get(ctx, "/bootstrap", clientv3.WithPrefix())); stored.Count > 0 {
		if err := s.reconcileWithKeys(stored.Kvs); err != nil {
			fatalf("%v", err) // the old data is already renamed, and RKE2's etcd stays up
		}
	}
	s.generateCredentials()
	if s.usesPods() {
		s.pods.stopAfterReset(ctx)
	}
	return requestShutdown(errors.New("Managed etcd cluster membership has been reset, restart without --cluster-reset flag now. " + //nolint:staticcheck // the vendor's words
		"Backup and delete ${datadir}/server/db on each peer etcd server and rejoin the nodes"))
}

func (s *server) restore(path string) error {
	if s.isOn("etcd-s3") {
		infof("Retrieving etcd snapshot %s from S3", path)
		return errors.New("failed to initialize S3 client: the stand-in has no S3")
	}
	check(os.Chdir(s.path("server"))) // as setupDataDirAndChdir has done by now
	if info, err := os.Stat(path); err != nil {
		return fmt.Errorf("etcd: snapshot path does not exist: %s", path)
	} else if info.IsDir() {
		return fmt.Errorf("etcd: snapshot path must be a file, not a directory: %s", path)
	}
	if strings.HasSuffix(path, ".zip") {
		var err error
		if path, err = unzipSnapshot(path); err != nil {
			return err
		}
	}
	old := fmt.Sprintf("%s-old-%d", s.etcdDir(), time.Now().Unix())
	check(os.Rename(s.etcdDir(), old))
	infof("Pre-restore etcd database moved to %s", old)
	return restoreSnapshot(path, s.etcdDir(), s.member, s.peerURL())
}

// writeTombstoneIfRemoved does what RKE2's own build of etcd does.
func (s *server) writeTombstoneIfRemoved(context.Context) error {
	logs, err := filepath.Glob("/var/log/pods/kube-system_etcd-*/etcd/*.log")
	for _, file := range logs {
		if log := readText(file); strings.Contains(log, removedMessage) && strings.Contains(log, `"name":"`+s.member+`"`) && s.hasData() {
			return os.WriteFile(s.etcdDir()+"/tombstone", nil, 0o600)
		}
	}
	return err
}
