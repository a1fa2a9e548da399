package collect

import (
	"errors"
	"fmt"
	"net"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/server/v3/embed"

	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/objects"
)

// startMember runs a single etcd in this process.
func startMember(t *testing.T) (*embed.Etcd, *endpoint) {
	t.Helper()
	config := embed.NewConfig()
	config.Dir, config.LogLevel, config.UnsafeNoFsync = t.TempDir(), "fatal", true
	config.ListenClientUrls = []url.URL{{Scheme: "http", Host: "127.0.0.1:0"}}
	config.ListenPeerUrls = slices.Clone(config.ListenClientUrls)
	member, err := embed.StartEtcd(config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(member.Close)
	<-member.Server.ReadyNotify()
	e, err := newEndpoint("http://"+member.Clients[0].Addr().String(), new(net.Dialer).DialContext, identity{}, time.Now)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(e.close)
	return member, e
}

// TestLiveIndexDigestsLeasesAsTheFileDoes: without digests a lease that both sides of a split renew passes for a common
// change, and with other digests than the file's every member would seem to have diverged from its snapshots.
func TestLiveIndexDigestsLeasesAsTheFileDoes(t *testing.T) {
	t.Parallel()
	member, e := startMember(t)
	// Together the leases exceed gRPC's default limit of 4 MiB, as those of 7,000 nodes do.
	for _, key := range []string{"leases/a/4", "leases/a/3", "leases/a/2", "leases/a/1", "namespaces/kube-system"} {
		if _, err := e.kv.Put(t.Context(), "/prefix/"+key, key+strings.Repeat("x", 1200<<10)); err != nil {
			t.Fatal(err)
		}
	}
	member.Server.Backend().ForceCommit()

	file, err := etcddb.ReadIndex(filepath.Join(member.Config().Dir, "member/snap/db"))
	if err != nil {
		t.Fatal(err)
	}
	live, err := e.index(t.Context(), time.Minute, etcddb.Kubernetes{})
	if err != nil {
		t.Fatal(err)
	}
	file.Changes[4].Digest = 0 // The namespace is no lease.
	if !slices.Equal(live.Changes, file.Changes) {
		t.Errorf("the member lists\n%+v\nand its file has\n%+v", live.Changes, file.Changes)
	}
}

// Two members get the same writes with partly different values, so that every object has one revision in both.
func TestDiffComparesValuesAcrossHistories(t *testing.T) {
	t.Parallel()
	var files, live [2]etcddb.Index
	var want []string
	for side := range files {
		member, e := startMember(t)
		for i := range 3 * valuesPerRequest * valueReaders / 2 {
			name, value := fmt.Sprintf("c%04d", i), strings.Repeat("x", i*37)
			if side == 1 && i%7 == 0 {
				want, value = append(want, name), value+"y"
			} else {
				value += "x"
			}
			if _, err := e.kv.Put(t.Context(), "/registry/configmaps/default/"+name, value); err != nil {
				t.Fatal(err)
			}
		}
		// Writing a value again changes nothing.
		if _, err := e.kv.Put(t.Context(), fmt.Sprintf("/registry/configmaps/default/c%04d", 1+side), strings.Repeat("x", (1+side)*37+1)); err != nil {
			t.Fatal(err)
		}
		member.Server.Backend().ForceCommit()
		var errs [3]error
		files[side], errs[0] = etcddb.ReadIndex(filepath.Join(member.Config().Dir, "member/snap/db"))
		live[side], errs[1] = e.index(t.Context(), time.Minute, etcddb.Kubernetes{})
		errs[2] = e.digestValues(t.Context(), live[side], listLasting(live[side]))
		if err := errors.Join(errs[:]...); err != nil {
			t.Fatal(err)
		}
	}
	for name, pair := range map[string][2]etcddb.Index{"files": files, "members": live, "a file and a member": {files[0], live[1]}} {
		var got []string
		for _, o := range objects.Diff(pair[0], pair[1]).Changed {
			got = append(got, o.Name)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: changed are %v, want %v", name, got, want)
		}
	}
}
