//go:build e2e && linux

package kubeadm_test

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const (
	encryptionConfig = "/etc/kubernetes/pki/encryption.yaml"
	enableEncryption = `add_flag kube-apiserver --encryption-provider-config=` + encryptionConfig
	rewriteSecrets   = `kubectl get secrets -A -o json | kubectl replace -f -`
)

// The keys, of 32 bytes each.
const (
	oldKey = "the-key-of-the-backup-0123456789"
	newKey = "the-key-made-afterwards-01234567"
)

func provider(kind, name, key string) string {
	return fmt.Sprintf("{%s: {keys: [{name: %s, secret: %s}]}}", kind, name, base64.StdEncoding.EncodeToString([]byte(key)))
}

// writeProviders writes the encryption configuration for Secrets.
func writeProviders(providers ...string) string {
	return `cat >` + encryptionConfig + ` <<end
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources: [{resources: [secrets], providers: [` + strings.Join(providers, ", ") + `, {identity: {}}]}]
end
`
}

// operatorRuns runs a script in the operator's shell.
func operatorRuns(script string) step {
	return func(c *cluster) error {
		out, err := c.operate("set -eo pipefail\n" + script)
		c.note("$ %s\n%s", script, out)
		return err
	}
}

// saveFullBackup leaves a snapshot and each node's archive on the operator's machine.
func saveFullBackup(c *cluster) error {
	c.hasBackup = true
	return operatorRuns(`mkdir -m 700 backups; novatui snapshot save --full backups`)(c)
}

// moveBackupToNode leaves the backup where a job on the first node would.
func moveBackupToNode(c *cluster) error {
	dir := filepath.Join(c.Operate(c.ctx).Dir, "backups")
	files, err := os.ReadDir(dir)
	for _, file := range files {
		content, readErr := os.ReadFile(filepath.Join(dir, file.Name()))
		err = errors.Join(err, readErr, os.WriteFile(c.Path(node1, filepath.Join(filepath.Dir(backupPath), file.Name())), content, 0o600))
	}
	return errors.Join(err, os.RemoveAll(dir))
}

// readAcrossRotation runs after the old key has left the node: only the backup has it, and only the node has the new one.
const readAcrossRotation = `snapshot=$(echo backups/*.db)
novatui snapshot get live secret shop/db --debug | grep 'password: c2VlZGVk'
novatui snapshot get $snapshot secret shop/db --debug | grep 'password: c2VlZGVk'
novatui snapshot diff $snapshot live -o json --debug >diff.json
if grep '"Secret"' diff.json; then exit 1; fi
mkdir alone; cp $snapshot alone/etcd.db
novatui snapshot diff alone/etcd.db live 2>&1 | tee diff.txt
grep 'could not be decrypted' diff.txt; grep -E 'Secret +shop +db|Secret +shop/db' diff.txt
if novatui snapshot get alone/etcd.db secret shop/db; then exit 1; fi
novatui snapshot get alone/etcd.db secret shop/db --encryption-config backups/*.tar.gz | grep 'password: c2VlZGVk'
novatui snapshot save alone/now.db
novatui snapshot get alone/now.db secret shop/db | grep 'password: c2VlZGVk'
rm -r alone`

// expectRefusal plans the recommended restore, which must be refused for some reasons.
func expectRefusal(reasons ...string) step {
	return func(c *cluster) error {
		c.t.Cleanup(c.searchForKeys)
		var plan string
		if err := c.waitFor(settleLimit, func() error {
			if plan = regexp.MustCompile(`novatui plan restore .*`).FindString(c.readScreen()); plan == "" || !onlyEmpty(c.observe()) {
				return errors.New("no restore is recommended")
			}
			return nil
		}); err != nil {
			return err
		}
		out, err := c.operate(plan + " --debug")
		c.note("$ %s\n%s", plan, out)
		if err == nil {
			return fmt.Errorf("the restore is not refused:\n%s", out)
		}
		for _, reason := range reasons {
			if !regexp.MustCompile(reason).MatchString(unwrap(out)) {
				return fmt.Errorf("the refusal does not say %q:\n%s", reason, out)
			}
		}
		return nil
	}
}

// runOverriding runs a command that must be refused, and then again with the phrases that it asks for.
func (c *cluster) runOverriding(line string) (refusal, out string, err error) {
	refusal, err = c.operate(line)
	c.note("$ %s\n%s", line, refusal)
	if err == nil {
		return refusal, "", errors.New(line + " is not refused")
	}
	line += " " + strings.Join(slices.Compact(slices.Sorted(slices.Values(overrideHint.FindAllString(unwrap(refusal), -1)))), " ")
	out, err = c.operate(line)
	c.note("$ %s\n%s", line, out)
	return refusal, out, err
}

// restoreAndRollBack goes to the backup's key, with a kill in both of its steps, and back. Each time, the Secret is
// readable only with the right key.
func restoreAndRollBack(c *cluster) error {
	c.t.Cleanup(c.searchForKeys)
	snapshot, err := c.shell(node1, "echo -n "+filepath.Dir(backupPath)+"/*.db")
	if err != nil {
		return err
	}
	refusal, out, err := c.runOverriding("novatui plan restore --out plan.json --debug --snapshot " + node1 + ":" + snapshot)
	apply := regexp.MustCompile(`novatui apply .*?(--confirm[= ]\S+).*`).FindStringSubmatch(out)
	if err != nil || apply == nil || !regexp.MustCompile(`has no key key1 \(aesgcm\).* is master-1:/opt/backup/master_files_`).MatchString(unwrap(refusal)) {
		return errors.Join(err, fmt.Errorf("planning the restore:\n%s\n%s", refusal, out))
	}
	resume := "novatui resume " + apply[1]
	c.expectOutput(fmt.Sprintf(killAtStep, apply[0], "encryption-stage/"), "status 137$")
	c.expectOutput(fmt.Sprintf(killAtStep, resume, "encryption-config/"), "status 137$")
	if err := operatorRuns(resume + " --debug")(c); err != nil {
		return err
	}
	if err := waitUntilWorking(c); err != nil {
		return err
	}
	if _, _, err := c.runOverriding(`novatui rollback "$(ls state/novatui/runs | tail -n 1)" --debug ` + apply[1]); err != nil {
		return err
	}
	return waitUntilWorking(c)
}

// searchForKeys fails if a key is in any file that novatui has written, here or on a node. The backups are compressed.
func (c *cluster) searchForKeys() {
	dirs, searched := []string{c.Operate(c.ctx).Dir}, 0
	for _, node := range c.Nodes() {
		dirs = append(dirs, c.Path(node, "/var/lib/novatui"))
	}
	for _, dir := range dirs {
		filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
			if err != nil || !entry.Type().IsRegular() {
				return nil
			}
			content, _ := os.ReadFile(path)
			searched++
			for _, key := range []string{oldKey, newKey} {
				if bytes.Contains(content, []byte(key)) || bytes.Contains(content, []byte(base64.StdEncoding.EncodeToString([]byte(key)))) {
					c.t.Errorf("%s has an encryption key", path)
				}
			}
			return nil
		})
	}
	if searched == 0 {
		c.t.Error("no file was searched for keys")
	}
}

func restartAPIServers(c *cluster) error {
	return errors.Join(on(`kill_containers kube-apiserver`)(c), waitUntilWorking(c))
}

var encryptionSituations = []situation{
	{
		// The nodes were set up again from a playbook that generates the key.
		name: "encryption-key-replaced-3", nodes: 3,
		atBoot: []step{on(writeProviders(provider("aescbc", "key1", oldKey)) + enableEncryption)},
		live: []step{
			on(rewriteSecrets, node1), saveFullBackup,
			on(writeProviders(provider("aescbc", "key1", newKey)), node1, node2), on(writeProviders(provider("aescbc", "key2", newKey)), node3),
			on(deleteData),
			expectRefusal(`on master-1, master-2: \S+ has a different key under the name key1`, `on master-3: \S+ has no key key1`, `The right config is \S+/backups/master_files_`),
		},
		symptom: onlyEmpty,
		causes:  []cause{at(emptyCluster, node1)}, effects: []cause{at(emptyCluster + "|initial-cluster-mismatch|" + dataLost)},
	},
	{
		name: "encryption-key-rotated-1", nodes: 1,
		atBoot: []step{on(writeProviders(provider("aesgcm", "key1", oldKey)) + enableEncryption)},
		live: []step{
			on(rewriteSecrets), saveFullBackup,
			on(writeProviders(provider("secretbox", "key2", newKey), provider("aesgcm", "key1", oldKey))), restartAPIServers,
			on(rewriteSecrets), on(writeProviders(provider("secretbox", "key2", newKey))),
			restartAPIServers, operatorRuns(readAcrossRotation), moveBackupToNode, restoreAndRollBack,
		},
		symptom: works,
	},
}
