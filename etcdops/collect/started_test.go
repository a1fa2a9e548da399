package collect

import (
	"encoding/hex"
	"maps"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
)

// TestSettingsElsewhere: the forms in which units really start etcd, as systemd shows them.
func TestSettingsElsewhere(t *testing.T) {
	for name, c := range map[string]struct {
		command, environment, file, config, running string
		want                                        map[string]string // "FROM VALUE"
	}{
		"all in the env file": {command: "/opt/etcd/etcd", file: "ETCD_NAME=a\nETCD_DATA_DIR=/d\n", want: map[string]string{}},
		"flags": {command: "/usr/local/bin/etcd --name a --data-dir=/d -wal-dir /w --client-cert-auth --name b",
			want: map[string]string{"ETCD_NAME": "flag b", "ETCD_DATA_DIR": "flag /d", "ETCD_WAL_DIR": "flag /w", "ETCD_CLIENT_CERT_AUTH": "flag true"}},
		"flags from variables, through a shell": {
			command: `/bin/bash -c GOMAXPROCS=$(nproc) /usr/bin/etcd --name="${ETCD_NAME}" --data-dir="${ETCD_DATA_DIR}"`, file: "ETCD_NAME=a\nETCD_DATA_DIR=/d\nETCD_WAL_DIR=/w\n",
			want: map[string]string{}},
		"flags in a variable": {command: "/usr/bin/etcd $DAEMON_ARGS", file: `DAEMON_ARGS="--name a --data-dir=/d"` + "\n",
			want: map[string]string{"ETCD_NAME": "flag a", "ETCD_DATA_DIR": "flag /d"}},
		"variables of the unit": {command: "/usr/bin/etcd", environment: `ETCD_DATA_DIR=/d "ETCD_NAME=a b" LANG=C`, file: "ETCD_DATA_DIR=/e\n",
			want: map[string]string{"ETCD_NAME": "unit a b"}},
		"a configuration file turns the rest off": {command: "/usr/bin/etcd --config-file /c.yml --data-dir=/x", file: "ETCD_NAME=stale\n",
			config: "name: a\ndata-dir: /d\npeer-transport-security:\n  cert-file: /p.crt\nclient-transport-security: {cert-file: /s.crt}\nsnapshot-count: 10000\nwal-dir:\n",
			want: map[string]string{"ETCD_NAME": "/c.yml a", "ETCD_DATA_DIR": "/c.yml /d", "ETCD_PEER_CERT_FILE": "/c.yml /p.crt",
				"ETCD_CERT_FILE": "/c.yml /s.crt", "ETCD_SNAPSHOT_COUNT": "/c.yml 10000"}},
		"named by a variable":          {command: "/usr/sbin/etcd", file: "ETCD_CONFIG_FILE=/c.yml\n", config: "name: a", want: map[string]string{"ETCD_NAME": "/c.yml a"}},
		"another program starts it":    {command: "/usr/bin/snap run etcd.x", running: "/snap/bin/etcd --name=a", want: map[string]string{"ETCD_NAME": "flag a"}},
		"a folder of that name":        {command: "/opt/start /var/lib/etcd --name=a", want: map[string]string{}},
		"and it is down":               {command: "/usr/bin/snap run etcd.x", want: map[string]string{}},
		"what comes behind in a shell": {command: "/bin/sh -c etcd --name=a || logger etcd --name=b", want: map[string]string{"ETCD_NAME": "flag a"}},
	} {
		o := probeOutput{parts: []part{{"unit", []byte("Environment=" + c.environment + "\n")}}}
		if c.running != "" {
			o.parts = append(o.parts, part{"running", []byte("process=1 S\nargs=" + c.running + "\n")})
		}
		n := nodeops.NodeFacts{Service: nodeops.ServiceFacts{State: nodeops.ServiceStopped, Args: strings.Fields(c.command)}, Env: etcdconf.EnvFacts{Path: "/e"}}
		o.parts = append(o.parts, part{"env", []byte("path=/e\nreads=/e\n")}, part{"env.text", []byte("hex\n" + hex.EncodeToString([]byte(c.file)))})
		l, _, _ := o.launched(&n, o.files())
		values, from, err := etcdconf.NewInvocation(l).ResolveSettings([]byte(c.config))
		if err != nil {
			t.Errorf("%s: %v", name, err)
		}
		got := map[string]string{}
		for variable, value := range values {
			got[variable] = from[variable] + " " + value
		}
		if !maps.Equal(got, c.want) {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}
