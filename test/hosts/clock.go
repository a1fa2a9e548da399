//go:build e2e && linux

package hosts

import (
	"context"
	"errors"
	"os"
)

// The machines have one clock, that of the kernel, and nobody may set it. So the wrong clock
// is a date command that lies (ClockShift), and the time service a double that ends the lie:
// it stands in for chronyd and chronyc, which could not set a clock here either.
const (
	chronyUnit = "[Unit]\nDescription=stands in for chronyd\n[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n"
	chronyc    = `#!/bin/sh
systemctl is-active --quiet chrony || { echo '506 Cannot talk to daemon'; exit 1; }
case $1 in
	waitsync) ;;
	makestep) rm -f /usr/local/bin/date && echo '200 OK' ;;
	*) exit 1 ;;
esac
`
)

// wrongClock puts a node's clock two hours ahead. A time service is installed there, and does
// not run.
func wrongClock(ctx context.Context, h *Hosts, n *node) error {
	return errors.Join(
		os.WriteFile(n.path("/etc/systemd/system/chrony.service"), []byte(chronyUnit), 0o644),
		os.WriteFile(n.path("/usr/local/bin/chronyc"), []byte(chronyc), 0o755),
		h.ClockShift(ctx, n.name, "+2h"),
	)
}
