# Where a master of OpenShift has its things. Included by scripts that set root.

# operated: whether this is one. Its manifest of etcd may be away.
operated() {
	resources=$root/etc/kubernetes/static-pod-resources
	[ -d "$resources/etcd-certs" ] || [ -f "$root/etc/kubernetes/manifests/etcd-pod.yaml" ]
}

# operated_away NAME: manifests of a component where the vendor's scripts and documents move them, also under
# another name. The folder of each revision has one too, which is the operator's. On RHCOS /root is a symlink.
operated_away() {
	lim 5 find -H "$root/home/core/assets/manifests-stopped" "$root/var/lib/etcd-backup" "$root/tmp" "$root/root" "$root/etc/kubernetes" \
		-maxdepth 1 -type f -name "*$1*" -size -512 -links 1 -user "$(id -u)" ! -perm -020 ! -perm -002 \
		\( -name "$1-pod.yaml" -o -exec grep -q "^{.*\"/etc/kubernetes/static-pod-resources/$1-pod-[0-9]" {} \; \) -print 2>/dev/null
}

# images_in <MANIFESTS: the images that manifests in JSON name, in their order.
images_in() { grep -o '"image": *"[^"]*"' | sed 's/.*"\([^"]*\)"$/\1/'; }
