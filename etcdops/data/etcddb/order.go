package etcddb

import "slices"

// Precedes reports whether a holds an earlier state than b. The lease times decide, unless they are equal or missing,
// or a copy was restored and no lease was renewed since: then the revisions do.
func Precedes(a, b Index) bool {
	first, second := a.Kubernetes.AsOf, b.Kubernetes.AsOf
	if first.IsZero() || second.IsZero() || first.Equal(second) || a.hasStaleLeases() || b.hasStaleLeases() {
		return a.Revision < b.Revision
	}
	return first.Before(second)
}

// hasStaleLeases reports whether most of the last leases of x were written before a restore.
func (x Index) hasStaleLeases() bool {
	var newest []int64
	for _, c := range slices.Backward(x.Changes) {
		if c.At != 0 {
			if newest = append(newest, c.Revision); len(newest) == LastLeases {
				break
			}
		}
	}
	return len(newest) > 0 && x.Revision-newest[(len(newest)-1)/2] >= Bumped
}
