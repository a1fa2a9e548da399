package kubeadm

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/pflag"
)

const initDefaults = `apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
clusterName: kubernetes
certificatesDir: %s
`

var errUnsupported = errors.New(`the lab's kubeadm supports only "certs renew NAME", "config print init-defaults" and "kubeconfig user"`)

// Run plays a command line of kubeadm. It touches only the files below the node's root.
func (n Node) Run(args []string, stdout io.Writer) error {
	flags := pflag.NewFlagSet("kubeadm", pflag.ContinueOnError)
	flags.SetOutput(io.Discard)
	certDir := flags.String("cert-dir", n.path(pkiDir), "")
	user, groups := flags.String("client-name", "", ""), flags.StringSlice("org", nil, "")
	period := flags.Duration("validity-period", validity, "")
	// The cluster's configuration is always the default one.
	flags.String("config", "", "")
	flags.String("kubeconfig", "", "")
	if err := flags.Parse(args); err != nil {
		return fmt.Errorf("%w: %w", errUnsupported, err)
	}
	switch words := flags.Args(); {
	case filepath.Clean(*certDir) != n.path(pkiDir):
		return fmt.Errorf("--cert-dir must be this node's: %s", n.path(pkiDir))
	case len(words) == 3 && words[0] == "certs" && words[1] == "renew":
		return n.renew(words[2], stdout)
	case slices.Equal(words, []string{"config", "print", "init-defaults"}):
		_, err := fmt.Fprintf(stdout, initDefaults, n.path(pkiDir))
		return err
	case slices.Equal(words, []string{"kubeconfig", "user"}):
		return n.printKubeconfig(*user, *groups, *period, stdout)
	}
	return errUnsupported
}

func (n Node) renew(name string, stdout io.Writer) error {
	names := []string{name}
	if name == "all" {
		names = nil
		for _, c := range renewable {
			names = append(names, c.name)
		}
	}
	for _, name := range names {
		if err := n.SetExpiry(name, time.Now().Add(validity)); err != nil {
			return err
		}
		if _, err := fmt.Fprintf(stdout, "certificate %s renewed\n", name); err != nil {
			return err
		}
	}
	return nil
}

func (n Node) printKubeconfig(user string, groups []string, period time.Duration, stdout io.Writer) error {
	if user == "" {
		return errors.New(`required flag "client-name" not set`)
	}
	ca, err := n.loadCA(clusterCA)
	if err != nil {
		return err
	}
	cert, key, err := ca.IssueLike(describeClient(user, groups...), time.Now().Add(period))
	if err != nil {
		return err
	}
	_, err = stdout.Write(n.embedInKubeconfig(ca, cert, key))
	return err
}
