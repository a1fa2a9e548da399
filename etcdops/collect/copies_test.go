package collect

import (
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
)

// TestReferenceIsQuickToRead: where nobody serves, the newest copy is the one that others are compared
// with; a large packed one only where there is nothing else.
func TestReferenceIsQuickToRead(t *testing.T) {
	large := etcdops.Copy{Copy: etcddb.Copy{Condition: etcddb.Whole, Packing: etcddb.Zip, ContentBytes: 1 << 30}}
	small, torn := large, large
	small.ContentBytes, torn.Condition = 1<<20, etcddb.Torn
	plain := etcdops.Copy{Copy: etcddb.Copy{Condition: etcddb.Whole, SizeBytes: 1 << 30}}
	for i, c := range []struct {
		list []etcdops.Copy
		want int
	}{
		{[]etcdops.Copy{torn, large, plain}, 2}, {[]etcdops.Copy{torn, large, small, plain}, 2}, {[]etcdops.Copy{torn, large, large}, 1}, {[]etcdops.Copy{torn}, -1},
	} {
		if got := referenceAt(&etcdops.Facts{}, c.list); got != c.want {
			t.Errorf("%d: the reference is %d, want %d", i, got, c.want)
		}
	}
}
