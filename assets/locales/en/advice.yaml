# Commands to paste, and what is left after a run.
advice.on-node: "On {{.node}}, as root:"
advice.on-this-machine: "On this machine:"
