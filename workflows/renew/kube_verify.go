package renew

import (
	"context"
	"fmt"
	"maps"
	"path"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane/planecheck"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/live"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/stepkit"
	"github.com/novatui/novatui/workflows/verify"
)

// The results of kube-call.sh other than an error.
const (
	callAccepted  = "accepted"
	callNoKubectl = "no-kubectl"
)

// callAPI returns the step that calls the node's own API server with admin.conf and with every renewed kubeconfig.
func (sb KubeCertSteps) callAPI(r planecheck.NodeRenewal) engine.Step {
	call, show := sb.buildCallCommand(r), showCerts(r)
	s := stepkit.New("kube-call", r.Node, remote.Read)
	s.Checks = sb.OnAll(r.Node, []remote.Command{call, show})
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		result := ""
		err := live.Poll(ctx, x, verify.Timeout, stepkit.ComponentPollInterval, s.Title, func(ctx context.Context) (bool, error) {
			out, err := x.Run(ctx, r.Node, call)
			if err == nil {
				result = remote.OneLine(script.Answer(out.Stdout)["result"])
			}
			return result == callAccepted || result == callNoKubectl, err
		})
		switch {
		case err != nil && result != "":
			return fmt.Errorf("%w: %w", msg.Error{Msg: msg.M("kubecerts.call-failed", "node", r.Node, "error", result)}, err)
		case err != nil:
			return err
		case result == callNoKubectl:
			x.Warn(msg.M("kubecerts.no-kubectl", "node", r.Node))
		}
		expiries, err := readExpiries(ctx, x, r.Node, show)
		if err != nil || len(expiries) == 0 {
			return err
		}
		first := slices.MinFunc(slices.Collect(maps.Values(expiries)), time.Time.Compare)
		return stepkit.SetAll(x, map[string]string{sb.slot("call", r.Node): result, sb.slot("until", r.Node): query.FormatDate(first)})
	}
	return s
}

func (sb KubeCertSteps) buildCallCommand(r planecheck.NodeRenewal) remote.Command {
	admin := sb.Host(r.Node).Path(adminConfig)
	// One object without a resourceVersion is read from etcd. Every authenticated user, and no other, may read /api.
	args := []string{r.Server, admin, "/api/v1/namespaces/kube-system"}
	for _, c := range r.Certs {
		switch {
		case c.Method == planecheck.ForKubelet:
			args = append(args, path.Join(path.Dir(admin), "kubelet.conf"), "/api")
		case c.Path != admin && c.KeyPath() == c.Path:
			args = append(args, c.Path, "/api")
		}
	}
	return stepkit.Quiet(script.Command("kube-call.sh", remote.Read, verify.Timeout, msg.M("command.kube-call"), args...))
}

// slot returns the name of a value that callAPI keeps. It has the node's number, because a node's name may have
// characters that a slot's must not.
func (sb KubeCertSteps) slot(what, node string) string {
	return fmt.Sprintf("kube-%s-%d", what, slices.Index(query.NodeNames(sb.In.Facts), node))
}

// Verify returns what the steps of callAPI observed, for the report.
func (sb KubeCertSteps) Verify(x *engine.Exec, _ etcdops.Facts) []verify.Proof {
	var dates, called []string
	var evidence []msg.Msg
	for _, r := range sb.Due.Nodes {
		if date, ok := x.Value(sb.slot("until", r.Node)); ok {
			dates = append(dates, date)
			names := listCertNames(r)
			for _, c := range r.Reissues {
				names = append(names, c.Spec.Use)
			}
			evidence = append(evidence, verify.Evidence(r.Node, msg.M("proof.certs.line", "path", names, "date", date)))
		}
		if result, _ := x.Value(sb.slot("call", r.Node)); result == callAccepted {
			called = append(called, r.Node)
		}
	}
	var proofs []verify.Proof
	if len(dates) > 0 {
		proofs = append(proofs, verify.New("kube-certs", msg.M("proof.certs.detail", "date", slices.Min(dates)), msg.Msg{}, evidence))
	}
	if len(called) > 0 {
		proofs = append(proofs, verify.New("kube-call", msg.M("proof.kube-call.detail", "nodes", called), msg.Msg{}, nil))
	}
	return proofs
}
