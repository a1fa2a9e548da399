package ssh

// ListUsers returns the account that each node's connection logged in as, after ssh_config was applied. It connects to
// nothing, and leaves out nodes without a connection and this machine, which needs no login.
func (p *Pool) ListUsers() map[string]string {
	p.mu.Lock()
	defer p.mu.Unlock()
	users := map[string]string{}
	for name, e := range p.nodes {
		if c, ok := e.conn.(*Conn); ok && !c.node.Local {
			users[name] = c.host.user
		}
	}
	return users
}
