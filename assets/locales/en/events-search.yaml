# novatui events search: the platform's security events in OpenSearch.
help.events.search.short: "Search OpenSearch for the events around an incident"
help.events.search.long: |-
  Search the OpenSearch API at URL for security events, and print them oldest first.
  The sources are kubernetes (the audit log), starvault, starvault-server, neuvector,
  kubelet, scheduler and novatui. A source without any record in the period is named,
  because its logs may not reach OpenSearch.

  A catalog defines each source and kind of event as a query. If your log collector
  renames fields, edit the output of --print-catalog and pass it with --catalog.

  The account needs to read the indices, and the cluster permission
  indices:data/read/scroll*. The exit status is 0 even if nothing is found, and 1 if
  the search fails or covers only some of the shards.

  Output (-o): table, wide, json (schema novatui/event-search/v1).
help.flag.search-since: "start of the period, a `TIME` (default: an hour before its end)"
help.flag.search-until: "end of the period, a `TIME` (default: now)"
help.flag.search-source: "only the sources with these `NAMES`"
help.flag.search-kind: "only the kinds of events with these `NAMES`"
help.flag.search-query: "only events that also match a Lucene `QUERY`"
help.flag.search-index: "`PATTERN` of the indices to search"
help.flag.search-limit: "print at most the newest `N` events"
help.flag.search-catalog: "YAML `FILE` with your own sources and kinds"
help.flag.search-print-catalog: "print the built-in sources and kinds"
events.search.arg: "the URL of OpenSearch"
events.search.col.time: "TIME"
events.search.col.source: "SOURCE"
events.search.col.kind: "KIND"
events.search.col.user: "USER"
events.search.col.host: "HOST"
events.search.col.event: "EVENT"
events.search.col.index: "INDEX"
events.search.found: "Events found from {{.since}} to {{.until}}: {{.total}}."
events.search.limited: "Only the newest are shown ({{.shown}}). Raise --limit, or narrow the search with --until, --source, --kind or --query."
events.search.unseen: "No records at all in this period from: {{.sources}}. Their logs may not reach these indices, or may have other fields than the catalog: `novatui events search --print-catalog`"
events.search.incomplete: "the result is incomplete: OpenSearch did not search all shards ({{.reason}})"
events.search.bad-catalog: "invalid catalog {{.path}}: {{.why}}"
events.search.catalog.empty: "time_field and sources are required"
events.search.catalog.source: "the source {{.name}} needs query, summary and kinds, with a query for each kind"
events.search.unknown-name: "{{.flag}} has no value \"{{.given}}\"; choose from: {{.names}}"
events.search.period: "--since must be before --until"
events.search.hint.limit: "give a number from 1 to {{.max}}"
events.search.hint.permissions: "The account needs to read the indices, and the cluster permission indices:data/read/scroll*. If it may read only some indices, name them with --index."
events.search.hint.request: "Check --index, --query and --catalog. If OpenSearch is overloaded, search fewer indices or a shorter period."
