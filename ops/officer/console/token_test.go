package console

import (
	"strings"
	"sync/atomic"
	"testing"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/token"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
)

// failingToken is a key whose signatures fail while fault is set.
type failingToken struct {
	keys.Signer
	fault atomic.Pointer[error]
}

func (k *failingToken) Sign(msg []byte) ([]byte, error) {
	if fault := k.fault.Load(); fault != nil {
		return nil, *fault
	}
	return k.Signer.Sign(msg)
}

// Promise: a desk that cannot reconnect because of its token rings, and tells the officer what to
// do with the token. It then reconnects by itself. Its lock asks for the PIN of that token.
func TestDeskNamesItsToken(t *testing.T) {
	t.Parallel()
	b := newParties(t, hotline.Suite2)
	b.Group = b.startGroup()
	s, key := b.session(b.Group, "L1"), &failingToken{Signer: b.XA.Officer("L1")}
	node := b.Group.directory.Nodes[0]
	client, err := desk.Dialer{}.NewClient(key, []desk.Node{{Name: node.Name, Addr: node.Addr, Key: node.Key}})
	b.must(err)
	s.Client.Close()
	s.Client, s.Settings.Name = client, "hotline"
	s.Settings.Key = token.Address{Token: "blue card", Object: "key", Module: "none.so"}.String()
	b.run(s)
	for cause, advice := range map[error]string{token.ErrTouch: "Touch it", token.ErrGone: "Connect it"} {
		b.Until("/board", "Nothing needs you")
		key.fault.Store(&cause)
		client.Leave()
		page := b.Until("/board", advice).Has(`data-ring="slow"`).Lacks("No node")
		_, banner, _ := strings.Cut(page.Text, "arrives here.</b>")
		banner, _, _ = strings.Cut(banner, "</div>")
		if !strings.Contains(banner, advice) || strings.Contains(banner, "Tell a technician") {
			t.Errorf("%v: the banner says %s", cause, banner)
		}
		key.fault.Store(nil)
	}
	b.Group.Take(b.alert())
	sheet := b.Browser.Get(b.Until("/", "XB warns").Link("/acknowledge/")).Link("/sheet/")
	b.Browser.Post("/lock", "back", "/board")
	b.Browser.Get(sheet).Has("PIN of XA-L1", "blue card").Lacks("Passphrase of")
}
