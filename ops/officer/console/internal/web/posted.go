package web

import (
	"errors"
	"maps"
	"net/http"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/officer/console/internal/auth"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/prose"
)

// No refusal loses what was typed. A view may show its form again, with the fault at its field. If
// it returns an error instead, [ErrorView] gives the typed words back. console.js then leaves the
// form on the screen, and shows the refusal in it. A new form needs no code for either.

// FormTooLargeError refuses a form of more than [auth.MaxForm] bytes.
func FormTooLargeError() error {
	return fault.Say(hotline.CodeTooLarge, "", "form-size", "most", prose.Bytes(auth.MaxForm))
}

// ReadForm reads a posted form. It fails on one that is too large, which would otherwise read as
// empty and replace what the officer has written.
func (r *Request) ReadForm() error {
	err := r.ParseForm()
	if _, large := errors.AsType[*http.MaxBytesError](err); large {
		return FormTooLargeError()
	} else if err != nil {
		return err
	}
	r.restoreHeldFields()
	return r.CheckFormSize()
}

// CheckFormSize refuses a form that has been read, if it is too large.
func (r *Request) CheckFormSize() error {
	size := 0
	for name, values := range r.PostForm {
		for _, value := range values {
			size += len(name) + len(value) + 1
		}
	}
	if size > auth.MaxForm {
		return FormTooLargeError()
	}
	return nil
}

// untypedFields lists the fields that a page fills in or that an officer picks, and the passphrase.
// Any other field counts as typed.
var untypedFields = []string{"passphrase", "about", "back", "begins", "call", "direction", "do", "form", "instrument",
	"key", "owner", "preserve", "preview", "proposal", "scenario", "sign", "week", schema.Always, schema.Attached, schema.Case,
	schema.Language, schema.Named, schema.Onward, schema.Precedence, schema.Quoted, schema.Re, schema.Releaser,
	schema.Status, schema.TLP, schema.To, schema.Traffic}

func isTyped(field string) bool {
	isChoice := schema.ByFlag(field).Codes != nil || strings.HasPrefix(field, schema.Answer+"-")
	return !isChoice && !strings.HasPrefix(field, "proposed-") && !slices.Contains(untypedFields, field)
}

// PostedWords returns all that the officer has typed into the posted form.
func (r *Request) PostedWords() (texts []string) {
	for _, name := range slices.Sorted(maps.Keys(r.PostForm)) {
		for _, value := range r.PostForm[name] {
			if isTyped(name) && strings.TrimSpace(value) != "" {
				texts = append(texts, strings.ReplaceAll(value, "\r\n", "\n"))
			}
		}
	}
	return texts
}
