package virtual_test

import (
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/testnet/world"
)

// network is a world whose officers answer what they receive.
type network struct {
	*world.World
	parties []*party
}

// party is a party with its officers.
type party struct{ *world.Party }

// newNetwork has the arguments of [world.New].
func newNetwork(t *testing.T, dir string, seed uint64, terms hotline.Terms, suite uint64, witnesses bool,
	sizes ...int) *network {
	w := &network{World: world.New(t, dir, seed, terms, suite, witnesses, sizes...)}
	for _, p := range w.Parties {
		w.parties = append(w.parties, &party{p})
	}
	w.OnReceived = func(p *world.Party, e *desk.Event) { w.party(p.Code).received(e) }
	return w
}

func (w *network) party(code hotline.Party) *party {
	i := slices.IndexFunc(w.parties, func(p *party) bool { return p.Code == code })
	return w.parties[i]
}
