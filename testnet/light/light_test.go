package light_test

import (
	"context"
	"net"
	"testing"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/link"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/testnet/light"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// serve returns parties of one convention, on loopback.
func serve(t *testing.T, codes ...hotline.Party) (parties []*light.Party) {
	c := hotlinetest.Draft(hotlinetest.Terms("crisis"))
	for _, code := range codes {
		socket, err := net.ListenPacket("udp", "127.0.0.1:0")
		check(t, err)
		transport := &quic.Transport{Conn: socket}
		p := light.New(code, transport)
		t.Cleanup(func() {
			p.Close()
			transport.Close()
			socket.Close()
		})
		parties, c.Parties = append(parties, p), append(c.Parties, hotline.Member{Party: code, Root: p.Root().Public()})
	}
	draft, err := ceremony.DraftConvention(*c, nil, nil, light.Now())
	check(t, err)
	for _, p := range parties {
		check(t, ceremony.SignConvention(draft, p.Root()))
	}
	signed, err := draft.Finish(nil)
	check(t, err)
	documents := new(ceremony.Documents)
	check(t, documents.Add(signed.Raw))
	for _, p := range parties {
		check(t, documents.Add(p.SignDirectory(signed, nil)))
	}
	for _, p := range parties {
		p.Join(documents)
		p.LogDocuments()
		check(t, p.Serve())
	}
	return parties
}

// Promise: light parties work without the tester. They receipt only what verifies, and prove and
// cosign a log of any size.
func TestPartiesReceiptAndCosign(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	parties := serve(t, "XA", "XB", "XC")
	xa := parties[0]
	for _, other := range parties[1:] {
		_, err := xa.Connect(ctx, xa.Documents().Directory(other.Code).Nodes[0])
		check(t, err)
		text := func(post string) *hotline.Statement {
			return xa.Make(xa.Header(hotline.KindText, hotlinetest.To(other.Code)), &hotline.Note{Text: "test"}, post)
		}
		var cosigned uint64
		for range 8 {
			_, err = xa.Deliver(ctx, xa.Tender(text("O1")))
			check(t, err)
			c, x := xa.Checkpoint(xa.Entries(), cosigned)
			check(t, light.Done(xa.Ask(ctx, other.Code, &link.Question{Checkpoint: x.Encode()})))
			cosigned = c.Size
		}
		forged, unproven := text("O1"), xa.Tender(text("O1"))
		forged.Raw[len(forged.Raw)-1] ^= 1
		unproven.Tender[len(unproven.Tender)-1] ^= 1
		for code, d := range map[hotline.Code]*light.Delivery{
			hotline.CodeRole: xa.Tender(text("U1")), hotline.CodeDuplicate: xa.TenderAs(text("O1"), 1),
			hotline.CodeBadSignature: xa.Tender(forged), hotline.CodeTender: unproven,
		} {
			if _, err := xa.Deliver(ctx, d); hotline.CodeOf(err) != code {
				t.Errorf("want %s, got %v", code, err)
			}
		}
	}
}
