package node_test

import (
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/config"
)

// startWithPagesAtXA starts three parties. XA pages to the webhook.
func startWithPagesAtXA(t *testing.T) (w *network, pages *webhook) {
	w, pages = prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB", "XC"), newWebhook(t, nil)
	w.parties["XA"].cfgs[0].Pages = []config.Page{pages.channel(t, "hook")}
	for _, p := range w.parties {
		w.startAll(p)
	}
	w.ready()
	return w, pages
}

// Promise: an amendment that two parties make without the third pages the third's authority, even
// if it is dated back, and its desks show the changes. It is no finding. A restart forgets nothing.
func TestAmendmentReachesTheAuthority(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w, pages := startWithPagesAtXA(t)
		a, b, c := w.parties["XA"], w.parties["XB"], w.parties["XC"]
		findings := len(a.nodes[0].Ready().Findings)
		next := b.Convention.Convention
		next.Version, next.Previous, next.Terms.Assess = 2, b.Convention.Hash, 90_000
		b.publish(t, hotlinetest.SignConvention(b.Convention, &next, b.Party, c.Party))
		if page := pages.next(t, "amendment"); !slices.Equal(page.Targets, []string{"XA-A1"}) {
			t.Errorf("the page goes to %v", page.Targets)
		}
		if r := a.nodes[0].Ready(); len(r.Findings) > findings {
			t.Errorf("the amendment is a finding: %v", r)
		}
		a.stop(t, 0)
		a.nodes[0] = w.start(a.cfgs[0])
		until(t, "the changes in the report", func() bool {
			text := a.nodes[0].Ready().String()
			return strings.Contains(text, "sign for this amendment: XB, XC.") && strings.Contains(text, "log: 1 min 30 s.")
		})
		until(t, "the item at the desk", func() bool {
			re, err := a.ask(t, 0, &desk.Request{Status: &desk.StatusRequest{Attention: true}})
			return err == nil && slices.ContainsFunc(re.Attention.Items, func(it desk.Item) bool {
				return it.Cause == desk.CauseAmendment && it.Version == 2 && it.ValidFrom == next.ValidFrom
			})
		})
	})
}

// Promise: a party that the others expel at once gets the amendment before its lines close, and its
// authority is woken.
func TestExpelledPartyIsPaged(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w, pages := startWithPagesAtXA(t)
		b, c := w.parties["XB"], w.parties["XC"]
		next := b.Convention.Convention
		next.Version, next.Previous, next.Parties, next.Overlap = 2, b.Convention.Hash, next.Parties[1:], 0
		b.publish(t, hotlinetest.SignConvention(b.Convention, &next, b.Party, c.Party))
		if page := pages.next(t, "amendment"); !strings.Contains(page.Summary, "IMMEDIATE") {
			t.Errorf("the page is %+v", page)
		}
	})
}

// Promise: a party whose root key the others replace is paged, and has a finding. They cannot hand
// its group a directory under that key. After a real loss its own people can, which ends the
// finding.
func TestReplacedRootKeyPagesItsParty(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w, pages := startWithPagesAtXA(t)
		a, b, c := w.parties["XA"], w.parties["XB"], w.parties["XC"]
		holder := *a.Party
		holder.Root = hotlinetest.NewParty("XZ", "seed").Root
		next := b.Convention.Convention
		next.Version, next.Previous, next.Parties = 2, b.Convention.Hash, slices.Clone(next.Parties)
		next.Member("XA").Root = holder.Root.Public()
		amended := hotlinetest.Amend(b.Convention, &next, &holder, b.Party, c.Party)
		b.publish(t, amended.Raw)
		if page := pages.next(t, "root-key-replaced"); !slices.Contains(page.Targets, "XA-A1") || len(page.Targets) < 2 {
			t.Errorf("the page goes to %v", page.Targets)
		}
		page := holder.Page(2)
		page.Nodes, page.Issued = a.page.Nodes, now()
		directory := holder.SignDirectory(page)
		if got := a.nodes[0].Document(t.Context(), "XB", directory); got.Code != hotline.CodeDenied {
			t.Errorf("a peer hands in our directory: %+v", got)
		}
		if hasFinding(a.nodes[0], "directory-not-imported") {
			t.Error("a finding asks us to import a directory that others may have made")
		}
		if finding(a.nodes[0], ready.RootKeyReplaced) == nil || finding(b.nodes[0], ready.RootKeyReplaced) != nil {
			t.Errorf("XA: %v\nXB: %v", a.nodes[0].Ready(), b.nodes[0].Ready())
		}
		until(t, "XB's desks say so", func() bool {
			return strings.Contains(b.nodes[0].Ready().String(), "root key of XA is named without its former key")
		})
		a.publish(t, directory)
		until(t, "the end of the finding", func() bool { return finding(a.nodes[0], ready.RootKeyReplaced) == nil })
	})
}

// Promise: a desk that refuses an amendment to a later suite is a finding until it has taken it,
// and desks that have not been seen are named.
func TestDeskThatRefusesTheSuiteIsAFinding(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		a, b := w.parties["XA"], w.parties["XB"]
		next := a.Convention.Convention
		next.Version, next.Previous, next.Suite, next.ValidFrom = 2, a.Convention.Hash, hotline.Suite3, now()+7*24*3600_000
		amendment := hotlinetest.SignConvention(a.Convention, &next, a.Party, b.Party)
		if docs, err := node.OpenDocuments(a.cfgs[0]); err != nil || !strings.Contains(docs.SuiteWarning(amendment), "suite 3") {
			t.Errorf("the import does not warn: %v", err)
		}
		a.publish(t, amendment)
		until(t, "the advice", func() bool { return strings.Contains(a.nodes[0].Ready().String(), "not been seen to work") })
		for i, step := range []struct {
			holds   uint64
			finding bool
		}{{1, false}, {1, true}, {0, true}, {2, false}} {
			if _, err := a.ask(t, 0, &desk.Request{Documents: &desk.DocumentsRequest{Convention: step.holds}}); err != nil {
				t.Fatal(err)
			}
			if hasFinding(a.nodes[0], ready.DeskOutdated) != step.finding {
				t.Errorf("after request %d: %v", i+1, a.nodes[0].Ready())
			}
		}
	})
}

// Promise: a group takes no amendment to a later suite while one of its nodes is not known to speak
// that suite, because that node's log would diverge. The refusal and a finding name the node.
func TestAmendmentWaitsForEveryNode(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
		a, b := w.parties["XA"], w.parties["XB"]
		a.nodes = append(a.nodes, w.start(a.cfgs[0]), w.start(a.cfgs[1]))
		a.submit(t, 0, a.Detection(now()))

		next := a.Convention.Convention
		next.Version, next.Previous, next.Suite, next.ValidFrom = 2, a.Convention.Hash, hotline.Suite3, now()+7*24*3600_000
		amendment := hotlinetest.SignConvention(a.Convention, &next, a.Party, b.Party)
		err := a.nodes[0].Import(t.Context(), amendment, false)
		if hotline.CodeOf(err) != hotline.CodeVersion || !strings.Contains(err.Error(), "XA-3") {
			t.Fatalf("without XA-3: %v", err)
		}
		until(t, "the finding", func() bool {
			f := finding(a.nodes[0], ready.AmendmentWaits)
			return f != nil && strings.Contains(f.Text, "XA-3")
		})

		a.nodes = append(a.nodes, w.start(a.cfgs[2]))
		until(t, "the import", func() bool { return a.nodes[0].Import(t.Context(), amendment, false) == nil })
		until(t, "the end of the finding", func() bool { return !hasFinding(a.nodes[0], ready.AmendmentWaits) })
	})
}
