package nodeops

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// Values of --command-timeout. They are shorter than the command's deadline, so that etcdctl's own error is reported.
const (
	memberTimeout   = 10 * time.Second
	tableTimeout    = 4 * time.Second // the operator is waiting for the output
	snapshotTimeout = 10 * time.Minute
)

// Etcdctl builds etcdctl commands for a node.
type Etcdctl struct {
	Host
	endpoints []string
}

// Etcdctl returns a command builder for the given endpoints, by default those of the node's own member.
func (h Host) Etcdctl(endpoints ...string) Etcdctl {
	if endpoints == nil {
		endpoints = h.listQueryURLs()
	}
	return Etcdctl{h, endpoints}
}

// withLocalEndpoint returns a builder whose only endpoint is the ClientURL of the node's own member.
func (e Etcdctl) withLocalEndpoint() Etcdctl { return Etcdctl{e.Host, []string{e.ClientURL()}} }

// buildCommand returns an etcdctl command with its endpoints and certificates in environment variables. Callers that
// parse the output request JSON, because the tables differ between versions.
func (e Etcdctl) buildCommand(effect remote.Effect, limit time.Duration, args ...string) (remote.Command, error) {
	tool, err := e.Tool("etcdctl")
	shown := slices.DeleteFunc(slices.Clone(args), func(a string) bool { return strings.HasPrefix(a, "--write-out") })
	argv := append([]string{tool}, args...)
	argv = append(argv, "--command-timeout="+strconv.Itoa(int(limit/time.Second))+"s")
	return remote.Command{
		Summary: "etcdctl " + strings.Join(shown, " "),
		Argv:    argv, Env: e.etcdctlEnv(e.endpoints), Effect: effect, Timeout: limit + 5*time.Second,
	}, cmp.Or(validateURLs(e.endpoints), err)
}

// MemberList lists the members. The read is linearizable from etcd 3.5 on; 3.4 returns the member's local view.
// ParseMemberList parses the output.
func (e Etcdctl) MemberList() (remote.Command, error) {
	return e.buildCommand(remote.Read, memberTimeout, "member", "list", "--write-out=json")
}

// Tables returns the commands that print the member list and the endpoint status as tables, for display.
func (e Etcdctl) Tables() ([]remote.Command, error) {
	members, err := e.buildCommand(remote.Read, tableTimeout, "member", "list", "-w", "table")
	status, statusErr := e.buildCommand(remote.Read, tableTimeout, "endpoint", "status", "-w", "table")
	return []remote.Command{members, status}, cmp.Or(err, statusErr)
}

// MemberRemove removes the member id (hexadecimal or a slot). This is irreversible: its data can never rejoin.
func (e Etcdctl) MemberRemove(id string) (remote.Command, error) {
	c, err := e.buildCommand(remote.Destroy, memberTimeout, "member", "remove", id, "--write-out=json")
	return c, cmp.Or(err, validateMemberID(id))
}

// MemberAdd adds an unstarted member. A learner has no vote until it is promoted; check ToolVersions.CanLearner first.
func (e Etcdctl) MemberAdd(name string, peerURLs []string, learner bool) (remote.Command, error) {
	args := []string{"member", "add", name, "--peer-urls=" + strings.Join(peerURLs, ",")}
	if learner {
		args = append(args, "--learner")
	}
	c, err := e.buildCommand(remote.Change, memberTimeout, append(args, "--write-out=json")...)
	err = cmp.Or(err, validateMemberName(name), validateURLs(peerURLs))
	if err == nil && strings.HasPrefix(name, "-") {
		err = fmt.Errorf("%q would be read as an option", name)
	}
	return c, err
}

// MemberPromote promotes the learner id (hexadecimal or a slot). etcd refuses while the learner lags behind the leader.
func (e Etcdctl) MemberPromote(id string) (remote.Command, error) {
	c, err := e.buildCommand(remote.Change, memberTimeout, "member", "promote", id, "--write-out=json")
	return c, cmp.Or(err, validateMemberID(id))
}

// SnapshotSave saves a snapshot of the local member, with its hash, to a new file on the node. It uses one endpoint,
// because etcdctl refuses several. etcdctl writes file.part and renames it when complete. The command always ends after
// 10 minutes: against a restarted member without quorum, snapshot save hangs forever (measured on 3.6.14).
func (e Etcdctl) SnapshotSave(file string) (remote.Command, error) {
	c, err := e.withLocalEndpoint().buildCommand(remote.Change, snapshotTimeout, "snapshot", "save", file)
	c.Timeout = snapshotTimeout
	c = c.Named(msg.M("command.snapshot-save", "endpoint", e.ClientURL(), "path", file))
	return detach(c), cmp.Or(err, script.CheckPath(file))
}

// AlarmDisarm clears all alarms. etcd raises an alarm again if its cause persists.
func (e Etcdctl) AlarmDisarm() (remote.Command, error) {
	return e.buildCommand(remote.Change, memberTimeout, "alarm", "disarm")
}

// AlarmList lists the alarms.
func (e Etcdctl) AlarmList() (remote.Command, error) {
	return e.buildCommand(remote.Read, memberTimeout, "alarm", "list", "--write-out=json")
}

// GrantRoot returns the commands that give the root role to the user of a certificate, adding the user first if add is
// set. They are for the operator to paste: unless etcdctl's certificate isRoot, they prompt for root's password.
func (e Etcdctl) GrantRoot(user string, add, isRoot bool) ([]remote.Command, error) {
	if strings.HasPrefix(user, "-") {
		return nil, fmt.Errorf("%q would be read as an option", user)
	}
	grant, err := e.asRootUser(isRoot, "user", "grant-role", user, "root")
	if !add {
		return []remote.Command{grant}, err
	}
	create, _ := e.asRootUser(isRoot, "user", "add", user, "--no-password") // fails only where grant does
	return []remote.Command{create, grant}, err
}

// DisableAuth returns the command that disables authentication. It replaces GrantRoot if etcd takes no user name from
// client certificates, which are an API server's only credentials.
func (e Etcdctl) DisableAuth(isRoot bool) ([]remote.Command, error) {
	c, err := e.asRootUser(isRoot, "auth", "disable")
	return []remote.Command{c}, err
}

func (e Etcdctl) asRootUser(isRoot bool, args ...string) (remote.Command, error) {
	if !isRoot {
		args = append(args, "--user="+RootUser)
	}
	return e.withLocalEndpoint().buildCommand(remote.Change, memberTimeout, args...)
}

// EtcdctlLine returns the beginning of a shell line that runs etcdctl against the node's member, with its endpoint and
// certificates. A node with a static pod usually has etcdctl only in the container.
func (h Host) EtcdctlLine() string {
	traits := h.Facts.Platform.Traits()
	if traits.Operated { // That container sets ETCDCTL_* variables, with which flags would conflict.
		return "crictl exec $(crictl ps -q --name '^etcdctl$') etcdctl"
	}
	var variables, flags []string
	for _, setting := range h.etcdctlEnv([]string{h.ClientURL()}) {
		name, value, _ := strings.Cut(setting, "=")
		if value != "" {
			variables = append(variables, name+"="+remote.Quote(value))
			flags = append(flags, "--"+strings.ToLower(strings.TrimPrefix(name, "ETCDCTL_"))+"="+remote.Quote(value))
		}
	}
	if traits.Pods {
		return strings.Join(append([]string{"crictl exec $(crictl ps -q --name '^etcd$') etcdctl"}, flags...), " ")
	}
	tool, err := h.Tool("etcdctl")
	if err != nil {
		tool = "etcdctl"
	}
	// Variables override those of root's profile, with which flags would conflict.
	return strings.Join(slices.Concat([]string{"env"}, variables, []string{remote.Quote(tool)}), " ")
}

// KubernetesName returns the name under which a kubelet registers the node by default, as a shell word. It is empty
// where the host name is unknown.
func (n NodeFacts) KubernetesName() string {
	if n.Host.Hostname == "" {
		return ""
	}
	return remote.Quote(strings.ToLower(n.Host.Hostname))
}
