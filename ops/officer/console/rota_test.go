package console

import (
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/officer/prose"
)

const rotaPath = "/rota/hotline"

// afterHours returns a time after the start of a test.
func afterHours(n int) hotline.Time { return start + hotline.Time(n)*3600_000 }

func hourField(n int) string {
	return time.UnixMilli(int64(afterHours(n))).UTC().Format("2006-01-02T15:04")
}

// newRotaBed returns an authority's desk. XA-L1 and XA-L2 take turns of 12 hours for a week.
func newRotaBed(t *testing.T) *bed {
	t.Parallel()
	b := newFaultyBed(t, "A1", "hotline")
	b.signRota(b.turns(0, "officer", "XA-L1", "officer", "XA-L2").Has(`data-code="first"`))
	return b
}

func (b *bed) turns(fromHour int, answers ...string) *shown {
	return b.Browser.Post(rotaPath+"/turns", append(answers, "zone", "UTC", "from", hourField(fromHour), "hours", "12", "weeks", "1")...)
}

func (b *bed) cover(absent, by string, fromHour, untilHour int, answers ...string) *shown {
	return b.Browser.Post(rotaPath+"/cover", append(answers, "zone", "UTC", "absent", absent, "by", by,
		"from", hourField(fromHour), "until", hourField(untilHour))...)
}

var missingRotaText = regexp.MustCompile(`[> ]rota\.[a-z-]+`)

func (b *bed) signRota(review *shown) *shown {
	b.Helper()
	calendar := b.Browser.Post(review.Link("/sheet/"), "passphrase", passphrase).Has(`class="calendar"`)
	if key := missingRotaText.FindString(review.Text + calendar.Text); key != "" {
		b.Errorf("a page shows %s", key)
	}
	return calendar
}

func (b *bed) ladder(seat hotline.Seats) *hotline.Ladder {
	return b.Group.Ask(&desk.Request{Ladder: &desk.LadderRequest{Seat: seat}})[0].Ladder
}

// editLadder changes the party's ladder as only a file can.
func (b *bed) editLadder(edit func(*hotline.Ladder)) {
	l := new(*b.ladder(0)) // the node keeps using the original
	l.Receiving, l.Rotas = slices.Clone(l.Receiving), slices.Clone(l.Rotas)
	l.Number++
	edit(l)
	b.Group.Take(b.XA.By(b.XA.Header(hotline.KindLadder, b.Time()), l, "A1"))
}

// editDirectory publishes XA's next directory, and waits until the desk has it.
func (b *bed) editDirectory(edit func(*hotline.Directory)) {
	d := *b.Group.directory
	d.Number++
	d.Issued = b.Time()
	d.Officers = slices.Clone(d.Officers)
	edit(&d)
	slices.SortFunc(d.Officers, func(x, y hotline.Officer) int { return strings.Compare(x.Name, y.Name) })
	b.Group.Ask(&desk.Request{Publish: &desk.PublishRequest{Document: b.XA.SignDirectory(&d)}})
	b.Group.Await("the new directory", func() bool { return b.Console.site.Sessions.Current()[0].Directory().Number == d.Number })
}

func (b *bed) addThirdLiaison(d *hotline.Directory) {
	o := *d.OfficerByName("XA-L1")
	o.Name = "XA-L3"
	o.Key = b.XA.Key(keys.Ed25519, "L3").Public()
	d.Officers = append(d.Officers, o)
}

// wantOnCall checks whom the node's first rung wakes at some hours, given as "L1 L1+L2".
func (b *bed) wantOnCall(seat hotline.Seats, want string, hours ...int) {
	b.Helper()
	l := b.ladder(seat)
	var got []string
	for _, n := range hours {
		got = append(got, strings.Join(slices.Sorted(slices.Values(l.OnCall(l.Receiving[0].Targets, afterHours(n)))), "+"))
	}
	if got := strings.ReplaceAll(strings.Join(got, " "), "XA-", ""); got != want {
		b.Errorf("on call at the hours %v: %s, want %s", hours, got, want)
	}
}

// Promise: after illness in a watch the stand-in is on call at once. The review lists the open
// FLASH, and says where the absent officer is still woken.
func TestRotaIllnessWithAFlashOpen(t *testing.T) {
	b := newRotaBed(t)
	b.Pass(5 * time.Hour)
	b.Group.Take(b.XB.Text(b.Time(), "XA", "An attack.", hotlinetest.Precedence(hotline.Flash)))
	b.Until("/", "An attack.")
	if strings.Contains(b.cover("XA-L1", "XA-L2", 48, 60).Text, "open-duties") {
		t.Error("a cover in two days concerns the open FLASH")
	}
	b.signRota(b.cover("XA-L1", "XA-L2", 0, 12).Has(`id="open-duties"`, `data-code="still-woken"`))
	b.wantOnCall(0, "L2 L2 L1", 5, 12, 24)
}

// Promise: before an authority signs a rota, the desk says how far ahead exports will show it.
func TestRotaReviewSaysWhatExportsShow(t *testing.T) {
	b := newRotaBed(t)
	review := b.cover("XA-L1", "XA-L2", 24, 36)
	b.signRota(review)
	review.Has("in every export of our log", "up to "+prose.Clock(b.ladder(0).Until))
}

// Promise: two covers make a swap, and a cover is taken back by another.
func TestRotaSwapAndCoverTakenBack(t *testing.T) {
	b := newRotaBed(t)
	b.signRota(b.cover("XA-L1", "XA-L2", 24, 36))
	b.signRota(b.cover("XA-L2", "XA-L1", 36, 48))
	b.wantOnCall(0, "L1 L2 L2 L1 L1 L2", 0, 12, 24, 36, 48, 60)
	b.signRota(b.cover("XA-L2", "XA-L1", 24, 36))
	b.wantOnCall(0, "L2 L1 L1", 12, 24, 36)
}

// Promise: the desk names a new liaison, offers a rung, and asks for the channels.
func TestRotaNewOfficer(t *testing.T) {
	b := newRotaBed(t)
	b.editLadder(func(l *hotline.Ladder) {
		for _, o := range b.Group.directory.Officers {
			l.Contacts = append(l.Contacts, hotline.Reach{Officer: o.Name, Channels: []string{"sms", "mail"}})
		}
	})
	b.editDirectory(b.addThirdLiaison)
	b.Browser.Get(rotaPath).Has(`data-code="on-no-rung"`)
	b.cover("XA-L1", "XA-L3", 0, 12).Has(`name="channels-XA-L3" value="mail"`, `name="add"`)
	b.signRota(b.cover("XA-L1", "XA-L3", 0, 12, "channels-XA-L3", "mail", "add", "on").Has(`data-code="unchecked"`))
	b.wantOnCall(0, "L3 L2 L1", 0, 12, 24)
	if l := b.ladder(0); !slices.Equal(l.Channels("XA-L3"), []string{"mail"}) || !slices.Contains(l.Receiving[1].Targets, "XA-L3") {
		t.Errorf("ladder: %+v", l)
	}
}

// Promise: a change drops leavers, and asks who takes the watches and rungs that they empty.
func TestRotaLeaver(t *testing.T) {
	b := newRotaBed(t)
	b.editLadder(func(l *hotline.Ladder) { l.Receiving[1].Targets = []string{"XA-L2"} })
	b.editDirectory(func(d *hotline.Directory) {
		b.addThirdLiaison(d)
		d.OfficerByName("XA-L2").Revoked = b.Time()
	})
	b.Browser.Get(rotaPath).Has(`data-code="gone"`)
	b.cover("XA-L2", "XA-L1", 12, 24).Has(`name="replacement" aria-invalid="true"`)
	b.signRota(b.cover("XA-L2", "XA-L1", 12, 24, "replacement", "XA-L3").Has(`data-code="dropped"`, `data-code="added"`))
	b.wantOnCall(0, "L1 L1 L3 L1+L3", 12, 24, 36, 999)
}

// Promise: a rota that has run out says so, and takes a cover once it is planned again.
func TestRotaThatHasRunOut(t *testing.T) {
	b := newRotaBed(t)
	b.Pass(200 * time.Hour)
	b.Browser.Get(rotaPath).Has(`id="run-out"`)
	b.cover("XA-L1", "XA-L2", 210, 215).Has(`required aria-invalid="true"`)
	review := b.turns(210, "officer", "XA-L1", "officer", "XA-L2")
	caution := regexp.MustCompile(`data-code="has-unplanned"[^<]*`).FindString(review.Text)
	begins := time.UnixMilli(int64(afterHours(200))).UTC()
	if !strings.Contains(caution, begins.Format("Mon")) || !strings.Contains(caution, begins.Format("15:04")) {
		t.Errorf("the caution does not say that the gap begins at %v: %s", begins, caution)
	}
	b.signRota(review).Has("watch unplanned")
	b.signRota(b.cover("XA-L1", "XA-L2", 210, 215))
	b.wantOnCall(0, "L1+L2 L2 L1 L2", 200, 210, 215, 222)
}

// Promise: extending one rota does not silence the warning that another runs out.
func TestRotaStillEndsBesideALongerOne(t *testing.T) {
	b := newRotaBed(t)
	b.editLadder(func(l *hotline.Ladder) {
		l.Rotas = append(l.Rotas, l.Rotas[0])
		l.Rotas[1].Name = "spare"
		l.Receiving[1].Targets = []string{"spare"}
	})
	b.signRota(b.turns(168, "officer", "XA-L1", "weeks", "10"))
	b.Browser.Get(rotaPath + "?rota=0spare").Has("watch unplanned")
	found := b.Group.node.Ready().Findings
	if !slices.ContainsFunc(found, func(f ready.Finding) bool { return f.Code == ready.RotasEnd && f.Date == afterHours(168) }) {
		t.Errorf("findings: %v", found)
	}
}

// Promise: a cover changes each ladder that has the officer on watch, and never leaves a seat to
// the other seat's liaison.
func TestRotaOfTwoSeats(t *testing.T) {
	b := newRotaBed(t)
	b.editDirectory(func(d *hotline.Directory) {
		d.OfficerByName("XA-L1").Seat = hotline.Diplomatic
		d.OfficerByName("XA-L2").Seat = hotline.Technical
		b.addThirdLiaison(d)
	})
	b.signRota(b.turns(0, "rota", "1", "officer", "XA-L1"))
	b.signRota(b.turns(0, "rota", "2", "officer", "XA-L2")).Has("?rota=0desk", "?rota=1desk", "?rota=2desk")
	if s := b.cover("XA-L1", "XA-L2", 0, 12); s.Status != http.StatusUnprocessableEntity {
		t.Errorf("the technical liaison covers the diplomatic seat: %d", s.Status)
	}
	b.signRota(b.cover("XA-L1", "XA-L3", 0, 12))
	b.wantOnCall(0, "L3 L2", 0, 12)
	b.wantOnCall(hotline.Diplomatic, "L3 L1", 0, 12)
	if n := b.ladder(hotline.Technical).Number; n != 1 {
		t.Errorf("the technical seat has ladder %d", n)
	}
}

// Promise: if two liaisons swap seats, the node reports the ladder that now wakes the wrong one.
func TestSwappedSeatsAreReported(t *testing.T) {
	b := newRotaBed(t)
	seat := func(number uint64, diplomatic, technical string) {
		b.editDirectory(func(d *hotline.Directory) {
			d.Number = number
			d.OfficerByName(diplomatic).Seat = hotline.Diplomatic
			d.OfficerByName(technical).Seat = hotline.Technical
		})
	}
	want := func(names ...string) {
		t.Helper()
		var got []string
		for _, f := range b.Group.Ask(&desk.Request{Ready: &desk.ReadyRequest{}})[0].Ready.Findings {
			if f.Code == ready.LadderStale {
				got = append(got, f.About...)
			}
		}
		if !slices.Equal(got, names) {
			t.Errorf("the ladder is stale about %v, want %v", got, names)
		}
	}
	seat(2, "XA-L1", "XA-L2")
	b.signRota(b.turns(0, "rota", "2", "officer", "XA-L2"))
	want()
	seat(3, "XA-L2", "XA-L1")
	want("XA-L2")
}

// Promise: of two authorities at once, the second reads the change again, and undoes nothing.
func TestRotaOfTwoAuthoritiesAtOnce(t *testing.T) {
	t.Parallel()
	b := newBed(t, "A1")
	b.editDirectory(func(d *hotline.Directory) { d.OfficerByName("XA-R2").Roles = []hotline.Role{hotline.Authority} })
	b.signRota(b.turns(0, "officer", "XA-L1", "officer", "XA-L2"))
	other := b.Colleague("R2")
	other.Until(rotaPath, `id="cover"`)
	review := b.cover("XA-L1", "XA-L2", 0, 12)
	other.signRota(other.cover("XA-L2", "XA-L1", 36, 48))
	again := b.Browser.Post(review.Link("/sheet/")).Has(`id="overtaken"`)
	b.wantOnCall(0, "L1 L1", 0, 36)
	b.signRota(again)
	b.wantOnCall(0, "L2 L1", 0, 36)
}

// Promise: the saved table can be edited and pasted back. Neither a refusal, nor a silent group,
// nor leaving the review loses what was typed.
func TestRotaTableComesBack(t *testing.T) {
	b := newRotaBed(t)
	paste := func(text string) *shown { return b.Browser.Post(rotaPath+"/table", "zone", "UTC", "table", text) }
	saved := b.Browser.Get(rotaPath + "?save=csv").Text
	paste(saved).Has(`class="unchanged"`)
	paste("<b>\r\n03/04/2027\t08:00\t20:00\tXA-L1").Has("&lt;b&gt;\n03/04/2027&#9;08:00&#9;20:00&#9;XA-L1</textarea>", `name="order"`)
	paste("2027-04-03,20:00,08:00,L1\n2027-04-03,08:00,20:00,L2").Has(`name="times"`)
	paste("2027-04-05,08:00,08:00,L1\n2027-04-13,08:00,08:00,L2").Has(`name="length"`)
	if s := paste("2999-01-01 08:00 20:00 XA-L1"); s.Status != http.StatusUnprocessableEntity {
		t.Errorf("a watch beyond the limits: %d", s.Status)
	}
	edited := strings.Replace(saved, "XA-L2", "XA-L2 XA-L1", 1)
	b.Group.Refuse(func(r *desk.Request) error {
		if r.Ladder == nil { // the console may still be fetching documents
			return nil
		}
		return hotline.Refuse(hotline.CodeInternal, "broken")
	})
	paste(edited).Has("view-error", "XA-L2 XA-L1")
	b.Group.Refuse(nil)
	review := paste(edited)
	b.Browser.Get(review.Link(rotaPath + "/table")).Has("XA-L2 XA-L1")
	b.signRota(review)
	b.wantOnCall(0, "L1 L1+L2 L1 L2", 0, 12, 24, 36)
	b.Browser.Get(rotaPath+"?save=ics").Has("@xa.hotline", `SUMMARY:XA-L1\, XA-L2`, "SEQUENCE:2\r\n")
}

// Promise: other officers see their watches and whom to ask, and cannot change the rota.
func TestRotaForOtherOfficers(t *testing.T) {
	liaison := newRotaBed(t).Colleague("L2")
	if s := liaison.Browser.Get(rotaPath).Has(`id="mine"`, `id="ask"`, "XA-A1"); strings.Contains(s.Text, "/cover") {
		t.Error("a liaison is offered a cover")
	}
	liaison.cover("XA-L2", "XA-L1", 12, 24).Has("view-error")
}

// Promise: a name in the calendar stands for one shift, also if its officer has the next one too,
// or shares a handover. So choosing it again undoes only the cover.
func TestRotaNameIsOneShift(t *testing.T) {
	b := newRotaBed(t)
	offers := func(calendar *shown, officer, from, until string) {
		t.Helper()
		calendar.Has(strings.ReplaceAll("absent="+officer+"&amp;from="+from+"&amp;until="+until, ":", "%3A"))
	}
	offers(b.signRota(b.cover("XA-L1", "XA-L2", 24, 36)), "XA-L2", hourField(24), hourField(36))
	handedOver := time.UnixMilli(int64(afterHours(60))).UTC().Add(15 * time.Minute).Format("2006-01-02T15:04")
	row := hourField(48) + " " + handedOver + " XA-L1\n" + hourField(60) + " " + hourField(72) + " XA-L2"
	calendar := b.signRota(b.Browser.Post(rotaPath+"/table", "zone", "UTC", "table", row))
	offers(calendar, "XA-L1", hourField(48), handedOver)
	offers(calendar, "XA-L2", hourField(60), hourField(72))
}

// Promise: further turns are proposed without a stand-in. A review folds no replaced watch away.
func TestRotaIsExtendedAfterCovers(t *testing.T) {
	b := newRotaBed(t)
	b.editDirectory(b.addThirdLiaison)
	b.signRota(b.cover("XA-L1", "XA-L3", 144, 168)).Has(`class="covered"`)
	var proposed []string
	for _, m := range regexp.MustCompile(`<option selected>(XA-..)`).FindAllStringSubmatch(b.Browser.Get(rotaPath+"/turns").Text, -1) {
		proposed = append(proposed, m[1])
	}
	if !slices.Equal(proposed, []string{"XA-L1", "XA-L2"}) {
		t.Errorf("the form proposes %v", proposed)
	}
	if review := b.turns(0, "officer", "XA-L2", "officer", "XA-L1", "covers", "2"); strings.Count(review.Text, "rows differences") != 1 {
		t.Error("the review folds replaced watches away")
	}
	b.Browser.Get(rotaPath + "/turns").Has(`value="12" required checked`)
	b.signRota(b.turns(48, "officer", "XA-L2", "covers", "2"))
	b.Browser.Get(rotaPath + "/turns").Has(`id="no-order"`)
}

// Promise: turns and tables change the time of a cover only if the authority chooses that,
// also in a colleague's watch. The choice does not hold for a cover that comes later.
func TestRotaKeepsCovers(t *testing.T) {
	b := newRotaBed(t)
	const asks = `name="covers" value="keep"`
	saved := b.Browser.Get(rotaPath + "?save=csv").Text
	b.signRota(b.cover("XA-L1", "XA-L2", 24, 48))
	b.Browser.Post(rotaPath+"/table", "zone", "UTC", "table", saved).Has(asks)
	swapped := func(covers string) *shown {
		return b.turns(0, "officer", "XA-L2", "officer", "XA-L1", "covers", covers)
	}
	b.turns(0, "officer", "XA-L2", "officer", "XA-L1").Has(asks, `name="covers" value="2"`)
	b.signRota(swapped("keep"))
	b.wantOnCall(0, "L1 L2 L2 L2 L1", 12, 24, 36, 48, 60)

	review := swapped("3")
	b.signRota(b.cover("XA-L1", "XA-L2", 60, 72))
	b.Browser.Post(review.Link("/sheet/")).Has(asks)
	b.signRota(swapped("4"))
	b.wantOnCall(0, "L1 L1", 36, 60)
}

// Promise: the calendar marks a leaver, and offers a successor. That officer takes the leaver's
// place also on the rungs that have other officers.
func TestRotaSuccessor(t *testing.T) {
	b := newRotaBed(t)
	b.editDirectory(func(d *hotline.Directory) {
		b.addThirdLiaison(d)
		d.OfficerByName("XA-L2").Revoked = b.Time()
	})
	calendar := b.Browser.Get(rotaPath).Has(`class="has-left"`)
	b.Browser.Get(calendar.Link(rotaPath + "/successor")).Has(`name="replacement"`)
	calendar = b.signRota(b.Browser.Post(rotaPath+"/successor", "zone", "UTC", "replacement", "XA-L3"))
	if strings.Contains(calendar.Text, "has-left") || strings.Contains(calendar.Text, `class="covered"`) {
		t.Error("the successor's watches are marked")
	}
	b.wantOnCall(0, "L1 L3", 0, 12)
	if got := b.ladder(0).Receiving[1].Targets; !slices.Contains(got, "XA-L3") || !slices.Contains(got, "XA-L1") {
		t.Errorf("the second rung wakes %v", got)
	}
}
