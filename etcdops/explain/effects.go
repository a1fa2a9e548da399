package explain

import (
	"regexp"
	"slices"
)

// effect is something that advice does and a guard may forbid.
type effect struct {
	texts []string // the IDs of the advice that has it
	// command matches the command lines that have it.
	command *regexp.Regexp
}

func (e effect) isOfText(id string) bool { return slices.Contains(e.texts, id) }

var (
	restartsMember = effect{
		command: regexp.MustCompile(`systemctl restart (etcd|k3s|rke2-server|k0scontroller)\b`),
		texts:   []string{"diagnosis.do.restart", "diagnosis.do.fix-client-url", "diagnosis.do.then-restart"},
	}
	// restartsUnit restarts the platform's unit, which runs etcd only on K3s, RKE2 and k0s.
	restartsUnit = effect{
		command: restartsMember.command,
		texts: []string{
			"explain.rancher.restart", "explain.rancher.renew", "explain.rancher.defrag",
			"explain.kube.apiserver-down.credentials.do.rancher", "explain.kube.bad-config.differs.do", "explain.kube.bad-config.join-token.do",
			"explain.kube.bad-config.newer-files.do", "explain.kube.cert-bad.apiserver-name.do.rancher", "explain.kube.cert-bad.empty.do",
			"explain.kube.cert-expired.etcd-client.do.rancher", "explain.kube.cgroup-driver-mismatch.do.rancher",
			"explain.kube.encryption-key-missing.do.rancher", "explain.kube.kube-cert-expired.do.rancher",
			"explain.kube.kubelet-cert-expired.do.rancher", "explain.kube.kubelet-down.failed.do", "explain.kube.no-embedded-etcd.do",
			"explain.kube.unauthorized.agent.do", "explain.kube.unknown-flag.do.rancher", "explain.kube.unknown-flag.kubelet.do",
		},
	}
	removesMember = effect{
		command: regexp.MustCompile(`member remove`),
		texts: []string{
			"diagnosis.do.compare-hashes", "diagnosis.do.mend-first", "diagnosis.do.rejoin", "diagnosis.do.remove-old-member", "explain.rancher.rejoin",
			"explain.kube.known-bug.zombies.do", "explain.kube.learner-behind.join.do", "explain.kube.object-corrupt.do",
			"explain.kube.initial-cluster-mismatch.listed.do", "explain.kube.stale-member.count.do", "explain.do.stuck-learner", "explain.do.dead-member",
			"explain.kube.stale-member.do", "explain.kube.bad-config.duplicate-name.do", "explain.do.leftover-member",
		},
	}
	// replacesData includes a reset of the membership.
	replacesData = effect{
		command: regexp.MustCompile(`server --cluster-reset|--force-new-cluster|snapshot restore|mv \S+/db/etcd `),
		texts: []string{
			"diagnosis.do.force-one", "diagnosis.do.own-database", "diagnosis.do.rejoin", "explain.do.restore", "explain.do.restore-own",
			"explain.rancher.rejoin", "explain.rancher.restore",
		},
	}
	needsKubeadm = effect{
		command: regexp.MustCompile(`kubeadm|/etc/kubernetes/(pki|manifests|admin\.conf|kubelet\.conf)`),
		texts: []string{
			"diagnosis.do.api-off", "diagnosis.do.find-manifest", "diagnosis.do.go-on-joining", "diagnosis.do.print-join",
			"diagnosis.do.put-manifest-back", "diagnosis.do.remove-old-member", "explain.no-error.kubeadm",
			"explain.do.assumed-kubeadm", "explain.do.kubeadm-address", "explain.do.kubeadm-certs", "explain.do.kubeadm-renew",
			"explain.kube.apiserver-down.credentials.do", "explain.kube.apiserver-etcd-endpoint.external.do",
			"explain.kube.bad-config.control-plane-join.do", "explain.kube.cert-bad.apiserver-name.do", "explain.kube.kubelet-cert-expired.do",
			"explain.kube.kubelet-down.kubeconfig.do", "explain.kube.stale-member.do", "explain.kube.unknown.kubeadm.do",
			"explain.kube.version-mismatch.kubeadm.do",
		},
	}
	// copiesKubeconfig needs an administrator's kubeconfig on the node.
	copiesKubeconfig = effect{
		command: regexp.MustCompile(`~/\.kube/config`),
		texts: []string{
			"explain.kube.kubeconfig-wrong.ca.do", "explain.kube.kubeconfig-wrong.do", "explain.kube.kubeconfig-wrong.invalid.do", "explain.kube.unauthorized.do",
		},
	}
)

// acquittals are the texts that say that etcd or its data is not the cause.
var acquittals = []string{
	"explain.why.fix-cause-then-restart", "explain.why.steps", "explain.why.release", "diagnosis.dont.rejoin-now", "explain.kube.dont",
}
