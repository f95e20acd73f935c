package conform

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/testnet/light"
)

// retry calls try until it succeeds or the wait is over. It returns the last error that the end of
// the wait did not cause.
func (s *session) retry(ctx context.Context, try func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, s.Wait)
	defer cancel()
	last := fmt.Errorf("nothing within %v", s.Wait)
	for again := true; again; again = timing.Sleep(ctx, light.RetryPause) {
		err := try(ctx)
		if err == nil {
			return nil
		}
		if ctx.Err() == nil {
			last = err
		}
	}
	return last
}

// serve puts the tester's true node on its address.
func (s *session) serve() error {
	if s.serving {
		return nil
	}
	s.serving = true
	return s.us.Serve()
}

// connect returns a new connection on which the node has accepted our hello.
func (s *session) connect(ctx context.Context) (*quic.Conn, error) { return s.connectAs(ctx, s.us) }

func (s *session) connectAs(ctx context.Context, p *light.Party) (conn *quic.Conn, err error) {
	err = s.retry(ctx, func(ctx context.Context) error {
		conn, err = p.Connect(ctx, s.node)
		return err
	})
	return conn, expected("a connection to "+s.node.Addr+", and an empty code for the hello of "+p.Node(), err)
}

// watchCaller sees failed handshakes too, which a listener does not.
func (s *session) watchCaller(ctx context.Context, _ *quic.ClientInfo) (context.Context, error) {
	context.AfterFunc(ctx, func() {
		select {
		case s.hangups <- context.Cause(ctx):
		default: // one is enough
		}
	})
	return ctx, nil
}

// stranger returns a key that no document lists.
func (s *session) stranger() *keys.Private { return s.us.Keys().Key(keys.Ed25519, "stranger") }

func (s *session) wrongListener(ctx context.Context) error {
	listener, err := s.us.Listen(s.stranger)
	if err != nil {
		return err
	}
	defer listener.Close()
	ctx, cancel := context.WithTimeout(ctx, s.Wait)
	defer cancel()
	asked := make(chan bool)
	go func() { asked <- isAsked(ctx, listener) }()
	select {
	case err = <-s.hangups:
		// A handshake that the tester has ended shows nothing about the caller.
		if failure, ok := errors.AsType[*quic.TransportError](err); !ok || failure.Remote {
			err = nil
		}
	case <-ctx.Done():
		err = fmt.Errorf("none within %v", s.Wait)
	}
	if cancel(); <-asked {
		err = errors.New("a question to the stranger")
	}
	return expected(fmt.Sprintf("a call to %s that ends when a stranger's key is shown", s.Listen), err)
}

// isAsked reports whether the first caller opens a stream, and then hangs up.
func isAsked(ctx context.Context, listener *quic.Listener) bool {
	conn, err := listener.Accept(ctx)
	if err != nil {
		return false
	}
	defer conn.CloseWithError(link.CloseEnd, "")
	_, err = conn.AcceptStream(ctx)
	return err == nil
}

func (s *session) dials(ctx context.Context) error {
	if err := s.serve(); err != nil {
		return err
	}
	what := fmt.Sprintf("a call to %s that begins with a hello", s.Listen)
	x, err := s.await(ctx, what, nil, func(x *light.Exchange) bool { return x.First })
	if err != nil {
		return err
	}
	if err := same("a call that offers the ALPN", link.ALPN, x.Protocol); err != nil {
		return err
	}
	return s.expectCode(ctx, "a hello on the node's own connection", s.us.Hello(s.peer), "")
}

func (s *session) listens(ctx context.Context) error {
	if err := s.serve(); err != nil {
		return err
	}
	_, err := s.connect(ctx)
	return err
}

// refusesOpening checks that the node does not accept q as the first question of a caller with this
// key. Closing may overtake an answer, so it is always enough; an answer is enough if it has code.
func (s *session) refusesOpening(ctx context.Context, key *keys.Private, q *link.Question, code hotline.Code) error {
	ctx, cancel := context.WithTimeout(ctx, s.Wait)
	defer cancel()
	conn, err := s.us.Dial(ctx, s.node, key)
	if failure, ok := errors.AsType[*quic.TransportError](err); ok && failure.Remote && key != s.us.NodeKey() {
		return nil
	}
	if err != nil {
		return err
	}
	defer conn.CloseWithError(link.CloseEnd, "")
	if a, err := light.AskOn(ctx, conn, q); err == nil && (code != "" || a.Code == "") {
		if code != "" && a.Code == code {
			return nil
		}
		return describe(a)
	}
	return awaitEnd(ctx, s.Wait, conn)
}

// awaitEnd returns an error unless each connection ends within limit.
func awaitEnd(ctx context.Context, limit time.Duration, conns ...*quic.Conn) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	for _, conn := range conns {
		select {
		case <-conn.Context().Done():
		case <-ctx.Done():
			return fmt.Errorf("a connection that is still open after %v", limit)
		}
	}
	return nil
}

// grace is added to a time limit of CORE, for a long line or a busy machine.
const grace = 15 * time.Second

func (s *session) wrongCaller(ctx context.Context) error {
	return expected("the end of a stranger's connection", s.refusesOpening(ctx, s.stranger(), s.us.Hello(s.peer), ""))
}

func (s *session) helloFirst(ctx context.Context) error {
	q := &link.Question{Document: s.documents.Convention().Raw}
	return expected("the end of a connection that begins with a document", s.refusesOpening(ctx, s.us.NodeKey(), q, ""))
}

func (s *session) helloName(ctx context.Context) error {
	q := s.us.Hello(s.peer)
	q.Hello.Node += "0"
	return expected("the code denied, or the end of the connection",
		s.refusesOpening(ctx, s.us.NodeKey(), q, hotline.CodeDenied))
}

func (s *session) helloForeign(ctx context.Context) error {
	q := s.us.Hello(s.peer)
	q.Hello.Convention[0] ^= 1
	return expected("the code convention, or the end of the connection",
		s.refusesOpening(ctx, s.us.NodeKey(), q, hotline.CodeConvention))
}

// helloLate answers the node's own hello, or the node would close the connection for that reason.
func (s *session) helloLate(ctx context.Context) error {
	limit := hotline.LinkExchange + grace
	ctx, cancel := context.WithTimeout(ctx, s.Wait+limit)
	defer cancel()
	conn, err := s.us.Dial(ctx, s.node, s.us.NodeKey())
	if err != nil {
		return err
	}
	defer conn.CloseWithError(link.CloseEnd, "")
	s.us.Answer(conn, s.peer, s.node.Name)
	return expected("the end of a connection without a hello", awaitEnd(ctx, limit, conn))
}

// refusesFrame spoils the frame of a hello. The node must answer code, and keep the connection.
func (s *session) refusesFrame(ctx context.Context, what string, code hotline.Code, spoil func([]byte) []byte) error {
	conn, err := s.connect(ctx)
	if err != nil {
		return err
	}
	hello := s.us.Hello(s.peer)
	hello.Hello.Head, hello.Hello.Proof = nil, nil // so that most of the frame is padding
	frame, err := link.EncodeQuestion(hello)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, s.Wait)
	defer cancel()
	a, err := light.AskFrame(ctx, conn, spoil(frame))
	// Too long a stream may be cut without an answer.
	if _, cut := errors.AsType[*quic.StreamError](err); !cut || code != hotline.CodeTooLarge {
		if err := hasCode(what, code, a, err); err != nil {
			return err
		}
	}
	_, err = light.AskOn(ctx, conn, hello)
	return expected("an answer on the same connection after "+what, err)
}

func (s *session) padding(ctx context.Context) error {
	if err := s.refusesFrame(ctx, "padding that is not zero", hotline.CodeMalformed, flipLastBit); err != nil {
		return err
	}
	return s.refusesFrame(ctx, "a frame of a larger size than its content needs", hotline.CodeMalformed,
		func(frame []byte) []byte { return append(frame, make([]byte, len(frame))...) })
}

func flipLastBit(b []byte) []byte {
	b = slices.Clone(b)
	b[len(b)-1] ^= 1
	return b
}

func (s *session) frameSize(ctx context.Context) error {
	return s.refusesFrame(ctx, fmt.Sprintf("a frame of %d bytes", hotline.MaxFrame+1), hotline.CodeTooLarge,
		func(frame []byte) []byte { return append(frame, make([]byte, hotline.MaxFrame+1-len(frame))...) })
}

// versionOffset is where a frame has the protocol version: after its length, the head of a map, and
// the key 1.
const versionOffset = 4 + 1 + 1

// badQuestions change the encoding of a hello-question, which begins with a2 01 01 02.
var badQuestions = []struct {
	what  string
	spoil func(content []byte) []byte
}{
	{"a hello whose key 2 is written as 18 02", func(b []byte) []byte { return slices.Insert(b, 3, 0x18) }},
	{"a hello with the key 2 before 1", func(b []byte) []byte { return slices.Concat(b[:1], b[3:], b[1:3]) }},
	{"a hello with the key 1 twice", func(b []byte) []byte { return slices.Concat([]byte{0xa3}, b[1:3], b[1:]) }},
	{"a hello in a map of indefinite length", func(b []byte) []byte { return slices.Concat([]byte{0xbf}, b[1:], []byte{0xff}) }},
	{"a hello with the unknown key 20", func(b []byte) []byte { return slices.Concat([]byte{0xa3}, b[1:], []byte{20, 1}) }},
	{"a hello with null for an absent field", func(b []byte) []byte { return slices.Concat([]byte{0xa3}, b[1:], []byte{3, 0xf6}) }},
	{"a hello with a byte after its end", func(b []byte) []byte { return append(b, 1) }},
	{"a question that asks nothing", func([]byte) []byte { return []byte{0xa1, 1, 1} }},
}

func (s *session) encoding(ctx context.Context) error {
	for _, q := range badQuestions {
		err := s.refusesFrame(ctx, q.what, hotline.CodeMalformed, func(frame []byte) []byte {
			content := q.spoil(slices.Clone(frame[4:][:binary.BigEndian.Uint32(frame)]))
			spoilt := binary.BigEndian.AppendUint32(nil, uint32(len(content)))
			return slices.Concat(spoilt, content, make([]byte, len(frame)))[:len(frame)]
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (s *session) version(ctx context.Context) error {
	return s.refusesFrame(ctx, "a question of version 2", hotline.CodeVersion, func(frame []byte) []byte {
		frame[versionOffset]++
		return frame
	})
}

// ask asks a question, which what describes, and returns the answer if it has this code.
func (s *session) ask(ctx context.Context, what string, q *link.Question, code hotline.Code) (*link.Answer, error) {
	ctx, cancel := context.WithTimeout(ctx, s.Wait)
	defer cancel()
	a, err := s.us.Ask(ctx, s.peer, q)
	return a, hasCode(what, code, a, err)
}

func (s *session) expectCode(ctx context.Context, what string, q *link.Question, code hotline.Code) error {
	_, err := s.ask(ctx, what, q, code)
	return err
}

// expectRefusal checks that a question gets a code. Any will do: a peer may judge the rules in
// another order (CORE §3.5).
func (s *session) expectRefusal(ctx context.Context, what string, q *link.Question) error {
	return s.expectRefusalBy(ctx, s.us, what, q)
}

func (s *session) expectRefusalBy(ctx context.Context, asker *light.Party, what string, q *link.Question) error {
	ctx, cancel := context.WithTimeout(ctx, s.Wait)
	defer cancel()
	a, err := asker.Ask(ctx, s.peer, q)
	if err == nil && (a.Code == "" || a.Receipt != nil || a.Cosignature != nil) {
		err = describe(a)
	}
	return expected("a refusal of "+what, err)
}

// hasCode checks the outcome of a question. A refusal must come without receipt or cosignature.
func hasCode(what string, code hotline.Code, a *link.Answer, err error) error {
	if err == nil && (a.Code != code || code != "" && (a.Receipt != nil || a.Cosignature != nil)) {
		err = describe(a)
	}
	if code == "" {
		return expected("an empty code for "+what, err)
	}
	return expected(fmt.Sprintf("the code %s for %s", code, what), err)
}

// describe says what an unexpected answer was.
func describe(a *link.Answer) error {
	switch {
	case a.Receipt != nil:
		return errors.New("a receipt")
	case a.Cosignature != nil:
		return errors.New("a cosignature")
	}
	return cmp.Or(light.Done(a, nil), errors.New("an empty code"))
}
