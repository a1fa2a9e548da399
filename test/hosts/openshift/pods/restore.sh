#!/bin/sh
# shellcheck shell=bash
set -euo pipefail

#old{
export ETCD_ETCDCTL_RESTORE_ENABLE_BUMP="false"
#}
export ETCD_NAME=${NODE_NODE_ENVVAR_NAME_ETCD_NAME}
export ETCD_INITIAL_CLUSTER="${ETCD_NAME}=https://${NODE_NODE_ENVVAR_NAME_ETCD_URL_HOST}:2380"
aside=/var/lib/etcd-backup
fail() {
  echo "$1"
  exit 1
}

# Its own data are in its way too, so this container cannot start a second time.
shopt -s nullglob dotglob
there=(/var/lib/etcd/*)
#old{
# The vendor's test breaks, and so passes, when there are several entries.
[ ${#there[@]} != 1 ] || fail "the data directory is not empty"
bump=
[ "$ETCD_ETCDCTL_RESTORE_ENABLE_BUMP" != true ] || bump=1000000000
#}
#new{
[ ${#there[@]} = 0 ] || fail "the data directory is not empty"
bump=1000000000
if [ -f $aside/revision.json ]; then
  index=$(sed 's/.*"maxRaftIndex": *\([0-9]*\).*/\1/' $aside/revision.json)
  bump=$((index * 12 / 10))
fi
#}
[ -f $aside/snapshot.db ] || fail "there is no $aside/snapshot.db"

read -r token </proc/sys/kernel/random/uuid
etcdutl snapshot restore $aside/snapshot.db \
  --name "$ETCD_NAME" \
  --initial-cluster="$ETCD_INITIAL_CLUSTER" \
  --initial-cluster-token "openshift-etcd-$token" \
  --initial-advertise-peer-urls "${ETCD_INITIAL_CLUSTER#*=}" \
  --data-dir="/var/lib/etcd/restore-$token" \
  ${bump:+--mark-compacted --bump-revision "$bump"}
mv "/var/lib/etcd/restore-$token/member" /var/lib/etcd/
rmdir "/var/lib/etcd/restore-$token"
#new{
[ ! -f $aside/revision.json ] || cp $aside/revision.json /var/lib/etcd/
#}
rm $aside/snapshot.db

set -x
exec etcd \
  @FLAGS@ \
  --listen-client-urls=https://0.0.0.0:2379 \
  --listen-metrics-urls=https://0.0.0.0:9978
