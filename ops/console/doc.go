// Package console (public only because it was released; use ops/client) serves an officer's desk to
// a browser on the same machine: what needs the officer now, cases, forms and the handover. It
// renders the models of package view; package officer decides.
//
// [Open] makes a [Console], and Run serves it until its context ends. Only a browser that opened
// the entry file is admitted (auth.go).
//
// # Files
//
// A file uses only files of its own row and of the rows below, and no two use each other:
//
//	server.go, routes.go    which function answers which path
//	handle_*.go             what the officer does: each changes something, and redirects
//	screen_*.go             one screen each; no screen uses another
//	part_*.go, layout.go    what several screens show
//	the others              the request, and what the console keeps: session*.go has the
//	                        officer's session under one convention, with the group's status
//
// # Adding a page
//
// A page is a viewFunc, listed in Console.routes, with a template in html that defines "main".
// base.html adds the navigation, the search box and the notices. Every page can use the parts in
// html/parts*.html, such as "marks", "clock", "left", "traffic" and "proofs". The top of
// files/console.css lists the classes. Every other .css and .js file in that directory is loaded
// too, on every page; the top of files/console.js says what a script can rely on.
//
//   - withConventionSession finds the convention named in the path. request.translate returns a
//     text from the table "console" in hotline/codebook/text, which must have it in every language.
//   - A returned error becomes a page with cause and hint (officer.Explain). Answer a POST with
//     redirect.
//   - There is one way to sign: request.redirectToConfirmation shows exactly what will be signed.
//     Its button signs, sends, and leads to pathAfterSigning. Only a text is signed where it is
//     typed (handle_text.go).
//   - After every change in the group, console.js fetches the page again and patches what differs.
//     Once the officer has typed into <main>, it patches only elements with an id and data-renew.
//
// A form is a list of [officer.Question], which part_field.go and parts-form.html turn into
// controls. It is sealed on disk as the officer types (unsent.go). The form of a warning to one
// state is its own review: it signs only the plan that it has shown. The door, "Report an attack",
// signs nothing: it stores the first answers of the right form, and goes there. Each form asks the
// door's questions too (part_ends.go), because its rows can change.
//
// In tests, newBed starts a console over a real group of one node; TestAlarmToReceipt is an
// example.
//
// # Design
//
//   - The console runs on the officer's machine, because the key and the plaintext are there. It
//     listens on loopback, and admits only the browser that has the entry file or the password
//     (auth.go).
//   - A paired telephone gets a site of its own, with none of these routes (internal/mobile).
//   - Go renders every page. html/template keeps other parties' text inert. There is no framework
//     and no build step, and an alarm can be acknowledged without script.
//   - One document stays open, because a browser allows sound only in a document that was touched.
//     After each change in the group (subscribers.go), files/console.js fetches the page and
//     patches what differs. Focus and typed text stay.
//   - The officer signs what was shown. confirmations.go keeps the content of a review screen until
//     its button is pressed. A message and a warning to one state are signed on their own form.
//   - An acknowledgement's review is the statement itself. Enter signs it only if its text is on
//     the screen. A case is acknowledged from a review too, and not from its live page, on which a
//     new message could appear just before the click.
//   - Addresses are kept whole in one place (escape.go), on the finished page.
//   - Unsent text stays in the console's memory (typed.go), not in the browser's storage, so that a
//     suspension removes it. Titles, addresses and the browser's memory of forms hold no content
//     either (kept.go).
//   - A new alarm sounds at once. Every page lists all that rings, and files/ring.js compares that
//     list after each change, so it does not matter which request brought the page.
//   - Silence is noticed. A window with sound reports at each heartbeat. Without reports, as from a
//     discarded tab, the terminal rings (bell.go).
//   - One style sheet holds the design (files/console.css). Its colour variables and logical
//     properties give every view the dark theme and right-to-left text.
//
// testnet/browser does each task in Chromium against real daemons, by mouse and by keyboard, and
// fails if a task takes more actions than its limit.
package console
