//go:build e2e && linux

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"sigs.k8s.io/yaml"
)

// This file follows pkg/executor/staticpod and pkg/podtemplate of rke2, with a real containerd and kubelet.

const (
	runtimeSocket     = "/run/k3s/containerd/containerd.sock"
	initialAnnotation = "etcd.k3s.io/initial"
)

// The images, which the hosts have imported.
const (
	etcdImage      = "index.docker.io/rancher/hardened-etcd:"
	apiServerImage = "index.docker.io/rancher/hardened-kubernetes:"
)

const containerdConfig = `version = 2
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "registry.k8s.io/pause:3.10.1"
  restrict_oom_score_adj = true
  [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
    runtime_type = "io.containerd.runc.v2"
    options = {NoNewKeyring = true}
`

const kubeletConfig = `apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
containerRuntimeEndpoint: unix://` + runtimeSocket + `
staticPodPath: %s
fileCheckFrequency: 5s
cgroupDriver: cgroupfs
failSwapOn: false
makeIPTablesUtilChains: false
evictionHard: {memory.available: 50Mi, nodefs.available: 1%%, nodefs.inodesFree: 1%%, imagefs.available: 1%%}
imageGCHighThresholdPercent: 100
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
`

// staticPods runs containerd and the kubelet of RKE2, and etcd and the API server as their pods.
type staticPods struct {
	config        *rancher
	node, address string
	running       *sync.WaitGroup // the server's
	stopKubelet   context.CancelFunc
}

func (p *staticPods) manifest(pod string) string {
	return p.config.path("agent/pod-manifests", pod+".yaml")
}

// stagePrograms fills the bin directory. The shim is a copy, because rke2-killall.sh finds it by its path.
func (p *staticPods) stagePrograms() {
	bin := p.config.path("data", strings.ReplaceAll(p.config.version(), "+", "-")+"-0123456789ab", "bin")
	for name := range strings.FieldsSeq("containerd crictl ctr kubectl kubelet runc") {
		link(embedded+"/"+name, bin+"/"+name)
	}
	stage(embedded+"/containerd-shim-runc-v2", bin+"/containerd-shim-runc-v2")
	link(bin, p.config.path("bin"))
	check(os.Setenv("PATH", bin+":"+os.Getenv("PATH")))
	writeFile(p.config.path("agent/etc/crictl.yaml"), []byte("runtime-endpoint: unix://"+runtimeSocket+"\n"), 0o600)
	writeFile(p.config.path("agent/etc/containerd/config.toml"), []byte(containerdConfig), 0o600)
}

// runAgentProgram runs containerd or the kubelet, again and again, until ctx ends.
func (p *staticPods) runAgentProgram(ctx context.Context, logFile, name string, args ...string) {
	check(os.MkdirAll(filepath.Dir(logFile), 0o755))
	log := must(os.OpenFile(logFile, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600))
	defer func() { check(log.Close()) }()
	for ok := true; ok; ok = pause(ctx, time.Second) {
		child := exec.CommandContext(ctx, name, args...)
		child.Stdout, child.Stderr = log, log
		if err := runBound(child); ctx.Err() == nil {
			errorf("%s exited: %v", name, err)
		}
	}
}

func (p *staticPods) runContainerd(ctx context.Context) {
	p.runAgentProgram(ctx, p.config.path("agent/containerd/containerd.log"), "containerd", "-c", p.config.path("agent/etc/containerd/config.toml"),
		"-a", runtimeSocket, "--state", filepath.Dir(runtimeSocket), "--root", p.config.path("agent/containerd"))
}

func (p *staticPods) crictl(ctx context.Context, args ...string) (string, error) {
	out, err := exec.CommandContext(ctx, "crictl", append([]string{"--config", p.config.path("agent/etc/crictl.yaml"), "--timeout", "30s"}, args...)...).Output()
	return string(out), err
}

func (p *staticPods) startRuntime(ctx context.Context) {
	config := p.config.path("agent/etc/kubelet.conf.d/00-rke2-defaults.conf")
	writeFile(config, fmt.Appendf(nil, kubeletConfig, p.config.path("agent/pod-manifests")), 0o600)
	check(os.MkdirAll(p.config.path("agent/pod-manifests"), 0o700))
	p.running.Go(func() { p.runContainerd(ctx) })
}

// startKubelet is called when etcd's config is written: an old one could reset the cluster again.
func (p *staticPods) startKubelet(ctx context.Context) {
	ctx, p.stopKubelet = context.WithCancel(ctx)
	p.running.Go(func() {
		if retry(ctx, "", func(ctx context.Context) error { _, err := p.crictl(ctx, "pods", "-q"); return err }) == nil {
			p.runAgentProgram(ctx, p.config.path("agent/logs/kubelet.log"), "kubelet", "--config="+p.config.path("agent/etc/kubelet.conf.d/00-rke2-defaults.conf"),
				"--hostname-override="+p.node, "--node-ip="+p.address)
		}
	})
}

// removeStalePods ends etcd and the API server before a reset or a rejoin, but only those whose manifest exists
// (rke2: pkg/rke2/rke2_linux.go, RemoveDisabledPods).
func (p *staticPods) removeStalePods(ctx context.Context) {
	p.stagePrograms()
	marker := p.config.path("force-restart")
	forced := os.Remove(marker) == nil
	if p.config.get("cluster-reset-restore-path") != "" {
		writeFile(marker, nil, 0o600)
	}
	if !forced && !p.config.resets() && exists(p.config.etcdDir()+"/name") {
		return
	}
	var pods []string
	for _, pod := range []string{"etcd", "kube-apiserver"} {
		if os.Remove(p.manifest(pod)) == nil {
			pods = append(pods, pod)
		}
	}
	if len(pods) == 0 {
		return
	}
	infof("Static pod cleanup in progress")
	ctx, cancel := context.WithCancel(ctx)
	var containerd sync.WaitGroup
	defer containerd.Wait()
	defer cancel()
	containerd.Go(func() { p.runContainerd(ctx) })
	for _, pod := range pods {
		p.removePod(ctx, pod)
	}
	infof("Static pod cleanup completed successfully")
}

func (p *staticPods) removePod(ctx context.Context, pod string) {
	_ = retry(ctx, "", func(ctx context.Context) error { // fails only when the process is told to end
		ids, err := p.crictl(ctx, "pods", "-q", "--label", "component="+pod)
		if err == nil && ids != "" {
			_, err = p.crictl(ctx, append([]string{"rmp", "-f"}, strings.Fields(ids)...)...)
		}
		return err
	})
}

func (p *staticPods) stopAfterReset(ctx context.Context) {
	infof("Shutting down kubelet and etcd")
	p.stopKubelet()
	p.removePod(ctx, "etcd")
}

// readInitialOptions returns those in etcd's manifest, so that a restart leaves the pod as it is. K3s has none.
func (p *staticPods) readInitialOptions() (initial initialOptions) {
	var pod nodeObject
	if yaml.Unmarshal([]byte(readText(p.manifest("etcd"))), &pod) == nil {
		_ = json.Unmarshal([]byte(pod.Metadata.Annotations[initialAnnotation]), &initial) // no manifest, no options
	}
	return initial
}

func (p *staticPods) startEtcdPod(ctx context.Context, config string, initial initialOptions) {
	var files []string
	for _, pair := range []string{"server-client", "peer-server-client"} {
		files = append(files, p.config.pair("etcd/"+pair).cert(), p.config.pair("etcd/"+pair).key())
	}
	files = append(files, p.config.pair("etcd/server-ca").cert(), p.config.pair("etcd/peer-ca").cert())
	container := object{
		"image": etcdImage + readText(embedded+"/etcd-tag"), "args": []string{"--config-file=" + config},
		"livenessProbe": object{
			"httpGet":          object{"host": "localhost", "path": "/health?serializable=true", "port": 2381, "scheme": "HTTP"},
			"failureThreshold": 8, "initialDelaySeconds": 10, "periodSeconds": 10, "timeoutSeconds": 15,
		},
	}
	p.writePod("etcd", object{initialAnnotation: string(must(json.Marshal(initial)))}, container, p.config.etcdDir(), files)
	p.startKubelet(ctx)
}

func (p *staticPods) writeAPIServerPod(flags []string) {
	var files []string
	for _, flag := range flags {
		if _, path, _ := strings.Cut(flag, "="); strings.HasPrefix(path, p.config.path("server/tls")) && !strings.HasPrefix(flag, "--service-account-signing") {
			files = append(files, path)
		}
	}
	container := object{"image": apiServerImage + strings.ReplaceAll(p.config.version(), "+", "-"), "args": flags}
	p.writePod("kube-apiserver", nil, container, p.config.path("server/cred"), files)
}

// writePod writes a manifest that mounts a directory and some files. It changes when one of the files does.
func (p *staticPods) writePod(name string, annotations, container object, dir string, files []string) {
	volumes := []object{{"name": "dir0", "hostPath": object{"path": dir, "type": "DirectoryOrCreate"}}}
	mounts := []object{{"name": "dir0", "mountPath": dir}}
	var contents []byte
	for i, file := range files {
		volume := fmt.Sprint("file", i)
		volumes = append(volumes, object{"name": volume, "hostPath": object{"path": file, "type": "File"}})
		mounts = append(mounts, object{"name": volume, "mountPath": file, "readOnly": true})
		contents = append(contents, readText(file)...)
	}
	variable, value, _ := strings.Cut(apiServerEnv, "=")
	container["name"], container["command"], container["volumeMounts"], container["imagePullPolicy"] = name, []string{name}, mounts, "IfNotPresent"
	container["env"] = []object{{"name": "FILE_HASH", "value": hashHex(contents)}, {"name": variable, "value": value}}
	writeFile(p.manifest(name), must(yaml.Marshal(object{
		"apiVersion": "v1", "kind": "Pod",
		"metadata": object{"name": name, "namespace": "kube-system", "annotations": annotations, "labels": object{"component": name, "tier": "control-plane"}},
		"spec":     object{"containers": []object{container}, "hostNetwork": true, "priorityClassName": "system-cluster-critical", "volumes": volumes},
	})), 0o644)
}
