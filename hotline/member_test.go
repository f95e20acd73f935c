package hotline_test

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	. "example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
)

// roles repeats the table of CORE §5.1, so that the tests don't ask the code what is right.
var roles = []struct {
	set  func(*Member)
	acts []Act
}{
	FullParty: {func(*Member) {},
		[]Act{ActSpeak, ActAlert, ActAsk, ActInform, ActActual, ActOpenCase, ActVote, ActWitness}},
	AccededParty: {func(m *Member) { m.Acceded = true },
		[]Act{ActSpeak, ActAlert, ActAsk, ActInform, ActActual, ActOpenCase, ActWitness}},
	ObserverMember: {func(m *Member) { m.Observer = true }, []Act{ActWitness}},
	SecretariatBody: {func(m *Member) { m.Secretariat = true },
		[]Act{ActSpeak, ActAlert, ActAsk, ActInform, ActOpenCase, ActWitness}},
	TechnicalBody: {func(m *Member) { m.Technical = true },
		[]Act{ActSpeak, ActInform, ActActual, ActWitness}},
}

// drawRoles returns a copy of a convention in which all members but the last two have a random
// type, and the members that the table allows each act.
func drawRoles(rng *rand.Rand, from *SignedConvention) (*SignedConvention, map[Act][]Party) {
	c := *from
	c.Suite, c.Parties = Suite2, slices.Clone(c.Parties)
	may := map[Act][]Party{}
	for i := range c.Parties {
		role := roles[FullParty]
		if i < len(c.Parties)-2 {
			role = roles[rng.IntN(len(roles))]
		}
		role.set(&c.Parties[i])
		for _, act := range role.acts {
			may[act] = append(may[act], c.Parties[i].Party)
		}
	}
	return &c, may
}

// Promise: for every mix of member types, only members with a vote decide a question, and every
// position is shown.
func TestRolesDecideQuestions(t *testing.T) {
	a := newAssembly()
	for _, m := range a.conv.Parties {
		a.position(m.Party, 1, 1, at)
	}
	rng := rand.New(rand.NewPCG(1, 2))
	for range 500 {
		c, may := drawRoles(rng, a.conv)
		a.asks.Share = Share{Num: 1 + rng.Uint64N(4), Den: 4}
		var said []Said
		want := make([][]Party, 2)
		for _, x := range a.said {
			choice := rng.IntN(3)
			if choice == 0 {
				continue
			}
			x.Body = &Position{Choice: uint8(choice), Confidence: 1}
			said = append(said, x)
			if p := x.Statement.Header.From; slices.Contains(may[ActVote], p) {
				want[choice-1] = append(want[choice-1], p)
			}
		}
		n, voters := CountPositions(a.question, a.asks, &c.Convention, said), len(may[ActVote])
		reached := len(want[0])*4 >= voters*int(a.asks.Share.Num)
		if n.Parties != voters || n.For != len(want[0]) || n.Reached != reached ||
			!slices.Equal(n.Options[0].Parties, want[0]) || !slices.Equal(n.Options[1].Parties, want[1]) ||
			len(n.Positions) != len(said) {
			t.Fatalf("voters %v, want options %v, got %+v", may[ActVote], want, n)
		}
	}
}

// Promise: for every mix of member types, an amendment takes the signatures of voters only, and
// needs their share.
func TestRolesDecideAmendments(t *testing.T) {
	a := newAssembly()
	rng := rand.New(rand.NewPCG(3, 4))
	for range 100 {
		before, may := drawRoles(rng, a.conv)
		next := before.Convention
		next.Version, next.Previous = 2, before.Hash
		var signers []*hotlinetest.Party
		var want Code
		for _, m := range before.Parties {
			votes := slices.Contains(may[ActVote], m.Party)
			if votes && rng.IntN(4) > 0 || rng.IntN(5) == 0 || m.Party == "XE" {
				signers = append(signers, a.parties[m.Party])
				if !votes {
					want = CodeExtraAuthor
				}
			}
		}
		if want == "" && len(signers)*3 < len(may[ActVote])*2 {
			want = CodeMissingAuthor
		}
		_, err := ParseConvention(hotlinetest.SignConvention(before, &next, signers...), before)
		if got := CodeOf(err); got != want {
			t.Fatalf("voters %v, %d signers: got %v, want code %q", may[ActVote], len(signers), err, want)
		}
	}
}

// Promise: for every mix of member types, the table decides who speaks, who witnesses, and who may
// send or receive each kind of statement in each status.
func TestRolesDecideStatementsAndWitnesses(t *testing.T) {
	a := newAssembly()
	rng := rand.New(rand.NewPCG(5, 6))
	for range 50 {
		c, may := drawRoles(rng, a.conv)
		if !slices.Equal(c.Speakers(), may[ActSpeak]) || !slices.Equal(c.Voters(), may[ActVote]) {
			t.Fatalf("speakers %v and voters %v, want %v", c.Speakers(), c.Voters(), may)
		}
		witnesses := append(c.WitnessesOf("XE"), "XE")
		if slices.Sort(witnesses); !slices.Equal(witnesses, may[ActWitness]) {
			t.Fatalf("witnesses %v, want %v", witnesses, may[ActWitness])
		}
		for _, rules := range Kinds() {
			for _, status := range []Status{Actual, Exercise, Test} {
				h := Header{Kind: rules.Kind, Status: status, From: "XA", To: []Party{"XB"}}
				checkExcludes(t, &c.Convention, may, h)
			}
		}
	}
}

func checkExcludes(t *testing.T, c *Convention, may map[Act][]Party, h Header) {
	t.Helper()
	for _, p := range []Party{h.From, h.To[0]} {
		has := func(act Act) bool { return slices.Contains(may[act], p) }
		rules := h.Kind.Rules()
		want := has(ActSpeak) && has(rules.Act) && (h.Status != Actual || has(ActActual)) &&
			(p != h.From || !rules.Opens || has(ActOpenCase)) && (p != h.From || h.Kind != KindFinding)
		if code := c.Excludes(p, &h); (code == "") != want {
			t.Fatalf("%s, a %s, in %s %s from %s: code %q", p, c.Member(p).Type(), h.Status, h.Kind, h.From, code)
		}
	}
}

// Promise: an observer listed as acceding is refused, and the error says why.
func TestObserverCannotAccede(t *testing.T) {
	a := newAssembly()
	before := *a.conv
	before.Suite, before.Parties = Suite2, slices.Clone(before.Parties)
	next := before.Convention
	next.Version, next.Previous, next.Parties = 2, before.Hash, slices.Clone(before.Parties)
	before.Member("XA").Observer, next.Member("XA").Acceded = true, true
	_, err := ParseConvention(hotlinetest.SignConvention(&before, &next, a.parties["XB"]), &before)
	if err == nil || !strings.Contains(err.Error(), "XA is a member already (observer)") {
		t.Errorf("got %v", err)
	}
}

// Promise: a party learns of its removal, also if a later amendment will take it back.
func TestDayOfLeaving(t *testing.T) {
	for _, c := range []struct {
		name     string
		listed   []bool // in the versions that are valid from 10, 20, 30 and so on
		at, want Time
	}{
		{"stays", []bool{true, true}, 15, 0},
		{"has yet to join", []bool{false, false, true}, 25, 0},
		{"will leave", []bool{true, true, false}, 15, 30},
		{"has left", []bool{true, false, false}, 35, 20},
		{"will leave and return", []bool{true, false, true}, 15, 20},
		{"has left and will return", []bool{true, false, true}, 29, 20},
		{"has returned", []bool{true, false, true}, 30, 0},
		{"will leave again", []bool{true, false, true, false}, 35, 40},
	} {
		var versions []*SignedConvention
		for i, listed := range c.listed {
			version := &SignedConvention{Convention: Convention{ValidFrom: Time(10 * (i + 1))}}
			if listed {
				version.Parties = []Member{{Party: "XA"}}
			}
			versions = append(versions, version)
		}
		if got := LeavesAt("XA", versions, c.at); got != c.want {
			t.Errorf("a party that %s: got %d, want %d", c.name, got, c.want)
		}
	}
}

// Promise: a new party is still to join until the amendment that adds it is in force. A founder
// takes part from the beginning.
func TestWhenAPartyJoins(t *testing.T) {
	w := newWorld()
	first, second := *w.conv, *w.conv
	first.Parties = w.conv.Parties[1:] // without XA
	second.ValidFrom = first.ValidFrom + 1000
	versions := []*SignedConvention{&first, &second}
	for _, c := range []struct {
		party     Party
		now, want Time
	}{
		{"XA", second.ValidFrom - 1, second.ValidFrom},
		{"XA", second.ValidFrom, 0},
		{"XB", first.ValidFrom - 1, 0},
	} {
		if got := JoinsAt(c.party, versions, c.now); got != c.want {
			t.Errorf("%s at %d: joins at %d, want %d", c.party, c.now, got, c.want)
		}
	}
}
