package etcdops

import (
	"testing"

	"github.com/novatui/novatui/etcdops/data/etcddb"
)

// TestReferenceIsQuickToRead: where nobody serves, the newest copy is the one that others are compared
// with; a large packed one only where there is nothing else.
func TestReferenceIsQuickToRead(t *testing.T) {
	large := Copy{Copy: etcddb.Copy{Condition: etcddb.Whole, Packing: etcddb.Zip, ContentBytes: 1 << 30}}
	small, torn := large, large
	small.ContentBytes, torn.Condition = 1<<20, etcddb.Torn
	plain := Copy{Copy: etcddb.Copy{Condition: etcddb.Whole, SizeBytes: 1 << 30}}
	for i, c := range []struct {
		list []Copy
		want int
	}{
		{[]Copy{torn, large, plain}, 2}, {[]Copy{torn, large, small, plain}, 2}, {[]Copy{torn, large, large}, 1}, {[]Copy{torn}, -1},
	} {
		if got := referenceAt(&Facts{}, c.list); got != c.want {
			t.Errorf("%d: the reference is %d, want %d", i, got, c.want)
		}
	}
}
