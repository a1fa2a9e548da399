package main

import (
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/audit/runevents"
	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/cmd/novatui/internal/timearg"
)

// maxSearchLimit bounds --limit, because the events are kept in memory.
const maxSearchLimit = 100_000

type eventSearchOptions struct {
	term *terminal

	target                runevents.Target
	search                runevents.Search
	since, until, catalog string
	sources, kinds        []string
	printCatalog          bool
}

func newEventSearch(term *terminal) *cobra.Command {
	o := &eventSearchOptions{term: term}
	cmd := &cobra.Command{
		Use: "search URL",
		Example: `  novatui events search https://opensearch.example.com:9200 \
    --cacert ca.pem --user novatui --password-file password.txt
  novatui events search URL --since 04:00 --until 04:30
  novatui events search URL --source kubernetes,starvault --kind denied
  novatui events search URL --query 'objectRef.namespace:shop' -o json
  novatui events search --print-catalog > catalog.yaml`,
		Args: func(cmd *cobra.Command, args []string) error {
			if o.printCatalog {
				return exactly()(cmd, args)
			}
			return exactly(msg.M("events.search.arg"))(cmd, args)
		},
		ValidArgsFunction: cobra.NoFileCompletions,
		PreRunE:           term.offerFormats("table", "json", "wide"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if o.printCatalog {
				return output.WriteText(term.stdout, "the catalog", runevents.DefaultCatalog)
			}
			o.target.URL = args[0]
			if err := o.parseFlags(cmd); err != nil {
				return err
			}
			return o.run(cmd)
		},
	}
	flags := cmd.Flags()
	flags.SortFlags = false
	flags.StringVar(&o.since, "since", "", "help.flag.search-since")
	flags.StringVar(&o.until, "until", "", "help.flag.search-until")
	flags.StringSliceVar(&o.sources, "source", nil, "help.flag.search-source")
	flags.StringSliceVar(&o.kinds, "kind", nil, "help.flag.search-kind")
	flags.StringVar(&o.search.Query, "query", "", "help.flag.search-query")
	flags.StringVar(&o.search.Index, "index", "*", "help.flag.search-index")
	flags.IntVar(&o.search.Limit, "limit", 1000, "help.flag.search-limit")
	flags.StringVar(&o.catalog, "catalog", "", "help.flag.search-catalog")
	flags.BoolVar(&o.printCatalog, "print-catalog", false, "help.flag.search-print-catalog")
	addTargetFlags(cmd, &o.target)
	return cmd
}

// parseFlags completes o.search.
func (o *eventSearchOptions) parseFlags(cmd *cobra.Command) (err error) {
	s := &o.search
	if s.Until, err = o.parseTime("--until", o.until, time.Now()); err != nil {
		return err
	}
	if s.Since, err = o.parseTime("--since", o.since, s.Until.Add(-time.Hour)); err != nil {
		return err
	}
	switch {
	case s.Since.After(s.Until):
		return wrongUsage(msg.M("events.search.period"), msg.M("time.examples"))
	case s.Limit < 1 || s.Limit > maxSearchLimit:
		return wrongUsage(msg.M("usage.bad-value", "flag", "--limit", "given", s.Limit), msg.M("events.search.hint.limit", "max", maxSearchLimit))
	case strings.Trim(s.Index, ".") == "" || strings.Contains(s.Index, "/"): // It is one segment of a URL's path.
		return wrongUsage(msg.M("usage.bad-value", "flag", "--index", "given", s.Index), helpHint(cmd))
	}
	if s.Catalog, err = runevents.LoadCatalog(cmd.Context(), o.catalog); err == nil {
		err = s.Catalog.Narrow(o.sources, o.kinds)
	}
	return badFile(err, helpHint(cmd))
}

func (o *eventSearchOptions) parseTime(flag, given string, fallback time.Time) (time.Time, error) {
	if given == "" {
		return fallback, nil
	}
	at, err := timearg.Parse(given, time.Now())
	if err != nil {
		return at, wrongUsage(explainTime(flag, given, err), msg.M("time.examples"))
	}
	reportTime(o.term, flag, at)
	return at, nil
}

// run prints what was found, also if the search then failed.
func (o *eventSearchOptions) run(cmd *cobra.Command) error {
	client, err := runevents.NewClient(cmd.Context(), o.target)
	if err != nil {
		return badFile(err, helpHint(cmd))
	}
	found, failure := client.Search(cmd.Context(), o.search)
	switch {
	case failure != nil && len(found.Events) == 0:
	case o.term.wantsJSON():
		err = output.WriteJSON(o.term.stdout, found)
	default:
		err = printTimeline(o.term.console(), found)
	}
	if err != nil {
		return err
	}
	return failure
}

func printTimeline(c output.Console, found runevents.Timeline) error {
	table := output.Table{Columns: []output.Column{
		{Title: c.T("events.search.col.time")},
		{Title: c.T("events.search.col.source"), Drop: 2},
		{Title: c.T("events.search.col.kind"), CutTo: 16},
		{Title: c.T("events.search.col.user"), CutTo: 16, KeepEnd: true, OmitEmpty: true},
		{Title: c.T("events.search.col.host"), CutTo: output.NameWidth, Drop: 1, OmitEmpty: true},
		{Title: c.T("events.search.col.index"), WideOnly: true},
		{Title: c.T("events.search.col.event"), CutTo: 40},
	}}
	for _, e := range found.Events {
		table.Add(msg.Stamp(e.Time), e.Source, strings.Join(e.Kinds, ","), e.User, e.Host, e.Index, e.Summary)
	}
	if len(found.Events) > 0 {
		if err := c.WriteTable(table); err != nil {
			return err
		}
	}
	if found.Incomplete { // The counts would be wrong.
		return nil
	}
	c.PrintWrapped(c.T("events.search.found", "since", msg.Stamp(found.Since), "until", msg.Stamp(found.Until), "total", found.Total))
	if len(found.Events) < found.Total {
		c.PrintWrapped(c.T("events.search.limited", "shown", len(found.Events)))
	}
	if len(found.SourcesWithoutRecords) > 0 {
		c.PrintWrapped(c.AdvicePrinter().T("events.search.unseen", "sources", found.SourcesWithoutRecords))
	}
	return nil
}
