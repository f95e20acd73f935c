// Package console serves an officer's desk to a browser on the same machine: what needs the officer
// now, cases, forms and the handover. It renders the models of package words; package officer
// decides.
//
// [Open] makes a [Console], and Run serves it until its context ends. Only a browser that opened
// the entry file is admitted.
//
// # Packages
//
// This package is the server. It listens (listen.go), routes and renders (server.go), and rings the
// terminal's bell (bell.go). The rest is in internal, where each package imports only those listed
// after it:
//
//	read     the screens for reading: Now, cases, states, hits, the shift; it does not use write
//	write    the forms, the reviews before signing, and the signing
//	web      what all screens share: the request, templates, style sheets, scripts, the layout
//	mobile   the site for an officer's telephone; mobile.go here gives it what the desk knows
//	session  our group's cached status under each convention, the alarms, and unsent text
//	planner  turns a cover, turns or a pasted table into the next ladders
//	auth     who may enter, and when signing needs the passphrase again
//
// Each package's comment lists its files. No files of one package use each other in a circle. The
// tests that drive a whole console are all here, so that only one test program links a node.
//
// # Adding a page
//
// A page is a [web.View], listed in routes.go of package read or write. It fills a Go type, which a
// template in web/html/views lays out with the parts in web/html/parts. layout.html adds the
// navigation, the search box and the notices. ops/docs/HACKING.md has the steps. The top of
// web/files/console.css lists the classes. Every other .css and .js file in that directory is
// loaded too, on every page; the top of console.js says what a script can rely on.
//
//   - [web.WithSession] finds the convention named in the path. [web.Request.Translate] returns a
//     text from the table "console" in hotline/codebook/text, which must have it in every language.
//   - A returned error becomes a page with cause and hint (fault.Explain). Answer a POST with
//     [web.Redirect].
//   - There is one way to sign a statement, which the comment of package write describes.
//   - After every change in the group, console.js fetches the page again and patches what differs.
//     Once the officer has typed into <main>, it patches only elements with an id and data-renew.
//
// In tests, newBed starts a console over a real group of one node; TestAlarmToReceipt is an
// example.
//
// # Design
//
//   - The console runs on the officer's machine, because the key and the plaintext are there. It
//     listens on loopback, and admits only the browser that has the entry file or the password
//     (package auth).
//   - A paired telephone gets a site of its own, with none of these routes (package mobile).
//   - Go renders every page. html/template keeps other parties' text inert. There is no framework
//     and no build step, and an alarm can be acknowledged without script.
//   - One document stays open, because a browser allows sound only in a document that was touched.
//     After each change in the group, console.js fetches the page and patches what differs. Focus
//     and typed text stay.
//   - The officer signs what was shown. Package write keeps the content of a review screen until
//     its button is pressed. A message and a warning to one state are signed on their own form.
//   - An acknowledgement's review is the statement itself. Enter signs it only if its text is on
//     the screen. A case is acknowledged from a review too, and not from its live page, on which a
//     new message could appear just before the click.
//   - Addresses are kept whole in one place (web/escape.go), on the finished page.
//   - Unsent text stays in the console's memory (session/unsent_typed.go), not in the browser's
//     storage, so that a suspension removes it. Titles, addresses and the browser's memory of forms
//     hold no content either (web/kept.go).
//   - A new alarm sounds at once. Every page lists all that rings, and ring.js compares that
//     list after each change, so it does not matter which request brought the page.
//   - Silence is noticed. A window with sound reports at each heartbeat. Without reports, as from a
//     discarded tab, the terminal rings (bell.go).
//   - One style sheet holds the design (console.css). Its colour variables and logical
//     properties give every view the dark theme and right-to-left text.
//
// testnet/browser does each task in Chromium against real daemons, by mouse and by keyboard, and
// fails if a task takes more actions than its limit.
//
// Other programs use [example.org/hotline/ops/client].
package console
