package console

import (
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/prose"
)

// Promise: a further call to a control server of which we have warned leads to its attack, and the
// server stays the attacker. A ticked domain comes along, and nothing of a cancelled or saved form.
func TestAddKeepsTheRolesOfItsCase(t *testing.T) {
	after(t, func(*play) {}, nil, func(p *play) {
		xa := p.desks["XA"]
		alert := xa.warn([]string{"XB"}, "observation="+rowFrom(firstHost), "indicator=old.example")[0]
		add := "/write/hotline/supplement?about=" + alert.ID.String() + "&change=add"
		xa.press(xa.open(add, url.Values{"observation": {rowFrom(secondHost)}}).first("id=cancel"), nil)
		if form := xa.open(add, nil); strings.Contains(form.text(), secondHost) {
			p.Errorf("the cancelled row is back: %s", form.text())
		}
		xa.open(add, url.Values{"observation": {rowFrom(thirdHost)}})

		const victim = "203.0.113.61"
		beacon := url.Values{"observation": {"EXERCISE\n" + victim + ":49900 -> " + firstHost + ":443"}, "indicator": {"new.example"}}
		door := xa.refreshed().open("/report/hotline", beacon)
		if door.first("data-proposed=").Node != nil {
			p.Errorf("the desk proposes a new act: %s", door.text())
		}
		form := xa.press(door.first("button", "name=add"), nil)
		review := xa.press(form.reviewButton(), url.Values{"text": {"One more."}, "state": {"ongoing"}})
		p.wantAll("the review", review.text(), []string{"old.example", "new.example"})
		var sources []string
		for _, row := range review.first("class=traffic").first("tbody").all("tr") {
			sources = append(sources, row.all("td")[1].text())
		}
		isOther := func(source string) bool { return !strings.HasPrefix(source, firstHost) }
		if len(sources) != 2 || slices.ContainsFunc(sources, isOther) {
			p.Errorf("the sources are %q in: %s", sources, review.text())
		}
	})
}

// Promise: after one request to two states, Add asks which is meant. Correct takes a value back
// from all who were told it, and tells none what only another was told.
func TestAddAndCorrectAfterAskingTwoStates(t *testing.T) {
	playAmongThree(t, func(xa, xb, xc *watch) {
		q := xb.send(hotline.KindInquiry, nil, "to=XA", "to=XC", "request=stop", "question=A flood.",
			"observation="+rowFrom(firstHost), "observation="+rowFrom(secondHost))
		path, id := casePathOf(q), q.ID.String()
		const action = "/write/hotline/supplement"
		xb.shows(path+"?write=supplement&change=correct", `name="wrong" value="`+firstHost, `!type="radio" required name="to"`)
		xb.shows(action+"?change=add&about="+id, `type="radio" name="to" value="XC"`, `name="traffic" value="continues" required`)
		xb.signForm(action+"?change=add", []string{"about", id, "to", "XA", "observation", rowFrom(thirdHost)}, "Information to XA")
		xb.signForm(action+"?change=correct", []string{"about", id, "wrong", firstHost})

		for state, want := range map[*watch][]string{xa: {secondHost, thirdHost}, xc: {secondHost}} {
			var standing []string
			for _, l := range state.caseOf(q).Addresses {
				if l.State == indicators.Added && !slices.Contains(standing, l.Row.Source) {
					standing = append(standing, l.Row.Source)
				}
			}
			if slices.Sort(standing); !slices.Equal(standing, want) {
				state.Errorf("%q stand, want %q", standing, want)
			}
		}
	})
}

// Promise: a victim's Add reads traffic into our networks without a doubt, as its request did.
func TestVictimAddsInboundRows(t *testing.T) {
	playAttack(t, 2, func(xa, _ *watch) {
		const ours = " -> 198.51.100.9:443"
		q := xa.send(hotline.KindInquiry, nil, "to=XB", "request=stop", "question=A flood.", "observation=203.0.113.5"+ours)
		row := time.Now().UTC().Format(time.RFC3339) + " TCP 203.0.113.6:4000" + ours
		form := xa.open("/write/hotline/supplement?change=add&about="+q.ID.String(), url.Values{"observation": {row}})
		if table := form.first("id=pasted"); table.Node == nil || table.first("mark").Node != nil {
			xa.Errorf("the row is in doubt: %s", form.text())
		}
	})
}

// Promise: if the traffic of an ended attack comes back, Report an attack names that attack and its
// end. Adding to it brings it back for both states, also after the final report.
func TestDoorLeadsBackToAnEndedAttack(t *testing.T) {
	row := func() string { return time.Now().UTC().Format(time.RFC3339) + " " + rowFrom(firstHost) }
	comesBack := func(reporter, other *watch, ending string, answers url.Values) {
		reporter.Helper()
		time.Sleep(2 * time.Minute)
		if list := other.refreshed().session().CurrentStatus().Attacks; len(list) != 0 {
			reporter.Fatalf("the attack has not ended: %+v", list[0].First)
		}
		unrelated := url.Values{"observation": {"EXERCISE\n" + rowFrom(secondHost)}}
		if door := reporter.refreshed().open("/report/hotline", unrelated); door.first("id=over").Node != nil {
			reporter.Errorf("an attack with other addresses is named: %s", door.text())
		}
		door := reporter.open("/report/hotline", url.Values{"observation": {"EXERCISE\n" + row()}})
		over := door.first("id=over")
		if over.Node == nil || !strings.Contains(over.text(), ending) || door.first("id=same").Node != nil {
			reporter.Fatalf("want an attack of which %q in: %s", ending, door.text())
		}
		form := reporter.press(over.first("button", "name=add"), nil)
		reporter.press(reporter.press(form.reviewButton(), answers).signButton(), nil)
		time.Sleep(5 * time.Second)
		for _, w := range []*watch{reporter, other} {
			if list := w.refreshed().session().CurrentStatus().Attacks; len(list) != 1 || !list[0].First.GoesOn() {
				w.Errorf("want one attack that goes on, got %+v", list)
			}
		}
	}
	t.Run("warner", func(t *testing.T) {
		playAttack(t, 2, func(xa, xb *watch) {
			alert := xa.warn([]string{"XB"}, "observation="+row())[0]
			xa.send(hotline.KindFinal, alert, "state=ended", "text=Over.")
			comesBack(xa, xb, prose.English("console.stands-final", "party", "XA", "parties", "XB"), url.Values{"text": {"Again."}})
		})
	})
	t.Run("victim", func(t *testing.T) {
		playAttack(t, 2, func(xa, xb *watch) {
			q := xb.send(hotline.KindInquiry, nil, "to=XA", "request=stop", "question=A flood.", "observation="+row())
			xb.send(hotline.KindSupplement, q, "traffic=ended")
			comesBack(xb, xa, prose.English("attention.ended", "party", "XB"), url.Values{"traffic": {"continues"}})
		})
	})
}
