package console

import "example.org/hotline/ops/officer"

// mobileView lists the paired telephones, and what each has done.
func mobileView(r *request) (*response, error) { return renderMobile(r, nil), nil }

// renderMobile takes why the officer's last request failed, or nil. The base layout has the rest.
func renderMobile(r *request, failure *officer.Failure) *response {
	return &response{Name: "mobile", Title: r.Text("mobile.heading"), Refused: failure != nil, Data: failure}
}
