# Команды для вставки и то, что остаётся сделать после операции.
advice.on-node: "На {{.node}}, от root:"
advice.on-this-machine: "На этой машине:"
