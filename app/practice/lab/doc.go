// Package lab is the training lab: a small cluster of real etcd members on this
// machine, with an SSH server in front of every node, in which an operator (and
// every test of novatui) finds what a vendor's host has: a systemd unit, an env
// file, certificates, a journal, a snapshot archive, and a fault.
//
// # One binary
//
// Everything is our own executable, started again under another name. A node's
// opt/etcd/etcd, etcdctl and etcdutl are symbolic links to it, and so are
// systemctl and journalctl; Dispatch, which main calls first, sees the name and
// plays the part. etcd, etcdctl and etcdutl are the real code of the modules in
// go.mod, not imitations. Where a small program for systemctl and journalctl lies beside
// it (test/testkit/systemctl; tests have one), the nodes use that: it starts five times as fast.
// It plays kubelet and crictl as well, and the time service of the fault clock.
//
// # Processes
//
//	caller ── Up ──▶ supervisor (own session, outlives the caller)
//	                   ├── guard     kills what is left when the supervisor dies
//	                   ├── etcd …    one a node, by the node's unit or static pod
//	                   └── /bin/sh … commands and shells of SSH sessions
//
// The supervisor stands for PID 1 of every node: it starts etcd as its unit file
// and env file say, keeps the journal, and answers systemctl and journalctl over
// a loopback port with a token. It also runs the SSH servers and injects faults.
//
// Whatever belongs to a lab carries NOVATUI_LAB=DIR in its environment, whether
// it detached itself or not. So the guard, which waits at a pipe that only the
// supervisor holds open, and Down, which may come long after, can find every
// process of a lab and no other. On Linux etcd and shells also die with the
// supervisor through Pdeathsig, and etcd watches a pipe of its own on every
// system.
//
// # What is systemd's and what is not
//
// machine.go follows systemd 252's service state machine for what a service with
// Type=notify or simple can meet: start timeouts, Restart=, start limits, stop
// with SIGTERM and SIGCONT and later SIGKILL, masking through links to /dev/null
// in the unit folders (which fails, as it does there, when the unit file itself
// lies in /etc/systemd/system). Unit files and drop-ins are read from the node's
// root folder. There are no dependencies, sockets or cgroups.
//
// # Static pods
//
// With Options.Platform kubeadm the unit is that of a kubelet, and the kubelet runs etcd.
// Process and unit of the kubelet are there; what it does is done by the supervisor as long
// as that process lives (kubelet.go). It follows what was measured on a real one, docs/dev/etcd.md
// has the list, and test/hosts holds a real kubelet to the same tests. The container
// runtime (runtime.go) starts plain processes that see the node's files by their whole
// paths. There are no images, networks or liveness probes.
//
// There is no API server either, until InstallKubernetes or the fault year-passed installs a real control plane from
// the programs in PATH (controlplane.go). Its kubelets still run only static pods, and its
// kubeadm is a stand-in (internal/kubeadm).
//
// # Power
//
// The fault dead-node kills whatever runs for a node, at once and without a last line, and
// lets its SSH port swallow calls. PowerOn boots the node with the disk that it had
// (power.go). A real machine's other ports fall silent too; here they refuse.
//
// # Ports
//
// A lab owns a block of 40 consecutive ports below the systems' ephemeral
// ranges. The first is the supervisor's own, listening for as long as the lab
// lives: whoever cannot bind it takes another block. So a stopped member's port
// cannot be taken by another lab or by an outgoing connection meanwhile.
package lab
