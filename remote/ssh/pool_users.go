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

// FindRootProgram returns the program by which a node's commands become root's: "sudo", "doas" or "su". It is empty if
// they run as the account that logged in, or the node has no connection.
func (p *Pool) FindRootProgram(node string) string {
	p.mu.Lock()
	defer p.mu.Unlock()
	if e := p.nodes[node]; e != nil {
		if c, ok := e.conn.(*Conn); ok {
			return c.rootWay().program
		}
	}
	return ""
}
