package world

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/home"
)

// deskPorts is the number of ports that a party's desks use in turn. Each costs a queue.
const deskPorts = 8

// ListenPacket opens a socket on the party's part of the network, for desk.Dialer.
func (p *Party) ListenPacket(context.Context, string, string) (net.PacketConn, error) {
	p.mu.Lock()
	p.sockets++
	port := 5000 + p.sockets%deskPorts
	p.mu.Unlock()
	return p.World.Net.Listen(&net.UDPAddr{IP: net.IPv4(10, 0, p.Subnet, 100), Port: port})
}

// OpenDesk opens the session of the officer at a post, such as L1, as a command does.
func (p *Party) OpenDesk(post string) (*officer.Session, error) {
	homeDir := filepath.Join(p.World.Dir, p.Name(post))
	if os.Mkdir(homeDir, 0o700) == nil {
		key, err := p.Officer(post).Encrypt(keys.PurposeOfficer, Passphrase, keys.TestnetCost())
		p.World.Must(err)
		p.World.Must(keys.Write(filepath.Join(homeDir, "officer.key"), key))
		settings := fmt.Sprintf("party = %q\nofficer = %q\nkey = 'officer.key'\ndocuments = '../documents'\nconvention = %q\n",
			p.Code, p.Name(post), p.Convention.ID)
		settings += fmt.Sprintf("prefixes = ['%s', '%s']\n", p.Networks()[0], p.Networks()[1])
		p.World.Must(os.WriteFile(filepath.Join(homeDir, home.SettingsFile), []byte(settings), 0o600))
	}
	return officer.Open(context.Background(), officer.Options{Home: homeDir, Known: true, Now: p.World.Clock,
		Dialer: desk.Dialer{Network: p},
		Ask:    func(string) ([]byte, error) { return append([]byte(nil), Passphrase...), nil }})
}

// Networks returns the networks that the party lists as its own.
func (p *Party) Networks() []netip.Prefix {
	return []netip.Prefix{netip.MustParsePrefix(fmt.Sprintf("198.18.%d.0/20", 16*p.Subnet)),
		netip.MustParsePrefix(fmt.Sprintf("2001:db8:%d::/48", p.Subnet))}
}
