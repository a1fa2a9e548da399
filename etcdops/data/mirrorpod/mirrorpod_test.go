package mirrorpod

import (
	"slices"
	"testing"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"github.com/novatui/novatui/etcdops/data/etcddb"
)

func storePod(tb testing.TB, uid, image string, ready bool) []byte {
	tb.Helper()
	pod := core.Pod{UID: types.UID(uid), Status: core.PodStatus{ContainerStatuses: []core.ContainerStatus{{Name: "etcd", Image: image, Ready: ready, RestartCount: 1}}}}
	raw, err := pod.Marshal()
	if err == nil {
		raw, err = (&runtime.Unknown{Raw: raw}).Marshal()
	}
	if err != nil {
		tb.Fatal(err)
	}
	return append([]byte("k8s\x00"), raw...)
}

func TestLastReadyValueOfEachIncarnationIsKept(t *testing.T) {
	f := finder{Query: Query{Pods: []string{"pod"}}, values: Values{}, uids: map[string][]types.UID{}}
	for _, value := range [][]byte{
		storePod(t, "a", "1", false), storePod(t, "a", "2", true), storePod(t, "a", "3", true), storePod(t, "a", "4", false), nil,
		storePod(t, "b", "5", true), storePod(t, "c", "6", false),
	} {
		f.add([]byte("pod"), value)
		f.add([]byte("other"), value)
	}
	var images []string
	for _, value := range f.values["pod"] {
		var pod core.Pod
		etcddb.ReadObject(value, &pod)
		images = append(images, pod.Status.ContainerStatuses[0].Image)
	}
	if !slices.Equal(images, []string{"3", "5"}) || len(f.values) != 1 {
		t.Errorf("got the images %q of %d keys", images, len(f.values))
	}
}

func FuzzReadyIsOnlyOfProtobuf(f *testing.F) {
	f.Add(storePod(f, "a", "1", true))
	f.Add([]byte(`{"status":{"containerStatuses":[{"ready":true}]}}`))
	f.Fuzz(func(t *testing.T, value []byte) {
		if isReady(value) && string(value[:3]) != "k8s" {
			t.Errorf("%q is ready", value)
		}
	})
}
