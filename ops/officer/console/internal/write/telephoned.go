package write

import (
	"strconv"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/fault"
)

// handleTake records that the officer has telephoned a party.
func handleTake(r *request, i *session.Session) (*web.Response, error) {
	seen, err := strconv.ParseInt(r.URL.Query().Get("seen"), 10, 64)
	if err != nil || seen <= 0 {
		return nil, fault.Say(hotline.CodeNotFound, "", "no-view")
	}
	party := hotline.Party(r.PathValue("party"))
	if _, err := i.Connection().Take(r.Context(), party, hotline.Time(seen)); err != nil {
		return nil, err
	}
	i.NoteSigning()
	return web.Redirect("/"), nil
}
