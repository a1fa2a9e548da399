package starvault

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/ctxio"
	"github.com/novatui/novatui/internal/majority"
	"github.com/novatui/novatui/remote"
)

// State is the state of one node's server.
type State string

// The states of a server.
const (
	Active         State = "active"
	Standby        State = "standby"
	NoLeader       State = "no-leader"
	Sealed         State = "sealed"
	NotInitialized State = "not-initialized"
	// AuditFailing is the active server while it fails every request, as it does when no audit log is writable.
	AuditFailing State = "audit-failing"
	NotRunning   State = "not-running"
	Unknown      State = "unknown"
)

// Logins says whether StarVault serves the requests of a login. It says nothing of the directory behind it.
type Logins string

// The values of Logins.
const (
	LoginsWorking Logins = "working"
	LoginsFailing Logins = "failing"
	LoginsUnknown Logins = "unknown"
)

const (
	// ElectionTime is how long the replacement of a killed leader may take: 8 to 17 s were measured.
	ElectionTime = 20 * time.Second
	// followTime is how long a server that was just unsealed may take to hear of the leader.
	followTime   = 5 * time.Second
	pollInterval = time.Second
	// discoveryPath needs no token, and unlike sys/health it passes through the audit log, as a login does.
	discoveryPath = "identity/oidc/.well-known/openid-configuration"
)

// Health is the state of one node's server. It has no secrets.
type Health struct {
	Node  string `json:"node"`
	State State  `json:"state"`
	// Progress is how many shares a sealed server has got, of the Threshold that it needs.
	Progress  int `json:"progress,omitempty"`
	Threshold int `json:"threshold,omitempty"`
	// Error is why the state is Unknown.
	Error string `json:"error,omitempty"`
}

// Seal is the response of sys/seal-status and sys/unseal.
type Seal struct {
	Type        string `json:"type"`
	Initialized bool   `json:"initialized"`
	Sealed      bool   `json:"sealed"`
	Threshold   int    `json:"t"`
	Shares      int    `json:"n"`
	Progress    int    `json:"progress"`
}

// ReadSeal returns the seal status, which needs no token.
func (c *Client) ReadSeal(ctx context.Context) (Seal, error) {
	var seal Seal
	err := c.Get(ctx, "sys/seal-status", &seal)
	if err == nil && seal.Type == "" {
		err = c.wrap(http.MethodGet, "sys/seal-status", errors.New("the response is not a seal status"))
	}
	return seal, err
}

// ReadHealth returns the server's state. It does not use sys/health, which cannot tell a standby from a node
// without a leader.
func (c *Client) ReadHealth(ctx context.Context) Health {
	ctx, cancel := context.WithTimeout(ctx, healthTimeout)
	defer cancel()
	var leader struct {
		HA      bool   `json:"ha_enabled"`
		IsSelf  bool   `json:"is_self"`
		Address string `json:"leader_address"`
	}
	seal, err := c.ReadSeal(ctx)
	if err == nil && seal.Initialized && !seal.Sealed {
		err = c.Get(ctx, "sys/leader", &leader)
	}
	health := Health{Node: c.Node()}
	switch {
	case err != nil:
		health.State, health.Error = Unknown, err.Error()
	case !seal.Initialized:
		health.State = NotInitialized
	case seal.Sealed:
		health.State, health.Progress, health.Threshold = Sealed, seal.Progress, seal.Threshold
	case leader.IsSelf || !leader.HA:
		health.State = Active
	case leader.Address != "":
		health.State = Standby
	default:
		health.State = NoLeader
	}
	return health
}

// Conns gives the connection to a node.
type Conns interface {
	Conn(ctx context.Context, node string) (remote.Conn, error)
}

// Server is one node's server. Client is nil where the API did not respond.
type Server struct {
	Health
	Client *Client `json:"-"`
}

// Cluster is StarVault on the nodes where it was found or that could not be searched, in the order of the nodes.
type Cluster struct {
	Servers []Server `json:"nodes"`
	Logins  Logins   `json:"requests"`
}

// Survey discovers the server of every node and reads its health. It returns the zero Cluster if no node that could
// be searched has one. While there is no leader it checks again: once, or for patience if an election can succeed.
func Survey(ctx context.Context, conns Conns, nodes []string, settings Settings, patience time.Duration) Cluster {
	servers := make([]Server, len(nodes))
	errs := remote.Each(nodes, func(i int, node string) error {
		conn, err := conns.Conn(ctx, node)
		if err != nil {
			return fmt.Errorf("%w: %w", errUnsearched, err)
		}
		servers[i].Client, err = Discover(ctx, conn, settings)
		return err
	})
	var cluster Cluster
	found := false
	for i, err := range errs {
		server := servers[i]
		server.Node = nodes[i]
		switch {
		case errors.Is(err, ErrNotFound):
			continue
		case errors.Is(err, ErrNotRunning):
			server.State = NotRunning
		case err != nil:
			server.State, server.Error = Unknown, cleanText(err.Error())
		}
		found = found || !errors.Is(err, errUnsearched)
		cluster.Servers = append(cluster.Servers, server)
	}
	if !found {
		return Cluster{}
	}
	cluster.Refresh(ctx, patience)
	return cluster
}

// errUnsearched marks a failure that says nothing about whether the node has a server.
var errUnsearched = errors.New("node not searched")

// Refresh reads the health again, as Survey does.
func (c *Cluster) Refresh(ctx context.Context, patience time.Duration) {
	began := time.Now()
	elected := began
	c.readHealth(ctx)
	for checks := 1; c.isUnsettled(checks, began, elected, patience); checks++ {
		if ctxio.Sleep(ctx, pollInterval) != nil {
			return
		}
		if c.lacksLeader() { // The others cannot hear of a leader before there is one.
			elected = time.Now()
		}
		c.readHealth(ctx)
	}
}

// isUnsettled reports whether "no leader" may pass by itself, so that it is worth another check.
func (c Cluster) isUnsettled(checks int, began, elected time.Time, patience time.Duration) bool {
	isPatient := time.Since(began) < patience
	if c.lacksLeader() {
		return checks < 2 || c.CanElect() && isPatient
	}
	return len(c.NodesIn(NoLeader)) > 0 && (checks < 2 || isPatient && time.Since(elected) < followTime)
}

// lacksLeader reports whether unsealed servers were seen without a leader that serves.
func (c Cluster) lacksLeader() bool {
	return len(c.NodesIn(NoLeader, Standby)) > 0 && len(c.NodesIn(Active, AuditFailing)) == 0 && c.Logins != LoginsWorking
}

// CanElect reports whether a majority of the servers is unsealed. The real membership needs a token.
func (c Cluster) CanElect() bool {
	return majority.IsReached(len(c.NodesIn(Active, Standby, NoLeader, AuditFailing)), len(c.Servers))
}

func (c *Cluster) readHealth(ctx context.Context) {
	remote.Each(c.Servers, func(i int, server Server) error {
		if server.Client != nil {
			c.Servers[i].Health = server.Client.ReadHealth(ctx)
		}
		return nil
	})
	c.Logins = c.checkLogins(ctx)
}

// checkLogins sends a request that takes a login's way: to the leader, or else through the standbys, since the leader
// may be on a node that was not seen.
func (c *Cluster) checkLogins(ctx context.Context) Logins {
	ctx, cancel := context.WithTimeout(ctx, healthTimeout)
	defer cancel()
	if i := slices.IndexFunc(c.Servers, func(s Server) bool { return s.State == Active }); i >= 0 {
		switch err := c.Servers[i].Client.Get(ctx, discoveryPath, nil); {
		case err == nil:
			return LoginsWorking
		case isInternalError(err):
			c.Servers[i].State = AuditFailing
			return LoginsFailing
		}
		return LoginsUnknown
	}
	unseen := len(c.NodesIn(Unknown))
	majorityDown := !majority.IsReached(len(c.Servers)-len(c.NodesIn(Sealed, NotRunning, NotInitialized)), len(c.Servers))
	logins := LoginsUnknown
	for i, err := range remote.Each(c.Servers, func(_ int, server Server) error {
		if server.State != Standby {
			return nil
		}
		return server.Client.Get(ctx, discoveryPath, nil)
	}) {
		// A standby keeps naming a dead leader until there is a new one. Only a request shows that it has none: it
		// is redirected instead of forwarded, or hangs if the leader's node is off.
		switch status := StatusOf(err); {
		case c.Servers[i].State != Standby:
		case err == nil:
			logins = LoginsWorking
		case majorityDown, status == http.StatusTemporaryRedirect, status >= http.StatusInternalServerError && !isInternalError(err):
			c.Servers[i].State = NoLeader
		}
	}
	// The servers that were not seen may have a leader among themselves, if they are a majority.
	if len(c.NodesIn(Standby)) == 0 && !majority.IsReached(unseen, len(c.Servers)) {
		return LoginsFailing
	}
	return logins
}

// isInternalError recognizes the response to a request that could not be audited.
func isInternalError(err error) bool {
	var status *StatusError
	return errors.As(err, &status) && status.Status == http.StatusInternalServerError &&
		(strings.Contains(status.Text, "internal error") || strings.Contains(status.Text, "audit"))
}

// NodesIn returns the nodes whose server is in one of the states.
func (c Cluster) NodesIn(states ...State) []string {
	var nodes []string
	for _, server := range c.Servers {
		if slices.Contains(states, server.State) {
			nodes = append(nodes, server.Node)
		}
	}
	return nodes
}

// Leader returns the client of the active server, or an error that says why there is none.
func (c Cluster) Leader() (*Client, error) {
	for _, server := range c.Servers {
		if server.State == Active || server.State == AuditFailing {
			return server.Client, nil
		}
	}
	if len(c.Servers) == 0 {
		return nil, msg.Error{Msg: msg.M("starvault.not-found")}
	}
	return nil, msg.Error{Msg: msg.M("starvault.no-active", "states", c.Describe(), "sealed", len(c.NodesIn(Sealed)) > 0)}
}
