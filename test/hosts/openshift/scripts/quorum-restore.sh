#!/usr/bin/env bash
# Makes the data of this master, in place, a cluster of one member.
set -eE -o pipefail
# shellcheck source=/dev/null
. /etc/kubernetes/static-pod-resources/etcd-certs/configmaps/etcd-scripts/etcd-common-tools

stop_etcd
cp "$RESOURCES/etcd-certs/configmaps/restore-etcd-pod/quorum-restore-pod.yaml" "$MANIFESTS/etcd-pod.yaml"
