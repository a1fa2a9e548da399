// Command novatui is the wizard that repairs a broken etcd under Kubernetes,
// with a headless command for everything that the wizard does. This package
// only wires the others together: it reads flags and files, opens a session,
// prints, and turns errors into exit statuses.
package main

import (
	"os"
	"os/user"

	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/etcdops/agent"
	"github.com/novatui/novatui/remote/ssh"
)

func main() {
	// ssh asks its questions by this program under another name.
	if code, asked := ssh.AskPass(os.Args); asked {
		os.Exit(code)
	}
	// The lab's etcd, etcdctl, systemctl, … are this program under other names.
	if code, played := lab.Dispatch(os.Args); played {
		os.Exit(code)
	}
	os.Exit(mainStatus())
}

// mainStatus is main without the exit, so that tests can run the very same
// program under another name.
func mainStatus() int {
	// On the nodes of a lab, and where no novatui-agent was found, this program is the agent.
	if agent.IsCalled(os.Args) {
		return agent.Main(os.Args)
	}
	if home := homeOf(os.Getenv("HOME")); home != "" {
		// An error leaves HOME as it was, and what needs one says so.
		_ = os.Setenv("HOME", home)
	}
	p := &program{term: terminal{stdin: os.Stdin, stdout: os.Stdout, stderr: os.Stderr, env: os.Environ()}}
	return p.run(os.Args[1:])
}

// homeOf is the home folder that the environment names, else that of the user's
// account. systemd starts services without HOME, and runs kept in whatever folder
// that was would be found by no resume.
func homeOf(variable string) string {
	if variable != "" {
		return variable
	}
	me, err := user.Current()
	if err != nil {
		return ""
	}
	return me.HomeDir
}
