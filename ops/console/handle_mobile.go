package console

import (
	"cmp"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
)

// handleMobile pairs, removes, stops or resumes telephones. Whatever gives access asks for the
// passphrase, even at an unlocked desk, and does not unlock the desk. Taking access away never
// asks.
func handleMobile(r *request, i *conventionSession) (*response, error) {
	site, do := r.console.mobile[i.Name], r.PostFormValue("do")
	if site == nil {
		return nil, officer.Say(hotline.CodeNotFound, "", "no-view")
	}
	var err error
	if do == "pair" || do == "resume" {
		err = i.CheckPassphrase([]byte(r.PostFormValue("passphrase")))
	}
	switch {
	case err != nil:
	case do == "pair":
		err = site.BeginPairing(cmp.Or(strings.TrimSpace(r.PostFormValue("name")), r.Text("mobile.unnamed")))
	case do == "resume":
		err = site.Resume()
	case do == "cancel":
		site.CancelPairing()
	case do == "remove":
		err = site.Remove(r.PostFormValue("telephone"))
	case do == "stop":
		err = site.Stop()
	default:
		return nil, officer.Say(hotline.CodeNotFound, "", "no-view")
	}
	if err != nil {
		return renderMobile(r, officer.Explain(err)), nil
	}
	return redirect("/mobile"), nil
}
