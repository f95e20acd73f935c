package web

import (
	"net/http"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/fault"
)

var errorTemplate = NewTemplate[*errorPage]("error")

// errorPage says why a request has failed.
type errorPage struct {
	Failure *fault.Failure
	Typed   []string // the officer's words in a form that can no longer be shown
}

// ErrorView explains an error, and shows what the officer has posted, so that they can copy it.
// unsentInput is what they have written in an earlier request, or "".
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
	typed := r.PostedWords()
	isPosted := slices.ContainsFunc(typed, func(text string) bool { return strings.Contains(text, unsentInput) })
	if unsentInput != "" && !isPosted {
		typed = append(typed, unsentInput)
	}
	v := errorTemplate.Show(r.Translate("refused"), &errorPage{f, typed})
	v.Status = status
	return v
}
