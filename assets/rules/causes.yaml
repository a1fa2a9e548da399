# Every cause that a diagnosis may name, roots before what follows from them:
# where two are equally sure, the earlier one is named first. The texts are in
# locales/*/diagnosis.yaml under diagnosis.CAUSE.
#
#   data          broken, lost or foreign data of this member: what alone
#                 justifies setting them aside
#   outside       not in the data: a rejoin or restore would not help
#   spares_data   a member that is down for this alone still has whole data
#   rejoin_fixes  a rejoin writes anew what is wrong
#   explains      causes that are often only a consequence on the same member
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
  explains: [removed-member, unknown]
  do: [rejoin]
  do_not: [delete-db]
  variants:
    no-join: { do: [set-join-option, rejoin], do_not: [delete-db] }
- id: distro-duplicate-name
  remedy: data
  data: true
  explains: [already-bootstrapped, raft-lost-log, unknown]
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
  explains: [listen-addr-absent, cert-bad, network-partition, peer-down, unknown]
  do: [readdress]
  do_not: [delete-db]
- id: distro-reset-flag
  remedy: restart
  spares_data: true
  explains: [stopped-by-supervisor, unknown]
  do: [finish-reset]
  do_not: [reset-again]
  variants:
    configured: { do: [unset-reset, then-restart], do_not: [reset-again] }
    running: { do: [restart], do_not: [reset-again] }
- id: distro-token-mismatch
  remedy: fix-cause-then-restart
  outside: true
  spares_data: true
  explains: [stopped-by-supervisor, unknown]
  do: [set-token, then-restart]
  do_not: [rejoin-now]

- id: data-dir-not-mounted
  remedy: fix-cause-then-restart
  outside: true
  explains: [already-bootstrapped, raft-lost-log, cluster-id-mismatch, unknown]
- id: disk-full
  remedy: fix-cause-then-restart
  outside: true
  explains: [db-corrupt, wal-corrupt, snap-missing, slow-disk, unknown]
  do: [free-space, then-restart]
  do_not: [delete-in-data-dir, rejoin-now]
- id: permission
  remedy: fix-cause-then-restart
  outside: true
  spares_data: true
  explains: [db-corrupt, wal-corrupt, snap-missing, unknown]
  do: [fix-owner, then-restart]
  do_not: [rejoin-now]
- id: oom-killed
  remedy: fix-cause-then-restart
  outside: true
  spares_data: true
  explains: [unknown]
  do: [give-memory, then-restart]
  do_not: [rejoin-now]
- id: host-crash
  remedy: restart
  spares_data: false
  explains: [unknown]
  do: [restart]
  do_not: [rejoin-before-restart]
- id: clock-skew
  remedy: fix-cause-then-restart
  outside: true
  spares_data: true
  explains: [cert-expired]
  do: [fix-clock]
  do_not: [new-certs-before-clock]
- id: cert-expired
  remedy: fix-cause-then-restart
  outside: true
  spares_data: true
  explains: [cert-bad, network-partition, peer-down, unknown]
  do: [renew-certs, then-restart]
  do_not: [rejoin-now]
  variants:
    client: { do: [renew-certs], do_not: [] }
    kube: { do: [renew-certs], do_not: [] }
- id: cert-bad
  remedy: fix-cause-then-restart
  outside: true
  spares_data: true
  explains: [network-partition, peer-down, unknown]
  do: [fix-certs, then-restart]
  do_not: [rejoin-now]
  variants:
    serial: { do: [new-serial, then-restart], do_not: [rejoin-now] }
- id: port-in-use
  remedy: fix-cause-then-restart
  outside: true
  spares_data: true
  explains: [unknown]
  do: [free-port, then-restart]
  do_not: [kill-blindly, rejoin-now]
- id: listen-addr-absent
  remedy: fix-cause-then-restart
  outside: true
  spares_data: true
  explains: [unknown]
  do: [fix-address, then-restart]
  do_not: [rejoin-now]
  variants:
    moved: { do: [readdress], do_not: [old-address-elsewhere, rejoin-now] }
- id: dns
  remedy: fix-cause-then-restart
  outside: true
  spares_data: true
  explains: [network-partition, peer-down, unknown]
  do: [fix-dns, then-restart]
  do_not: [rejoin-now]
- id: bad-config
  remedy: fix-cause-then-restart
  outside: true
  spares_data: true
  explains: [unknown]
  do: [fix-config, then-restart]
  do_not: [rejoin-now]
  variants:
    no-manifest: { do: [find-manifest], do_not: [rejoin-now] }
    exchanged: { do: [exchange-back], do_not: [rejoin-now] }
    peer-url: { do: [write-peer-url], do_not: [remove-listed] }
    peer-url-old: { do: [update-peer-url], do_not: [remove-listed] }
    proxy: { do: [exempt-from-proxy, then-restart], do_not: [rejoin-now] }
- id: lock-held
  remedy: fix-cause-then-restart
  outside: true
  spares_data: true
  explains: [unknown]
  do: [end-lock-holder, then-restart]
  do_not: [rejoin-now]
- id: fd-limit
  remedy: fix-cause-then-restart
  outside: true
  spares_data: true
  explains: [unknown]
  do: [raise-fd-limit, then-restart]
  do_not: [rejoin-now]
- id: version-mismatch
  remedy: fix-cause-then-restart
  outside: true
  spares_data: true
  explains: [unknown]
  do: [fix-version, then-restart]
  do_not: [rejoin-now]
- id: known-bug
  remedy: fix-cause-then-restart
  outside: true
  spares_data: true
  explains: [unknown, wal-corrupt]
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
  do: [compact-defrag-disarm]
  do_not: [disarm-first, rejoin-now]
- id: new-machine
  remedy: data
  data: true
  explains: [unknown]
  do: [check-mount, remove-old-member, print-join, join-kubeadm]
  do_not: [rejoin-new-machine]
  variants:
    no-quorum: { do: [check-mount, data-of-others-first, print-join, join-kubeadm], do_not: [rejoin-new-machine] }
    unit: { do: [check-mount, join], do_not: [] }
    unit-no-quorum: { do: [check-mount, data-of-others-first, join], do_not: [] }
    spare: { do: [join], do_not: [] }
    prepared: { do: [join], do_not: [] }
- id: removed-member
  remedy: data
  data: true
  explains: [raft-lost-log, initial-cluster-mismatch, cluster-id-mismatch, unknown]
  do: [rejoin]
  do_not: [restart-again]
- id: cluster-id-mismatch
  remedy: data
  data: true
  explains: [initial-cluster-mismatch, network-partition, peer-down, unknown]
  do: [stop-foreign, rejoin]
  do_not: [let-it-serve]
  variants:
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
- id: db-corrupt
  remedy: data
  data: true
  explains: [unknown]
  do: [rejoin]
  do_not: [restart-again, copy-data-dir]
  variants:
    unread: { do: [read-reason], do_not: [destroy-on-suspicion] }
- id: snap-missing
  remedy: data
  data: true
  explains: [unknown]
  do: [rejoin, own-database]
  do_not: [restart-again, copy-data-dir]
- id: already-bootstrapped
  remedy: data
  data: true
  explains: [raft-lost-log, wal-corrupt, db-corrupt, snap-missing, initial-cluster-mismatch, network-partition, peer-down, bad-config, unknown]
  do: [check-mount, rejoin]
  do_not: [state-existing-only, restart-again]
- id: wal-corrupt
  remedy: data
  data: true
  explains: [raft-lost-log, unknown]
  do: [rejoin, own-database]
  do_not: [delete-wal, restart-again]
  variants:
    gone: { do: [rejoin], do_not: [delete-wal, restart-again] }
    record-size: { do: [try-newer], do_not: [delete-wal, destroy-on-suspicion] }
- id: wal-behind-db
  remedy: data
  data: true
  explains: [network-partition, peer-down, slow-disk, unknown]
  do_not: [delete-wal, restart-again]
- id: raft-lost-log
  remedy: data
  data: true
  explains: [wal-corrupt, initial-cluster-mismatch, network-partition, peer-down, unknown]
  do: [check-mount, rejoin]
  do_not: [restart-again, copy-data-dir]
  variants:
    emptied: { do: [check-mount, rejoin], do_not: [start-it] }
- id: data-inconsistent
  remedy: data
  data: true
  explains: [unknown]
  do: [snapshot-majority, rejoin]
  do_not: [restart-again, trust-odd-member]
- id: initial-cluster-mismatch
  remedy: fix-cause-then-restart
  outside: true
  spares_data: true
  rejoin_fixes: true
  explains: [unknown]
  do: [fix-initial-cluster, then-restart]
  do_not: [rejoin-now]
  variants:
    replaced: { do: [], do_not: [] }
- id: slow-disk
  remedy: fix-cause-then-restart
  outside: true
  spares_data: true
  explains: [network-partition, peer-down]
  do: [faster-disk]
  do_not: [rejoin-now]
- id: network-partition
  remedy: fix-cause-then-restart
  outside: true
  spares_data: true
  explains: [peer-down, slow-disk, unknown]
  do: [fix-network]
  do_not: [rejoin-now]
- id: peer-down
  remedy: fix-cause-then-restart
  outside: true
  spares_data: true
  explains: [slow-disk, unknown]
  do: [check-peer]
  do_not: [rejoin-now]
- id: learner-behind
  remedy: wait
  do: [wait-or-promote]
  do_not: [add-another]
- id: no-quorum-safe-guard
  remedy: fix-cause-then-restart
  spares_data: true
  do: [repair-others-first]
  do_not: [force]
- id: stopped-by-supervisor
  remedy: fix-cause-then-restart
  spares_data: true
  rejoin_fixes: true
  explains: [unknown]
  do: [restart]
  do_not: [rejoin-now]
  variants:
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
  do: [look-at-log]
  do_not: [destroy-on-suspicion]
  variants:
    killed: { do: [look-for-oom, find-killer], do_not: [destroy-on-suspicion] }
- id: quorum-lost
  remedy: unsafe-to-act
  explains: [network-partition, peer-down, slow-disk, no-quorum-safe-guard, unknown]
  do: [snapshot-survivors, bring-back-majority]
  do_not: [restart-survivor, force]
- id: healthy
  remedy: none
