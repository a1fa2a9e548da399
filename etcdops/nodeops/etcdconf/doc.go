// Package etcdconf reads etcd's configuration wherever a node keeps it: an env file, flags, a configuration file, a
// start script, a container's command or a static pod's manifest. Everything here is a pure function of text.
package etcdconf
