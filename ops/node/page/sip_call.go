package page

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/emiago/sipgo/sip"
)

// This file rings a telephone through a SIP exchange (RFC 3261), and plays a tone to whoever
// answers. Each call has its own connection. The node does not register, and takes no calls.
//
// Messages and transactions are sipgo's. Its transports and dialogs are not used: they dial any
// host that a response names, give up after ten provisional responses, and leave a call open whose
// answer crosses the CANCEL.

// hangUpTimeout limits the wait for the exchange to confirm a CANCEL or a BYE.
const hangUpTimeout = 2 * time.Second

// sipExchange is an account at a SIP exchange. Numbers have the form USER or USER@DOMAIN; the
// default domain is the host of Server.
type sipExchange struct {
	Server    string // host and port
	Transport string // udp, tcp or tls
	TLS       *tls.Config
	From      string // the caller's number

	User, Password string

	Timeout time.Duration // until the exchange has taken or refused a request
	Ring    time.Duration // from then until an unanswered call is cancelled

	turns turns
	login loginCheck
}

// Errors of a login. Repeating the request soon may get this machine banned. Only errPassword
// holds for every number.
var (
	errPassword error = refusedError("the exchange refuses the login: correct user and password; " +
		"some exchanges also demand that from equals user")
	errForbidden error = refusedError("the exchange answers 403 Forbidden: " +
		"correct user and password, or let this account call the number")
	errCallLogin error = refusedError("the login is refused for this call: correct user and password, " +
		"or, if another exchange on the way demands the login, let yours log in there")
)

// errForbiddenForNow is a 403 that may pass, and after which another call risks no ban.
var errForbiddenForNow error = refusedError("the exchange answers 403 Forbidden: " +
	"let this account call the number, and check its password and its limit of concurrent calls")

const errForeignRealm = refusedError("another exchange on the way to this number demands a login, " +
	"and gets none: let yours log in there")

// refusedError says why an exchange that runs did not put a call through.
type refusedError string

func (e refusedError) Error() string { return string(e) }

// refusedCall reports whether err means that the exchange runs, but no telephone rang. A successful
// Probe does not show that this is over.
func refusedCall(err error) bool {
	_, ok := errors.AsType[refusedError](err)
	return ok
}

// missedError says why the person did not take a call that the exchange put through.
type missedError struct {
	cause    string
	timedOut bool
}

func (e missedError) Error() string { return e.cause }
func (e missedError) Timeout() bool { return e.timedOut }

// missedCall reports whether err means that the exchange works, but the person did not answer.
func missedCall(err error) bool {
	_, ok := errors.AsType[missedError](err)
	return ok
}

// progressedError is the failure of a call that the exchange had begun to put through.
type progressedError struct{ error }

func (e progressedError) Unwrap() error { return e.error }

// mayHaveRung reports whether a call with this result may have disturbed the person.
func mayHaveRung(err error) bool {
	_, progressed := errors.AsType[progressedError](err)
	return err == nil || progressed || missedCall(err)
}

// LongestCall returns the time within which AwaitTurn and Call return.
func (x *sipExchange) LongestCall() time.Duration {
	return x.Timeout + x.Ring + toneLength + 2*hangUpTimeout + 2*maxTurnWait
}

// Call rings a number, and returns nil if the call was answered. The telephone shows name, which
// must need no quoting. alarm selects the tone. The end of ctx hangs up.
func (x *sipExchange) Call(ctx context.Context, number, name string, alarm bool) error {
	s, err := x.dial(ctx, name)
	if err != nil {
		return err
	}
	defer s.close()
	audio, err := listenAudio(s.local.Addr())
	if err != nil {
		return err
	}
	defer audio.close()
	invite := s.newRequest(sip.INVITE, x.withPort(x.uri(number)), &sip.ToHeader{Address: x.uri(number)})
	invite.AppendHeader(s.contact())
	invite.AppendHeader(sip.NewHeader("Content-Type", "application/sdp"))
	invite.SetBody(audio.offer())
	answer, err := s.authenticated(ctx, invite, s.ring)
	if err == nil && !answer.IsSuccess() {
		err = s.describeFailure(answer.StatusCode)
	}
	switch {
	case errors.Is(err, errPassword) && !s.askAccount(ctx).refused:
		err = errCallLogin
	case errors.Is(err, errForbidden):
		err = s.explainForbidden(ctx, invite)
	}
	if err != nil && s.progressed {
		return progressedError{err}
	} else if err != nil {
		return err
	}
	// The page is delivered now, whatever becomes of the tone and of the BYE.
	s.acknowledge(invite, answer)
	audio.play(ctx, s.ended, answer.Body(), alarm)
	select {
	case <-s.ended:
	default:
		s.deadline = time.Now().Add(hangUpTimeout)
		_, _ = s.authenticated(context.WithoutCancel(ctx), s.newRequestInDialog(sip.BYE, invite, answer), s.awaitFinal)
	}
	return nil
}

// Probe returns nil if the exchange answers and accepts the login. It rings nobody.
func (x *sipExchange) Probe(ctx context.Context) error {
	s, err := x.dial(ctx, "Hotline")
	if err != nil {
		return err
	}
	defer s.close()
	domain := sip.Uri{Host: x.uri(x.From).Host}
	options := s.newRequest(sip.OPTIONS, x.withPort(domain), &sip.ToHeader{Address: domain})
	answer, err := s.authenticated(ctx, options, s.awaitFinal)
	if err != nil {
		return err
	}
	code := answer.StatusCode
	if x.Password != "" && !hasCredentials(options) && !isServerFailure(code) {
		register := s.newRegister() // many exchanges answer OPTIONS for anybody
		if answer, err = s.authenticated(ctx, register, s.awaitFinal); err != nil {
			return err
		}
		if hasCredentials(register) {
			code = answer.StatusCode
		}
	}
	if code == sip.StatusForbidden || isServerFailure(code) {
		return s.describeFailure(code)
	}
	return nil // even 404 and 405 come from an exchange that runs
}

func isServerFailure(code int) bool { return code/100 == 5 && code != sip.StatusNotImplemented }

// describeFailure quotes nothing of the response, which may repeat the officer's number.
func (s *session) describeFailure(code int) error {
	missed := func(cause string) error { return missedError{cause: fmt.Sprintf("%s (SIP %d)", cause, code)} }
	hint := "read its log"
	switch code {
	case sip.StatusBusyHere, sip.StatusGlobalBusyEverywhere:
		return missed("the telephone is busy")
	case sip.StatusGlobalDecline:
		return missed("the call was declined")
	case sip.StatusTemporarilyUnavailable:
		return missed("nobody answered, or the telephone is off")
	case sip.StatusRequestTimeout, sip.StatusRequestTerminated:
		if s.progressed {
			return missed("nobody answered" + s.doubtOfRinging())
		}
		hint = "no telephone rang, so check its line to that number"
	case sip.StatusForbidden:
		if s.rang { // the account was allowed to call, so this comes from the telephone
			return missed("the call was declined")
		}
		return errForbidden
	case sip.StatusMovedPermanently, sip.StatusMovedTemporarily:
		hint = "the number is diverted, so switch that off, or let the exchange follow diversions itself"
	case sip.StatusNotFound, sip.StatusAddressIncomplete, sip.StatusGlobalDoesNotExistAnywhere:
		hint = "it does not know the number, so correct the officer's address, or switch the softphone on"
	case sip.StatusNotAcceptableHere, sip.StatusGlobalNotAcceptable:
		hint = "let this account use G.711 without SRTP"
	}
	return refusedError(fmt.Sprintf("the exchange answers %d: %s", code, hint))
}

// doubtOfRinging qualifies the cause of an unanswered call. Some lines report a ringing telephone
// only as progress, so that cannot count as a fault.
func (s *session) doubtOfRinging() string {
	if s.rang {
		return ""
	}
	return "; the exchange reported only progress, so the telephone may not have rung"
}

// ring waits for the final response to an INVITE. It cancels the call when ctx ends, or when it has
// rung long enough.
func (s *session) ring(ctx context.Context, tx *sip.ClientTx) (*sip.Response, error) {
	taken := false
	for deadline := s.deadline; ; {
		r, err := s.next(ctx, tx, deadline)
		switch {
		case err == nil && !r.IsProvisional():
			return r, nil
		case err == nil:
			if !taken {
				deadline = time.Now().Add(s.exchange.Ring)
			}
			taken, s.progressed = true, s.progressed || r.StatusCode != sip.StatusTrying
			s.rang = s.rang || r.StatusCode == sip.StatusRinging
			continue
		}
		if r := s.cancel(ctx, tx, taken); r != nil && r.IsSuccess() {
			return r, nil // the answer crossed the CANCEL
		}
		switch {
		case errors.Is(err, errSilent) && s.progressed:
			err = missedError{fmt.Sprintf("nobody answered within %v%s", s.exchange.Ring, s.doubtOfRinging()), true}
		case errors.Is(err, errSilent) && taken:
			err = refusedError("the exchange took the call, but no telephone rang: read its log")
		}
		return nil, err
	}
}

// cancel ends an INVITE, and returns its final response, or nil if none comes. A CANCEL may only
// follow a provisional response (RFC 3261, section 9.1); taken says whether there was one.
func (s *session) cancel(ctx context.Context, tx *sip.ClientTx, taken bool) *sip.Response {
	if taken {
		if r := s.ringUntilTurn(tx); r != nil {
			return r
		}
	}
	ctx, deadline := context.WithoutCancel(ctx), time.Now().Add(hangUpTimeout)
	for sent := false; ; taken = true {
		if taken && !sent {
			invite := tx.Origin()
			cancel := sip.NewRequest(sip.CANCEL, invite.Recipient)
			for _, name := range []string{"Via", "Max-Forwards", "From", "To", "Call-ID"} {
				sip.CopyHeaders(name, invite, cancel)
			}
			cancel.AppendHeader(&sip.CSeqHeader{SeqNo: invite.CSeq().SeqNo, MethodName: sip.CANCEL})
			cancel.SetBody(nil)
			cancelTx, err := s.start(cancel)
			if err != nil {
				return nil
			}
			s.wg.Go(func() {
				for err == nil { // the responses must be read, but only the INVITE's matters
					_, err = s.next(ctx, cancelTx, deadline)
				}
			})
			sent = true
		}
		if r, err := s.next(ctx, tx, deadline); err != nil || !r.IsProvisional() {
			return r
		}
	}
}

// acknowledge confirms the answer to an INVITE, and each retransmission of it.
func (s *session) acknowledge(invite *sip.Request, answer *sip.Response) {
	ack := s.newRequestInDialog(sip.ACK, invite, answer)
	ack.CSeq().SeqNo = invite.CSeq().SeqNo
	s.sequence-- // an ACK has no number of its own
	for _, h := range challengeHeaders {
		sip.CopyHeaders(h.credentials, invite, ack)
	}
	_ = s.WriteMsg(ack) // a broken connection ends the session
	if tx := s.transaction(invite); tx != nil {
		tx.OnRetransmission(func(*sip.Response) { _ = s.WriteMsg(ack) })
	}
}

// newRequestInDialog returns a request within an answered call (RFC 3261, section 12.2.1.1).
func (s *session) newRequestInDialog(method sip.RequestMethod, invite *sip.Request, answer *sip.Response) *sip.Request {
	target := invite.Recipient
	if contact := answer.Contact(); contact != nil {
		target = contact.Address
	}
	r := s.newRequest(method, target, answer.To())
	for _, route := range slices.Backward(answer.GetHeaders("Record-Route")) {
		r.AppendHeader(sip.NewHeader("Route", route.Value()))
	}
	return r
}
