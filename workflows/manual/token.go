package manual

import (
	"cmp"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/distro"
	"github.com/novatui/novatui/etcdops/distro/runbook"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// caPin is the hash in a token K10HASH::USER:PASSWORD of K3s or RKE2. A server without etcd data exits unless that is
// the hash of the cluster's CA (k3s-io/k3s, pkg/clientaccess/token.go: validateCAHash).
type caPin struct {
	hash, file string
	// inUnit means that systemd passes the token.
	inUnit bool
}

// findPin returns the pin of the token with which s joins, and whether the seed may have another CA by then. Which one
// a restore brings back is unknown, because the snapshot has it encrypted.
func (p Planner) findPin(s, seed server) (pin caPin, mayDiffer bool) {
	pin = caPin{hash: s.Distro.TokenCA, file: s.Distro.Path(s.layout.TokenFile)}
	if hasOwnToken(s) {
		token, _ := s.Distro.Find("token")
		file := s.Distro.Value("token-file")
		pin = caPin{hash: s.Distro.ConfiguredTokenCA, file: cmp.Or(file, token.File), inUnit: file == "" && token.Origin != distro.OriginConfig}
	}
	differs := seed.Distro.TokenCA != "" && seed.Distro.TokenCA != pin.hash
	return pin, pin.hash != "" && (differs || p.in.Request.Procedure == nodeops.ProcedureRestore)
}

func locateSentHash(s server) string { return s.Distro.Path("ca-hash" + s.suffix) }

// pinSteps give the token of s the hash from the token that the seed writes at each start. No password is sent.
func (p Planner) pinSteps(s, seed server) []runbook.Step {
	pin, mayDiffer := p.findPin(s, seed)
	if !mayDiffer {
		return nil
	}
	sent := locateSentHash(s)
	read := runOver(p.access, seed.Node, "grep", "-oE", "^K10[0-9a-f]{64}", seed.Distro.Path(p.layout.TokenFile))
	send := newLocalStep("ca-hash/"+s.Node, msg.M("runbook.ca-hash", "node", s.Node),
		read+" |\n"+writeOver(p.access, s.Node, sent), runOver(p.access, s.Node, "test", "-s", sent))
	send.Note = msg.M("runbook.ca-hash.note")
	c := append(chain{require(test("-s", sent), "skipped: send the CA hash")}, pin.replaceHash(s, "$old", "$new")...)
	update := s.newStep("pin", msg.M("runbook.pin"), c...)
	update.Verify = msg.M("runbook.pin.verify", "file", pin.file, "seed", seed.Node)
	return []runbook.Step{send, update}
}

// unpinSteps undo pinSteps.
func (p Planner) unpinSteps(s, seed server) []runbook.Step {
	pin, mayDiffer := p.findPin(s, seed)
	if !mayDiffer {
		return nil
	}
	c := append(chain{either(test("-s", locateSentHash(s)), "exit 0")}, pin.replaceHash(s, "$new", "$old")...)
	return []runbook.Step{s.newStep("rollback-pin", msg.M("runbook.rollback.pin"), c...)}
}

// replaceHash edits the token's file, unless the CA is the same. $old is the pin's hash, and $new the one that was sent.
func (pin caPin) replaceHash(s server, from, to string) chain {
	c := chain{
		"old=" + pin.hash, "new=$(" + command("grep -m 1 -oE '[0-9a-f]{64}$'", locateSentHash(s)) + ")",
		either(`[ "$new" != "$old" ]`, "exit 0"),
		command(`sed -i --follow-symlinks "s/`+from+"::/"+to+`::/g"`, pin.file),
		require(command(`grep -q "`+to+`::"`, pin.file), "the token is not in that file"),
	}
	if pin.inUnit {
		c = append(c, "systemctl daemon-reload")
	}
	return c
}
