// Package postrestore plans the restarts and checks that Kubernetes needs after a restore.
package postrestore
