package write

import (
	"net/url"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/rota"
	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/console/internal/web"
	"example.org/hotline/ops/officer"
)

// rotaReview is the data of rota-review.html.
type rotaReview struct {
	signButton
	Plan   *plannedRota
	Duties []desk.DutyView // open ones that reach into the change, and keep their officers
	Back   string          // the form with its answers
}

func submitRota(r *request, i *session.Session) (*web.Response, error) {
	if err := r.ReadForm(); err != nil {
		return nil, err
	}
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
		f.Failure = officer.Explain(err)
		return r.renderRotaForm(f)
	}
	return r.storeConfirmationAndRedirect(&confirmation{in: i, rota: p})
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
		m := &officer.Message{Kind: hotline.KindLadder, Status: hotline.Actual, Precedence: hotline.Routine,
			Seats: c.Seat, Body: c.Ladder.Ladder}
		u, err := i.Composer().Prepare(r.Context(), m)
		if err != nil {
			return err
		}
		p.ladders = append(p.ladders, &confirmation{in: i, made: r.Site.Now(), message: m, fresh: u})
	}
	return nil
}

func (r *request) newRotaReview(s *confirmation, button signButton) *rotaReview {
	page := &rotaReview{signButton: button, Plan: s.rota, Back: r.keepRotaForm(s.in, s.rota.Way, s.rota.Form)}
	for _, d := range s.in.KnownStatus().Duties {
		ours := d.Class == hotline.DutyAcknowledge || d.Class.Owned()
		if ours && (s.rota.begins <= max(d.Deadline, s.rota.Now) || d.Next != nil && s.rota.begins <= d.Next.Due) {
			page.Duties = append(page.Duties, d)
		}
	}
	return page
}
