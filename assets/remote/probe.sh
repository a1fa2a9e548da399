# probe.sh MARK ROOT UNIT ENVFILE BINDIR READYZ KNOWN GIVEN SIGNS LAYOUTS SNAPDIR…: tells everything
# that can be seen of etcd on this node, and changes nothing. KNOWN names the
# tools whose version was asked before, as "tool=stamp" with spaces between; one
# with the same stamp is not started again. GIVEN are lines NAME=VALUE, the settings of an
# etcd that has them elsewhere than in an env file; with a first line "-" there will be no more. SIGNS are files
# by which platforms are known, and LAYOUTS has a line for each distribution (probe-distro.sh). A part begins with the
# line "MARK name"; what comes before the first one is noise of the login. A
# tool that is missing makes a part shorter, never the probe fail. What may
# hang (a dead network file system) comes last.
#include lib.sh
#include env.sh
#include probe-systemd.sh
#include mounts.sh
#include pod.sh
#include probe-kernel.sh
#include probe-needs.sh
#include probe-units.sh
#include probe-openshift.sh
#include probe-distro.sh
mark=$1 root=$2 unit=$3 envfile=$4 bindir=$5 readyz=$6 known=$7 given=$8 signs=$9
shift 9
layouts=$1
shift

newline='
'
last=''
case $given in -*) last=1 given=${given#-} given=${given#"$newline"} ;; esac

part() { printf '\n%s %s\n' "$mark" "$1"; }
say() { [ -z "$2" ] || printf '%s=%s\n' "$1" "$2"; }

# first FILE: its first line in $line, without a process for it. Starting one is slow on
# a busy node, and slower than everything that most of them do here.
first() {
	line=''
	{ IFS= read -r line <"$1"; } 2>/dev/null
}

# coded FILE: its first 256 KiB in hexadecimal or base64, said on the first line. od needs no second process.
coded() {
	if have od; then echo hex; od -An -v -tx1 -N 262144 <"$1"
	else echo b64; head -c 262144 <"$1" | base64; fi
}

# is_script FILE: whether it begins with #!.
is_script() { case $(od -An -tx1 -N 2 <"$1") in *23*21*) ;; *) return 1 ;; esac; }

# read_seconds: a clock for time limits, in $now.
read_seconds() {
	first /proc/uptime
	now=${line%%.*}
	now=${now:-$(date +%s)}
}

part clock
date +%s.%N

part host
own_uid=$(id -u)
say uid "$own_uid"
line=$(uname -srm)
say kernel "${line% *}"
say arch "${line##* }"
if [ -n "$root" ] && [ -r "$root/etc/hostname" ]; then first "$root/etc/hostname"
else line=$(uname -n); fi
say hostname "$line"
first "$root/etc/machine-id"
say machine_id "$line"
if [ -r "$root/proc/sys/kernel/random/boot_id" ]; then first "$root/proc/sys/kernel/random/boot_id"
else line=$(sysctl -n kern.bootsessionuuid 2>/dev/null); fi
say boot_id "$line"
f=$root/usr/bin/kubeadm
if [ ! -x "$f" ] && [ -z "$root" ]; then f=$(command -v kubeadm); fi
if [ -x "$f" ] && only_roots "$f"; then say kubeadm "$f"; fi
# kubelet.conf names the rotated certificate only once a cluster has signed it.
f=$root/etc/kubernetes/kubelet.conf
if [ -f "$f" ] && grep -qs kubelet-client-current "$f"; then say kubelet_joined "$(meta "$f")"; fi
f=$root/etc/novatui/staging # etcdops.StagingMarker
if [ -f "$f" ] && { [ -n "$root" ] || only_roots "$f"; }; then
	say staging yes
	first "$root/etc/novatui/drill" # etcdops.DrillMark
	say drill "$line"
fi
if [ -r /proc/uptime ]; then
	first /proc/uptime
	say uptime "${line%% *}"
	say monotonic "${line%% *}"
else
	boot=$(sysctl -n kern.boottime 2>/dev/null | sed -n 's/.*[^u]sec = \([0-9]*\).*/\1/p')
	[ -z "$boot" ] || say uptime "$(($(date +%s) - boot))"
fi

# addresses: those of the machine, "DEVICE ADDRESS/BITS", with "extra" behind one that is not
# the first in its network; "more" after too many. Those of Kubernetes' services are left out.
addresses() {
	if have ip; then
		lim 5 ip -o addr 2>/dev/null | awk '
			$2 ~ /^kube-ipvs/ || $2 == "lo" && $4 ~ /^127\./ || $4 ~ /^fe80:/ { next }
			++n <= 200 { print $2, $4, / (secondary|temporary|deprecated) / ? "extra" : "" }
			END { if (n > 200) print "more" }'
		return
	fi
	awk '
		/\|--/ { a = $2 }
		/\/32 host LOCAL/ && a !~ /^127\./ && !told[a]++ && ++n <= 200 { print "-", a "/0" }
		END { if (n > 200) print "more" }' /proc/net/fib_trie 2>/dev/null
	awk '$4 == "00" { a = $1; gsub(/..../, "&:", a); sub(/:$/, "", a); print $6, a "/0" }' /proc/net/if_inet6 2>/dev/null
}
part addresses
addresses

# find_tool NAME: the first tool of that name that root may run, in $f. Those before it are told
# with what speaks against them.
find_tool() {
	for from in settings path image; do
		case $from in
			settings) f=$bindir/$1 ;;
			path) f=$(command -v "$1") ;;
			image) pod_tool "$1" ;;
		esac
		if [ -z "$f" ] && [ -n "${silent:-}" ]; then printf 'refused=runtime||/\n'; fi
		if [ ! -f "$f" ] || [ ! -x "$f" ]; then continue; fi
		if only_roots "$f"; then return 0; fi
		printf '%s' "$doubt" | sed 's/^/refused=/'
	done
	return 1
}

# starts_container FILE: whether it is a script that does.
starts_container() {
	is_script "$1" &&
		head -c 65536 <"$1" | grep -Eq '^[^#]*(docker|podman|nerdctl|ctr)( .*)? run( |$)'
}

# slow is what takes long and needs nothing else: it runs beside the rest.
slow() {
	# A busy node takes long to start a program. All of them together get 15 s: less
	# than the probe, which would be cut off by one that hangs.
	until=''
	if [ "$runs" = distro ]; then distro_version; fi
	for t in etcd etcdctl etcdutl; do
		part "version.$t"
		if [ "$runs:$t" = distro:etcd ]; then continue; fi # not the one that the distribution runs
		find_tool "$t" || continue
		case " $known " in
			*" $t=$stamp "*)
				say path "$f"
				say stamp "$stamp"
				continue
				;;
		esac
		# Asked for its version, such a tool would start a container.
		if starts_container "$f"; then continue; fi
		say path "$f"
		say stamp "$stamp"
		case $t in etcd) arg=--version ;; *) arg=version ;; esac
		read_seconds
		until=${until:-$((now + 15))}
		left=$((until - now))
		if [ "$left" -gt 0 ]; then lim "$left" "$f" "$arg" 2>/dev/null </dev/null | head -n 3; fi
	done
}

# cert USE FILE KEY: a certificate, and the public half of the key beside it. The
# client's key is sent itself (clientkey). What etcd does not use itself (api, kube, tool) is
# not worth a process.
cert() {
	[ -n "$2" ] || return 0
	part cert
	say use "$1"
	say path "$2"
	if [ -n "$3" ]; then say key "$3"; fi
	if [ ! -e "$2" ]; then say missing 1; return 0; fi
	if [ ! -r "$2" ]; then say unreadable 1; return 0; fi
	if [ ! -s "$2" ]; then say empty 1; return 0; fi
	public=''
	if [ -n "$3" ]; then
		if [ ! -e "$3" ]; then say key_missing 1
		elif [ ! -r "$3" ]; then say key_unreadable 1
		elif [ ! -s "$3" ]; then say key_invalid 1
		elif [ "$1" != client ] && [ "$1" != api ] && [ "$1" != tool ] && [ "$1" != kube ] && have openssl; then
			# One identity often serves several purposes.
			if [ "$public_of" != "$3" ]; then
				public_of=$3
				half=$(openssl pkey -in "$3" -pubout 2>/dev/null </dev/null)
			fi
			public=$half
			# An openssl that fails for every file says nothing against this one.
			if [ -z "$public" ] && openssl x509 -in "$2" -noout 2>/dev/null </dev/null; then say key_invalid 1; fi
		fi
	fi
	# So does one file: it is sent once.
	if [ "$sent" != "$2" ]; then
		sent=$2
		part cert.text
		coded "$2"
	fi
	if [ -n "$public" ]; then
		part cert.public
		printf '%s\n' "$public"
	fi
}

# authority KEY…: private keys of authorities, each told by its public half alone. It says
# whether certificates can be made anew here.
authority() {
	for f in "$@"; do
		case $newline$asked in *"$newline$f$newline"*) continue ;; esac
		asked=$asked$f$newline
		if [ ! -f "$f" ] || [ ! -r "$f" ]; then continue; fi
		half=$(openssl pkey -in "$f" -passin pass: -pubout 2>/dev/null </dev/null) || continue
		part authority
		say key "$f"
		part authority.public
		printf '%s\n' "$half"
	done
}

# api_identity: the certificate with which the node's API server asks etcd, and its key. The
# manifest names them; otherwise they have the names that kubeadm and kubespray give them. The
# manifest also names the certificate that the API server itself shows (kube_cert), and the
# authorities of Kubernetes.
api_identity() {
	if f=$(pod_api); then
		flags=$(sed -n 's/^ *- *["'\'']*--\([a-z-]*file\)=\([^"'\'' ]*\).*/\1=\2/p' "$f")
		set -f
		for flag in $flags; do
			case $flag in
				etcd-certfile=*) api_cert=${flag#*=} ;;
				etcd-keyfile=*) api_key=${flag#*=} ;;
				tls-cert-file=*) kube_cert=${flag#*=} ;;
				tls-private-key-file=*) kube_key=${flag#*=} ;;
				client-ca-file=*) kube_ca=${flag#*=} ;;
			esac
		done
		set +f
	fi
	if [ -f "$api_cert" ]; then return 0; fi
	api_cert=$root/etc/kubernetes/pki/apiserver-etcd-client.crt api_key=${api_cert%.crt}.key
	if [ -f "$api_cert" ]; then return 0; fi
	api_cert=''
	case ${server_cert##*/} in
		member-*.pem)
			f=${server_cert%/*}/node-${server_cert##*/member-}
			if [ -f "$f" ]; then api_cert=$f api_key=${f%.pem}-key.pem; fi
			;;
	esac
}

# directory NAME PATH: a data or WAL directory.
directory() {
	part "$1"
	say path "$2"
	case $2 in /*) ;; *) return 0 ;; esac
	at=$2
	exists "$at" || at=$(present "$2")
	say space "$(lim 5 df -Pk -- "$at" >/dev/null 2>&1 && space "$at")"
	say inodes "$(inodes "$at")"
	m=$(meta "$at")
	say parent "$m"
	if [ ! -d "$2" ]; then
		if [ -e "$2" ]; then say notdir 1; fi
		# It may have been moved aside, also from where a link leads to.
		beside "$(readlink -f -- "$2" 2>/dev/null || printf '%s' "$2")"
		return 0
	fi
	say exists 1
	real=$(cd -P -- "$2" 2>/dev/null && pwd -P)
	[ -n "$real" ] || { say unreadable 1; real=$2; }
	[ "$real" = "$2" ] || say real "$real"
	[ "$real" = "$at" ] || m=$(meta "$real")
	say meta "$m"
	say selinux "$(label "$real")"
	if is_mount "$real"; then say mount 1; fi
	[ -r "$real" ] || { say unreadable 1; return 0; }
	[ -n "$(left_in "$real")" ] || say empty 1
	if [ -d "$real/member" ]; then say member 1; fi
	if [ -f "$real/member/snap/db" ]; then
		say db "$(meta "$real/member/snap/db")"
		say dbpage "$(od -An -v -tx1 -j16 -N64 "$real/member/snap/db" 2>/dev/null | tr -d ' \n')"
	fi
	for f in "$real"/*.wal "$real"/member/wal/*.wal; do
		if [ -f "$f" ]; then say walfiles 1; say walfirst "${f##*/}"; break; fi
	done
	used=$(lim 10 du -sk -- "$real" 2>/dev/null)
	say du "${used%%[!0-9]*}"
	pids=''
	for pid in $(holders "$real"); do pids="$pids$pid "; done
	say holders "$pids"
	# shellcheck disable=SC2086 # numbers
	say holder_names "$(name_processes ${pids:+$pids})"
	beside "$real"
}

# beside DIR: what runs set aside or left beside a directory, or inside a mount
# point.
beside() {
	for f in "$1".novatui-* "$1"/novatui-*; do
		if [ -d "$f" ]; then say aside "$f"; elif [ -f "$f" ]; then say kept "$f"; fi
	done
}

# inner_wal PATH: a WAL inside the data directory, on the same file system.
inner_wal() {
	if [ -L "$1" ] || { [ -d "$1" ] && is_mount "$1"; }; then directory wal "$1"; return; fi
	part wal
	say path "$1"
	say inside 1
	[ -d "$1" ] || return 0
	say exists 1
	say meta "$(meta "$1")"
	if is_empty "$1"; then say empty 1; fi
	for f in "$1"/*.wal; do
		if [ -f "$f" ]; then say walfiles 1; say walfirst "${f##*/}"; break; fi
	done
}

# etcd_processes: the node's own processes of etcd among $named_etcd, each with its arguments.
etcd_processes() {
	printf '%s\n' "$named_etcd" |
		while read -r origin pid stat _; do
			case $origin in '' | other) continue ;; esac
			# A process of a container has its own numbers of processes.
			proc_of "$pid"
			ns=$proc/ns/pid
			if [ -e "$ns" ] && [ ! "$ns" -ef /proc/self/ns/pid ]; then stat="$stat container"; fi
			printf 'process=%s %s\n' "$pid" "$stat"
			if [ -r "$proc/cmdline" ]; then
				tr '\n\0' ' \n' <"$proc/cmdline" | while IFS= read -r arg; do printf 'arg=%s\n' "$arg"; done
			else ps -p "$pid" -o args= 2>/dev/null | sed 's/^/args=/'; fi
			echo
		done
}

# usual_begin: begin for an etcd that is a unit or a static pod of its own.
usual_begin() {
	part unit
	unit_show
	named_etcd=$(find_processes etcd "$unit")
	processes=$(etcd_processes)
	runs=unit
	if pod_runs; then
		runs=pod
		part pod
		pod_show etcd
	fi

	part env
	if [ "$runs" = pod ]; then pod_env; else unit_env; fi
}

# begin tells how etcd is run, and what its settings are as far as they stand in an env file.
begin() {
	runs=distro
	if distro_runs; then distro_begin; else usual_begin; fi
	# The variables that the probe itself goes by, without a process for each.
	data='' wal='' ca='' ctl_ca='' ctl_cert='' ctl_key='' server_cert='' server_key=''
	peer_ca='' peer_cert='' peer_key='' old_ca='' old_cert='' old_key=''
	# No here-document: some shells write a file for it, and the disk may be full.
	set -f
	IFS=$newline
	for line in $vars; do
		value=${line#*=}
		case $line in
			ETCD_DATA_DIR=*) data=$value ;;
			ETCD_WAL_DIR=*) wal=$value ;;
			ETCD_TRUSTED_CA_FILE=*) ca=$value ;;
			ETCD_CERT_FILE=*) server_cert=$value ;;
			ETCD_KEY_FILE=*) server_key=$value ;;
			ETCD_PEER_TRUSTED_CA_FILE=*) peer_ca=$value ;;
			ETCD_PEER_CERT_FILE=*) peer_cert=$value ;;
			ETCD_PEER_KEY_FILE=*) peer_key=$value ;;
			ETCDCTL_CACERT=*) ctl_ca=$value ;;
			ETCDCTL_CERT=*) ctl_cert=$value ;;
			ETCDCTL_KEY=*) ctl_key=$value ;;
			ETCDCTL_CA_FILE=*) old_ca=$value ;;
			ETCDCTL_CERT_FILE=*) old_cert=$value ;;
			ETCDCTL_KEY_FILE=*) old_key=$value ;;
		esac
	done
	unset IFS
	set +f
	if [ "$runs" = pod ] && ! operated; then # the flags name paths in the container
		if [ -n "$data" ]; then data=$(printf '%s\n' "$data" | host_paths "$manifest"); fi
		if [ -n "$wal" ]; then wal=$(printf '%s\n' "$wal" | host_paths "$manifest"); fi
	fi
}

# rest tells everything else, in the order in which it is wanted should the
# answer be cut off.
rest() {
	# Where nothing tells where etcd's data are, they may still lie where kubeadm puts them.
	# (Nodes of a lab see the processes of each other.)
	case $runs$data${root:-$processes} in
		unit"$root")
			case $shown in *LoadState=not-found*) [ -e "$envfile" ] || data=$root/var/lib/etcd ;; esac ;;
	esac
	# As EnvFacts.ClientCert chooses: etcdctl's own identity, or else the server's.
	ctl_ca=${ctl_ca:-${old_ca:-$ca}}
	ctl_cert=${ctl_cert:-$old_cert}
	ctl_key=${ctl_key:-$old_key}
	if [ -z "$ctl_cert" ] || [ -z "$ctl_key" ]; then ctl_cert=$server_cert ctl_key=$server_key; fi

	public_of='' half='' sent=''
	cert server "$server_cert" "$server_key"
	cert peer "$peer_cert" "$peer_key"
	cert client "$ctl_cert" "$ctl_key"
	api_cert='' api_key='' kube_cert='' kube_key='' kube_ca=''
	if [ "$runs" != distro ]; then api_identity; fi
	cert api "$api_cert" "$api_key"
	# kubeadm makes one for who asks etcd by hand. Its manifest does not name it.
	f=$root/etc/kubernetes/pki/etcd/healthcheck-client
	if [ "$runs" = pod ] && [ -f "$f.crt" ]; then cert tool "$f.crt" "$f.key"; fi
	if [ -f "$kube_cert" ] && [ -f "$kube_ca" ]; then
		cert kube "$kube_cert" "$kube_key"
		cert kube-ca "$kube_ca" ''
	fi
	cert ca "$ca" ''
	cert peer-ca "$peer_ca" ''
	cert client-ca "$ctl_ca" ''
	# Beside the file of authorities, and where kubespray and kubeadm have it.
	asked=''
	for f in "$ca" "$peer_ca" "$ctl_ca"; do
		case $f in /*.*) authority "${f%.*}-key.${f##*.}" "${f%.*}.key" ;; esac
	done
	authority "$root/etc/ssl/etcd/ssl/ca-key.pem" "$root/etc/kubernetes/pki/etcd/ca.key"
	if [ -f "$kube_cert" ]; then authority "${kube_ca%.*}.key"; fi
	# The key with which our own client talks to etcd through the tunnel. It stays
	# in the memory of the operator's program.
	if [ -n "$ctl_key" ] && [ -r "$ctl_key" ]; then
		part clientkey
		coded "$ctl_key"
	fi

	part readyz
	say url "${readyz:-$(pod_readyz)}"

	part platform
	for f in $signs /etc/kubernetes/manifests/kube-apiserver.yaml /etc/systemd/system/kube-apiserver.service \
		/usr/lib/systemd/system/kube-apiserver.service /lib/systemd/system/kube-apiserver.service; do
		if exists "$root$f"; then say has "$f"; fi
	done
	for f in "$root"/etc/systemd/system/*.wants/starvault.service; do
		if exists "$f"; then say starvault enabled; fi
	done
	unit_wraps
	if operated; then f=$(openshift_keys) # where its API server looks for etcd is the operator's matter
	elif [ "$runs" = distro ]; then f=$(distro_keys)
	else
		say etcd_servers "$(api_arg etcd-servers)"
		say etcd_servers_in "$(api_manifest)"
		f=$(api_arg encryption-provider-config)
		if [ -n "$f" ] && api=$(pod_api); then f=$(printf '%s\n' "$f" | host_paths "$api"); fi
	fi
	if [ -n "$f" ]; then
		say key_file "$f"
		say key_names "$(api_keys "$root${f#"$root"}")"
	fi

	if pod_api >/dev/null; then
		part api
		pod_manifest kube-apiserver
		pod_show kube-apiserver
		part plane
		pod_plane
	fi

	if operated; then
		part openshift
		openshift_facts
	fi

	part running
	printf '%s\n' "$processes"
	# Their arguments are not used, but a node on which one of them runs is not known to be without etcd.
	part running.untrusted
	printf '%s\n' "$named_etcd" | awk '$1 == "other" && ++n <= 20 { print "process=" $2 "\narg=etcd" }'

	part ports
	listening | head -n 500

	if [ -n "$data" ]; then directory data "$data"; fi
	if [ -n "$wal" ]; then directory wal "$wal"
	elif [ -n "$data" ]; then inner_wal "$data/member/wal"; fi

	part needs
	needs

	part others
	others_told

	part kept
	if [ "$runs" = pod ]; then pod_kept etcd; else unit_kept; fi
	if [ "$runs" = distro ]; then distro_asides; fi
	pod_kept kube-apiserver
	for cert in "$server_cert" "$peer_cert" "$ctl_cert" "$api_cert"; do
		case $cert in /*) ;; *) continue ;; esac
		for f in "$cert".novatui-* "${cert%.*}".key.novatui-*; do
			if [ -f "$f" ]; then say kept "$f"; fi
		done
	done

	if [ -d "$root/var/lib/novatui/bin" ]; then say program "$root/var/lib/novatui/bin"; fi

	part runs
	for f in "$root"/var/lib/novatui/*; do
		case ${f##*/} in bin | tmp | baseline) continue ;; esac # the agent, what it unpacks, and the record
		if [ -d "$f" ]; then printf '%s\n' "$f"; fi
	done

	part journal
	case $runs in pod) pod_log ;; distro) distro_log ;; *) unit_log ;; esac
	report_kernel "$data" "$wal"
}

# Where a unit has its data is said elsewhere: who asks finds it in what was told, and asks again with that.
begin </dev/null
told=$runs$shown
if [ "$runs" = pod ] && operated; then told=operated; fi
case $last$data$told in
	unit*LoadState=loaded* | unit*LoadState=masked* | operated | distro*)
		part again
		say data unknown
		part end
		exit 0
		;;
esac

# cat waits for what is slow. Nothing in rest may read what it writes.
slow | {
	rest </dev/null
	cat
}

part snapshots
if operated; then set -- "$@" "$root/home/core/backup" "$root/home/core/assets/backup" "$root"/var/lib/etcd-snapshots/????????-??????; fi
if [ "$runs" = distro ] && [ -n "$snapshot_dir" ]; then
	case " $* " in *" $snapshot_dir "*) ;; *) set -- "$@" "$snapshot_dir" ;; esac
fi
for d in "$@"; do
	# In a distribution's own directory, the name that the operator gave a snapshot does not matter.
	if [ "$runs" = distro ] && [ "$d" = "$snapshot_dir" ]; then snapshot_name='*'; else snapshot_name=''; fi
	for f in "$d" "$d/opt/backup"; do
		if [ -d "$f" ]; then snapshots "$f"; fi
	done
done
part end
