//go:build e2e && linux

package hosts

import (
	"context"
	"fmt"
)

// copyNft copies this machine's nft into a directory with its libraries, and writes a script that runs it in /opt/nft.
const copyNft = `nft=$(command -v nft)
mkdir -p "$1"
cp -L "$nft" $(ldd "$nft" | grep -o '/[^ ]*') "$1"
printf '#!/bin/sh\nexec /opt/nft/%s --library-path /opt/nft /opt/nft/nft "$@"\n' "$(basename "$1"/ld-*)" >"$1/run"
chmod +x "$1/run"`

// EnableFirewalls gives every node this machine's nft, which the images lack, and boots it again with the capability
// that root needs to read and change the rules.
func (h *Hosts) EnableFirewalls(ctx context.Context) error {
	if err := h.PowerCut(h.Nodes()...); err != nil {
		return err
	}
	for _, n := range h.nodes {
		n.netAdmin = true
	}
	if err := h.Boot(ctx, h.Nodes()...); err != nil {
		return err
	}
	for _, name := range h.Nodes() {
		if err := run(ctx, "sh", "-ec", copyNft, "sh", h.Path(name, "/opt/nft")); err != nil {
			return err
		}
		if out, err := h.Exec(ctx, name, "cp", "/opt/nft/run", "/usr/sbin/nft"); err != nil {
			return fmt.Errorf("installing nft on %s: %w: %s", name, err, out)
		}
	}
	return nil
}

// EnableFirewalls is Hosts.EnableFirewalls.
func (c *Kubeadm) EnableFirewalls(ctx context.Context) error { return c.h.EnableFirewalls(ctx) }
