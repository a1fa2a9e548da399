package action

import (
	"encoding/binary"
	"encoding/hex"
	"strconv"
	"strings"
)

// FormatOwner returns, in hexadecimal, the record near the start of each of a member's WAL files; empty for an invalid ID.
func FormatOwner(memberID, clusterID string) string {
	member, memberErr := strconv.ParseUint(memberID, 16, 64)
	cluster, clusterErr := strconv.ParseUint(clusterID, 16, 64)
	if memberErr != nil || clusterErr != nil {
		return ""
	}
	const memberField, clusterField = 1 << 3, 2 << 3 // etcdserverpb.Metadata
	return hex.EncodeToString(binary.AppendUvarint(append(binary.AppendUvarint([]byte{memberField}, member), clusterField), cluster))
}

// FormatJoinScript returns the sed script that gives a peer's manifest of etcd a member's name and list of members. The
// result joins the existing cluster, so it cannot bootstrap another one even if its data is lost later.
func FormatJoinScript(name, initialCluster string) string {
	return strings.Join([]string{
		`/^ *- --initial-cluster-state=/d`, `/^ *- --force-new-cluster/d`, `s#^\( *- --name=\).*#\1` + name + `#`,
		`s#^\( *- --initial-cluster\)=.*#\1=` + initialCluster + `\` + "\n" + `\1-state=existing#`,
	}, "\n")
}
