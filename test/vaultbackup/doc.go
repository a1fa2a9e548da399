// Package vaultbackup tests StarVault's part of a backup against real Vault servers, found by $NOVATUI_TEST_VAULT,
// and the state of Nova's backup jobs against a real kube-apiserver, found by $NOVATUI_TEST_KUBERNETES.
package vaultbackup
