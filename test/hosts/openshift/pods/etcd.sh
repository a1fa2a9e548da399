#!/bin/sh
# shellcheck shell=bash
set -euo pipefail

ETCD_INITIAL_CLUSTER=$(discover-etcd-initial-cluster \
  --cacert=@CA@ \
  --cert=@CERTS@/etcd-peer-NODE_NAME.crt \
  --key=@CERTS@/etcd-peer-NODE_NAME.key \
  --endpoints="${ALL_ETCD_ENDPOINTS}" \
  --data-dir=/var/lib/etcd \
  --target-peer-url-host="${NODE_NODE_ENVVAR_NAME_ETCD_URL_HOST}" \
  --target-name=NODE_NAME)
export ETCD_INITIAL_CLUSTER
export ETCD_NAME=${NODE_NODE_ENVVAR_NAME_ETCD_NAME}
env | grep '^ETCD'

set -x
# shellcheck disable=SC2086
exec nice -n -19 ionice -c2 -n0 etcd \
  @FLAGS@ \
  --snapshot-count=10000 \
  --listen-client-urls=https://0.0.0.0:2379,unixs://${NODE_NODE_ENVVAR_NAME_IP}:0 \
  --listen-metrics-urls=https://0.0.0.0:9978 ||  mv /etc/kubernetes/etcd-backup-dir/etcd-member.yaml /etc/kubernetes/manifests
