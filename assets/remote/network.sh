# network.sh connect HOST PORT [HOST PORT]…: connects to all the ports at once, and closes without sending. It prints
# "link=INDEX ADDRESS SOURCE DEVICE STATUS ERROR" for each port that it could try.
# network.sh rules ADDRESS…: prints "route=ADDRESS SOURCE DEVICE" for each address, and the packet filter's rules.
# Both change nothing, and end with "end=1".
#include lib.sh

# route ADDRESS: the source address and the device with which this node sends there; "-" for what is unknown.
route() {
	lim 2 ip route get "$1" 2>/dev/null | awk '
		{ for (i = 1; i < NF; i++) if (!($i in after)) after[$i] = $(i + 1) }
		END { print ("src" in after ? after["src"] : "-"), ("dev" in after ? after["dev"] : "-") }'
}

# try INDEX HOST PORT. An SSH tunnel would do without bash, but sshd cannot be told to give up: each unanswered attempt
# would occupy one of the connection's tunnels for two minutes.
try() {
	address=$2
	case $2 in *:*) ;; *[!0-9.]*) address=$(lim 2 getent ahosts "$2" 2>/dev/null | awk 'NR == 1 { print $1 }') ;; esac
	[ -n "$address" ] || return 0
	# shellcheck disable=SC2016 # bash expands them.
	said=$(timeout 2 bash -c 'exec 3<>"/dev/tcp/$1/$2"' novatui "$address" "$3" 2>&1)
	status=$?
	printf 'link=%s %s %s %s %s\n' "$1" "$address" "$(route "$address")" "$status" "$(printf '%s\n' "$said" | head -n 1)"
}

# show KEY COMMAND…: the command's output with KEY before each line, and nothing if it fails.
show() {
	key=$1
	shift
	shown=$(lim 5 "$@" 2>/dev/null) || return 1
	printf '%s\n' "$shown" | sed "s/^/$key=/"
}

# Address translation decides nothing here, and kube-proxy's tables grow with the number of Services.
show_nft() {
	have nft && tables=$(lim 5 nft list tables 2>/dev/null) || return 0
	printf '%s\n' "$tables" | while read -r _ family table; do
		case $family:$table in *:nat | *:kube-proxy) continue ;; inet:* | ip:* | ip6:*) ;; *) continue ;; esac
		show nft-text nft -a list table "$family" "$table" && show nft-json nft -j list table "$family" "$table" || exit 1
	done && echo 'read=nft'
}

# The kernel applies the rules of both backends. Naming a table would load its module.
show_iptables() {
	other=$1-nft
	case $(lim 5 "$1" --version 2>/dev/null) in *nf_tables*) other=$1-legacy ;; esac
	for program in "$1" "$other"; do
		if have "$program-save" && saved=$(show iptables "$program-save"); then
			# Up to 1.8.7, the header of iptables-save does not name the backend.
			printf 'iptables=# %s\n' "$(lim 5 "$program" --version 2>/dev/null)"
			printf '%s\n' "$saved" | sed '/^iptables=\*nat$/,/^iptables=COMMIT$/d'
			printf 'read=%s\n' "$program"
		fi
	done
}

mode=$1
shift
case $mode in
	connect)
		index=0
		while [ $# -ge 2 ] && have bash && have timeout; do
			try "$index" "$1" "$2" &
			index=$((index + 1))
			shift 2
		done
		wait
		;;
	rules)
		for peer; do printf 'route=%s %s\n' "$peer" "$(route "$peer")"; done
		show_iptables iptables
		show_iptables ip6tables
		show_nft
		;;
esac
echo 'end=1'
