# salvage-auth.sh COPY FILE ETCD ETCDCTL NAME SECONDS: salvage.sh for data with authentication
# enabled, where etcd gives a snapshot to the root role only. A snapshot is the database file
# followed by its sha256, so it is made of the file once etcd has stopped.
#include lib.sh
#include salvage-start.sh
# etcd checks the user of a linearizable read only after it has applied its whole log.
until said=$( (inside "$etcdctl" get health --command-timeout=2s) 2>&1); do
	case $said in *'user name is empty'*) break ;; esac
	if ! kill -0 "$pid" 2>/dev/null || [ "$(date +%s)" -ge "$end" ]; then
		fail_start
	fi
	sleep 1
done
stop
trap - EXIT
not_held "$copy"
no_links "$file.part"
cat -- "$copy/data/member/snap/db" >"$file.part" || fail "copying the database"
hex=$(sum "$file.part") || fail "sha256 of $file.part"
octal=''
while [ -n "$hex" ]; do
	rest=${hex#??}
	octal="$octal\\0$(printf %03o "0x${hex%"$rest"}")"
	hex=$rest
done
printf %b "$octal" >>"$file.part" || fail "writing $file.part"
settle "$file.part"
mv -- "$file.part" "$file" || fail "mv $file.part"
settle "$file"
echo 'result=saved'
