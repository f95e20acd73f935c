package officer

import (
	"cmp"
	"context"
	"maps"
	"net/netip"
	"slices"
	"strconv"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/internal/plan"
	"example.org/hotline/ops/officer/view"
	"example.org/hotline/ops/sensor"
)

// FillDefaultAnswers fills in defaults for the missing answers of three forms: an inquiry about a
// sensor hit, an inquiry that forwards another, and a confirmation. In a follow-up it adds the
// given indicators and networks to the earlier ones. For other forms it returns answers unchanged.
func (s *Composer) FillDefaultAnswers(ctx context.Context, f *Form, subjectID string,
	answers Answers) (Answers, error) {
	if err := s.checkSuiteAllowsRequests(f, answers); err != nil {
		return nil, err
	}
	switch {
	case answers.Text("traffic") != "" && subjectID+answers.Text("re") != "":
		return s.addOutcomeConfirmationDefaults(ctx, cmp.Or(subjectID, answers.Text("re")), answers)
	case f.Kind == hotline.KindInquiry && answers.Text("onward") != "":
		return s.answersWithDefaults(ctx, f, subjectID, answers)
	case isFollowUp(f.Kind):
		return s.addToEarlierLists(ctx, f, subjectID, answers)
	case f.Kind != hotline.KindInquiry || subjectID == "":
		return answers, nil
	}
	h, err := s.reader.Hit(ctx, subjectID)
	if err != nil {
		return nil, err
	}
	if d := s.reader.FindDraftInquiries(ctx, []hotline.Hit{*h})[h.Key]; d != nil {
		return nil, Say(hotline.CodeDuplicate, "hotline withdraw "+d.Statement.ID.Short()+" takes the question back",
			"asked-already", "id", d.Statement.ID.Short())
	}
	if from := h.SeenFrom(); len(from) > 1 && answers.Text("to") == "" {
		return nil, SayWrong("to", "claimed", "parties", view.JoinParties(from))
	}
	return s.answersWithDefaults(ctx, f, subjectID, answers)
}

// answersWithDefaults returns the given answers, with the default for each unanswered question.
func (s *Composer) answersWithDefaults(ctx context.Context, f *Form, subjectID string,
	answers Answers) (Answers, error) {
	g, err := s.Guide(ctx, f, subjectID, answers)
	if err != nil {
		return nil, err
	}
	all := Answers{}
	for _, q := range g.Questions {
		all[q.Name] = q.Usual
	}
	maps.Copy(all, answers)
	return all, nil
}

// addInquiryDefaults adds the default answers for an inquiry about a sensor hit: the addressee,
// indicators, source networks and question. Fill adds the observations.
func (a Answers) addInquiryDefaults(h *hotline.Hit, language string) {
	if from := h.SeenFrom(); len(from) == 1 {
		a["to"] = []string{string(from[0])}
	}
	a["indicator"], a["network"] = append(plan.RuleTexts(h), sensorEventsInHit(h).String()), hostPrefixes(h.From)
	b := codebookFor(language)
	traffic := h.Protocol
	if h.Port != 0 {
		traffic += " " + b.Say("hit-port", "port", strconv.Itoa(int(h.Port)))
	}
	question := b.Text("write.seen-question", "first", view.Clock(hotline.Time(h.First)), "last",
		view.Clock(hotline.Time(h.Last)),
		"count", strconv.FormatUint(h.Count, 10), "sources", strconv.FormatUint(uint64(h.FromTotal), 10),
		"traffic", traffic)
	a["question"], a["language"] = []string{codebook.WithoutIsolates(question)}, []string{string(b.Language())}
}

// isNotFound reports whether err has the code not-found.
func isNotFound(err error) bool {
	return err != nil && Explain(err).Code == string(hotline.CodeNotFound)
}

// hostPrefixes converts IP addresses to single-address prefixes (/32 or /128).
func hostPrefixes(list []string) (networks []string) {
	for _, text := range list {
		if addr, err := netip.ParseAddr(text); err == nil {
			networks = append(networks, netip.PrefixFrom(addr, addr.BitLen()).String())
		}
	}
	return networks
}

// adoptInquiry bases a detection on another party's inquiry, whose status and TLP label it takes.
func (s *Composer) adoptInquiry(ctx context.Context, m *Message, inquiryID string) error {
	v, st, body, err := s.reader.Read(ctx, inquiryID)
	if st == nil {
		return err
	}
	q, ok := body.(*hotline.Inquiry)
	if !ok || st.Header.From == s.Party() {
		return notAdoptableError(st)
	}
	territory, err := sensor.NewPrefixes(s.Settings.Prefixes)
	if err != nil {
		return err
	}
	m.Hit = sensor.FromInquiry(st.Header.From, st.ID, v.Item.Time, q, territory)
	m.asked, m.askedStatus = q, st.Header.Status
	m.Status, m.TLP = st.Header.Status, hotline.StrictestTLP(st.Header.TLP, hotline.TLPAmber)
	return nil
}

func notAdoptableError(st *hotline.Statement) error {
	return Say(hotline.CodeReference, "hotline triage lists the hits", "not-adoptable", "kind",
		st.Header.Kind, "id", st.ID.Short())
}

// draftAsksAboutHit reports whether a draft is an ACTUAL inquiry that names every listed source
// address of a hit, and goes only to parties that the hit came from.
func draftAsksAboutHit(d *view.Draft, h *hotline.Hit) bool {
	q, ok := d.Body.(*hotline.Inquiry)
	from := h.SeenFrom()
	return ok && d.Statement.Header.Status == hotline.Actual && len(from) > 0 &&
		containsAll(from, d.Statement.Header.To) && containsAll(q.Networks, hostPrefixes(h.From))
}

// FindDraftInquiries returns the draft inquiries about the given hits, by hit key. Such a hit
// stays in triage until its inquiry is released.
func (s *Reader) FindDraftInquiries(ctx context.Context, hits []hotline.Hit) (byHitKey map[string]*view.Draft) {
	byHitKey = map[string]*view.Draft{}
	if !slices.ContainsFunc(hits, func(h hotline.Hit) bool { return len(h.SeenFrom()) > 0 }) {
		return byHitKey
	}
	drafts, err := s.Drafts(ctx)
	s.warn(err)
	for i := range hits {
		for j := range drafts {
			if draftAsksAboutHit(&drafts[j], &hits[i]) {
				byHitKey[hits[i].Key] = &drafts[j]
			}
		}
	}
	return byHitKey
}

// dismissHitsAskedAbout removes from triage the hits that a released inquiry asks about.
func (s *Signer) dismissHitsAskedAbout(ctx context.Context, releasedInquiry *view.Draft) {
	hits, _, err := s.reader.Hits(ctx)
	s.warn(err)
	for i := range hits {
		if draftAsksAboutHit(releasedInquiry, &hits[i]) {
			s.conn.dismissHit(ctx, hits[i].Key)
		}
	}
}

// followCase makes an inquiry in a case as urgent as what the case is about.
func (m *Message) followCase() {
	if x := m.known.Case.File.Subject(); x != nil && m.Kind == hotline.KindInquiry {
		m.Precedence = min(m.Precedence, x.Precedence)
	}
}
