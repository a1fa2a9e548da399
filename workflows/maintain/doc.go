// Package maintain plans the upkeep of a cluster: defrag, relieve, and OpenShift's backup, encrypt and decrypt.
package maintain
