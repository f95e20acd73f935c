package planner

import (
	"encoding/json"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/hotline/rota"
)

const hour = 60 * rota.Minute

var (
	zurich, _ = rota.LoadZone("Europe/Zurich")
	liaisons  = []string{"XA-L1", "XA-L2", "XA-L3", "XA-L4"}
)

func wall(text string) time.Time {
	t, err := time.Parse("2006-01-02 15:04", text)
	if err != nil {
		panic(err)
	}
	return t
}

func utc(text string) hotline.Time { return hotline.Time(wall(text).UnixMilli()) }

// newParty returns a party with four liaisons and no rota.
func newParty() *Party {
	d := hotlinetest.NewParty("XA", "rota").Page(1)
	for _, name := range liaisons[2:] {
		d.Officers = append(d.Officers, hotline.Officer{Name: name, Roles: []hotline.Role{hotline.Liaison}})
	}
	for i := range d.Officers {
		d.Officers[i].From, d.Officers[i].Until = 1, hotline.LastTime
	}
	director := hotline.Rung{Permille: 1000, Office: "director", Targets: []string{"XA-A1"}}
	l := &hotline.Ladder{Owing: []hotline.Rung{{Office: "reminder", Targets: []string{"XA-O1"}}, director},
		Receiving: []hotline.Rung{{Office: "desk", Targets: slices.Clone(liaisons)}, director}}
	return &Party{Now: utc("2027-03-01 00:00"), Directory: d, Self: "XA-A1", Ladders: []Ladder{{l, 0}},
		Readiness: new(ready.Report)}
}

// plan puts watches in force in the rota "desk".
func (p *Party) plan(t *testing.T, watches ...rota.Watch) Change {
	t.Helper()
	changes, err := p.Plan(p.Ladders[0], "desk", zurich, watches, Answers{})
	if err != nil {
		t.Fatal(err)
	}
	p.Ladders[0] = changes[0].Ladder
	return changes[0]
}

func (p *Party) onCall(name string, t hotline.Time) string {
	return strings.Join(slices.Sorted(slices.Values(p.Ladders[0].OnCall([]string{name}, t))), " ")
}

// minuteOf is the key of a test's own notes of who is on call.
type minuteOf struct {
	rota string
	at   hotline.Time
}

// changeAtRandom makes a cover or sets a watch, and notes what that should do to each minute.
func changeAtRandom(random *rand.Rand, p *Party, notes map[minuteOf]string) (changes []Change, err error) {
	from := p.Now + hotline.Time(random.IntN(150)-20)*rota.Minute
	until := max(from, p.Now) + hotline.Time(1+random.IntN(1+random.IntN(90)))*rota.Minute
	order := random.Perm(len(liaisons))
	one, other := liaisons[order[0]], liaisons[order[1]]
	if random.IntN(2) == 0 {
		name, officers := []string{"backup", "desk"}[random.IntN(2)], []string{one, other}[:1+random.IntN(2)]
		slices.Sort(officers)
		for t := from; t < until; t += rota.Minute {
			notes[minuteOf{name, t}] = strings.Join(officers, " ")
		}
		return p.Plan(p.Ladders[0], name, zurich, []rota.Watch{{From: from, Until: until, Officers: officers}},
			Answers{ReplaceCoversOf: p.Ladders[0].Number})
	}
	found := false
	for _, r := range rota.Unpack(p.Ladders[0].Ladder, p.Now) {
		if r.RunsOut(hotline.LastTime) < until {
			return changeAtRandom(random, p, notes)
		}
	}
	for m, names := range notes {
		if max(from, p.Now) <= m.at && m.at < until && strings.Contains(names, one) {
			list := strings.Fields(strings.Replace(names, one, other, 1))
			slices.Sort(list)
			notes[m] = strings.Join(slices.Compact(list), " ")
			found = true
		}
	}
	if !found {
		return changeAtRandom(random, p, notes)
	}
	return p.Cover(one, other, from, until, Answers{})
}

// Promise: a change alters no other minute of any rota, leaves none without an officer, and its
// review lists each minute that it alters.
func TestChangeAltersNoOtherMinute(t *testing.T) {
	names := []string{"backup", "desk"}
	for seed := range uint64(20) {
		random, p := rand.New(rand.NewPCG(seed, 0)), newParty()
		l := p.Ladders[0]
		l.From, l.Until = p.Now, p.Now+hour
		notes := map[minuteOf]string{}
		for i, name := range names {
			l.Receiving[1-i].Targets = []string{name}
			l.Rotas = append(l.Rotas, hotline.Rota{Name: name, Zone: "UTC", People: liaisons[:2],
				Watches: []hotline.Watch{{Minutes: 60, People: 1 << i}}})
			for at := l.From; at < l.Until; at += rota.Minute {
				notes[minuteOf{name, at}] = liaisons[i]
			}
		}
		for step := range 25 {
			p.Now += hotline.Time(random.IntN(1+random.IntN(70))) * rota.Minute
			old := &Party{Ladders: slices.Clone(p.Ladders)}
			for _, r := range old.Ladders[0].Rotas { // After its end a rota wakes all its people.
				for at := old.Ladders[0].Until; at < p.Now+4*hour; at += rota.Minute {
					notes[minuteOf{r.Name, at}] = strings.Join(slices.Sorted(slices.Values(r.People)), " ")
				}
			}
			changes, err := changeAtRandom(random, p, notes)
			if err != nil || changes[0].Validate() != nil || changes[0].Until < old.Ladders[0].Until {
				t.Fatalf("seed %d, step %d: %+v, %v", seed, step, changes, err)
			}
			c := changes[0]
			p.Ladders[0] = c.Ladder
			for at := p.Now; at < c.Until; at += rota.Minute {
				for _, name := range names {
					got, want := p.onCall(name, at), notes[minuteOf{name, at}]
					listed := slices.ContainsFunc(c.Differences, func(d rota.Difference) bool {
						return d.Rota == name && d.From <= at && at < d.Until && strings.Join(d.Officers, " ") == want
					})
					if got == "" || got != want || got != old.onCall(name, at) && !listed {
						t.Fatalf("seed %d, step %d: %s has %q at %d, want %q; listed: %t", seed, step, name, got, at, want, listed)
					}
				}
			}
		}
	}
}

// Promise: over both changes of summer time, turns keep their local hour and lose no minute, and
// the saved table gives the same rota.
func TestTurnsFollowSummerTime(t *testing.T) {
	for start, handovers := range map[string][]string{
		"2027-03-27 08:00": {"2027-03-27 19:00", "2027-03-28 06:00", "2027-03-28 18:00"},
		"2027-10-30 08:00": {"2027-10-30 18:00", "2027-10-31 07:00", "2027-10-31 19:00"},
		"2027-03-27 02:30": {"2027-03-27 13:30", "2027-03-28 01:30", "2027-03-28 12:30"}, // is skipped
		"2027-10-30 02:30": {"2027-10-30 12:30", "2027-10-31 00:30", "2027-10-31 13:30"}, // comes twice
	} {
		p := newParty()
		turns := Turns(liaisons, wall(start), 12*time.Hour, 1, zurich)
		c := p.plan(t, turns...)
		for i, text := range handovers {
			if before, after := p.onCall("desk", utc(text)-1), p.onCall("desk", utc(text)); before != liaisons[i] || after != liaisons[i+1] {
				t.Errorf("at %s UTC %s hands over to %s", text, before, after)
			}
		}
		read, err := p.ReadTable(string(WriteTable(rota.Unpack(c.Ladder.Ladder, 0)[0])), zurich, TableAnswers{})
		if !reflect.DeepEqual(read, turns) {
			t.Errorf("from %s the saved table reads as %v, %v", start, read, err)
		}
	}
}

// Promise: the review names each officer on call who may fail to answer, and no other.
func TestReviewNamesWhoMayNotAnswer(t *testing.T) {
	p := newParty()
	p.Directory.OfficerByName("XA-L1").Until = p.Now + hour // lasts for the watch
	p.Directory.OfficerByName("XA-L2").Until = p.Now + hour
	p.Readiness.Findings = []ready.Finding{{Code: ready.NoAddress, About: []string{"XA-1", "XA-L1", "XA-L4"}},
		{Code: ready.KeySuspended, About: []string{"XA-L3"}}}
	desks := `{"desks": [{"officer": "XA-L1", "last_connected": 1}, {"officer": "XA-L2"}, {"officer": "XA-L4"}]}`
	if err := json.Unmarshal([]byte(desks), p.Readiness); err != nil {
		t.Fatal(err)
	}
	c := p.plan(t, rota.Watch{From: p.Now, Until: p.Now + hour, Officers: []string{"XA-L1", "XA-L3", "XA-T1"}},
		rota.Watch{From: p.Now + hour, Until: p.Now + 2*hour, Officers: []string{"XA-A1", "XA-L2"}})
	got := map[string]string{}
	for _, x := range c.Cautions {
		got[x.Code] = strings.Join(x.Officers, " ")
	}
	want := map[string]string{"unreachable": "XA-L1", "key-ends": "XA-L2", "cannot-acknowledge": "XA-A1 XA-L3 XA-T1",
		"unchecked": "XA-T1", "on-no-rung": "XA-L4", "adds-nobody": "XA-A1", "no-desk": "XA-L2"}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// Promise: a plan asks before it changes any minute of a cover, also in a colleague's watch, and if
// the stand-in's own watch ends within minutes.
func TestCoverIsRemembered(t *testing.T) {
	for lead := range hotline.Time(6) {
		p := newParty()
		from := p.Now + lead*rota.Minute
		until := from + 2*hour
		p.plan(t, rota.Watch{From: p.Now, Until: from, Officers: liaisons[1:2]},
			rota.Watch{From: from, Until: from + hour, Officers: liaisons[:1]},
			rota.Watch{From: from + hour, Until: until + hour, Officers: liaisons[1:2]})
		changes, err := p.Cover("XA-L1", "XA-L2", from, until, Answers{})
		if err != nil {
			t.Fatal(err)
		}
		for _, at := range []hotline.Time{from, from + hour/2, from + hour, until - rota.Minute, until} {
			for _, name := range liaisons[:2] {
				w := rota.Watch{From: at, Until: at + rota.Minute, Officers: []string{name}}
				_, err := p.Plan(changes[0].Ladder, "desk", zurich, []rota.Watch{w}, Answers{})
				if asks := name == "XA-L1" && at < until; asks != (asksFor(err) == "covers") {
					t.Errorf("with %d minutes' notice, %s in minute %d: %v", lead, name, (at-from)/rota.Minute, err)
				}
			}
		}
	}
}

// Promise: a cover ends with its rota's plan, so that later turns cannot lose the stand-in. Another
// rota that has run out does not hold it up.
func TestCoverEndsWithThePlan(t *testing.T) {
	p := newParty()
	end := p.Now + 2*hour
	p.plan(t, rota.Watch{From: p.Now, Until: end, Officers: liaisons[:1]})
	l := p.Ladders[0]
	spare := &rota.Rota{Name: "spare", Zone: "UTC", People: liaisons[:1]}
	spare.Extend(l.From, l.Until)
	l.Rotas = append(l.Rotas, rota.Pack(spare))
	for _, c := range []struct {
		from, until hotline.Time
		field       string
	}{{p.Now, end, ""}, {p.Now, end + rota.Minute, "until"}, {end, end + hour, "until"}} {
		if _, err := p.Cover("XA-L1", "XA-L2", c.from, c.until, Answers{}); asksFor(err) != c.field {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

// Promise: a successor takes each watch of a leaver, also a shared one, and also after the rota has
// run out.
func TestSuccessorTakesEveryWatch(t *testing.T) {
	p := newParty()
	start := p.Now
	p.plan(t, rota.Watch{From: start, Until: start + hour, Officers: liaisons[:1]},
		rota.Watch{From: start + hour, Until: start + 2*hour, Officers: liaisons[:2]})
	p.Directory.OfficerByName("XA-L1").Revoked = start
	if _, err := p.Succeed(p.Ladders[0], Answers{}); asksFor(err) != "replacement" {
		t.Errorf("without a successor: %v", err)
	}
	for hours, want := range map[hotline.Time]string{0: "XA-L3", 1: "XA-L2 XA-L3", 9: "XA-L2 XA-L3"} {
		p.Now = start + hours*hour
		changes, err := p.Succeed(p.Ladders[0], Answers{Replacement: "XA-L3"})
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(rota.Names(changes[0].OnCall([]string{"desk"}, p.Now)), " "); got != want {
			t.Errorf("after %d hours %s is on call, want %s", hours, got, want)
		}
	}
}
