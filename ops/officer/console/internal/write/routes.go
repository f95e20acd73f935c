// Package write has the screens on which an officer makes a statement: the forms, the reviews that
// show exactly what will be signed, and the signing itself. [Signing.Routes] lists their paths.
//
// An officer begins in one of these. NAME.go shows a form, and NAME_submit.go takes its answers:
//
//	door*.go    "Report an attack", which leads to the right form (begin.go), or to "Add" (add.go)
//	warn*.go    the warning to a state, which makes several statements
//	form*.go    the form of every other kind, which more.go lists; form_common.go saves and
//	            previews the answers of all forms
//	flood*.go   the log of a flood, from a file or a paste, with its own review; together.go acts
//	            for its ticked states
//	tasks.go    the buttons of an alarm: acknowledge, release, withdraw, "I have telephoned"
//	rota*.go    a change of who is on call, with its own review
//	exercise*.go  announcing, following and ending an exercise
//	text.go     a message, and the test of a line
//	traffic.go  the buttons of an attack, such as "It goes on" and "We stopped it"
//	trail.go    the button "Pass it on"; words.go makes the statements of both
//
// A form is a list of [guide.Question], which field.go turns into controls. Some answers have a
// file of their own: a pasted log (pasted.go), who attacks whom (ends.go), the outcomes of a reply
// (reply.go) and picked files (upload.go). The form of a warning to one state is its own review: it
// signs only the plan that it has shown. The door signs nothing: it stores the first answers of the
// right form, and goes there. Each form asks the door's questions too, because its rows can change.
//
// There is one way to sign, and sign.go has all of it. Only a text, such a warning, or the
// acknowledgement of a bare "It has ended" is signed without a page of its own. Each act is a type
// that shows itself and signs itself:
//
//	statements.go    new statements; form.go adds the final report that the desk proposes
//	release.go       a colleague's draft; it shares its review, sheet.go, with new statements
//	resend.go        a statement that the nodes have lost
//	handover.go      the handover of the desk, and what both officers are told of later news
//	acknowledge*.go  one acknowledgement, and many together
//	warn_*.go        a warning
//	flood_review.go  a flood
//	rota_submit.go   a rota
//
// signing.go says what an act is, and keeps it until its button is pressed. confirm.go leads to its
// review, and cautions.go has what the signer is warned of.
package write

import "example.org/hotline/ops/officer/console/internal/web"

// Routes returns the view for each pattern of an [http.ServeMux].
func (s *Signing) Routes() map[string]web.View {
	views := map[string]func(*request) (*web.Response, error){
		"POST /test/{instrument}":                web.WithSession(handleLineTest),
		"POST /picture/{instrument}":             web.WithSession(handleSendWeeklyCounts),
		"POST /shift/{instrument}":               web.WithSession(handleHandover),
		"GET /acknowledge/{instrument}/{id}":     web.WithSession(prepareAcknowledgement),
		"POST /acknowledge/{instrument}/{id}":    web.WithSession(prepareAcknowledgement),
		"GET /review/{instrument}/{party}":       web.WithSession(prepareBulkAcknowledgement),
		"GET /review/{instrument}/{party}/{id}":  web.WithSession(prepareCaseAcknowledgement),
		"GET /sheet/{sheet}":                     confirmationView,
		"POST /sheet/{sheet}":                    handleSignAndSend,
		"GET /release/{instrument}/{id}":         web.WithSession(prepareRelease),
		"POST /withdraw/{instrument}/{id}":       web.WithSession(withdrawDraft),
		"GET /lost/{instrument}/{id}":            web.WithSession(prepareResend),
		"POST /lost/{instrument}/{id}":           web.WithSession(dismissLost),
		"POST /telephoned/{instrument}/{party}":  web.WithSession(handleTake),
		"GET /rota/{instrument}/{way}":           web.WithSession(rotaFormView),
		"POST /rota/{instrument}/{way}":          web.WithSession(submitRota),
		"GET /exercise/{instrument}":             web.WithSession(exercisesView),
		"POST /exercise/{instrument}":            web.WithSession(announceExercise),
		"POST /exercise/{instrument}/file":       web.WithSession(loadScenario),
		"GET /exercise/{instrument}/{id}":        withExercise(exerciseView),
		"POST /exercise/{instrument}/{id}":       withExercise(openInjectForm),
		"GET /exercise/{instrument}/{id}/{act}":  withExercise(prepareExerciseAct),
		"GET /write":                             formListView,
		"GET /write/{instrument}/{kind}":         formView,
		"POST /write/{instrument}/{kind}":        submitForm,
		"POST /talk/{instrument}":                web.WithSession(handleSendText),
		"POST /traffic/{instrument}":             web.WithSession(handleTraffic),
		"GET /report":                            doorView,
		"GET /report/{instrument}":               doorView,
		"POST /report/{instrument}":              submitDoor,
		"POST /flood/{instrument}/log":           web.WithSession(uploadLog),
		"GET /flood/{instrument}/progress":       floodProgress,
		"GET /flood/{instrument}":                web.WithSession(floodView),
		"POST /flood/{instrument}":               web.WithSession(submitFlood),
		"GET /flood/{instrument}/unsent/{name}":  web.WithSession(unsentFloodView),
		"POST /flood/{instrument}/unsent/{name}": web.WithSession(discardUnsentFlood),
		"GET /sheet/{sheet}/line/{line}":         floodStateView,
		"GET /sheet/{sheet}/not-sent":            downloadNotSent,
		"GET /sheet/{sheet}/result":              floodResultView,
		"POST /together/{instrument}":            web.WithSession(handleTogether),
		"GET /warn":                              warningFormView,
		"GET /warn/{instrument}":                 warningFormView,
		"POST /warn/{instrument}":                submitWarning,
	}
	routes := map[string]web.View{}
	for pattern, show := range views {
		routes[pattern] = func(r *web.Request) (*web.Response, error) { return show(&request{r, s}) }
	}
	return routes
}
