package write

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/query"
)

// fillVictimsWord adds to a form's answers that the traffic continues or has ended, and returns the
// kind of statement to send.
func fillVictimsWord(i *session.Session, a form.Answers, says hotline.Confirmation) hotline.Kind {
	if i.KindOfVictimsWord() == hotline.KindInformation {
		a[schema.Traffic] = []string{says.String()}
		return hotline.KindInformation
	}
	withEnglishText(a, casefile.Phrase(says))
	return hotline.KindText
}

// withEnglishText adds a line to the text in some answers, and returns them.
func withEnglishText(a form.Answers, line string) form.Answers {
	a[schema.Text] = []string{strings.TrimSpace(a.Text(schema.Text) + "\n" + line)}
	a[schema.Language] = []string{string(codebook.English)}
	return a
}

// prepareRequest prepares a request to stop, for the releaser whom the officer has chosen, or else
// for the one whom a form would propose. The posted field "preserve" also asks for logs to be kept.
func (r *request) prepareRequest(i *session.Session, where form.Answers) ([]*newStatement, error) {
	a := form.Answers{schema.To: where[schema.To], schema.Case: where[schema.Case], schema.Language: {string(r.Language())},
		schema.Question: {codebook.WithoutIsolates(r.TranslateFormText("stop-question"))}}
	if i.Convention().Suite >= hotline.Suite3 {
		a[schema.Request] = []string{hotline.RequestStop.String()}
		if r.PostFormValue("preserve") == "yes" {
			a[schema.Request] = append(a[schema.Request], hotline.RequestPreserve.String())
		}
	}
	i.Reader().Expect(r.Context(), query.NeedsOfForm(form.Of(hotline.KindInquiry), "", a))
	st, _, err := i.Reader().FindCase(r.Context(), a.Text(schema.Case))
	if err != nil {
		return nil, err
	}
	releaser := r.PostFormValue(schema.Releaser)
	if st.Header.Status == hotline.Actual {
		releaser = cmp.Or(releaser, i.ProposedReleaser(st), cmp.Or(i.Releasers()...))
	}
	if releaser != "" {
		a[schema.Releaser] = []string{releaser}
	}
	return r.prepareWord(i, hotline.KindInquiry, a, 0)
}

// addRequestUnlessDrafted adds the request to stop that goes with a message. It adds none if one
// waits for its release already, or this officer cannot have one sent.
func (r *request) addRequestUnlessDrafted(i *session.Session, list []*newStatement, where form.Answers) ([]*newStatement, error) {
	with := list[0].message
	if !i.MaySignKind(hotline.KindInquiry) || with.Status == hotline.Actual && len(i.Releasers()) == 0 {
		return list, nil
	}
	drafts, _, _ := i.Reader().StoredDrafts(r.Context()) // if they cannot be read, a second request does no harm
	for _, d := range drafts {
		h := &d.Whole().Header
		if h.Kind == hotline.KindInquiry && h.Case != nil && *h.Case == *with.Case && slices.Equal(h.To, with.To) && !d.Expired(i.Time()) {
			return list, nil
		}
	}
	stop, err := r.prepareRequest(i, where)
	return append(list, stop...), err
}

// prepareWord prepares a list of one statement about an attack. It is as urgent as that attack,
// unless it says that the traffic has ended. Its label is no wider than label, which may be zero.
func (r *request) prepareWord(i *session.Session, kind hotline.Kind, a form.Answers, label hotline.TLP) ([]*newStatement, error) {
	a = maps.Clone(a)
	hasEnded := a.Text(schema.Traffic) == hotline.TrafficEnded.String() ||
		casefile.PhraseIn(hotline.KindText, &hotline.Note{Text: a.Text(schema.Text)}) == hotline.TrafficEnded
	if !hasEnded {
		a[schema.OfAttack] = []string{"yes"}
	}
	if label != 0 {
		a[schema.Quoted] = []string{label.String()}
	}
	s, err := r.prepareForm(i, kind, "", a)
	return []*newStatement{s}, err
}
