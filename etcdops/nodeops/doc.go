// Package nodeops has the facts about one node, the commands that are built from them (Host), and the parsers of
// those commands' output. Package etcdops collects the facts, and forwards the names that other packages use.
package nodeops
