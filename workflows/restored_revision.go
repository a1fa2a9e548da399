package workflows

import (
	"fmt"
	"strconv"
)

// RestoredRevision returns the revision with which the cluster of a restore began, from the values of its run.
func (o Opened) RestoredRevision(values map[string]string, node string) (int64, error) {
	revision, err := strconv.ParseInt(values[slotRevision], 10, 64)
	if err != nil {
		return 0, fmt.Errorf("the snapshot's revision is not known: %w", err)
	}
	w := o.world()
	return revision + w.bump(w.node(node)), nil
}
