#!/bin/bash
# Of the operator's commands the image has rev alone: it notes how far any member has come.
trap 'exit 0' TERM INT
file=/var/lib/etcd/revision.json
while :; do
	sleep 10 &
	wait
	etcdctl --dial-timeout=1s --command-timeout=1s endpoint status -w fields >/tmp/status 2>/dev/null &
	wait
	most=0 each=
	while read -r field _ value; do
		case $field in
		'"ClusterID"') cluster=$value ;;
		'"RaftIndex"') index=$value most=$((value > most ? value : most)) ;;
		'"Endpoint"') each+=",$value:$index" ;;
		esac
	done </tmp/status
	[ -n "$each" ] || continue
	printf '{"clusterId":%s,"raftIndex":{%s},"maxRaftIndex":%s,"created":"%s"}' \
		"$cluster" "${each#,}" "$most" "$(date -u '+%F %T.%N +0000 UTC')" >$file.tmp && mv $file.tmp $file
done
