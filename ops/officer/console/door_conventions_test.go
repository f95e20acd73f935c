package console

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer"
)

// newBedOfTwoPairs starts an operator's desk for the conventions "bilateral" with XC and "cyber"
// with XB, in that order. The given states have sent their networks.
func newBedOfTwoPairs(t *testing.T, listing ...hotline.Party) (b *bed, cyber *fakeGroup) {
	clock := new(stillClock)
	var sessions []*officer.Session
	for _, c := range []struct {
		name string
		peer hotline.Party
	}{{"bilateral", "XC"}, {"cyber", "XB"}} {
		b = &bed{TB: t, XA: hotlinetest.NewParty("XA", c.name), XB: hotlinetest.NewParty(c.peer, c.name), clock: clock,
			profile: "prefixes = ['198.51.100.0/24']\n"}
		draft := hotlinetest.Draft(hotlinetest.Terms("crisis"), b.XA, b.XB)
		draft.Suite, draft.Terms.LineTest, draft.Terms.WatchTest = hotline.Suite3, 0, 0
		hotlinetest.Amend(nil, draft, b.XA, b.XB)
		b.Group = b.startGroup()
		b.Group.relay = b.Group.startRelay("XA-1")
		s := b.session(b.Group, "O1")
		s.Settings.Name = c.name
		sessions = append(sessions, s)
		if _, err := s.Connection().Status(t.Context()); err != nil {
			t.Fatal(err)
		}
		if slices.Contains(listing, c.peer) {
			b.receiveNetworks(b.XB, hosts[c.peer])
		}
	}
	b.run(sessions...)
	return b, b.Group
}

// Promise: an attack leads to the convention whose state lists the address, and the paste goes
// along, whichever convention the officer chooses.
func TestDoorProposesTheConvention(t *testing.T) {
	t.Parallel()
	b, _ := newBedOfTwoPairs(t, "XB", "XC")
	for act, ends := range map[string][2]hotline.Party{"alert": {"XA", "XB"}, "inquiry": {"XB", "XA"}} {
		line := sightings[0].line(hosts[ends[0]], hosts[ends[1]])
		door := b.Browser.submit(b.Browser.Get("/report"), "observation", line)
		door.Has(`value="cyber" data-proposed`).Lacks("no state lists")
		door = b.Browser.press(door, "under-cyber").Has(`value="` + act + `" data-proposed`).Lacks(`id="under-`)
		door = b.Browser.press(door, "tab-bilateral").Has(`action="/report/bilateral"`, ":50731")
		b.Browser.press(b.Browser.press(door, "tab-cyber"), "begin-"+act).Has(`value="XB" checked`, ":50731")
	}

	// A look at another convention's empty form costs no paste.
	door := b.Browser.submit(b.Browser.Get("/report"), "observation", sightings[0].line(hosts["XA"], hosts["XC"]))
	door.Has(`value="alert" data-proposed`).Lacks(`id="under-`)
	b.Browser.press(b.Browser.Get("/report/cyber"), "tab-bilateral").Has(":50731")
}

// Promise: the only state of a convention is not ticked for an address that another convention's
// state lists, or that its own list lacks. If nothing is known, it is.
func TestDoorTicksNoWrongState(t *testing.T) {
	t.Parallel()
	for _, listing := range [][]hotline.Party{{"XB"}, {"XC"}, nil} {
		// Homes in one directory would count as conventions of one officer.
		t.Run(fmt.Sprint(listing), func(t *testing.T) {
			b, _ := newBedOfTwoPairs(t, listing...)
			for act, ends := range map[string][2]hotline.Party{"alert": {"XA", "XB"}, "inquiry": {"XB", "XA"},
				"third-party-report": {"XC", "XB"}} {
				line := sightings[0].line(hosts[ends[0]], hosts[ends[1]])
				form := b.Browser.press(b.Browser.submit(b.Browser.Get("/report"), "observation", line), "begin-"+act)
				if listing == nil {
					form.Has(`name="to" value="XC" checked`)
					continue
				}
				form = b.Browser.submit(form.Lacks(`name="to" value="XC" checked`), "do", "review")
				form.Lacks(`name="to" value="XC" checked`, "/sheet/")
				b.Browser.submit(form, "to", "XC").Has(`name="to" value="XC" checked`)
			}
		})
	}
}

// Promise: a convention whose networks cannot be read is named, and holds up no report.
func TestDoorNamesAConventionThatItCouldNotRead(t *testing.T) {
	t.Parallel()
	b, cyber := newBedOfTwoPairs(t, "XB", "XC")
	cyber.Refuse(func(r *desk.Request) error {
		list := r.Inbox
		if r.Gather != nil {
			list = r.Gather.Inbox
		}
		if list == nil || !slices.Equal(list.Kinds, []hotline.Kind{hotline.KindNetworks}) {
			return nil
		}
		return hotline.Refuse(hotline.CodeDenied, "not now")
	})
	door := b.Browser.Get("/report")
	unread := codebook.Open(codebook.English).Text("write.attack-other-unread", "instrument", "cyber")
	b.Browser.submit(door, "observation", sightings[0].line(hosts["XA"], hosts["XB"])).Has(unread, `id="begin-alert"`)
	b.Browser.submit(door, "observation", sightings[0].line(hosts["XA"], hosts["XC"])).Lacks(unread)
}

// Promise: no screen is calm while a convention has stayed closed.
func TestClosedConventionForbidsCalm(t *testing.T) {
	t.Parallel()
	b := newBed(t, "O1")
	const done = `class="card empty"`
	calm := map[string]string{"/": `id="calm"`, "/cases": done, "/hits": done, "/shift": done}
	for path, sign := range calm {
		b.Until(path, sign)
	}
	b.closed = []error{&officer.Closed{Name: "space", Err: errors.New("no key")}}
	b.run(b.session(b.Group, "O1"))
	i := b.Console.site.Sessions.Current()[0]
	i.Refresh(t.Context())
	i.RefreshBackgroundData(t.Context())
	for path, sign := range calm {
		b.Browser.Get(path).Lacks(sign, "Our nodes cannot").Has(`<span class="dot bad"></span>Not ready`)
	}
	b.Browser.Get("/").Has("data-closed")
	b.Browser.Get("/system").Has("data-closed")
}

// Promise: a desk that opens the parent of several folders still shows our names for the states.
func TestNamesOfAFolderBelowTheHome(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	s := b.session(b.Group, "L1")
	b.must(os.WriteFile(filepath.Join(s.Settings.Home, "names.toml"), []byte("[names]\nXB = 'Second State'"), 0o600))
	c, err := Open(Options{Home: b.TempDir(), Sessions: []*officer.Session{s}, Language: codebook.English,
		Lock: time.Hour, Now: b.Now, Warn: b.Console.Warn})
	b.must(err)
	b.serve(c)
	if name := c.site.Book(codebook.English).Named("XB"); !strings.Contains(name, "Second State") {
		t.Errorf("XB is called %q", name)
	}
}
