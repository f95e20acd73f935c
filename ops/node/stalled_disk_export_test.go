package node

// IsDispensable reports whether a stalled write would stop the node.
func (n *Node) IsDispensable() bool { return n.replicaConfig(false).Dispensable(n.ctx) }
