# Lines with which something works again. A success ends the earlier lines that are about the same (topics.yaml).
# `about` names programs, "self" for the one that wrote the line, "peer" for the one that it names, and leader,
# membership, alarm, quota, speed, api, network-plugin and node.

- id: serves
  about: [etcd, leader]
  match:
    - {line: [ready to serve client requests, published local member to cluster, "published {name:"]}
- id: leader-elected
  about: [leader]
  match:
    - {line: [elected leader, changed leader from, became leader at term]}
- id: peer-connected
  about: [peer]
  match:
    - {line: [became active, established tcp streaming, established a tcp streaming]}
- id: peer-removed
  about: [peer, membership]
  proof: final
  match:
    - {line: [removed remote peer, "removed peer ", removed member]}
- id: member-added
  about: [membership]
  match:
    - {line: [added member, promote member, promoted member]}
- id: disarmed
  about: [alarm]
  match:
    - {line: alarm disarmed}
- id: defragmented # Newer releases log no disarming.
  about: [quota]
  proof: indirect
  match:
    - {line: finished defragmenting directory}
- id: kubelet-started
  about: [kubelet]
  match:
    - {line: ['"started kubelet"', "] started kubelet"]}
- id: serves-securely
  about: [self]
  match:
    - {line: serving securely on}
- id: registered
  about: [self, api]
  match:
    - {line: [successfully registered node, node was previously registered, successfully acquired lease]}
- id: synced
  about: [api]
  match:
    - {line: [caches are synced, observed pod startup duration]}
- id: node-forbidden
  about: [api]
  proof: answer
  match:
    - {line: ['is forbidden: user \"system:node:', 'is forbidden: user "system:node:']}
- id: node-ready
  about: [network-plugin, api]
  match:
    - {line: [it just became ready, 'event="nodeready"']}
- id: server-up
  about: [self, api, etcd, leader]
  match:
    - {line: is up and running}
- id: kubeadm-done
  about: [kubeadm, api, etcd]
  match:
    - {line: [this node has joined the cluster, has initialized successfully]}
