package maintain

import (
	"cmp"
	"context"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/member"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/stepkit"
	"github.com/novatui/novatui/workflows/verify"
)

// Ciphers are those with which OpenShift encrypts. Every release knows the first, and 4.13 and later the second.
var Ciphers = []string{"aescbc", "aesgcm"}

// Encrypt switches OpenShift's encryption at rest on, or off, and waits until every object is written anew. Its
// operators do the work. What they have begun they end, so the way back is the other procedure.
func Encrypt(pl *draft.Planner, r planning.Request) (engine.Plan, error) {
	cipher, title := cmp.Or(r.Cipher, Ciphers[0]), msg.M("encrypt.title")
	if r.Procedure == nodeops.ProcedureDecrypt {
		cipher, title = nodeops.NoCipher, msg.M("decrypt.title")
	}
	p := draft.New(pl, r, title)
	p.Estimate(1)
	p.Kept(msg.M("encrypt.kept"))
	p.Afterwards(msg.M("encrypt.afterwards"))
	p.Guards(EncryptGuards(pl.In, nil)...)
	helper, ok := pl.In.ChooseHelper()
	if !ok {
		return p.Finish()
	}
	o := pl.OperatorVia(helper.Node)
	done := func(e etcdops.Encryption) bool { return e.Cipher == cipher && len(e.Pending) == 0 }
	set := o.Request(stepkit.New("cipher", o.Via, remote.Change, "cipher", cipher), pl.On(o.Via, o.Master().Encrypt(cipher), nil),
		func(k etcdops.KubernetesFacts) bool { return k.Operators.Encryption.Cipher == cipher })
	p.NoReturn("cipher", msg.M("encrypt.no-return"))
	p.Stage("cipher", set.Title, set)
	p.Stage("rewritten", msg.M("step.rewritten.title"), o.Await(stepkit.New("rewritten", o.Via, remote.Read),
		func(_ context.Context, _ *engine.Exec, now etcdops.OperatorFacts) bool { return done(now.Encryption) }))
	member.Settle(pl, o, p, nil)
	p.Stage("prove", msg.M("stage.prove"), pl.Verifier.FinalStep(nil, verify.Options{Also: func(_ *engine.Exec, f etcdops.Facts) []verify.Proof {
		e, lack := f.Kubernetes.Operators.Encryption, msg.Msg{}
		if !done(e) {
			lack = e.Message()
		}
		return []verify.Proof{verify.New("encryption", e.Message(), lack, nil)}
	}})...)
	return p.Finish()
}

func EncryptGuards(in *planning.Input, _ []string) []guard.Rule {
	differs := guard.RequireEncryptionChange(in.Request.Procedure == nodeops.ProcedureEncrypt)
	return append([]guard.Rule{differs, guard.RequireEncryptionSettled()}, member.OperatorRules(in, guard.RequireOperators())...)
}

// WhileEncryption offers a procedure where the cluster is healthy and the encryption is on, or off.
func WhileEncryption(on bool) func(etcdops.Facts, etcdops.Verdict) []string {
	return func(f etcdops.Facts, v etcdops.Verdict) []string {
		if e := f.Kubernetes.Operators.Encryption; v.State != etcdops.ClusterHealthy || e.Cipher == "" || e.On() != on {
			return nil
		}
		return query.MemberNodes(f)
	}
}
