// Package majority is the one definition of a quorum. Callers name what they count: voters, nodes that hold the lease,
// or intact WALs.
package majority

// Of returns the smallest number that is more than half of total.
func Of(total int) int { return total/2 + 1 }

// IsReached reports whether count is more than half of total.
func IsReached(count, total int) bool { return count >= Of(total) }

// CountSpare returns how many of total may fail while the rest are still a majority.
func CountSpare(total int) int { return max(0, total-Of(total)) }
