package nodeops

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
)

// VendorStep is a step of a vendor's etcd recovery procedure. A step without commands is a heading or a closing note.
type VendorStep struct {
	On       msg.Msg // where to run it, its purpose and its preconditions
	Commands []string
}

// VendorsWay returns the vendor's procedure for restoring a snapshot on a platform that novatui does not repair, based
// on the vendor's documentation and source. Words in capitals are placeholders.
//
// Users type these lines verbatim, at night, sometimes twice or on the wrong node. So data is renamed where the vendor
// deletes it, whatever a vendor's tool deletes or changes is copied first, and && guards every command that must not
// follow a failed one. vendor_test.go runs them all.
func (p Platform) VendorsWay() []VendorStep {
	if way := p.Traits().vendorSteps; way != nil {
		return way()
	}
	return nil
}

// lastResort returns the warning that opens every procedure that replaces all data.
func lastResort() VendorStep { return VendorStep{msg.M("vendor.on.last-resort"), []string{}} }

func k3sSteps() []VendorStep {
	return rancherSteps("k3s", "k3s", "6443", VendorStep{msg.M("vendor.on.all"), []string{"systemctl stop k3s"}})
}

// rke2Steps also kills the pods, because RKE2's etcd is a static pod that outlives the service (rancher/rke2#963).
func rke2Steps() []VendorStep {
	return rancherSteps("rke2", "rke2-server", "9345", VendorStep{
		msg.M("vendor.on.all-ends-pods"), []string{"systemctl stop rke2-server", "rke2-killall.sh"},
	})
}

func openShiftSteps() []VendorStep {
	return slices.Concat([]VendorStep{lastResort()}, openShiftFrom418(), openShiftUntil417())
}

// rancherSteps follows "Backup and Restore" in the documentation of K3s and RKE2, which share their code.
//
//   - The documentation deletes server/db on the other servers. That holds their snapshots (rancher/rke2-docs#321), so
//     only db/etcd is moved.
//   - A server without data bootstraps a new cluster unless its config points to another server (k3s-io/k3s,
//     pkg/cluster/bootstrap.go; k3s-io/k3s#13623). The first server of a cluster usually has no such line, and the
//     server that is reset must have none (k3s-io/k3s#8488).
//   - A reset without a snapshot modifies the data in place. If it fails midway, it leaves a directory without data;
//     reset-flag is written only after that point (k3s-io/k3s, pkg/etcd/etcd.go, Reset).
//   - With --data-dir all these paths differ. cd then fails and nothing is started, because two servers with their old
//     data could form a quorum.
func rancherSteps(program, unit, port string, stop VendorStep) []VendorStep {
	db, config := "/var/lib/rancher/"+program+"/server/db", "/etc/rancher/"+program+"/config.yaml"
	return []VendorStep{
		lastResort(),
		{msg.M("vendor.on.newest"), []string{"curl -s http://127.0.0.1:2381/metrics | grep '^etcd.*current_revision'"}},
		stop,
		{msg.M("vendor.on.no-server"), []string{`sed -i 's/^"*server"*:/#&/' ` + config}},
		{msg.M("vendor.on.snapshot"), []string{program + " server --cluster-reset --cluster-reset-restore-path=SNAPSHOT"}},
		{msg.M("vendor.on.no-snapshot"), []string{
			"cd " + db + " && cp -a etcd etcd.$(date +%s) &&\n  " + program + " server --cluster-reset",
		}},
		{msg.M("vendor.on.reset"), []string{"ls " + db + "/reset-flag && systemctl start " + unit}},
		{msg.M("vendor.on.lead", "token", "/var/lib/rancher/"+program+"/server/token"), []string{
			`sed -i 's/^"*server"*:/#&/; s/^"*token"*:/#&/' ` + config,
			`(umask 077; printf '\nserver: https://ADDRESS:` + port + `\ntoken: TOKEN\n' \` + "\n  >> " + config + ")",
		}},
		{msg.M("vendor.on.others"), []string{
			"! systemctl is-active " + unit + " && cd " + db + " &&\n  mv etcd etcd.$(date +%s)",
			"cd " + db + " && [ ! -e etcd/member ] &&\n  grep ^server: " + config + " &&\n  systemctl start " + unit,
		}},
	}
}

// k0sSteps follows docs/backup.md of k0sproject/k0s.
//
//   - etcd is restored with the address in the backup's config, and fails to start at any other (k0sproject/k0s#7876).
//   - k0s restore refuses existing etcd data, and overwrites certificates.
//   - A controller without data joins only with a token and, up to 1.31.3, only if it has no certificates either.
//     Otherwise it bootstraps a new cluster (needToJoin in cmd/controller/controller.go).
func k0sSteps() []VendorStep {
	return []VendorStep{
		lastResort(),
		{msg.M("vendor.on.controllers"), []string{"k0s stop"}},
		{msg.M("vendor.on.k0s-where"), []string{"tar -xzOf k0s_backup_TIME.tar.gz k0s.yaml | grep peerAddress"}},
		{msg.M("vendor.on.k0s-aside"), []string{
			"! systemctl is-active k0scontroller &&\n" +
				"  for d in etcd pki; do mv /var/lib/k0s/$d /var/lib/k0s/$d.$(date +%s); done",
		}},
		{msg.M("vendor.on.k0s-restore"), []string{
			"k0s restore k0s_backup_TIME.tar.gz &&\n" +
				"  { k0s install controller --config k0s_TIME.yaml; k0s start; }",
		}},
		{msg.M("vendor.on.k0s-token"), []string{"k0s token create --role=controller > TOKEN"}},
		{msg.M("vendor.on.join"), []string{
			"[ -s TOKEN ] && [ ! -e /var/lib/k0s/etcd/member ] &&\n" +
				"  [ ! -e /var/lib/k0s/pki ] &&\n" +
				"  k0s install controller --force --token-file TOKEN && k0s start",
		}},
	}
}

// talosSteps follows the vendor's document "Disaster Recovery". Talos has no shell in which to rename the data, so it
// is copied off the node before the partition is wiped.
func talosSteps() []VendorStep {
	return []VendorStep{
		lastResort(),
		{msg.M("vendor.on.talos-save"), []string{
			"talosctl -n NODE etcd snapshot NODE.snapshot", "talosctl -n NODE cp /var/lib/etcd NODE.etcd",
		}},
		{msg.M("vendor.on.talos-wipe"), []string{
			"talosctl -n NODE,NODE,NODE reset --graceful=false --reboot \\\n  --system-labels-to-wipe=EPHEMERAL",
		}},
		{msg.M("vendor.on.talos-ready"), []string{"talosctl -n NODE,NODE,NODE service etcd"}},
		{msg.M("vendor.on.talos-one"), []string{"talosctl -n NODE bootstrap --recover-from=FILE"}},
	}
}

// kubespraySteps follows docs/operations/recover-control-plane.md of kubernetes-sigs/kubespray. The playbook's etcd
// tasks are in roles/recover_control_plane/etcd/tasks:
//
//   - It deletes the data of every node in broken_etcd. Without quorum it also deletes the data of the first node in
//     etcd before it restores a snapshot there.
//   - It restores with etcdctl, which lost that command in etcd 3.6. etcdutl takes the same options, and kubespray
//     installs both. kubespray 2.31 is the first release with 3.6.
//   - It reads etcd_snapshot on the host that runs Ansible.
func kubespraySteps() []VendorStep {
	return []VendorStep{
		{msg.M("vendor.on.kubespray-copy"), []string{"cp -a /var/lib/etcd /var/lib/etcd.$(date +%s)"}},
		{msg.M("vendor.on.kubespray-newest"), []string{
			"etcdctl.sh endpoint status -w table", "etcdctl.sh snapshot save /root/etcd.db",
		}},
		{msg.M("vendor.on.kubespray-36"), []string{
			"sed -i 's/etcdctl snapshot restore/etcdutl snapshot restore/' \\\n" +
				"  roles/recover_control_plane/etcd/tasks/recover_lost_quorum.yml",
		}},
		{msg.M("vendor.on.kubespray"), []string{
			"ansible-playbook -i INVENTORY recover-control-plane.yml \\\n" +
				"  --limit etcd,kube_control_plane -e etcd_retries=10 -e etcd_snapshot=PATH",
		}},
		{msg.M("vendor.on.kubespray-after"), []string{}},
	}
}
