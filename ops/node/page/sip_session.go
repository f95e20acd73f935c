package page

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/netip"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/emiago/sipgo/sip"
)

const (
	maxMessage = 16 << 10  // bytes of one message
	maxRead    = 256 << 10 // bytes that one session reads
)

var errSilent = fmt.Errorf("the exchange does not answer: check server, transport and the firewall, "+
	"and that its flood protection has not banned this machine: %w", os.ErrDeadlineExceeded)

// session is the connection of one call or probe, with its transactions. Every request goes to the
// configured exchange, whatever host it names.
type session struct {
	net.Conn
	exchange *sipExchange
	local    netip.AddrPort
	from     sip.FromHeader
	id       sip.CallIDHeader
	sequence uint32
	deadline time.Time // for the exchange's responses

	progressed bool     // the exchange has reported more than that it is trying
	rang       bool     // it has reported ringing; other progress may be an announcement
	realms     []string // those that get a digest of the password
	account    *account // see askAccount

	wg    sync.WaitGroup
	ended chan struct{} // closed after a BYE, or when the connection fails
	err   error         // why it ended

	mu           sync.Mutex
	transactions map[string]*sip.ClientTx
}

// newSession returns a session that has no connection yet. The telephone will show name.
func (x *sipExchange) newSession(name string) *session {
	s := &session{exchange: x, id: sip.CallIDHeader(rand.Text()), deadline: time.Now().Add(x.Timeout),
		from:  sip.FromHeader{DisplayName: name, Address: x.uri(x.From)},
		ended: make(chan struct{}), transactions: map[string]*sip.ClientTx{}}
	s.from.Params.Add("tag", rand.Text())
	return s
}

func (x *sipExchange) dial(ctx context.Context, name string) (s *session, err error) {
	s = x.newSession(name)
	d := &net.Dialer{Deadline: s.deadline}
	if x.Transport == "tls" {
		secure := tls.Dialer{NetDialer: d, Config: x.TLS}
		s.Conn, err = secure.DialContext(ctx, "tcp", x.Server)
	} else {
		s.Conn, err = d.DialContext(ctx, x.Transport, x.Server)
	}
	if err != nil {
		return nil, fmt.Errorf("the exchange cannot be reached: %w", err)
	}
	s.local, _ = netip.ParseAddrPort(s.LocalAddr().String()) // that of a socket
	s.startReading()
	return s, nil
}

func (s *session) startReading() {
	s.wg.Go(func() {
		s.err = containPanic(s.readLoop)
		close(s.ended)
	})
}

func (s *session) close() {
	_ = s.Close()
	s.mu.Lock()
	for _, tx := range s.transactions {
		tx.Terminate()
	}
	s.mu.Unlock()
	s.wg.Wait()
}

// WriteMsg, Ref and TryClose make a session the sip.Connection of its transactions.
func (s *session) WriteMsg(m sip.Message) error {
	_ = s.SetWriteDeadline(time.Now().Add(hangUpTimeout)) // if this fails, so does the write
	_, err := io.WriteString(s.Conn, m.String())
	return err
}

func (s *session) Ref(int) int            { return 1 }
func (s *session) TryClose() (int, error) { return 1, nil }

// readLoop handles what the exchange sends, and returns why the session is over.
func (s *session) readLoop() error {
	parser := sip.NewParser()
	parser.MaxMessageLength = maxMessage
	stream := parser.NewSIPStream()
	defer stream.Close()
	hungUp := false
	handle := func(m sip.Message) { hungUp = s.handle(m) || hungUp }
	buf := make([]byte, maxMessage)
	for left := maxRead; !hungUp; {
		n, err := s.Read(buf)
		if left -= max(n, 1); left < 0 {
			return fmt.Errorf("the exchange sends more than %d bytes", maxRead)
		}
		if s.exchange.Transport == "udp" {
			if m, err := parser.ParseSIP(buf[:n]); err == nil { // others keep a firewall open
				handle(m)
			}
		} else if err := stream.ParseSIPStream(buf[:n], handle); err != nil && !errors.Is(err, sip.ErrParseSipPartial) {
			return errors.New("the answer is not SIP: check server and transport")
		}
		if err != nil {
			return fmt.Errorf("the connection to the exchange failed: %w", err)
		}
	}
	return errors.New("the exchange hung up")
}

// handle passes a response to its transaction, or answers a request.
func (s *session) handle(m sip.Message) (hungUp bool) {
	if m.Via() == nil || m.CSeq() == nil || m.From() == nil || m.To() == nil || m.CallID() == nil {
		return false
	}
	switch m := m.(type) {
	case *sip.Response:
		if tx := s.transaction(m); tx != nil {
			tx.Receive(m)
		}
	case *sip.Request:
		code, reason := sip.StatusNotImplemented, "Not Implemented"
		switch {
		case m.IsAck():
			return false
		case *m.CallID() != s.id:
			code, reason = sip.StatusCallTransactionDoesNotExists, "Call Does Not Exist"
		case m.Method == sip.BYE || m.Method == sip.OPTIONS:
			code, reason, hungUp = sip.StatusOK, "OK", m.Method == sip.BYE
		case m.IsInvite(): // the call goes on as it is
			code, reason = sip.StatusNotAcceptableHere, "Not Acceptable Here"
		}
		m.SetSource(s.RemoteAddr().String())
		_ = s.WriteMsg(sip.NewResponseFromRequest(m, code, reason, nil)) // the next read fails too
	}
	return hungUp
}

// transactionKey matches a response to its request (RFC 3261, section 17.1.3).
func transactionKey(m sip.Message) string {
	branch, _ := m.Via().Params.Get("branch")
	return branch + " " + string(m.CSeq().MethodName)
}

func (s *session) transaction(m sip.Message) *sip.ClientTx {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.transactions[transactionKey(m)]
}

// start sends a request, and over UDP repeats it until the exchange responds.
func (s *session) start(r *sip.Request) (*sip.ClientTx, error) {
	tx := sip.NewClientTx(transactionKey(r), r.Clone(), s, slog.New(slog.DiscardHandler))
	// Init sets its timers after sending, so no response may reach tx before it returns.
	s.mu.Lock()
	defer s.mu.Unlock()
	s.transactions[tx.Key()] = tx
	if tx.Init() != nil { // its error quotes the number
		return nil, errors.New("the connection to the exchange failed")
	}
	return tx, nil
}

// next returns the next response of a transaction.
func (s *session) next(ctx context.Context, tx *sip.ClientTx, deadline time.Time) (*sip.Response, error) {
	select {
	case r := <-tx.Responses():
		return r, nil
	case <-s.ended:
		return nil, s.err
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-tx.Done():
	case <-time.After(time.Until(deadline)):
	}
	return nil, errSilent
}

func (s *session) awaitFinal(ctx context.Context, tx *sip.ClientTx) (*sip.Response, error) {
	for {
		if r, err := s.next(ctx, tx, s.deadline); err != nil || !r.IsProvisional() {
			return r, err
		}
	}
}

func (s *session) newRequest(method sip.RequestMethod, target sip.Uri, to *sip.ToHeader) *sip.Request {
	via := &sip.ViaHeader{ProtocolName: "SIP", ProtocolVersion: "2.0", Transport: strings.ToUpper(s.exchange.Transport),
		Host: s.local.Addr().WithZone("").String(), Port: int(s.local.Port())}
	via.Params.Add("rport", "")
	hops := sip.MaxForwardsHeader(70)
	r := sip.NewRequest(method, target)
	for _, h := range []sip.Header{via, &hops, &s.from, to, &s.id, &sip.CSeqHeader{MethodName: method},
		sip.NewHeader("User-Agent", "hotlined")} {
		r.AppendHeader(h)
	}
	r.SetBody(nil)
	s.renumber(r)
	return r
}

// renumber makes r a new transaction.
func (s *session) renumber(r *sip.Request) {
	s.sequence++
	r.CSeq().SeqNo = s.sequence
	r.Via().Params.Add("branch", sip.RFC3261BranchMagicCookie+rand.Text())
}

func (s *session) contact() *sip.ContactHeader {
	c := &sip.ContactHeader{Address: sip.Uri{User: s.from.Address.User, Host: s.local.Addr().WithZone("").String(),
		Port: int(s.local.Port())}}
	c.Address.UriParams.Add("transport", s.exchange.Transport)
	return c
}

func (x *sipExchange) uri(number string) sip.Uri {
	user, domain, ok := strings.Cut(number, "@")
	if !ok {
		domain, _, _ = net.SplitHostPort(x.Server) // the configuration has been validated
	}
	return sip.Uri{User: user, Host: domain}
}

// withPort adds an unusual port to a request's target at the exchange, which might otherwise take
// it for another server on its host. From and To may have none (RFC 3261, section 19.1.1).
func (x *sipExchange) withPort(target sip.Uri) sip.Uri {
	usual := "5060"
	if x.Transport == "tls" {
		usual = "5061"
	}
	if host, port, _ := net.SplitHostPort(x.Server); host == target.Host && port != usual {
		target.Port, _ = strconv.Atoi(port) // the configuration has been validated
	}
	return target
}
