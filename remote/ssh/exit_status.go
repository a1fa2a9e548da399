package ssh

import xssh "golang.org/x/crypto/ssh"

// exitStatus is how a command ended.
type exitStatus struct {
	status int
	signal string
}

// signals are the numbers of the signals that RFC 4254 names.
var signals = map[string]int{
	"HUP": 1, "INT": 2, "QUIT": 3, "ILL": 4, "ABRT": 6, "FPE": 8, "KILL": 9,
	"SEGV": 11, "PIPE": 13, "ALRM": 14, "TERM": 15,
}

// parseExit reads exit-status and exit-signal (RFC 4254, 6.10).
func parseExit(r *xssh.Request) (exitStatus, bool) {
	switch r.Type {
	case "exit-status":
		var m struct{ Status uint32 }
		if xssh.Unmarshal(r.Payload, &m) != nil {
			return exitStatus{}, false
		}
		return exitStatus{status: int(m.Status)}, true
	case "exit-signal":
		var m struct {
			Signal     string
			CoreDumped bool
			Error      string
			Language   string
		}
		if xssh.Unmarshal(r.Payload, &m) != nil {
			return exitStatus{}, false
		}
		name := oneLine(m.Signal)
		return exitStatus{status: 128 + signals[name], signal: name}, true
	}
	return exitStatus{}, false
}
