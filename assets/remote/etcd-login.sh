# etcd-login.sh COMMAND…: reads an etcd user and a password from standard input, a line each,
# and becomes COMMAND with both in etcdctl's variables. Every user of the node can read a
# command line, but only root can read the environment of root's processes.
IFS= read -r ETCDCTL_USER && IFS= read -r ETCDCTL_PASSWORD || exit 1
# The login counts against the dial timeout of 2 seconds, and bcrypt is slow on a busy node.
ETCDCTL_DIAL_TIMEOUT=5s
export ETCDCTL_USER ETCDCTL_PASSWORD ETCDCTL_DIAL_TIMEOUT
exec "$@" </dev/null
