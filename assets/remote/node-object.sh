# node-object.sh save|delete ROOT NAME FILE: saves the YAML of a Node object as FILE, or deletes the object that FILE
# holds. The API server refuses to delete another one of that name, such as a node that has joined since.
#include lib.sh
#include admin-kubectl.sh
what=$1 root=$2 name=$3 file=$4
require_kubectl

read_uid() { sed -n 's/^  uid: \([0-9a-f-]*\)$/\1/p' "$1" 2>/dev/null | head -n 1; }

case $what in
	save)
		no_links "${file%/*}" "$file.part"
		mkdir -p -- "${file%/*}" || fail "mkdir ${file%/*}"
		admin_kubectl get node -o yaml -- "$name" >"$file.part" || exit 1
		[ -n "$(read_uid "$file.part")" ] || fail "kubectl did not return Node $name"
		settle "$file.part"
		mv -- "$file.part" "$file" || fail "mv $file.part"
		settle "${file%/*}"
		;;
	delete)
		uid=$(read_uid "$file")
		[ -n "$uid" ] || refuse "$file does not hold Node $name"
		printf '{"apiVersion":"v1","kind":"DeleteOptions","preconditions":{"uid":"%s"}}' "$uid" |
			admin_kubectl delete --raw "/api/v1/nodes/$name" -f - >/dev/null || exit 1
		;;
	*) fail "argument $what" ;;
esac
echo "result=${what}d"
