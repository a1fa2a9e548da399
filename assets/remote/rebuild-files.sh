# rebuild-files.sh install|check|remove|check-removed|delete|delete-bundle|check-deleted files|pods ROOT DIR TAG: writes the files of the bundle DIR/files.tar
# (etcdops/data/fullbackup), or its other static pods, or takes them away again. What is in the way is renamed to
# PATH.novatui-TAG, and comes back with remove. delete then leaves no copy of a private key in DIR. The checks change
# nothing; their status 4 means no.
#include lib.sh
what=$1 group=$2 root=$3 dir=$4 tag=$5
sane "$dir"
items=$dir/files chosen=$dir/$group.chosen held=$root/etc/kubernetes/novatui

# each FUNCTION LIST: calls it for each line of the list that belongs to the group.
each() {
	while read -r number kind owner mode name <&3; do
		case $group:$kind in files:pod) continue ;; files:* | pods:pod) ;; *) continue ;; esac
		from=$items/$number to=$root$name
		"$1"
	done 3<"$2"
}

is_same() {
	case $kind in
		dir) [ -d "$to" ] ;;
		link) [ -L "$to" ] && [ "$(readlink -- "$to")" = "$(cat -- "$from")" ] ;;
		*) [ -f "$to" ] && [ ! -L "$to" ] && [ "$(sum "$to")" = "$(sum "$from")" ] ;;
	esac
}

# choose: lists what has to be written, and renames what is in its way.
choose() {
	if is_same; then return 0; fi
	if exists "$to"; then
		# The kubelet would run a renamed manifest too.
		[ "$kind" != pod ] || refuse "$to is there with other content"
		! exists "$to.novatui-$tag" || refuse "$to was written since this run renamed it to $to.novatui-$tag"
		: >"$from.renamed" || fail "writing $from.renamed"
		settle "$items"
		mv -- "$to" "$to.novatui-$tag" || fail "mv $to"
		settle "${to%/*}"
	fi
	printf '%s %s %s %s %s\n' "$number" "$kind" "$owner" "$mode" "$name" >>"$chosen.part" || fail "writing $chosen.part"
}

# place: a chosen path is this run's own, so an earlier try is moved away. The kubelet ignores names with a dot.
place() {
	[ -d "${to%/*}" ] || (umask 022 && mkdir -p -- "${to%/*}") || fail "mkdir ${to%/*}"
	part=${to%/*}/.${to##*/}.novatui-new
	keep "$part"
	case $kind in
		dir) part=$to && mkdir -p -- "$to" ;;
		link) ln -s -- "$(cat -- "$from")" "$part" ;;
		*) cp -- "$from" "$part" ;;
	esac || fail "writing $part"
	[ "$owner" = 0:0 ] || chown -h -- "$owner" "$part" || fail "chown $owner $to"
	[ "$kind" = link ] || chmod -- "$mode" "$part" || fail "chmod $mode $to"
	if [ "$kind" = dir ]; then return 0; fi
	[ -L "$to" ] || [ ! -d "$to" ] || refuse "$to is a directory"
	keep "$to"
	mv -- "$part" "$to" || fail "mv $part"
}

list_written() { printf '%s\n' "$to" "${to%/*}"; }

install() {
	if [ -f "$dir/$group.done" ]; then each place_missing "$chosen"; return; fi
	if [ ! -f "$chosen" ]; then
		if [ "$group" = files ]; then
			mkdir -p -- "$items" && tar -xmf "$dir/files.tar" -C "$items" || fail "unpacking $dir/files.tar"
			settle_all "$items"
		fi
		: >"$chosen.part" || fail "writing $chosen.part"
		each choose "$items/index"
		settle "$chosen.part"
		mv -- "$chosen.part" "$chosen" || fail "mv $chosen.part"
		settle "$dir"
	fi
	each place "$chosen"
	written=$(each list_written "$chosen" | sort -u)
	if have restorecon; then printf '%s\n' "$written" | restorecon -f - >/dev/null 2>&1; fi
	if [ "$group" = files ] && [ -f "$held/etcd.yaml" ]; then lease_run "$root" >"$held/held-by"; fi
	[ -z "$written" ] || printf '%s\n' "$written" | tr '\n' '\0' | xargs -0 sync 2>/dev/null || sync
	# The pods come last. A key that stayed here would outlive a `kubeadm reset`.
	if [ "$group" = pods ]; then group=files && delete_bundle && group=pods; fi
	: >"$dir/$group.done" || fail "writing $dir/$group.done"
	settle "$dir"
}

# delete_bundle: the checksums stay, by which delete recognizes the installed files.
delete_bundle() {
	if [ -f "$items/index" ]; then each delete_item "$items/index"; fi
	rm -rf -- "$dir/files.tar" "$dir/files.tar.part" "$dir/join" || fail "rm $dir/files.tar"
}

delete_item() {
	[ -f "$from" ] || return 0
	printf '%s\n' "$(sum "$from")" >>"$dir/files.sums" && rm -f -- "$from" || fail "rm $from"
}

# list_copies: what remove has taken away unchanged or half written.
list_copies() {
	[ -d "$dir/removed" ] && [ -f "$dir/files.sums" ] || return 0
	find "$dir/removed" -type f | while IFS= read -r f; do
		case $f in *.novatui-new | *.novatui-new.again*) ;; *) grep -qxF -- "$(sum "$f")" "$dir/files.sums" || continue ;; esac
		printf '%s\n' "$f"
	done
}

delete() {
	[ ! -f "$chosen" ] || refuse "the files of $dir are still installed"
	# An unpacking that was cut short has no index yet.
	[ -f "$items/index" ] || rm -rf -- "$items" || fail "rm $items"
	delete_bundle
	list_copies | while IFS= read -r f; do rm -f -- "$f" || fail "rm $f"; done || exit
	sync
}

check_deleted() {
	for f in "$dir/files.tar" "$dir/files.tar.part" "$dir/join"; do ! exists "$f" || exit 4; done
	[ -z "$(list_copies)" ] || exit 4
}

# is_there: the run itself edits a held manifest and moves it, and the kubelet rotates its certificate.
is_there() { exists "$to" || { [ "$kind" = held ] && exists "$root/etc/kubernetes/manifests/${to##*/}"; }; }
place_missing() { is_there || place; }
check_there() { is_there || exit 4; }

# take_away: into DIR/removed, where nothing reads it.
take_away() {
	if [ "$kind" = dir ]; then return 0; fi
	for f in "$to" "${to%/*}/.${to##*/}.novatui-new"; do keep "$f"; done
	if [ "$kind" = held ]; then
		for f in "${to##*/}" ".${to##*/}.novatui"; do keep "$root/etc/kubernetes/manifests/$f"; done
		keep "$held/held-by"
	fi
}

keep() {
	exists "$1" || return 0
	kept=$dir/removed${1#"$root"}
	while exists "$kept"; do kept=$kept.again; done
	mkdir -p -- "${kept%/*}" && mv -- "$1" "$kept" || fail "mv $1"
}

# was_renamed: the step that edits etcd's config leaves a copy under the same name, which was never the node's own.
was_renamed() { [ -f "$from.renamed" ] && exists "$to.novatui-$tag"; }

bring_back() {
	was_renamed || return 0
	if [ "$kind" = dir ]; then keep "$to"; fi
	exists "$to" || mv -- "$to.novatui-$tag" "$to" || fail "mv $to.novatui-$tag"
}

remove() {
	if [ -f "$chosen" ]; then
		each take_away "$chosen"
		sync
		# From here on the chosen paths are the node's own again.
		mv -- "$chosen" "$dir/$group.removed" || fail "mv $chosen"
		settle "$dir"
	fi
	if [ -f "$items/index" ]; then each bring_back "$items/index"; fi
	sync
}

check_back() { ! was_renamed || exists "$to" || exit 4; }

case $what in
	install) install && echo 'result=installed' ;;
	check)
		[ -f "$dir/$group.done" ] && [ -f "$chosen" ] || exit 4
		each check_there "$chosen"
		;;
	remove) remove && echo 'result=moved' ;;
	check-removed)
		[ ! -f "$chosen" ] || exit 4
		if [ -f "$items/index" ]; then each check_back "$items/index"; fi
		;;
	delete) delete && echo 'result=gone' ;;
	delete-bundle) delete_bundle && echo 'result=gone' ;;
	check-deleted) check_deleted ;;
	*) fail "argument $what" ;;
esac
