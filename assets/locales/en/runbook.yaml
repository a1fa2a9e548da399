runbook.manual: "novatui does not change this cluster, because its distribution manages etcd itself. Run the steps of the plan by hand."
