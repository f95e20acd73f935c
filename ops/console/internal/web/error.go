package web

import (
	"net/http"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
)

// errorPage is the data of error.html.
type errorPage struct {
	Failure *officer.Failure
	Typed   string // the officer's words in a form that can no longer be shown
}

// ErrorView explains an error, and shows unsentInput, if any, so that the officer can copy it.
func ErrorView(r *Request, err error, unsentInput string) *Response {
	f := officer.Explain(err)
	status := http.StatusConflict
	switch f.Effect {
	case officer.Invalid:
		status = http.StatusBadRequest
	case officer.Unreachable, officer.Unknown:
		status = http.StatusBadGateway
	}
	if f.Code == string(hotline.CodeNotFound) {
		status = http.StatusNotFound
	}
	return &Response{Name: "error", Title: r.Translate("refused"), Status: status,
		Data: &errorPage{f, unsentInput}}
}
