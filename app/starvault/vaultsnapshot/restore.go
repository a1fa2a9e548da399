package vaultsnapshot

import (
	"encoding/json"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text/untrusted"
)

// Situation names a list of steps. All but Preparation are alternatives.
type Situation string

// The situations of a restore.
const (
	Preparation  Situation = "prepare"
	HasLeader    Situation = "leader"
	OtherKeys    Situation = "other-keys"
	AllLost      Situation = "all-lost"
	MajorityLost Situation = "majority-lost"
)

// Procedure is what to do in one situation.
type Procedure struct {
	Situation Situation
	Title     msg.Msg
	Steps     []Step
}

// Step is an instruction with the lines to paste into bash, if any.
type Step struct {
	Text     msg.Msg
	Commands []string
}

// The commands use the HTTP API, because the name and flags of StarVault's own program are not published. read and
// printf are built into bash, so no secret becomes the argument of a process or a line of the history.
const (
	defineAPI    = `api() { curl -sS -w ' HTTP %{http_code}\n' -H @<(printf 'X-Vault-Token: %s\n' "$token") -X "$1" "$addr/v1/$2" "${@:3}"; }`
	defineUnseal = `unseal() { local share; read -rsp 'Share: ' share; printf '{"key":"%s"}' "$share" | api PUT sys/unseal -d @-; }`
	askAddress   = `read -rp 'Address: ' addr`
	askToken     = `read -rsp 'Token: ' token` //nolint:gosec // a prompt, not a credential
	showHealth   = `api GET sys/health`
	unseal       = `unseal`
	// The joining server verifies the leader itself, so it needs the CA that curl uses, as a JSON string.
	readCA     = `ca=$(awk '/BEGIN CERT/,/END CERT/ { sub(/\r/, ""); printf "%s\\n", $0 }' <"${CURL_CA_BUNDLE:-/dev/null}")`
	joinLeader = `printf '{"leader_api_addr":"%s","leader_ca_cert":"%s"}' "$leader" "$ca" | api POST sys/storage/raft/join -d @-`
)

// maxMembers bounds the members that get a peers.json: the list comes from the file.
const maxMembers = 9

// ListProcedures returns how to restore StarVault from the snapshot, which is at path.
func (s Snapshot) ListProcedures(path string) []Procedure {
	step := func(id string, commands ...string) Step {
		return Step{Text: msg.M("vaultbackup.step." + id), Commands: commands}
	}
	procedure := func(situation Situation, steps ...Step) Procedure {
		return Procedure{Situation: situation, Title: msg.M("vaultbackup.case." + string(situation)), Steps: steps}
	}
	upload := " --data-binary " + untrusted.Quote("@"+path)
	force := "api POST sys/storage/raft/snapshot-force" + upload
	join := step("join", askAddress, readCA, joinLeader, unseal)
	return []Procedure{
		procedure(Preparation,
			step("check", "novatui snapshot verify "+untrusted.Quote(path)+" --ask-shares"),
			step("define", defineAPI, defineUnseal),
			step("find-case", "novatui diagnose")),
		procedure(HasLeader,
			step("choose-leader", askAddress, askToken),
			step("restore", "api POST sys/storage/raft/snapshot"+upload),
			step("await-restore", showHealth)),
		procedure(OtherKeys,
			step("force-other", force),
			step("check-sealed", showHealth),
			step("unseal-each", askAddress, unseal)),
		procedure(AllLost,
			step("initialise", askAddress, `api PUT sys/init -d '{"secret_shares":1,"secret_threshold":1}'`),
			step("unseal-new", unseal, askToken),
			step("await-active", showHealth),
			step("force-new", force),
			step("await-sealed", showHealth),
			step("unseal-old", unseal),
			step("await-active", showHealth),
			step("remember-leader", `leader=$addr`),
			join),
		procedure(MajorityLost,
			step("fence"),
			step("peers", s.formatPeers()...),
			step("unseal-survivor", askAddress, unseal),
			step("await-active", showHealth),
			step("remember-leader", `leader=$addr`),
			join),
	}
}

// formatPeers returns for each member the command that makes it the only voter.
func (s Snapshot) formatPeers() []string {
	type peer struct {
		Member
		NonVoter bool `json:"non_voter"`
	}
	var commands []string
	for _, m := range s.Members[:min(len(s.Members), maxMembers)] {
		peers, _ := json.Marshal([]peer{{Member: m}}) // Strings always encode.
		commands = append(commands, "printf '%s' "+untrusted.Quote(string(peers))+" > raft/peers.json")
	}
	return commands
}
