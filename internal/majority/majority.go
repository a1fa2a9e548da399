// Package majority is the one definition of a quorum. Callers name what they count: voters, nodes that hold the lease,
// or intact WALs.
package majority

// Of returns the smallest number that is more than half of total.
func Of(total int) int { return total/2 + 1 }

// IsReached reports whether count is more than half of total.
func IsReached(count, total int) bool { return count >= Of(total) }

// CountSpare returns how many of total may fail while the rest are still a majority.
func CountSpare(total int) int { return max(0, total-Of(total)) }

// Tally is what has been observed of etcd's voters.
type Tally struct {
	// Unseen are those that may or may not serve, such as the members on unreachable nodes.
	Voters, Healthy, Unseen int
	// Read means that a linearizable read has succeeded, which takes a quorum.
	Read bool
}

// Holds reports whether a quorum was observed.
func (t Tally) Holds() bool { return t.Voters > 0 && (t.Read || IsReached(t.Healthy, t.Voters)) }

// IsLost reports whether not even the unseen voters could make up a quorum. If it neither holds nor is lost, it is unknown.
func (t Tally) IsLost() bool { return !t.Holds() && !IsReached(t.Healthy+t.Unseen, t.Voters) }
