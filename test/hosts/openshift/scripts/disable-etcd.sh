#!/usr/bin/env bash
# Stops etcd on this master until the operator installs its next revision.
set -eE -o pipefail
# shellcheck source=/dev/null
. /etc/kubernetes/static-pod-resources/etcd-certs/configmaps/etcd-scripts/etcd-common-tools

stop_etcd
