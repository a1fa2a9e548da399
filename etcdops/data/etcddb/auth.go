package etcddb

import (
	"bytes"
	"slices"

	"go.etcd.io/etcd/api/v3/authpb"
	"google.golang.org/protobuf/proto"
)

// The buckets of etcd's authentication (server/storage/schema/bucket.go).
const (
	bucketAuth      = "auth"
	bucketAuthUsers = "authUsers"
)

// maxRoots bounds the names that are kept from a file that anybody may have written.
const maxRoots = 100

// Auth is the state of etcd's authentication in a copy. A restore brings it back with the data.
type Auth struct {
	Enabled bool `json:"enabled,omitempty"`
	// Roots are the users with the root role.
	Roots []string `json:"roots,omitempty"`
}

func (a *Auth) readSetting(key, value []byte) error {
	if string(key) == "authEnabled" {
		a.Enabled = bytes.Equal(value, []byte{1})
	}
	return nil
}

func (a *Auth) readUser(key, value []byte) error {
	var user authpb.User
	name := string(key[:min(len(key), 256)])
	if len(a.Roots) < maxRoots && !slices.Contains(a.Roots, name) && proto.Unmarshal(value, &user) == nil && slices.Contains(user.GetRoles(), "root") {
		a.Roots = append(a.Roots, name)
	}
	return nil
}
