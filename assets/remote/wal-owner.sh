# require_wal_of DIR OWNER: refuses unless the newest WAL file of a data directory has the metadata OWNER, in hexadecimal.
require_wal_of() {
	for wal in "$1"/member/wal/*.wal; do :; done
	od -An -v -tx1 -N 128 "$wal" 2>/dev/null | tr -d ' \n' | grep -q "$2" || refuse "$1 has no WAL of this member, so etcd must not start on it"
}
