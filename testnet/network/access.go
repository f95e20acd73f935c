package network

import (
	"os"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/party/ceremony"
)

// WithAddresses returns opt with each node's address for the directories.
func WithAddresses(addrs []string, opt Options) Options {
	opt.addrs = addrs
	return opt
}

// WithGuests returns opt with further members of the convention, which the caller runs.
func WithGuests(guests []Guest, opt Options) Options {
	opt.guests = guests
	return opt
}

// WithReaders returns opt with the keys P1, P2 and so on at each party, one for each role.
func WithReaders(roles []hotline.Role, opt Options) Options {
	opt.readers = roles
	return opt
}

// WithSmallPeers returns opt with only one node for each party but the first.
func WithSmallPeers(opt Options) Options {
	opt.smallPeers = true
	return opt
}

// WithTCP returns opt with nodes that answer on TCP too. Network.Cut leaves that path open.
func WithTCP(opt Options) Options {
	opt.tcp = true
	return opt
}

// WithWatchOfficer returns opt with an operator of the first party who may also acknowledge, and so
// can keep a watch alone.
func WithWatchOfficer(opt Options) Options {
	opt.watchOfficer = true
	return opt
}

// FolderOf returns the party's folder.
func FolderOf(p *Party) string { return p.dir }

// TerritoryOf returns the party's networks.
func TerritoryOf(p *Party) []string { return p.territory }

// RootKeyOf returns the key that signs the party's documents.
func RootKeyOf(p *Party) *keys.Private { return p.root }

// Of returns the node's network.
func Of(n *Node) *Network { return n.network }

// PartyOf returns the node's party.
func PartyOf(n *Node) *Party { return n.party }

// ProgramOf returns the command that runs the node.
func ProgramOf(n *Node) []string {
	if n.program != nil {
		return n.program
	}
	return n.network.program
}

// SetProgram sets the command for the node's next start. nil means the network's.
func SetProgram(n *Node, program []string) { n.program = program }

// SetEnv sets extra environment variables for the node's next start.
func SetEnv(n *Node, env ...string) { n.env = env }

// SetStderr makes the node write its log to f instead of Node.Log, from its next start on.
func SetStderr(n *Node, f *os.File) { n.stderr = f }

// Launch runs the node's process, and does not wait for it.
func Launch(n *Node) (err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.running, err = n.spawn()
	return err
}

// KeyOf returns the officer's key.
func KeyOf(o *Officer) *keys.Private { return o.key }

// Equip gives an officer that belongs to no Network a key, documents and a connection.
func Equip(o *Officer, key *keys.Private, documents *ceremony.Documents, client *desk.Client) {
	o.key, o.documents, o.client = key, documents, client
}

// Reroute makes the officer dial a node at another address.
func Reroute(o *Officer, n *Node, addr string) {
	o.nodes[slices.IndexFunc(o.nodes, func(d desk.Node) bool { return d.Name == n.Name })].Addr = addr
}
