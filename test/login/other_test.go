//go:build !linux

package login

import "testing"

func TestHabits(t *testing.T) {
	t.Skip("real servers in a world of their own need namespaces, which only Linux has")
}
