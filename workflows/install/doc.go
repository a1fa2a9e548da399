// Package install builds the steps that put a control-plane node's files in place and take them away again, for a rebuild
// and for a join on kubeadm.
package install
