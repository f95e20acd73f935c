package write

import (
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/console/internal/read"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
)

// handleHandover prepares the handover of the desk. The other officer signs the same text.
func handleHandover(r *request, i *session.Session) (*web.Response, error) {
	to := r.PostFormValue(schema.To)
	label, quoted := r.TLPFromForm(schema.TLP), r.TLPFromForm(schema.Quoted)
	a := form.Answers{schema.Releaser: {to}, schema.Text: {officer.Typed(r.PostFormValue(schema.Text))},
		schema.Quoted: {quoted.String()}}
	if l, ok := codebook.ParseLanguage(r.PostFormValue(schema.Language)); ok {
		// The language of the proposal gives every reader the direction of its lines.
		if tag := prose.LanguageOf(a.Text(schema.Text), string(l)); tag != "" {
			a[schema.Language] = []string{tag}
		}
	}
	if label != quoted { // Untouched, the label follows what the officer has added to the text.
		a[schema.TLP] = []string{label.String()}
	}
	s, err := r.prepareForm(i, hotline.KindHandover, "", a)
	if err != nil {
		return nil, err
	}
	s.says = r.Translate("sign-handover", "officer", i.Self.Name, "successor", to)
	return r.storeConfirmationAndRedirect(i, &handover{statementsOf(s), r.PostFormValue("proposal")}), nil
}

// handover is the act of the officer who leaves the desk.
type handover struct {
	*newStatements
	proposal string // id of the proposed text from which the officer began; "" if unknown
}

func (a *handover) show(r *request, c *confirmation, frame signingPage) *web.Response {
	page, err := a.layOut(r, c.in, frame)
	if err != nil {
		return a.showError(r, err)
	}
	page.Handover = &handoverNews{}
	if page.Handover.Replaces, err = c.in.Log().HandoversReplacedBy(r.Context(), a.list[0].unsigned.Whole()); err != nil {
		return a.showError(r, err)
	}
	if now := read.ProposeHandover(r.Request, c.in); now != nil && a.proposal != "" && a.proposal != now.ID {
		page.Handover.Caution = r.Translate("shift-outdated")
		page.Handover.compare(history.TextOf(a.list[0].message.Body), now, r.Language())
	}
	return confirmationTemplate.Show(r.Translate("sign"), page)
}

// newsForSuccessor returns nil unless a draft hands over the desk. A draft does not record when its
// text was proposed, and news may have come before its author signed. So only the text can tell.
func (r *request) newsForSuccessor(i *session.Session, d *history.Draft) *handoverNews {
	h := &d.Statement.Header
	if h.Kind != hotline.KindHandover || h.Case != nil {
		return nil
	}
	news := &handoverNews{Signed: h.Issued}
	if now := read.ProposeHandover(r.Request, i); now != nil && news.compare(history.TextOf(d.Body), now, r.Language()) {
		news.Caution = r.Translate("shift-differs")
	}
	return news
}

// compare sets the present proposal beside a text, and reports whether that lacks any of its lines.
func (n *handoverNews) compare(text string, now *read.HandoverProposal, language codebook.Language) (lacksLines bool) {
	has := map[string]bool{"": true}
	for line := range strings.Lines(text) {
		has[strings.TrimSpace(line)] = true
	}
	n.TLP, n.Language = now.TLP, language
	for line := range strings.Lines(now.Text) {
		isLacking := !has[strings.TrimSpace(line)]
		n.Lines = append(n.Lines, proposedLine{strings.TrimSuffix(line, "\n"), isLacking})
		lacksLines = lacksLines || isLacking
	}
	return lacksLines
}
