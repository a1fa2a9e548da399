# Words that every screen uses. Keys are flat message ids; arguments are {{.name}};
# a message with an argument n may be a map of plural forms (one, other; in
# Russian one, few, many, other).
common.yes: "yes"
common.no: "no"
common.unknown: "unknown"
common.nodes:
  one: "{{.n}} node"
  other: "{{.n}} nodes"
number.tenths: "{{.whole}}.{{.tenth}}"
