//go:build e2e && linux

package main

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/snapshot"
	etcdutl "go.etcd.io/etcd/etcdutl/v3/snapshot"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
)

const localEtcd = "https://127.0.0.1:2379"

func formatURL(host, port string) string { return "https://" + net.JoinHostPort(host, port) }

func etcdClientConfig(trust *tls.Config, endpoints ...string) clientv3.Config {
	reconnect := backoff.Config{BaseDelay: 200 * time.Millisecond, Multiplier: 1.5, MaxDelay: time.Second}
	return clientv3.Config{
		Endpoints: endpoints, TLS: trust, Logger: zap.NewNop(),
		DialOptions: []grpc.DialOption{grpc.WithConnectParams(grpc.ConnectParams{Backoff: reconnect, MinConnectTimeout: 5 * time.Second})},
	}
}

func saveSnapshot(ctx context.Context, trust *tls.Config, path string) error {
	_, err := snapshot.SaveWithVersion(ctx, zap.NewNop(), etcdClientConfig(trust, localEtcd), path)
	return err //nolint:wrapcheck // the vendors show etcd's words
}

// restoreSnapshot restores as all three vendors do: the checksum is required, and revisions are not raised.
func restoreSnapshot(path, dataDir, name, peerURL string) error {
	return etcdutl.NewV3(zap.NewNop()).Restore(etcdutl.RestoreConfig{ //nolint:wrapcheck // the vendors show etcd's words
		SnapshotPath: path, OutputDataDir: dataDir, Name: name, PeerURLs: []string{peerURL}, InitialCluster: name + "=" + peerURL,
	})
}

var errNotLeader = errors.New("the local member is not the leader")

// requireLeader stands in for the leader election of the vendors' controllers.
func requireLeader(ctx context.Context, etcd *clientv3.Client) error {
	// etcd.Status would open a connection each time.
	status, err := etcdserverpb.NewMaintenanceClient(etcd.ActiveConnection()).Status(ctx, &etcdserverpb.StatusRequest{})
	if err == nil && status.Leader != status.Header.MemberId {
		return errNotLeader
	}
	return err
}

func promoteLearners(ctx context.Context, etcd *clientv3.Client) error {
	if err := requireLeader(ctx, etcd); err != nil {
		return err
	}
	list, err := etcd.MemberList(ctx)
	if err != nil {
		return err
	}
	for _, member := range list.Members {
		if member.IsLearner && member.Name != "" {
			if _, err := etcd.MemberPromote(ctx, member.ID); err != nil {
				return fmt.Errorf("promoting %s: %w", member.Name, err)
			}
			infof("Promoted learner %s", member.Name)
		}
	}
	return nil
}
