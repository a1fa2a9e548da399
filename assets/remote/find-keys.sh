# find-keys.sh ROOT KEYFILE: lists the encryption configurations on this node with the names of their keys, and the
# copies of the API server's manifest that use one. It changes nothing, and sends no key.
#include lib.sh
#include pod.sh
root=$1 keyfile=$2

# search PATTERN DIR…: the small files that have a line with the pattern.
search() {
	pattern=$1
	shift
	lim 5 find "$@" -xdev -maxdepth 4 -type f -size -128 -exec grep -lIE -e "$pattern" -- {} + 2>/dev/null | head -n 100
}

set -- "$root/etc/kubernetes" "$root/var/lib/novatui" "$root/root"
manifests=$(search '^ *- *["'\'']?--encryption-provider-config=' "$@" | grep 'kube-apiserver[^/]*$' | sort -r)
printf '%s\n' "$manifests" | sed '/^$/d; s/^/manifest=/'
case $keyfile in /*/*) set -- "$@" "$root$(dirname -- "${keyfile#"$root"}")" ;; esac
{
	search 'kind"?: *"?EncryptionConfiguration' "$@"
	printf '%s\n' "$manifests" | while IFS= read -r f; do
		if [ -f "$f" ]; then sed -n 's/^ *- *["'\'']*--encryption-provider-config=\(\/[^"'\'' ]*\).*/\1/p' "$f"; fi
	done | while IFS= read -r f; do printf '%s\n' "$root${f#"$root"}"; done
} | sort -u | while IFS= read -r f; do
	if [ -f "$f" ]; then printf 'names=%s\nconfig=%s\n' "$(api_keys "$f")" "$f"; fi
done
