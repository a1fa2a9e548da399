# Processes on a node that only have the name of a component.
full.ignored: "{{.node}}: ignored {{.processes}}: not started by the component's unit or static pod. Files named only in those arguments are not in the archive."
