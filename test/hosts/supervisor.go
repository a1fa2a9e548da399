//go:build e2e && linux

package hosts

import (
	"context"
	"fmt"
	"slices"
	"strings"
)

// supervisor is what runs etcd on a node: the scripts with which faults are made and
// seen there. $1 is the unit.
type supervisor struct {
	pod   bool   // etcd is a static pod
	stop  string // returns when etcd has ended
	start string // does not wait
	state string // active when its process is up; other words otherwise
	// mark says what of the log is later than now, and said prints it; $2 is the mark.
	mark, said string
	last       string // the last lines of the log
	// died fails unless etcd has ended by itself, and waits for its next start or has none.
	died   string
	signal string // $2 is the signal
	// killLoop kills etcd at every start until there is no next one for a while.
	killLoop string
}

// bySystemd is a unit. What happened before a start does not count against its limit.
var bySystemd = supervisor{
	stop:   `systemctl stop $1`,
	start:  `systemctl reset-failed $1; systemctl start --no-block $1`,
	state:  `systemctl show --property=ActiveState --value $1`,
	mark:   `journalctl --sync; journalctl -n 1 --show-cursor -o cat | sed -n 's/^-- cursor: //p'`,
	said:   `journalctl --sync; journalctl -u $1 --after-cursor="$2" -o cat`,
	last:   `journalctl -u $1 -n 8 --no-pager -o cat`,
	died:   `case $(systemctl show --property=SubState --value $1) in auto-restart | failed) ;; *) exit 1 ;; esac`,
	signal: `systemctl kill --signal=$2 $1`,
	// The restarts come at once for that time, as with systemd's own default, so that the
	// start limit of 5 in 10 s is hit.
	killLoop: `d=/run/systemd/system/$1.d; mkdir -p $d
printf '[Service]\nRestartSec=100ms\n' >$d/50-kill-loop.conf
systemctl daemon-reload
until [ "$(systemctl show -p ActiveState --value $1)" = failed ]; do
	systemctl kill --signal=KILL $1 2>/dev/null || :
	sleep 0.05
done
rm -r $d; systemctl daemon-reload`,
}

// run runs one of the supervisor's scripts.
func (n *node) run(ctx context.Context, script string, args ...string) (string, error) {
	out, err := n.sh(ctx, script, append([]string{n.unit}, args...)...)
	return strings.TrimSpace(out), err
}

func (n *node) stop(ctx context.Context) error {
	_, err := n.run(ctx, n.runs.stop)
	return err
}

func (n *node) start(ctx context.Context) error {
	_, err := n.run(ctx, n.runs.start)
	return err
}

// mark is a place in etcd's log: what comes later is read by dies.
func (n *node) mark(ctx context.Context) (string, error) {
	mark, err := n.run(ctx, n.runs.mark)
	if err == nil && mark == "" {
		err = fmt.Errorf("%s gives no place in the log", n.name)
	}
	return mark, err
}

// dies waits until etcd has said one of the texts since the mark, and has ended.
func (n *node) dies(ctx context.Context, mark string, texts ...string) error {
	ctx, cancel := context.WithTimeout(ctx, commandTime)
	defer cancel()
	return until(ctx, func() error {
		if _, err := n.run(ctx, n.runs.died); err != nil {
			return fmt.Errorf("etcd has not died: %w", err)
		}
		said, err := n.run(ctx, n.runs.said, mark)
		if err != nil {
			return err
		}
		if !slices.ContainsFunc(texts, func(t string) bool { return strings.Contains(said, t) }) {
			return fmt.Errorf("etcd died of something else: %s", tail([]byte(said)))
		}
		return nil
	})
}
