package read

import (
	"cmp"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/console/internal/mobile"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/fault"
)

var mobileTemplate = web.NewTemplate[*mobilePage]("mobile")

// mobilePage lists the officer's telephones under each convention.
type mobilePage struct {
	Failure *fault.Failure // of the officer's last request, or nil
	Sites   []*mobileSite
}

// mobileSite is the site that the telephones of one convention use.
type mobileSite struct {
	web.MobileStatus
	Language codebook.Language // in which a new telephone opens the site
	Cards    []telephoneCard
	NewName  string // as typed into a form that was refused
}

// telephoneCard is a telephone that is paired, or was.
type telephoneCard struct {
	mobile.Telephone
	Site *mobileSite
}

// Passphrase returns the field for the officer's passphrase in one of the page's forms.
func (s *mobileSite) Passphrase(id string) *web.Passphrase {
	return &web.Passphrase{ID: id, Officer: s.Officer, Token: s.Token}
}

// mobileView lists the paired telephones, and what each has done.
func mobileView(r *web.Request) (*web.Response, error) { return renderMobile(r, nil), nil }

// renderMobile takes why the officer's last request failed, or nil.
func renderMobile(r *web.Request, failure *fault.Failure) *web.Response {
	p := &mobilePage{Failure: failure}
	for _, status := range r.MobileStatuses() {
		site := &mobileSite{MobileStatus: status, Language: r.Language(), NewName: r.PostFormValue("name")}
		for _, t := range status.Telephones {
			site.Cards = append(site.Cards, telephoneCard{t, site})
		}
		p.Sites = append(p.Sites, site)
	}
	v := mobileTemplate.Show(r.Text("mobile.heading"), p)
	v.Refused = failure != nil
	return v
}

// handleMobile changes what the officer's telephones may do. Whatever gives access asks for the
// passphrase, even at an unlocked desk, and does not unlock the desk. Taking access away asks only
// at a locked desk, and stopping the telephones never does.
func handleMobile(r *web.Request, i *session.Session) (*web.Response, error) {
	site, do := r.Site.Mobile[i.Name], r.PostFormValue("do")
	if site == nil {
		return nil, fault.Say(hotline.CodeNotFound, "", "no-view")
	}
	var err error
	if do == "pair" || do == "resume" || do == "allow-release" {
		err = i.CheckPassphrase([]byte(r.PostFormValue("passphrase")))
	}
	switch {
	case err != nil:
	case do == "pair":
		name := cmp.Or(strings.TrimSpace(r.PostFormValue("name")), r.Text("mobile.unnamed"))
		err = site.BeginPairing(name, r.PostForm["keep"])
	case do == "resume":
		err = site.Resume(r.PostForm["keep"])
	case do == "allow-release":
		err = site.AllowRelease(r.PostFormValue("telephone"))
	case do == "forbid-release":
		err = site.ForbidRelease(r.PostFormValue("telephone"))
	case do == "cancel":
		site.CancelPairing()
	case do == "remove":
		err = site.Remove(r.PostFormValue("telephone"))
	case do == "stop":
		err = site.Stop()
	default:
		return nil, fault.Say(hotline.CodeNotFound, "", "no-view")
	}
	if err != nil {
		return renderMobile(r, fault.Explain(err)), nil
	}
	return web.Redirect("/mobile"), nil
}
