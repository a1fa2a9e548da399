//go:build e2e && linux

package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"

	"go.yaml.in/yaml/v3"
)

// The flags of "server". A name after "=" is the flag's variable, without the program's prefix.
const (
	serverFlags = `config=CONFIG_FILE data-dir=DATA_DIR token=TOKEN token-file=TOKEN_FILE agent-token=AGENT_TOKEN server=URL node-name=NODE_NAME
		datastore-endpoint=DATASTORE_ENDPOINT write-kubeconfig-mode=KUBECONFIG_MODE node-ip node-external-ip advertise-address tls-san disable node-label
		node-taint cluster-cidr service-cidr cluster-reset-restore-path etcd-arg kube-apiserver-arg kubelet-arg etcd-snapshot-dir etcd-snapshot-name
		etcd-snapshot-retention etcd-snapshot-schedule-cron etcd-s3-bucket etcd-s3-endpoint etcd-s3-access-key etcd-s3-secret-key etcd-s3-config-secret`
	serverSwitches = `cluster-reset=CLUSTER_RESET debug secrets-encryption etcd-expose-metrics etcd-disable-snapshots etcd-snapshot-compress etcd-s3`
	snapshotFlags  = `config=CONFIG_FILE data-dir=DATA_DIR node-name=NODE_NAME etcd-token etcd-server etcd-snapshot-dir name etcd-snapshot-retention`
)

var flagAliases = map[string]string{
	"c": "config", "d": "data-dir", "t": "token", "s": "server", "i": "node-ip",
	"dir": "etcd-snapshot-dir", "snapshot-compress": "etcd-snapshot-compress", "s3": "etcd-s3",
}

// hiddenArgs carries the arguments of a server that has hidden them from ps.
const hiddenArgs = "STANDIN_ARGS"

// rancher is one run of K3s or RKE2, which share their code for etcd.
type rancher struct {
	program string
	values  map[string][]string // of the flags, the last one winning
}

func runRancher(ctx context.Context, program string, args []string) error {
	r := &rancher{program: program, values: map[string][]string{}}
	args = append(args, "", "")
	rest := func(n int) []string { return args[n:max(n, len(args)-2)] }
	switch command := args[0]; {
	case command == "--version" || command == "-v":
		fmt.Printf("%s version %s (0000000)\ngo version %s\n", program, r.version(), runtime.Version())
		return nil
	case command == "kubectl" && !r.usesPods():
		return execKubectl(r.kubeconfig(), rest(1))
	case command == "server":
		flags, switches := serverFlags, serverSwitches
		if !r.usesPods() {
			flags, switches = flags+" flannel-iface", switches+" cluster-init=CLUSTER_INIT"
		}
		if err := r.parse(flags, switches, rest(1)); err != nil {
			return err
		}
		r.hideArguments(rest(0))
		return newServer(r).run(ctx)
	case command == "secrets-encrypt" && args[1] == "rotate-keys":
		if err := r.parse("config=CONFIG_FILE data-dir=DATA_DIR", "debug", rest(2)); err != nil {
			return err
		}
		return newServer(r).rotateKeys(ctx)
	case command == "certificate" && args[1] == "rotate-ca":
		if err := r.parse("config=CONFIG_FILE data-dir=DATA_DIR path", "debug force", rest(2)); err != nil {
			return err
		}
		return newServer(r).rotateCA(ctx)
	case command == "etcd-snapshot":
		if err := r.parse(snapshotFlags, "debug etcd-snapshot-compress etcd-s3", rest(2)); err != nil {
			return err
		}
		return r.runSnapshotCommand(ctx, args[1])
	}
	fmt.Fprintf(os.Stderr, "No help topic for '%s'\n", args[0])
	os.Exit(3)
	return nil
}

// usesPods reports whether etcd and the API server are static pods.
func (r *rancher) usesPods() bool { return r.program == "rke2" }

func (r *rancher) version() string {
	if r.usesPods() {
		return "v1.34.3+rke2r1"
	}
	return "v1.34.3+k3s1"
}

func (r *rancher) supervisorPort() string {
	if r.usesPods() {
		return "9345"
	}
	return "6443"
}

func (r *rancher) apiServerPort() string {
	if r.usesPods() {
		return "6443"
	}
	return "6444"
}

func (r *rancher) kubeconfig() string { return "/etc/rancher/" + r.program + "/" + r.program + ".yaml" }

// path returns a path in the data directory.
func (r *rancher) path(below ...string) string {
	return filepath.Join(cmp.Or(r.get("data-dir"), "/var/lib/rancher/"+r.program), filepath.Join(below...))
}

func (r *rancher) get(name string) string {
	if values := r.values[name]; len(values) > 0 {
		return values[len(values)-1]
	}
	return ""
}

func (r *rancher) isOn(name string) bool { return r.get(name) == "true" }

// hideArguments has the effect of proctitle.SetProcTitle (k3s: pkg/cli/server/server.go).
func (r *rancher) hideArguments(args []string) {
	if _, hidden := os.LookupEnv(hiddenArgs); hidden {
		check(os.Unsetenv(hiddenArgs))
		return
	}
	program := must(os.Executable())
	if !r.usesPods() { // k3s unpacks the real server, and runs that
		unpacked := r.path("data", hashHex([]byte(r.version())))
		stage(program, unpacked+"/bin/k3s")
		link(unpacked, r.path("data/current"))
		program = unpacked + "/bin/k3s-server"
		link("k3s", program)
	}
	check(syscall.Exec(program, []string{os.Args[0] + " server"}, append(os.Environ(), hiddenArgs+"="+strings.Join(args, "\n"))))
}

// parse reads variables, config files and flags, in rising precedence (k3s: pkg/configfilearg/parser.go).
func (r *rancher) parse(flags, switches string, args []string) error {
	given := map[string][]string{}
	set := flag.NewFlagSet(r.program, flag.ContinueOnError)
	set.SetOutput(io.Discard)
	define := func(list string, add func(name, usage string, set func(string) error)) {
		for field := range strings.FieldsSeq(list) {
			name, variable, _ := strings.Cut(field, "=")
			if value := os.Getenv(strings.ToUpper(r.program) + "_" + variable); value != "" {
				r.values[name] = []string{value}
			}
			add(name, "", func(value string) error { given[name] = append(given[name], value); return nil })
		}
	}
	define(flags, set.Func)
	define(switches, set.BoolFunc)
	for alias, name := range flagAliases {
		if f := set.Lookup(name); f != nil {
			set.Var(f.Value, alias, "")
		}
	}
	if err := set.Parse(args); err != nil {
		return err //nolint:wrapcheck // the vendors show these words
	}
	file := cmp.Or(r.get("config"), strings.Join(given["config"], ""), "/etc/rancher/"+r.program+"/config.yaml")
	configured, err := readConfigFiles(file)
	if err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(configured)) {
		if set.Lookup(name) == nil {
			warnf("Unknown flag --%s found in config.yaml, skipping\n", name)
			continue
		}
		r.values[cmp.Or(flagAliases[name], name)] = configured[name]
	}
	for name, values := range given {
		r.values[name] = append(r.values[name], values...)
	}
	return nil
}

// readConfigFiles merges a file and its drop-ins. A later key replaces an earlier one, unless it ends in "+".
func readConfigFiles(file string) (map[string][]string, error) {
	files := []string{file}
	dropIns, _ := os.ReadDir(file + ".d")
	for _, entry := range dropIns {
		if extension := strings.ToLower(filepath.Ext(entry.Name())); !entry.IsDir() && (extension == ".yaml" || extension == ".yml") {
			files = append(files, filepath.Join(file+".d", entry.Name()))
		}
	}
	merged := map[string][]string{}
	for _, path := range files {
		text, err := os.ReadFile(path)
		if errors.Is(err, os.ErrNotExist) {
			continue
		}
		var keys map[string]yaml.Node
		if err := errors.Join(err, yaml.Unmarshal(text, &keys)); err != nil {
			return nil, err
		}
		for key, node := range keys {
			name, appends := strings.CutSuffix(key, "+")
			if !appends {
				merged[name] = nil
			}
			if node.Kind == yaml.ScalarNode {
				merged[name] = append(merged[name], node.Value)
			}
			for _, item := range node.Content {
				merged[name] = append(merged[name], item.Value)
			}
		}
	}
	return merged, nil
}

func (r *rancher) etcdDir() string { return r.path("server/db/etcd") }

func (r *rancher) resets() bool { return r.isOn("cluster-reset") }
