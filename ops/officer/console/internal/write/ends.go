package write

import (
	"maps"
	"net/url"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/guide"
)

// The names of the buttons of the template "ends".
const (
	endsButton  = "ends"  // its value holds the answers that say which end is the attacker's
	beginButton = "begin" // its value is the kind of statement to go on with
	// fromUsAnswer holds the first source and target of the rows for which the officer has said
	// that a warning is right, although they show an attack on us.
	fromUsAnswer = "from-us"
)

// endFields lists the answers that name an end of the traffic.
var endFields = []string{schema.Attacker, schema.Victim, schema.Bystander}

// endsPart is the data of the template "ends". It says who attacks whom, or asks.
type endsPart struct {
	Sentence string
	Question string       // which end is the attacker's; "" if there is nothing to ask or to offer
	Answers  []web.Option // Note holds the id of each
	Asks     bool         // the question needs an answer
	Named    string       // the addresses about which the officer has decided

	// WrongAct says that the addresses call for another act than the form's, and Instead begins it.
	WrongAct string
	Instead  web.Option
	FromUs   web.Option // confirms a warning all the same; Chosen once the officer has

	Refused bool // the officer has tried to go on without an answer
}

// newEndsPart returns nil if there is nothing to say. a may be nil.
func (r *request) newEndsPart(i *session.Session, a *guide.Attack) *endsPart {
	if a == nil || len(a.Rows)+len(a.Named) == 0 {
		return nil
	}
	p := &endsPart{Sentence: a.Sentence(r.Book), Asks: a.Asks(), Named: firstOf(a.Named, 3, ", ")}
	if d := a.Doubt; d != nil && (p.Asks || len(a.Named) == 0 || d.Callers != nil) {
		p.Question = d.Question(r.Book)
		for _, x := range d.Answers(r.Book, i.Convention().Suite) {
			p.Answers = append(p.Answers, web.Option{Value: url.Values(x.Sets).Encode(), Text: x.Text, Note: x.ID})
		}
	}
	return p
}

// firstOf joins the first values of a list, and marks that there are more.
func firstOf(list []string, most int, separator string) string {
	if len(list) > most {
		return strings.Join(list[:most], separator) + " …"
	}
	return strings.Join(list, separator)
}

// newEndsOfWarning is newEndsPart with the question that stops a warning about an attack on us.
func (r *request) newEndsOfWarning(i *session.Session, a *guide.Attack, typed form.Answers) *endsPart {
	p := r.newEndsPart(i, a)
	if p == nil || p.Asks || !a.OnUs {
		return p
	}
	rows := strings.Join(slices.Concat(a.Sources.Addresses[:min(len(a.Sources.Addresses), 1)],
		a.Targets.Addresses[:min(len(a.Targets.Addresses), 1)]), " ")
	p.WrongAct = r.TranslateFormText("check-we-are-attacked")
	p.Instead = web.Option{Value: hotline.KindInquiry.String(), Text: r.TranslateFormText("attack-on-us")}
	p.FromUs = web.Option{Value: rows, Text: r.TranslateFormText("attack-by-us"), Chosen: typed.Text(fromUsAnswer) == rows}
	return p
}

// Blocks reports whether a question must be answered before anything is signed. p may be nil.
func (p *endsPart) Blocks() bool {
	return p != nil && (p.Asks || p.FromUs.Value != "" && !p.FromUs.Chosen)
}

// withChosenEnds returns a posted form with the answers of the pressed button. A type of incident
// that the officer has chosen stays.
func withChosenEnds(sent url.Values) url.Values {
	if !sent.Has(endsButton) {
		return sent
	}
	chosen, _ := url.ParseQuery(sent.Get(endsButton)) // a damaged value is no answer
	sent = maps.Clone(sent)
	if len(chosen) == 0 { // the officer takes their answers back
		maps.DeleteFunc(sent, func(name string, _ []string) bool {
			return name == schema.Incident || slices.Contains(endFields, name)
		})
	}
	for _, name := range endFields {
		if chosen.Has(name) {
			sent[name] = slices.Concat(sent[name], chosen[name])
		}
	}
	if chosen.Has(schema.Incident) && sent.Get(schema.Incident) == "" {
		sent[schema.Incident] = chosen[schema.Incident]
	}
	delete(sent, schema.Network) // It may hold the proposed sources of a hit, which are now victims.
	return sent
}
