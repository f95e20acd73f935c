package main

import (
	"cmp"
	"context"
	"log"
	"slices"
	"time"

	"github.com/quic-go/quic-go"
)

const patience = 10 * time.Second // for a stream (CORE §9.2), and for the first hello (§9.3)

// The codes that end a connection or a stream (CORE §9.3).
const (
	closeEnd        = 0
	closeRemoved    = 1
	closeNoHello    = 2
	closeRefused    = 3
	closeSuperseded = 4
	closeVersion    = 5

	streamDone     = 0
	streamTooLarge = 1
	streamLate     = 2
	streamAborted  = 3
)

// A link is one connection. Whoever dialled, it carries questions both ways (CORE §9.1).
type link struct {
	local *endpoint
	conn  *quic.Conn
	peer  remote
}

// run returns when the connection has ended.
func (k *link) run() {
	go k.serve()
	if err := k.greet(); err != nil {
		log.Printf("hello to %s: %q", k.peer.name, err)
		k.hangUp(closeRefused)
		return
	}
	k.setUsable(true)
	defer k.setUsable(false)
	go k.keepGreeting()
	for k.pause(time.Second) {
		if !k.local.listed(k.peer) {
			k.setUsable(false)
			k.hangUp(closeRemoved)
		}
	}
}

// pause reports whether the connection is still open afterwards.
func (k *link) pause(d time.Duration) bool {
	select {
	case <-k.conn.Context().Done():
		return false
	case <-time.After(d):
		return true
	}
}

// hangUp waits a moment, because closing would discard an answer that is on its way.
func (k *link) hangUp(code quic.ApplicationErrorCode) {
	k.pause(time.Second)
	k.conn.CloseWithError(code, "")
}

func (k *link) setUsable(usable bool) {
	k.local.mu.Lock()
	defer k.local.mu.Unlock()
	l := k.local.lines[k.peer.party]
	l.links = slices.DeleteFunc(l.links, func(other *link) bool { return other == k })
	if usable {
		l.links = slices.Insert(l.links, 0, k) // The newest is the likeliest to be alive.
	}
}

func (k *link) greet() error {
	e := k.local
	e.mu.Lock()
	h := hello{
		Party: e.me.Party, Node: e.me.nodeName(), Convention: e.conventionID, Process: e.process,
		Directory: e.newest(e.me.Party).Number, Version: e.versionAt(now()).Version,
		Unsure: true, // We name no heads (CORE §9.4).
	}
	e.mu.Unlock()
	_, err := k.ask(question{Hello: &h})
	return err
}

func (k *link) keepGreeting() {
	for k.pause(30 * time.Second) {
		if err := k.greet(); err != nil && !passing(err) {
			k.hangUp(closeRefused)
		}
	}
}

// ask returns the code of the answer as an error too.
func (k *link) ask(q question) (a answer, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	s, err := k.conn.OpenStreamSync(ctx)
	if err != nil {
		return a, err
	}
	defer s.CancelRead(streamDone)
	q.Version = 1
	if err := send(s, q); err != nil {
		return a, err
	}
	content, err := readFrame(s)
	if err == nil {
		err = decode(content, &a)
	}
	if err == nil && a.Code != "" {
		err = refusal(a.Code)
	}
	return a, err
}

func send(s *quic.Stream, v any) error {
	s.SetDeadline(time.Now().Add(patience))
	if _, err := s.Write(frame(encode(v))); err != nil {
		s.CancelWrite(streamAborted)
		return err
	}
	return s.Close()
}

// serve takes no second stream before the first has brought a proper hello (CORE §9.3).
func (k *link) serve() {
	silence := time.AfterFunc(patience, func() { k.conn.CloseWithError(closeNoHello, "") })
	defer silence.Stop()
	s, err := k.conn.AcceptStream(context.Background())
	if err != nil {
		return
	}
	q, err := readQuestion(s)
	if codeOf(err) == "version" {
		send(s, answerTo(err))
		k.hangUp(closeVersion)
		return
	}
	if q.Hello == nil {
		k.conn.CloseWithError(closeNoHello, "")
		return
	}
	if a := k.local.respond(k.peer, q); send(s, a) != nil || a.Code != "" {
		k.hangUp(closeNoHello)
		return
	}
	silence.Stop()
	k.noteProcess(q.Hello.Process)
	for {
		s, err := k.conn.AcceptStream(context.Background())
		if err != nil {
			return
		}
		go k.serveStream(s)
	}
}

// serveStream does not mind a lost answer: the asker asks again (CORE §9.6).
func (k *link) serveStream(s *quic.Stream) {
	s.SetDeadline(time.Now().Add(patience))
	switch q, err := readQuestion(s); codeOf(err) {
	case "":
		if q.File != nil {
			send(s, k.refuseFile())
			return
		}
		if q.Hello != nil && k.local.halted() { // CORE §9.3
			send(s, answer{Code: cmp.Or(k.local.respond(k.peer, q).Code, "not-leader")})
			return
		}
		send(s, k.local.respond(k.peer, q))
	case "too-large":
		s.CancelRead(streamTooLarge)
		fallthrough
	case "malformed", "version":
		send(s, answerTo(err))
	default: // A stream that is cut or late gets no answer (CORE §9.2).
		s.CancelRead(streamLate)
		s.CancelWrite(streamAborted)
	}
}

func (n *node) respond(from remote, q question) answer {
	n.mu.Lock()
	defer n.mu.Unlock()
	switch {
	case q.Hello != nil:
		return answerTo(n.takeHello(from, q.Hello))
	case n.waiting():
		return answer{Code: "busy"}
	case n.behind:
		return answer{Code: "busy"}
	case q.Delivery != nil:
		return n.receive(from.party, *q.Delivery)
	case q.Document != nil:
		return n.answerNeeding(n.takeDocument(q.Document), from.party, 0)
	}
	return n.witness(from.party, string(q.Checkpoint))
}

func (n *node) takeHello(from remote, h *hello) error {
	switch {
	case h.Party != from.party, h.Node != from.name:
		return refusal("denied")
	case h.Convention != n.conventionID:
		return refusal("convention")
	case n.provesHead(h) && (h.Head.Size > n.log.size() || n.log.root(h.Head.Size) != h.Head.Root):
		n.behind = true // Any new entry would begin a second history (CORE §7.5 rule 8).
		log.Printf("ALARM: %s proves a head that our log does not extend", from.party)
	}
	n.noteHello(h)
	return nil
}

// provesHead believes only what our own log key has signed (CORE §7.5 rule 7).
func (n *node) provesHead(h *hello) bool {
	if h.Head == nil {
		return false
	}
	if h.Proof == nil {
		c, err := parseCheckpoint(string(h.Checkpoint))
		return err == nil && c.head == *h.Head && c.signedBy(n.me.Log.public())
	}
	p, err := parseProof(h.Proof.Receipt)
	return err == nil && p.proves(n.conventionID, h.Proof.Leaf, n.me.Log.public()) &&
		p.Index+1 == h.Head.Size && p.root(h.Proof.Leaf) == h.Head.Root
}
