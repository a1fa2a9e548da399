package ui

import (
	"testing"
	"time"
)

// TestLogIsFiltered by text and by level, while it is followed.
func TestLogIsFiltered(t *testing.T) {
	d := drive(t, "en", "one-down", 80, 24, nil)
	d.toDiagnose().press("l")
	d.shows("etcd log on master-2", "14:03:01 info: saved snapshot", "warn: slow fdatasync", "fatal: discovery failed", "3 of 3")
	d.press("tab")
	d.shows("warn: slow fdatasync", "warnings and errors", "2 of 3")
	d.hides("saved snapshot")
	d.press("tab")
	d.hides("slow fdatasync")
	d.press("tab", "/")
	d.write("FDATA")
	d.press("enter")
	d.shows("slow fdatasync", "1 of 3")
	d.hides("saved snapshot", "discovery failed")
	d.press("/", "esc")
	d.shows("3 of 3")
	d.press("esc")
	d.hides("etcd log on")
}

// TestNodeIsLookedAtDuringARun too; there s stops, and ! is the shell.
func TestNodeIsLookedAtDuringARun(t *testing.T) {
	d := drive(t, "en", "one-down", 80, 24, nil)
	d.toExecute().pass(time.Second)
	d.press("t")
	d.shows("etcdctl on master-", "$ etcdctl member list")
	d.hides("the end")
	for range 12 {
		d.press("right")
	}
	d.shows("the end")
	d.press("esc", "!")
	d.shows("no ssh to master-")
	d.press("s")
	d.shows("Stop the run?")
}

// TestSearchCountsAndMarks what it finds in a text, and says when it finds nothing.
func TestSearchCountsAndMarks(t *testing.T) {
	d := drive(t, "en", "one-down", 80, 24, nil)
	d.toDiagnose().press("e", "/")
	d.write("etcd")
	d.press("enter")
	d.shows("/etcd: 1 of ")
	d.press("n")
	d.shows("/etcd: 2 of ")
	d.press("N", "/")
	d.write("no such thing")
	d.press("enter")
	d.shows("Not found: no such thing")
}
