package etcdconf

import "github.com/novatui/novatui/test/testkit/scripttest"

// The tests of this package run scripts on files of this machine.
var (
	read, write       = scripttest.Read, scripttest.Write
	shells, runScript = scripttest.Shells, scripttest.Run
	scriptResult      = scripttest.Result
)
