#!/bin/sh
# Makes the file systems of the two images. Unlike those of Kubernetes they have a shell, which is
# bash under both names, and their programs in /usr/bin.
set -eu
root=$1 etcd=$2 server=$3 out=$4
tools='bash cat cp date env grep ionice ls mkdir mv nice rm rmdir sed sleep stat timeout wc'
libraries=$(for tool in $tools; do chroot "$root" ldd "/usr/bin/$tool"; done | grep -o '/[^ ]*' | sort -u)
for image in "$out/etcd" "$out/hyperkube"; do
	mkdir -p "$image/usr/bin" "$image/tmp"
	ln -s usr/bin "$image/bin"
	ln -s bash "$image/usr/bin/sh"
	for tool in $tools; do cp "$root/usr/bin/$tool" "$image/usr/bin/"; done
	for library in $libraries; do
		install -D "$root$(chroot "$root" readlink -f "$library")" "$image$library"
	done
done
cp "$etcd"/* "$out/etcd/usr/bin/"
cp "$server" "$out/hyperkube/usr/bin/"
for image in etcd hyperkube; do (cd "$out/$image" && tar -cf "../$image.layer" -- *); done
rm -r "$out/hyperkube"
