//go:build e2e && linux

package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/pflag"
	clientv3 "go.etcd.io/etcd/client/v3"
	"sigs.k8s.io/yaml"
)

const (
	k0sVersion       = "v1.34.3+k0s.0"
	k0sDefaultConfig = "/etc/k0s/k0s.yaml"
	k0sRuntimeConfig = "/run/k0s/k0s.yaml"
	k0sUnit          = "k0scontroller"
	k0sUnitFile      = "/etc/systemd/system/k0scontroller.service"
)

// k0sVars are the paths that other commands take over from a running controller (k0s: pkg/config/cli.go).
type k0sVars struct {
	DataDir           string
	StartupConfigPath string
}

type k0sConfig struct {
	Spec struct {
		API     struct{ Address string }
		Storage struct {
			Type string
			Etcd struct {
				PeerAddress string
				ExtraArgs   map[string]string
			}
		}
	}
}

// k0s is one run of k0s.
type k0s struct {
	k0sVars
	flags   *pflag.FlagSet
	running bool // a controller is
}

// k0sCommands are the commands with their own flags. Those that end in "!" take no value.
var k0sCommands = map[string]string{
	"controller":         "token-file single! enable-worker! no-taints! enable-dynamic-config! disable-components",
	"install controller": "token-file single! enable-worker! no-taints! enable-dynamic-config! disable-components force! start!",
	"token create":       "role expiry wait!", "etcd leave": "peer-address", "etcd member-list": "",
	"backup": "save-path", "restore": "config-out", "start": "", "stop": "", "status": "", "version": "",
}

func runK0s(ctx context.Context, args []string) error {
	k := &k0s{flags: pflag.NewFlagSet("k0s", pflag.ContinueOnError)}
	k.flags.StringVar(&k.DataDir, "data-dir", "/var/lib/k0s", "")
	k.flags.StringVarP(&k.StartupConfigPath, "config", "c", k0sDefaultConfig, "")
	if len(args) > 0 && (args[0] == "kubectl" || args[0] == "kc") {
		return k.runKubectl(args[1:])
	}
	for words := 1; words <= min(2, len(args)); words++ {
		command := strings.Join(args[:words], " ")
		own, known := k0sCommands[command]
		if !known {
			continue
		}
		for name := range strings.FieldsSeq(own + " debug!") {
			if name, isSwitch := strings.CutSuffix(name, "!"); isSwitch {
				k.flags.Bool(name, false, "")
			} else {
				k.flags.String(name, "", "")
			}
		}
		if err := k.flags.Parse(args[words:]); err != nil {
			return err //nolint:wrapcheck // the vendor shows these words
		}
		return k.dispatch(ctx, command)
	}
	return fmt.Errorf("unknown command %q for \"k0s\"", strings.Join(args, " "))
}

func (k *k0s) dispatch(ctx context.Context, command string) error {
	if command == "install controller" {
		return k.install()
	}
	k.adoptRunningController()
	switch command {
	case "controller":
		return k.runController(ctx)
	case "token create":
		return k.createToken(ctx)
	case "etcd leave", "etcd member-list":
		return k.runEtcdCommand(ctx, command == "etcd leave")
	case "backup":
		return k.backup(ctx)
	case "restore":
		return k.restore()
	case "start", "stop":
		return controlUnit(command)
	case "status":
		if !k.running {
			return errNotRunning
		}
		fmt.Printf("Version: %s\nRole: controller\nWorkloads: false\nSingleNode: false\n", k0sVersion)
	default:
		fmt.Println(k0sVersion)
	}
	return nil
}

var errNotRunning = errors.New(`status: can't get "status" via "/run/k0s/status.sock": dial unix /run/k0s/status.sock: connect: no such file or directory`)

func (k *k0s) get(name string) string {
	if flag := k.flags.Lookup(name); flag != nil {
		return flag.Value.String()
	}
	return ""
}

func (k *k0s) path(below ...string) string { return filepath.Join(k.DataDir, filepath.Join(below...)) }
func (k *k0s) pair(name string) keyPair    { return keyPair(k.path("pki", name)) }

// lockRuntimeConfig returns the lock that a running controller holds.
func lockRuntimeConfig() (*os.File, error) {
	check(os.MkdirAll(filepath.Dir(k0sRuntimeConfig), 0o755))
	lock := must(os.OpenFile(k0sRuntimeConfig+".lock", os.O_CREATE|os.O_RDWR, 0o600))
	if syscall.Flock(int(lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) != nil {
		return nil, errors.Join(errors.New("an instance of k0s is already running"), lock.Close())
	}
	return lock, nil
}

func (k *k0s) adoptRunningController() {
	if !exists(k0sRuntimeConfig) {
		return
	}
	if lock, err := lockRuntimeConfig(); err == nil {
		check(lock.Close())
		return
	}
	var runtime struct{ Spec struct{ K0sVars k0sVars } }
	check(yaml.Unmarshal([]byte(readText(k0sRuntimeConfig)), &runtime))
	k.k0sVars, k.running = runtime.Spec.K0sVars, true
}

// readK0sConfig fills in the defaults. Only the default file may be missing.
func readK0sConfig(path string) (config k0sConfig, err error) {
	text, err := os.ReadFile(path)
	if err != nil && path != k0sDefaultConfig {
		return config, err
	}
	if err := yaml.Unmarshal(text, &config); err != nil {
		return config, fmt.Errorf("failed to load node config: %w", err)
	}
	spec := &config.Spec
	spec.API.Address, spec.Storage.Type = cmp.Or(spec.API.Address, detectAddress()), cmp.Or(spec.Storage.Type, "etcd")
	spec.Storage.Etcd.PeerAddress = cmp.Or(spec.Storage.Etcd.PeerAddress, detectAddress())
	return config, nil
}

func (k *k0s) runKubectl(args []string) error {
	var rest []string
	for i := 0; i < len(args); i++ {
		if dir, ok := strings.CutPrefix(args[i], "--data-dir="); ok {
			k.DataDir = dir
		} else if args[i] == "--data-dir" && i+1 < len(args) {
			i++
			k.DataDir = args[i]
		} else {
			rest = append(rest, args[i])
		}
	}
	k.adoptRunningController()
	return execKubectl(k.path("pki/admin.conf"), rest)
}

func (k *k0s) dialEtcd() *clientv3.Client {
	return must(clientv3.New(etcdClientConfig(clientTLS(k.pair("etcd/ca"), k.pair("apiserver-etcd-client")), localEtcd)))
}

// runEtcdCommand follows cmd/etcd of k0s.
func (k *k0s) runEtcdCommand(ctx context.Context, leave bool) error {
	config, err := readK0sConfig(k.StartupConfigPath)
	if err != nil {
		return err
	}
	if config.Spec.Storage.Type != "etcd" {
		return fmt.Errorf("wrong storage type: %s", config.Spec.Storage.Type)
	}
	if k.flags.NArg() > 0 {
		return fmt.Errorf("unknown command %q for \"k0s etcd\"", k.flags.Arg(0))
	}
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	etcd := k.dialEtcd()
	list, err := etcd.MemberList(ctx)
	if err != nil {
		return fmt.Errorf("can't list etcd cluster members: %w", err)
	}
	peerURL := formatURL(cmp.Or(k.get("peer-address"), config.Spec.Storage.Etcd.PeerAddress), "2380")
	members := map[string]string{}
	for _, member := range list.Members {
		members[member.Name] = member.PeerURLs[0]
		if leave && member.PeerURLs[0] == peerURL {
			if _, err := etcd.MemberRemove(ctx, member.ID); err != nil {
				return err
			}
			logLine("info", "Successfully deleted", fmt.Sprintf(" peerID=%x", member.ID))
			return nil
		}
	}
	if leave {
		return fmt.Errorf("peer not found: %s", peerURL)
	}
	return json.NewEncoder(os.Stdout).Encode(object{"members": members})
}

// k0sUnitText has the settings of pkg/install/systemd_linux.go in k0s.
const k0sUnitText = `[Unit]
Description=k0s - Zero Friction Kubernetes
ConditionFileIsExecutable=%[1]s
After=network-online.target
Wants=network-online.target

[Service]
StartLimitInterval=5
StartLimitBurst=10
ExecStart=%[1]s controller%[2]s

RestartSec=10
Delegate=yes
KillMode=process
TasksMax=infinity
TimeoutStartSec=0
Restart=always

[Install]
WantedBy=multi-user.target
`

func (k *k0s) install() error {
	if _, err := readK0sConfig(k.StartupConfigPath); err != nil {
		return err
	}
	if exists(k0sUnitFile) && k.get("force") != "true" {
		return errors.New("failed to install controller service: Init already exists: " + k0sUnitFile)
	}
	var flags string
	k.flags.Visit(func(flag *pflag.Flag) {
		if flag.Name != "force" && flag.Name != "start" {
			flags += " --" + flag.Name + "=" + flag.Value.String()
		}
	})
	writeFile(k0sUnitFile, fmt.Appendf(nil, k0sUnitText, must(os.Executable()), flags), 0o644)
	if err := errors.Join(systemctl("enable", k0sUnit), systemctl("daemon-reload")); err != nil || k.get("start") != "true" {
		return err
	}
	return systemctl("restart", k0sUnit)
}

func controlUnit(verb string) error {
	switch active := systemctl("is-active", k0sUnit) == nil; {
	case !exists(k0sUnitFile):
		return errors.New("k0s has not been installed as a service")
	case verb == "start" && active:
		return errors.New("already running")
	case verb == "stop" && !active:
		return errors.New("already stopped")
	}
	return systemctl(verb, k0sUnit)
}

func systemctl(args ...string) error { return exec.Command("systemctl", args...).Run() }
