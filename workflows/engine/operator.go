package engine

import (
	"maps"
	"os"
	"os/user"
	"strconv"
)

// Operator is who started, resumed or approved a run.
type Operator struct {
	// User is the account that novatui ran as, or its numeric ID if it has no name.
	User string `json:"user"`
	// SudoUser is the account that started novatui through sudo.
	SudoUser string `json:"sudo_user,omitempty"`
	// Host is the hostname of the machine that novatui ran on.
	Host string `json:"host,omitempty"`
	// SSHUsers are the accounts that novatui was logged in as, by node.
	SSHUsers map[string]string `json:"ssh_users,omitempty"`
	// SelfDeclared is always true. It tells readers of the journal that the operator's own process wrote these values,
	// and that nothing authenticated them.
	SelfDeclared bool `json:"self_declared"`
}

// IdentifyOperator returns the operator of this process.
func IdentifyOperator(sshUsers map[string]string) *Operator {
	o := &Operator{User: strconv.Itoa(os.Getuid()), SSHUsers: maps.Clone(sshUsers), SelfDeclared: true}
	if u, err := user.Current(); err == nil {
		o.User = u.Username
	}
	if name := os.Getenv("SUDO_USER"); name != o.User {
		o.SudoUser = name
	}
	o.Host, _ = os.Hostname() // An unknown hostname must not stop a repair.
	return o
}
