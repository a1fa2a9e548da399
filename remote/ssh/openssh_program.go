package ssh

import (
	"context"
	"fmt"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
)

// What an ssh can do is asked of the program itself, once, before it logs in anywhere.

var versionWords = regexp.MustCompile(`OpenSSH\S*_(\d+)\.(\d+)`)

// versionOf is what an ssh calls itself ("OpenSSH_9.2p1").
func versionOf(program string) string {
	ctx, cancel := context.WithTimeout(context.Background(), agentTime)
	defer cancel()
	out, err := exec.CommandContext(ctx, program, "-V").CombinedOutput() //nolint:gosec // the operator's own ssh
	if err != nil {
		return ""
	}
	name, _, _ := strings.Cut(oneLine(string(out)), " ")
	return strings.TrimSuffix(name, ",")
}

// sharesConnections asks an ssh whether it would leave a control socket behind. One that is
// set up not to (a wrapper with -S none) would log in, and be of no use. It is found out
// before anybody has answered for a login. Whoever gives no clear answer is tried.
func sharesConnections(program string) error {
	ctx, cancel := context.WithTimeout(context.Background(), agentTime)
	defer cancel()
	out, err := exec.CommandContext(ctx, program, "-F", "none", "-o", "ControlMaster=auto", "-o", "ControlPath=/novatui", "-G", "novatui").Output() //nolint:gosec // the operator's own ssh
	if err != nil {
		return nil //nolint:nilerr // an odd one; its login will tell
	}
	values := parseSettings(string(out))
	if master := values.get("controlmaster"); master != "" && (master != "auto" || values.get("controlpath") == "") {
		return fmt.Errorf("%s does not support connection sharing (ControlMaster)", program)
	}
	return nil
}

// namesServers reports whether an ssh says whose question it is when a server asks
// something. OpenSSH does since the spring of 2021; 8.6 is the first version that surely
// has it.
func namesServers(version string) bool {
	v := versionWords.FindStringSubmatch(version)
	if v == nil {
		return false
	}
	major, _ := strconv.Atoi(v[1]) // digits
	minor, _ := strconv.Atoi(v[2])
	return major > 8 || major == 8 && minor >= 6
}
