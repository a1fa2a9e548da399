//go:build e2e && linux

package kubeadm_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/testkit/labtest"
)

// becomeOlder gives the same programs the name of the patch release before, so that kubeadm has something to upgrade.
const becomeOlder = `new=$(kubeadm version -o short); old=${new%.*}.$((${new##*.} - 1))
kubectl -n kube-system get configmap kubeadm-config -o yaml | sed "s/kubernetesVersion: $new/kubernetesVersion: $old/" | kubectl replace -f -
for name in kube-apiserver kube-controller-manager kube-scheduler; do
	image=$(sed -n 's/^ *image: //p' $manifests/$name.yaml)
	ctr -n k8s.io images tag "$image" "${image%:*}:$old"
	edit $name "s/:$new\$/:$old/"
done`

// runsItsManifests fails until the mirror pods are ready with the images of their manifests.
const runsItsManifests = allAreReady + `
[ "$(kubectl -n kube-system get pods -l tier=control-plane -o jsonpath='{.items[*].spec.containers[0].image}')" = "$(echo $(sed -n 's/^ *image: //p' $manifests/*.yaml))" ]`

// upgradeFlags let kubeadm do without a registry and a pod network.
const upgradeFlags = " -y -f --ignore-preflight-errors=all --skip-phases=preflight,addon"

const (
	beginUpgrade = `systemd-run -q --unit upgrade --collect kubeadm upgrade apply "$(kubeadm version -o short)"` + upgradeFlags
	isUpgrading  = `grep -q "kube-apiserver:$(kubeadm version -o short)" $manifests/kube-apiserver.yaml || { journalctl -u upgrade -n 5; exit 1; }`
	// killUpgrade ends it as a closed terminal does.
	killUpgrade = "systemctl kill -s KILL upgrade"
)

// encryptByHand turns encryption on in the manifest alone.
const encryptByHand = `mkdir /etc/kubernetes/enc
printf '%s\n' 'apiVersion: apiserver.config.k8s.io/v1' 'kind: EncryptionConfiguration' 'resources:' '- resources: [secrets]' \
	"  providers: [{aescbc: {keys: [{name: first, secret: $(head -c 32 /dev/urandom | base64)}]}}, {identity: {}}]" >/etc/kubernetes/enc/enc.yaml
edit kube-apiserver 's#^    - kube-apiserver$#&\n    - --encryption-provider-config=/etc/kubernetes/enc/enc.yaml#
	s#^    volumeMounts:$#&\n    - {mountPath: /etc/kubernetes/enc, name: enc}#
	s#^  volumes:$#&\n  - {name: enc, hostPath: {path: /etc/kubernetes/enc}}#'`

const (
	isEncrypting = `kubectl -n kube-system get pod -l component=kube-apiserver -o yaml | grep -q encryption-provider-config; ` + allAreReady
	writeSecret  = "kubectl create secret generic a-password --from-literal=a=b"
	readSecret   = "kubectl get secret a-password"
	// editConfig applies a sed script to the cluster's config.
	editConfig = `kubectl -n kube-system get configmap kubeadm-config -o yaml | sed '%s' | kubectl replace -f -`
)

var finishUpgrade = regexp.MustCompile(`kubeadm upgrade apply v[\d.]*\d`)

// The new manifest lacks the encryption that was added by hand, and has a feature gate from the cluster's config that no
// longer exists.
func TestInterruptedUpgradeGoesForward(t *testing.T) {
	labtest.OnlyFull(t)
	c := startCluster(t, kit.Places()[0], 1)
	const gate = "apiServer: {extraArgs: [{name: feature-gates, value: PodDisruptionConditions=true}]}"
	c.perform((*cluster).startKubelets, waitUntilWorking, on(becomeOlder+"\n"+encryptByHand), until(runsItsManifests+"\n"+isEncrypting),
		on(writeSecret), on(fmt.Sprintf(editConfig, "s/apiServer: {}/"+gate+"/")),
		on(beginUpgrade), until(isUpgrading), logged("kube-apiserver", "unrecognized feature gate"))
	during := c.readAllFiles()
	c.requireOutput(repairCommand+" || [ $? = 3 ]", "kubeadm is upgrading "+node1)
	if changed := listChangedFiles(during[node1], c.readAllFiles()[node1]); len(changed) > 0 {
		t.Errorf("files were changed beside kubeadm: %s", changed)
	}
	c.perform(on(killUpgrade))
	c.requireOutput("novatui status", "was interrupted")
	out := c.runOrFail(repairCommand)
	c.perform(waitUntilWorking, on(isUpgrading+"\n"+readSecret))
	if !strings.Contains(out, "edit configmap kubeadm-config") || !finishUpgrade.MatchString(out) {
		t.Fatalf("the result does not say how to finish the upgrade:\n%s", out)
	}
	const encryption = `apiServer: {extraArgs: [{name: encryption-provider-config, value: /etc/kubernetes/enc/enc.yaml}], ` +
		`extraVolumes: [{name: enc, hostPath: /etc/kubernetes/enc, mountPath: /etc/kubernetes/enc}]}`
	c.perform(on(`printf '#!/bin/sh\nsed -i "s#apiServer: {.*#%s#" "$1"' '`+encryption+`' >/root/editor; chmod +x /root/editor
		EDITOR=/root/editor kubectl -n kube-system edit configmap kubeadm-config`),
		on(finishUpgrade.FindString(out)+upgradeFlags), waitUntilWorking, on(readSecret))
	if out := c.runOrFail("novatui status"); strings.Contains(out, "upgrade") {
		t.Errorf("the upgrade is still reported:\n%s", out)
	}
	c.requireNoKeyInRuns()
}

// The record is from before the encryption. The second time the agent cannot run, so no mirror pod knows better.
func TestGoingBackKeepsANewKey(t *testing.T) {
	labtest.OnlyFull(t)
	c := startCluster(t, kit.Places()[0], 1)
	c.perform((*cluster).startKubelets, waitUntilWorking, awaitRecord, on(encryptByHand), until(isEncrypting), on(writeSecret))
	for _, agent := range []string{"", "rm -rf /var/lib/novatui/bin; touch /var/lib/novatui/bin"} {
		c.perform(until(isEncrypting), on(agent+"\nadd_flag kube-apiserver --event-ttl=soon"), exited("kube-apiserver"))
		c.runOrFail("cp -r " + c.Path(node1, "/var/lib/novatui/baseline") + " kept\n" + repairCommand + " && cp -r kept/. " + c.Path(node1, "/var/lib/novatui/baseline"))
		c.perform(waitUntilWorking, on(readSecret+"; grep -q encryption-provider-config $manifests/kube-apiserver.yaml"))
	}
}

// The new flag is innocent: the kubeconfig is at fault, and no earlier version of that is kept.
func TestUselessTrialsAreUndone(t *testing.T) {
	labtest.OnlyFull(t)
	c := startCluster(t, kit.Places()[0], 1)
	c.perform((*cluster).startKubelets, waitUntilWorking, until(allAreReady),
		on(`sed -i 's/^current-context: .*/current-context: gone/' /etc/kubernetes/scheduler.conf; add_flag kube-scheduler --profiling=false`), exited("kube-scheduler"))
	before := c.readAllFiles()
	c.requireOutput(repairCommand+" || true", "No change has helped")
	if changed := listChangedFiles(before[node1], c.readAllFiles()[node1]); len(changed) > 0 {
		t.Errorf("other files than before the run: %s", changed)
	}
	c.requireOutput(repairCommand+" || true", "Not repaired")
}

// The first trial takes out what the error names, and only the second, which undoes the entire edit, helps.
func TestTrialsAreResumedAndRolledBack(t *testing.T) {
	labtest.OnlyFull(t)
	c := startCluster(t, kit.Places()[0], 1)
	c.perform((*cluster).startKubelets, waitUntilWorking, until(allAreReady))
	working := c.readAllFiles()
	c.perform(on(`edit kube-scheduler 's/^    - kube-scheduler$/&\n    - --no-such-flag=1/; s/^    - --leader-elect=true$/&\n    - surplus/'`), logged("kube-scheduler", "no-such-flag"))
	broken := c.readAllFiles()
	c.fixWithInterruptions(node1, 0)
	c.perform(waitUntilWorking)
	if changed := listChangedFiles(working[node1], c.readAllFiles()[node1]); len(changed) > 0 {
		t.Errorf("other files than before the edit: %s", changed)
	}
	c.runOrFail("novatui rollback " + lastRun)
	if changed := listChangedFiles(broken[node1], c.readAllFiles()[node1]); len(changed) > 0 {
		t.Errorf("after the rollback there are other files than before the run: %s", changed)
	}
}
