// Package undelete tests `novatui snapshot get` by a round trip through a real kube-apiserver and
// kube-controller-manager, on the etcd of a lab. It looks for these two and kubectl in the directory
// $NOVATUI_TEST_KUBERNETES, or else in PATH.
package undelete
