# Every cause that a diagnosis may name, roots before what follows from them:
# where two are equally sure, the earlier one is named first. The texts are in
# locales/*/diagnosis.yaml under diagnosis.CAUSE.
#
#   data          broken, lost or foreign data of this member: what alone
#                 justifies setting them aside
#   outside       not in the data: a rejoin or restore would not help
#   spares_data   a member that is down for this alone still has whole data
#   rejoin_fixes  a rejoin writes anew what is wrong
#   explains      causes that are often only a consequence of this one. It is the one
#                 declaration of chains, for diagnose and explain
#   symptom       says what fails, not why. A cause that explains a symptom also
#                 explains the symptoms that follow from that one
#   remedy        what explain answers for it; data: quorum decides
#   do, do_not    texts diagnosis.do.NAME and diagnosis.dont.NAME
#   variants      their own do and do_not, where the cause's would be wrong

# K3s, RKE2 and k0s. From k3s-io/k3s pkg/etcd/etcd.go (Test, join, Register, Start) and pkg/cluster/managed.go, and from
# k0sproject/k0s pkg/component/controller/etcd.go; the units of RKE2 and k0s have KillMode=process.
- id: distro-second-cluster
  remedy: data
  data: true
  explains: [cluster-id-mismatch, removed-member, network-partition, peer-down, unknown]
  do: [stop-foreign, set-join-option, rejoin]
  do_not: [let-it-serve]
- id: distro-tombstone
  remedy: data
  data: true
  explains: [removed-member, unknown, quorum-lost, etcd-down]
  do: [rejoin]
  do_not: [delete-db]
  variants:
    no-join: { do: [set-join-option, rejoin], do_not: [delete-db] }
- id: distro-duplicate-name
  remedy: data
  data: true
  explains: [already-bootstrapped, raft-lost-log, unknown, quorum-lost, etcd-down]
  do: [check-mount, rejoin]
  do_not: [restart-again]
- id: distro-no-join
  remedy: fix-cause-then-restart
  outside: true
  rejoin_fixes: true
  do: [set-join-option]
  do_not: [start-unjoined]
- id: distro-address-changed
  remedy: fix-cause-then-restart
  outside: true
  spares_data: true
  rejoin_fixes: true
  explains: [listen-addr-absent, cert-bad, network-partition, peer-down, unknown, quorum-lost, etcd-down]
  do: [readdress]
  do_not: [delete-db]
- id: distro-reset-flag
  remedy: restart
  spares_data: true
  explains: [stopped-by-supervisor, unknown, quorum-lost, etcd-down]
  do: [finish-reset]
  do_not: [reset-again]
  variants:
    configured: { do: [unset-reset, then-restart], do_not: [reset-again] }
    running: { do: [restart], do_not: [reset-again] }
- id: distro-token-mismatch
  remedy: fix-cause-then-restart
  outside: true
  spares_data: true
  explains: [stopped-by-supervisor, unknown, quorum-lost, etcd-down]
  do: [set-token, then-restart]
  do_not: [rejoin-now]

- id: data-dir-not-mounted
  remedy: fix-cause-then-restart
  outside: true
  explains: [already-bootstrapped, raft-lost-log, cluster-id-mismatch, unknown, data-empty, unauthorized]
- id: disk-error
  remedy: fix-cause-then-restart
  outside: true
  explains: [bus-error, db-corrupt, wal-corrupt, snap-missing, permission, slow-disk, unknown, quorum-lost, etcd-down]
  do: [repair-disk]
  do_not: [replace-on-bad-disk]
- id: disk-full
  remedy: fix-cause-then-restart
  outside: true
  explains: [db-corrupt, wal-corrupt, snap-missing, slow-disk, unknown, quorum-lost, etcd-down]
  do: [free-space, then-restart]
  do_not: [delete-in-data-dir, rejoin-now]
- id: permission
  remedy: fix-cause-then-restart
  outside: true
  spares_data: true
  explains: [db-corrupt, wal-corrupt, snap-missing, unknown, quorum-lost, etcd-down]
  do: [fix-owner, then-restart]
  do_not: [rejoin-now]
- id: oom-killed
  remedy: fix-cause-then-restart
  outside: true
  spares_data: true
  explains: [unknown, quorum-lost, etcd-down]
  do: [give-memory, then-restart]
  do_not: [rejoin-now]
- id: host-crash
  remedy: restart
  spares_data: false
  explains: [unknown, quorum-lost, etcd-down]
  do: [restart]
  do_not: [rejoin-before-restart]
- id: clock-skew
  remedy: fix-cause-then-restart
  outside: true
  spares_data: true
  explains: [cert-expired, kube-cert-expired, kubelet-cert-expired, etcd-down, unauthorized]
  do: [fix-clock]
  do_not: [new-certs-before-clock]
- id: cert-expired
  remedy: fix-cause-then-restart
  outside: true
  spares_data: true
  explains: [cert-bad, network-partition, peer-down, unknown, quorum-lost, etcd-down]
  do: [renew-certs, then-restart]
  do_not: [rejoin-now]
  variants:
    client: { do: [renew-certs], do_not: [] }
    kube: { do: [renew-certs], do_not: [] }
- id: cert-bad
  remedy: fix-cause-then-restart
  outside: true
  spares_data: true
  explains: [network-partition, peer-down, unknown, quorum-lost, etcd-down]
  do: [fix-certs, then-restart]
  do_not: [rejoin-now]
  variants:
    copied: { do: [issue-own-certs], do_not: [renew-same-names, rejoin-now] }
    names: { do: [add-cert-name], do_not: [renew-same-names, rejoin-now] }
    scheme: { do: [match-scheme], do_not: [rejoin-now] }
    serial: { do: [new-serial, then-restart], do_not: [rejoin-now] }
- id: port-in-use
  remedy: fix-cause-then-restart
  outside: true
  spares_data: true
  explains: [unknown, quorum-lost, etcd-down]
  do: [free-port, then-restart]
  do_not: [kill-blindly, rejoin-now]
- id: listen-addr-absent
  remedy: fix-cause-then-restart
  outside: true
  spares_data: true
  explains: [unknown, quorum-lost, etcd-down]
  do: [fix-address, then-restart]
  do_not: [rejoin-now]
  variants:
    moved: { do: [readdress], do_not: [old-address-elsewhere, rejoin-now] }
- id: dns
  remedy: fix-cause-then-restart
  outside: true
  spares_data: true
  explains: [network-partition, peer-down, unknown, quorum-lost, etcd-down]
  do: [fix-dns, then-restart]
  do_not: [rejoin-now]
- id: bad-config
  remedy: fix-cause-then-restart
  outside: true
  spares_data: true
  explains: [unknown, quorum-lost, etcd-down]
  do: [fix-config, then-restart]
  do_not: [rejoin-now]
  variants:
    no-manifest: { do: [find-manifest], do_not: [rejoin-now] }
    no-directory: { do: [join-files], do_not: [rejoin-now] }
    exchanged: { do: [exchange-back], do_not: [rejoin-now] }
    peer-url: { do: [write-peer-url], do_not: [remove-listed] }
    peer-url-old: { do: [update-peer-url], do_not: [remove-listed] }
    client-url: { do: [fix-client-url], do_not: [rejoin-now] }
    unapplied: { do: [undo-or-apply-edit], do_not: [rejoin-now] }
    moved: { do: [match-peer-url], do_not: [rejoin-now] }
    proxy: { do: [exempt-from-proxy, then-restart], do_not: [rejoin-now] }
- id: lock-held
  remedy: fix-cause-then-restart
  outside: true
  spares_data: true
  explains: [unknown, quorum-lost, etcd-down]
  do: [end-lock-holder, then-restart]
  do_not: [rejoin-now]
- id: fd-limit
  remedy: fix-cause-then-restart
  outside: true
  spares_data: true
  explains: [unknown, quorum-lost, etcd-down]
  do: [raise-fd-limit, then-restart]
  do_not: [rejoin-now]
- id: version-mismatch
  remedy: fix-cause-then-restart
  outside: true
  spares_data: true
  explains: [wal-corrupt, db-corrupt, snap-missing, unknown, quorum-lost, etcd-down]
  do: [fix-version, then-restart]
  do_not: [rejoin-now]
  variants:
    v2-data: { do: [migrate-v2], do_not: [rejoin-now] }
    v2-wal: { do: [snapshot-v2-wal], do_not: [rejoin-now] }
    skipped: { do: [upgrade-stepwise], do_not: [rejoin-now] }
    downgraded: { do: [upgrade-back], do_not: [rejoin-now] }
- id: known-bug
  remedy: fix-cause-then-restart
  outside: true
  spares_data: true
  explains: [unknown, wal-corrupt, quorum-lost, etcd-down]
  do: [upgrade, then-restart]
  do_not: [rejoin-now]
  variants:
    torn-log: { do: [upgrade, then-restart], do_not: [rejoin-now, delete-wal] }
    membership: { do: [back-to-mend, forward-again], do_not: [newer-in-vain, rejoin-now] }
    removed-members: { do: [mend-first], do_not: [] }
    crash: { do: [look-for-release, then-restart], do_not: [rejoin-now] }
    data-part: { do: [upgrade, compare-hashes], do_not: [] }
    auth-cache: { do: [upgrade, compare-hashes], do_not: [] }
    watch-leak: { do: [upgrade], do_not: [] }
    leases: { do: [upgrade], do_not: [] }
    promoted: { do: [go-on-joining], do_not: [add-another] }
- id: nospace-alarm
  remedy: fix-cause-then-restart
  outside: true
  spares_data: true
  explains: [probe-failed, lease-lost]
  do: [compact-defrag-disarm]
  do_not: [disarm-first, rejoin-now]
- id: new-machine
  remedy: data
  data: true
  explains: [unknown, quorum-lost, etcd-down]
  do: [check-mount, join]
  do_not: [rejoin-new-machine]
  variants:
    no-quorum: { do: [check-mount, data-of-others-first, join], do_not: [rejoin-new-machine] }
    unit: { do: [check-mount, join], do_not: [] }
    unit-no-quorum: { do: [check-mount, data-of-others-first, join], do_not: [] }
    spare: { do: [join], do_not: [] }
    prepared: { do: [join], do_not: [] }
- id: removed-member
  remedy: data
  data: true
  explains: [raft-lost-log, initial-cluster-mismatch, cluster-id-mismatch, unknown, quorum-lost, etcd-down]
  do: [rejoin]
  do_not: [restart-again]
- id: cluster-id-mismatch
  remedy: data
  data: true
  explains: [initial-cluster-mismatch, network-partition, peer-down, unknown, quorum-lost, etcd-down]
  do: [stop-foreign, rejoin]
  do_not: [let-it-serve]
  variants:
    leaders: { do: [], do_not: [destroy-on-suspicion] }
    separate: { do: [fix-cluster-file], do_not: [rejoin-stranger] }
    empty: { do: [salvage-there], do_not: [start-there] }
    histories: { do: [compare-histories], do_not: [start-there] }
    younger: { do: [compare-snapshot], do_not: [delete-snapshots] }
    replaced: { do: [api-off], do_not: [rejoin-to-empty] }
    replaced-lost: { do: [find-backup], do_not: [rejoin-to-empty] }
- id: data-parted
  remedy: data
  data: true
  explains: [data-inconsistent, raft-lost-log, unknown]
  do: [choose-history]
  do_not: [wipe-newer]
# A failed read and a truncated file both end in SIGBUS, so it stands on either side of db-corrupt.
- id: bus-error
  remedy: unsafe-to-act
  symptom: true
  explains: [db-corrupt, unknown, etcd-down]
  do: [check-kernel-log]
  do_not: [destroy-on-suspicion]
- id: db-corrupt
  remedy: data
  data: true
  explains: [bus-error, unknown, quorum-lost, etcd-down]
  do: [rejoin]
  do_not: [restart-again, copy-data-dir]
  variants:
    unread: { do: [read-reason], do_not: [destroy-on-suspicion] }
- id: snap-missing
  remedy: data
  data: true
  explains: [unknown, quorum-lost, etcd-down]
  do: [rejoin, own-database]
  do_not: [restart-again, copy-data-dir]
- id: already-bootstrapped
  remedy: data
  data: true
  explains: [raft-lost-log, wal-corrupt, db-corrupt, snap-missing, initial-cluster-mismatch, network-partition, peer-down, bad-config, unknown, quorum-lost, etcd-down]
  do: [check-mount, rejoin]
  do_not: [state-existing-only, restart-again]
- id: wal-corrupt
  remedy: data
  data: true
  explains: [raft-lost-log, unknown, quorum-lost, etcd-down]
  do: [rejoin, own-database]
  do_not: [delete-wal, restart-again]
  variants:
    gone: { do: [rejoin], do_not: [delete-wal, restart-again] }
    record-size: { do: [try-newer], do_not: [delete-wal, destroy-on-suspicion] }
- id: wal-behind-db
  remedy: data
  data: true
  explains: [network-partition, peer-down, slow-disk, unknown, etcd-down]
  do_not: [delete-wal, restart-again]
- id: raft-lost-log
  remedy: data
  data: true
  explains: [wal-corrupt, initial-cluster-mismatch, network-partition, peer-down, unknown, quorum-lost, etcd-down]
  do: [check-mount, rejoin]
  do_not: [restart-again, copy-data-dir]
  variants:
    emptied: { do: [check-mount, rejoin], do_not: [start-it] }
- id: data-inconsistent
  remedy: data
  data: true
  explains: [unknown, etcd-down]
  do: [snapshot-majority, rejoin]
  do_not: [restart-again, trust-odd-member]
- id: initial-cluster-mismatch
  remedy: fix-cause-then-restart
  outside: true
  spares_data: true
  rejoin_fixes: true
  explains: [unknown, quorum-lost, peer-down, etcd-down]
  do: [fix-initial-cluster, then-restart]
  do_not: [rejoin-now]
  variants:
    replaced: { do: [], do_not: [] }
    loopback: { do: [move-off-loopback], do_not: [rejoin-now] }
- id: slow-disk
  remedy: fix-cause-then-restart
  outside: true
  spares_data: true
  explains: [network-partition, peer-down, etcd-timeout, probe-failed]
  do: [faster-disk]
  do_not: [rejoin-now]
  variants:
    requests: { do: [measure-load, faster-disk], do_not: [rejoin-now] }
    timeouts: { do: [check-leader, measure-load], do_not: [destroy-on-suspicion] }
- id: network-partition
  remedy: fix-cause-then-restart
  outside: true
  spares_data: true
  explains: [peer-down, slow-disk, unknown, quorum-lost, etcd-down]
  do: [fix-network]
  do_not: [rejoin-now]
  variants:
    drops: { do: [check-peers], do_not: [destroy-on-suspicion] }
    join: { do: [check-join-peers], do_not: [destroy-on-suspicion] }
- id: peer-down
  remedy: fix-cause-then-restart
  outside: true
  spares_data: true
  explains: [slow-disk, unknown, quorum-lost, etcd-down]
  do: [check-peer]
  do_not: [rejoin-now]
- id: learner-behind
  remedy: wait
  explains: [control-plane-not-up]
  do: [wait-or-promote]
  do_not: [add-another]
  variants:
    stuck: { do: [check-learner], do_not: [add-another] }
- id: no-quorum-safe-guard
  remedy: fix-cause-then-restart
  spares_data: true
  do: [repair-others-first]
  do_not: [force]
- id: stopped-by-supervisor
  remedy: fix-cause-then-restart
  spares_data: true
  rejoin_fixes: true
  explains: [unknown, quorum-lost, etcd-down]
  do: [restart]
  do_not: [rejoin-now]
  variants:
    signal: { do: [find-sender], do_not: [rejoin-now] }
    timeout: { do: [start-together], do_not: [destroy-on-suspicion] }
    held: { do: [resume-run], do_not: [unmask-by-hand] }
    aside: { do: [resume-run], do_not: [unmask-by-hand] }
    manifest: { do: [put-manifest-back], do_not: [rejoin-now] }
    kubelet: { do: [start-kubelet], do_not: [rejoin-now] }
# RKE2 and k0s. It comes late because its member still serves, and so explains no outage.
- id: distro-etcd-orphaned
  remedy: restart
  spares_data: true
  explains: [unknown]
  do: [restart]
  do_not: [assume-stopped]
- id: snapshot-file-bad
  remedy: fix-cause-then-restart
  outside: true
  do: [other-snapshot]
  do_not: [skip-hash-check]
- id: data-dir-exists
  remedy: fix-cause-then-restart
  outside: true
  do: [fresh-dir]
  do_not: [delete-in-data-dir]
- id: unknown
  remedy: unsafe-to-act
  explains: [etcd-down]
  do: [look-at-log]
  do_not: [destroy-on-suspicion]
  variants:
    exits: { do: [read-exit], do_not: [destroy-on-suspicion] }
    unqueried: { do: [check-own-query], do_not: [destroy-on-suspicion] }
    killed: { do: [look-for-oom, find-killer], do_not: [destroy-on-suspicion] }
- id: quorum-lost
  remedy: unsafe-to-act
  explains: [network-partition, peer-down, slow-disk, no-quorum-safe-guard, unknown, etcd-down]
  do: [snapshot-survivors, bring-back-majority]
  do_not: [restart-survivor, force]
  variants:
    client: { do: [check-client], do_not: [destroy-on-suspicion] }
    no-leader: { do: [check-peers, snapshot-survivors, bring-back-majority], do_not: [restart-survivor, force] }
    two: { do: [start-second, force-one], do_not: [remove-without-quorum] }
    added: { do: [start-second, force-one], do_not: [remove-without-quorum] }
- id: healthy
  remedy: none

# The programs around etcd, lowest layer first. These have no remedy and no texts here: see rules/kubernetes, and
# etcdops/controlplane/planecheck.
- { id: runtime-down, explains: [kubelet-down, etcd-down] }
- { id: swap-on, explains: [kubelet-down, etcd-down] }
- { id: cgroup-driver-mismatch, explains: [kubelet-down, etcd-down] }
- { id: kubelet-cert-expired, explains: [kubelet-down, etcd-down, unauthorized] }
- { id: kubelet-down, explains: [etcd-down] }
- { id: manifest-invalid, explains: [etcd-down] }
- { id: manifest-missing, explains: [etcd-down] }
- { id: manifest-duplicate, explains: [etcd-down] }
- { id: image-missing, explains: [etcd-down] }
- { id: file-missing, explains: [etcd-down] }
- { id: unknown-flag, explains: [kubelet-down, apiserver-down] }
- { id: join-server-down, explains: [etcd-down] }
- { id: no-embedded-etcd, explains: [etcd-down] }
- { id: stale-member, explains: [etcd-down] }
- { id: auth-denied, explains: [apiserver-down] }
- { id: kube-cert-expired, explains: [apiserver-down, unauthorized] }
- { id: ca-mismatch, explains: [apiserver-down, unauthorized] }
- { id: service-account-key-changed, explains: [unauthorized] }
- { id: encryption-key-missing, explains: [apiserver-down] }
- { id: apiserver-etcd-endpoint, explains: [etcd-timeout, apiserver-down] }
- { id: load-balancer-down, explains: [node-not-ready, control-plane-not-up] }
- { id: data-empty, explains: [unauthorized] }
- { id: member-unstarted, explains: [etcd-timeout, control-plane-not-up] }
- { id: probe-failed, symptom: true, explains: [stopped-by-supervisor, pod-crash-loop, apiserver-down] }
- { id: pod-crash-loop, symptom: true, explains: [etcd-down] }
- { id: etcd-down, symptom: true, explains: [probe-failed, pod-crash-loop, etcd-timeout] }
- { id: etcd-timeout, symptom: true, explains: [apiserver-down] }
- { id: apiserver-down, symptom: true, explains: [lease-lost, node-not-ready, control-plane-not-up] }
- { id: lease-lost, symptom: true, explains: [controller-manager-down, scheduler-down] }
- { id: controller-manager-down, symptom: true }
- { id: scheduler-down, symptom: true }
- { id: control-plane-not-up, symptom: true }
- { id: node-not-ready, symptom: true }
- { id: unauthorized, symptom: true }
