# novatui who: the API servers' audit logs.
help.who.short: "Show who deleted or changed an object"
help.who.long: |-
  Searches the API servers' audit logs on all nodes, rotated files included, and
  shows who deleted or changed an object, when and from where. It follows a
  deletion through the namespace, an owner or a label selector, and prints the
  command that restores the object. KIND is as for "snapshot get".

  Without an object, it lists what people changed in the last hour. Requests of
  service accounts and Kubernetes components are left out.

  It works while etcd is down, changes nothing in the cluster, and never prints
  request bodies.
help.flag.who.since: "search from this `TIME`: 04:30, yesterday, 90m or 2026-01-31T03:00:00Z (default: 1h without an object, otherwise all files)"
help.flag.who.reads: "show who read the object or, without one, which people read Secrets"
help.flag.who.refused: "show the requests of all users that were refused with 401 or 403"
who.usage.topic: "--reads and --refused cannot be combined; each shows refused reads"
who.usage.object: "\"{{.given}}\" is not KIND [NAMESPACE/]NAME"
who.usage.kind: "novatui who needs a kind before the name, as in: `novatui who deployment {{.name}}`"
who.usage.slash: "the kind and the name are separate arguments: `novatui who {{.example}}`"
who.command.config: "read the API server's audit flags"
who.command.search: "search the audit log"
who.presence: '{{if eq .presence "exists"}}{{.object}} exists.{{else if eq .presence "terminating"}}{{.object}} is being deleted.{{else if eq .presence "absent"}}{{.object}} is not in etcd.{{else}}etcd could not be read, so it is unknown whether {{.object}} exists.{{end}}'
who.user: "{{if .user}}{{.user}}{{else}}(unauthenticated){{end}}{{if .as}} (as {{.as}}){{end}}"
who.origin: "at {{.time}}{{if .from}}, from {{.from}}{{end}}{{if .client}}, with {{.client}}{{end}}"
who.via: '{{if eq .via "delete"}}it{{else if eq .via "eviction"}}it by eviction{{else if eq .via "collection"}}the collection {{.object}}{{else if eq .via "owner"}}its owner {{.object}}{{else}}its {{.object}}{{end}}'
who.deleted: "User {{.user}} {{if .done}}deleted{{else}}asked to delete{{end}} {{.what}} {{.origin}}."
who.recreated: "It was created again afterwards."
who.still-exists: "The request may have been a dry run, or etcd was restored since."
who.maybe-dry-run: "A dry run can be logged exactly like a deletion."
who.no-response: "The log does not show whether the request succeeded."
who.uncertain: "That request is the likely cause, but that could not be verified."
who.flux: "This user is Flux: the cause is probably in Git, and Flux may delete the object again."
who.cause-missing: "This controller acts when an owner or the namespace is deleted. That request was not found."
who.attempt: "User {{.user}} {{if .refused}}was refused the deletion{{else}}did a dry run of the deletion{{end}} of {{.object}} {{.origin}}."
who.no-deletion: "No request that deleted it was found. It may have been deleted outside the logs listed below, removed directly in etcd, lost in a restore, or never created."
who.changed: "Last write: {{.verb}} by {{.user}} {{.origin}}."
who.no-change: "No request that changed it was found in the logs listed below."
who.off: "Auditing is off on all nodes, so requests are not recorded. To turn it on, give kube-apiserver --audit-policy-file and --audit-log-path. A static pod needs both paths mounted, and restarts. K3s and RKE2 take the flags in kube-apiserver-arg, and k0s in spec.api.extraArgs. Steps and a sample policy: https://kubernetes.io/docs/tasks/debug/debug-cluster/audit/"
who.not-searched: "No audit log could be searched, so the requests are unknown."
who.recent: "Changes by people since {{.since}}:"
who.recent.none: "No changes by people since {{.since}} were found in the logs listed below."
who.access: "{{if .reads}}Requests {{if .object}}to read {{.object}}{{else}}by people to read Secrets{{end}}{{else}}Refused requests{{if .object}} for {{.object}}{{end}}{{end}}{{if .since}} since {{.since}}{{end}}: {{.count}} in the logs listed below.{{if and .object .count}} A request for a collection (*) may not have included it.{{end}}"
who.access.user: "{{.user}}: {{.count}} {{if .reads}}successful{{else}}refused{{end}}, last at {{.last}}: {{.objects}}{{if .more}}, …{{end}}"
who.outcome: '{{if eq .outcome "succeeded"}}ok{{else if eq .outcome "dry-run"}}dry run{{else}}{{.outcome}}{{if .code}} ({{.code}}){{end}}{{end}}'
who.more: "Older requests not shown: {{.count}}. Use -o wide to see all."
who.title.searched: "Searched:"
who.node: "{{.node}}: {{.text}}"
who.searched: "{{.path}} (files: {{.files}}), {{if .from}}from {{.from}} to {{.to}}{{else}}time range unknown{{end}}"
who.ends-earlier: "{{.path}} ends at {{.to}}, before the requested time"
who.state: 'not searched: {{if eq .state "off"}}auditing is off{{else if eq .state "not-in-file"}}audit events go to stdout, a webhook or a file inside the container{{else if eq .state "no-files"}}{{.path}} does not exist{{else if eq .state "no-api-server"}}no kube-apiserver process or manifest was found{{else if eq .state "unreachable"}}unreachable: {{.error}}{{else}}{{.error}}{{end}}'
who.incomplete: "the search is incomplete: {{.error}}"
who.begins-later: "the files begin at {{.from}}; earlier requests are unknown"
who.policy: '{{if eq .policy "omitted"}}the audit policy leaves these requests out{{else if eq .policy "may-omit"}}the audit policy may leave some of these requests out{{else}}the audit policy could not be read, and may leave these requests out{{end}}'
who.unauthenticated: "requests with invalid credentials (401): {{.count}}"
who.skipped-lines: "matching lines that are cut or too long to read: {{.count}}"
who.skipped-files: "similar files that were not searched: {{.paths}}{{if .more}}, and {{.more}} more{{end}}"
who.truncated: "too many matches; the oldest were dropped"
who.restore: "{{if .down}}Once etcd is back, if the object is missing, restore{{else}}Restore{{end}} {{.object}}{{if .namespace}} with its contents{{end}} from {{if .live}}etcd's history, which lasts only a few minutes{{else}}a snapshot{{end}}{{if .namespace}}. Read the warnings of the first command before you run the second{{end}}:"
who.no-snapshot: "{{if .partial}}The snapshots that were read do not have it; others may.{{else}}No snapshot found on the nodes has it.{{end}} To list the snapshots:"
who.next: "To see how to undo the last deletion:"
who.column.time: "TIME"
who.column.user: "USER"
who.column.verb: "VERB"
who.column.object: "OBJECT"
who.column.result: "RESULT"
who.column.from: "FROM"
who.column.client: "CLIENT"
who.column.node: "NODE"
ui.snapshots.key.who: "who changed it"
ui.snapshots.busy.who: "Searching the audit logs…"
ui.snapshots.failed.who: "Audit log search failed"
ui.snapshots.title.who: "Who did it"
ui.snapshots.who.searched: "Searched:"
who.person:
  one: "{{.user}}: {{.n}} change{{if .deletions}} (a deletion){{end}} at {{.last}}: {{.objects}}"
  other: "{{.user}}: {{.n}} changes{{if .deletions}} (deletions: {{.deletions}}){{end}}, last at {{.last}}: {{.objects}}{{if .more}}, …{{end}}"
who.more-people: "other users: {{.count}}"
who.lost: "To see whose changes this restore discards (the snapshot may have the earliest): `novatui who --since {{.since}}`"
ui.plan.who.title: "Whose changes will be lost"
ui.plan.who.uncertain: "Possibly lost. The snapshot was taken {{if .to}}between {{.from}} and {{.to}}{{else}}at {{.from}} or later{{end}}, so it may have the earliest of these changes:"
ui.plan.who.all: "Changes by controllers and service accounts are lost too, and are not listed. To list each request: `{{.command}}`"
