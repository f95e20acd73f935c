package conform

import (
	"crypto/sha256"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/testnet/light"
)

// words is the text of every statement of the tester.
const words = "This is a conformance test. Nothing has happened."

// header returns the header of a ROUTINE EXERCISE to the peer, which should wake nobody.
func (s *session) header(kind hotline.Kind, options ...hotlinetest.Option) hotline.Header {
	usual := []hotlinetest.Option{hotlinetest.Status(hotline.Exercise), hotlinetest.Precedence(hotline.Routine)}
	if kind.Rules().Delivered {
		usual = append(usual, hotlinetest.To(s.peer))
	}
	return s.us.Header(kind, append(usual, options...)...)
}

func (s *session) statement(kind hotline.Kind, body hotline.Body, options ...hotlinetest.Option) *hotline.Statement {
	return s.us.Make(s.header(kind, options...), body)
}

// text returns a new text, signed by the officer at a post if one is given.
func (s *session) text(post ...string) *hotline.Statement {
	return s.us.Make(s.header(hotline.KindText), &hotline.Note{Language: "en", Text: words}, post...)
}

// about refers to a statement, in its case and with its status and precedence.
func about(st *hotline.Statement) hotlinetest.Option {
	return func(h *hotline.Header) {
		h.Re, h.Case = &st.ID, st.InCase()
		h.Status, h.Precedence = st.Header.Status, st.Header.Precedence
	}
}

// assessment returns the assessment of a new case, which an alert can follow.
func (s *session) assessment(status hotline.Status) *hotline.Statement {
	detection := s.statement(hotline.KindDetection, &hotline.Detection{Text: words}, hotlinetest.Status(status),
		hotlinetest.Detected(light.Now()))
	return s.statement(hotline.KindAssessment, &hotline.Assessment{Facts: hotlinetest.Facts()}, about(detection),
		hotlinetest.Assessed(light.Now()), hotlinetest.Judged(hotline.Notifiable, s.peer),
		hotlinetest.Answers(true, true, false, false))
}

func (s *session) newAlert(status hotline.Status, precedence hotline.Precedence, posts ...string) *hotline.Statement {
	h := s.header(hotline.KindAlert, about(s.assessment(status)), hotlinetest.Precedence(precedence))
	return s.us.Make(h, &hotline.Alert{Facts: hotlinetest.Facts(), Language: "en", Text: words}, posts...)
}

func (s *session) acknowledgement(of *hotline.Statement) *hotline.Statement {
	return s.statement(hotline.KindAcknowledgement, &hotline.Note{}, about(of),
		func(h *hotline.Header) { h.Seats = of.Header.Seats })
}

func (s *session) newLineTest() *hotline.Statement {
	h := s.header(hotline.KindLineTest, hotlinetest.Status(hotline.Test))
	return s.us.Make(h, &hotline.LineTest{Serial: h.Cause, Node: s.us.Node()})
}

// unaskedKinds returns a statement of each kind that needs no statement of the peer and no third
// member, in an order in which they can be sent. The ratification is left to the check that sends
// an ACTUAL FLASH.
func (s *session) unaskedKinds() []*hotline.Statement {
	const networks = "192.0.2.0/24\n"
	now, facts, plain := light.Now(), hotlinetest.Facts(), &hotline.Words{Text: words}
	alert := anAlert(s)
	toAll := &hotline.Question{Matter: 4, Text: words, Options: []string{"yes", "no"}, Closes: now + hour,
		Share: hotline.Share{Num: 1, Den: 2}, Salt: &alert.ID}
	digest := func(h *hotline.Header) { h.Digest = new(hotline.ID(sha256.Sum256(hotline.MustMarshal(toAll)))) }
	question, position := s.statement(hotline.KindQuestion, toAll, digest), &hotline.Position{Choice: 1, Confidence: 1}
	return []*hotline.Statement{
		s.text(), s.newLineTest(), alert, question,
		s.statement(hotline.KindSupplement, &hotline.Supplement{Facts: facts}, about(alert)),
		s.statement(hotline.KindExplanation, plain, about(alert), hotlinetest.Reason("other"),
			func(h *hotline.Header) { h.Duty = hotline.DutySupplement }),
		s.statement(hotline.KindProgress, &hotline.Progress{State: 1, Text: words}, about(alert)),
		s.statement(hotline.KindEvidence, &hotline.Evidence{Obtained: 1, Text: words}, about(alert)),
		s.statement(hotline.KindSuspension, plain, hotlinetest.In(*alert.InCase()), hotlinetest.Disposes(hotline.Suspended)),
		s.statement(hotline.KindFinal, &hotline.Final{Facts: facts, Text: words}, about(alert)),
		s.statement(hotline.KindRetract, plain, about(alert), hotlinetest.Reason("other")),
		anAutomaticAlert(s),
		s.statement(hotline.KindPosition, position, about(question)),
		s.statement(hotline.KindQuietPosition, position, about(question)),
		s.statement(hotline.KindTally, &hotline.Tally{Rows: []hotline.TallyRow{{Party: s.us.Code, Choice: 1}}},
			hotlinetest.In(*question.InCase()), digest),
		s.statement(hotline.KindInformation, &hotline.Information{Text: words}),
		s.statement(hotline.KindAdvanceNotice, &hotline.AdvanceNotice{Activity: 3, From: now, Until: now + hour}),
		anInquiry(s),
		s.statement(hotline.KindThirdPartyReport, &hotline.ThirdPartyReport{Facts: facts, Concerned: []hotline.Party{"XX"}}),
		s.statement(hotline.KindAssistanceRequest, &hotline.AssistanceRequest{Forms: []uint16{1}, Text: words}),
		s.statement(hotline.KindConsult, &hotline.Consult{Subject: words}),
		aService(s),
		aWatchTest(s),
		s.statement(hotline.KindContacts, &hotline.Contacts{Points: []hotline.ContactPoint{{Office: "tester", Number: "0"}}}),
		s.statement(hotline.KindNetworks,
			&hotline.Networks{List: sha256.Sum256([]byte(networks)), Part: 1, Parts: 1, Networks: networks}),
		s.statement(hotline.KindPicture, hotline.PictureOf(hotline.LastWeek(now), nil)),
	}
}
