#!/bin/sh
# shellcheck shell=bash
set -euo pipefail

# Nothing here names the master, because a backup of one may be restored on another.
own=/etc/kubernetes/static-pod-certs/secrets/serving
read -r HOST_IP <$own/address
keys=/etc/kubernetes/static-pod-resources/secrets/encryption-config/encryption-config
[ -f $keys ] || keys=

# Requests end early, since a kubelet starts no pod while it waits for a server that has no etcd.
exec kube-apiserver \
  --advertise-address="${HOST_IP}" \
  --authorization-mode=Node,RBAC \
  --client-ca-file=$own/ca.crt \
  --disable-admission-plugins=ServiceAccount,TaintNodesByCondition \
  --enable-priority-and-fairness=false \
  --encryption-provider-config="$keys" \
  --etcd-cafile=/etc/kubernetes/static-pod-resources/configmaps/etcd-serving-ca/ca-bundle.crt \
  --etcd-certfile=/etc/kubernetes/static-pod-resources/secrets/etcd-client/tls.crt \
  --etcd-keyfile=/etc/kubernetes/static-pod-resources/secrets/etcd-client/tls.key \
  --etcd-prefix=kubernetes.io \
  --etcd-servers=@SERVERS@ \
  --request-timeout=5s \
  --secure-port=6443 \
  --service-account-issuer=https://kubernetes.default.svc \
  --service-account-key-file=$own/sa.key \
  --service-account-signing-key-file=$own/sa.key \
  --service-cluster-ip-range=10.96.0.0/12 \
  --tls-cert-file=$own/tls.crt \
  --tls-private-key-file=$own/tls.key \
  --token-auth-file=$own/tokens.csv
