# Included by the scripts that run those of OpenShift; they set root.

# vendors SCRIPT WORDS…: runs one of the vendor's scripts. It may have to pull an image through the cluster's proxy.
# With the variables that are taken away it would delete the data directory, or start no API server.
vendors() {
	program=$root/usr/local/bin/$1
	shift
	[ -x "$program" ] || refuse "$program is not there"
	only_roots "$program" || refuse "others than root can change $program"
	if [ -f "$root/etc/mco/proxy.env" ]; then
		while IFS= read -r setting; do
			case $setting in HTTP_PROXY=* | HTTPS_PROXY=* | NO_PROXY=*) export "${setting?}" ;; esac
		done <"$root/etc/mco/proxy.env"
	fi
	unset ETCD_ETCDCTL_RESTORE ETCD_RESTORE_SKIP_MOVE_CP_STATIC_PODS
	"$program" "$@" </dev/null || fail "$program ended with status $?"
}
