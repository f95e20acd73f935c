package page

import (
	"net"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/emiago/sipgo/sip"
)

// answerInTurn plays an exchange. It answers each request with the next turn, whose messages are
// separated by "+". It replaces "%" with the headers that tie an answer to its request.
func answerInTurn(conn net.Conn, turns []string) (heard string) {
	answers := make(chan string, len(turns))
	defer close(answers)
	go func() {
		for turn := range answers {
			for message := range strings.SplitSeq(turn, "+") {
				_, _ = conn.Write([]byte(message)) // the caller may have hung up
			}
		}
	}()
	buf := make([]byte, 4*maxMessage)
	for {
		n, err := conn.Read(buf)
		if err != nil {
			return heard
		}
		request := string(buf[:n])
		heard += request
		if len(turns) == 0 || strings.HasPrefix(request, "ACK ") {
			continue
		}
		var ties strings.Builder
		for line := range strings.Lines(request) {
			switch name, _, _ := strings.Cut(line, ":"); name {
			case "Via", "From", "To", "Call-ID", "CSeq":
				ties.WriteString(line)
			}
		}
		answers <- strings.ReplaceAll(turns[0], "%", ties.String())
		turns = turns[1:]
	}
}

// Promise: whatever an exchange answers, a call ends in time, without a panic, and leaves nothing
// running. It never shows the password.
func FuzzExchangeAnswers(f *testing.F) {
	const (
		end      = "Content-Length: 0\r\n\r\n"
		ringing  = "SIP/2.0 100 Trying\r\n%" + end + "+SIP/2.0 180 Ringing\r\n%" + end
		answered = "SIP/2.0 200 OK\r\n%Contact: <sip:7@192.0.2.1:5060>\r\nRecord-Route: <sip:192.0.2.2;lr>\r\n" +
			"Content-Length: 44\r\n\r\nc=IN IP4 192.0.2.1\r\nm=audio 4000 RTP/AVP 8\r\n"
		challenge = "SIP/2.0 401 Unauthorized\r\n%WWW-Authenticate: Digest realm=\"xb\", nonce=\"1\", qop=\"auth\"\r\n" + end
	)
	for _, turns := range []string{
		ringing + "+" + answered + "|SIP/2.0 200 OK\r\n%" + end,
		challenge + "|" + answered + "+BYE sip:1@xb.test SIP/2.0\r\n%" + end,
		challenge + "|SIP/2.0 407 Login\r\n%Proxy-Authenticate: Digest realm=\"xc\", nonce=\"2\", algorithm=SHA-256\r\n" + end,
		ringing + "|SIP/2.0 200 OK\r\n%" + end,
		"SIP/2.0 486 Busy Here\r\n%" + end,
	} {
		f.Add(turns, true)
		f.Add(turns, false)
	}
	f.Fuzz(func(t *testing.T, turns string, udp bool) {
		synctest.Test(t, func(t *testing.T) {
			// Without a Server, a second login fails before it opens a socket.
			x := &sipExchange{Transport: map[bool]string{true: "udp", false: "tcp"}[udp], From: "1@xb.test",
				User: "1", Password: "correct horse", Timeout: 5 * time.Second, Ring: 30 * time.Second}
			ours, theirs := net.Pipe()
			heard := make(chan string)
			go func() { heard <- answerInTurn(theirs, strings.Split(turns, "|")) }()
			s := x.newSession("Hotline")
			s.Conn, s.local = ours, netip.MustParseAddrPort("192.0.2.9:5060")
			s.wg.Go(func() { // unlike startReading, this lets a panic through
				s.err = s.readLoop()
				close(s.ended)
			})

			began, callee := time.Now(), x.uri("7@xb.test")
			invite := s.newRequest(sip.INVITE, callee, &sip.ToHeader{Address: callee})
			answer, err := s.authenticated(t.Context(), invite, s.ring)
			if err == nil && answer.IsSuccess() {
				s.acknowledge(invite, answer)
				parseAnswer(answer.Body())
				_, _ = s.authenticated(t.Context(), s.newRequestInDialog(sip.BYE, invite, answer), s.awaitFinal)
			}
			s.close()
			if took := time.Since(began); took > x.LongestCall() {
				t.Errorf("the call takes %v of virtual time", took)
			}
			if strings.Contains(<-heard, x.Password) && !strings.Contains(turns, x.Password) {
				t.Error("the exchange hears the password")
			}
		})
	})
}
