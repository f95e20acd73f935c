package console

import (
	"fmt"
	"html"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/prose"
)

// newBedWithoutNodes starts a console of XA, which has only an archive.
func newBedWithoutNodes(t *testing.T, post string, further ...*hotlinetest.Party) *bed {
	b := newParties(t, hotline.Suite3, further...)
	b.XA.OfficersOnly = true
	machine := t.TempDir()
	b.writeKey(machine, keys.PurposeSealing, b.XA.Sealing)
	b.profile = fmt.Sprintf("sealing = %q\narchive = %q\n", filepath.Join(machine, "sealing.key"), filepath.Join(machine, "archive"))
	g := &fakeGroup{documents: [][]byte{b.XA.Convention.Raw}}
	for _, p := range append(further, b.XA, b.XB) {
		g.documents = append(g.documents, p.Directory(1).Raw)
	}
	b.run(b.session(g, post))
	return b
}

// readEnvelopes brings statements of XB to a party without nodes, and refreshes its console.
func (b *bed) readEnvelopes(list ...*hotline.Statement) {
	b.Helper()
	i, stick := b.Console.site.Sessions.Current()[0], b.TempDir()
	for _, st := range list {
		head := hotline.EnvelopeHead{From: "XB", To: "XA", Convention: b.XA.Convention.ID, Precedence: st.Header.Precedence}
		raw, err := hotline.SealEnvelope(head, &hotline.EnvelopeContent{Statement: st.Raw}, b.XA.Sealing.Public())
		b.must(err)
		path := filepath.Join(stick, st.ID.Short()+hotline.EnvelopeSuffix)
		b.must(os.WriteFile(path, raw, 0o600))
		_, _, err = i.Courier().ReadEnvelopes(b.Context(), []string{path}, stick)
		b.must(err)
	}
	i.Refresh(b.Context())
	i.RefreshBackgroundData(b.Context())
}

// askToStop signs a request to stop that needs no releaser, and returns the page that follows.
func (b *bed) askToStop(to string) *shown {
	review := b.Browser.Post("/write/hotline/inquiry", "do", "review", "to", to, "status", "EXERCISE", "request", "stop",
		"question", "Stop it.", "observation", "203.0.113.88:4000 -> 198.51.100.23:123")
	return b.Browser.Post(review.Link("/sheet/"))
}

// Promise: at a party without nodes, signing leads to the file. It is the officer's task until it
// has left its folder, and until then nobody waits for the addressee.
func TestFileIsOurTaskWithoutNodes(t *testing.T) {
	t.Parallel()
	b := newBedWithoutNodes(t, "O1")

	const task, waiting = "Give this file to XB", "Waiting for XB"
	signed := b.askToStop("XB").Has(task)
	file := regexp.MustCompile(task + `: ([^<]+)`).FindStringSubmatch(signed.Text)
	b.Browser.Get(signed.Link("/statement/")).Has(task)
	b.Until("/", task, `data-said="uncarried"`).Lacks(theirTurn)
	b.must(os.Remove(html.UnescapeString(file[1])))
	b.Refresh()
	b.Browser.Get(b.Browser.Get("/").Link("/case/")).Has(waiting)
}

// Promise: without nodes, every desk shows a statement until its addressee has acknowledged it. The
// file lies with the officer who signed last, and the other desks say who that is. The addressee
// may have no nodes either, so its acknowledgement comes without a tender.
func TestColleaguesKnowWhoHasTheFile(t *testing.T) {
	t.Parallel()
	b := newBedWithoutNodes(t, "O1")
	signer := b.Console.site.Sessions.Current()[0]
	has := prose.English("console.carry-colleague", "party", "XB", "officer", "XA-O1")
	id := path.Base(b.Browser.Get(b.askToStop("XB").Link("/statement/")).Path)
	_, request, _, err := signer.Reader().Read(b.Context(), id)
	b.must(err)
	b.must(os.RemoveAll(filepath.Join(signer.Settings.Home, "out")))
	b.readEnvelopes()
	unanswered := prose.English("console.carry-unanswered", "party", "XB")
	b.Browser.Get("/").Has(unanswered).Lacks(has, "Give this file")

	b.run(b.session(&fakeGroup{documents: [][]byte{b.XA.Convention.Raw, b.XA.Directory(1).Raw, b.XB.Directory(1).Raw}}, "L1"))
	b.Until("/", has).Lacks("Give this file")
	b.Until("/shift", has)
	b.readEnvelopes(b.XB.Acknowledgement(b.Time(), request))
	b.Browser.Get("/").Lacks(has)
}

// Promise: a statement to a party without nodes is our task until its file is written.
func TestFileIsOurTaskTowardsAPartyWithoutNodes(t *testing.T) {
	t.Parallel()
	xd := hotlinetest.NewParty("XD", "console")
	xd.OfficersOnly = true
	b := newParties(t, hotline.Suite3, xd).open("O1", false, "hotline")
	const command = "hotline envelope write XD DIR"
	statement := b.askToStop("XD").Has(command).Lacks("under way")
	b.Until("/", "Write a file, and give it to XD", command, `data-said="uncarried"`).Lacks(theirTurn)
	id := b.Group.Signed()[0].ID
	b.Group.Ask(&desk.Request{Outgoing: &desk.OutgoingRequest{To: "XD", ID: id.String(), Left: true}})
	b.Browser.Get(statement.Path).Lacks(command)
	b.Until("/", theirTurn).Lacks(`data-said="uncarried"`)
}

// Promise: the next shift hears of a file to carry, also if its case has a row of its own.
func TestShiftKeepsTheFileOfAListedCase(t *testing.T) {
	t.Parallel()
	xd := hotlinetest.NewParty("XD", "console")
	xd.OfficersOnly = true
	b := newParties(t, hotline.Suite3, xd).open("O1", false, "hotline")
	h := b.XA.Header(hotline.KindInquiry, b.Time(), hotlinetest.To("XD"))
	b.Group.Take(b.XA.By(h, &hotline.Inquiry{Questions: []string{"Whose is it?"}}, "O1", "R1"))
	b.catchUp()
	if page := b.Until("/shift", "Whose is it?").Text; !strings.Contains(page, "Write a file, and give it to XD") {
		t.Error(page)
	}
}

// Promise: Now lists the business that arrives by file while the console runs.
func TestNowListsBusinessWithoutNodes(t *testing.T) {
	t.Parallel()
	b := newBedWithoutNodes(t, "O1")
	b.readEnvelopes()
	b.readEnvelopes(b.scanNotice("203.0.113.0/24"))
	b.Browser.Get("/").Has("announces an activity")
}

// Promise: a party without nodes owes the answer to each request, on Now and in the case, until it
// has given its last answer or the asker has retracted the request.
func TestAnswersAreOwedWithoutNodes(t *testing.T) {
	t.Parallel()
	for _, x := range []struct {
		request, answer hotline.Kind
		asks            hotline.Body
		dispositions    []hotline.Disposition
	}{
		{hotline.KindConsult, hotline.KindReply, &hotline.Consult{Subject: "Let us meet."},
			[]hotline.Disposition{hotline.Interim, hotline.Conclusive}},
		{hotline.KindAssistanceRequest, hotline.KindAssistanceResponse,
			&hotline.AssistanceRequest{Forms: []uint16{1}, Text: "Help us."},
			[]hotline.Disposition{hotline.Pending, hotline.Approved}},
	} {
		b := newBedWithoutNodes(t, "O1")
		send := func(st *hotline.Statement) {
			submit := &desk.Request{Submit: &desk.SubmitRequest{Statement: st.Raw}}
			_, err := b.Console.site.Sessions.Current()[0].Client.Do(t.Context(), submit)
			b.must(err)
			b.Pass(time.Second)
			b.readEnvelopes()
		}
		ask := func() (*hotline.Statement, []hotlinetest.Option) {
			h := b.XB.Header(x.request, b.Time(), hotlinetest.To("XA"), hotlinetest.Status(hotline.Exercise))
			st := b.XB.By(h, x.asks, "A1")
			b.readEnvelopes(st)
			send(b.XA.Acknowledgement(b.Time(), st))
			return st, []hotlinetest.Option{hotlinetest.In(*st.InCase()), hotlinetest.Re(st.ID), hotlinetest.Status(hotline.Exercise)}
		}
		form := "/write/hotline/" + x.answer.String()
		request, about := ask()
		for _, d := range x.dispositions {
			b.Browser.Get("/").Has(form)
			b.Browser.Get(casePathOf(request)).Has(form, "Our turn").Lacks("No one owes")
			h := b.XA.Header(x.answer, b.Time(), append(about, hotlinetest.To("XB"), hotlinetest.Disposes(d))...)
			send(b.XA.By(h, &hotline.Words{Text: "We answer."}, "O1"))
		}
		b.Browser.Get("/").Lacks(form)

		_, about = ask()
		h := b.XB.Header(hotline.KindRetract, b.Time(), append(about, hotlinetest.To("XA"), hotlinetest.Reason("mistaken"))...)
		b.readEnvelopes(b.XB.By(h, &hotline.Words{Text: "Called off."}, "O1"))
		b.Browser.Get("/").Lacks(form)
	}
}

// Promise: a report gives no turn to a party whose file has not left. Neither a report nor a case
// waits for a statement that needs no acknowledgement.
func TestNoTurnForAFileThatHasNotLeft(t *testing.T) {
	t.Parallel()
	xd := hotlinetest.NewParty("XD", "console")
	xd.OfficersOnly = true
	b := newParties(t, hotline.Suite3, xd).open("O1", false, "hotline")
	asks := &hotline.Question{Matter: 4, Text: "Do we ask?", Options: []string{"Ask", "Wait"},
		Closes: b.Time() + hour, Share: hotline.Share{Num: 1, Den: 1}}
	question := b.XB.By(b.XB.Header(hotline.KindQuestion, b.Time(), hotlinetest.To("XA", "XD")), asks, "A1")
	h := b.XA.Header(hotline.KindQuietPosition, b.Time(), hotlinetest.To("XB", "XD"),
		hotlinetest.In(*question.InCase()), hotlinetest.Re(question.ID))
	b.Group.Take(question, b.XA.Acknowledgement(b.Time(), question), b.XA.By(h, &hotline.Position{Choice: 1, Confidence: 3}, "A1"))
	b.Browser.Get("/print/hotline/" + question.InCase().Key()).Has("A file for XD has not left yet").Lacks("must act next")

	b.askToStop("XD")
	for _, request := range b.Group.Signed() {
		b.Browser.Get("/print/hotline/" + request.Case.Key()).Has("A file for XD has not left yet").Lacks("must act next")
	}
}

// Promise: a case has a button for each answer that we owe in it.
func TestCaseOffersBothAnswersWithoutNodes(t *testing.T) {
	t.Parallel()
	b := newBedWithoutNodes(t, "O1")
	call := b.XB.By(b.XB.Header(hotline.KindConsult, b.Time(), hotlinetest.To("XA")), &hotline.Consult{Subject: "Let us meet."}, "A1")
	h := b.XB.Header(hotline.KindAssistanceRequest, b.Time(), hotlinetest.To("XA"), hotlinetest.In(*call.InCase()))
	b.readEnvelopes(call, b.XB.By(h, &hotline.AssistanceRequest{Forms: []uint16{1}, Text: "Help us."}, "A1"))
	b.Browser.Get(casePathOf(call)).Has("/write/hotline/reply", "/write/hotline/assistance-response")
}

// Promise: the files of one statement are one task, which names the parties that still lack theirs.
func TestOneTaskForAllFilesWithoutNodes(t *testing.T) {
	t.Parallel()
	b := newBedWithoutNodes(t, "O1", hotlinetest.NewParty("XD", "console"))
	review := b.Browser.Post("/write/hotline/information", "do", "review", "to", "XB", "to", "XD", "status", "EXERCISE", "text", "Seen.")
	b.Browser.Post(review.Link("/sheet/")).Has("its file: XB, XD").Lacks("Give this file")
	b.Until("/", "its file").Lacks("Give this file")
}

// Promise: a draft has no file yet, so signing it leads to the draft and its releaser, even while
// older files wait.
func TestDraftLeadsToItsReleaserWithoutNodes(t *testing.T) {
	t.Parallel()
	b := newBedWithoutNodes(t, "O1")
	b.askToStop("XB")
	b.Pass(time.Second)
	review := b.Browser.Post("/write/hotline/inquiry", "do", "review", "to", "XB", "status", "ACTUAL", "request", "stop",
		"releaser", "XA-R1", "question", "Stop it.", "observation", "203.0.113.89:4000 -> 198.51.100.23:123")
	b.Browser.Post(review.Has("Sign as a draft").Link("/sheet/")).Has("XA-R1").Lacks("Give this file")
}

// Promise: the list of cases does not say that nothing is owed while a vote is open.
func TestOpenVoteIsNotSettledWithoutNodes(t *testing.T) {
	t.Parallel()
	b := newBedWithoutNodes(t, "O1")
	asks := &hotline.Question{Matter: 4, Text: "Do we ask?", Options: []string{"Ask", "Wait"},
		Closes: b.Time() + hour, Share: hotline.Share{Num: 1, Den: 1}}
	question := b.XB.By(b.XB.Header(hotline.KindQuestion, b.Time(), hotlinetest.To("XA")), asks, "A1")
	b.readEnvelopes(question)
	submit := &desk.Request{Submit: &desk.SubmitRequest{Statement: b.XA.Acknowledgement(b.Time(), question).Raw}}
	_, err := b.Console.site.Sessions.Current()[0].Client.Do(t.Context(), submit)
	b.must(err)
	b.readEnvelopes()
	b.Until("/cases?show=all", "Do we ask?").Lacks("Nothing owed")
}
