# What the operating system, the supervisor and the container runtime say, in
# the words of the programs around etcd (k3s, rke2, kubeadm, docker, kubelet).

- id: disk-full/node-pressure
  confidence: likely
  pasted: true
  match:
    - {text: ["low on resource: ephemeral-storage", "has condition: [diskpressure]", "attempting to reclaim ephemeral-storage"]}
  from: kubelet pkg/kubelet/eviction
- id: permission/selinux
  confidence: certain
  match:
    - {msg: ["avc:  denied", "avc: denied"], text: ["comm=\"etcd", "var_lib_t", "container_t", "comm=\"systemd\""]}
    - {msg: "failed to load environment files: permission denied"}
    - {msg: ["can't open '", "cannot open '", "cannot access '"], text: ": permission denied"}
  from: Linux audit; openshift-ansible issue 2811, kubeadm issue 107, rke2 issue 1494
- id: permission/systemd
  confidence: likely
  pasted: true
  match:
    - {text: ["status=217/user", "failed to determine user credentials", "status=226/namespace"]}
    - {text: "code=exited, status=126"}
    - {msg: "error listing data dir", is: deadly}
  from: systemd.exec, process exit codes; etcd etcdmain identifyDataDirOrDie, up to 3.4 without the reason
- id: permission/bare
  confidence: likely
  pasted: true
  last: true
  match:
    - {text: ["permission denied", "operation not permitted"], is: bare}
  unless:
    - {text: ["etcdserver: permission denied", "permission denied (publickey", "code = permissiondenied"]}
  from: EACCES in a line without its level
- id: oom-killed/words
  confidence: certain
  match:
    - {text: ["invoked oom-killer", "memory cgroup out of memory", "killed as a result of limit of", "oom-kill:constraint=", "oomkilled", "task in /docker", "task in /kubepods"]}
    - {msg: ["out of memory: kill process", "out of memory: killed process"], text: etcd}
    - {text: "a process of this unit has been killed by the oom killer"}
    - {text: ["result: oom-kill", "result 'oom-kill'"]}
  from: Linux mm/oom_kill.c, mm/memcontrol.c; kubelet; systemd; kubespray issue 1936, etcd issue 8780
- id: oom-killed/near
  confidence: likely
  pasted: true
  match:
    - {text: ["cannot allocate memory", "runtime: out of memory"]}
    - {msg: "fatal error: out of memory"}
    - {text: "low on resource: memory"}
  from: ENOMEM; Go runtime malloc.go, mem_linux.go; kubelet eviction; etcd issue 3941
- id: unknown/killed-137
  confidence: likely
  variant: killed
  pasted: true
  remedy: restart
  match:
    - {text: ["exit code: 137", "exitcode:137", "exited (137)", "exited with code 137", "status=9/kill", "signal=kill", "main pid exited, signal=9", "код=killed"]}
  unless:
    - {text: ["oomkilled", "oom-kill", "out of memory", "killed as a result of limit", "liveness probe"]}
  from: 128 + SIGKILL; who sent it is not said
- id: host-crash/reboot
  confidence: likely
  pasted: true
  match:
    - {msg: ["-- reboot --", "corrupted or uncleanly shut down", "kernel panic - not syncing", "recovering journal", "journal recovery on"]}
    - {msg: "-- boot ", text: " --"}
    - {text: ["unexpected power loss", "hard reset", "watchdog: bug: soft lockup"]}
  unless:
    - {text: ["received signal; shutting down", "received terminated signal"]}
  from: systemd-journald, ext4, Linux
- id: host-crash/mended-wal
  confidence: likely
  pasted: true
  when: [serves]
  match:
    - {msg: "ignored file in wal directory", is: names-broken-wal}
    - {msg: "repaired", error: "unexpected eof"}
    - {msg: ["wal: repair", "repaired ", "repairing"], text: [".wal", "wal"]}
  from: etcd server/storage/wal/repair.go. A record that was cut off while it was written; etcd cuts it off and goes on
- id: stopped-by-supervisor/operator
  confidence: likely
  pasted: true
  remedy: restart
  when: [down]
  match:
    - {origin: systemd, msg: ["stopping ", "останавливается ", "остановка "], text: [etcd, k3s, rke2]}
    - {text: ["inactive (dead)", "etcd.service: deactivated successfully", "etcd.service: succeeded."]}
  unless: # systemd also stops a unit to restart it after a failure.
    - {text: ["holdoff time over", "hold-off time over", "scheduled restart job", "start request repeated too quickly"]}
  from: systemd, the unit was told to stop
- id: stopped-by-supervisor/clean-exit
  confidence: likely
  pasted: true
  remedy: restart
  in: [unit]
  match:
    - {text: ["exited (0)", "exit code 0", "completed", "code=exited, status=0"]}
  from: docker ps, kubectl; etcd ends with 0 only when it was told to
- id: stopped-by-supervisor/farewell
  confidence: likely
  variant: signal
  symptom: true
  pasted: true
  when: [down]
  last: true
  match:
    - {text: ["skipped leadership transfer…", "leadership transfer starting", "leadership transfer finished", "stopping remote peer", "stopped remote peer"]}
  unless:
    - {text: ["permanently removed", "discovery failed", "panic: "], msg: [removed, failed, panic]}
  from: etcd server/etcdserver/server.go stop, TransferLeadership; a server that ends on a fault does not get there
- id: stopped-by-supervisor/masked
  confidence: certain
  variant: masked
  pasted: true
  match:
    - {text: [".service is masked", "loaded: masked", ".service; masked"]}
  from: systemctl
- id: stopped-by-supervisor/probe
  confidence: likely
  variant: signal
  symptom: true
  pasted: true
  match:
    - {text: $probe-failed}
    - {msg: "liveness probe for", text: [etcd]}
    - {text: ["killing container…", "stopping container etcd", "container etcd definition changed"], msg: [etcd]}
    - {text: ["exit code: 143", "exited (143)", "exited with code 143", "exitcode:143"]}
  from: kubelet prober and kuberuntime; NetApp trident issue 249, etcd issue 15941
- id: stopped-by-supervisor/timeout
  confidence: possible
  variant: timeout
  symptom: true
  pasted: true
  remedy: unsafe-to-act
  match:
    - {text: ["start operation timed out", "(result: timeout)", "failed with result 'timeout'", "result: timeout", "state 'start' timed out", "failed because a timeout was exceeded"]}
  from: systemd TimeoutStartSec; etcd issue 13526, without quorum etcd never becomes ready
- id: port-in-use/words
  confidence: certain
  match:
    - {text: ["port is already allocated", "only one usage of each socket address"]}
    - {msg: ["[error port-2379]", "[error port-2380]", "port 2379 is in use", "port 2380 is in use", "port 2381 is in use"]}
    - {msg: "waiting for ports", text: "to be released"}
    - {msg: "failed programming external connectivity on endpoint…", text: [address already in use, already allocated]}
  from: docker, Windows WSAEADDRINUSE, kubeadm preflight, openshift's etcd pod; cyclone issue 176
- id: listen-addr-absent/words
  confidence: certain
  match:
    - {text: "the requested address is not valid in its context"}
    - {text: "cannot assign requested address", is: deadly}
    - {msg: "listen tcp", text: "cannot assign requested address"}
  from: EADDRNOTAVAIL, WSAEADDRNOTAVAIL; opsnull issue 340, etcd issue 7655
- id: dns/words
  confidence: likely
  match:
    - {text: ["could not resolve host…", "name or service not known", "name does not resolve", "couldn't resolve host…", "does not have an ip per initial member…"]}
    - {text: ["failed to resolve…"], error: ["lookup "]}
    - {text: "lookup ", error: ["i/o timeout", "connection refused"]}
  from: Go net, glibc; xinity pxc_swarm issue 5, piraeus issue 35
- id: lock-held/words
  confidence: likely
  match:
    - {text: ["waiting for it to exit before starting", "failed to flock an initial wal file"]}
    - {msg: "failed to open database", error: ["timeout"]}
    - {msg: "cannot open database at", error: "(timeout)"}
    - {text: "resource temporarily unavailable", msg: [lock, wal, "member/snap"]}
  from: etcd client/pkg/fileutil; etcd issue 14851
- id: fd-limit/words
  confidence: likely
  match:
    - {text: ["too many files open", "too many open files in system", "file descriptor limit…"]}
  unless:
    - {msg: ["raised", "max-cpu"]}
  from: etcd server/etcdserver/metrics.go
- id: clock-skew/certificate-in-minutes
  confidence: certain
  pasted: true
  in: [log, peers, etcdctl]
  remedy: wait
  match:
    - {text: ["is not yet valid", "certificate is not valid yet"], is: valid-in-minutes}
  from: Go crypto/x509; cluster-api issue 4304. A certificate that begins in some minutes was issued by a clock that runs ahead a little
- id: clock-skew/certificate-from-the-future
  confidence: certain
  pasted: true
  in: [log, peers, etcdctl]
  match:
    - {text: ["is not yet valid", "certificate is not valid yet"], is: valid-soon}
  from: Go crypto/x509. Hours are a time zone, or a clock that is wrong
- id: clock-skew/clock-lost
  confidence: certain
  pasted: true
  in: [log, peers, etcdctl]
  match:
    - {text: "is not yet valid", is: clock-lost}
  from: a board without a battery comes up in 1970 or in its firmware's year
- id: clock-skew/later
  confidence: possible
  pasted: true
  in: [log, peers, etcdctl]
  match:
    - {text: "is not yet valid", is: valid-later}
  from: Go crypto/x509
- id: clock-skew/peers
  confidence: likely
  pasted: true
  in: [peers, etcdctl]
  match:
    - {text: ["clock difference against peer", "prober found high clock drift", "clock skew…", "time skew…"], is: drift-exceeds-rtt}
  from: etcd server/etcdserver/api/rafthttp/probing_status.go
