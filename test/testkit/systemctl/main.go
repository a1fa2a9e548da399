// Command systemctl is systemctl, journalctl, crictl or kubelet of a lab's nodes, by the
// name that it is started by, without the rest of novatui: tests put it beside the program
// that plays a lab (test/testkit/labtest), which then has its nodes use it.
package main

import (
	"os"

	"github.com/novatui/novatui/app/practice/lab/control"
)

func main() { os.Exit(control.Play(os.Args)) }
