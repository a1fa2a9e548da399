package drills

import (
	"hash/fnv"
	"math/rand/v2"
	"slices"
)

// Resume and Rollback are answers beside the procedures where somebody has left one half-way.
const (
	Resume   = "resume"
	Rollback = "rollback"
)

// asked is how many causes a trainee chooses between.
const asked = 6

// common are causes that are mistaken for each other.
var common = []string{
	"db-corrupt", "wal-corrupt", "already-bootstrapped", "raft-lost-log", "stopped-by-supervisor", "nospace-alarm", "disk-full",
	"cert-expired", "clock-skew", "listen-addr-absent", "network-partition", "cluster-id-mismatch", "data-parted", "snap-missing", "host-crash",
}

const quorumLost = "quorum-lost"

// alsoTrue maps a cause to one whose drills it describes just as well, so that it is no fair wrong answer there.
var alsoTrue = map[string]string{
	"raft-lost-log": "already-bootstrapped", "already-bootstrapped": "raft-lost-log", "db-corrupt": "snap-missing",
	"apiserver-manifest": "images", "controller-manifest": "images", "scheduler-manifest": "images", "images": "apiserver-manifest",
}

// Choices are the causes that a trainee chooses between. They are the same each time, and a right one has no fixed place.
func (s Scenario) Choices() []string {
	if s.Task != "" {
		causes, _ := s.Task.Quiz()
		return causes
	}
	h := fnv.New64a()
	_, _ = h.Write([]byte(s.Name))              //nolint:errcheck // it never fails
	dice := rand.New(rand.NewPCG(h.Sum64(), 1)) //nolint:gosec // an order, no secret
	right, others := s.ListAnswers(), slices.Clone(common)
	if s.IsScripted() {
		others = slices.Clone(changes)
	}
	others = slices.DeleteFunc(others, func(c string) bool { return slices.Contains(right, c) || slices.Contains(right, alsoTrue[c]) })
	dice.Shuffle(len(others), func(i, j int) { others[i], others[j] = others[j], others[i] })
	all := []string{right[0]}
	if slices.Contains(right[1:], quorumLost) { // It is the first answer that comes to mind there, and counts as right.
		all = append(all, quorumLost)
	}
	all = append(all, others[:asked-len(all)]...)
	dice.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	return all
}
