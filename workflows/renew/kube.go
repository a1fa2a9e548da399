package renew

import (
	"context"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/pki"
	"github.com/novatui/novatui/etcdops/controlplane/planecheck"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/stepkit"
)

// stepKubeCerts is the kind of the step that replaces a node's files.
const stepKubeCerts planning.StepKind = "kube-certs"

const (
	adminConfig = "/etc/kubernetes/admin.conf"
	pkiDir      = "/etc/kubernetes/pki"

	kubeCertsTimePerNode = 25 * time.Second
	kubeadmReadTimeout   = time.Minute
	// kubeadmChangeTimeout allows for kubeadm first trying to reach an API server that is down.
	kubeadmChangeTimeout = 3 * time.Minute
)

// FindDueKubeCerts returns what a request renews of Kubernetes; nothing unless its procedure is renew.
func FindDueKubeCerts(in *planning.Input) planecheck.Renewal {
	if in.Request.Procedure != nodeops.ProcedureRenew {
		return planecheck.Renewal{}
	}
	return planecheck.PlanRenewal(in.Facts, in.Verdict, in.Request.Nodes)
}

// ListReplacedKubeCerts returns the nodes on which a run that is being rolled back may have replaced certificates.
func ListReplacedKubeCerts(u *planning.UndoneRun) []planecheck.NodeRenewal {
	var replaced []planecheck.NodeRenewal
	for _, r := range FindDueKubeCerts(u.Input()).Nodes {
		if !u.HasBegun(stepKubeCerts, r.Node) {
			r.Certs = nil
		}
		r.Reissues = slices.DeleteFunc(r.Reissues, func(c pki.Reissue) bool { return !u.HasBegun(planning.CertKind(c.Spec.Use), r.Node) })
		if len(r.Certs)+len(r.Reissues) > 0 {
			replaced = append(replaced, r)
		}
	}
	return replaced
}

// KubeCertSteps builds the steps for the certificates and kubeconfigs of a kubeadm control plane that etcd does not use.
// planecheck.PlanRenewal decides which are due. Every command runs on the node that owns the file, and prints no private key.
type KubeCertSteps struct {
	*stepkit.Builder
	Due planecheck.Renewal
}

// newKubeCertSteps returns the steps for the builder's request.
func newKubeCertSteps(b *stepkit.Builder) KubeCertSteps {
	return KubeCertSteps{Builder: b, Due: FindDueKubeCerts(b.In)}
}

// Estimate returns how long the steps usually take.
func (sb KubeCertSteps) Estimate() time.Duration {
	return time.Duration(len(sb.Due.Nodes)) * kubeCertsTimePerNode
}

// EstimateKubeCerts is Steps.Estimate before there is a plan, for a renewal on n nodes.
func EstimateKubeCerts(f etcdops.Facts, n int) time.Duration {
	due := planecheck.PlanRenewal(f, etcdops.Verdict{}, query.NodeNames(f))
	return time.Duration(min(n, len(due.Nodes))) * kubeCertsTimePerNode
}

// AnyExpired reports whether a certificate that is renewed has expired already.
func (sb KubeCertSteps) AnyExpired() bool {
	return slices.ContainsFunc(sb.Due.Nodes, func(r planecheck.NodeRenewal) bool {
		return slices.ContainsFunc(r.Certs, func(c planecheck.DueCert) bool { return hasCertExpired(sb.In, r.Node, c) })
	})
}

func hasCertExpired(in *planning.Input, node string, c planecheck.DueCert) bool {
	return in.Facts.Expired(in.Node(node), nodeops.CertFacts{NotAfter: c.NotAfter})
}

// Renew returns the steps that replace the due certificates of some nodes, and restart a kubelet that got a new one.
func (sb KubeCertSteps) Renew(nodes ...string) []engine.Step {
	var steps []engine.Step
	for _, r := range sb.Due.Nodes {
		if !slices.Contains(nodes, r.Node) {
			continue
		}
		steps = append(steps, stepkit.Each(r.Reissues, ReissueSteps{sb.Builder}.issue)...)
		if len(r.Certs) > 0 {
			steps = slices.Concat(steps, []engine.Step{sb.replaceFiles(r)}, sb.restartKubelet(r))
		}
	}
	return steps
}

func (sb KubeCertSteps) replaceFiles(r planecheck.NodeRenewal) engine.Step {
	s, show := stepkit.New(stepKubeCerts, r.Node, remote.Change, "names", listCertNames(r)), showCerts(r)
	s.Checks, s.Guards = sb.OnAll(r.Node, []remote.Command{show}), sb.GuardIdentity(r.Node)
	if len(listFilesReadBy(r, stepkit.Kubelet)) > 0 { // A kubelet that exits over its certificate comes up with the new one, and starts etcd.
		s.Guards = append(s.Guards, sb.Guards(guard.RequireWAL([]string{r.Node}), guard.RequireSameHistory([]string{r.Node}))...)
	}
	for _, c := range r.Certs {
		s.Commands = append(s.Commands, sb.On(r.Node, sb.buildRenewCommand(r.Node, c), script.CheckTag(sb.In.Request.Tag)))
	}
	s.Probe = func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
		now, err := readExpiries(ctx, x, r.Node, show)
		return stepkit.DoneIf(!slices.ContainsFunc(r.Certs, func(c planecheck.DueCert) bool { return !now[c.Path].After(c.NotAfter) }), err)
	}
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		now, err := readExpiries(ctx, x, r.Node, show)
		for i, c := range r.Certs {
			if err == nil && !now[c.Path].After(c.NotAfter) {
				_, err = x.Run(ctx, r.Node, s.Commands[i].Command)
			}
		}
		return err
	}
	return s
}

func (sb KubeCertSteps) buildRenewCommand(node string, c planecheck.DueCert) remote.Command {
	h, tag := sb.Host(node), sb.In.Request.Tag
	kubeadm := h.Facts.Host.Kubeadm
	switch c.Method {
	case planecheck.ForKubelet:
		return script.Command("kube-certs.sh", remote.Change, kubeadmChangeTimeout, msg.M("command.kube-certs.kubelet", "path", c.Path),
			"kubelet", c.Path, tag, kubeadm, c.Subject)
	case planecheck.FromAdmin:
		return script.Command("kube-certs.sh", remote.Change, kubeadmChangeTimeout, msg.M("command.kube-certs.copy", "path", c.Path),
			"copy", c.Path, tag, h.Path(adminConfig))
	default:
		return sb.SkipDeadAPI(node, script.Command("cert-kubeadm.sh", remote.Change, kubeadmChangeTimeout, msg.M("command.cert-kubeadm", "phase", c.Name),
			kubeadm, c.Name, h.Path(pkiDir), c.Path, c.KeyPath(), tag))
	}
}

// SkipDeadAPI keeps a command of cert-kubeadm.sh from asking the API where that cannot succeed. kubeadm would try for
// ten seconds for each certificate. It asks only on a node without openssl, where the script cannot read the old one.
func (sb KubeCertSteps) SkipDeadAPI(node string, renew remote.Command) remote.Command {
	for _, r := range sb.Due.Nodes {
		adminExpired := slices.ContainsFunc(r.Certs, func(c planecheck.DueCert) bool {
			return c.Path == sb.Host(node).Path(adminConfig) && hasCertExpired(sb.In, node, c)
		})
		if r.Node == node && (adminExpired || !sb.In.Verdict.Quorum.Holds) {
			renew.Argv = append(slices.Clone(renew.Argv), "/dev/null")
		}
	}
	return renew
}

// Revert returns the steps that put a node's old files back, and restart a kubelet that is among their readers.
func (sb KubeCertSteps) Revert(r planecheck.NodeRenewal, stillValid guard.Rule) []engine.Step {
	run := sb.In.Undone.Request.Tag
	s := stepkit.New("kube-certs-back", r.Node, remote.Change, "names", listCertNames(r))
	var files []string
	for _, c := range r.Certs {
		files = append(files, c.KeyPath(), c.Path)
	}
	files = slices.Compact(files)
	for _, file := range files {
		back, err := sb.Host(r.Node).FileBack(file, run, sb.In.Request.Tag)
		s.Commands = append(s.Commands, sb.On(r.Node, back, err))
	}
	restored := stepkit.Quiet(script.Command("kube-certs.sh", remote.Read, kubeadmReadTimeout, msg.M("command.kube-certs.show"),
		append([]string{"restored", run}, files...)...))
	s.Checks, s.Probe = sb.OnAll(r.Node, []remote.Command{restored}), stepkit.ProbeSettings(r.Node, restored)
	s.Guards = sb.Guards(stillValid, sb.In.RequireIdentity([]string{r.Node}))
	return append([]engine.Step{s}, sb.restartKubelet(r)...)
}

func listCertNames(r planecheck.NodeRenewal) []string {
	names := make([]string, len(r.Certs))
	for i, c := range r.Certs {
		names[i] = c.Name
	}
	return names
}

func showCerts(r planecheck.NodeRenewal) remote.Command {
	args := []string{"show"}
	for _, c := range r.Reissues {
		args = append(args, c.Spec.Path)
	}
	for _, c := range r.Certs {
		args = append(args, c.Path)
	}
	return stepkit.Quiet(script.Command("kube-certs.sh", remote.Read, kubeadmReadTimeout, msg.M("command.kube-certs.show"), args...))
}

// readExpiries runs a command of showCerts, and returns when the certificate of each file expires.
func readExpiries(ctx context.Context, x *engine.Exec, node string, show remote.Command) (map[string]time.Time, error) {
	certs, err := stepkit.RunAndParse(ctx, x, node, show, controlplane.ParseCerts, "reading the certificates on")
	expiries := map[string]time.Time{}
	for _, c := range certs {
		expiries[c.Path] = c.NotAfter
	}
	return expiries, err
}

// ListKubeCertsLeft returns what a finished renewal leaves to the operator: the certificates on machines that it does not know.
func ListKubeCertsLeft(in *planning.Input) []msg.Msg {
	var kubeconfig, workers []msg.Msg
	for _, r := range FindDueKubeCerts(in).Nodes {
		for _, c := range r.Certs {
			expired := hasCertExpired(in, r.Node, c)
			if c.Path == in.Host(r.Node).Path(adminConfig) && kubeconfig == nil {
				kubeconfig = []msg.Msg{msg.M("kubecerts.todo.kubeconfig", "expired", expired, "date", query.FormatDate(c.NotAfter),
					"address", remote.Quote(in.Node(r.Node).Address), "path", remote.Quote(c.Path))}
			}
			if c.Method == planecheck.ForKubelet && expired {
				workers = []msg.Msg{msg.M("kubecerts.todo.workers")}
			}
		}
	}
	return append(kubeconfig, workers...)
}
