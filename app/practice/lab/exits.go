package lab

import (
	"syscall"

	"github.com/novatui/novatui/app/practice/lab/internal/proc"
)

// resultOf judges an exit as systemd does: status 0 and the four clean signals
// are success.
func resultOf(code, status int) string {
	switch code {
	case proc.CodeExited:
		if status == 0 {
			return resultSuccess
		}
		return resultExitCode
	case proc.CodeDumped:
		return resultCoreDump
	}
	switch syscall.Signal(status) {
	case syscall.SIGHUP, syscall.SIGINT, syscall.SIGTERM, syscall.SIGPIPE:
		return resultSuccess
	}
	return resultSignal
}

func codeName(code int) string {
	return map[int]string{proc.CodeExited: "exited", proc.CodeKilled: "killed", proc.CodeDumped: "dumped"}[code]
}

// statusName names an exit status as systemd.exec(5), "Process Exit Codes", or
// a signal.
func statusName(code, status int) string {
	if code != proc.CodeExited {
		return proc.FormatSignal(syscall.Signal(status))
	}
	names := map[int]string{
		0: "SUCCESS", 1: "FAILURE", 2: "INVALIDARGUMENT", 3: "NOTIMPLEMENTED", 4: "NOPERMISSION",
		5: "NOTINSTALLED", 6: "NOTCONFIGURED", 7: "NOTRUNNING", 200: "CHDIR", 203: "EXEC",
	}
	if name, ok := names[status]; ok {
		return name
	}
	return "n/a"
}
