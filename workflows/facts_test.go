package workflows

import (
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/test/testkit/guardtest"
)

// The tests of plans start from the same facts as those of guards.
var (
	factsOf   = guardtest.NewFacts
	down      = guardtest.FailMember
	withCerts = guardtest.AddCerts
)

var brokenDB = etcdops.Cause{ID: "db-corrupt", Confidence: etcdops.Certain, Data: true}
