# kubectl.sh ROOT WORDS…: kubectl with the node's admin.conf.
#include lib.sh
#include admin-kubectl.sh
root=$1
shift
require_kubectl
admin_kubectl "$@"
