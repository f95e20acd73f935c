package audit

import (
	"cmp"
	"iter"
	"os"
	"slices"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/internal/spill"
)

// Report holds the findings of an audit. Chronology, statements and other parts that grow with the
// logs are in temporary files until Close.
//
// A report shows whether agreed procedure was followed. It attributes nothing and is no legal
// determination.
type Report struct {
	Convention string `json:"convention"` // the convention's id, in hexadecimal
	// Pinned is set if the auditor supplied the convention's ID. Otherwise the ID comes from the
	// logs.
	Pinned bool `json:"pinned"`
	// the audited logs, sorted by party and generation
	Logs []Log `json:"logs"`
	// Observations are sorted by party, entry and code.
	Observations []Observation `json:"observations"`
	// MoreProtocol and MoreTerms count the observations beyond MaxObservations, which are not
	// listed: those of class Protocol, and those of class Terms (the terms of the convention).
	MoreProtocol uint64 `json:"more_protocol,omitempty"`
	MoreTerms    uint64 `json:"more_terms,omitempty"`
	// duties that the logs of both sides judge differently
	Views []View `json:"views,omitempty"`
	// Clocks lists the periods in which the clocks of two parties differed, oldest first.
	Clocks []ClockDifference `json:"clocks,omitempty"`
	// Exchanges has one element for each direction between two parties, if Options.Cross was set.
	Exchanges []Exchange `json:"exchanges,omitempty"`
	// Floods is sorted oldest first, and is filled by the first call of Verdicts.
	Floods    []Flood  `json:"floods,omitempty"`
	Provable  Widths   `json:"provable"`   // how tightly the times of alerts can be proven
	NotJudged []string `json:"not_judged"` // what the exports cannot show, in English

	limits []Caveat // structured form of NotJudged
	// dossierNotes holds the words that a dossier has for some sentences of NotJudged.
	dossierNotes map[string]string
	streams      Streams
	bounds       *timeBounds
	duties       spill.Sorted[dutyRow]
	cases        spill.Sorted[caseRow]
	hasTrails    bool // a row of cases passes a request on
	gaps         spill.Sorted[Gap]
	outside      []tlog.Cosigner            // Options.Witnesses
	said         map[string][]DisclosedBody // disclosed bodies by case
	countInputs  []countInput               // statements that affect the counts of questions

	conventions []*hotline.SignedConvention                // the longest chain of convention versions in any log
	signers     [][]hotline.Party                          // of each version in conventions
	chains      [][]*hotline.SignedConvention              // the versions in each log
	directories map[hotline.Party]*hotline.SignedDirectory // the newest of each party in any log
	unshown     map[hotline.Party]UnshownEntries
	selection   Selection
	// firstDirectories holds each party's first directory of each generation, the oldest first.
	firstDirectories map[hotline.Party][]*hotline.SignedDirectory

	ownProgram   []hotline.Party // Options.OwnProgram
	inDossier    bool
	readsDossier bool
	forksLeftOut []hotline.Party
	logged       spill.Sorted[loggedRow]
	clockPeriods clockPeriods

	skipDisclosure func(file string, why error) bool // Options.SkipDisclosure
}

// Streams are the parts of a report that grow with the logs, and so are kept in temporary files.
// Each slice has one spool per export.
type Streams struct {
	Dir        string // temporary directory of the report's files; empty after Close
	Events     []spill.Source[Event]
	Statements []spill.Source[Statement]
	Rungs      []spill.Source[Rung]
	Tests      []spill.Source[LineTest]
	Verdicts   spill.Source[Verdict] // Verdicts is nil until Report.Verdicts is first called.
}

// NewReport returns a report without findings that reads its rows from s.
func NewReport(s Streams) *Report {
	return &Report{streams: s, Observations: []Observation{}, NotJudged: []string{}, clockPeriods: clockPeriods{},
		dossierNotes: map[string]string{},
		directories:  map[hotline.Party]*hotline.SignedDirectory{}, unshown: map[hotline.Party]UnshownEntries{},
		firstDirectories: map[hotline.Party][]*hotline.SignedDirectory{}}
}

// InDossier reports whether MarkAsDossier was called.
func (r *Report) InDossier() bool { return r.inDossier }

// ReadsDossier reports whether the report is on a finished dossier, as for its check.
func (r *Report) ReadsDossier() bool { return r.readsDossier }

// ForksLeftOut returns the parties of whose fork the maker of a dossier says that it has a proof.
func (r *Report) ForksLeftOut() []hotline.Party { return r.forksLeftOut }

// PartiesWithoutRota returns the parties of which an export leaves out the rota, sorted.
func (r *Report) PartiesWithoutRota() (list []hotline.Party) {
	for _, l := range r.Logs {
		if l.WithoutRota {
			list = append(list, l.Party)
		}
	}
	return slices.Compact(list)
}

// TempDir returns a directory for temporary files, which Close removes.
func (r *Report) TempDir() string { return r.streams.Dir }

// TimeSpan returns the times of the first and the last shown entry of all logs.
func (r *Report) TimeSpan() (first, last hotline.Time) {
	for _, l := range r.Logs {
		if l.First != 0 && (first == 0 || l.First < first) {
			first = l.First
		}
		last = max(last, l.Last)
	}
	return first, last
}

// ConventionVersions returns the longest chain of convention versions found in any one log.
func (r *Report) ConventionVersions() []*hotline.SignedConvention { return r.conventions }

// AllCaveats returns what the audit could not judge. NotJudged holds the same as English text.
func (r *Report) AllCaveats() []Caveat { return r.limits }

// DisclosedBodiesOfCase returns the bodies of a case that were added with AddDisclosedBodies.
func (r *Report) DisclosedBodiesOfCase(caseKey string) []DisclosedBody { return r.said[caseKey] }

// MaxObservations limits the listed observations of one class for one log. The first of each kind
// is always listed (SPEC §10.2 rule 11).
const MaxObservations = 1000

// Log describes one export and the result of its replay.
type Log struct {
	Dir   string        `json:"dir"`
	Kind  export.Kind   `json:"kind"`
	Party hotline.Party `json:"party"`
	With  hotline.Party `json:"with,omitempty"`
	// the exported case as PARTY/ID; case exports only
	Case       string `json:"case,omitempty"`
	Generation uint64 `json:"generation"`
	Size       uint64 `json:"size"`    // number of leaves in the log
	Shown      uint64 `json:"shown"`   // number of entries that the export discloses
	Decided    uint64 `json:"decided"` // number of entries that the replay reproduced
	Root       string `json:"root"`    // the checkpoint's root hash, in hexadecimal
	// OwnProgram is set if the auditor chose not to replay the log; see Options.OwnProgram.
	OwnProgram bool `json:"own_program,omitempty"`
	// WithoutRota is set if the export hides ladders, rungs and pages, which are then not judged.
	WithoutRota bool `json:"without_rota,omitempty"`
	// First and Last are the times of the first and the last entry shown, in Unix milliseconds.
	First hotline.Time `json:"first"`
	Last  hotline.Time `json:"last"`
	Rungs []RungCount  `json:"rungs"` // rungs climbed, sorted by duty and office
	// Witnesses lists the parties that cosigned the log, and Cosigned is the number of entries that
	// they covered.
	Witnesses []Witness        `json:"witnesses,omitempty"`
	Outside   []OutsideWitness `json:"outside_witnesses,omitempty"`
	Cosigned  uint64           `json:"cosigned,omitempty"`

	outsideKeys []tlog.Cosigner // the keys of Outside
}

// Witness is a party that has cosigned a log with both its Ed25519 and its ML-DSA-44 key.
type Witness struct {
	Party hotline.Party `json:"party"`
	// Seconds is the Unix time of the cosignature by the witness's clock. The cosigned entries
	// existed by then.
	Seconds     uint64 `json:"seconds"`
	Independent bool   `json:"independent"` // the witness is not involved in the shown entries
	Observer    bool   `json:"observer,omitempty"`
}

// RungCount says how often the escalation of one class of duty reached one office's rung.
type RungCount struct {
	Duty   string `json:"duty"`
	Office string `json:"office"`
	Count  uint64 `json:"count"`
}

// Event is one line of the chronology.
type Event struct {
	Time  hotline.Time  `json:"time"` // time of the log entry, in Unix milliseconds
	Party hotline.Party `json:"party"`
	// Generation and Entry locate the event's entry in the log of Party.
	Generation uint64 `json:"generation"`
	Entry      uint64 `json:"entry"`
	Type       string `json:"type"`
	// kind of the statement, or the duty of a due entry
	Kind      string        `json:"kind,omitempty"`
	Peer      hotline.Party `json:"peer,omitempty"`
	Statement string        `json:"statement,omitempty"` // the statement's id, in hexadecimal
	Case      string        `json:"case,omitempty"`
	// Status is that of the statement or duty. It is absent if the event has neither, or if the
	// export hides it.
	Status string `json:"status,omitempty"`
	Text   string `json:"text"`
	// Routine marks line tests, clock entries and membership changes, which text output omits by
	// default.
	Routine bool `json:"routine,omitempty"`

	// Passage is set if the event is a third party's confirmation that it relayed an envelope.
	Passage *Passage `json:"passage,omitempty"`

	Verdict  hotline.Verdict `json:"-"` // the verdict, if the statement is an assessment
	Detected hotline.Time    `json:"-"` // the first sight, if the statement is a detection
}

// Passage records that a third party relayed a statement between two others: which one, to whom and
// when.
type Passage struct {
	Statement string        `json:"statement"` // the statement's id, in hexadecimal
	To        hotline.Party `json:"to"`
	Signed    hotline.Time  `json:"signed"` // time of signing, by the third party's clock
}

// Statement is the progress of one statement towards one addressee. Times are Unix milliseconds,
// each from the log of the acting party, and 0 if the exports do not show them.
type Statement struct {
	ID           string        `json:"id"`
	Kind         string        `json:"kind"`
	Status       string        `json:"status"`
	Precedence   string        `json:"precedence"`
	Case         string        `json:"case,omitempty"`
	From         hotline.Party `json:"from"`
	To           hotline.Party `json:"to"`
	Sequence     uint64        `json:"sequence"`
	Generation   uint64        `json:"generation"`  // generation of the sender's log
	TenderedAs   uint64        `json:"tendered_as"` // index of the statement in the sender's log
	Tendered     hotline.Time  `json:"tendered"`
	Received     hotline.Time  `json:"received,omitempty"`
	Acknowledged hotline.Time  `json:"acknowledged,omitempty"`
	Rejected     hotline.Code  `json:"rejected,omitempty"`

	Detected    hotline.Time        `json:"-"` // the first sight that the statement gives, or 0
	Disposition hotline.Disposition `json:"-"`
}

// Chronology yields the events of all logs in the order of their times. It may be called until
// Close.
func (r *Report) Chronology() iter.Seq2[Event, error] {
	all := spill.Merge(spill.Iterators(r.streams.Events), func(a, b *Event) int {
		return cmp.Or(cmp.Compare(a.Time, b.Time), cmp.Compare(a.Party, b.Party))
	})
	return selected(r.selection, all, func(e *Event) (hotline.Time, string) { return e.Time, e.Case })
}

// Statements yields the statements between parties, log by log. Finished statements come first, in
// the order of their end, and then the open ones. It may be called until Close.
func (r *Report) Statements() iter.Seq2[Statement, error] {
	return selected(r.selection, r.AllStatements(), func(s *Statement) (hotline.Time, string) { return s.Tendered, s.Case })
}

// AllStatements is Statements, whatever is selected.
func (r *Report) AllStatements() iter.Seq2[Statement, error] {
	return spill.Concat(r.streams.Statements)
}

// Close removes the temporary files.
func (r *Report) Close() error {
	if r.streams.Dir == "" {
		return nil
	}
	dir := r.streams.Dir
	r.streams.Dir = ""
	if r.bounds != nil {
		r.bounds.close()
	}
	return os.RemoveAll(dir)
}

// Exit codes of hotline-audit.
const (
	ExitClean    = 0 // the audit found nothing
	ExitTerms    = 1 // the audit found only missed deadlines
	ExitUnusable = 2 // the input cannot be judged
	ExitProtocol = 3 // a rule or a proof is broken
	// ExitReworded ends the check of a dossier whose own texts are not verified. An edit looks like
	// the wording of an earlier release.
	ExitReworded = 4
)

// ExitCode returns the exit code for the most severe observation.
func (r *Report) ExitCode() int {
	switch {
	case r.MoreProtocol > 0,
		slices.ContainsFunc(r.Observations, func(o Observation) bool { return o.Class == Protocol }):
		return ExitProtocol
	case r.MoreTerms > 0 || len(r.Observations) > 0:
		return ExitTerms
	}
	return ExitClean
}

// sortFindings sorts observations and caveats, and drops duplicates. Replay has sorted the logs.
func (r *Report) sortFindings() {
	slices.SortStableFunc(r.Observations, func(a, b Observation) int {
		// Two logs can yield the same observation. Sort by the other party and the text too, so
		// that such duplicates become adjacent and Compact removes them.
		return cmp.Or(cmp.Compare(a.Party, b.Party), cmp.Compare(a.Entry, b.Entry), cmp.Compare(a.Code, b.Code),
			cmp.Compare(a.Other, b.Other), cmp.Compare(a.Text, b.Text))
	})
	r.Observations = slices.Compact(r.Observations)
	slices.Sort(r.NotJudged)
	r.NotJudged = slices.Compact(r.NotJudged)
}
