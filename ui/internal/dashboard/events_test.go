package dashboard

import (
	"reflect"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
)

func TestFindLogEventsMergesByMessage(t *testing.T) {
	at := func(second int64) time.Time { return time.Unix(second, 0) }
	facts := etcdops.Facts{Nodes: []nodeops.NodeFacts{
		{Node: "a", Journal: []nodeops.LogLine{
			{Time: at(1), Text: `{"level":"info","msg":"saved snapshot"}`},
			{Time: at(2), Text: `{"level":"warn","msg":"failed hash kv request","error":"dial 10.0.0.2"}`},
			{Time: at(5), Text: `{"level":"warn","msg":"failed hash kv request","error":"dial 10.0.0.3","took":"1s"}`},
		}},
		{Node: "b", Journal: []nodeops.LogLine{
			{Time: at(3), Text: `{"level":"warn","msg":"failed hash kv request"}`},
			{Time: at(4), Text: "etcd.service: Deactivated successfully."},
		}},
	}}
	want := []LogEvent{{At: at(5), Message: "failed hash kv request", Nodes: []string{"a", "b"}, Count: 3}}
	if got := FindLogEvents(facts); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
