# What each piece of advice does. etcdops/diagnosis/fixeffect decides from this whether it may be given.
#
# Under an effect, a key is a message ID with a *, and its value has the words that replace the *. A text may stand under
# several effects. The key command is a regular expression for the shell lines that have the effect.

# Starts or restarts a member.
restarts-etcd:
  command: 'systemctl restart (etcd|k3s|rke2-server|k0scontroller)\b'
  diagnosis.do.*: restart then-restart finish-reset
  distro.do.*: restart then-restart

# Restarts the platform's unit, which runs etcd only on K3s, RKE2 and k0s.
restarts-unit:
  distro.do.*: defrag
  explain.rancher.*: restart renew defrag
  explain.kube.*.do: bad-config.differs bad-config.join-token bad-config.newer-files cert-bad.empty kubelet-down.failed no-embedded-etcd
    unauthorized.agent unknown-flag.kubelet
  explain.kube.*.do.rancher: apiserver-down.credentials cert-bad.apiserver-name cert-expired.etcd-client cgroup-driver-mismatch
    encryption-key-missing kube-cert-expired kubelet-cert-expired unknown-flag

# Expects a restart alone to end the fault.
relies-on-restart:
  explain.rancher.*: renew defrag
  explain.kube.*.do: join-server-down kube-cert-expired.loopback
  explain.kube.*.do.rancher: cert-expired.etcd-client kube-cert-expired
  explain.renew.*: k0s

# Fixes what makes the kubelet start etcd. fix-client-url is the only fix for its cause, and has its own warning about quorum.
lets-etcd-start:
  diagnosis.do.*: put-manifest-back start-kubelet fix-client-url

# Stops a member that may be needed for quorum. Only actions have it.
stops-etcd: {}

# Stops or restarts an API server. No situation forbids that.
stops-apiserver:
  diagnosis.do.*: api-off
  distro.do.*: stop-all

# Removes a member, which needs quorum.
removes-member:
  command: member remove
  diagnosis.do.*: compare-hashes mend-first rejoin remove-old-member
  distro.do.*: rejoin
  explain.do.*: dead-member leftover-member stuck-learner
  explain.rancher.*: rejoin
  explain.kube.*.do: bad-config.duplicate-name initial-cluster-mismatch.listed known-bug.zombies learner-behind.join object-corrupt
    stale-member stale-member.count

# Discards this member's data for that of the others.
replaces-member:
  diagnosis.do.*: rejoin
  distro.do.*: rejoin
  explain.rancher.*: rejoin

# Rebuilds the cluster from one copy, or resets its membership.
replaces-data:
  command: 'server --cluster-reset|--force-new-cluster|snapshot restore|mv \S+/db/etcd '
  diagnosis.do.*: force-one own-database
  explain.do.*: restore restore-own
  explain.rancher.*: restore

# Brings the old members back.
regains-quorum:
  diagnosis.do.*: bring-back-majority

# Replaces certificates by hand.
installs-certs:
  diagnosis.do.*: fix-certs

# Makes sense only with other members.
needs-peers:
  diagnosis.do.*: data-of-others-first join join-files own-database print-join rejoin remove-old-member snapshot-majority
  diagnosis.dont.*: copy-data-dir rejoin-before-restart rejoin-new-machine rejoin-now rejoin-to-empty state-existing-only

# Runs kubeadm, or applies only to an etcd that kubeadm has set up.
needs-kubeadm:
  command: kubeadm
  diagnosis.do.*: find-manifest go-on-joining join-files print-join
  explain.do.*: assumed-kubeadm kubeadm-address kubeadm-certs kubeadm-renew
  explain.no-error.*: kubeadm
  explain.kube.*.do: apiserver-down.credentials apiserver-etcd-endpoint.external bad-config.control-plane-join cert-bad.apiserver-name
    kubelet-cert-expired kubelet-down.kubeconfig stale-member unknown.kubeadm version-mismatch.kubeadm

# Uses kubeadm's paths, which Kubespray has too.
needs-kubeadm-files:
  command: '/etc/kubernetes/(pki|manifests|admin\.conf|kubelet\.conf)'
  diagnosis.do.*: api-off put-manifest-back remove-old-member

# Copies an administrator's kubeconfig from the node.
needs-kubeconfig:
  command: '~/\.kube/config'
  explain.kube.*.do: kubeconfig-wrong kubeconfig-wrong.ca kubeconfig-wrong.invalid unauthorized

# Warnings, which go where the course is what they warn of.
warns-of-start:
  diagnosis.dont.*: restart-again start-it
warns-of-rejoin:
  diagnosis.dont.*: destroy-on-suspicion rejoin-before-restart rejoin-now
warns-of-force:
  diagnosis.dont.*: force

# Says that etcd or its data is not the cause.
clears-data:
  diagnosis.dont.*: rejoin-now
  explain.kube.*: dont
  explain.why.*: fix-cause-then-restart release steps

# Given in every situation. Most of it leaves etcd alone; the rest relies on its cause, or states its own precondition.
unguarded:
  diagnosis.do.*: add-cert-name auth-check-api auth-disable auth-grant back-to-mend check-client check-join-peers check-kernel-log
    check-leader check-learner check-mount check-peer check-peers choose-history compact-defrag-disarm compare-histories compare-snapshot
    end-lock-holder exchange-back exempt-from-proxy faster-disk find-backup find-killer find-sender fix-address fix-clock fix-cluster-file
    fix-config fix-dns fix-initial-cluster fix-network fix-owner fix-version forward-again free-port free-space fresh-dir give-memory
    issue-own-certs look-at-log look-for-oom look-for-release match-peer-url match-scheme measure-load migrate-v2 move-off-loopback new-serial other-snapshot
    raise-fd-limit read-exit read-reason readdress renew-certs repair-disk repair-others-first resume-run salvage-there save-before-mount
    set-join-option set-token snapshot-v2-wal snapshot-survivors start-second start-together stop-foreign try-newer unset-reset update-peer-url upgrade
    check-own-query undo-or-apply-edit upgrade-back upgrade-stepwise wait-or-promote write-peer-url
  diagnosis.dont.*: add-another assume-stopped auth-rebuild delete-db delete-in-data-dir delete-snapshots delete-wal disarm-first
    interrupt-quorum kill-blindly let-it-serve new-certs-before-clock newer-in-vain old-address-elsewhere rejoin-stranger remove-listed
    remove-without-quorum renew-same-names replace-on-bad-disk reset-again restart-survivor skip-hash-check start-there start-unjoined
    trust-odd-member unmask-by-hand wipe-newer
  distro.do.*: address free-space install renew-certs stop upgrade wait
  explain.do.*: add-first assumed-k3s command-failed diagnose endpoints etcd-log etcdctl-defrag etcdctl-flags failed-unit find-diverged find-out killall
    live-objects most-objects own-certificate own-kubeconfig own-tools peer-off peers-gone peers-off pod-names quorum-first restart-failed
    second start-others static-pod talos-defrag tell-apart their-certificate uncut unit-flags version-change who-stops
  explain.rancher.*: config dont-db learner membership own-database quorum version
  explain.kube.*.do.rancher: auth-denied initial-cluster-mismatch.localhost wal-behind-db.unproved
  explain.kube.*.do: apiserver-down apiserver-down.config apiserver-down.crash-loop apiserver-down.loopback apiserver-down.silent
    apiserver-down.unrendered
    apiserver-down.waiting apiserver-etcd-endpoint apiserver-etcd-endpoint.tls auth-denied auth-denied.password auth-denied.token
    bad-config.chart-member bad-config.etcdctl bad-config.fatal bad-config.member-id bad-config.node-password bad-config.peer-port
    bad-config.reset-done bad-config.reset-with-server bad-config.token ca-mismatch cert-bad.etcdctl cert-bad.etcdctl-files
    cert-expired.etcd-client cgroup-driver-mismatch cgroup-driver-mismatch.refused clock-skew.certificate
    cluster-id-mismatch.restarted-alone control-plane-not-up control-plane-not-up.etcd-join control-plane-not-up.health
    control-plane-not-up.upgrade controller-manager-down data-dir-exists.bootstrap data-dir-not-mounted data-dir-not-mounted.default
    data-empty disk-full.node dns.apiserver encryption-key-missing encryption-key-missing.kms etcd-down etcd-down.awaited etcd-down.chart
    etcd-down.join etcd-down.preparing etcd-down.reported etcd-down.some etcd-down.time etcd-down.unreachable etcd-down.waiting etcd-timeout
    etcd-timeout.elections fd-limit.inotify file-missing image-missing initial-cluster-mismatch.address
    initial-cluster-mismatch.address-alone initial-cluster-mismatch.localhost initial-cluster-mismatch.not-listed
    join-server-down.agent join-token-expired known-bug.server kube-cert-expired kube-cert-expired.embedded kubeconfig-wrong.anonymous
    kubelet-cert-expired.csr kubelet-down kubelet-down.config kubelet-down.rke2 kubelet-down.unhealthy lease-lost listen-addr-absent.fatal
    load-balancer-down manifest-duplicate manifest-invalid manifest-invalid.command member-unstarted network-partition.ports
    no-embedded-etcd.join no-embedded-etcd.slow no-embedded-etcd.sql no-quorum-safe-guard.manager node-in-use node-not-ready
    node-not-ready.network peer-down.join permission.etcdctl permission.fatal pod-crash-loop.etcd pod-crash-loop.restarts
    pod-crash-loop.sandbox port-in-use.fatal preflight-failed probe-failed probe-failed.etcd probe-failed.pod proxy-in-the-way
    removed-member.peer removed-member.server request-too-large revision-compacted revision-went-back runtime-down runtime-down.cgroups
    runtime-down.cri runtime-down.database runtime-down.plugin scheduler-down service-account-key-changed snapshot-failed.concurrent snapshot-failed.s3
    snapshot-file-bad.copied snapshot-file-bad.crash snapshot-file-bad.path swap-on unknown-flag unknown-flag.fatal unknown.answered
    unknown.component unknown.etcdctl unknown.kubectl unknown.refused unknown.server version-mismatch.etcdctl-v2 version-mismatch.etcdutl
    version-mismatch.kubelet version-mismatch.mixed version-mismatch.v2-client wal-behind-db.unproved webhook-down
  explain.failure.*.do: address arch assertion auth-setup binary binary-busy bootstrap cgroup closed conntrack cpu data-gone defrag denied
    dependency dial-denied directory discovery disk-full ends etcd exec-denied file-system file-type flag forbidden gateway growth handshake
    hardening image immutable io ip-family join kernel learner lease leave lookup members-differ memory missing module mount-point no-shell
    no-tool node-ip not-grpc not-leader operator other own-url panic peer pem pod-policy port read-only refused restore runtime sandbox
    script selinux server-error set-twice snapshot socket source-port ssh stored-version syntax tasks timeout tls-cipher tls-name tls-none
    tls-own tls-scheme tls-source tls-trust tls-unset tls-usage too-large transfer unauthorized unit unit-file unreachable unscheduled url
    usage user v2-api v2-command validity value variable version volume
  explain.clue.*.do: big-read bridge clusters deleted-data deleted-keys empty exit-crashed exit-denied exit-killed exit-missing full futile gateway
    inodes leaders listener local-peer memory metrics nat no-kubeconfig noexec own-members own-nodes owner peer-port quota revisions
    service sizes skew slow unlisted wildcard
  explain.doubt.*.do: checksum downgrade endpoints lock peer reboot recover sockets validity zombies
  explain.operation.*.do: add join remove restore tool-crash upgrade
  explain.subject.*.do: auth bucket clients config discovery encryption external hash members network node peers pod raft snapshot space
    storage tls version
  explain.config.*.do: k0s openshift rke talos
  explain.failed-start.*.do: join-server-down kube-cert-expired
  explain.next.*: quorum-not-known which-cluster
  explain.renew.*: kops openshift rke talos
  explain.*.do: no-error pasted.snapshot-file-bad
  openshift.do.*: manifest
  quota.do.*: by-hand context delete not-enough or-raise raise stop-writer
  relieve.do.*: aside by-hand deleted images inodes journal log other packages partly pod-logs run run-kept snapshot
