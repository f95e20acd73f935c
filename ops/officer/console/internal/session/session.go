// Package session holds what the console knows between requests. It follows our group under each
// convention, and caches what pages show, so that they need not wait for a node. It says what
// rings, and keeps what the officer has typed and not sent. It knows nothing of HTTP or HTML. Start
// at [Session].
//
//	session.go, set.go  a [Session] with its [CachedStatus]; a [Set] has one for each convention
//	follow.go           runs the loops below, and starts anew when access.go finds that the
//	                    officer may read less than before
//	refresh.go          fetches the status after each event
//	background.go       fetches what is slow, and indexes the cases and their words
//	alarms.go           what rings, how loudly, and in which order
//	subscribers.go      tells the browsers of each change
//	ladders.go          fetches what the rota's pages need
//	colleagues.go       who can do what this officer cannot
//	urls.go             the paths of a convention's pages
//	unsent.go           [UnsentForms] holds begun forms on disk, sealed under a key that only
//	                    the group can give (unsent_seal.go)
//	unsent_typed.go     [TypedTexts] holds the words of message boxes and searches in memory
//	statement_cache.go, recent_hits.go, form_act.go  what one request keeps for the next
package session

import (
	"cmp"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/card"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

const (
	// RenewEvery is the polling interval for the cached status: lines go up and down without an
	// event.
	RenewEvery = 15 * time.Second
	// renewPause is the minimum time between two refreshes, so that a busy group does not keep the
	// console busy.
	renewPause = 100 * time.Millisecond
	// maxRecentEvents limits the recent acknowledgements, and the recent pages to this officer,
	// that are kept for display.
	maxRecentEvents = 8
)

const (
	MaxAlarmCards = 3 // Further alarms are shown as rows of the task list.
	maxHits       = 3 // Now shows this many sensor hits, and links to the others.

)

// Session is the console's session for one convention, with its cached state. A newer
// document creates a new Session that shares the state, so a request sees the same
// documents throughout.
type Session struct {
	*officer.Session
	*state
}

// state is what the console caches about one of our groups.
type state struct {
	Name string // the convention's short name, used in URLs

	ShownHits RecentHits
	Cases     cases.Index // the index of the cases
	Ended     cases.EndedAttacks
	Withdrawn cases.WithdrawnReader
	Searcher  officer.Searcher
	LastNote  atomic.Pointer[[32]byte] // digest of the form that last posted a note
	Refused   atomic.Bool              // the group refuses the officer's key

	changed   func() // notifies the browsers
	current   *atomic.Pointer[Session]
	stale     chan struct{} // signals that the cached status needs a refresh
	grown     chan struct{} // signals that the log may have new statements
	refreshed chan struct{} // signals that there is a new cached status
	counted   atomic.Bool   // the open business in the cached status is up to date
	onCards   atomic.Bool   // the numbers that are stored for the outage cards are up to date
	notesRead atomic.Bool   // the notebooks in the cached status are up to date
	renewed   atomic.Bool   // no document was published since the session was renewed

	access access // only Follow and its refreshLoop use it

	fetching    chan struct{}  // holds a value while the background data is fetched
	phones      card.PhoneBook // guarded by fetching
	readinessAt time.Time      // of the last readiness report; guarded by fetching

	searched chan struct{} // signals that a search has found the index incomplete

	mu     sync.Mutex // guards the fields below
	cached CachedStatus
	// our acknowledgements whose signer is not looked up yet, the oldest first
	acks []hotline.ID
	// news holds the statements that were logged since the cached status was asked for.
	news []hotline.ID
	// lineTests holds the newest test of each line since the console started, as it was sent.
	lineTests map[hotline.Party]LineTest
	// Refreshes are numbered as they begin, so that an older status never replaces a newer one.
	// begun is the newest, attacksFrom the one whose status gave the cached attacks, and
	// afterSigning the first that begins after this officer's last signature.
	begun, attacksFrom, afterSigning uint64
	// formAct is the act that last showed a warning's form, or nil if the group may have changed.
	formAct *desk.Act
	read    map[hotline.ID]*DecryptedStatement
	// handovers holds the newest handover that was found for each role.
	handovers map[hotline.Role]foundHandover
}

// foundHandover is the statement that has put an officer on duty.
type foundHandover struct {
	post desk.PostView
	id   hotline.ID
}

// CachedStatus holds what every page shows about a group, as of one moment.
type CachedStatus struct {
	// Overview has a status and an agenda, or nothing. The background adds its other parts.
	board.Overview
	Answers []RecentAcknowledgement // the last of each officer to each party, the newest first
	// the newest pages that call this officer for a duty other than an acknowledgement
	Calls    []desk.Event
	LastPage *desk.Event // the newest page to this officer, also for an acknowledgement; or nil
	Lost     error       // why no node gives a current answer; nil while one does
	backgroundData

	number uint64 // of the refresh that fetched Status
}

// backgroundData is the part of a cached status that is slow to fetch. It is fetched separately, so
// that it cannot delay an alarm.
type backgroundData struct {
	Hits        []hotline.Hit                      // the few that Now shows
	Subjects    map[hotline.ID]*DecryptedStatement // by alarm, the statement that gives its case a title
	Asked       map[string]*history.Draft          // the drafts of inquiries, by the key of their hit
	Numbers     map[hotline.Party][]string         // of the parties to telephone
	Notebooks   []words.Notebook                   // each with its newest text at most
	LineTests   map[hotline.Party]LineTest
	Ladder      *hotline.Ladder
	Findings    []ready.Finding
	UnseenDesks []string // officers whom a warning may need, but whose desks never connected
	Failed      []error  // why some of these are missing
}

// OpenItems returns the list of all that is open at a time of this machine's clock. It sends no
// request. The caller checks that there is a Status.
func (p *CachedStatus) OpenItems(now time.Time) *board.List {
	o := p.Overview
	o.Unread = slices.Concat(o.Unread, p.Failed)
	o.Stale = o.Stale || p.Lost != nil || p.IsUnknown(now)
	o.Pending = !o.IsRead(board.AttacksPart) || len(o.Attacks) == 0 && o.AttacksMayLag()
	return o.List(hotline.TimeOf(now) + o.Drift)
}

// RecentAcknowledgement says which officer has acknowledged a statement of another party.
type RecentAcknowledgement struct {
	By      string // the officer's role name
	At      hotline.Time
	Subject hotline.ID
	From    hotline.Party
}

// LineTest is a TEST text of ours, from this desk or another.
type LineTest struct {
	ID    hotline.ID
	At    hotline.Time
	Stage desk.Stage
}

// New returns the holder of a convention's newest session. The session calls changed
// whenever it has something new to show.
func New(s *officer.Session, changed func()) *atomic.Pointer[Session] {
	current := new(atomic.Pointer[Session])
	current.Store(&Session{s, newState(s.Settings.Instrument(), changed, current)})
	return current
}

func newState(name string, changed func(), current *atomic.Pointer[Session]) *state {
	return &state{Name: name, changed: changed, current: current, stale: make(chan struct{}, 1),
		grown: make(chan struct{}, 1), refreshed: make(chan struct{}, 1), searched: make(chan struct{}, 1),
		fetching: make(chan struct{}, 1), lineTests: map[hotline.Party]LineTest{}}
}

// CurrentStatus returns the cached status, without asking the group.
func (i *Session) CurrentStatus() CachedStatus {
	i.mu.Lock()
	defer i.mu.Unlock()
	return i.cached
}

// KnownStatus returns the group's cached status, or an empty one before its first answer.
func (i *Session) KnownStatus() *desk.StatusView {
	return cmp.Or(i.CurrentStatus().Status, new(desk.StatusView))
}

// MayBegin reports whether this officer may sign the form of a kind outside any case.
func (i *Session) MayBegin(k hotline.Kind) bool { return i.Profile().MayBegin(form.Of(k)) }

// MayWarn reports whether this officer may begin a warning.
func (i *Session) MayWarn() bool {
	return i.MaySignKind(hotline.KindAssessment) && i.MaySignKind(hotline.KindAlert)
}

// MaySend reports whether this officer may sign a kind with a status, and a party may get it. A
// status of 0 stands for any.
func (i *Session) MaySend(k hotline.Kind, status hotline.Status, to hotline.Party) bool {
	return i.MaySignKind(k) && i.Convention().Carries(k, status, i.Party(), to)
}

// KindOfVictimsWord returns the kind in which this officer says that traffic goes on or has ended.
// That is a message with a phrase if the suite has no confirmations, or the officer may sign none.
func (i *Session) KindOfVictimsWord() hotline.Kind {
	if i.Convention().Suite >= hotline.Suite3 && i.MaySignKind(hotline.KindInformation) {
		return hotline.KindInformation
	}
	return hotline.KindText
}

// MayTellOfTraffic reports whether this officer may say to a party that traffic goes on or has
// ended.
func (i *Session) MayTellOfTraffic(to hotline.Party) bool {
	return i.MaySignKind(hotline.KindText) && i.MaySend(i.KindOfVictimsWord(), 0, to)
}

// Restriction says why a party exchanges only some statements, or none. It is nil for a state.
func (i *Session) Restriction(p hotline.Party) *fault.Failure {
	if err := i.Profile().Restriction(p); err != nil {
		return fault.Explain(err)
	}
	return nil
}

// MaySignKind reports whether this officer may sign the form of a kind.
func (i *Session) MaySignKind(k hotline.Kind) bool {
	return i.Profile().MaySign(form.Of(k))
}

// stillCalls reports whether a page event still needs this officer. It does not if its duty has
// ended, or its item is taken or has a card of its own.
func (p *CachedStatus) stillCalls(e *desk.Event) bool {
	if e.Text == string(desk.CauseDirector) {
		return false
	}
	if p.Status != nil {
		for _, it := range p.Status.Attention.Items {
			if isAbout(e, &it.DutyRow) && it.Cause != desk.CauseFinding {
				return it.TakenBy == "" && !(it.Rings && it.Step == desk.StepTelephone)
			}
		}
	}
	return e.Duty == 0
}

// isAbout reports whether a page is about a row, or about one of those that the row stands for.
func isAbout(page *desk.Event, row *desk.DutyRow) bool {
	same := row.Duty.Subject == page.ID || row.Count > 1 && row.Duty.Peer == page.Peer
	return same && row.Duty.Class == page.Duty
}

// PagedAt returns when this officer was last paged about a task, or 0 if the console has not heard
// of such a page. The task of a draft also stands for the duty that its release would end.
func (p *CachedStatus) PagedAt(t *board.Task) hotline.Time {
	for _, e := range slices.Backward(p.Calls) {
		isOwn := isAbout(&e, &desk.DutyRow{Duty: t.DutyView, Count: t.Count}) && e.Peer == t.Peer
		h := t.Header
		isDrafted := t.Kind == board.DraftTask && e.Duty != 0 && e.Duty.FulfilledBy() == h.Kind && h.Re != nil && *h.Re == e.ID
		if isOwn || isDrafted {
			return e.Time
		}
	}
	return 0
}

// IsOver reports whether the group has proved that nothing is open about which it sent a page.
func (p *CachedStatus) IsOver(page *desk.Event) bool {
	a := words.AttentionFromStatus(p.Status)
	isOpen := slices.ContainsFunc(a.Items, func(it desk.Item) bool { return isAbout(page, &it.DutyRow) })
	return !isOpen && a.More == 0 && p.Status.Size > page.Index && p.Status.Clock >= page.Time
}

// calmFor is how long a status proves that nothing rings. A console renews it several times as
// often, unless its machine has slept.
const calmFor = time.Minute

// IsUnknown reports whether the console still waits for the group's answer, after its start or
// after its machine has slept.
func (p *CachedStatus) IsUnknown(now time.Time) bool {
	return p.Status == nil || p.Lost == nil && timing.Between(p.At, now) > calmFor
}

// isReachable reports whether a node answers, if only with what it held when it last had a leader.
func (p *CachedStatus) isReachable() bool {
	return p.Lost == nil || fault.Explain(p.Lost).Code == string(hotline.CodeNotLeader)
}

// ScheduleRefresh makes the background loops ask the group again soon.
func (i *Session) ScheduleRefresh() {
	i.mu.Lock()
	i.formAct = nil
	i.mu.Unlock()
	trySignal(i.stale)
	trySignal(i.grown)
}

// DecryptedStatement is a cached statement with its decrypted body. Both are immutable.
type DecryptedStatement struct {
	*hotline.Statement
	Body hotline.Body
}

// access sums up what the group lets this officer read. The zero value means unknown.
type access string

const keyRefused access = "refused"

// Standing says whether a statement is retracted or corrected, without asking the group.
func (i *Session) Standing(in *hotline.CaseID, id hotline.ID) (s StatementStanding) {
	if in == nil {
		return s
	}
	p, index := i.CurrentStatus(), i.Cases.File(*in)
	// The index knows first of a retraction, but has no bodies.
	best, others := index.Read(), []*casefile.File{p.Files[*in]}
	for _, a := range p.Attacks {
		others = append(others, a.File)
	}
	for _, f := range others {
		if f != nil && f.ID == *in && len(f.Retractions()) >= len(best.Retractions()) && f.Find(id) != nil {
			best = f
		}
	}
	if x := best.Find(id); x != nil {
		s = StatementStanding{best.Retracted(x) && !best.Stands(x), best.CorrectedBy(id) != nil, prose.AllWrongIn(best, x)}
	}
	return s
}

// StatementStanding is what the template "retracted" takes.
type StatementStanding struct {
	Retracted, Corrected bool
	Wrong                []string // what a correction has taken back, if that is known
}

// Changes says what has been taken back of a statement that stands.
func (s StatementStanding) Changes(b *codebook.Book) []string {
	if s.Corrected {
		return prose.Corrected(b, s.Wrong)
	}
	return prose.TakenBack(b, s.Wrong)
}

// ReadinessFindings returns the readiness findings of a group, the worst first. Until the readiness
// report is fetched, it makes them from the alarm sentences of the status.
func (p *CachedStatus) ReadinessFindings() (list []ready.Finding) {
	v := p.Status
	if len(v.Alarms) > 0 {
		list = slices.Clone(p.Findings)
	}
	if len(list) == 0 {
		for _, text := range v.Alarms {
			list = append(list, ready.Alarm.Finding(text))
		}
	}
	if v.Leader == "" && !slices.ContainsFunc(list, func(f ready.Finding) bool { return f.Code == ready.NoLeader }) {
		list = slices.Insert(list, 0, ready.NoLeader.Finding("the group has no leader"))
	}
	if len(p.Agenda.Lost) > 0 {
		list = words.WorstFirst(append(list, words.LostFinding(p.Agenda.Lost)))
	}
	return list
}

// FindCases returns the newest cases that match a filter, without asking the group.
func (i *Session) FindCases(f cases.CaseFilter, limit int) cases.CaseList {
	p := i.CurrentStatus()
	for _, t := range p.RunningBusiness(i.Time() + p.Drift) {
		f.Running = append(f.Running, *t.Case)
	}
	return i.Cases.List(i.Profile().Viewpoint(), f, i.KnownStatus().Duties, limit)
}

// SharesState reports whether two sessions differ at most in their documents.
func (i *Session) SharesState(other *Session) bool { return i.state == other.state }

// PreviousKey returns the key that the officer had before the one in use, or nil.
func (s *Session) PreviousKey() *keys.Public {
	if former := home.FormerKeys(s.Log().HomeKeys()); len(former) > 0 {
		return &former[0]
	}
	return nil
}
