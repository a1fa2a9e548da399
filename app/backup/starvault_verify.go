package backup

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/app/starvault/vaultsnapshot"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/backupfile"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/remote"
)

// maxVaultOnNode bounds a file on a node that is read into memory as StarVault's snapshot. Nova's has about 300 kB.
const maxVaultOnNode = 128 << 20

// VaultFile is a checked snapshot of StarVault.
type VaultFile struct {
	Path string `json:"path"`
	vaultsnapshot.Snapshot
	// Unseal is absent if no shares were given, or the file has a problem.
	Unseal *vaultsnapshot.Trial `json:"unseal,omitempty"`
}

// isUsable reports whether the file is intact, and opens if that was tried.
func (f VaultFile) isUsable() bool {
	return f.Problem == "" && (f.Unseal == nil || f.Unseal.Outcome == vaultsnapshot.Opened)
}

func (f *VaultFile) tryShares(o VerifyOptions) error {
	if f.Problem != "" || o.Shares == nil {
		return nil
	}
	secrets, err := o.Shares(f.Seal.Threshold)
	if err != nil {
		return err
	}
	shares := make([][]byte, len(secrets))
	for i, secret := range secrets {
		shares[i], _ = secret.Decode() // What is no share opens nothing.
	}
	trial := f.TryShares(shares)
	f.Unseal = &trial
	return nil
}

func readVault(ctx context.Context, r io.Reader) (vaultsnapshot.Snapshot, error) {
	limits, err := backupfile.LimitsFromEnv()
	if err != nil {
		return vaultsnapshot.Snapshot{}, err
	}
	return vaultsnapshot.Read(ctx, r, limits.Bytes)
}

func readVaultFile(ctx context.Context, path string) (vaultsnapshot.Snapshot, error) {
	f, err := os.Open(filepath.Clean(path))
	if err != nil {
		return vaultsnapshot.Snapshot{}, err
	}
	defer func() { _ = f.Close() }()
	return readVault(ctx, f)
}

// inspectVault reads a file without an etcd database as StarVault's snapshot. It returns nil if it is none.
func inspectVault(ctx context.Context, s *session.Session, from session.Source, x etcddb.Inspection) (*VaultFile, error) {
	if x.Problem == "" || x.Member != "" || x.Revision > 0 {
		return nil, nil
	}
	var snapshot vaultsnapshot.Snapshot
	var err error
	// A flaw hides what a file is from the agent, and only the name makes it worth a transfer then.
	likely := x.Unreadable != nil && x.Unreadable.Cause == backupfile.CauseStarVault || strings.Contains(filepath.Base(x.Path), "vault")
	switch file, local := from.(session.File); {
	case local:
		snapshot, err = readVaultFile(ctx, file.Path)
	case likely && x.SizeBytes <= maxVaultOnNode:
		var content bytes.Buffer
		if err = s.CopyFile(ctx, x.Path, &content, maxVaultOnNode); err == nil {
			snapshot, err = readVault(ctx, &content)
		}
	default:
		return nil, nil
	}
	if errors.Is(err, vaultsnapshot.ErrOtherFormat) {
		return nil, nil
	}
	return &VaultFile{Path: x.Path, Snapshot: snapshot}, err
}

// describeVault returns what was observed of a file, and of the shares if any were tried.
func (c Client) describeVault(f VaultFile) string {
	pr := c.Console.Printer.Marked()
	if f.Problem != "" {
		return pr.T("vaultbackup.problem."+string(f.Problem), "path", f.Path, "detail", f.Detail)
	}
	sentences := []string{pr.T("vaultbackup.intact", "path", f.Path, "index", strconv.FormatUint(f.Index, 10))}
	switch {
	case f.Seal.UsesShares():
		sentences = append(sentences, pr.T("vaultbackup.seal.shares", "threshold", f.Seal.Threshold, "shares", f.Seal.Shares))
	case f.Seal.Type == "" || f.Seal.Type == "shamir":
		sentences = append(sentences, pr.T("vaultbackup.seal.unknown"))
	default:
		sentences = append(sentences, pr.T("vaultbackup.seal.auto", "type", remote.OneLine(f.Seal.Type)))
	}
	if t := f.Unseal; t != nil {
		sentences = append(sentences, pr.T("vaultbackup.shares."+string(t.Outcome), "given", t.Distinct, "threshold", f.Seal.Threshold))
		if len(t.Unfit) > 0 {
			positions := strings.ReplaceAll(strings.Trim(fmt.Sprint(t.Unfit), "[]"), " ", ", ")
			sentences = append(sentences, pr.T("vaultbackup.shares.unfit", "positions", positions))
		}
	}
	return strings.Join(sentences, " ")
}

// adviseVault returns what else can be done with a usable file.
func (c Client) adviseVault(f VaultFile, o VerifyOptions) string {
	if !f.isUsable() {
		return ""
	}
	pr := c.Console.Printer.Marked()
	if o.RestoreSteps {
		return c.formatRestoreSteps(f)
	}
	var advice []string
	if f.Unseal == nil {
		advice = append(advice, pr.T("vaultbackup.hint.shares"))
	}
	return output.WrapSentence(strings.Join(append(advice, pr.T("vaultbackup.hint.steps")), " "), "") + "\n"
}

// formatRestoreSteps returns numbered steps for each situation, with every command alone on its line.
func (c Client) formatRestoreSteps(f VaultFile) string {
	pr := c.Console.Printer.Marked()
	path := f.Path
	var b strings.Builder
	if session.OnNode(path) || IsStdin(path) || strings.HasPrefix(path, "/dev/fd/") {
		path = "starvault_snapshot.db"
		b.WriteString("\n" + output.WrapSentence(pr.T("vaultbackup.copy-first", "path", path), "") + "\n")
	}
	for _, procedure := range f.ListProcedures(path) {
		b.WriteString("\n" + output.WrapSentence(pr.S(procedure.Title), "") + "\n")
		for i, step := range procedure.Steps {
			b.WriteString(output.WrapItem(pr.S(step.Text), strconv.Itoa(i+1)+". ", output.Width) + "\n")
			for _, command := range step.Commands {
				b.WriteString("     " + strings.ReplaceAll(remote.Clean(command), "\n", " ") + "\n")
			}
		}
	}
	b.WriteString("\n" + output.WrapSentence(pr.S(msg.M("vaultbackup.tested")), "") + "\n")
	return b.String()
}

// printVault prints the result for a file. Restore steps that were asked for are data; hints are not.
func (c Client) printVault(f VaultFile, o VerifyOptions) error {
	if o.JSON {
		return nil
	}
	text, advice := output.WrapSentence(c.describeVault(f), "")+"\n", c.adviseVault(f, o)
	if o.RestoreSteps {
		text, advice = text+advice, ""
	}
	if err := output.WriteText(c.Console.Stdout, "the result", text); err != nil {
		return err
	}
	if advice != "" {
		c.Console.Printf("%s", strings.TrimSuffix(advice, "\n"))
	}
	return nil
}
