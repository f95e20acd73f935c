package testnet_test

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
)

// deskPorts is the number of ports that a party's desks use in turn. Each costs a queue.
const deskPorts = 8

// ListenPacket opens a socket on the party's part of the network, for desk.Dialer.
func (p *party) ListenPacket(context.Context, string, string) (net.PacketConn, error) {
	p.mu.Lock()
	p.sockets++
	port := 5000 + p.sockets%deskPorts
	p.mu.Unlock()
	return p.w.net.Listen(&net.UDPAddr{IP: net.IPv4(10, 0, p.code, 100), Port: port})
}

// openDesk opens the session of the officer at a post, such as L1, as a command does.
func (p *party) openDesk(post string) (*officer.Session, error) {
	home := filepath.Join(p.w.dir, p.Name(post))
	if os.Mkdir(home, 0o700) == nil {
		key, err := p.Officer(post).Encrypt(keys.PurposeOfficer, virtualPassphrase, keys.TestnetCost())
		p.w.must(err)
		p.w.must(keys.Write(filepath.Join(home, "officer.key"), key))
		settings := fmt.Sprintf("party = %q\nofficer = %q\nkey = 'officer.key'\ndocuments = '../documents'\nconvention = %q\n",
			p.Code, p.Name(post), p.Convention.ID)
		settings += fmt.Sprintf("prefixes = ['%s', '%s']\n", p.networks()[0], p.networks()[1])
		p.w.must(os.WriteFile(filepath.Join(home, officer.SettingsFile), []byte(settings), 0o600))
	}
	return officer.Open(context.Background(), officer.Options{Home: home, Known: true, Now: p.w.clock,
		Dialer: desk.Dialer{Network: p},
		Ask:    func(string) ([]byte, error) { return append([]byte(nil), virtualPassphrase...), nil }})
}
