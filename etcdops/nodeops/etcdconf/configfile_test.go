package etcdconf

import (
	"maps"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	kyaml "sigs.k8s.io/yaml"
)

// configFiles writes configuration files of etcd in the ways in which people do.
type configFiles struct{ *rand.Rand }

func (c configFiles) one(of ...string) string { return of[c.IntN(len(of))] }

// file makes one: comments, an empty line, quotes or none, sections in any place.
func (c configFiles) file() string {
	keys := map[string]string{
		"name": "master-1", "data-dir": "/var/lib/etcd", "initial-cluster": "a=https://10.0.0.1:2380,b=https://10.0.0.2:2380",
		"initial-cluster-state": "new", "initial-cluster-token": "it#s one", "listen-client-urls": "https://10.0.0.1:2379",
		"quota-backend-bytes": "8589934592", "log-outputs": "[stderr]",
	}
	var parts []string
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		value := keys[key]
		switch quote := c.one("", "'", `"`); {
		case c.IntN(6) == 0:
			continue
		case value[0] != '[' && quote != "":
			value = quote + value + quote
		}
		parts = append(parts, key+c.one(":", ": ", ":  ", " : ")+" "+value+c.one("", "", " ", "  # theirs", "\r"))
	}
	parts = append(parts, "client-transport-security:\n  cert-file: /a.crt\n  client-cert-auth: true\n  # name: no\n",
		c.one("# name: old", "", "peer-transport-security:\n    key-file: '/b.key'\n"), c.one("auto-compaction-mode:", "#"))
	c.Shuffle(len(parts), func(i, j int) { parts[i], parts[j] = parts[j], parts[i] })
	return c.one("", "---\n", "# This is the configuration file for the etcd server.\n\n") + strings.Join(parts, "\n") + c.one("", "\n")
}

// TestConfigFileIsEditedInPlace: etcd finds in the edited file what was asked for, and all else as it was.
func TestConfigFileIsEditedInPlace(t *testing.T) {
	c := configFiles{rand.New(rand.NewPCG(1, 2))}
	for i := range 16 {
		shell := shells(t)[i%len(shells(t))]
		text := c.file()
		want, err := parseConfig([]byte(text))
		if err != nil {
			t.Fatalf("%v\n%s", err, text)
		}
		file := filepath.Join(t.TempDir(), "etcd.conf")
		write(t, file, text)
		args := []string{"ETCD_INITIAL_CLUSTER_STATE=existing", "ETCD_INITIAL_CLUSTER=it's=https://10.0.0.9:2380", "ETCD_DISCOVERY="}
		for _, arg := range args {
			name, value, _ := strings.Cut(arg, "=")
			want[name] = value
		}
		if _, errOut, status := runScript(shell, "", "set-env.sh", append([]string{"set-config", file, "tag"}, args...)...); status != 0 {
			t.Fatalf("%v: status %d: %s\n%s", shell, status, errOut, text)
		}
		got, err := parseConfig([]byte(read(t, file)))
		if err != nil || !maps.Equal(got, want) {
			t.Fatalf("%v: %v\n%s\nbecame\n%s", shell, err, text, read(t, file))
		}
		if changed := changedLines(text, read(t, file)); changed > len(args) {
			t.Errorf("%d lines changed:\n%s\nbecame\n%s", changed, text, read(t, file))
		}
		if _, _, status := runScript(shell, "", "set-env.sh", append([]string{"check-config", file, "tag"}, args...)...); status != 0 || read(t, file+".novatui-tag") != text {
			t.Errorf("%v: afterwards: status %d; kept\n%s", shell, status, read(t, file+".novatui-tag"))
		}
	}
}

// changedLines counts lines of a new text that were not in the old one.
func changedLines(old, text string) int {
	n := 0
	for line := range strings.Lines(text) {
		if !strings.Contains(old+"\n", strings.TrimSuffix(line, "\n")+"\n") {
			n++
		}
	}
	return n
}

// TestConfigIsValidWhereEtcdSaysSo has the forms on which YAML libraries disagree. The judge is the one that etcd uses.
func TestConfigIsValidWhereEtcdSaysSo(t *testing.T) {
	for _, text := range []string{`name: "m1"# ours`, "log-outputs: [stderr]#x", "name: m1\n\t\ndata-dir: /d", "log-outputs:\n-\tstderr"} {
		_, want := kyaml.YAMLToJSON([]byte(text))
		if _, got := parseConfig([]byte(text)); (got == nil) != (want == nil) {
			t.Errorf("%q: got %v, and etcd %v", text, got, want)
		}
	}
}
