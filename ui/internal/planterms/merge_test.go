package planterms

import (
	"slices"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text/pernode"
)

func TestMergeKeepsWhatDiffers(t *testing.T) {
	absent := func(node string, n int) msg.Msg {
		return msg.M("lost.absent", "node", node, "aside", "/old", "n", n, "objects", []string{"pods/x"})
	}
	messages := []msg.Msg{absent("a", 2), absent("b", 3), absent("c", 2)}
	merged, into := pernode.MergeSentences(messages)
	if !slices.Equal(into, []int{0, 1, 0}) || merged[0].Args["node"] != "a, c" || merged[0].Args["aside"] != "/old" {
		t.Errorf("merged %v into %v", merged, into)
	}
	if messages[0].Args["node"] != "a" {
		t.Error("the plan's own message was changed")
	}
}
