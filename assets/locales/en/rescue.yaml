# A restore from what is left in corrupt databases and WALs.
help.flag.rescue: "for restore: with no usable backup, rescue what is left in the corrupt databases and the WALs"
usage.rescue.procedure: "only restore rescues data"
usage.rescue.sources: "--rescue finds its sources itself, and keeps the last state"
cmd.rescue.reading: "Downloading the databases and the WALs…"

rescue.nothing: "nothing to rescue: no member's database has a readable object, and the WALs reach back to neither a backup nor an empty cluster. Restore a backup with --snapshot"
rescue.database.unread: "{{.node}}: the database could not be read to its end: {{.why}}"
rescue.snapshot.unread: "{{.source}} is not used: {{.why}}"
rescue.unused: "{{.source}} is not used: it may be of another history."
rescue.end-unknown: "The WALs do not continue the rescued data to their end, so writes after revision {{.revision}} may be lost."
rescue.counts: "Objects at revision {{.revision}}: {{.counts}}."
rescue.report: "Report by object: {{.path}}"

rescue.count.exact: "{{.count}} recovered exactly"
rescue.count.unverified: "{{.count}} unverified (the value may be corrupt)"
rescue.count.older: "{{.count}} may be older"
rescue.count.deleted: "{{.count}} may have been deleted"
rescue.count.lost: "{{.count}} lost"
rescue.count.revisions:
  one: "{{.n}} write to an unknown object lost"
  other: "{{.n}} writes to unknown objects lost"
rescue.count.ranges:
  one: "unknown objects lost in {{.n}} range of revisions"
  other: "unknown objects lost in {{.n}} ranges of revisions"
rescue.count.auth: "etcd's users and roles may be older or missing (authentication may be off)"

rescue.lost: "Rescued objects: {{.counts}}. Report: {{.path}}"
rescue.lost.objects: "Objects to check: {{.objects}}."

guard.rescue-exact.title: "rescued data must be exact"
guard.rescue-exact.objects: "not every object is exact: {{.doubts}}. Without a better backup, confirm and check them afterwards: controllers will act on this data. They are listed in {{.path}}"
guard.rescue-exact.end: "every object is exact at the rescued revision, but the WALs do not show that it was the last one"
guard.rescue-exact.pass: "every object is exact, up to the last acknowledged write"
