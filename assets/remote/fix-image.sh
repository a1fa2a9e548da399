# fix-image.sh check|send|receive|pull ROOT IMAGE: copies an image between two containerds. The image "sandbox" is the one
# that containerd starts every pod with. check changes nothing; its status 4 means that the image is missing.
#include lib.sh
#include pod.sh
what=$1 root=$2 image=$3
patience=20
pod_runtime

if [ "$image" = sandbox ]; then
	# containerd 1 has it in the status of its CRI, and containerd 2 only in its config.
	image=$(pod_crictl info | sed -n 's/.*"sandboxImage": *"\([^"]*\)".*/\1/p' | head -n 1)
	image=${image:-$(lim 20 containerd config dump 2>/dev/null | sed -n "s/^ *sandbox\\(_image\\)\\{0,1\\} *= *[\"']\\([^\"']*\\).*/\\2/p" | head -n 1)}
	if [ -z "$image" ] && [ "$what" = check ]; then exit 0; fi
fi
if [ "$what" = check ]; then
	pod_crictl inspecti -q -- "$image" >/dev/null || exit 4
	exit 0
fi
if [ "$what" = pull ]; then exec crictl -r "$runtime" pull "$image"; fi
have ctr || refuse 'there is no ctr, which copies images'
if [ "$what" = send ]; then exec ctr -a "${runtime#unix://}" -n k8s.io images export - "$image"; fi
ctr -a "${runtime#unix://}" -n k8s.io images import - || fail "importing $image"
cat >/dev/null
# The CRI learns of a new image a moment later.
for _ in 1 2 3 4 5 6 7 8 9 10; do
	if pod_crictl inspecti -q -- "$image" >/dev/null; then exit 0; fi
	sleep 1
done
fail "$image is not among the images that the peer has sent"
