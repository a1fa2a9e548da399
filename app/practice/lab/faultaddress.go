package lab

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
)

// Every node of a lab is at 127.0.0.1, and without root no address can be taken from this
// machine. So a machine that has moved is made from its end: the cluster is brought into the state
// that it would have had if the node had always been at another address, one that this machine
// does not have. Membership, settings and certificates name that one, etcd really cannot listen
// there, and the others really cannot reach it. What the node has now is its usual address.

// formerAddress is where a node was. These addresses (RFC 5737) belong to nobody.
func (n nodeInfo) formerAddress() string { return fmt.Sprintf("192.0.2.%d", 10+n.PeerPort%portsBlock) }

// ipScript tells what address the node has. The real one has it on its loopback device, of
// which nobody takes an address for that of a machine.
const ipScript = `#!/bin/sh
case " $* " in
	*' a '* | *' addr '* | *' address '*) echo '2: eth0    inet 127.0.0.1/8 scope global eth0' ;;
	*) exec '%s' "$@" ;;
esac
`

// faultNewAddress gives machines other addresses than those that etcd knows of them.
func faultNewAddress(ctx context.Context, s *supervisor, nodes []*node) error {
	ca, err := etcdnode.LoadAuthority(s.nodes[0].authorityFiles())
	if err != nil {
		return err
	}
	if err := s.formerMembers(ctx, nodes); err != nil {
		return err
	}
	for _, n := range nodes {
		if err := stop(ctx, n); err != nil {
			return err
		}
	}
	for _, n := range nodes {
		if err := n.moved(ca); err != nil {
			return fmt.Errorf("moving %s: %w", n.Name, err)
		}
		for _, other := range s.members() {
			if n.Kubeadm && !slices.Contains(nodes, other) {
				continue // its pod runs, and another manifest would start it anew
			}
			if err := other.namesFormer(n.nodeInfo); err != nil {
				return fmt.Errorf("moving %s: %w", n.Name, err)
			}
		}
	}
	return startAndDie(ctx, nodes, "cannot assign requested address", "can't assign requested address")
}

// formerMembers puts the former addresses into the membership. The leader comes last: until then
// each of the others finds it.
func (s *supervisor) formerMembers(ctx context.Context, nodes []*node) error {
	c, err := dialEtcd(s.infos()...)
	if err != nil {
		return err
	}
	defer c.Close()
	leads := map[string]bool{}
	for _, n := range nodes {
		leads[n.Name] = memberHealth(ctx, n.nodeInfo).Leader
	}
	nodes = slices.Clone(nodes)
	slices.SortStableFunc(nodes, func(a, b *node) int {
		switch {
		case leads[a.Name]:
			return 1
		case leads[b.Name]:
			return -1
		}
		return 0
	})
	ctx, cancel := context.WithTimeout(ctx, breakTime/2)
	defer cancel()
	list, err := c.MemberList(ctx)
	if err != nil {
		return fmt.Errorf("reading the members: %w", err)
	}
	for _, n := range nodes {
		for _, m := range list.Members {
			if m.Name != n.Member {
				continue
			}
			if _, err := c.MemberUpdate(ctx, m.ID, []string{n.former(n.peerURL())}); err != nil {
				return fmt.Errorf("changing the member of %s: %w", n.Name, err)
			}
		}
	}
	return nil
}

// former puts the node's former address into a text in the place of the one that it has.
func (n nodeInfo) former(text string) string {
	for _, url := range []string{n.peerURL(), n.clientURL()} {
		text = strings.ReplaceAll(text, url, strings.Replace(url, "127.0.0.1", n.formerAddress(), 1))
	}
	return text
}

// namesFormer has the settings of a node name another one, or itself, by its former address.
func (n *node) namesFormer(moved nodeInfo) error {
	settings, err := os.ReadFile(n.settings())
	if err != nil {
		return err
	}
	return os.WriteFile(n.settings(), []byte(moved.former(string(settings))), 0o644)
}

// pairsOfEtcd are the files of the certificates, each with its key, that a node's etcd shows to
// others.
func (n nodeInfo) pairsOfEtcd() [][2]string {
	in := func(name string) string { return filepath.Join(n.certDir(), name) }
	if n.Kubeadm {
		return [][2]string{{in("server.crt"), in("server.key")}, {in("peer.crt"), in("peer.key")}}
	}
	return [][2]string{{in("member-" + n.Name + ".pem"), in("member-" + n.Name + "-key.pem")}}
}

// moved gives the node the certificates that its etcd had at its former address, and an ip
// command that tells its present one.
func (n *node) moved(ca *etcdnode.Authority) error {
	hosts := slices.DeleteFunc(certHosts(n.nodeInfo), func(h string) bool { return h == "127.0.0.1" || h == "::1" })
	for _, pair := range n.pairsOfEtcd() {
		cert, key, err := ca.Issue("etcd-member-"+n.Name, append(hosts, n.formerAddress())...)
		if err = errors.Join(err, writeNodeFile(pair[0], string(cert)), writeNodeFile(pair[1], string(key))); err != nil {
			return err
		}
	}
	ip, err := exec.LookPath("ip")
	if err != nil {
		ip = "/sbin/ip" // whoever asks for more than addresses is told that there is none
	}
	return errors.Join(
		writeNodeFile(n.path("usr/bin/ip"), fmt.Sprintf(ipScript, ip)),
		os.Chmod(n.path("usr/bin/ip"), 0o755),
	)
}
