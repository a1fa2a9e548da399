package backup

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"time"

	"github.com/novatui/novatui/app/backup/backupjob"
	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/starvault"
)

// maxVaultDownload bounds what a server may send as its snapshot.
const maxVaultDownload = 4 << 30

// saveVault adds StarVault's snapshot to a full backup, or reports that the backup is incomplete. Only a download
// that fails is an error, errPartial: a backup without a token is what was asked for.
func (c Client) saveVault(ctx context.Context, s *session.Session, beside string, masters []session.MasterFiles, o SaveOptions, out *SaveResult) error {
	cluster := o.FindVault(ctx, s)
	if o.Token == "" {
		nodes := listVaultNodes(cluster, masters)
		if out.StarVaultMissing = len(nodes) > 0; out.StarVaultMissing {
			c.Console.PrintWrapped(c.Console.AdvicePrinter().T("vaultbackup.no-token", "nodes", nodes))
		}
		return nil
	}
	f, node, err := saveVaultFile(ctx, cluster, o.Token, s.Saver().StarVaultPath(beside))
	defer c.renewToken(ctx, cluster, o, out) // It comes last, because a token may have a single use left.
	if err != nil {
		out.StarVaultMissing, out.StarVaultError = true, msg.Unmarked(c.Console.FormatError(err))
		c.Console.PrintWrapped(c.Console.T("vaultbackup.failed") + " " + c.Console.FormatError(err))
		return errPartial
	}
	out.StarVault = []VaultFile{f}
	c.Console.PrintWrapped(c.Console.T("vaultbackup.saved", "node", node) + " " + c.describeVault(f) + " " + c.Console.T("vaultbackup.keep-shares"))
	if o.JSON {
		return nil
	}
	return output.WriteText(c.Console.Stdout, "the result", f.Path+"\n")
}

// renewToken renews the token, also after a failed download, and prints how long it lasts.
func (c Client) renewToken(ctx context.Context, cluster starvault.Cluster, o SaveOptions, out *SaveResult) {
	leader, err := cluster.Leader()
	if err != nil {
		return
	}
	life := leader.WithToken(o.Token).RenewToken(ctx, o.Schedule.Store != "")
	if life.Unknown && out.StarVaultMissing { // The download's error has said why.
		return
	}
	out.StarVaultToken = life
	job, _ := o.Schedule.loadJob()
	if warning := backupjob.CheckToken(life, job.Every, time.Now()); !warning.Zero() {
		c.Console.PrintWrapped(c.Console.T("backupjob.warning", "text", warning))
	} else if !life.Limit.IsZero() {
		c.Console.PrintWrapped(c.Console.T("backupjob.token.limit", "time", msg.Stamp(life.Limit)))
	} else if life.RenewedSeconds > 0 {
		c.Console.PrintWrapped(c.Console.T("backupjob.token.renewed", "time", msg.Stamp(life.Expires)))
	} else if !life.Expires.IsZero() {
		c.Console.PrintWrapped(c.Console.T("backupjob.token.valid", "time", msg.Stamp(life.Expires)))
	}
}

// listVaultNodes returns the nodes where the search for servers or the archive's script has seen StarVault.
func listVaultNodes(cluster starvault.Cluster, masters []session.MasterFiles) []string {
	var nodes []string
	for _, server := range cluster.Servers {
		if server.State != starvault.Unknown {
			nodes = append(nodes, server.Node)
		}
	}
	for _, m := range masters {
		if m.StarVault && !slices.Contains(nodes, m.Node) {
			nodes = append(nodes, m.Node)
		}
	}
	return nodes
}

func downloadVault(ctx context.Context, leader *starvault.Client, to io.Writer) error {
	body, err := leader.Stream(ctx, http.MethodGet, "sys/storage/raft/snapshot", nil, maxVaultDownload)
	if starvault.StatusOf(err) == http.StatusForbidden {
		return msg.Error{Msg: msg.M("vaultbackup.denied", "node", leader.Node())}
	} else if err != nil {
		return err
	}
	defer func() { _ = body.Close() }()
	if _, err := io.Copy(to, body); err != nil {
		return fmt.Errorf("downloading from %s: %w", leader.Node(), err)
	}
	return nil
}

// saveVaultFile writes the leader's snapshot to a new file, which gets its name only after it was verified. A standby
// would only redirect.
func saveVaultFile(ctx context.Context, cluster starvault.Cluster, token starvault.Secret, path string) (f VaultFile, node string, err error) {
	leader, err := cluster.Leader()
	if err != nil {
		return f, "", err
	}
	node = leader.Node()
	f.Path = path
	err = session.SaveFile(path, "StarVault's snapshot", func(part *os.File) error {
		return downloadVault(ctx, leader.WithToken(token), part)
	}, func(part string) (err error) {
		if f.Snapshot, err = readVaultFile(ctx, part); err != nil {
			return fmt.Errorf("verifying the snapshot from %s: %w", node, err)
		}
		if f.Problem != "" {
			return msg.Error{Msg: msg.M("vaultbackup.problem."+string(f.Problem), "path", node, "detail", f.Detail)}
		}
		return nil
	})
	return f, node, err
}

// expireVault deletes old snapshots of the same StarVault as a new one. One that was initialised anew has other CA
// keys, and the old files may be all that is left of the right ones.
func expireVault(ctx context.Context, s *session.Session, saved VaultFile, days int) (session.Expired, error) {
	return s.Saver().ExpireStarVault(saved.Path, days, func(path string) bool {
		old, err := readVaultFile(ctx, path)
		return err == nil && old.Problem == "" && old.IsSameCluster(saved.Snapshot)
	})
}
