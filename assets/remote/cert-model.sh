# What a new certificate takes over from the one that it replaces. Included by other scripts.

# print_certificate FILE: the first certificate in a file, or the client's in a kubeconfig, as text.
print_certificate() {
	{
		openssl x509 -in "$1" -noout -text </dev/null ||
			awk '$1 == "client-certificate-data:" { print $2; exit }' "$1" | openssl base64 -d -A | openssl x509 -noout -text
	} 2>/dev/null
}

# find_key_type <TEXT: of what openssl prints about a key or a certificate, the nearest type that kubeadm has a name for.
find_key_type() {
	awk '
		/(Public|Private)-Key: \(/ && !bits { bits = $0; sub(/.*\(/, "", bits); bits += 0 }
		/^ *[Mm]odulus:/ { rsa = 1 }
		/^ *pub:/ { curve = 1 }
		END {
			if (rsa) print "RSA-" (bits > 3072 ? 4096 : bits > 2048 ? 3072 : 2048)
			else if (curve) print "ECDSA-P" (bits > 256 ? 384 : 256)
		}'
}

# make_key_like KEY: prints a new private key of the type of the old one, or else of its certificate or of the CA beside it.
make_key_like() {
	key_type=$(openssl pkey -in "$1" -passin pass: -noout -text_pub 2>/dev/null </dev/null | find_key_type)
	for model in "${1%.key}.crt" "${1%/*}/ca.crt"; do
		[ -n "$key_type" ] || key_type=$(print_certificate "$model" | find_key_type)
	done
	case ${key_type:=RSA-2048} in
		RSA-*) openssl genpkey -algorithm RSA -pkeyopt "rsa_keygen_bits:${key_type#RSA-}" ;;
		*) openssl genpkey -algorithm EC -pkeyopt "ec_paramgen_curve:P-${key_type#ECDSA-P}" -pkeyopt ec_param_enc:named_curve ;;
	esac 2>/dev/null </dev/null
}

# find_lifetime FILE PKI: the seconds for which a certificate was issued; nothing if its dates do not tell.
# kubeadm backdates a certificate by five minutes. Before 1.31 it took the start of the CA instead, however old that was.
# Any other certificate of 30 days or less was a stopgap, and one like it would be due at once.
find_lifetime() {
	for model in "$1" "$2/ca.crt" "$2/front-proxy-ca.crt" "$2/etcd/ca.crt"; do print_certificate "$model"; done | awk '
		function seconds(   month, year, time) {
			month = (index("JanFebMarAprMayJunJulAugSepOctNovDec", $(NF - 4)) + 2) / 3; year = $(NF - 1); split($(NF - 2), time, ":")
			if (month < 3) { month += 12; year-- }
			return (365 * year + int(year / 4) - int(year / 100) + int(year / 400) + int((153 * month - 457) / 5) + $(NF - 3)) * 86400 + \
				time[1] * 3600 + time[2] * 60 + time[3]
		}
		/^ *Not Before:/ { if (!start) start = seconds(); else if (seconds() == start) like_ca = 1 }
		/^ *Not After :/ && !life { life = seconds() - start }
		END {
			if (life % 3600 == 300 && life > 86400) printf "%.0f\n", life - 300
			else if (life > 30 * 86400 && !like_ca) printf "%.0f\n", life
		}'
}

# print_kubeadm_config KUBEADM FILE [PKI]: kubeadm's defaults, with the key type and the lifetime of a certificate. kubeadm
# takes neither from the certificate that it renews. It fails if the certificate cannot be read, as without openssl.
print_kubeadm_config() {
	key_type=$(print_certificate "$2" | find_key_type)
	[ -n "$key_type" ] && defaults=$(lim 60 "$1" config print init-defaults </dev/null) || return 1
	lifetime=$(find_lifetime "$2" "${3:-$(printf '%s\n' "$defaults" | sed -n 's/^certificatesDir: //p')}")
	if [ "$key_type" = ECDSA-P384 ] && ! edit_kubeadm_config "${3:-}" | lim 60 "$1" config validate --config /dev/stdin >/dev/null 2>&1; then
		key_type=ECDSA-P256 # Older versions have only this curve.
	fi
	edit_kubeadm_config "${3:-}"
}

# edit_kubeadm_config PKI: v1beta3 has no lifetime, and a feature gate in place of the key type.
edit_kubeadm_config() {
	printf '%s\n' "$defaults" | pki=$1 key_type=$key_type lifetime=$lifetime awk '
		$1 == "apiVersion:" { old = $2 ~ /v1beta3$/ }
		/^certificatesDir:/ && ENVIRON["pki"] != "" { $0 = $1 " \"" ENVIRON["pki"] "\"" }
		/^certificateValidityPeriod:/ && ENVIRON["lifetime"] != "" { $0 = $1 " " ENVIRON["lifetime"] "s" }
		/^encryptionAlgorithm:/ { $0 = $1 " " ENVIRON["key_type"] }
		{ print }
		/^kind: ClusterConfiguration/ && old && ENVIRON["key_type"] ~ /^ECDSA/ { print "featureGates: {PublicKeysECDSA: true}" }'
}
