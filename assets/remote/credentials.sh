# Kubernetes' credentials, in the sections of plane.sh. Included by other scripts.

# report_credentials FILE…: certificates, and the servers and client certificates of kubeconfigs.
report_credentials() {
	for f in "$@"; do
		shift
		if [ -f "$f" ] && [ -r "$f" ]; then set -- "$@" "$f"; fi
	done
	[ "$#" != 0 ] || return 0
	awk '
		FNR == 1 { print "@credential " FILENAME; inside = 0 }
		/^-----BEGIN CERTIFICATE-----/ { inside = 1 }
		FNR <= 200 && (inside || /^ *(server|client-certificate|client-certificate-data):/) { print "|" substr($0, 1, 16384) }
		/^-----END / { inside = 0 }' "$@"
}

# send_file SECTION FILE: its first 256 KiB.
send_file() {
	[ -f "$2" ] && [ -r "$2" ] || return 0
	case $2 in *'
'*) return 0 ;; esac
	printf '@%s %s\n' "$1" "$2"
	head -c 262144 <"$2" | if have base64; then base64; else openssl base64; fi
}
