// Package read has the screens on which an officer reads, and the acts there that make no
// statement: keeping a note, dismissing hits and pairing a telephone. [Routes] lists their paths.
//
// A screen has the files that begin with its name, and uses no other screen:
//
//	now*.go              what rings, and the queue: our turn, and what we wait for
//	cases.go, case*.go   the list of cases, and one case
//	states.go, state.go  the list of parties, and the conversation with one
//	statement.go         one statement or draft; download.go sends its file and its exports
//	save.go              one case as a ZIP file
//	hits.go              what the sensors have seen
//	shift.go             the handover of the desk
//	figures.go           the response times
//	rota.go              who is on call, as a calendar
//	system.go            our nodes and lines; picture.go has the weekly counts
//	search.go, print.go, mobile.go  the search, the reports to print, and the paired telephones
//
// Several screens show these parts:
//
//	thread.go     a conversation, with its marks of delivery
//	situation.go  an attack, a flood or other business, as one entry of a list
//	buttons.go    the buttons of an attack
//	summary.go    a case as one row of a list, with what each side owes
//	party.go      a party as one row of a list
//	notes.go      our officers' notes on a case
//	group.go      the state of our group; amendment.go has changes to the convention
package read

import "example.org/hotline/ops/officer/console/internal/web"

// Routes returns the view for each pattern of an [http.ServeMux].
func Routes() map[string]web.View {
	return map[string]web.View{
		"GET /{$}":                               nowView,
		"GET /board":                             nowView,
		"GET /system":                            systemView,
		"GET /cases":                             casesView,
		"GET /case/{instrument}/{party}/{id}":    web.WithSession(caseView),
		"GET /print/{instrument}/{party}/{id}":   web.WithSession(printCase),
		"GET /save/{instrument}/{party}/{id}":    web.WithSession(downloadCase),
		"GET /print/{instrument}":                web.WithSession(printShift),
		"POST /print/{instrument}/{party}/{id}":  handleSummary,
		"POST /print/{instrument}":               handleSummary,
		"POST /search":                           handleSearch,
		"GET /search":                            searchView,
		"GET /picture":                           weeklyCountsView,
		"GET /figures":                           figuresView,
		"GET /shift":                             shiftView,
		"GET /rota/{instrument}":                 web.WithSession(rotaView),
		"GET /mobile":                            mobileView,
		"POST /mobile/{instrument}":              web.WithSession(handleMobile),
		"GET /statement/{instrument}/{id}":       web.WithSession(statementView),
		"GET /file/{instrument}/{id}":            web.WithSession(downloadFile),
		"GET /export/{instrument}/{id}/{format}": web.WithSession(downloadExport),
		"GET /states":                            statesView,
		"GET /state/{instrument}/{party}":        web.WithSession(stateView),
		"GET /note/{instrument}/{party}/{id}":    web.WithSession(callDirectorView),
		"POST /note/{instrument}/{party}/{id}":   web.WithSession(handleNote),
		"GET /hits":                              hitsView,
		"POST /hits/filter":                      handleHitFilter,
		"POST /hits":                             dismissHits,
	}
}
