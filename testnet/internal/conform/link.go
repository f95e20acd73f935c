package conform

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/quic-go/quic-go"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/sleep"
	"example.org/hotline/testnet/internal/light"
)

// retry calls try until it succeeds or the wait is over. It returns the last error that the end of
// the wait did not cause.
func (s *session) retry(ctx context.Context, try func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, s.Wait)
	defer cancel()
	last := fmt.Errorf("nothing within %v", s.Wait)
	for again := true; again; again = sleep.For(ctx, light.RetryPause) {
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
func (s *session) connect(ctx context.Context) (conn *quic.Conn, err error) {
	err = s.retry(ctx, func(ctx context.Context) error {
		conn, err = s.us.Connect(ctx, s.node)
		return err
	})
	return conn, expected("a connection to "+s.node.Addr+", and an empty code for the hello", err)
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

func (s *session) wrongListener(ctx context.Context) error {
	stranger, err := keys.Generate(keys.Ed25519)
	if err != nil {
		return err
	}
	listener, err := s.us.Listen(stranger)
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
	if _, err := s.await(ctx, what, nil, func(x *light.Exchange) bool { return x.First }); err != nil {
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
	select {
	case <-conn.Context().Done():
		return nil
	case <-ctx.Done():
		return fmt.Errorf("a connection that is still open after %v", s.Wait)
	}
}

func (s *session) wrongCaller(ctx context.Context) error {
	stranger, err := keys.Generate(keys.Ed25519)
	if err != nil {
		return err
	}
	return expected("the end of a stranger's connection", s.refusesOpening(ctx, stranger, s.us.Hello(s.peer), ""))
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

func (s *session) encoding(ctx context.Context) error {
	return s.refusesFrame(ctx, "a hello whose key 2 is written as 18 02", hotline.CodeMalformed, func(frame []byte) []byte {
		binary.BigEndian.PutUint32(frame, binary.BigEndian.Uint32(frame)+1)
		return slices.Insert(frame, versionOffset+1, 0x18)[:len(frame)]
	})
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
