# rebuild-images.sh pull|check ROOT RUNTIME IMAGE…: pulls the images that the container runtime lacks. check changes
# nothing; its status 4 means that one is missing.
#include lib.sh
#include pod.sh
what=$1 root=$2 runtime=$3
shift 3
patience=20
pod_runtime
for image in "$@"; do
	if pod_crictl inspecti -q "$image" >/dev/null; then continue; fi
	[ "$what" = pull ] || exit 4
	crictl -r "$runtime" pull "$image" || fail "crictl pull $image"
done
