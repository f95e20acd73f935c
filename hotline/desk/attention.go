package desk

import (
	"time"

	"example.org/hotline/hotline"
)

// Cause says why an item needs a person. A desk must expect causes that it does not know.
type Cause string

// The causes of items (SPEC §6.19). The next step of a case has its casefile.Action as its cause.
const (
	CauseDuty       Cause = "duty"       // a duty is open
	CauseDraft      Cause = "draft"      // a draft waits for its next signature
	CauseRejected   Cause = "rejected"   // the peer rejected our statement
	CauseUnreadable Cause = "unreadable" // the peer cannot read our statement
	CauseRefused    Cause = "refused"    // we rejected the peer's statement, or cannot read it
	// a draft was dropped, because the key of one of its authors was suspended
	CauseDraftDropped Cause = "draft-dropped"
	// nobody released an alert in time, so our group sent the automatic one
	CauseAutomaticAlert Cause = "automatic-alert"
	CauseHit            Cause = "sensor-hit"    // a sensor saw an attack leave our networks
	CauseSuspension     Cause = "key-suspended" // an authority suspended a key
	CauseFinding        Cause = "not-ready"     // the party is not ready
	CauseAmendment      Cause = "amendment"     // the convention has a new version
	// a new version names a root key for us that our former key has not signed for
	CauseRootKey Cause = "root-key-replaced"
	// an officer has called the duty director to a case
	CauseDirector Cause = "director-called"
)

// Step is what a person should do next about an item.
type Step string

// The next steps.
const (
	StepAcknowledge Step = "acknowledge"
	StepRelease     Step = "release"
	StepWrite       Step = "write"     // sign the statement that ends a duty
	StepTelephone   Step = "telephone" // the line has not brought a person at the peer to act
	StepLook        Step = "look"      // read what has happened
	StepWait        Step = "wait"      // nothing yet: it is the peer's turn
)

// Item is one thing that needs a person, or many similar ones. If it is no duty, Duty holds the
// subject, the peer, the urgency and the time at which the item arose. It has a class then only
// under the cause "answer-retracted": that of the duty which is owed again, without a deadline.
type Item struct {
	// The cbor tag keeps the fields of DutyRow at this level; without it, the json tag would nest them.
	DutyRow `cbor:"," json:"duty_row"`
	Cause   Cause `cbor:"5,keyasint" json:"cause"`
	Step    Step  `cbor:"6,keyasint" json:"step"`
	// Reason is the code of a reject or of a readiness finding.
	Reason hotline.Code `cbor:"7,keyasint,omitempty" json:"reason,omitempty"`
	// Who names the officers who can take the step, and are paged for it now.
	Who []string `cbor:"8,keyasint,omitempty" json:"who,omitempty"`
	// Rings is set while the item pages until a person ends it.
	Rings bool `cbor:"9,keyasint,omitempty" json:"rings,omitempty"`
	// TakenBy names the officer who has telephoned the peer. The item rings again at TakenUntil.
	TakenBy    string       `cbor:"10,keyasint,omitempty" json:"taken_by,omitempty"`
	TakenUntil hotline.Time `cbor:"11,keyasint,omitempty" json:"taken_until,omitempty"`
	// Version and ValidFrom are those of the amendment that the item is about, or 0.
	Version   uint64       `cbor:"12,keyasint,omitempty" json:"version,omitempty"`
	ValidFrom hotline.Time `cbor:"13,keyasint,omitempty" json:"valid_from,omitempty"`
	// Telephone holds the peer's numbers, if the step is to telephone. The desk fills it in.
	Telephone []string `cbor:"-" json:"telephone,omitempty"`
	// Age is the time from the date of a received statement to its arrival. The desk fills it in.
	Age time.Duration `cbor:"-" json:"-"`
}

// ItemOfDuty returns the item of a duty, as far as it follows from the duty alone.
func ItemOfDuty(row DutyRow) Item {
	it := Item{DutyRow: row, Cause: CauseDuty, Step: StepWrite}
	switch class := row.Duty.Class; {
	case class == hotline.DutyAcknowledge:
		it.Step = StepAcknowledge
	case (class == hotline.DutyDeliver || class == hotline.DutyAwait) && row.Overdue > 0:
		it.Step = StepTelephone
	case !class.Owned() && class != hotline.DutyContacts:
		it.Step = StepWait
	}
	return it
}

// AttentionView is the list of what needs a person, the most urgent first.
type AttentionView struct {
	Items []Item `cbor:"1,keyasint,omitempty" json:"items"`
	// More counts what the list has no room for.
	More uint64 `cbor:"2,keyasint,omitempty" json:"more,omitempty"`
	// Live holds the first cases in which an attack may go on, and MoreLive counts the others.
	// HasLive is set if the desk has asked for them, and its officer may read every statement.
	HasLive  bool             `cbor:"3,keyasint,omitempty" json:"-"`
	Live     []hotline.CaseID `cbor:"4,keyasint,omitempty" json:"-"`
	MoreLive uint64           `cbor:"5,keyasint,omitempty" json:"-"`
}

// NewAttentionView folds and orders single items as GroupSimilarIntoRows does duties, and keeps as
// many rows as fit maxBytes.
func NewAttentionView(all []Item, maxBytes int) *AttentionView {
	v := new(AttentionView)
	for _, g := range sortAndInterleavePeers(groupSimilarItems(all)) {
		it := g.row()
		if v.More == 0 {
			maxBytes -= len(hotline.MustMarshal(&it))
		}
		if maxBytes < 0 || len(v.Items) == hotline.MaxDeskDuties {
			v.More += it.Count
		} else {
			v.Items = append(v.Items, it)
		}
	}
	return v
}

// TakeRequest says that the officer has telephoned a peer about what is late, or else about all
// that we wait for from it.
type TakeRequest struct {
	Peer hotline.Party `cbor:"1,keyasint"`
	// Seen is the clock of the status that the officer saw. Later items are not taken.
	Seen hotline.Time `cbor:"2,keyasint"`
}

// TakeView says how many items were taken, and until when.
type TakeView struct {
	Count uint64       `cbor:"1,keyasint" json:"count"`
	Until hotline.Time `cbor:"2,keyasint" json:"until"`
}
