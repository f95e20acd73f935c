package page

import (
	"errors"
	"fmt"
	"net"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/config"
)

// scriptedExchange answers each request but ACK with the responses that script gives for its text.
// A response is a status, and perhaps further headers.
func scriptedExchange(t *testing.T, script func(request string) []string) config.Page {
	t.Helper()
	conn, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var wg sync.WaitGroup
	t.Cleanup(func() { _ = conn.Close(); wg.Wait() })
	copied := regexp.MustCompile(`(?m)^(Via|From|To|Call-ID|CSeq):.*\n`)
	wg.Go(func() {
		seen := map[string]bool{} // a slow machine retransmits
		for buf := make([]byte, 4096); ; {
			n, from, err := conn.ReadFrom(buf)
			if err != nil {
				return
			}
			if request := string(buf[:n]); !strings.HasPrefix(request, "ACK") && !seen[request] {
				seen[request] = true
				for _, response := range script(request) {
					_, _ = conn.WriteTo(fmt.Appendf(nil, "SIP/2.0 %s\r\n%sContent-Length: 0\r\n\r\n", response,
						strings.Join(copied.FindAllString(request, -1), "")), from)
				}
			}
		}
	})
	return config.Page{Kind: "sip", Server: conn.LocalAddr().String(), Transport: "udp", User: "hotline",
		Password: "file:" + write(t, "password", []byte("word")), Timeout: config.Duration{Duration: time.Minute}}
}

func challenge(code int, realm string) []string {
	header := map[int]string{401: "WWW-Authenticate", 407: "Proxy-Authenticate"}[code]
	return []string{fmt.Sprintf("%d Login\r\n%s: Digest realm=%q, nonce=\"n\"", code, header, realm)}
}

func routineFor(officer string) Notice {
	n := alarmFor(officer)
	n.Precedence, n.Overdue, n.Due = hotline.Routine, false, time.Time{}
	return n
}

// Promise: a far exchange that demands a login for one number keeps no other officer from being
// called. It gets no digest of our password if our exchange has shown another realm.
func TestFarExchangeThatDemandsALogin(t *testing.T) {
	for name, c := range map[string]struct {
		own   int // the status with which our exchange challenges a call; 0 if it does not
		far   int
		realm string
	}{
		"401 behind 407": {407, 401, "far"}, "407 behind 401": {401, 407, "far"}, "407 behind 407": {407, 407, "far"},
		"with our realm": {407, 407, "xb"}, "behind no challenge": {0, 401, "far"},
	} {
		t.Run(name, func(t *testing.T) {
			p := openForOfficers(t, scriptedExchange(t, func(r string) []string {
				if c.own != 0 && strings.Contains(r, `realm="far"`) {
					t.Error("the far exchange gets a digest")
				}
				switch loggedIn := strings.Contains(r, `realm="xb"`); {
				case strings.HasPrefix(r, "REGISTER") && !loggedIn:
					return challenge(401, "xb")
				case strings.HasPrefix(r, "REGISTER"):
					return []string{"200 OK"}
				case c.own != 0 && !loggedIn:
					return challenge(c.own, "xb")
				case strings.HasPrefix(r, "INVITE sip:1@"):
					return challenge(c.far, c.realm)
				}
				return []string{"486 Busy Here"}
			}), "1", "2")
			failsWith(t, p, routineFor("XB-L1"), hotline.PageRefused, "another exchange")
			failsWith(t, p, routineFor("XB-L2"), hotline.PageRefused, "busy")
		})
	}
}

// Promise: a refused password is a fault of the channel. As that of an address, a test by another
// process would clear it, which may have read a newer password.
func TestRefusedPasswordBlamesNoAddress(t *testing.T) {
	p := openForOfficers(t, scriptedExchange(t, func(string) []string { return challenge(401, "xb") }), "1", "2")
	a := try(t, p, routineFor("XB-L1"), hotline.PageRefused)
	if _, blamed := errors.AsType[addressError](a.Err); blamed {
		t.Errorf("%v blames the address", a.Err)
	}
	failsWith(t, p, routineFor("XB-L2"), hotline.PageRefused, "not tried again before")
}

// Promise: the cause of a failed call says what the exchange has reported, and no more.
func TestCauseOfAFailedCall(t *testing.T) {
	for responses, c := range map[string]struct {
		cause  string
		missed bool
	}{
		"183 Session Progress,408 Request Timeout": {"may not have rung", true},
		"180 Ringing,403 Forbidden":                {"declined", true},
		"302 Moved Temporarily":                    {"diverted", false},
	} {
		p := openForOfficers(t, scriptedExchange(t, func(string) []string { return strings.Split(responses, ",") }), "1")
		a := try(t, p, routineFor("XB-L1"), hotline.PageRefused)
		if !strings.Contains(a.Err.Error(), c.cause) || isNotReached(a.Err) != c.missed {
			t.Errorf("%s: %v, missed: %t", responses, a.Err, isNotReached(a.Err))
		}
	}
}

// Promise: neither the calls to many officers nor their CANCELs reach the exchange in one burst,
// for which it may ban the node. Load can only lengthen the times that are compared.
func TestCallsAndCancelsAreSpreadOut(t *testing.T) {
	t.Parallel()
	const officers = 6
	var mu sync.Mutex
	seen := map[string]time.Time{} // by the first line of a request
	c := scriptedExchange(t, func(request string) []string {
		mu.Lock()
		defer mu.Unlock()
		line, _, _ := strings.Cut(request, "\r")
		seen[line] = time.Now()
		if strings.HasPrefix(line, "CANCEL") {
			return []string{"200 OK"}
		}
		return []string{"180 Ringing"}
	})
	c.Name, c.Ring.Duration = "one", time.Second
	var list []config.Officer
	n := routineFor("")
	n.Targets = nil
	for i := range officers {
		n.Targets = append(n.Targets, fmt.Sprint("XB-L", i))
		list = append(list, config.Officer{Name: n.Targets[i], Addresses: map[string]string{"one": fmt.Sprint(200 + i)}})
	}
	p, err := Open(&config.Config{Pages: []config.Page{c}, Officers: list})
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	begun := time.Now()
	failsWith(t, p, n, hotline.PageTimedOut, "nobody answered")
	await(t, func() bool { mu.Lock(); defer mu.Unlock(); return len(seen) == 2*officers })
	mu.Lock()
	defer mu.Unlock()
	early := 0
	for _, at := range seen {
		if at.Sub(begun) < 2*time.Second {
			early++
		}
	}
	if early > 5 {
		t.Errorf("%d calls and CANCELs came within two seconds", early)
	}
}

// Promise: below ACTUAL FLASH and IMMEDIATE a telephone rings once for a rung, however the call
// ends. A call that was not put through is retried.
func TestLesserPageCallsOnceForARung(t *testing.T) {
	for responses, want := range map[string]int32{"603 Decline": 2, "200 OK": 2, "183 Progress,500 Error": 2,
		"503 Unavailable": 4} {
		var calls atomic.Int32
		c := scriptedExchange(t, func(r string) []string {
			if strings.HasPrefix(r, "INVITE") {
				calls.Add(1)
			}
			return strings.Split(responses, ",")
		})
		p, n := openForOfficers(t, c, "1"), alarmFor("XB-L1")
		n.Precedence = hotline.Priority
		for _, n.Repeat = range []uint64{0, 0, 1} {
			p.Try(t.Context(), n, "one")
		}
		n.Key = "next rung"
		if p.Try(t.Context(), n, "one"); calls.Load() != want {
			t.Errorf("%s: %d calls, want %d", responses, calls.Load(), want)
		}
	}
}

// Promise: an announcement that answers an urgent call does not keep the page from the next
// channel, which is retried without another call.
func TestUrgentPageGoesOnAfterAnAnswer(t *testing.T) {
	t.Parallel()
	for want, n := range map[string]Notice{"one taken, a refused, a taken": alarmFor("XB-L1"),
		"one taken": routineFor("XB-L1")} {
		p := openForOfficers(t, scriptedExchange(t, func(string) []string { return []string{"200 OK"} }), "1")
		app := &fake{send: refuses}
		p.channels = append(p.channels, fakes(app).channels...)
		var tried []string
		by := p.Deliver(t.Context(), nil, n, []string{"one", "a"}, func(a Attempt) {
			if note(&tried)(a); a.Channel == "a" {
				app.send = takes
			}
		})
		if got := strings.Join(tried, ", "); by == "" || got != want {
			t.Errorf("taken by %q after %s, want %s", by, got, want)
		}
	}
}

// Promise: after a 403 an urgent page soon calls again, unless that would pile up failed logins.
func TestUrgentCallAfterForbidden(t *testing.T) {
	for register, want := range map[string]string{"200 OK": "INVITE REGISTER INVITE INVITE INVITE",
		"403 Forbidden": "INVITE REGISTER INVITE", challenge(401, "xb")[0]: "INVITE REGISTER"} {
		var mu sync.Mutex
		var logins []string
		p := openForOfficers(t, scriptedExchange(t, func(r string) []string {
			if !strings.Contains(r, `realm="xb"`) {
				return challenge(401, "xb")
			}
			mu.Lock()
			defer mu.Unlock()
			if logins = append(logins, strings.Fields(r)[0]); strings.HasPrefix(r, "REGISTER") {
				return []string{register}
			}
			return []string{"403 Forbidden"}
		}), "1")
		refusals := p.channels[0].channel.(*telephone).refusals
		for range 4 {
			try(t, p, alarmFor("XB-L1"), hotline.PageRefused)
			for number, r := range refusals { // a minute passes
				refusals[number] = refusal{r.err, r.at.Add(-time.Minute)}
			}
		}
		mu.Lock()
		if got := strings.Join(logins, " "); got != want {
			t.Errorf("REGISTER gets %q: the logins are %s, want %s", register, got, want)
		}
		mu.Unlock()
	}
}
