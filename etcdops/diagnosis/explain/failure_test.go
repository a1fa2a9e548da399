package explain

import (
	"fmt"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/logs/errorline"
	"github.com/novatui/novatui/etcdops/logs/logplatform"
	"github.com/novatui/novatui/etcdops/logs/logrules"
)

func TestEveryKindOfFailureHasItsWords(t *testing.T) {
	t.Parallel()
	x := &writer{newRanker(&input{platform: logplatform.Unknown})}
	for _, kind := range logrules.For(logrules.Errors).List {
		c := x.describeReading(reading{Failure: errorline.Failure{Kind: kind, Level: errorline.Exit, Object: "/oak", Clause: "oak"}})
		hasWords(t, Answer{Verdict: c.Title, Why: c.Why, Causes: []etcdops.Cause{c}})
	}
}

// TestErrorsAreReadInEveryFormat expects one answer to an error, however much of its line was quoted.
func TestErrorsAreReadInEveryFormat(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"open /srv/oak/.touch: read-only file system":                                                 "after disk errors",
		"open /etc/oak/server.key: permission denied":                                                 "(/etc/oak/server.key)",
		"open wal error: no locks available":                                                          "ext4 or XFS",
		"rename /srv/oak/member/wal.tmp /srv/oak/member/wal: permission denied":                       "ext4 or XFS",
		"open /srv/oak/member/snap: no such file or directory":                                        "unmounted",
		"write /proc/self/attr/exec: invalid argument":                                                "container-selinux",
		"x509: certificate specifies an incompatible key usage":                                       "clientAuth",
		"tls: client didn't provide a certificate":                                                    "without the required certificate",
		`unexpected TLS cipher suite "OAK"`:                                                           "cipher-suites",
		"cannot listen on TLS for 10.5.0.11:2380: KeyFile and CertFile are not presented":             "peer-key-file",
		`conflicting environment variable "ETCD_NAME" is shadowed by corresponding command-line flag`: "Remove the flag or the variable",
		"expected IP in URL for binding (https://oak-1:2380)":                                         "not a name",
		"fork/exec /opt/oak/etcd: permission denied":                                                  "noexec",
		"dial tcp 10.5.0.11:2379: connect: permission denied":                                         "outgoing",
		"dial tcp 10.5.0.11:2379: connect: cannot assign requested address":                           "source port",
		"remove /srv/oak/wal: device or resource busy":                                                "mount point",
		"open /opt/oak/etcd: text file busy":                                                          "another name",
		"fork/exec /opt/oak: resource temporarily unavailable":                                        "TasksMax",
		"invalid kernel parameter value vm.panic_on_oom=1 - expected 0":                               "CIS",
		"ops@oak-1: Permission denied (publickey)":                                                    "over SSH",
		"transport: authentication handshake failed: EOF":                                             "serves https",
		"a request against gateway will be ignored":                                                   "without a CN",
		"http2: frame too large":                                                                      "pass TCP",
		"No module named oak":                                                                         "interpreter",
		"error reading server preface: EOF":                                                           "TLS port",
		"discovery: cluster is full":                                                                  "discovery token",
		"unknown etcd version v3.0.99":                                                                "binary or image",
		"Expected node IP to be 10.5.0.11 got 10.5.0.21":                                              "second interface",
		"failed to remove member 1a2b: oak":                                                           "taken effect",
		"error adding member: oak":                                                                    "one node at a time",
		"failed to find member 1a2b in cluster 3c4d":                                                  "member list on all nodes",
		"failed to take etcd snapshot: oak":                                                           "destination",
		"grpc: received message larger than max (9 vs. 4)":                                            "size limit",
	} {
		for _, format := range []string{
			"%s", "2024-02-12 09:14:02.118230 C | etcdmain: %s", "Feb 12 09:14:02 oak-1 etcd[41]: %s",
			`{"level":"fatal","caller":"etcdmain/etcd.go:204","msg":"discovery failed","error":%q}`, `level=fatal msg=%q`,
		} {
			line := fmt.Sprintf(format, text)
			if got := render(explainPaste(t, line), "en"); !strings.Contains(got, want) {
				t.Errorf("%s: %q is missing in\n%s", line, want, got)
			}
		}
	}
}
