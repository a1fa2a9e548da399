// Package etcdnode lays the files of a node with etcd as the vendor's installer does,
// and breaks them as machines do. The training lab and the machines of the end-to-end
// tests share it, so that what is learned in the one holds on the other.
package etcdnode
