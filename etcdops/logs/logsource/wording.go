package logsource

import (
	"cmp"
	"strings"

	"github.com/novatui/novatui/internal/text/substring"
)

// wordings are messages that only one program writes. People often quote them without the header of the line.
var wordings = []struct {
	speaker Speaker
	phrases []string
}{
	{Etcdctl, []string{
		"is unhealthy: failed to", "is healthy: successfully", "Error: unhealthy cluster", "Failed to get the status of endpoint",
		"snapshot must be requested to", "snapshot restore requires", "snapshot save expects",
	}},
	{K3s, []string{"failed to get CA certs", "preparing server: ", "Waiting to retrieve ", "Waiting for API server to become available"}},
	{APIServer, []string{"Unable to authenticate the request", "PostStartHook ", "apiserver received an error", "Unable to create storage backend"}},
	{Kubelet, []string{"Error getting node", "Unable to register node", "Error syncing pod", "Error updating node status"}},
	{Kubernetes, []string{"error retrieving resource lock"}},
	{Kubeadm, []string{"error execution phase "}},
	{EtcdClient, []string{"retrying of unary invoker"}},
}

// ofWording returns the speaker of a line that nothing else gives away.
func (t *Tracker) ofWording(message string) Speaker {
	// klog's header, of which only the source file is left.
	if before, _, ok := strings.Cut(message[:min(len(message), 80)], ".go:"); ok && strings.Contains(message, "] ") {
		if s := klogFiles[before[strings.LastIndexByte(before, ' ')+1:]]; s != "" {
			return s
		}
	}
	for _, w := range wordings {
		switch {
		case !substring.ContainsAny(message[:min(len(message), headBytes)], w.phrases...):
		case w.speaker != K3s:
			return w.speaker
		case substring.ContainsAny(message, "rke2", ":9345"):
			return RKE2
		default:
			return cmp.Or(t.wrapper, K3s)
		}
	}
	return Unknown
}
