// Package unseal tests StarVault's health and `novatui starvault unseal` against a real Vault on the nodes of a lab.
// It looks for vault in the directory $NOVATUI_TEST_VAULT, or else in PATH.
package unseal
