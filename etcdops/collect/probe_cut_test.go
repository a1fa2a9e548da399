package collect

import (
	"encoding/hex"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops/nodeops"
)

// TestCutOffProbe: wherever the answer of a node is cut off, nothing is taken for gone
// that is there. A member without its log must not be started, and one that is said to
// have none would be thrown out of the cluster. No certificate is bad, and no tool missing,
// because a busy node took too long to tell of it.
func TestCutOffProbe(t *testing.T) {
	made, _ := keyPair(t)
	certificate := hex.EncodeToString([]byte(made))
	whole := "MARK env\npath=/etc/etcd.env\nexists=1\nMARK env.text\nhex\n" + fmt.Sprintf("%x", "ETCD_DATA_DIR=/var/lib/etcd\n") +
		"\nMARK cert\nuse=server\npath=/s.pem\nMARK cert.text\nhex\n" + certificate +
		"\nMARK cert.public\n\nMARK data\npath=/var/lib/etcd\nexists=1\nmember=1\nwalfiles=1\ndu=4\nholders=12\n" +
		"MARK wal\npath=/var/lib/etcd/member/wal\ninside=1\nexists=1\nwalfiles=1\nMARK journal\n{}\nMARK version.etcdutl\npath=/e\nstamp=1\netcdutl version: 3.6.14\nMARK end\n"
	seen := 0
	for end := range len(whole) + 1 {
		o := probeOutput{parts: splitProbe([]byte(whole[:end]), "MARK"), complete: strings.HasSuffix(whole[:end], "end\n")}
		var n nodeops.NodeFacts
		o.fill(&n, nodeops.Config{})
		for _, c := range n.Certs {
			if c.Error != "" {
				t.Errorf("after %q: certificate %+v", whole[:end], c)
			}
		}
		if _, err := n.Versions.SnapshotTool(); errors.Is(err, nodeops.ErrToolMissing) {
			t.Errorf("after %q: %v", whole[:end], err)
		}
		if n.Data.Error != "" || n.WAL.Error != "" {
			continue
		}
		seen++
		if !n.Data.Exists || !n.Data.HasWAL || !n.WAL.HasWAL {
			t.Errorf("after %q: data %+v, wal %+v", whole[:end], n.Data, n.WAL)
		}
	}
	if seen < 2 {
		t.Errorf("only %d of the answers told of the log", seen)
	}
}
