# cert-kubeadm.sh KUBEADM PHASE PKI FILE KEY TAG [KUBECONFIG]: has kubeadm renew a certificate. It writes a new
# private key as well and keeps neither of the old files, so both are copied first, as
# ….novatui-TAG. The key type and the lifetime stay. Only where the old certificate cannot be read does kubeadm take
# them from the cluster's configuration, with KUBECONFIG, by default admin.conf.
#include lib.sh
#include cert-model.sh
program=$1 phase=$2 pki=$3 tag=$6
for f in "$4" "$5"; do
	# env-back.sh looks for the old file beside the target of a link.
	if [ -L "$f" ]; then f=$(readlink -f -- "$f") || fail "readlink $f"; fi
	kept="$f.novatui-$tag"
	[ -f "$f" ] || refuse "$f is not there"
	no_links "$kept" "$kept.part"
	keep_old "$f" "$kept"
done
before=$(sum "$4")
if config=$(print_kubeadm_config "$program" "$4" "$pki"); then
	said=$(printf '%s\n' "$config" | lim 100 "$program" certs renew "$phase" --config /dev/stdin 2>&1)
else
	said=$(lim 100 "$program" certs renew "$phase" --cert-dir "$pki" ${7:+--kubeconfig "$7"} 2>&1 </dev/null)
fi || fail "kubeadm: $(printf '%s' "$said" | tail -n 3 | tr '\n' ' ')"
# It also ends well where it takes the authority for somebody else's, and renews nothing.
[ "$(sum "$4")" != "$before" ] || fail "kubeadm renewed nothing: $(printf '%s' "$said" | tail -n 3 | tr '\n' ' ')"
settle "${4%/*}"
echo 'result=renewed'
