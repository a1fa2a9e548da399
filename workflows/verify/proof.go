// Package verify checks what a run has to leave behind, and records the results as proofs in its journal.
package verify

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
)

// ProofResult says what a proof showed.
type ProofResult string

// The results of a proof. Unproved is neither: it could not be checked.
const (
	Proved    ProofResult = "proved"
	Disproved ProofResult = "disproved"
	Unproved  ProofResult = "unproved"
)

// Proof is one thing that has to hold at the end of a run, and whether it does.
type Proof struct {
	Title    msg.Msg
	Result   ProofResult
	Detail   msg.Msg   // how it holds, or what is missing
	Evidence []msg.Msg // what each node said; plain strings in older journals
}

// New returns a proof that holds if lack is the zero message, and is disproved by lack otherwise.
func New(id string, detail, lack msg.Msg, evidence []msg.Msg) Proof {
	p := Proof{Title: msg.M("proof." + id), Result: Proved, Detail: detail, Evidence: evidence}
	if !lack.Zero() {
		p.Result, p.Detail = Disproved, lack
	}
	return p
}

// Skip returns p as a proof that could not be checked.
func Skip(p Proof, why msg.Msg) Proof {
	p.Result, p.Detail = Unproved, why
	return p
}

// IDs of the details of proofs that lack something which the run does not repair.
const (
	quotaLeft = "proof.alarm-quota" // only the quota is used up
	authLeft  = "auth.proof-denied" // etcd's authentication refused the check
	// OperatorsLeft says that only operators are missing that were unhealthy before the run.
	OperatorsLeft = "proof.operators.before"
)

// needsAnotherFix reports whether the proof lacks something that this run does not repair: waiting does not help.
func (p Proof) needsAnotherFix() bool {
	return p.Detail.ID == quotaLeft || p.Detail.ID == authLeft || p.Detail.ID == OperatorsLeft
}

// Missing returns the proofs that do not hold: those that were disproved, or, where
// there is none, what could not be checked.
func Missing(proofs []Proof) []Proof {
	lack := slices.DeleteFunc(slices.Clone(proofs), func(p Proof) bool { return p.Result != Disproved })
	if len(lack) == 0 {
		lack = slices.DeleteFunc(slices.Clone(proofs), func(p Proof) bool { return p.Result == Proved })
	}
	return lack
}

// OnlyUnverifiable reports whether nothing is left to prove but what Kubernetes does not report, and what another
// procedure has to repair.
func OnlyUnverifiable(left []Proof) bool {
	return !slices.ContainsFunc(left, func(p Proof) bool {
		return !p.needsAnotherFix() && (p.Result == Disproved || p.Title.ID != "proof.api" && p.Title.ID != "proof.api-writes")
	})
}

// Evidence returns a line of evidence about a node.
func Evidence(node string, what msg.Msg) msg.Msg {
	return msg.M("proof.line", "node", node, "what", what)
}

// quoteOutput returns a line of evidence that quotes a node's output.
func quoteOutput(node, said string) msg.Msg {
	if said = remote.OneLine(said); said == "" {
		return Evidence(node, msg.M("proof.line.silent"))
	}
	return Evidence(node, msg.Raw(said))
}

// proofSlot begins the names of the slots that hold the proofs of a run, one
// each, in order.
const proofSlot = "proof."

// Record writes the proofs to the journal of the run.
func Record(x *engine.Exec, proofs []Proof) error {
	for i, p := range proofs {
		if err := RecordAs(x, fmt.Sprintf("%02d", i), p); err != nil {
			return err
		}
	}
	// An earlier verification of this run may have had more proofs. Read skips an empty slot.
	for i := len(proofs); ; i++ {
		slot := fmt.Sprintf("%s%02d", proofSlot, i)
		if _, ok := x.Value(slot); !ok {
			return nil
		}
		if err := x.Set(slot, ""); err != nil {
			return fmt.Errorf("withdrawing a proof: %w", err)
		}
	}
}

// RecordAs writes one proof under a name, which sets its place: names that begin with a letter follow those of Record.
func RecordAs(x *engine.Exec, name string, p Proof) error {
	b, err := json.Marshal(p)
	if err != nil {
		return fmt.Errorf("keeping a proof: %w", err)
	}
	return x.Set(proofSlot+name, string(b))
}

// Read reads the proofs of a run from the values in its journal, in order.
func Read(values map[string]string) []Proof {
	var names []string
	for name := range values {
		if strings.HasPrefix(name, proofSlot) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	var proofs []Proof
	for _, name := range names {
		var p Proof
		if json.Unmarshal([]byte(values[name]), &p) == nil {
			proofs = append(proofs, p)
		}
	}
	return proofs
}
