// Package restore plans the procedures that give a cluster new data: a restore from a snapshot, a salvage from a member,
// and a rebuild on blank nodes.
package restore
