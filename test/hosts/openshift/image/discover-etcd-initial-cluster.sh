#!/bin/bash
# Decides by the data and the list of members whether etcd may start, and prints the initial cluster
# of one that joins. The certificates that it is given are those that etcdctl has in its environment.
set -eu
for argument; do
	case $argument in
	--endpoints=*) export ETCDCTL_ENDPOINTS=${argument#*=} ;;
	--data-dir=*) data=${argument#*=} ;;
	--target-peer-url-host=*) url=https://${argument#*=}:2380 ;;
	--target-name=*) self=${argument#*=} ;;
	esac
done

say() { echo "member \"$url\" $1" >&2; }
members() { etcdctl --dial-timeout=2s --command-timeout=2s member list --consistency=s "$@" 2>/dev/null; }
has_data() { [ -d "$data/member/snap" ]; }
archive() { mv "$data/member" "$data/member-removed-archive-$(date +%F-%H%M%S)"; }

# Only the new generation has the file that names the cluster of the data.
ours=$(sed -n 's/.*"clusterId":\([0-9]*\).*/\1/p' "$data/revision.json" 2>/dev/null) || :
answered=
while [ $SECONDS -lt 135 ]; do
	if ! list=$(members); then
		[ -z "$answered" ] || continue
		say "reaches no other member"
		has_data # A cluster that was off as a whole has to begin somewhere.
		exit
	fi
	answered=yes listed=no cluster=
	while IFS=, read -r _ state name peer _; do
		if [ "$peer" = "$url" ]; then
			listed=$state
		elif [ -n "$name" ]; then
			cluster+="$name=$peer,"
		fi
	done <<<"${list// /}"
	case $listed in
	started)
		if has_data; then exit 0; fi
		say "dataDir has been destroyed and must be removed from the cluster" # The rules for logs know these words.
		exit 1
		;;
	unstarted)
		if has_data; then archive; fi
		echo "$cluster$self=$url"
		exit 0
		;;
	esac
	if has_data && [ -n "$ours" ]; then
		theirs=$(members -w json | sed -n 's/.*"cluster_id":\([0-9]*\).*/\1/p')
		if [ "${theirs:-$ours}" != "$ours" ]; then archive; fi
	fi
	say "not found in member list: waiting for the operator"
	sleep 0.5
done
say "was not added in time"
exit 1
