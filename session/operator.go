package session

// ListSSHUsers returns the account that novatui is logged in as on each connected node.
func (s *Session) ListSSHUsers() map[string]string { return s.pool.ListUsers() }
