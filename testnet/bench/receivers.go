package bench

import (
	"context"
	"fmt"
	"net"
	"slices"
	"sync/atomic"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/link"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/testnet/light"
	"example.org/hotline/testnet/network"
)

// receivers are light parties in this process, each with a socket of its own. They dial nobody.
type receivers struct {
	parties    []*light.Party
	transports []*quic.Transport
	offered    atomic.Int64                  // documents, to all of them
	delivery   atomic.Pointer[link.Question] // the newest to the first party
	arrived    atomic.Pointer[time.Time]     // of the first delivery since it was last set to nil
}

// newReceivers returns the parties XAA, XAB and so on. The caller must close them.
func newReceivers(count int) (*receivers, error) {
	r := new(receivers)
	for i := range count {
		socket, err := net.ListenUDP("udp", network.Loopback)
		if err != nil {
			r.close()
			return nil, err
		}
		transport := &quic.Transport{Conn: socket}
		p := light.New(hotline.Party([]byte{'X', byte('A' + i/26), byte('A' + i%26)}), transport)
		p.Observe = func(x *light.Exchange) {
			if x.Question.Document != nil {
				r.offered.Add(1)
			} else if x.Question.Deliver != nil {
				r.arrived.CompareAndSwap(nil, new(time.Now()))
				if i == 0 {
					r.delivery.Store(&x.Question)
				}
			}
		}
		r.parties, r.transports = append(r.parties, p), append(r.transports, transport)
	}
	return r, nil
}

func (r *receivers) serve(documents *ceremony.Documents) error {
	for _, p := range r.parties {
		p.Join(documents)
		if err := p.Serve(); err != nil {
			return err
		}
	}
	return nil
}

// awaitDocuments waits until a new leader has offered each party the convention and the directories
// of all others.
func (r *receivers) awaitDocuments(ctx context.Context) error {
	for document := range len(r.parties) + 1 { // each has its own time limit
		err := network.PollUntil(ctx, "the documents are offered", func() error {
			if got, want := int(r.offered.Load()), len(r.parties)*(document+1); got < want {
				return fmt.Errorf("%d of %d offers", got, want)
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// guests returns the parties as members for a network's convention.
func (r *receivers) guests() (list []network.Guest) {
	for _, p := range r.parties {
		list = append(list, network.Guest{Code: p.Code, Root: p.Root(),
			SignDirectory: func(c *hotline.SignedConvention) []byte { return p.SignDirectory(c, nil) }})
	}
	return list
}

// awaitAlert waits until count parties have receipted the n-th statement.
func (r *receivers) awaitAlert(ctx context.Context, n, count int) error {
	return network.PollEvery(ctx, answerPause, "the alert has arrived", func() error {
		lacks := func(p *light.Party) bool { return p.Receipted(network.PartyCode(0)) < n }
		if got := len(slices.DeleteFunc(slices.Clone(r.parties), lacks)); got < count {
			return fmt.Errorf("%d of %d parties have it", got, count)
		}
		return nil
	})
}

// kill ends some parties, evenly spread. Every other one hangs up, and the rest fall silent.
func (r *receivers) kill(count int) {
	for n := range count {
		i := n * len(r.parties) / count
		if n%2 == 1 {
			r.parties[i].Close()
		}
		_ = r.transports[i].Close() // tells no peer
	}
}

func (r *receivers) close() {
	for i, p := range r.parties {
		p.Close()
		_ = r.transports[i].Close()
		_ = r.transports[i].Conn.Close()
	}
}
