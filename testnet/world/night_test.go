package world

import (
	"cmp"
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/testnet/invariants"
	"example.org/hotline/testnet/quick"
)

// The night game tests promises where features meet. Each seed is one night of acts and faults on a
// virtual network. HACKING says how to add an act or a check.
//
// Three or four parties play. Officers open sessions of ops/officer, as the commands do, and nodes
// page over real webhooks and syslog. The seed draws from nightActs. On even seeds a party starts
// with a wrong clock. On seeds 2, 7, 12 and so on, a fourth party joins and leaves. Seeds 2, 3, 6,
// 7 and so on end with a long failure of one party's phone.
//
// Each check has a file, which says exactly what must hold:
//   - night_woken_test.go: an urgent item pages somebody who can act, once a term. Time skips up to
//     a minute, so a page may be 150 seconds late.
//   - night_attempts_test.go: an open page reaches its officers' own channel once that works again.
//   - night_uplinks_test.go: a FLASH has its receipt within 3 seconds while any node reaches the
//     peer.
//   - night_guest_test.go: each duty on a desk can be done, and a leaver's last warning pages.
//   - night_clocks_test.go: a wrong clock pages the technician, and one wrong node of three dates
//     no entry.
//   - night_history_test.go, night_corrections_test.go: desks and exports show a case as its log
//     has it.
//   - night_leaks_test.go, night_reports_test.go: no address or text reaches somebody who may not
//     have it.
//   - night_notes_test.go: no internal note is lost or leaves its party, and a call pages the
//     director.
//   - night_conduct_test.go: one party evades its duties, and hands in all, part or none of its
//     log. The audit reports each lapse that it signed, and blames nobody for what a log does not
//     hold.
//
// Several checks follow marks: addresses and names that occur only once in a night. Officers write
// them into any text, in several spellings. They never confirm a caution, so a refusal is a good
// outcome.
//
// The game has no seats, advisers, sensors, bridge or parties without nodes. No flood fills a
// limit, no party loses its log, and every party lists its networks.
//
// Beside the game, short seeded stories without faults follow marks from case to case. Scripts act
// in them (night_scripts_test.go), and HOTLINE_LONG=1 plays more seeds:
//   - night_labels_test.go: a value that we have only under a strict label leaves no wider, in any
//     act.
//   - night_silenced_test.go: no statement of another party keeps our warning from a person.

var (
	nightSeeds = flag.Uint64("night.seeds", 2, "number of nights to play")
	nightFirst = flag.Uint64("night.first", 1, "seed of the first night")
	nightStory = flag.Bool("night.story", false, "print the whole story of each night, with the nodes' last warnings")
)

// Promise: the promises in nightChecks hold wherever features meet. Each seed is one night in which
// the officers of three or four parties write, err and sleep, while lines, nodes and channels fail.
func TestNight(t *testing.T) {
	quick.Omit(t, "runs daemons for hours of virtual time")
	t.Parallel()
	for seed := *nightFirst; seed < *nightFirst+*nightSeeds; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			n := playNight(t, seed)
			for _, c := range n.checks {
				n.report(t, c.judge(n))
			}
		})
	}
}

// nightCheck defends one promise. It shares no logic with the code that it judges.
type nightCheck interface {
	// step runs after each act, and now and then in between. It may look at what officers see.
	step(n *night)
	// judge runs when the night is over, and the logs are exported.
	judge(n *night) []breach
}

// nightChecks makes the checks of a night. The file of each check adds it.
var nightChecks []func() nightCheck

// breach is a broken promise. Only the first one of each rule is reported.
type breach struct {
	rule  string
	party *Party
	at    hotline.Time
	text  string
}

// night is one game. Its acts run one after another, so its notes need no lock.
type night struct {
	*World
	seed   uint64
	terms  hotline.Terms
	checks []nightCheck
	begin  hotline.Time
	asleep map[*Party]hotline.Time // until when

	exports []string // the directory of each party's export, in the order of parties

	// Notes of what was done, for the checks.
	story  []storyLine
	sent   []*hotline.Statement // by officers
	drafts []*draftNote
	rotas  []rotaNote
	takes  []takeNote
	mutes  []*nodeNote // it may have been unable to wake an officer
	faults []*nodeNote // a channel failed for some officer, or a loop was frozen
	drops  []*nodeNote // the first waking channel dropped pages, and the second worked
	leaps  []span      // times that were skipped without a stride
	alerts []alertNote
	memos  []*memo
	calls  []*directorCall
	logs   invariants.Logs
	over   bool // only the last step is left

	guest       *Party         // joins and leaves; nil if all parties stay
	visit       span           // in which the guest takes part
	guestWarned []hotline.Time // the moments of the visit that have had their warnings
	uplinkLost  bool           // a node of the first party is cut off from a peer
	carried     []hotline.ID   // sent by the first party meanwhile, over another node's working line
	undoable    []breach       // refusals of what a desk has offered

	wrongClock *clockNote // nil if all clocks were right
	oddClocks  []span     // one node of the first party had a wrong clock

	marks        []*mark
	contents     map[hotline.ID]content
	chosenLabels map[hotline.ID]bool               // statements whose officer chose the label
	derived      map[hotline.CaseID]hotline.CaseID // the inquiry's case, by a case that takes it up
}

type storyLine struct {
	at   hotline.Time
	text string
}

// span is the time from one moment until before another.
type span struct{ from, until hotline.Time }

const (
	second  = hotline.Time(1000)
	minute  = 60 * second
	hour    = 60 * minute
	day     = 24 * hour
	forever = hotline.Time(1) << 60
	// nightStride is the longest skip: a timer of a node may fire that much late.
	nightStride = time.Minute
)

func (s span) overlaps(o span) bool { return s.from < o.until && o.from < s.until }

func clockTime(t hotline.Time) string { return time.UnixMilli(int64(t)).UTC().Format("Jan 2 15:04:05") }

func (n *night) note(format string, args ...any) {
	n.story = append(n.story, storyLine{n.Now(), fmt.Sprintf(format, args...)})
}

// pick returns a random element.
func pick[T any](w *World, list ...T) T { return list[w.Roll(int64(len(list)))] }

// minutes returns a random time of at least least and less than most minutes.
func (n *night) minutes(least, most hotline.Time) hotline.Time {
	return least*minute + hotline.Time(n.Roll(int64((most-least)*minute)))
}

// nightTerms returns terms by which every duty but the final report can be missed in one night.
func nightTerms(seed uint64) hotline.Terms {
	t := hotlinetest.Terms("crisis")
	t.LineTest, t.WatchTest = 0, 0
	t.Assess, t.Ratify, t.Consult = int64(30*minute), int64(hour), int64(hour)
	t.Supplement, t.Progress[0] = int64(hour), int64(90*minute)
	t.Reply[0], t.Reply[1], t.Assist[0], t.Assist[1] = int64(20*minute), int64(hour), int64(30*minute), int64(hour)
	t.Automatic = seed%2 == 0
	if seed%3 == 0 {
		t.Acknowledge[0], t.Acknowledge[1] = int64(5*minute), int64(15*minute)
	}
	return t
}

func playNight(t *testing.T, seed uint64) *night {
	n := &night{seed: seed, terms: nightTerms(seed), asleep: map[*Party]hotline.Time{}, contents: map[hotline.ID]content{},
		chosenLabels: map[hotline.ID]bool{}, derived: map[hotline.CaseID]hotline.CaseID{}}
	for _, newCheck := range nightChecks {
		n.checks = append(n.checks, newCheck())
	}
	sizes := []int{1, 1, 1}
	if seed%4 < 2 {
		sizes[0] = 3 // which costs as much as all the rest
	}
	hasGuest := seed%5 == 2
	if seed%5 == 0 || hasGuest {
		sizes = append(sizes, 1)
	}
	dir := t.TempDir()
	defer func() {
		if n.World != nil && (*nightStory || n.logs == nil) {
			t.Logf("the story:\n%s\nthe nodes' last words:\n%s", n.tell(n.Parties, forever), n.History.Last())
		}
	}()
	synctest.Test(t, func(t *testing.T) {
		n.World = New(t, dir, seed, n.terms, hotline.MaxSuite, false, sizes...)
		defer n.Close()
		if hasGuest {
			n.startWithGuest()
		} else {
			n.start()
		}
		n.play()
		n.logs, n.exports = n.Export()
	})
	return n
}

func (n *night) start() {
	n.Stride = nightStride
	for _, p := range n.Parties {
		channels := pick(n.World, []string{PhoneChannel}, []string{PhoneChannel, SpareChannel},
			[]string{PhoneChannel, SpareChannel}, []string{LogChannel, PhoneChannel},
			[]string{PhoneChannel, WorkshopChannel})
		if len(p.Seats) > 1 && n.seed%4 == 1 {
			channels = []string{PhoneChannel, WorkshopChannel}
		}
		p.Wire(channels...)
		n.note("%s has %d nodes, and the channels %v", p.Code, len(p.Seats), channels)
		p.Down()
		for _, s := range p.Seats {
			p.Start(s)
		}
	}
	for slices.ContainsFunc(n.Parties, func(p *Party) bool { return p.Leader() == nil }) {
		time.Sleep(time.Second)
	}
	time.Sleep(Settle)
	n.sendNetworks()
	time.Sleep(Settle)
	n.begin = n.Now()
	n.End = n.begin + 3*day
}

// play draws a busy evening and a quiet night. In the morning the officers clear their desks.
func (n *night) play() {
	// One open item can hide the silence about another, so some evenings have few acts.
	pause := pick[hotline.Time](n.World, 4, 8, 16)
	for n.Now() < n.begin+2*hour {
		n.waitForNextAct(n.minutes(0, pause))
		n.drawAct()(n, pick(n.World, n.Parties...))
		n.step()
	}
	n.wait(hour)
	if n.Chance(40) {
		until := n.Now() + pick(n.World, 2*hour, 22*hour)
		if len(n.takes) > 0 && n.Chance(70) {
			until = max(n.Now(), pick(n.World, n.takes...).at+takenFor-20*minute)
		}
		n.leap(until)
		n.wait(hour)
	}
	n.note("morning comes")
	clear(n.asleep)
	for _, p := range n.Parties {
		n.clearDesk(p)
	}
	if n.seed%4 >= 2 {
		n.losePhoneForLong()
	}
	n.wait(40 * minute)
	n.over = true
	n.step()
	n.End = n.Now()
}

// wait lets time pass.
func (n *night) wait(d hotline.Time) {
	const look = 20 * minute
	for until := n.Now() + d; n.Now() < until; {
		n.Run(min(until, n.Now()+look))
		n.AwaitActs()
		if n.Now() < until {
			n.step()
		}
	}
}

// leap skips hours cheaply. The nodes see only their ledgers' clocks.
func (n *night) leap(until hotline.Time) {
	n.note("nothing happens until %s", clockTime(until))
	from := n.Now()
	n.Stride = 0
	n.Run(until)
	n.AwaitActs()
	n.Stride = nightStride
	n.leaps = append(n.leaps, span{from, n.Now()})
}

func (n *night) step() {
	for _, c := range n.checks {
		c.step(n)
	}
}

// report fails the test with the first breach of each rule, and tells the story up to the earliest.
func (n *night) report(t *testing.T, list []breach) {
	slices.SortStableFunc(list, func(a, b breach) int { return cmp.Compare(a.at, b.at) })
	told := map[string]bool{}
	for _, b := range list {
		if !told[b.rule] {
			told[b.rule] = true
			t.Errorf("%s: %s at %s: %s", b.rule, b.party.Code, clockTime(b.at), b.text)
		}
	}
	if len(list) > 0 {
		t.Logf("go test ./testnet/world -run TestNight -night.first %d -night.seeds 1 -night.story\n%s", n.seed,
			n.tell([]*Party{list[0].party}, list[0].at))
	}
}

// tell returns the story until a time, with the pages of some parties and what their groups said.
func (n *night) tell(parties []*Party, until hotline.Time) string {
	unprompted := []hotline.Kind{hotline.KindReject, hotline.KindUnreadable, hotline.KindAutomaticAlert}
	lines := slices.Clone(n.story)
	for _, p := range parties {
		for _, x := range p.Leaders {
			lines = append(lines, storyLine{x.From, "    " + x.Node + " leads"})
		}
		for _, x := range p.Pages {
			if wakes(x) || x.Event == directorEvent {
				lines = append(lines, storyLine{x.At, fmt.Sprintf("    %s pages %v: %s", x.Node, x.Targets, x.Summary)})
			}
		}
		for _, e := range n.logs[p.Code] {
			if st := e.Statement; st != nil && slices.Contains(unprompted, st.Header.Kind) {
				lines = append(lines, storyLine{e.Entry.Time, fmt.Sprintf("    %s logs %s", p.Code, describe(st))})
			}
		}
	}
	slices.SortStableFunc(lines, func(a, b storyLine) int { return cmp.Compare(a.at, b.at) })
	var b strings.Builder
	for _, l := range lines {
		if l.at <= until {
			fmt.Fprintln(&b, clockTime(l.at), l.text)
		}
	}
	return b.String()
}

func describe(st *hotline.Statement) string {
	h := &st.Header
	text := fmt.Sprintf("%s %s %s %s from %s to %v", h.Status, h.Precedence, h.Kind, st.ID.Short(), h.From, h.To)
	if h.Case != nil {
		text += fmt.Sprintf(" in case %s/%s", h.Case.Party, h.Case.ID.Short())
	}
	if h.Re != nil {
		text += " about " + h.Re.Short()
	}
	if h.Reason != "" {
		text += ": " + string(h.Reason)
	}
	return text
}
