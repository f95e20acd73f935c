package console

import (
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/prose"
)

// Promise: a draft that does not verify hides no other draft. The board names it with the cause, no
// officer can sign it, and it can be withdrawn.
func TestBadDraftHidesNoOther(t *testing.T) {
	t.Parallel()
	b := newFaultyBed(t, "L1", "hotline")
	form := b.Until("/shift", "Hand over the desk").Link("/shift/")
	handOver := func(text string) {
		b.Browser.Post(b.Browser.Post(form, "to", "XA-L2", "text", text).Link("/sheet/")).Has("waits for XA-L2")
	}
	handOver("A damaged one.")
	bad := b.Group.Drafts()[0].ID
	b.Group.Alter(func(_ *desk.Request, r *desk.Reply) {
		if r.Draft != nil && r.Draft.ID == bad {
			r.Draft.Raw = slices.Clone(r.Draft.Raw)
			r.Draft.Raw[len(r.Draft.Raw)-1]++ // corrupt the signature
		}
	})
	b.Pass(time.Second)
	handOver("All is quiet.")
	b.Until("/board", "Draft "+bad.Short()+" cannot be trusted: a signature does not verify").Has("All is quiet.", "Signature of XA-L2")
	b.Browser.Get("/release/hotline/" + bad.String()).Has("cannot be trusted")
	b.Browser.Post("/withdraw/hotline/" + bad.String())
	if s := b.Browser.Get("/board").Has("All is quiet."); strings.Contains(s.Text, "cannot be trusted") {
		t.Error("the bad draft cannot be withdrawn")
	}
}

// TestBothOfficersSignTheHandover: the officer who leaves signs what is open, in words, and the
// one who comes reads and signs the same text.
func TestBothOfficersSignTheHandover(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	other := b.Colleague("L2")
	b.Group.Take(b.XB.Text(hotlinetest.Epoch+30_000, "XA", "How are you?"))
	b.Group.Take(b.XB.Alert(hotlinetest.Epoch, b.XB.Detection(hotlinetest.Epoch), []hotline.Party{"XA"}))
	b.Group.Take(b.XB.By(b.XB.Header(hotline.KindQuestion, hotlinetest.Epoch, hotlinetest.To("XA")),
		&hotline.Question{Matter: 4, Text: "Do we meet?", Options: []string{"Yes", "No"},
			Closes: hotlinetest.Epoch + 1e9, Share: hotline.Share{Num: 1, Den: 2}}, "A1"))
	b.Until("/shift", "- XB puts a question to a vote “Do we meet?”")
	b.Until("/shift", "- XB: How are you? (Not acknowledged)")
	form := b.Until("/shift", "Measures follow. (ACTUAL, IMMEDIATE, from XB against XA)\n  XB\n").
		Has("They say: "+said("warns")+" (00:01 UTC)\n", "\n  Waiting for XB\n")
	sheet := b.Browser.Post(form.Link("/shift/"), "to", "XA-L2", "text",
		"One text waits.\r\nAll else is quiet.").Has("I, XA-L1, hand over the desk to XA-L2.", "All else is quiet.")
	draft := b.Browser.Post(sheet.Link("/sheet/")).Has("waits for XA-L2")
	if len(b.Group.Signed()) != 0 {
		t.Fatal("one signature was enough")
	}
	sheet = other.Browser.Get(other.Until("/shift", "Read and take over").Link("/release/")).Has("All else is quiet.", "XA-L2")
	other.Browser.Post(sheet.Link("/sheet/")).Has("In our log")
	if s := b.Browser.Get(draft.Path).Has("In our log", "XA-L1", "XA-L2"); strings.Contains(s.Text, "Nothing was sent yet") {
		t.Error("the first officer still sees a draft")
	}
}

// Promise: Now names a handover as the Shift page does, and says which colleague wrote it.
func TestNowOffersToTakeOver(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	sheet := b.Browser.Post(b.Until("/shift", "Hand over the desk").Link("/shift/"), "to", "XA-L2", "text", "Quiet.")
	b.Browser.Post(sheet.Link("/sheet/"))
	b.Colleague("L2").Until("/", `href="/release/`).Has("Read and take over", "XA-L1 writes:").Lacks("and release")
}

// Promise: an officer who cannot hand over the desk is told why.
func TestShiftExplainsAMissingHandover(t *testing.T) {
	t.Parallel()
	newBed(t, "R1").Until("/shift", "You have no handover to sign")
}

// Promise: an officer who gives a handover a wider label than the proposed text had is told so.
func TestWiderHandoverGetsACaution(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	form := b.Until("/shift", "Hand over the desk").Link("/shift/")
	post := func(label string) *shown {
		return b.Browser.Post(form, "to", "XA-L2", "text", "Quiet.", "quoted", "TLP:RED", "tlp", label)
	}
	post("TLP:RED").Has("TLP:RED").Lacks("allows more readers")
	post("TLP:AMBER").Has("TLP:AMBER allows more readers than TLP:RED")
}

// Promise: a test of the line is handed over only while it waits, and hides no conversation.
func TestHandoverLeavesOutGoodLineTests(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	test := b.XB.By(b.XB.Header(hotline.KindText, start, hotlinetest.To("XA"), hotlinetest.Status(hotline.Test)),
		&hotline.Note{Text: "Test of the line."}, "L1")
	b.Group.Take(b.XB.Text(start-1, "XA", "How are you?"), test)
	b.Until("/shift", "- TEST XB: Test of the line.")
	b.Group.Take(b.XA.Acknowledgement(start, test))
	b.Until("/shift", "- XB: How are you?").Lacks("Test of the line.")
}

// Promise: a handover gives the case and the newest sources of an attack. They include no target
// and nothing that was taken back, and it only counts a source with a stricter label than its own.
func TestHandoverNamesCaseAndSources(t *testing.T) {
	after(t, func(*play) {}, nil, func(p *play) {
		xa := p.desks["XA"]
		alert := xa.warn([]string{"XB"}, "observation="+rowFrom(firstHost), "observation="+rowFrom(secondHost))[0]
		xa.send(hotline.KindSupplement, alert, "wrong="+secondHost, "text=A typo.")
		xa.send(hotline.KindSupplement, alert, "observation="+rowFrom(thirdHost), "tlp=RED", "text=One more.")
		for range 3 {
			xa.send(hotline.KindSupplement, alert, "observation="+p.freshRow(), "text=And another.")
		}
		p.acknowledge()
		box := p.desks["XB"].liaison.refreshed().open("/shift", nil).first("textarea")
		p.wantAll(box.text(), box.text(), []string{alert.InCase().ID.Short(), p.lastHost(), "More: 2"})
		attacks, _, _ := strings.Cut(box.text(), prose.English("console.shift-withdrawn"))
		if strings.Contains(attacks, secondHost) {
			p.Errorf("%s is still a source in %s", secondHost, attacks)
		}
		for _, hidden := range []string{thirdHost, "203.0.113.60"} {
			if strings.Contains(box.text(), hidden) {
				p.Errorf("%s is in %s", hidden, box.text())
			}
		}
	})
}

// Promise: a handover that lists an exercise is not taken for a mismarked one.
func TestHandoverMayListAnExercise(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	b.Browser.Post("/shift/hotline", "to", "XA-L2", "text", "Open cases:\nEXERCISE FLASH: XB warns").
		Has("/sheet/").Lacks(`data-code="marking"`)
}

// handover returns the text that Shift proposes, after checking that its list has some texts too.
func (w *watch) handover(texts ...string) string {
	w.Helper()
	page := w.liaison.refreshed().open("/shift", nil)
	proposed := page.first("textarea").text()
	for _, part := range []string{page.first("id=open-hotline").text(), proposed} {
		for _, text := range texts {
			if words, absent := strings.CutPrefix(text, "!"); strings.Contains(part, words) == absent {
				w.Errorf("want %q in\n%s", text, part)
			}
		}
	}
	return proposed
}

// Promise: what an officer has acknowledged at night reaches the next shift, even if nothing of it
// is open: an attack that is reported as ended, a correction, and a retraction.
func TestHandoverTellsWhatEndedOrWasTakenBack(t *testing.T) {
	unblock := prose.English("write.listing-advice-retracted")
	wrong := func(values string) string { return prose.English("attention.corrected-wrong", "values", values) }
	night := func(name string, play func(xa, xb *watch, alert *hotline.Statement)) {
		t.Run(name, func(t *testing.T) {
			playAttack(t, 2, func(xa, xb *watch) {
				play(xa, xb, xa.warn([]string{"XB"}, "title=Water works", "observation="+rowFrom(firstHost),
					"observation="+rowFrom(secondHost))[0])
			})
		})
	}
	night("ended", func(xa, xb *watch, alert *hotline.Statement) {
		xa.send(hotline.KindSupplement, alert, "state=ended", "text=Over.")
		xb.acknowledge(alert)
		xb.handover(prose.English("console.stands-reported-ended", "party", "XA"), firstHost, secondHost, "!"+unblock)
	})
	night("corrected", func(xa, xb *watch, alert *hotline.Statement) {
		xa.send(hotline.KindSupplement, alert, "wrong="+secondHost, "text=A typo.")
		xb.acknowledge(alert)
		xb.handover(wrong(secondHost), "!"+wrong(firstHost), unblock)
	})
	night("retracted", func(xa, xb *watch, alert *hotline.Statement) {
		xa.send(hotline.KindRetract, alert, "text=No attack.", "reason=unfounded")
		xb.acknowledge(alert)
		xb.handover("Water works", "No attack.", wrong(firstHost+", "+secondHost), unblock)
		xa.handover("!" + unblock)
	})
	night("another attack lists an address", func(xa, xb *watch, alert *hotline.Statement) {
		xa.warn([]string{"XB"}, "title=Railway", "observation="+rowFrom(firstHost))
		xa.send(hotline.KindRetract, alert, "text=No attack.", "reason=unfounded")
		xb.handover(prose.English("write.listing-advice-elsewhere", "list", firstHost),
			prose.English("write.listing-advice-only", "list", secondHost), "!"+unblock)
	})
	night("a stricter address", func(xa, xb *watch, alert *hotline.Statement) {
		added := xa.send(hotline.KindSupplement, alert, "observation="+rowFrom(thirdHost), "tlp=RED", "text=One more.")
		xa.send(hotline.KindRetract, added, "text=Our own agent.", "reason=mistaken")
		xb.acknowledge(alert)
		proposed := xb.handover()
		page := xb.liaison.open("/shift", nil)
		part := page.first("id=withdrawn-hotline").text()
		if !strings.Contains(part, wrong(thirdHost)) || !strings.Contains(part, "TLP:RED") || strings.Contains(part, firstHost) {
			xb.Errorf("Shift lacks the RED address with its label: %s", part)
		}
		isRed := page.first("name=quoted").attr("value") == "TLP:RED"
		if !isRed && (strings.Contains(proposed, thirdHost) || strings.Contains(proposed, "Our own agent")) {
			xb.Errorf("a handover that is not RED says: %s", proposed)
		}
	})
}

// Promise: if "stopped" is retracted after the end, Now and the handover have the title of the
// attack and the words of the retraction.
func TestStopRetractedAfterTheEndKeepsItsWords(t *testing.T) {
	playAttack(t, 2, func(xa, xb *watch) {
		const words = "We blocked the wrong host."
		q := xb.send(hotline.KindInquiry, nil, "to=XA", "request=stop", "title=Water works", "question=A flood.")
		reply := xa.send(hotline.KindReply, q, "outcome=stop=done")
		xb.send(hotline.KindSupplement, q, "traffic=ended")
		xa.send(hotline.KindRetract, reply, "text="+words, "reason=mistaken")
		xb.acknowledge(q)
		xb.handover("Water works", words, prose.English("console.attack-stop-retracted", "party", "XA"))
		xb.liaison.shows("/", "Water works", words)
	})
}

// Promise: each line of Shift has its own label, and not that of the whole handover.
func TestShiftLabelsEachTask(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	write := func(precedence hotline.Precedence, label hotline.TLP, text string) {
		h := b.XB.Header(hotline.KindText, b.Time(), hotlinetest.To("XA"))
		h.Precedence, h.TLP = precedence, label
		b.Group.Take(b.XB.By(h, &hotline.Note{Text: text}, "O1"))
	}
	write(hotline.Flash, hotline.TLPAmber, "Please call.")
	write(hotline.Immediate, hotline.TLPRed, "Between us.")
	page := b.Until("/shift", "“Please call.”</a>", "“Between us.”</a>", `name="quoted" value="TLP:RED"`)
	for words, label := range map[string]string{"Please call.": "TLP:AMBER", "Between us.": "TLP:RED"} {
		_, rest, _ := strings.Cut(page.Text, words+"”</a>")
		if rest, _, _ = strings.Cut(rest, "</p>"); !strings.Contains(rest, label) {
			t.Errorf("%q lacks %s: %s", words, label, rest)
		}
	}
}

// Promise: each task in a handover says what it is about. A stricter statement in a case is only
// named, so that it does not narrow the handover's readers.
func TestHandoverNamesTheSubjectOfEachTask(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	alert := b.alert()
	write := func(label hotline.TLP, text string) *hotline.Statement {
		h := b.XB.Header(hotline.KindText, b.Time(), hotlinetest.To("XA"), hotlinetest.In(*alert.InCase()))
		h.TLP = label
		return b.XB.By(h, &hotline.Note{Text: text}, "O1")
	}
	secret := write(hotline.TLPRed, "Between us.")
	b.Group.Take(alert, write(hotline.TLPAmber, "Please call."), secret)
	b.catchUp()

	i := b.Console.site.Sessions.Current()[0]
	if n := len(i.CurrentStatus().Alarms); n != 3 {
		t.Fatalf("%d alarms", n)
	}
	b.Browser.Get("/shift").Has("“Please call.”</a>", secret.ID.Short()+"</a>").Lacks("Between us.", `name="quoted" value="TLP:RED"`)
}

// Promise: the handover never gives our own message as the words of the other state.
func TestHandoverSaysWhoWroteAMessage(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	b.Group.Take(b.XA.Text(start, "XB", "We have shut down our router."))
	b.Until("/shift", "- XA → XB: We have shut down our router.").Lacks("- XB: ")
}
