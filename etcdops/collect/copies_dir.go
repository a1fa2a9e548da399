package collect

import (
	"context"
	"fmt"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
)

// ChooseInDirectory is Collector.ChooseLocalSnapshot without a cluster. It refuses a directory that several clusters
// share. root is as for etcddb.Inspect.
func ChooseInDirectory(ctx context.Context, root, dir string) (string, error) {
	search, cancel := context.WithTimeout(ctx, treeLimit)
	defer cancel()
	findings := etcddb.SearchLocal(search, root, []string{dir}, nil)
	if err := ctx.Err(); err != nil {
		return "", fmt.Errorf("searching %s: %w", dir, err)
	}
	var f etcdops.Facts
	for _, one := range findings.Copies {
		f.Copies.List = append(f.Copies.List, etcdops.NewLocalCopy(one))
	}
	etcdops.SortCopies(f.Copies.List)
	etcdops.MarkEmptyFiles(f.Copies.List)
	var clusters, newest []string
	for _, c := range f.Copies.List {
		if uid := c.Kubernetes.UID; c.Condition == etcddb.Whole && !c.Empty && uid != "" && !slices.Contains(clusters, uid) {
			clusters, newest = append(clusters, uid), append(newest, c.Path)
		}
	}
	if len(newest) > 1 {
		return "", msg.Error{Msg: msg.M("local.dir.several", "dir", dir, "paths", newest)}
	}
	return chooseNewest(f, dir, findings.Unsearched)
}
