#!/bin/sh
# shellcheck shell=bash
set -euo pipefail

# Revisions do not rise here: only the vendor's etcd has a flag for that.
set -x
exec etcd \
  --force-new-cluster \
  --name="${NODE_NODE_ENVVAR_NAME_ETCD_NAME}" \
  --initial-cluster="${NODE_NODE_ENVVAR_NAME_ETCD_NAME}=https://${NODE_NODE_ENVVAR_NAME_ETCD_URL_HOST}:2380" \
  @FLAGS@ \
  --listen-client-urls=https://0.0.0.0:2379 \
  --listen-metrics-urls=https://0.0.0.0:9978
