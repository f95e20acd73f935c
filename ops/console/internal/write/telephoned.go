package write

import (
	"strconv"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/console/internal/web"
	"example.org/hotline/ops/officer"
)

var telephonedTemplate = web.NewTemplate[*heldCall]("telephoned")

// heldCall is a telephone call that a locked desk records only with the passphrase.
type heldCall struct {
	Action     string
	Party      string
	Passphrase *web.Passphrase
	Failure    *officer.Failure
}

// handleTake records that the officer has telephoned a party. That signs nothing, but it pauses an
// alarm in the officer's name. So a locked desk asks for the passphrase first.
func handleTake(r *request, i *session.Session) (*web.Response, error) {
	seen, err := strconv.ParseInt(r.URL.Query().Get("seen"), 10, 64)
	if err != nil || seen <= 0 {
		return nil, officer.Say(hotline.CodeNotFound, "", "no-view")
	}
	party := hotline.Party(r.PathValue("party"))
	if r.Site.Lock.IsLockedForConvention(i.Name) {
		pass := r.PostFormValue("passphrase")
		if pass == "" {
			return r.showHeldCall(i, party, nil), nil
		}
		if err := i.CheckPassphrase([]byte(pass)); err != nil {
			return r.showHeldCall(i, party, officer.Explain(err)), nil
		}
		r.Site.Lock.UnlockForConvention(i.Name)
	}
	if _, err := i.Connection().Take(r.Context(), party, hotline.Time(seen)); err != nil {
		return nil, err
	}
	i.NoteSigning()
	return web.Redirect("/"), nil
}

func (r *request) showHeldCall(i *session.Session, party hotline.Party, failure *officer.Failure) *web.Response {
	call := &heldCall{Action: r.URL.RequestURI(), Party: r.Formatter().PartyName(party),
		Passphrase: r.NewPassphrase(i), Failure: failure}
	v := telephonedTemplate.Show(r.Text("attention.take", "party", call.Party), call)
	v.Refused = failure != nil
	return v
}
