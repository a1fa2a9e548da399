package logrules

import (
	"slices"
	"testing"
)

func TestSigns(t *testing.T) {
	for sign, line := range map[Sign]string{
		Complaint:          "Cannot open the file",
		Hint:               "Flag --network-plugin has been deprecated",
		Routine:            "simple token is not cryptographically signed",
		UnknownFlag:        "Error: unknown flag: --oak",
		Farewell:           "received terminated signal, shutting down...",
		NotPublished:       "failed to publish local member to cluster through raft",
		NoBootstrapData:    "failed to reconcile with local datastore: no bootstrap data found in datastore",
		BoltCorrupt:        "failed to open database file: invalid database",
		KubeletGivesUp:     `"command failed" err="failed to run Kubelet"`,
		KubeletCertInvalid: "unable to load bootstrap kubeconfig",
		SandboxFailed:      `"CreatePodSandbox for pod failed" err="rpc error"`,
		ImageNotPulled:     "failed to StartContainer for etcd with ErrImagePull",
		ContainerBlocked:   "MountVolume.SetUp failed for volume",
		Forbidden:          `nodes "oak-1" is forbidden`,
		APIRejects:         "error retrieving resource lock: Unauthorized",
		DependencyAway:     `"Leaderelection lost"`,
	} {
		if !sign.In(line) || sign.In("Starting the controller") {
			t.Errorf("%s: %q", sign, line)
		}
	}
}

func TestUnknownFlagIsNamed(t *testing.T) {
	for line, want := range map[string]string{
		`"command failed" err="failed to parse kubelet flag: unknown flag: --network-plugin"`: "network-plugin",
		"flag provided but not defined: -enable-v2":                                           "enable-v2",
		"Error: unknown flag: --$(id)":                                                        "",
	} {
		if got := UnknownFlag.Value("flag", line); got != want {
			t.Errorf("%s: got %q, want %q", line, got, want)
		}
	}
}

func TestRulesTakePhrasesAndValuesOfSigns(t *testing.T) {
	r := For(Kubernetes).Rule("unknown-flag/kubelet")
	if !slices.Contains(r.Phrases(), "unknown flag") || r.Value("flag", "unknown flag: --oak") != "oak" {
		t.Errorf("phrases %q, values %v", r.Phrases(), r.values)
	}
}
