package console

import (
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/prose"
)

const lostRow = "192.0.2.9 -> 203.0.113.7"

func (m *meeting) loseLogOfXC() {
	m.acknowledge()
	rest()
	status := m.desks["XC-L1"].refreshed().session().CurrentStatus().Status
	m.network.LoseLog(m.T, m.network.Party("XC"), hotline.ClosedLog{Size: status.Size, Root: status.Root})
	m.openDesks()
	rest()
}

func (m *meeting) warnXA() *hotline.Statement {
	seen := m.say("XC-O1", hotline.KindDetection, nil, "text=Seen.", "precedence=FLASH")
	judged := m.say("XC-O1", hotline.KindAssessment, seen, "verdict=notifiable", "notify=XA", "answer=yes",
		"answer=yes", "answer=yes", "answer=yes", "nature=attack", "category=other", "relation=origin", "state=ongoing")
	return m.say("XC-O1", hotline.KindAlert, judged, "text=A worm.", "title=Portal", "indicator=worm.example",
		"observation="+lostRow)
}

func (m *meeting) askXC(row string) *hotline.Statement {
	return m.say("XA-O1", hotline.KindInquiry, nil, "to=XC", "precedence=FLASH", "request=stop", "question=Stop it.",
		"title=Portal", "observation="+row)
}

// wantAttacks checks how many attacks go on at XA, and returns them.
func (m *meeting) wantAttacks(want int) []board.AttackRow {
	m.Helper()
	rest()
	rows := m.desks["XA-O1"].refreshed().session().CurrentStatus().Attacks
	if len(rows) != want {
		m.Errorf("XA has %d rows, want %d", len(rows), want)
	}
	return rows
}

// Promise: "Ask again" proposes all that the lost case had, and that request replaces its row, also
// after the end.
func TestAskingAnewReplacesTheLostRow(t *testing.T) {
	t.Parallel()
	for name, begin := range map[string]func(*meeting){
		"request": func(m *meeting) { m.askXC(lostRow) },
		"warning": func(m *meeting) { m.warnXA() },
	} {
		t.Run(name, func(t *testing.T) {
			memberRow{}.meet(t, func(m *meeting) {
				begin(m)
				m.loseLogOfXC()
				old, b := m.wantAttacks(1)[0].ID, m.desks["XA-O1"]
				links := b.open("/", nil).all("a")
				n := slices.IndexFunc(links, func(e element) bool { return strings.Contains(e.text(), prose.English("console.ask-again")) })
				review := b.press(links[n], nil).reviewButton()
				if review.Node == nil {
					m.Fatal("Ask again leads to no request")
				}
				if a := review.form().answers(); !slices.Contains(a["to"], "XC") || a.Get("title") != "Portal" ||
					a.Get("precedence") != "FLASH" {
					m.Errorf("the form proposes %v", a)
				}
				b.press(b.press(review, nil).signButton(), nil)
				m.release("XA")
				row := m.wantAttacks(1)[0]
				if row.ID == old || !slices.Contains(row.First.Sources(), "192.0.2.9") {
					m.Fatalf("the row of %v has the sources %q", row.ID, row.First.Sources())
				}
				m.say("XA-O1", hotline.KindInformation, nil, "to=XC", "case="+row.ID.ID.String(), "traffic=ended")
				m.wantAttacks(0)
			})
		})
	}
}

// Promise: only a request with all its sources replaces a lost row, and its end needs no reply.
func TestLostRequestEndsWithoutAReply(t *testing.T) {
	t.Parallel()
	memberRow{}.meet(t, func(m *meeting) {
		old := m.askXC(lostRow)
		m.loseLogOfXC()
		m.askXC("192.0.2.10 -> 203.0.113.7")
		m.wantAttacks(2)
		m.askXC(lostRow)
		m.wantAttacks(2)
		m.say("XA-O1", hotline.KindInformation, nil, "to=XC", "re="+old.ID.String(), "traffic=ended")
		if refused := m.refusals(); refused != nil {
			m.Error(refused)
		}
	})
}

// Promise: the review announces that a party rejects an end in the case that it has lost. That
// rejection then needs no attention, but any other does.
func TestEndOfALostCasePagesNobody(t *testing.T) {
	t.Parallel()
	memberRow{}.meet(t, func(m *meeting) {
		alert := m.warnXA()
		m.loseLogOfXC()
		b := m.desks["XA-O1"].refreshed()
		isRejected := func() bool {
			return slices.ContainsFunc(b.refreshed().session().CurrentStatus().Status.Attention.Items,
				func(it desk.Item) bool { return it.Cause == desk.CauseRejected })
		}
		review := b.press(b.open("/case/hotline/"+alert.InCase().Key(), nil).first("button", "value=ended"), nil)
		if !strings.Contains(review.text(), "will reject") {
			m.Errorf("the review has no caution: %s", review.text())
		}
		b.press(review.signButton(), nil)
		if m.wantAttacks(0); isRejected() {
			m.Error("the announced rejection needs attention")
		}
		m.say("XA-O1", hotline.KindText, nil, "to=XC", "case="+alert.ID.String(), "text=Call us.")
		if rest(); !isRejected() {
			m.Error("another rejection needs no attention")
		}
	})
}
