#!/bin/bash
# kubectl knows all that is asked of oc here, but without the word adm.
words=()
while [ $# -gt 0 ]; do
	[ "$1 ${2-}" = "adm certificate" ] || words+=("$1")
	shift
done
HOME=${HOME:-/root} exec /usr/libexec/kubectl "${words[@]}"
