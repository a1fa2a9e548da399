#!/usr/bin/env bash
# Saves a snapshot of this master's member, and the folders of the revisions in use.
set -eE -o pipefail
# shellcheck source=/dev/null
. /etc/kubernetes/static-pod-resources/etcd-certs/configmaps/etcd-scripts/etcd-common-tools

mark=
if [ "$1" = --force ]; then
	mark=__POSSIBLY_DIRTY__
	shift
fi
if [ -z "$1" ] || [ -f "$1" ]; then fail "usage: cluster-backup.sh [--force] FOLDER"; fi
mkdir -p "$1"
name=$(date +%F_%H%M%S)$mark
archive=$1/static_kuberesources_$name.tar.gz snapshot=$1/snapshot_$name.db
trap 'rm -f "$archive" "$snapshot"' ERR

folders=()
for pod in kube-apiserver kube-controller-manager kube-scheduler etcd; do
	# No force helps where a manifest is away, or is that of a restore pod.
	folder=$(grep -o -m 1 "static-pod-resources/$pod-pod-[0-9]*" "$MANIFESTS/$pod-pod.yaml") ||
		fail "no manifest names a revision of $pod"
	folders+=("$folder")
	[ -z "$mark" ] || continue
	case $(oc get co $pod -o 'jsonpath={.status.conditions[?(@.type=="Progressing")].status}' || :) in
	False) ;;
	'') fail "the API does not tell how the operator $pod is; --force does without" ;;
	*) fail "the operator $pod is progressing" ;;
	esac
done
tar -C /etc/kubernetes -czpf "$archive" "${folders[@]}"
chmod 600 "$archive"

dl_etcdctl
for path in ETCDCTL_CACERT ETCDCTL_CERT ETCDCTL_KEY; do
	export "$path=${!path/static-pod-certs/static-pod-resources/etcd-certs}"
done
ETCDCTL_ENDPOINTS=https://${NODE_NODE_ENVVAR_NAME_IP}:2379 etcdctl snapshot save "$snapshot"
etcdutl snapshot status "$snapshot" -w json
echo "the backup is in $1"
