package collect

import "github.com/novatui/novatui/test/testkit/scripttest"

// The tests of this package run scripts on files of this machine.
var (
	tree, listing, read, write = scripttest.Tree, scripttest.Listing, scripttest.Read, scripttest.Write
	shells, runScript          = scripttest.Shells, scripttest.Run
	scriptResult, mountTmpfs   = scripttest.Result, scripttest.MountTmpfs
)
