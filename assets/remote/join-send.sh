# join-send.sh ROOT CONFIG KIND:PATH…: prints a tar of what another node needs to join, after the cluster's kubeadm config and
# a list of the paths that exist here, with their owners and modes. join-files.sh receives it. It changes nothing.
# The list ends with a line "end", and has the kind dir for a directory. CONFIG is empty unless no API server responds.
#include lib.sh
#include admin-kubectl.sh
root=$1 config=$2
shift 2
if [ -z "$config" ]; then
	require_kubectl
	config=$(admin_kubectl -n kube-system get configmap kubeadm-config -o 'jsonpath={.data.ClusterConfiguration}') || exit 1
fi
[ -n "$config" ] || refuse 'the ConfigMap kubeadm-config has no ClusterConfiguration'
printf '%s\n' "$config" | sed 's/^/|/'

for item in "$@"; do
	shift
	kind=${item%%:*} file=${item#*:}
	if [ -d "$root$file" ]; then kind=dir
	elif [ -f "$root$file" ]; then set -- "$@" ".$file"
	elif [ "$kind" = own ]; then continue
	else refuse "$file is missing"; fi
	printf '%s %s %s\n' "$kind" "$(stat -L -c '%u:%g %a' -- "$root$file")" "$file"
done
echo end
exec tar -chf - -C "$root/" -- "$@"
