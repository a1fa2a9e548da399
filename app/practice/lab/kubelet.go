package lab

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/pflag"
	"go.yaml.in/yaml/v3"

	"github.com/novatui/novatui/internal/ctxio"
)

// kubelet stands for the kubelet of a node in what it does to static pods while there is no
// API server: it runs whatever manifest lies in its folder. It lives as long as the process
// that asks for it (node.tool), which is a unit of the node's systemd; what it has started
// goes on without it.
//
// Measured on a real one (docs/dev/etcd.md, "etcd as a static pod of the kubelet"), and so here:
//   - a manifest that goes and comes back with the same text is the same pod, whose start
//     counts as one after a crash, unless the runtime has forgotten the old one;
//   - one with another text waits until the pod of before is through;
//   - a container that was stopped behind its back is started again;
//   - it does not start with a client certificate that has expired.
type kubelet struct {
	node *node
	out  io.Writer // its journal
	// wait is how long the next start of a container has to wait after its last end, by
	// pod and container.
	wait map[string]time.Duration
	told map[string]bool // what it has said, so that it says it once
}

// A real kubelet waits 10 s after the second crash, and twice as long after each other one,
// up to 5 minutes. Nobody wants to wait that long in a drill.
const (
	backOffFirst = 2 * time.Second
	backOffMost  = 5 * time.Minute
)

// syncEvery is how often it looks into its folder.
const syncEvery = 100 * time.Millisecond

func (n *node) manifestDir() string { return n.path("etc/kubernetes/manifests") }

// runKubelet works until its process ends.
func runKubelet(ctx context.Context, n *node, args []string, out io.Writer) int {
	k := &kubelet{node: n, out: out, wait: map[string]time.Duration{}, told: map[string]bool{}}
	if expiry, err := n.plane().ReadKubeletExpiry(); err == nil && time.Now().After(expiry) {
		k.say("E", "bootstrap.go", `"Unhandled Error" err="part of the existing bootstrap client certificate in %s is expired: %s"`,
			n.path("etc/kubernetes/kubelet.conf"), expiry.UTC())
		k.say("E", "run.go", `"command failed" err="failed to run Kubelet: unable to load bootstrap kubeconfig: stat %s: no such file or directory"`,
			n.path("etc/kubernetes/bootstrap-kubelet.conf"))
		return exitFailure
	}
	dir, err := readStaticPodPath(args)
	if err != nil {
		k.say("E", "run.go", `"command failed" err=%q`, err.Error())
		return exitFailure
	}
	k.say("I", "server.go", `"Kubelet started in standalone mode" staticPodPath=%q`, dir)
	for {
		wanted, bad := manifestsIn(dir, n.Name)
		for _, err := range bad {
			k.once("E", "file.go", `"Could not process manifest file" err=%q`, err.Error())
		}
		n.runtime.do(func() { k.sync(wanted) })
		if ctxio.Sleep(ctx, syncEvery) != nil {
			return 0
		}
	}
}

// readStaticPodPath reads the two flags that the stand-in knows, and the one setting.
func readStaticPodPath(args []string) (string, error) {
	flags := pflag.NewFlagSet("kubelet", pflag.ContinueOnError)
	file, _ := flags.String("config", "", ""), flags.Int("v", 0, "")
	if err := flags.Parse(args); err != nil {
		return "", fmt.Errorf("failed to parse kubelet flag: %w", err)
	}
	var config struct {
		StaticPodPath string `yaml:"staticPodPath"`
	}
	content, err := os.ReadFile(*file)
	if err = cmp.Or(err, yaml.Unmarshal(content, &config)); err != nil {
		return "", fmt.Errorf("failed to load kubelet config file, path: %s, error: %w", *file, err)
	}
	return config.StaticPodPath, nil
}

// sync does the next thing for each pod; the runtime's lock is held.
func (k *kubelet) sync(wanted []podManifest) {
	uids := map[string]bool{}
	for _, m := range wanted {
		uids[m.uid] = true
	}
	for _, s := range k.node.runtime.pods {
		if !uids[s.Manifest.uid] {
			k.end(s)
		}
	}
	k.tidy(uids)
	for _, m := range wanted {
		if k.through(m) {
			k.keep(m)
		}
	}
}

// end ends a pod whose manifest is gone. Its containers stay known to the runtime.
func (k *kubelet) end(s *sandbox) {
	s.Ready = false
	for _, c := range s.Containers {
		if c.Spec.Name == etcdPod {
			k.node.runtime.killer = false // somebody does something about it
		}
		if c.Runs() {
			s.Ready = true
			if !c.Asked {
				k.say("I", "kuberuntime_container.go", `"Killing container with a grace period" pod="%s/%s" containerName=%q containerID="containerd://%s" gracePeriod=30`,
					s.Manifest.Metadata.Namespace, s.Manifest.Metadata.Name, c.Spec.Name, c.ID)
				k.node.runtime.stop(c, 30*time.Second)
			}
		}
	}
}

// tidy removes the notes and the logs of pods that are not wanted, and of which nothing runs.
func (k *kubelet) tidy(wanted map[string]bool) {
	r := k.node.runtime
	notes, _ := filepath.Glob(r.podDir(podManifest{uid: "*"}))
	for _, dir := range notes {
		uid := filepath.Base(dir)
		if wanted[uid] || slices.ContainsFunc(r.pods, func(s *sandbox) bool { return s.Ready && s.Manifest.uid == uid }) {
			continue
		}
		logs, _ := filepath.Glob(filepath.Join(r.root, "var/log/pods/*_"+uid))
		for _, path := range append(logs, dir) {
			_ = os.RemoveAll(path)
		}
	}
}

// through reports whether no other pod of that name is left from before.
func (k *kubelet) through(m podManifest) bool {
	r := k.node.runtime
	return !slices.ContainsFunc(r.pods, func(s *sandbox) bool {
		if s.Manifest.Metadata.Name != m.Metadata.Name || s.Manifest.uid == m.uid {
			return false
		}
		_, err := os.Stat(r.podDir(s.Manifest))
		return err == nil
	})
}

// keep starts what of a pod does not run.
func (k *kubelet) keep(m podManifest) {
	r := k.node.runtime
	i := slices.IndexFunc(r.pods, func(s *sandbox) bool { return s.Ready && s.Manifest.uid == m.uid })
	if i < 0 {
		if err := os.MkdirAll(r.podDir(m), 0o750); err != nil {
			k.once("E", "pod_workers.go", `"Error syncing pod, skipping" err=%q`, err.Error())
			return
		}
		k.say("I", "kubelet.go", `"SyncLoop ADD" source="file" pods=["%s/%s"]`, m.Metadata.Namespace, m.Metadata.Name)
		r.pods = append(r.pods, &sandbox{ID: randomHex(32), Manifest: m, Ready: true, Created: time.Now()})
		i = len(r.pods) - 1
	}
	for _, spec := range m.Spec.Containers {
		last := k.last(m, spec.Name)
		if last != nil && last.Runs() {
			continue
		}
		attempt, key := 0, m.uid+"/"+spec.Name
		if last != nil {
			if wait := k.wait[key]; time.Since(last.Ended) < wait {
				k.once("E", "pod_workers.go", `"Error syncing pod, skipping" err="failed to \"StartContainer\" for %q with CrashLoopBackOff: \"back-off %s restarting failed container=%s pod=%s_%s(%s)\"" podUID=%q`,
					spec.Name, wait, spec.Name, m.Metadata.Name, m.Metadata.Namespace, m.uid, m.uid)
				continue
			}
			k.wait[key] = min(max(backOffFirst, 2*k.wait[key]), backOffMost)
			attempt = last.Attempt + 1
		}
		if err := r.run(r.pods[i], spec, attempt); err != nil {
			k.once("E", "pod_workers.go", `"Error syncing pod, skipping" err=%q podUID=%q`, err.Error(), m.uid)
		}
	}
}

// last is the newest container of a pod that the runtime knows, also of an earlier sandbox.
func (k *kubelet) last(m podManifest, name string) *container {
	var last *container
	for _, s := range k.node.runtime.pods {
		for _, c := range s.Containers {
			if s.Manifest.uid == m.uid && c.Spec.Name == name {
				last = c
			}
		}
	}
	return last
}

// say writes a line as klog does.
func (k *kubelet) say(level, file, format string, args ...any) {
	now := time.Now()
	fmt.Fprintf(k.out, "%s%s %7d %s:1] %s\n", level, now.Format("0102 15:04:05.000000"), os.Getpid(), filepath.Base(file), fmt.Sprintf(format, args...))
}

// once says something unless it was said before.
func (k *kubelet) once(level, file, format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	if !k.told[text] {
		k.told[text] = true
		k.say(level, file, "%s", text)
	}
}
