// Package renew plans the renewal of etcd's and Kubernetes' certificates.
package renew
