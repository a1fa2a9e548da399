package nodeops

import (
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// TimeFacts describes a node's time synchronization service. It is collected only if the clock is wrong.
type TimeFacts struct {
	// Looked is set if the node was probed. Only then does an empty Service mean that none is installed.
	Looked bool `json:"looked,omitempty"`
	// Service is the unit of the running time service, or else of an installed one.
	Service string `json:"service,omitempty"`
	Running bool   `json:"running"`
	// Synchronised is the clock's state as the node reports it: yes, no, or empty.
	Synchronised string `json:"synchronised,omitempty"`
}

// TimeService queries the node's time service. ParseTimeService parses the output.
func (h Host) TimeService() remote.Command {
	c := script.Command("time-service.sh", remote.Read, QuickTimeout, msg.M("command.time-service"))
	c.Quiet = true
	return c
}

// ParseTimeService parses the output of TimeService.
func ParseTimeService(out []byte) TimeFacts {
	t := TimeFacts{Looked: true}
	if said := script.Answer(out)["synchronised"]; said == "yes" || said == "no" {
		t.Synchronised = said
	}
	for block := range strings.SplitSeq(string(out), "\n\n") {
		v := script.Answer([]byte(block))
		running := v["ActiveState"] == "active"
		if v["LoadState"] == "loaded" && (t.Service == "" || running && !t.Running) {
			t.Service, t.Running = remote.Clean(v["Id"]), running
		}
	}
	return t
}

// SetClock enables and starts the node's time service, and makes it step the clock instead of slewing it.
func (h Host) SetClock() []remote.Command {
	unit := h.Facts.Time.Service
	run := func(timeout time.Duration, argv ...string) remote.Command {
		return remote.Command{Argv: argv, Effect: remote.Change, Timeout: timeout}
	}
	commands := []remote.Command{run(QuickTimeout, "systemctl", "enable", "--now", unit)}
	if strings.HasPrefix(unit, "chrony") {
		// Wait up to 30s for chronyd to hear from its servers.
		return append(commands, run(2*QuickTimeout, "chronyc", "waitsync", "30", "0", "0", "1"), run(QuickTimeout, "chronyc", "makestep"))
	}
	// The other services step the clock when they start.
	return append(commands, run(QuickTimeout, "systemctl", "restart", unit))
}
