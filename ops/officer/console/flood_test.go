package console

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/testnet/quick"
)

// gameAmong starts XA's group in a convention of so many further parties, beside XB.
func gameAmong(t testing.TB, further int) *caseGame {
	var parties []*hotlinetest.Party
	for n := range further {
		parties = append(parties, hotlinetest.NewParty(hotline.Party([]rune{'A' + rune(n/26), 'A' + rune(n%26)}), "console"))
	}
	b := newParties(t, hotline.Suite3, parties...)
	b.Group = b.startGroup()
	g := &caseGame{bed: b, dice: rand.New(rand.NewPCG(1, 0)), operator: b.session(b.Group, "O1")}
	g.operator.Settings.Name = "hotline"
	return g
}

// flood has AA report an attack on XA, which leaves no duty. Then XB asks XA to stop many attacks.
func (g *caseGame) flood(attacks int) {
	other := g.further[0]
	report := other.By(other.Header(hotline.KindThirdPartyReport, g.tick(), hotlinetest.To("XA")),
		&hotline.ThirdPartyReport{Facts: hotlinetest.Facts(), Concerned: []hotline.Party{"XB"}, Text: "The quiet one"}, "O1")
	g.Group.Take(report, g.XA.Acknowledgement(g.tick(), report))
	for n := range attacks {
		(&playedCase{caseGame: g, name: fmt.Sprint("Flood", n), origin: g.XA, victim: g.XB}).ask()
	}
}

// warnAll has XA warn every other party in one case.
func (g *caseGame) warnAll() {
	detection := g.XA.Detection(g.tick())
	g.Group.Take(detection)
	for parties := range slices.Chunk(append(g.further, g.XB), hotline.MaxAddressees) {
		var to []hotline.Party
		for _, p := range parties {
			to = append(to, p.Code)
		}
		assessment := g.XA.Assessment(g.tick(), detection, to)
		h := g.XA.Header(hotline.KindAlert, g.tick(), hotlinetest.To(to...), hotlinetest.Re(assessment.ID))
		h.Case = detection.InCase()
		g.Group.Take(assessment, g.XA.By(h, &hotline.Alert{Facts: hotlinetest.Facts(), Text: "Everywhere"}, "O1", "R1"))
	}
}

// Promise: one peer's flood of attacks is counted, and hides no attack of another peer, even one
// for which no duty runs. The victims of one warning share a row.
func TestFloodHidesNoOtherAttack(t *testing.T) {
	quick.Omit(t, "plays many cases")
	t.Parallel()
	const flood = 60
	g := gameAmong(t, 3)
	g.flood(flood)
	g.warnAll()
	g.run(g.operator)
	page := g.Until("/", "The quiet one", "More incidents").Text
	now := wordsOf(page, `<ul class="situations">.*?<div id="tasks"`) + " " + wordsOf(page, `More incidents.*?</p>`)
	for _, list := range []string{now, attacksInStatus(g.printStatus(g.operator))} {
		counted := fmt.Sprint(": ", flood-strings.Count(list, "Flood"))
		if !strings.Contains(list, "The quiet one") || strings.Count(list, "Everywhere") != 1 || !strings.HasSuffix(list, counted) {
			t.Errorf("the list: %s", list)
		}
	}
}

// BenchmarkListsOfAttacks measures one fresh Now and one status, with the node's share of the work.
func BenchmarkListsOfAttacks(b *testing.B) {
	for name, play := range map[string]func(testing.TB) *caseGame{
		"flood": func(t testing.TB) *caseGame {
			g := gameAmong(t, 1)
			g.flood(hotline.MaxCasesOfOne)
			return g
		},
		"all": func(t testing.TB) *caseGame {
			g := gameAmong(t, 191)
			g.warnAll()
			return g
		},
	} {
		b.Run(name, func(b *testing.B) {
			g := play(b)
			b.Run("status", func(b *testing.B) {
				for b.Loop() {
					g.printStatus(g.operator)
				}
			})
			g.run(g.operator)
			g.Until("/", `id="attack-`)
			i := g.Console.site.Sessions.Current()[0]
			for !i.FindCases(cases.CaseFilter{}, 0).Whole {
				i.Refresh(b.Context())
			}
			b.Run("now", func(b *testing.B) {
				for b.Loop() {
					i.Refresh(b.Context())
					i.RefreshBackgroundData(b.Context())
					g.Browser.Get("/")
				}
			})
		})
	}
}

// printStatus returns what the command "status" prints.
func (b *bed) printStatus(s *officer.Session) string {
	var out strings.Builder
	ctx, act := desk.BeginAct(b.Context())
	defer act.End()
	o := new(board.Overview)
	b.must(s.Reader().ReadBoard(ctx, o, cases.BoardRequest{Parts: board.AllParts &^ (board.BusinessPart | board.UnsentPart)}))
	b.must(errors.Join(o.Failures(board.AttacksPart)...))
	terminal.NewSheet(&out, codebook.Open(codebook.English)).WriteOverview(o, func(*board.Task) string { return "" })
	return codebook.WithoutIsolates(out.String())
}

func attacksInStatus(text string) string {
	return regexp.MustCompile(`Incidents that go on\n( .*\n)*(More incidents.*)?`).FindString(text)
}
