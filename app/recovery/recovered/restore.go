package recovered

import (
	"bytes"
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/novatui/novatui/app/recovery/rollforward"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
)

// Restore is the command that restores the new snapshot, with what to do before and after it.
type Restore struct {
	// Platform is empty unless the data shows one with a command of its own.
	Platform nodeops.Platform `json:"platform,omitempty"`
	Before   string           `json:"before"`
	Command  string           `json:"command"`
	After    string           `json:"after"`
}

// findPlatform goes by the Node objects: by their kubelets' version, their OS image, or the prefix of their keys.
func findPlatform(ctx context.Context, dir string, made rollforward.Recovered) nodeops.Platform {
	for _, p := range []nodeops.Platform{nodeops.PlatformK3s, nodeops.PlatformRKE2} {
		if strings.Contains(made.Content.Distro.Release, "+"+string(p)) {
			return p
		}
	}
	if k := made.Content.Kubernetes; !k.Known() || k.Kubeadm {
		return ""
	}
	const openShiftNodes = "/kubernetes.io/minions/"
	nodes, _ := etcddb.Values(ctx, dir, made.Path, []string{"/registry/minions/", openShiftNodes}) // After an error, etcdutl's command is still right.
	for key, node := range nodes {
		switch {
		case strings.HasPrefix(key, openShiftNodes):
			return nodeops.PlatformOpenShift
		case bytes.Contains(node, []byte("Talos (v")):
			return nodeops.PlatformTalos
		}
	}
	return ""
}

// findVersion returns etcd's cluster version, or "". A replay skips the entry that sets it, so a member's is newer.
func findVersion(files *rollforward.Files, made rollforward.Recovered) string {
	version := made.Content.ClusterVersion
	for _, in := range files.Inputs {
		if in.Kind == rollforward.InputMember && in.Database.ClusterVersion != "" && (version == "" || isEtcd34(version)) {
			version = in.Database.ClusterVersion
		}
	}
	return version
}

func isEtcd34(version string) bool { return strings.HasPrefix(version, "3.4.") }

func buildRestore(pr *msg.Printer, platform nodeops.Platform, version string, made rollforward.Recovered) Restore {
	r := Restore{Platform: platform, After: pr.T("recover.restore.vendor")}
	switch platform { //nolint:exhaustive // The others have no command for a bare snapshot.
	case nodeops.PlatformK3s, nodeops.PlatformRKE2:
		program := string(platform)
		r.Before = pr.T("recover.restore.rancher", "program", program)
		// The restore renames etcd's directory, and fails without one.
		r.Command = "mkdir -p -m 700 /var/lib/rancher/" + program + "/server/db/etcd && " + program +
			` server --cluster-reset --server= --etcd-s3=false --cluster-reset-restore-path="$PWD"/` + remote.Quote(filepath.Base(made.Path))
	case nodeops.PlatformTalos:
		r.Before, r.Command = pr.T("recover.restore.talos"), "talosctl -n NODE bootstrap --recover-from="+remote.Quote(made.Path)
	case nodeops.PlatformOpenShift:
		r.Before = pr.T("recover.restore.openshift")
		r.Command = "sudo -E ETCD_ETCDCTL_RESTORE_ENABLE_BUMP=true /usr/local/bin/cluster-restore.sh /home/core/BACKUP"
	default:
		return buildEtcdRestore(pr, version, made)
	}
	return r
}

// buildEtcdRestore gives the cluster a new token. With its old one it could get its old IDs, and a member that was not
// restored would join with other data, and pass for healthy.
func buildEtcdRestore(pr *msg.Printer, version string, made rollforward.Recovered) Restore {
	tool, k, now := "etcdutl", made.Content.Kubernetes, time.Now()
	if isEtcd34(version) {
		tool = "etcdctl"
	}
	dataDir := strings.TrimSuffix(made.Path, ".db") + ".etcd"
	command := fmt.Sprintf("%s snapshot restore %s --data-dir %s --initial-cluster-token restored-%d", tool, remote.Quote(made.Path), remote.Quote(dataDir), now.UnixMilli())
	bump := k.Known() || k.Orphaned
	if bump {
		command += fmt.Sprintf(" --bump-revision %d --mark-compacted", etcdops.BumpAfter(etcdops.Facts{CollectedAt: now}))
	}
	return Restore{Before: pr.T("recover.restore.etcd", "unknown", version == ""), Command: command, After: pr.T("recover.restore.etcd.after", "bump", bump)}
}
