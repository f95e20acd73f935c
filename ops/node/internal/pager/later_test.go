package pager

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/node/internal/attention"
	"example.org/hotline/ops/node/internal/nodetest"
	"example.org/hotline/ops/node/page"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/quick"
)

// behaviour is what a service does with a page.
type behaviour int

const (
	takes behaviour = iota
	refuses
	hangs       // and delivers nothing
	answersLate // after it has delivered the page
)

// outage is a leader whose officer XA-L1 has the own channel phone, beside the channel spare.
type outage struct {
	*Pager
	t     *testing.T
	world *nodetest.World
	nodes []*nodetest.Node

	mu       sync.Mutex
	does     map[string]behaviour // by channel
	tries    map[string]int
	messages map[string][]message // those that were delivered, without tests
	calls    []attention.Call
	woke     bool
	removed  bool // XA-L1 is no longer listed
}

type message struct {
	text string
	at   time.Time
}

// inOutage runs a test on virtual time, with a leader whose channels begin as given.
func inOutage(t *testing.T, nodes int, phone, spare behaviour, test func(*testing.T, *outage)) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		o := &outage{t: t, world: w, nodes: w.Group(nodes), does: map[string]behaviour{"phone": phone, "spare": spare},
			tries: map[string]int{}, messages: map[string][]message{}}
		o.Pager, _ = pagerAt(t, o.nodes[0])
		channel := func(name, url string) config.Page {
			return config.Page{Name: name, Kind: "http", Method: "POST", URL: url, Body: "{text}",
				Headers: map[string]string{"Content-Type": "text/plain"}}
		}
		var err error
		o.Channels, err = page.Open(&config.Config{Pages: []config.Page{channel("phone", "http://127.0.0.1:0/{address}"), channel("spare", "http://127.0.0.2:0/")}, Officers: []config.Officer{{Name: "XA-L1", Addresses: map[string]string{"phone": "l1"}}}})
		nodetest.Must(t, err)
		o.Channels.DialWith(o.dial)
		listed := o.Officers
		o.Officers = func() []*hotline.Officer {
			o.mu.Lock()
			defer o.mu.Unlock()
			return slices.DeleteFunc(slices.Clone(listed()), func(x *hotline.Officer) bool { return o.removed && x.Name == "XA-L1" })
		}
		o.Commit = func(_ context.Context, c *ledger.Command) error {
			o.nodes[0].Commit(c)
			return nil
		}
		o.nodes[0].Submit(w.A.By(w.A.Ladder(nodetest.Now(), 1).Header, w.A.Rungs(1), "A1")) // it has no repeats
		defer nodetest.Go(t, o.RunLadders)()
		defer nodetest.Go(t, func(ctx context.Context) { o.RunCalls(ctx, Calls{Open: o.openCalls, Woke: o.noteWoke}) })()
		test(t, o)
	})
}

func (o *outage) openCalls() []attention.Call {
	o.mu.Lock()
	defer o.mu.Unlock()
	return slices.Clone(o.calls)
}

func (o *outage) noteWoke(string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.woke = true
}

func (o *outage) dial(_ context.Context, _, server string) (net.Conn, error) {
	channel := map[string]string{"127.0.0.1:0": "phone", "127.0.0.2:0": "spare"}[server]
	o.mu.Lock()
	defer o.mu.Unlock()
	o.tries[channel]++
	does := o.does[channel]
	if does == refuses {
		return nil, net.ErrClosed
	}
	near, far := net.Pipe()
	go o.serve(channel, does, far)
	return near, nil
}

func (o *outage) serve(channel string, does behaviour, conn net.Conn) {
	defer conn.Close()
	r, err := http.ReadRequest(bufio.NewReader(conn))
	if err != nil {
		return
	}
	text, _ := io.ReadAll(r.Body)
	isTest := strings.HasPrefix(string(text), "TEST")
	if does != hangs && !isTest {
		o.mu.Lock()
		o.messages[channel] = append(o.messages[channel], message{string(text), time.Now()})
		o.mu.Unlock()
	}
	if does == hangs || does == answersLate && !isTest {
		_, _ = io.Copy(io.Discard, conn) // until the node gives up
		return
	}
	time.Sleep(answerTime)
	_, _ = io.WriteString(conn, "HTTP/1.0 200 OK\r\n\r\n")
}

func (o *outage) set(channel string, does behaviour) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.does[channel] = does
}

func (o *outage) got(channel string) []message {
	o.mu.Lock()
	defer o.mu.Unlock()
	return slices.Clone(o.messages[channel])
}

func (o *outage) triesOf(channel string) int {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.tries[channel]
}

func (o *outage) expectPages(when, channel string, want int) {
	o.t.Helper()
	if got := len(o.got(channel)); got != want {
		o.t.Errorf("%s: %s has delivered %d pages, want %d", when, channel, got, want)
	}
}

// openRung receives a statement, whose first rung pages once.
func (o *outage) openRung(p hotline.Precedence) {
	o.nodes[0].Receive(o.world.B.Text(nodetest.Now(), "XA", "words", hotlinetest.Precedence(p)))
}

// openCall adds a call that pages once.
func (o *outage) openCall(p hotline.Precedence) {
	o.mu.Lock()
	defer o.mu.Unlock()
	c := urgentCall()
	c.Item.Duty.Precedence = p
	if n := len(o.calls); n > 0 {
		c.Key, c.Queue = fmt.Sprint(c.Key, n), fmt.Sprint(c.Queue, n)
		c.Item.Duty.Peer = hotline.Party(fmt.Sprintf("%c%c", 'A'+n/26, 'A'+n%26))
	}
	o.calls = append(o.calls, c)
	slices.SortStableFunc(o.calls, func(a, b attention.Call) int { return a.Item.Duty.Urgency().Compare(b.Item.Duty.Urgency()) })
}

// passTest sends the node's own test over the phone.
func (o *outage) passTest() {
	a := o.Channels.Try(o.t.Context(), o.newTestNotice(page.Test, "phone"), "phone")
	nodetest.Must(o.t, a.Err)
	o.logAttempt(&a)
}

func (o *outage) logSize() (size uint64) {
	o.Store.View(func(s *ledger.State) { size = s.Size() })
	return size
}

var pageSources = map[string]func(*outage, hotline.Precedence){"rung": (*outage).openRung, "call": (*outage).openCall}

// Promise: a page that is sent only once reaches the officer's own channel however long that has
// failed, and no channel gets it twice. Meanwhile the attempts get rarer, and the log gets no
// entry.
func TestPageOutlastsALongOutage(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		source     string
		precedence hotline.Precedence
		spare      behaviour
		within     time.Duration
		maxTries   int // in the second hour
	}{
		"a spare takes a rung":         {"rung", hotline.Routine, takes, 16 * time.Minute, 4},
		"a spare takes a call":         {"call", hotline.Routine, takes, 16 * time.Minute, 4},
		"a spare takes an urgent call": {"call", hotline.Flash, takes, 62 * time.Second, 60},
		"nothing takes a rung":         {"rung", hotline.Routine, refuses, 16 * time.Minute, 4},
		"nothing takes a call":         {"call", hotline.Routine, refuses, 62 * time.Second, 96},
	} {
		t.Run(name, func(t *testing.T) {
			inOutage(t, 1, refuses, c.spare, func(t *testing.T, o *outage) {
				pageSources[c.source](o, c.precedence)
				time.Sleep(time.Hour)
				size, tries := o.logSize(), o.triesOf("phone")
				time.Sleep(time.Hour)
				if more := o.triesOf("phone") - tries; more == 0 || more > c.maxTries || o.logSize() != size {
					t.Errorf("the second hour has %d attempts, and %d entries", more, o.logSize()-size)
				}
				o.set("phone", takes)
				time.Sleep(c.within)
				o.expectPages("after the repair", "phone", 1)
				o.Reloaded(nil)
				time.Sleep(20 * time.Minute)
				o.expectPages("after a reload", "phone", 1)
				if len(o.got("spare")) > 1 {
					t.Errorf("the spare has delivered %v", o.got("spare"))
				}
			})
		})
	}
}

// Promise: without a fault a page has one attempt, whatever tests pass afterwards.
func TestDeliveredPageHasNoNextAttempt(t *testing.T) {
	inOutage(t, 1, takes, takes, func(t *testing.T, o *outage) {
		o.openRung(hotline.Routine)
		o.openCall(hotline.Flash)
		time.Sleep(time.Minute)
		o.RecordTest("phone", "XA-L1", true)
		o.RecordTest("spare", "", true)
		time.Sleep(20 * time.Minute)
		if o.triesOf("phone") != 2 || o.triesOf("spare") != 0 {
			t.Errorf("two pages have had %d attempts, and %d over the spare", o.triesOf("phone"), o.triesOf("spare"))
		}
	})
}

// Promise: an officer who was removed during an outage gets no page after it.
func TestNoLaterAttemptForARemovedOfficer(t *testing.T) {
	inOutage(t, 1, refuses, takes, func(t *testing.T, o *outage) {
		o.openRung(hotline.Routine)
		time.Sleep(10 * time.Minute)
		o.mu.Lock()
		o.removed = true
		o.mu.Unlock()
		o.set("phone", takes)
		time.Sleep(20 * time.Minute)
		o.expectPages("after the repair", "phone", 0)
	})
}

// Promise: if a spare returns first, it gets the page once, and the own channel gets it later.
func TestSpareReturnsBeforeTheOwnChannel(t *testing.T) {
	inOutage(t, 1, refuses, refuses, func(t *testing.T, o *outage) {
		o.openRung(hotline.Routine)
		time.Sleep(20 * time.Minute)
		for _, channel := range []string{"spare", "phone"} {
			o.set(channel, takes)
			time.Sleep(32 * time.Minute)
			o.expectPages("after the repair", channel, 1)
		}
		o.expectPages("at the end", "spare", 1)
	})
}

// Promise: a waiting page leaves within seconds when its channel passes a test, also if the channel
// has hung for so long that the page gets no further attempts without one.
func TestPassedTestBringsTheNextAttempt(t *testing.T) {
	t.Parallel()
	for name, pass := range map[string]func(*outage){
		"the node's test":     (*outage).passTest,
		"a technician's test": func(o *outage) { o.RecordTest("phone", "XA-L1", true) },
	} {
		for _, fault := range []behaviour{refuses, hangs} {
			for source, open := range pageSources {
				inOutage(t, 1, fault, takes, func(t *testing.T, o *outage) {
					open(o, hotline.Routine)
					time.Sleep(30 * time.Minute)
					o.set("phone", takes)
					pass(o)
					time.Sleep(3 * time.Second)
					o.expectPages(fmt.Sprint(name, ", ", source, ", fault ", fault), "phone", 1)
				})
			}
		}
	}
}

// Promise: a call that no channel took is known to have woken somebody, also if a later attempt has
// delivered it. It then does not begin again.
func TestLaterAttemptEndsACall(t *testing.T) {
	inOutage(t, 1, hangs, refuses, func(t *testing.T, o *outage) {
		o.openCall(hotline.Routine)
		time.Sleep(20 * time.Minute)
		o.set("phone", takes)
		o.passTest()
		time.Sleep(time.Minute)
		o.Reloaded(nil)
		time.Sleep(5 * time.Minute)
		o.expectPages("after the repair", "phone", 1)
		o.mu.Lock()
		defer o.mu.Unlock()
		if !o.woke {
			t.Error("the source does not know of the delivery")
		}
	})
}

// Promise: a service that delivers but answers late gets a limited number of copies, even if it
// passes every test. A technician's test brings one more.
func TestLateServiceGetsFewCopies(t *testing.T) {
	quick.Omit(t, "runs a pager for hours of virtual time")
	t.Parallel()
	for precedence, limit := range map[hotline.Precedence]int{hotline.Routine: 16, hotline.Flash: 28} {
		for source, open := range pageSources {
			for _, spare := range []behaviour{takes, refuses} {
				if precedence == hotline.Flash && source == "rung" && spare == refuses {
					continue // the next rung is due when the first series has failed
				}
				name := fmt.Sprint(precedence, " ", source, ", spare ", spare)
				inOutage(t, 1, answersLate, spare, func(t *testing.T, o *outage) {
					open(o, precedence)
					time.Sleep(time.Hour)
					early := limit - maxUnsureAfterSuccess
					if precedence == hotline.Routine && spare == takes {
						early++ // a whole series follows the attempt that led to the spare
					}
					o.expectPages(name+", before any test has passed", "phone", early)
					for range 24 {
						o.passTest()
						time.Sleep(5 * time.Minute)
					}
					o.expectPages(name, "phone", limit)
					o.RecordTest("phone", "XA-L1", true)
					time.Sleep(20 * time.Minute)
					o.expectPages(name+", after a technician's test", "phone", limit+1)
				})
			}
		}
	}
}

// Promise: when a channel returns to 300 open pages, a FLASH that has just come goes first, and one
// that comes afterwards leaves at once. The others go once each, the most urgent first, and at most
// one a second.
func TestNewFlashGoesBeforeWaitingPages(t *testing.T) {
	quick.Omit(t, "runs a pager with hundreds of pages")
	t.Parallel()
	const waiting = 300
	precedences := []hotline.Precedence{hotline.Immediate, hotline.Priority, hotline.Routine}
	rank := func(m message) int {
		return slices.IndexFunc([]string{"FLASH", "IMMEDIATE", "PRIORITY", "ROUTINE"},
			func(word string) bool { return strings.Contains(m.text, word) })
	}
	inOutage(t, 1, refuses, takes, func(t *testing.T, o *outage) {
		for i := range waiting {
			o.openCall(precedences[min(i%10, 2)])
		}
		time.Sleep(18 * time.Minute) // each first series has ended
		o.openCall(hotline.Flash)
		time.Sleep(100 * time.Second) // it is now in a pause of a minute
		o.set("phone", takes)
		o.passTest()
		time.Sleep(2 * time.Minute)
		secondFlash := time.Now()
		o.openCall(hotline.Flash)
		time.Sleep(5 * time.Minute)

		got := o.got("phone")
		if len(got) != waiting+2 || rank(got[0]) != 0 {
			t.Fatalf("%d pages, beginning with %v", len(got), got[:min(1, len(got))])
		}
		got = got[1:]
		i := slices.IndexFunc(got, func(m message) bool { return rank(m) == 0 })
		if waited := got[i].at.Sub(secondFlash); waited > 2*time.Second || i == waiting {
			t.Errorf("the second FLASH has waited %v, behind %d pages", waited, i)
		}
		got = slices.Delete(got, i, i+1)
		if !slices.IsSortedFunc(got, func(a, b message) int { return rank(a) - rank(b) }) {
			t.Errorf("the order is %v", got)
		}
		if took := got[waiting-1].at.Sub(got[0].at); took < (waiting-2)*time.Second {
			t.Errorf("the waiting pages have left within %v", took)
		}
	})
}

// Promise: hundreds of pages in their first series leave a slot for the retries of a FLASH.
func TestRetriesKeepSlotsForAFlash(t *testing.T) {
	inOutage(t, 1, refuses, takes, func(t *testing.T, o *outage) {
		for range 30 {
			for range 10 { // as many as the spare takes in a second
				o.openCall(hotline.Routine)
			}
			time.Sleep(time.Second)
		}
		time.Sleep(80 * time.Second) // each is now in a pause of a minute
		o.openCall(hotline.Flash)
		time.Sleep(3 * time.Second)
		o.set("phone", takes)
		time.Sleep(5 * time.Second)
		if !slices.ContainsFunc(o.got("phone"), func(m message) bool { return strings.Contains(m.text, "FLASH") }) {
			t.Error("the FLASH waits for the other pages")
		}
	})
}

// Promise: a flood is still one page after an outage, although a new page has stood for it each
// time that one failed.
func TestFloodStaysMergedAfterAnOutage(t *testing.T) {
	inOutage(t, 1, refuses, refuses, func(t *testing.T, o *outage) {
		for range 8 { // the loop sleeps meanwhile, so it sees them all at once
			o.openRung(hotline.Routine)
		}
		time.Sleep(80 * time.Minute) // each has stood for the others, and failed
		o.set("phone", takes)
		o.passTest()
		time.Sleep(20 * time.Minute)
		o.expectPages("after the repair", "phone", 1)
	})
}

// Promise: the leader makes no later attempt for an officer whom a follower has reached.
func TestNoLaterAttemptAfterAFollowersPage(t *testing.T) {
	t.Parallel()
	for follower, want := range map[outcome]int{reached: 0, spared: 1, underWay: 1, silent: 1} {
		inOutage(t, 2, refuses, takes, func(t *testing.T, o *outage) {
			o.nodes[1].Answer(otherNode{asFollower: follower}.answer)
			o.openCall(hotline.Flash)
			time.Sleep(9 * time.Minute)
			o.set("phone", takes)
			time.Sleep(2 * time.Minute)
			o.expectPages(fmt.Sprintf("the follower reports %q", follower), "phone", want)
		})
	}
}
