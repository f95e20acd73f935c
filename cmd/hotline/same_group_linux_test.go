package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/console"
	"example.org/hotline/ops/officer/words"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/network"
)

// heldGroup stands between a session and its real group. It keeps what is signed away from the
// group, and repeats the group's first answer to each question. So every door finds the same state.
type heldGroup struct {
	real    *desk.Client
	sealing *keys.SealingPrivate

	mu      sync.Mutex
	answers map[string]heldAnswer // by request
	signed  []*hotline.Statement
}

type heldAnswer struct {
	replies [][]byte
	err     error
}

// sit gives an officer a seat at which the clock stands still.
func (d *openDesk) sit(name string, now time.Time) *seat {
	s, err := officer.Open(d.Context(), officer.Options{Home: d.home(name), Now: func() time.Time { return now }})
	d.must(err)
	d.Cleanup(s.Client.Close)
	d.Cleanup(s.Close)

	g := &heldGroup{real: s.Client, answers: map[string]heldAnswer{}}
	keyFile := filepath.Join(d.nodeConfig(s.Party()).Keys.Dir, keys.PurposeSealing+ceremony.KeyExt)
	g.sealing, err = keys.LoadSealing(keyFile, keys.PurposeSealing, []byte(network.Passphrase))
	d.must(err)
	s.Client = desk.Local(desk.Officer{Name: s.Self.Name, Roles: s.Self.Roles, Key: s.Self.Key.ID()}, g)
	s.Settings.Home = d.TempDir() // where a session remembers what it has signed

	c, err := console.Open(console.Options{Home: d.TempDir(), Sessions: []*officer.Session{s}, Language: codebook.English,
		Lock: time.Hour, Now: s.Now, ByAddress: true})
	d.must(err)
	ended := make(chan error)
	go func() { ended <- c.Run(d.Context()) }()
	d.Cleanup(func() { d.must(<-ended) })
	at := &seat{openDesk: d, session: s, group: g, console: c}
	at.load("unlock/hotline", url.Values{"passphrase": {network.Passphrase}})
	at.lasting = at.files()
	return at
}

func (d *openDesk) nodeConfig(p hotline.Party) *config.Config {
	c, err := config.Load(filepath.Join(filepath.Dir(d.net.Party(p).Nodes[0].Log), "hotlined.toml"))
	d.must(err)
	return c
}

func (g *heldGroup) Handle(ctx context.Context, _ desk.Officer, r *desk.Request, send func(*desk.Reply) error) error {
	switch {
	case r.Submit != nil:
		return g.keep(r.Submit.Statement, send)
	case r.Draft != nil:
		return g.keep(r.Draft.Statement, send)
	case r.Dismiss != nil:
		return send(new(desk.Reply))
	case r.Watch != nil, r.Keep != nil, r.Piece != nil:
		return g.real.Stream(ctx, r, send)
	}

	answer := g.ask(ctx, r)
	for _, raw := range answer.replies {
		reply := new(desk.Reply)
		if err := hotline.Unmarshal(raw, reply, hotline.MaxDeskMessage); err != nil {
			return err
		}
		if err := send(reply); err != nil {
			return err
		}
	}
	return answer.err
}

func (g *heldGroup) ask(ctx context.Context, r *desk.Request) heldAnswer {
	g.mu.Lock()
	defer g.mu.Unlock()
	question := string(hotline.MustMarshal(r))
	answer, isKnown := g.answers[question]
	if !isKnown {
		answer.err = g.real.Stream(context.WithoutCancel(ctx), r, func(reply *desk.Reply) error {
			answer.replies = append(answer.replies, hotline.MustMarshal(reply))
			return nil
		})
		g.answers[question] = answer
	}
	return answer
}

func (g *heldGroup) keep(raw []byte, send func(*desk.Reply) error) error {
	st, err := hotline.Parse(raw)
	if err != nil {
		return err
	}
	g.mu.Lock()
	g.signed = append(g.signed, st)
	g.mu.Unlock()
	return send(&desk.Reply{Submit: &desk.SubmitView{ID: st.ID, Time: st.Header.Issued}})
}

// signedContent is a statement without what chance has added to it: its sealing, and the ids of the
// statements that were signed with it.
type signedContent struct {
	kind       hotline.Kind
	signatures int
	encoded    string // the header and the opened body
	readable   string // the same as JSON, with a value on each line
}

// takeSigned returns what was signed since the last call.
func (g *heldGroup) takeSigned() (list []signedContent, err error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	signed := g.signed
	g.signed = nil
	for _, st := range signed {
		body, err := g.open(st)
		if err != nil {
			return nil, err
		}
		h := st.Header
		h.Commitment, h.Parts = [32]byte{}, nil
		if evidence, ok := body.(*hotline.Evidence); ok && evidence.File != nil && evidence.File.Sealed != nil {
			evidence.File.Sealed = new(hotline.SealedFile)
		}

		encoded := append(hotline.MustMarshal(h), hotline.MustMarshal(body)...)
		readable, err := json.MarshalIndent([]any{words.JSONValue(h), words.BodyJSONValue(body)}, "", "")
		if err != nil {
			return nil, err
		}
		for n, other := range signed {
			place := fmt.Appendf(nil, "statement %d", n)
			encoded = bytes.ReplaceAll(encoded, other.ID[:], place)
			encoded = bytes.ReplaceAll(encoded, []byte(other.ID.String()), place)
			readable = bytes.ReplaceAll(readable, []byte(other.ID.String()), place)
		}
		list = append(list, signedContent{h.Kind, st.Signed, string(encoded), string(readable)})
	}
	if len(list) > 0 && list[0].kind == hotline.KindAcknowledgement { // these are sent side by side
		slices.SortFunc(list, func(a, b signedContent) int { return strings.Compare(a.encoded, b.encoded) })
	}
	return list, nil
}

func (g *heldGroup) open(st *hotline.Statement) (hotline.Body, error) {
	if !st.Header.Kind.Rules().Sealed {
		return st.OpenBody()
	}
	blind, body, err := st.OpenSealed(g.sealing)
	if err != nil {
		return nil, err
	}
	return st.Disclose(blind, body)
}

func (d *openDesk) writeFile(name, text string) string {
	path := filepath.Join(d.TempDir(), name)
	d.must(os.WriteFile(path, []byte(text), 0o600))
	return path
}
