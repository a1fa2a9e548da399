# Processes on a node that only share a component's name.
full.ignored: "{{.node}}: ignored {{.processes}}: not started by the component's unit or static pod. Files referenced only in their arguments are not archived."
