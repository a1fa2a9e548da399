package lab

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/pflag"
	"go.etcd.io/etcd/api/v3/version"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
)

// chainID is how containerd calls the layers of the node's image.
func chainID() string {
	return fmt.Sprintf("sha256:%x", sha256.Sum256([]byte(etcdnode.EtcdImage(version.Version))))
}

// hasImage reports whether a name is that of etcd's image, or of a control-plane program that the node can run.
func (n *node) hasImage(name string) bool {
	program, _, _ := strings.Cut(filepath.Base(name), ":")
	_, err := os.Stat(n.path(filepath.Join(imagePath, program)))
	return name == etcdnode.EtcdImage(version.Version) || strings.HasPrefix(program, "kube-") && err == nil
}

// inspectImage tells of an image what containerd does.
func (c *crictl) inspectImage(_ context.Context, name string) error {
	if !c.node.hasImage(name) {
		return fmt.Errorf("no such image %q present", name)
	}
	id := fmt.Sprintf("sha256:%x", sha256.Sum256([]byte(chainID())))
	return c.show(map[string]any{
		"status": map[string]any{"id": id, "repoTags": []string{name}}, "info": map[string]any{"chainID": chainID()},
	})
}

// runCtr answers one command line of ctr, the tool of containerd itself: how the file system of a
// container, or of an image, could be mounted.
func runCtr(n *node, args []string, stdout, stderr io.Writer) int {
	if n.runtime == nil {
		fmt.Fprintln(stderr, "ctr: command not found")
		return 127
	}
	flags := pflag.NewFlagSet("ctr", pflag.ContinueOnError)
	flags.SetOutput(io.Discard)
	flags.StringP("address", "a", "", "") // there is one only
	flags.String("snapshotter", "", "")
	namespace := flags.StringP("namespace", "n", "default", "")
	target := flags.StringP("target", "t", "", "")
	err := flags.Parse(args)
	words := flags.Args()
	switch {
	case err != nil:
	case len(words) < 3 || words[0] != "snapshots":
		err = errors.New("no command: snapshots mounts TARGET KEY, snapshots view --target TARGET KEY PARENT, or snapshots remove KEY")
	case *namespace != "k8s.io":
		err = fmt.Errorf("snapshot %s does not exist: not found", words[len(words)-1])
	default:
		n.runtime.look(func() { err = n.runtime.snapshots(stdout, *target, words[1], words[2:]) })
	}
	if err != nil {
		fmt.Fprintf(stderr, "ctr: %v\n", err)
		return exitFailure
	}
	return 0
}

// snapshots is ctr snapshots; the runtime's lock is held.
func (r *containerRuntime) snapshots(out io.Writer, target, verb string, words []string) error {
	layer := filepath.Join(r.root, imageLayer)
	key := words[0]
	switch {
	case verb == "mounts" && len(words) == 2:
		target, key = words[0], words[1]
		if _, c := r.find(key); c == nil || c.ID != key {
			return fmt.Errorf("failed to get active mount: snapshot %s does not exist: not found", key)
		}
		own := filepath.Join(filepath.Dir(filepath.Dir(layer)), key)
		_, err := fmt.Fprintf(out, "mount -t overlay overlay %s -o index=off,workdir=%s/work,upperdir=%s/fs,lowerdir=%s\n", target, own, own, layer)
		return err
	case verb == "view" && len(words) == 2:
		if words[1] != chainID() {
			return fmt.Errorf("parent snapshot %s does not exist: not found", words[1])
		}
		if slices.Contains(r.views, key) {
			return fmt.Errorf("snapshot %q: already exists", key)
		}
		r.views = append(r.views, key)
		if target == "" {
			return nil
		}
		_, err := fmt.Fprintf(out, "mount -t bind %s %s -o ro,rbind\n", layer, target)
		return err
	case verb == "remove":
		if !slices.Contains(r.views, key) {
			return fmt.Errorf("failed to remove %q: snapshot %s does not exist: not found", key, key)
		}
		r.views = slices.DeleteFunc(r.views, func(v string) bool { return v == key })
		return nil
	}
	return fmt.Errorf("snapshots %s: wrong arguments", verb)
}
