# follow-pod.sh ROOT LINES: the last lines of etcd's log, and then new ones as they appear,
# also those of the next container. It ends with its connection.
#include lib.sh
#include pod.sh
root=$1 lines=$2
file='' reader=''
pod_labels etcd
while :; do
	newest=$(ls -t "$root/var/log/pods/$namespace"_etcd-*/etcd/*.log 2>/dev/null | head -n 1)
	if [ -n "$newest" ] && [ "$newest" != "$file" ]; then
		[ -z "$reader" ] || kill "$reader"
		tail -n "$lines" -f -- "$newest" &
		reader=$! file=$newest lines=+1
	fi
	sleep 1
done
