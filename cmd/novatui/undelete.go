package main

import (
	"errors"
	"io"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/audit/runevents"
	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/app/undelete"
	"github.com/novatui/novatui/app/undelete/keyring"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
)

type undeleteOptions struct {
	snapshotOptions
	from        string
	deletedOnly bool
}

func newUndelete(term *terminal, sessions *connector) *cobra.Command {
	o := &undeleteOptions{snapshotOptions: snapshotOptions{term: term, sessions: sessions}}
	cmd := offerUntil(offerEncryptionConfig(&cobra.Command{
		Use:     "undelete KIND [NAMESPACE/]NAME",
		GroupID: groupCommon,
		Example: `  novatui undelete namespace shop
  novatui undelete deployment shop/web | kubectl create -f -
  novatui undelete configmap shop/app --from ./backups`,
		Args:              exactly(msg.M("usage.arg.kind"), msg.M("usage.arg.object")),
		ValidArgsFunction: cobra.NoFileCompletions,
		PreRunE:           term.offerFormats("yaml"),
		RunE:              o.run,
	}))
	cmd.Flags().StringVar(&o.from, "from", "", "help.flag.undelete-from")
	cmd.Flags().BoolVar(&o.deletedOnly, "deleted-only", false, "help.flag.undelete-deleted-only")
	return cmd
}

// chooseSource completes --from and --until, and reports whether the user has named a source with them.
func (o *undeleteOptions) chooseSource(cmd *cobra.Command, r undelete.Request) (isNamed bool, err error) {
	hasFrom, hasUntil := cmd.Flag("from").Changed, cmd.Flag(untilFlag).Changed
	if o.deletedOnly && (!r.IsNamespace() || hasFrom || hasUntil) {
		return false, wrongUsage(msg.M("cmd.undelete.deleted-only.usage"), helpHint(cmd))
	}
	if !hasFrom {
		o.from = session.Live
	}
	if info, err := os.Stat(o.from); err == nil && info.IsDir() && o.from != session.Live && !hasUntil {
		// Only a point in time can choose among a directory's snapshots.
		if err := cmd.Flags().Set(untilFlag, formatDeletion(r)); err != nil {
			return false, badFile(err, helpHint(cmd))
		}
	}
	return hasFrom || hasUntil, nil
}

func (o *undeleteOptions) run(cmd *cobra.Command, args []string) error {
	r := parseObject(cmd, args[0], args[1])
	isNamed, err := o.chooseSource(cmd, r)
	if err != nil {
		return err
	}
	return o.withKeys(cmd, []string{o.from}, func(keys *keyring.Keyring, read sources) (err error) {
		var plan undelete.Plan
		switch search := (deletedSearch{o.term, keys, r}); {
		case isNamed:
			plan, err = loadObjects(cmd.Context(), keys, read, r)
		case o.deletedOnly:
			plan, err = search.findDeletedContents(cmd.Context(), read)
		default:
			plan, err = search.findLastVersion(cmd.Context(), read)
		}
		if err != nil {
			return err
		}
		if o.from == session.Live { // Another source must work while the cluster is down.
			if err := plan.MarkExisting(cmd.Context(), keys.Session, r); err != nil {
				o.term.printWrapped("cmd.undelete.uncompared", "why", o.term.console().FormatError(err))
			}
		}
		if onTerminal(o.term.stdout) {
			err = o.savePlan(plan)
		} else {
			err = undelete.Print(o.term.console(), plan)
			o.term.printWrapped("cmd.undelete.not-done")
		}
		if s := keys.Session; s != nil && slices.ContainsFunc(s.Inventory().Nodes, func(n remote.Node) bool { return n.Root != "" }) {
			o.term.printWrapped("cmd.undelete.lab")
		}
		if plan.HasSecret {
			recordSecretAccess(o.term, keys.Session, runevents.SecretRead, err == nil)
		}
		return err
	})
}

// savePlan writes the YAML to a private file, which keeps Secrets off the screen, and ends with the commands for that file.
func (o *undeleteOptions) savePlan(plan undelete.Plan) error {
	dir := o.term.env.stateDir().Saved()
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	file, err := os.CreateTemp(dir, time.Now().UTC().Format("undelete-20060102-150405-*.yaml"))
	if err != nil {
		return err
	}
	_, err = file.WriteString(plan.YAML)
	if err = errors.Join(err, file.Close()); err != nil {
		return errors.Join(err, os.Remove(file.Name()))
	}
	console, steps := o.term.console(), plan.ListSteps(file.Name())
	console.Stdout, plan.Steps = io.Discard, nil
	incomplete := undelete.Print(console, plan)
	o.term.printf("")
	o.term.printWrapped("cmd.undelete.saved", "count", len(plan.Objects), "path", file.Name(), "secret", plan.HasSecret)
	o.term.printWrapped("cmd.undelete.not-done")
	for _, step := range steps {
		o.term.printf("%s\n      %s", output.WrapItem(remote.OneLine(o.term.msgs().S(step.Message())), "  - ", output.Width), remote.Clean(step.Command))
	}
	return incomplete
}
