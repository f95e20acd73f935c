// Package ready answers one question: if a FLASH arrived now, or had to leave now, would it work,
// and will it still work in 90 days?
//
// [Check] takes a snapshot of [Facts] and returns findings. It is pure. The ready commands, the
// status, the console, the metrics, the pages to technicians and the preview of a new directory
// all call it, so they cannot disagree.
package ready

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
)

// Severity says how close the problem in a finding is to causing a missed warning.
type Severity string

// The severities, worst first.
const (
	Broken   Severity = "broken"   // sending or receiving a warning would fail now
	Degraded Severity = "degraded" // warnings work, but a safeguard is gone
	Soon     Severity = "soon"     // something expires on Finding.Date
)

var severities = []Severity{Broken, Degraded, Soon}

// Finding is one reason why a party is not ready.
type Finding struct {
	Code     Code         `cbor:"1,keyasint" json:"code"`
	Severity Severity     `cbor:"2,keyasint" json:"severity"`
	Text     string       `cbor:"3,keyasint" json:"text"`
	Fix      string       `cbor:"4,keyasint" json:"fix"`
	Date     hotline.Time `cbor:"5,keyasint,omitempty" json:"date,omitempty"`
	// About names the officers, nodes or parties concerned.
	About []string `cbor:"6,keyasint,omitempty" json:"about,omitempty"`
}

// String returns what is wrong, then what to do.
func (f Finding) String() string {
	if f.Fix == "" {
		return f.Text
	}
	return f.Text + "; " + f.Fix
}

// Report is the result of a readiness check.
type Report struct {
	Party hotline.Party `cbor:"1,keyasint" json:"party"`
	// the node that ran the check and wrote this report
	Node     string    `cbor:"2,keyasint,omitempty" json:"node,omitempty"`
	Ready    bool      `cbor:"3,keyasint" json:"ready"`
	Findings []Finding `cbor:"4,keyasint" json:"findings"` // the problems found, worst first
	Programs []Program `cbor:"5,keyasint,omitempty" json:"programs,omitempty"`
	// Advice holds improvements that a party may decline, and amendments to read. They do not
	// count against Ready, and page no technician.
	Advice []string `cbor:"6,keyasint,omitempty" json:"advice,omitempty"`
	// OldestRelease names the oldest release that is known to read the node's data. Desks do not
	// get it, because released ones refuse a field that they do not know.
	OldestRelease string `cbor:"-" json:"oldest_release,omitempty"`
	// NoWayBack is set instead if no earlier release reads that data. Desks do not get it either.
	NoWayBack bool `cbor:"-" json:"no_way_back,omitempty"`
	// Instrument is the short name of the convention, if the party has given it one. For the same
	// reason, desks get it only in the texts of the findings.
	Instrument string `cbor:"-" json:"instrument,omitempty"`
	// Desks says when each officer's desk last connected. A desk gets it only on request, for the
	// same reason.
	Desks []DeskVisit `cbor:"7,keyasint,omitempty" json:"desks,omitempty"`
	// Listing is no part of the check. A node adds it for a desk that asks.
	Listing *NodeDetails `cbor:"8,keyasint,omitempty" json:"-"`
}

// Program is the software version that a node runs.
type Program struct {
	Node  string        `cbor:"1,keyasint" json:"node"`
	Build hotline.Build `cbor:"2,keyasint" json:"build"`
	Suite uint64        `cbor:"3,keyasint" json:"suite"` // the newest suite that the node supports
}

func (p Program) String() string {
	return fmt.Sprintf("%s, %s (%s)", p.Build, hotline.FormatSuiteList(p.Suite), p.Node)
}

// Facts is what one node knows about its party at one moment. If Nodes is empty, Check examines
// only the documents.
type Facts struct {
	Now        hotline.Time
	Convention *hotline.Convention
	Directory  *hotline.Directory   // our directory; nil until the log has one
	Others     []*hotline.Directory // the newest directory of each other party
	Ladders    []*hotline.Ladder
	// SeatLadders holds the ladder in force for each single seat.
	SeatLadders map[hotline.Seats]*hotline.Ladder
	Suspended   []Suspension
	Waiting     map[hotline.Party]int // statements without our acknowledgement, by sender
	// parties that joined after we last sent our contacts or networks
	Joined []hotline.Party
	// Recovered names the parties that have lost their log since then.
	Recovered []hotline.Party
	// NoContacts and NoNetworks name the parties, ours too, that could have sent such a list, and
	// of which our log holds none.
	NoContacts, NoNetworks []hotline.Party
	MustSend               []string // the kinds of list that our party means to send

	// OurDirectories holds those that the log remembers, oldest first.
	OurDirectories []*hotline.Directory
	// LeftAt is when the convention stops listing our party, in the past or future; otherwise 0.
	LeftAt hotline.Time
	// JoinsAt is when our party begins to take part, if that is still to come; otherwise 0.
	JoinsAt    hotline.Time
	Amendments []Amendment
	// RootReplacedBy is the version of the convention that has named a root key for us without our
	// former one, while our directory is still signed by that; otherwise 0.
	RootReplacedBy uint64

	Notes Notes

	Self    string // the node that gathered the facts
	Leader  string
	Voters  []string
	LogTime hotline.Time
	Nodes   []Node // the nodes of our group, including Self

	// NewLeaders holds how long ago the gathering node learnt of each of its latest leaders.
	NewLeaders []time.Duration

	Unjoined bool // this node knows no members of its group yet
	Removed  bool // the gathering node is missing from the newest directory it knows
}

// Suspension is an officer's key that an authority has suspended.
type Suspension struct {
	Officer string
	Key     keys.ID
	By      string
	Since   hotline.Time
}

// Node is what a node reports about itself, and what the gathering node saw of it. Reports travel
// as JSON, so that nodes of different versions can read each other's.
type Node struct {
	Name  string        `json:"name"`
	Build hotline.Build `json:"build"`
	Suite uint64        `json:"suite"`
	Clock hotline.Time  `json:"clock"`
	// number of log entries that the node has applied
	Size     uint64   `json:"size"`
	DiskFree uint64   `json:"disk_free,omitempty"` // free disk space, in bytes
	DiskSize uint64   `json:"disk_size,omitempty"` // disk capacity in bytes; 0 if unknown
	Channels []string `json:"channels,omitempty"`
	Failing  []string `json:"failing,omitempty"` // channels whose last attempt failed
	Lines    []Line   `json:"lines,omitempty"`   // only the lines that are not up
	// Leads is set if the node said that it leads when it was last asked.
	Leads bool `json:"leads,omitempty"`
	// Carries is set if the node delivers for its leader, and has other nodes deliver for it.
	Carries bool `json:"carries,omitempty"`
	// Unable is set if the node can sign nothing at present, if only because it is still reading
	// its log. An older release does not say.
	Unable bool `json:"unable,omitempty"`
	// Unjoined is set if the node knows no members of its group: it is new, or has lost its disk.
	Unjoined bool `json:"unjoined,omitempty"`
	// Wakes says whether a channel of the node wakes an officer. It is nil from an older release,
	// which neither pages in its leader's place, nor lets its followers do so.
	Wakes *bool `json:"wakes,omitempty"`
	// CertificatesEnd holds, by channel, when the first of the certificates that it needs expires.
	CertificatesEnd map[string]hotline.Time `json:"certificates_end,omitempty"`
	// Unreachable lists the officers who have no address on any of the node's channels.
	Unreachable []string `json:"unreachable,omitempty"`
	// CutOff lists the officers for whom every channel that reaches them fails.
	CutOff []string `json:"cut_off,omitempty"`
	// Unaddressed lists the officers whom the node reaches only by a substitute: a shared address
	// where others have their own, or a channel that the ladder does not name for them.
	Unaddressed []string `json:"unaddressed,omitempty"`
	// LeftOut lists, for each channel that wakes officers at their own addresses, those who have
	// none there, and are woken by another channel.
	LeftOut map[string][]string `json:"left_out,omitempty"`
	// AddressDigests holds a digest of each officer's own address, by channel and then by officer.
	// No finding may show one: a telephone number can be found from its digest by trial.
	AddressDigests map[string]map[string]string `json:"address_digests,omitempty"`
	// ChannelDigests holds a digest of where and how each channel sends; nil from an older release.
	// No finding may show one either.
	ChannelDigests map[string]string `json:"channel_digests,omitempty"`
	// AddressBook is a digest of the addresses that were set while the group ran; "" from an older
	// release.
	AddressBook string `json:"address_book,omitempty"`
	// Desks holds the last request of each officer since the convention has had a later suite.
	Desks map[string]Desk `json:"desks,omitempty"`
	// Visits says when officers' desks last connected to the group; nil from an older release.
	Visits *Visits `json:"visits,omitempty"`
	// InodesFree and Inodes count the files that the disk can still hold, and can hold in all; 0 if
	// unknown.
	InodesFree uint64 `json:"inodes_free,omitempty"`
	Inodes     uint64 `json:"inodes,omitempty"`
	// FileLimit is the age at which the node deletes files, or 0; nil from an older release.
	FileLimit *time.Duration `json:"file_limit,omitempty"`
	// PeersAhead holds how far the clocks of other parties are ahead of the node's, where they
	// differ by more than hotline.SkewMark. PeersOnTime counts the others that state a time.
	PeersAhead  map[hotline.Party]time.Duration `json:"peers_ahead,omitempty"`
	PeersOnTime int                             `json:"peers_on_time,omitempty"`

	// TooFar holds the round trips to the nodes that are too far from this one for its settings.
	TooFar map[string]time.Duration `json:"too_far,omitempty"`

	// Sensors and Gateway are set if the node has them. An older release does not say.
	Sensors bool `json:"sensors,omitempty"`
	Gateway bool `json:"gateway,omitempty"`

	NoTCP bool `json:"no_tcp,omitempty"` // the node accepts connections only over UDP
	// OtherTCPPort is set if listen_tcp has another port than listen. Callers use one for both.
	OtherTCPPort bool `json:"other_tcp_port,omitempty"`
	// Classical names the officers and nodes that have connected within a day without the hybrid
	// key exchange.
	Classical []string `json:"classical,omitempty"`
	CheapKeys bool     `json:"cheap_keys,omitempty"` // a key file has the cost of a test network
	// Heartbeat says whether the node sends a heartbeat when it leads; nil from an older release.
	Heartbeat *bool `json:"heartbeat,omitempty"`
	// NoBackup is set if no backup of the node has ever succeeded. An older release does not say.
	NoBackup bool `json:"no_backup,omitempty"`
	// FirstBackupFails says why no backup of the node has succeeded yet, if one was tried.
	FirstBackupFails string `json:"first_backup_fails,omitempty"`
	// Faults lists the problems that only the node itself can detect. The node sets only their
	// Code and Text, and in About the other party that a fault concerns.
	Faults []Finding `json:"faults,omitempty"`
	// Paged lists the findings about which this node has lately woken a technician.
	Paged []string `json:"paged,omitempty"`
	// Attention is what the node shares about the list of what needs a person (SPEC §6.19).
	Attention json.RawMessage `json:"attention,omitempty"`
	// Incidents is what the node has opened at services that keep a page until it is ended.
	Incidents json.RawMessage `json:"incidents,omitempty"`
	// Notes is set if the node knows the command and the state of notes (SPEC §12.6).
	Notes bool `json:"notes,omitempty"`
	// KeepsAllNotes is set if it also knows the form of that command which drops none.
	KeepsAllNotes bool `json:"keeps_all_notes,omitempty"`

	Silent hotline.Time `json:"-"` // since when the node has not answered; 0 if it answers
	// the node answers, but its release is too old to report readiness
	Unreported bool `json:"-"`
	Lagging    bool `json:"-"`
	// how far this node's clock is ahead of the gathering node's
	Ahead time.Duration `json:"-"`
}

// Line describes a broken line: one that cannot carry statements to a peer at present.
type Line struct {
	Party hotline.Party `json:"party"`
	State string        `json:"state"` // state of the line: "down" or "silent"
}

const (
	day = hotline.Time(24 * time.Hour / time.Millisecond)
	// horizon is how far ahead Check looks for expiring keys. It leaves time to get two people and
	// the root key into one room.
	horizon = 90 * day
	// certificateWarning is shorter, because certificates of 90 days are renewed in their last 30.
	certificateWarning = 14 * day
	// maxFindings and maxNamed limit the findings in a report and the names in a finding, so that a
	// report fits one desk message.
	maxFindings = 100
	maxNamed    = 16
)

// The oldest release to which a node can go back. Scripts know it by its commit. A new Raft command
// or snapshot field closes that way once it is stored, and Check must then say so.
const (
	oldestRelease       = "0.13"
	oldestReleaseCommit = "ef771d81"
)

// doubtsClock reports whether a finding says that the time of our group may be wrong.
func (r Report) doubtsClock() bool {
	return slices.ContainsFunc(r.Findings, func(f Finding) bool { return slices.Contains(clockCodes, f.Code) })
}

// Check returns the findings, worst first. A party without findings is ready.
func Check(f *Facts) Report {
	c := &readinessChecker{Facts: f.withReportedLeader(), found: []Finding{}}
	c.checkTakesPart()
	if f.Directory != nil && f.Convention != nil {
		c.checkSuspensions()
		c.checkOfficers()
		c.checkLadders()
		c.adviseOnLiaisons()
		c.checkOtherPartiesStaffing()
		c.checkSealingKeys()
		c.checkList(hotline.KindContacts, f.NoContacts, "telephone numbers", "to call after an unanswered FLASH")
		c.checkList(hotline.KindNetworks, f.NoNetworks, "networks", "to see whose address is attacked")
		c.checkDesks()
		c.checkDesksFoundNodes()
		c.adviseOnStrandedDesks()
		c.adviseOnUnseenDesks()
	}
	c.checkRootKey()
	c.checkFloods()
	if len(f.Nodes) > 0 {
		c.checkGroupHealth()
		c.checkNotes()
		c.checkLinesToPeers()
		c.comparePeerClocks()
		c.reportNodeFaults()
		c.checkSomeNodeSigns()
	}
	causes := slices.Concat(c.causes, clockCodes)
	slices.SortStableFunc(c.found, func(a, b Finding) int {
		worse := slices.Index(severities, a.Severity) - slices.Index(severities, b.Severity)
		cause := slices.Index(causes, b.Code) - slices.Index(causes, a.Code)
		return cmp.Or(worse, cause, cmp.Compare(a.Date, b.Date))
	})
	if more := len(c.found) - maxFindings; more > 0 {
		c.found = c.found[:maxFindings]
		c.addFinding(More, nil, "%d more findings are not shown", more)
	}
	r := Report{Node: f.Self, Ready: len(c.found) == 0, Findings: c.found, Desks: c.listDesks(),
		Advice: slices.Concat(c.describeAmendments(), c.adviceOnChannels(), c.adviceOnLeftOut(), c.adviceToEnableTCP(),
			c.adviceOnBackups(), c.adviceOnKeys(), c.adviceOnJoiners(), c.advice)}
	r.NoWayBack = f.Notes.KeepsAll
	if f.Self != "" && !r.NoWayBack {
		r.OldestRelease = oldestReleaseCommit
	}
	for _, n := range f.Nodes {
		if n.Suite != 0 {
			r.Programs = append(r.Programs, Program{n.Name, n.Build, n.Suite})
		}
	}
	if f.Directory != nil {
		r.Party = f.Directory.Party
	}
	return r
}

type readinessChecker struct {
	*Facts
	found  []Finding
	advice []string
	causes []Code // findings that explain others, and so come first within their severity
}

// addFinding records a finding with the usual severity and fix of its code. The caller may adjust
// the result until the next call.
func (c *readinessChecker) addFinding(code Code, about []string, format string, args ...any) *Finding {
	f := code.Finding(fmt.Sprintf(format, args...))
	f.About = about
	c.found = append(c.found, f)
	return &c.found[len(c.found)-1]
}

// addPartyFinding adds a finding about other parties. If there is only one, the fix names it.
func (c *readinessChecker) addPartyFinding(code Code, parties []string, format string, args ...any) *Finding {
	f := c.addFinding(code, parties, format, args...)
	f.nameInFix(parties)
	return f
}

// nameInFix replaces PARTY in the command of the fix, if that command takes so many parties.
func (f *Finding) nameInFix(parties []string) {
	// Only hotline resend takes several.
	if len(parties) == 1 || f.Code == ListsUnsent && len(parties) <= maxNamed {
		f.Fix = strings.ReplaceAll(f.Fix, "PARTY", strings.Join(parties, " "))
	}
}

func joinNames(names []string) string {
	if more := len(names) - maxNamed; more > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:maxNamed], ", "), more)
	}
	return strings.Join(names, ", ")
}

func formatDate(t hotline.Time) string {
	return t.Std().Format("2006-01-02 15:04Z")
}
