package board

import (
	"slices"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/node/internal/nodetest"
)

const oneDay = 24 * time.Hour

// amend publishes the next version, in force at once unless edit says otherwise.
func amend(n *nodetest.Node, edit func(*hotline.Convention), signers ...*hotlinetest.Party) {
	before := signers[0].Convention
	next := before.Convention
	next.Version, next.Previous, next.ValidFrom = before.Version+1, before.Hash, nodetest.Now()
	next.Parties = slices.Clone(next.Parties)
	edit(&next)
	n.Publish(hotlinetest.Amend(before, &next, signers...).Raw)
}

// admitXC adds a third party, with which XB can outvote us.
func admitXC(w *nodetest.World, n *nodetest.Node) *hotlinetest.Party {
	c := hotlinetest.NewParty("XC", "1")
	amend(n, func(v *hotline.Convention) {
		v.Parties = append(v.Parties, hotline.Member{Party: "XC", Root: c.Root.Public()})
	}, w.A, w.B, c)
	return c
}

func isNewestUrgent(t *testing.T, n *nodetest.Node) bool {
	x := amendments{store: n.Store, recent: map[uint64]*ready.Amendment{}}
	list, err := x.read(nodetest.Now())
	nodetest.Must(t, err)
	return list[len(list)-1].Urgent
}

// Promise: an amendment is urgent if we have not signed it, and it changes our rights or shortens a
// deadline at short notice.
func TestWhichAmendmentsAreUrgent(t *testing.T) {
	shorten := func(notice time.Duration) func(*hotline.Convention) {
		return func(c *hotline.Convention) {
			c.Terms.Reply[3]--
			c.ValidFrom += hotline.Time(notice.Milliseconds())
		}
	}
	reserve := func(p hotline.Party) func(*hotline.Convention) {
		return func(c *hotline.Convention) { c.Member(p).Reservations = []string{hotline.ReserveLineTest} }
	}
	for name, c := range map[string]struct {
		edit   func(*hotline.Convention)
		urgent bool
	}{
		"our membership":        {func(c *hotline.Convention) { c.Parties = c.Parties[1:] }, true},
		"our reservations":      {reserve("XA"), true},
		"another's":             {reserve("XB"), false},
		"the share":             {func(c *hotline.Convention) { c.Amend.Num = 1 }, true},
		"the same share":        {func(c *hotline.Convention) { c.Amend = hotline.Share{Num: 4, Den: 6} }, false},
		"the automatic warning": {func(c *hotline.Convention) { c.Terms.Automatic = !c.Terms.Automatic }, true},
		"one officer":           {func(c *hotline.Convention) { c.Terms.OneOfficer = !c.Terms.OneOfficer }, true},
		"shorter in six days":   {shorten(6 * oneDay), true},
		"shorter in a week":     {shorten(7 * oneDay), false},
		"a new deadline":        {func(c *hotline.Convention) { c.Terms.Progress[3] = 1000 }, true},
		"a longer deadline":     {func(c *hotline.Convention) { c.Terms.Assess++ }, false},
		"a dropped deadline":    {func(c *hotline.Convention) { c.Terms.Final = 0 }, false},
	} {
		for _, weSign := range []bool{false, true} {
			nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
				n := w.Alone()
				signers := []*hotlinetest.Party{w.B, admitXC(w, n)}
				if weSign {
					signers[1] = w.A
				}
				if amend(n, c.edit, signers...); isNewestUrgent(t, n) != (c.urgent && !weSign) {
					t.Errorf("%s, signed by us: %v: the urgency is wrong", name, weSign)
				}
			})
		}
	}
}

// Promise: a new member is no reason to wake anybody, and a key that others have named for us does
// not sign for us.
func TestNamedKeyDoesNotSignForUs(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Alone()
		c, d, impostor := admitXC(w, n), hotlinetest.NewParty("XD", "1"), hotlinetest.NewParty("XA", "impostor")
		amend(n, func(v *hotline.Convention) {
			v.Parties = append(v.Parties, hotline.Member{Party: "XD", Root: d.Root.Public()})
		}, w.B, c, d)
		if isNewestUrgent(t, n) {
			t.Error("a new member is urgent")
		}
		amend(n, func(v *hotline.Convention) { v.Member("XA").Root = impostor.Root.Public() }, w.B, c, d, impostor)
		amend(n, func(v *hotline.Convention) { v.Amend.Num = 1 }, w.B, c, impostor)
		if !isNewestUrgent(t, n) {
			t.Error("the impostor's signature counts as ours")
		}
	})
}

// Promise: desks mention a replaced root key for 90 days from the entry of the first directory
// under it. No date in a document shortens that, a later directory or a restart does not prolong
// it.
func TestReplacedKeyIsLongKnownAfter90Days(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Alone()
		c, holder, running := admitXC(w, n), hotlinetest.NewParty("XB", "holder"), &rootKeys{store: n.Store}
		after := func(days time.Duration, want uint64) {
			t.Helper()
			time.Sleep(days * oneDay)
			for _, x := range []*rootKeys{running, {store: n.Store}} {
				nodetest.Must(t, x.read(nodetest.Now()))
				if got := x.longKnown(nodetest.Now()); got["XB"] != want || len(got) > 1 {
					t.Errorf("long known are %v, want version %d for XB", got, want)
				}
			}
		}
		amend(n, func(v *hotline.Convention) { v.Member("XB").Root = holder.Root.Public() }, w.A, c, holder)
		after(100, 0)
		n.Publish(holder.Directory(2).Raw) // it is dated 100 days back
		after(89, 0)
		n.Publish(holder.Directory(3).Raw)
		after(1, 3)
	})
}
