package postrestore

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/live"
	"github.com/novatui/novatui/workflows/stepkit"
	"github.com/novatui/novatui/workflows/verify"
)

const (
	// smokeLabel is on the test Deployment and its ReplicaSet. It is the same in every run, so a run also deletes what an
	// abandoned one left.
	smokeLabel = "app.kubernetes.io/name=novatui-smoke-test"
	// smokeManifest has no replicas: nothing is scheduled, and no image is pulled.
	smokeManifest = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: %[1]s
  labels: {app.kubernetes.io/name: novatui-smoke-test}
spec:
  replicas: 0
  selector:
    matchLabels: {app.kubernetes.io/name: novatui-smoke-test, app.kubernetes.io/instance: %[1]s}
  template:
    metadata:
      labels: {app.kubernetes.io/name: novatui-smoke-test, app.kubernetes.io/instance: %[1]s}
    spec:
      containers: [{name: pause, image: pause}]
`
	// controllerLimit allows for a controller manager that waits out the restored leader lease, and fills its caches.
	controllerLimit = time.Minute
	// slotTested is set once no check has failed and the test objects are deleted.
	slotTested = "smoke-tested"
)

// deniedByPolicy matches the refusals of admission control, which say nothing of the cluster's health. A webhook that
// cannot be called has another message.
var deniedByPolicy = regexp.MustCompile(`denied (the )?request|exceeded quota`)

// smokeTest holds the commands of the smoke test, which all run on one node.
type smokeTest struct {
	node, name                                            string
	create, cleanUp                                       remote.Command
	listObjects, listReplicaSets, readSecrets, showLeader remote.Command
}

func (sb postRestoreSteps) kubectl(effect remote.Effect, words ...string) remote.Command {
	brief := msg.Raw("kubectl " + strings.Join(words, " "))
	return script.Command("kubectl.sh", effect, kubectlTimeout, brief, append([]string{sb.In.Node(sb.Via).Root}, words...)...)
}

func (sb postRestoreSteps) newSmokeTest() smokeTest {
	const kinds = "deployments.apps,replicasets.apps"
	name := "novatui-smoke-test-" + strings.ToLower(sb.In.Request.Tag)
	list := func(kinds, label string) remote.Command {
		return stepkit.Quiet(sb.kubectl(remote.Read, "-n", "default", "get", kinds, "-l", label, "-o", "name"))
	}
	t := smokeTest{
		node: sb.Via, name: name,
		create: sb.kubectl(remote.Change, "-n", "default", "create", "--validate=false", "-f", "-"),
		// The ReplicaSet is named too: the garbage collector is a part of the controller manager, which may be down.
		cleanUp:     sb.kubectl(remote.Change, "-n", "default", "delete", kinds, "-l", smokeLabel, "--ignore-not-found", "--wait=false"),
		listObjects: list(kinds, smokeLabel), listReplicaSets: list("replicasets.apps", "app.kubernetes.io/instance="+name),
		readSecrets: script.Command("read-secrets.sh", remote.Read, kubectlTimeout, msg.M("postrestore.command.secrets"), sb.In.Node(sb.Via).Root),
		showLeader: stepkit.Quiet(sb.kubectl(remote.Read, "-n", "kube-system", "get", "lease", "kube-controller-manager",
			"-o", "jsonpath={.spec.renewTime} {.spec.holderIdentity}")),
	}
	t.create.Stdin = fmt.Sprintf(smokeManifest, name)
	return t
}

// SmokeTest returns the step that tries what a user would: create a Deployment, read the Secrets, see the ReplicaSet
// appear. It is one step so that a resumed run repeats all of it, and a failed check never skips the cleanup.
func (sb postRestoreSteps) SmokeTest() engine.Step {
	t := sb.newSmokeTest()
	s := stepkit.New("smoke-test", sb.Via, remote.Change, "name", t.name)
	s.Commands, s.Undo = sb.OnAll(sb.Via, []remote.Command{t.create, t.cleanUp}), sb.OnAll(sb.Via, []remote.Command{t.cleanUp})
	s.Checks = sb.OnAll(sb.Via, []remote.Command{t.listObjects, t.listReplicaSets, t.readSecrets, t.showLeader})
	s.Guards, s.Do = sb.GuardIdentity(sb.Via), t.run
	s.Probe = func(_ context.Context, x *engine.Exec) (engine.Probed, error) {
		_, tested := x.Value(slotTested)
		return stepkit.DoneIf(tested, nil)
	}
	s.Recheck = s.Probe
	s.Leave = func(ctx context.Context, x *engine.Exec) error {
		if _, tested := x.Value(slotTested); tested {
			return nil
		}
		return x.RunAll(ctx, s.Undo)
	}
	return s
}

func (t smokeTest) run(ctx context.Context, x *engine.Exec) error {
	proofs, err := t.check(ctx, x)
	if err == nil {
		err = recordPostRestoreProofs(x, proofs...)
	}
	if err != nil {
		return err
	}
	return x.Set(slotTested, "yes")
}

// check returns the three proofs. An error means that they could not be completed, or the test objects not deleted.
func (t smokeTest) check(ctx context.Context, x *engine.Exec) ([]verify.Proof, error) {
	left, err := x.Try(ctx, t.node, t.listObjects)
	switch {
	case err != nil:
		return nil, err
	case left.Exit == script.Refused:
		why := msg.M("proof.smoke-test.no-kubectl", "node", t.node, "error", summarizeKubectlError(left))
		return []verify.Proof{skipProof("create", why), skipProof("secrets", why), skipProof("controller", why)}, nil
	case len(bytes.TrimSpace(left.Stdout)) > 0:
		if err := t.deleteObjects(ctx, x); err != nil {
			return nil, err
		}
	}
	created, err := t.createDeployment(ctx, x)
	if err != nil {
		return nil, err
	}
	secrets, err := t.verifySecrets(ctx, x)
	if err != nil || created.Result != verify.Proved {
		return []verify.Proof{created, secrets, skipProof("controller", msg.M("proof.controller.no-deployment"))}, err
	}
	controller, err := t.awaitReplicaSet(ctx, x)
	if err != nil {
		return nil, err
	}
	return []verify.Proof{created, secrets, controller}, t.deleteObjects(ctx, x)
}

func skipProof(id string, why msg.Msg) verify.Proof {
	return verify.Skip(verify.New(id, msg.Msg{}, msg.Msg{}, nil), why)
}

// summarizeKubectlError returns the last line of a command's stderr, where kubectl has its error.
func summarizeKubectlError(r remote.Result) string {
	const most = 400
	text := strings.TrimSpace(string(r.Stderr))
	line := []rune(remote.OneLine(strings.TrimPrefix(text[strings.LastIndexByte(text, '\n')+1:], "refused: ")))
	return string(line[:min(len(line), most)])
}

func (t smokeTest) createDeployment(ctx context.Context, x *engine.Exec) (verify.Proof, error) {
	r, err := x.Try(ctx, t.node, t.create)
	var lack msg.Msg
	switch {
	case r.Exit == 0:
	case deniedByPolicy.Match(r.Stderr):
		return skipProof("create", msg.M("proof.create.denied", "error", summarizeKubectlError(r))), err
	default:
		lack = msg.M("proof.create.not", "node", t.node, "error", summarizeKubectlError(r))
	}
	return verify.New("create", msg.M("proof.create.detail", "name", t.name), lack, nil), err
}

func (t smokeTest) verifySecrets(ctx context.Context, x *engine.Exec) (verify.Proof, error) {
	r, err := x.Try(ctx, t.node, t.readSecrets)
	count, parseErr := strconv.Atoi(script.Answer(r.Stdout)["count"])
	detail, lack := msg.M("proof.secrets.detail", "count", count), msg.Msg{}
	switch {
	case r.Exit != 0 || parseErr != nil:
		lack = msg.M("proof.secrets.not", "node", t.node, "error", summarizeKubectlError(r))
	case count == 0:
		detail = msg.M("proof.secrets.none")
	}
	return verify.New("secrets", detail, lack, nil), err
}

// awaitReplicaSet waits for the Deployment controller. If nothing happens, the leader lease tells whether any controller
// manager was at work meanwhile.
func (t smokeTest) awaitReplicaSet(ctx context.Context, x *engine.Exec) (verify.Proof, error) {
	before, _, err := t.readLeader(ctx, x)
	if err != nil {
		return verify.Proof{}, err
	}
	var listed remote.Result
	err = live.Poll(ctx, x, controllerLimit, kubePollInterval, msg.M("postrestore.wait.replicaset"), func(ctx context.Context) (bool, error) {
		r, err := x.Try(ctx, t.node, t.listReplicaSets)
		if err == nil {
			listed = r
		}
		return r.Exit == 0 && len(bytes.TrimSpace(r.Stdout)) > 0, err
	})
	if !stepkit.HasTimedOut(ctx, err) {
		return verify.New("controller", msg.M("proof.controller.detail"), msg.Msg{}, nil), err
	}
	renewed, holder, err := t.readLeader(ctx, x)
	why := msg.M("proof.controller.idle", "holder", holder)
	switch {
	case listed.Exit != 0:
		why = msg.Raw(summarizeKubectlError(listed))
	case renewed == "":
		why = msg.M("proof.controller.no-lease")
	case renewed == before:
		why = msg.M("proof.controller.down", "holder", holder, "time", renewed)
	}
	return verify.New("controller", msg.Msg{}, msg.M("proof.controller.not", "seconds", int(controllerLimit.Seconds()), "why", why), nil), err
}

// readLeader returns when the controller managers' lease was renewed and on which host; nothing if it cannot be read.
func (t smokeTest) readLeader(ctx context.Context, x *engine.Exec) (renewed, holder string, err error) {
	r, err := x.Try(ctx, t.node, t.showLeader)
	renewed, holder = parseLeader(r.Stdout)
	return renewed, holder, err
}

// parseLeader reads "TIME HOST_UUID".
func parseLeader(out []byte) (renewed, holder string) {
	const longestHost = 253
	stamp, identity, _ := strings.Cut(string(out), " ")
	at, err := time.Parse(time.RFC3339Nano, stamp)
	if err != nil {
		return "", ""
	}
	host, _, _ := strings.Cut(identity[:min(len(identity), longestHost)], "_")
	return msg.Stamp(at), remote.OneLine(host)
}

// deleteObjects deletes until nothing is listed: the controller may create the ReplicaSet once more meanwhile.
func (t smokeTest) deleteObjects(ctx context.Context, x *engine.Exec) error {
	return live.Poll(ctx, x, controllerLimit, kubePollInterval, msg.M("postrestore.wait.cleanup"), func(ctx context.Context) (bool, error) {
		_, deleteErr := x.Run(ctx, t.node, t.cleanUp)
		left, listErr := x.Run(ctx, t.node, t.listObjects)
		err := errors.Join(deleteErr, listErr)
		return err == nil && len(bytes.TrimSpace(left.Stdout)) == 0, err
	})
}
