package bundle

// Anonymize replaces host names and addresses, each in the same way wherever it stands, certificates included. It
// returns the replacement of each node's name, which is not stored. A name that is a common word stays.
func (b *Bundle) Anonymize() (nodes map[string]string, err error) {
	names, addresses := collectNames(b), newAddressMap(b)
	rewrite := func(text string) string { return addresses.rewrite(names.rewrite(text)) }
	names.addVariables(b, rewrite)
	nodes = map[string]string{}
	var clusterIDs, machineIDs []string
	for _, n := range b.Facts.Nodes {
		nodes[n.Node] = rewrite(n.Node)
		clusterIDs, machineIDs = append(clusterIDs, n.Env.ClusterID()), append(machineIDs, n.Host.MachineID)
	}
	rewriteTexts(b, rewrite)
	ids, err := reissueCerts(b, rewrite)
	if err != nil {
		return nil, err
	}
	for i, n := range b.Facts.Nodes { // etcd derives it from the peer URLs, and the diagnosis does the same.
		ids[clusterIDs[i]] = n.Env.ClusterID()
	}
	replaceIDs(b, ids)
	randomizeIDs(b, machineIDs)
	b.Anonymized = true
	return nodes, nil
}
