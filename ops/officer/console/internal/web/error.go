package web

import (
	"net/http"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/fault"
)

var errorTemplate = NewTemplate[*errorPage]("error")

// errorPage says why a request has failed.
type errorPage struct {
	Failure *fault.Failure
	Typed   string // the officer's words in a form that can no longer be shown
}

// ErrorView explains an error, and shows unsentInput, if any, so that the officer can copy it.
func ErrorView(r *Request, err error, unsentInput string) *Response {
	f := fault.Explain(err)
	status := http.StatusConflict
	switch f.Effect {
	case fault.Invalid:
		status = http.StatusBadRequest
	case fault.Unreachable, fault.Unknown:
		status = http.StatusBadGateway
	}
	if f.Code == string(hotline.CodeNotFound) {
		status = http.StatusNotFound
	}
	v := errorTemplate.Show(r.Translate("refused"), &errorPage{f, unsentInput})
	v.Status = status
	return v
}
