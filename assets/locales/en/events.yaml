# novatui events: audit events of runs, and sending them to OpenSearch.
help.events.short: "Print audit events of runs, send them to OpenSearch, or search it"
help.events.long: |-
  Print the audit events of runs as JSON lines in the Elastic Common Schema (ECS): who
  ran which repair, what it changed, and which preflight checks were overridden.
  Events contain no command lines, output or values. The operator is self-declared;
  runs of earlier versions have none.

  Without RUN, all runs stored on this machine are included, oldest first. With
  --cluster or --nodes, only that cluster's runs are included.

  Without RUN, each backup, each Secret that a command or the wizard shows or saves,
  and each "starvault unseal" on this machine is an event too. A Secret that a command
  reads from a local file belongs to no cluster.

  --send stores the events in the monthly indices novatui-YYYY.MM instead of printing
  them. Sending again creates no duplicates. The account needs the cluster permission
  indices:data/write/bulk, and permission to create and write to novatui-*. A missing
  index template is installed first. If the account may not do that, an administrator
  must PUT the output of --template to /_index_template/novatui.

  The exit status is 1 if a run or record is unreadable, or an event was not delivered.

  Output (-o): json, one event per line (schema novatui/audit/v1).
help.flag.events-template: "print the OpenSearch index template"
help.flag.events-send: "send the events to the OpenSearch API at `URL`"
help.flag.events-user: "OpenSearch user `NAME`"
help.flag.events-password-file: "`FILE` whose first line is that user's password"
help.flag.events-token-file: "`FILE` with a bearer token"
help.flag.events-cacert: "PEM `FILE` with the CA of OpenSearch (default: the system's CAs)"
help.flag.events-cert: "PEM `FILE` with a client certificate"
help.flag.events-key: "PEM `FILE` with its private key (default: the --cert file)"

# The message field of an event, which is always exported in English.
events.run-started: "Run started: {{.title}}"
events.run-resumed: "Run resumed: {{.title}}"
events.run-approved: "Run approved: {{.title}}"
events.run-done: "Run completed: {{.title}}"
events.run-stopped: "Run did not complete (outcome: {{.outcome}}): {{.title}}"
events.run-overtaken: "Run closed because the cluster was repaired without it: {{.title}}"
events.step-intent: "Destructive step started: {{.title}}"
events.step-failed: "Step did not complete (outcome: {{.outcome}}): {{.title}}"
events.check-overridden: "Preflight check overridden: {{.title}}"
events.check-blocked: "Preflight check blocked the run: {{.title}}"
events.check-warned: "Preflight check warned: {{.title}}"
events.command: "Command {{if .completed}}completed{{else}}did not complete, and may have partly succeeded{{end}}: {{.title}}"
events.command.backup: "save a snapshot, which includes all Secrets"
events.command.full-backup: "save a full backup, which includes private keys"
events.command.secret-read: "print a Secret from a snapshot or etcd"
events.command.unseal: "send unseal shares to StarVault"

events.record.failed: "Warning: this command was not recorded as an audit event: {{.error}}"
events.record.corrupt: "the events are incomplete: line {{.line}} of {{.path}} is corrupt; repair or delete that line"
events.summary: "Events: {{.total}} total, {{.stored}} new, {{.duplicates}} already stored{{if .rejected}}, {{.rejected}} rejected{{end}}{{if .unconfirmed}}, {{.unconfirmed}} not confirmed{{end}}."
events.rejected: "Rejected {{.id}}: {{.reason}}"
events.template-unknown: "This account may not check whether the index template is installed. Without it, exact searches and sorting fail. To print it for an administrator: `novatui events --template`"
events.unreadable:
  one: "the events are incomplete: {{.n}} run is unreadable"
  other: "the events are incomplete: {{.n}} runs are unreadable"

events.usage.url: "OpenSearch needs a URL such as https://opensearch.example.com:9200, without a query"
events.usage.secret-in-flag: "pass credentials as --user NAME --password-file FILE: every user of this machine can read a password on a command line"
events.usage.plain-http: "credentials and certificates require an https:// URL; nothing was sent"
events.usage.requires: "{{.flag}} requires {{.other}}"
events.usage.conflict: "{{.flag}} conflicts with {{.other}}"
events.usage.no-password: "the first line of {{.path}} is not a password"
events.usage.no-token: "{{.path}} must contain only the token, on one line and without the word Bearer"
events.usage.no-ca: "{{.path}} contains no certificate in PEM format"
events.usage.key-pair: "cannot load the client certificate {{.path}} ({{.error}}). The certificate and its unencrypted key must be in PEM format"
events.usage.large-file: "{{.flag}}: {{.path}} is too large for this kind of file"

events.send.no-response: "the request to {{.host}} failed: {{.error}}"
events.send.bad-response: "{{.host}} did not return a valid response of OpenSearch's API"
events.send.redirect: "{{.host}} responded with a redirect, which novatui does not follow ({{.reason}})"
events.send.unauthorized: "authentication to {{.host}} failed ({{.reason}})"
events.send.forbidden: "{{.host}} denied access ({{.reason}})"
events.send.blocked: "writes are blocked on {{.host}} ({{.reason}})"
events.send.overloaded: "{{.host}} is still overloaded after several retries ({{.reason}})"
events.send.failed: "{{.host}} returned an error ({{.reason}})"
events.send.no-template: "the index template is missing and could not be installed, so nothing was sent ({{.reason}})"
events.send.rejected:
  one: "{{.n}} event was rejected"
  other: "{{.n}} events were rejected"

events.hint.again: "Run the same command again later; it creates no duplicates."
events.hint.connection: "Check the URL and the connection, then run the command again; repeating it is safe."
events.hint.ca: "Pass the CA that signed the server's certificate with --cacert, and use a hostname that the certificate lists."
events.hint.url: "Check the URL: it must be the root of the OpenSearch API (usually port 9200), not Dashboards or an index."
events.hint.credentials: "Check --user and --password-file, --token-file, or --cert."
events.hint.permissions: "The account needs the cluster permission indices:data/write/bulk, and permission to create and write to novatui-*."
events.hint.blocked: "A full disk in OpenSearch is the usual cause. Free up space or remove the block, then run the same command again; it creates no duplicates."
events.hint.bug: "The request was rejected as malformed. If the URL is that of the OpenSearch API, report this as a bug in novatui."
events.hint.template: "Ask an administrator to PUT it to /_index_template/novatui. To print it: `novatui events --template`"
events.hint.rejected: "Sending again will not help until the cause is fixed. For a mapping error, compare the index with the template: `novatui events --template`"
