package write

import (
	"net/url"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/rota"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/console/internal/planner"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/prose"
)

// plannedRota is a change of the rota that waits for the authority's signature.
type plannedRota struct {
	usualAct
	*rotaForm
	Changes   []planner.Change
	Overtaken bool // another ladder came first, and this is the same change on top of it
	Zones     map[string]*time.Location
	begins    hotline.Time    // the first minute that changes
	ladders   []*newStatement // one for each ladder that changes
}

// ShownUntil returns the end of the rotas that are to be signed, or 0 if there are none.
func (p *plannedRota) ShownUntil() (until hotline.Time) {
	for _, c := range p.Changes {
		if c.Ladder.Ladder != nil {
			until = max(until, c.Until)
		}
	}
	return until
}

var rotaReviewTemplate = web.NewTemplate[*rotaReview]("rota-review")

// rotaReview shows what a change of the rota does, before it is signed.
type rotaReview struct {
	signingPage
	Plan       *plannedRota
	Changes    []rotaChange
	ShownUntil string           // the end of the rotas that are to be signed; "" if there are none
	Duties     []*desk.DutyView // open ones that reach into the change, and keep their officers
}

// rotaChange is what happens to one ladder.
type rotaChange struct {
	Seat           hotline.Seats
	Ladder         *hotline.Ladder // nil if it stays
	Listed, Folded []rotaDifference
	Cautions       []planner.Caution
}

// rotaDifference is a watch that changes.
type rotaDifference struct {
	*web.Watch
	Rota        string // "" if the party has only one
	Replaces    []string
	UndoesCover bool
}

func (p *plannedRota) layOut(differences []rota.Difference) (list []rotaDifference) {
	for _, d := range differences {
		x := rotaDifference{Watch: p.NewWatch(d.Watch, p.Zones[d.Zone]), Replaces: d.Replaces, UndoesCover: d.UndoesCover}
		if p.HasSeveral() {
			x.Rota = d.Rota
		}
		list = append(list, x)
	}
	return list
}

func submitRota(r *request, i *session.Session) (*web.Response, error) {
	// A browser ends lines with CR LF, and a page would show each CR as an unprintable character.
	r.PostForm.Set("table", strings.ReplaceAll(r.PostForm.Get("table"), "\r\n", "\n"))
	return r.planRota(i, r.PathValue("way"), r.PostForm, false), nil
}

// planRota applies a form's answers to the ladders in force, and leads to the review.
func (r *request) planRota(i *session.Session, way string, answers url.Values, overtaken bool) *web.Response {
	f, err := r.newRotaForm(i, way, answers)
	if err != nil {
		// That page shows the error, and the filled form as soon as the group answers again.
		return web.Redirect(r.keepRotaForm(i, way, answers))
	}
	p := &plannedRota{rotaForm: f, Overtaken: overtaken, Zones: map[string]*time.Location{}, begins: hotline.LastTime}
	if err := p.prepare(r, i); err != nil {
		f.Failure = fault.Explain(err)
		return r.renderRotaForm(f)
	}
	return r.storeConfirmationAndRedirect(i, p)
}

func (p *plannedRota) prepare(r *request, i *session.Session) (err error) {
	p.Changes, err = p.changes()
	if err != nil {
		return err
	}
	for _, c := range p.Changes {
		if c.Ladder.Ladder == nil {
			continue
		}
		for _, x := range c.Rotas {
			p.Zones[x.Zone], _ = rota.LoadZone(x.Zone)
		}
		if c.Differences != nil {
			p.begins = min(p.begins, c.Differences[0].From)
		}
		m := &compose.Message{Kind: hotline.KindLadder, Status: hotline.Actual, Precedence: hotline.Routine,
			Seats: c.Seat, Body: c.Ladder.Ladder}
		a, err := i.PrepareMessages(r.Context(), m)
		if err != nil {
			return err
		}
		p.ladders = append(p.ladders, newStatementOf(a))
	}
	return nil
}

func (p *plannedRota) show(r *request, s *confirmation, frame signingPage) *web.Response {
	page := &rotaReview{signingPage: frame, Plan: p}
	page.Button.Act, page.Button.Back = r.Translate("sign"), r.keepRotaForm(s.in, p.Way, p.Form)
	if until := p.ShownUntil(); until != 0 {
		page.ShownUntil = prose.Clock(until)
	}
	for _, c := range p.Changes {
		if c.Ladder.Ladder != nil || len(c.Cautions) > 0 {
			page.Changes = append(page.Changes,
				rotaChange{c.Seat, c.Ladder.Ladder, p.layOut(c.Listed()), p.layOut(c.Folded()), c.Cautions})
		}
	}
	for _, d := range s.in.KnownStatus().Duties {
		ours := d.Class == hotline.DutyAcknowledge || d.Class.Owned()
		if ours && (p.begins <= max(d.Deadline, p.Now) || d.Next != nil && p.begins <= d.Next.Due) {
			page.Duties = append(page.Duties, &d)
		}
	}
	return rotaReviewTemplate.Show(r.Text("rota.changes"), page)
}

func (p *plannedRota) parts() []part { return partsOf(p.ladders) }

func (p *plannedRota) outcome(*request, *confirmation) string { return p.Path() }

// refused plans the change again if a colleague's ladder came first. The ledger notices that,
// because each ladder has the number after the one that it was made from.
func (p *plannedRota) refused(r *request, c *confirmation, err error) (*web.Response, error) {
	if fault.Explain(err).Code == string(hotline.CodeOldNumber) {
		return r.planRota(c.in, p.Way, p.Form, true), nil
	}
	return p.usualAct.refused(r, c, err)
}
