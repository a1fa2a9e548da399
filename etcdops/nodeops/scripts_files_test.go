package nodeops

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/remote/script"
)

// member is what a data directory holds.
var member = map[string]string{
	"etcd/member/snap/db": "db", "etcd/member/wal/0.wal": "wal", "etcd/.hidden": "h", "etcd/with space": "s",
}

func TestMoveAsideAndBack(t *testing.T) {
	for _, shell := range shells(t) {
		dir := tree(t, member)
		data, aside := dir+"/etcd", dir+"/etcd.novatui-tag"
		before := listing(t, data)

		// Held by a process: nothing moves.
		holder, err := os.Open(data + "/member/snap/db")
		if err != nil {
			t.Fatal(err)
		}
		_, errOut, status := runScript(shell, "", "move-aside.sh", data, aside, "0")
		if status != script.Refused || !strings.Contains(errOut, fmt.Sprint(os.Getpid())) || !maps.Equal(listing(t, data), before) {
			t.Errorf("%v: held: status %d, %s", shell, status, errOut)
		}
		_ = holder.Close()

		for _, want := range []string{"moved", "already"} {
			out, errOut, status := runScript(shell, "", "move-aside.sh", data, aside, "0")
			if status != 0 || scriptResult(out) != want {
				t.Errorf("%v: status %d, %s %s, want %s", shell, status, out, errOut, want)
			}
			if got := listing(t, aside); !maps.Equal(got, before) {
				t.Errorf("%v: set aside %v, want %v", shell, got, before)
			}
		}
		// Something is there again, and the place aside is taken.
		if err := os.Mkdir(data, 0o700); err != nil {
			t.Fatal(err)
		}
		if _, _, status := runScript(shell, "", "move-aside.sh", data, aside, "0"); status != script.Refused {
			t.Errorf("%v: status %d although the target exists", shell, status)
		}
		write(t, data+"/new", "x")
		if _, _, status := runScript(shell, "", "move-back.sh", data, aside, "0"); status != script.Refused {
			t.Errorf("%v: moved back over data: status %d", shell, status)
		}
		if err := os.Remove(data + "/new"); err != nil {
			t.Fatal(err)
		}
		for _, want := range []string{"moved", "already"} {
			out, errOut, status := runScript(shell, "", "move-back.sh", data, aside, "0")
			if status != 0 || scriptResult(out) != want || !maps.Equal(listing(t, data), before) {
				t.Errorf("%v: back: status %d, %s%s", shell, status, out, errOut)
			}
		}
		out, _, status := runScript(shell, "", "move-aside.sh", dir+"/none", dir+"/none.novatui-tag", "0")
		if status != 0 || scriptResult(out) != "nothing" {
			t.Errorf("%v: nothing to move: status %d, %s", shell, status, out)
		}
	}
}

func TestMoveAsideOfAMountPoint(t *testing.T) {
	for _, shell := range shells(t) {
		dir := tree(t, map[string]string{"x": ""})
		data := dir + "/mnt"
		mountTmpfs(t, data, "8m")
		for name, text := range member {
			p := data + strings.TrimPrefix(name, "etcd")
			if err := os.MkdirAll(filepath.Dir(p), 0o700); err != nil {
				t.Fatal(err)
			}
			write(t, p, text)
		}
		if err := os.Mkdir(data+"/lost+found", 0o700); err != nil {
			t.Fatal(err)
		}
		if _, _, status := runScript(shell, "", "move-aside.sh", data, data+".novatui-tag", "0"); status != script.Refused {
			t.Errorf("%v: a mount point was to be renamed: status %d", shell, status)
		}
		aside := data + "/novatui-tag"
		// A power cut in the middle left a part behind.
		if err := os.Mkdir(aside+".part", 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.Rename(data+"/with space", aside+".part/with space"); err != nil {
			t.Fatal(err)
		}
		for _, want := range []string{"moved", "already"} {
			out, errOut, status := runScript(shell, "", "move-aside.sh", data, aside, "1")
			if status != 0 || scriptResult(out) != want {
				t.Fatalf("%v: status %d, %s%s, want %s", shell, status, out, errOut, want)
			}
		}
		got := listing(t, data)
		if got["novatui-tag/member/snap/db"] != "db" || got["novatui-tag/.hidden"] != "h" ||
			got["novatui-tag/with space"] != "s" || got["member/"] != "" || len(got) != 10 {
			t.Errorf("%v: after the move %v", shell, got)
		}
		// A restored directory goes in beside it.
		if err := os.MkdirAll(aside+".new/member", 0o700); err != nil {
			t.Fatal(err)
		}
		write(t, aside+".new/member/db", "new")
		if _, _, status := runScript(shell, "", "place.sh", aside+".new", data, "1"); status != script.Refused {
			t.Errorf("%v: an incomplete restore was put in place: status %d", shell, status)
		}
		write(t, aside+".new.ok", "")
		for _, want := range []string{"placed", "already"} {
			out, errOut, status := runScript(shell, "", "place.sh", aside+".new", data, "1")
			if status != 0 || scriptResult(out) != want || read(t, data+"/member/db") != "new" {
				t.Fatalf("%v: place: status %d, %s%s, want %s", shell, status, out, errOut, want)
			}
		}
		// The way back is refused while the new data is there.
		if _, _, status := runScript(shell, "", "move-back.sh", data, aside, "1"); status != script.Refused {
			t.Errorf("%v: moved back over new data: status %d", shell, status)
		}
	}
}

func TestPlaceNeverClaimsOldData(t *testing.T) {
	for _, shell := range shells(t) {
		dir := tree(t, member)
		if _, _, status := runScript(shell, "", "place.sh", dir+"/etcd.novatui-t.new", dir+"/etcd", "0"); status != script.Refused {
			t.Errorf("%v: old data was taken for restored data: status %d", shell, status)
		}
	}
}

func TestScriptsRefuseInsanePaths(t *testing.T) {
	for _, p := range []string{"/", "/var", "/var/lib", "relative/path", "/etc/x", "/var/lib/../etc", "/tmp//x/y", "/usr/lib/x", ""} {
		if _, _, status := runScript(shells(t)[0], "", "move-aside.sh", p, p+".novatui-t", "0"); status != script.Refused {
			t.Errorf("%q: status %d", p, status)
		}
		if ValidateDataDir(p) == nil {
			t.Errorf("ValidateDataDir takes %q", p)
		}
	}
	for _, p := range []string{"/home/user", "/var/lib/etcd/", "/var/lib/etcd\nx", "/var/lib/novatui", "/x", "/var/lib/kubelet"} {
		if ValidateDataDir(p) == nil {
			t.Errorf("ValidateDataDir takes %q", p)
		}
	}
	for _, p := range []string{"/var/lib/etcd", "/data/etcd", "/home/user/etcd", "/var/lib/etcd with space/data"} {
		if err := ValidateDataDir(p); err != nil {
			t.Error(err)
		}
	}
	h := Host{Facts: NodeFacts{Root: "/tmp/lab/n1"}}
	if h.ValidateDataDir("/tmp/lab/n1/var/lib") == nil || h.ValidateDataDir("/tmp/lab/n1/var/lib/etcd") != nil {
		t.Error("below a Root the rules must be the same")
	}
}

func TestPutFile(t *testing.T) {
	content := make([]byte, 300_000)
	if _, err := rand.NewChaCha8([32]byte{}).Read(content); err != nil {
		t.Fatal(err)
	}
	raw := sha256.Sum256(content)
	sum, size := hex.EncodeToString(raw[:]), fmt.Sprint(len(content))
	for _, shell := range shells(t) {
		dir := tree(t, map[string]string{"x": ""})
		file := dir + "/snap 'x'.db"
		// Torn, then damaged: nothing appears under the final name.
		for what, stdin := range map[string]string{
			"torn": string(content[:100_000]), "damaged": string([]byte{^content[0]}) + string(content[1:]), "too much": string(content) + "X",
		} {
			_, errOut, status := runScript(shell, stdin, "put-file.sh", file, size, sum)
			if _, err := os.Stat(file); status != 1 || !os.IsNotExist(err) {
				t.Errorf("%v: %s: status %d, %s, %v", shell, what, status, errOut, err)
			}
		}
		for _, want := range []string{"stored", "already"} {
			out, errOut, status := runScript(shell, string(content), "put-file.sh", file, size, sum)
			info, err := os.Stat(file)
			if status != 0 || scriptResult(out) != want || err != nil || read(t, file) != string(content) ||
				info.Mode().Perm() != 0o600 {
				t.Fatalf("%v: status %d, %s%s, %v", shell, status, out, errOut, info)
			}
		}
		out, _, _ := runScript(shell, "", "sums.sh", file, dir+"/none")
		sums, err := ParseSums([]byte(out))
		if err != nil || len(sums) != 1 || sums[file].SHA256 != sum || sums[file].SizeBytes != int64(len(content)) {
			t.Errorf("%v: sums %v, %v", shell, sums, err)
		}
		write(t, dir+"/other", "other")
		if _, _, status := runScript(shell, string(content), "put-file.sh", dir+"/other", size, sum); status != script.Refused ||
			read(t, dir+"/other") != "other" {
			t.Errorf("%v: status %d over another file", shell, status)
		}
	}
}

func TestPutFileOnAFullDisk(t *testing.T) {
	dir := tree(t, map[string]string{"x": ""}) + "/small"
	mountTmpfs(t, dir, "64k")
	content := strings.Repeat("x", 200_000)
	raw := sha256.Sum256([]byte(content))
	sum := hex.EncodeToString(raw[:])
	for _, shell := range shells(t) {
		_, errOut, status := runScript(shell, content, "put-file.sh", dir+"/f.db", fmt.Sprint(len(content)), sum)
		if status != script.Refused || !strings.Contains(errOut, "no room") {
			t.Errorf("%v: status %d, %s", shell, status, errOut)
		}
		// The size was told wrong, so that it is noticed while writing only.
		_, errOut, status = runScript(shell, content, "put-file.sh", dir+"/f.db", "1000", sum)
		if _, err := os.Stat(dir + "/f.db"); status != 1 || !os.IsNotExist(err) {
			t.Errorf("%v: status %d, %s", shell, status, errOut)
		}
	}
}

// TestCopyDoesNotFillEtcdsDisk: a snapshot on the disk of a healthy member must leave
// it room, or the repair of one member ends another one.
func TestCopyDoesNotFillEtcdsDisk(t *testing.T) {
	disk := tree(t, map[string]string{"x": ""}) + "/disk"
	mountTmpfs(t, disk, "200m")
	if err := os.MkdirAll(disk+"/etcd/member/snap", 0o700); err != nil {
		t.Fatal(err)
	}
	write(t, disk+"/etcd/member/snap/db", strings.Repeat("x", 20<<20))
	for _, shell := range shells(t) {
		if _, errOut, status := runScript(shell, "", "make-run-dir.sh", disk+"/runs/a", disk+"/etcd"); status != 0 {
			t.Errorf("%v: with room: status %d, %s", shell, status, errOut)
		}
		write(t, disk+"/filler", strings.Repeat("x", 40<<20))
		_, errOut, status := runScript(shell, "", "make-run-dir.sh", disk+"/runs/b", disk+"/etcd")
		if _, err := os.Stat(disk + "/runs/b"); status != script.Refused || !strings.Contains(errOut, "no room") || !os.IsNotExist(err) {
			t.Errorf("%v: without room: status %d, %s", shell, status, errOut)
		}
		// On a file system of its own it takes nothing from etcd.
		if _, errOut, status := runScript(shell, "", "make-run-dir.sh", t.TempDir()+"/runs/c", disk+"/etcd"); status != 0 {
			t.Errorf("%v: elsewhere: status %d, %s", shell, status, errOut)
		}
		if err := os.Remove(disk + "/filler"); err != nil {
			t.Fatal(err)
		}
	}
}

func TestCheckSnapshot(t *testing.T) {
	members := `{"id":1,"peerURLs":["https://10.0.0.1:2380","https://etcd1:2380"],"name":"a"}` + "\x00\n\x00" + `"peerURLs":[broken]"peerURLs":["\x1b[31m"]`
	content := strings.Repeat("0123456789abcdef", 32*40)
	content = members + content[len(members):]
	raw := sha256.Sum256([]byte(content))
	sound := content + string(raw[:])
	for _, shell := range shells(t) {
		for want, text := range map[SnapshotHash]string{
			HashOK: sound, HashBad: "X" + sound[1:], HashMissing: content,
		} {
			file := tree(t, map[string]string{"s.db": text}) + "/s.db"
			out, errOut, status := runScript(shell, "", "check-snapshot.sh", file)
			c, err := ParseCheckSnapshot([]byte(out))
			if peers := []string{"https://10.0.0.1:2380", "https://etcd1:2380"}; !slices.Equal(c.PeerURLs, peers) {
				t.Errorf("%v: %s: peers %q", shell, want, c.PeerURLs)
			}
			all := sha256.Sum256([]byte(text))
			if status != 0 || err != nil || c.Hash != want || (c.EtcdSum == hex.EncodeToString(raw[:])) != (want == HashOK) || c.SizeBytes != int64(len(text)) || c.SHA256 != hex.EncodeToString(all[:]) {
				t.Errorf("%v: %s: status %d, %+v, %v %s", shell, want, status, c, err, errOut)
			}
			sums, _, _ := strings.Cut(out, "peers=")
			if out, _, status = runScript(shell, "", "check-snapshot.sh", file, "no-peers"); out != sums || status != 0 {
				t.Errorf("%v: %s: without peers it printed %q with status %d, want %q", shell, want, out, status, sums)
			}
		}
	}
}
