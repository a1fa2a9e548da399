// Command novatui-agent is what novatui uploads to a node to read etcd's database files there. Under the name etcdutl
// it also restores snapshots. It listens on no port, and exits after one request.
package main

import (
	"os"

	"github.com/novatui/novatui/etcdops/agent"
)

func main() { os.Exit(agent.Main(os.Args)) }
