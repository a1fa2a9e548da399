#!/bin/sh
# There is nowhere to pull the images from. An archive can only carry a tag, so the names with
# digests are given here.
set -eu
images() { ctr -n k8s.io images "$@"; }
if images ls -q | grep -qF '@ETCD_IMAGE@'; then exit; fi
for archive in /opt/images/*.tar; do images import "$archive"; done
images tag --force '@RELEASE@:hyperkube' '@KUBE_IMAGE@'
images tag --force '@RELEASE@:etcd' '@ETCD_IMAGE@'
images rm '@RELEASE@:hyperkube' '@RELEASE@:etcd'
