#!/bin/sh
# Ends a static pod before its next revision is written. A kubelet that is shown the new pod while
# the old one is still ending looks at it again only after 10 s and more.
set -eu
manifest=$1 logs=$2
rm -f "$manifest"
tries=80 # A kubelet that has reached no API server since its start forgets nothing.
for folder in "$logs"_*; do
	while [ -d "/var/lib/kubelet/pods/${folder##*_}" ] && [ $tries -gt 0 ]; do
		tries=$((tries - 1))
		sleep 0.1
	done
done
