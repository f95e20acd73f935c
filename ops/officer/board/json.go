package board

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/officer/words"
)

// Listing is the situations for a program, through [words.JSONValue]. Its names are promised to
// scripts, so it is apart from the model, which may change.
type Listing struct {
	Open          []listed     `json:"open"`
	Complete      bool         `json:"complete"` // Open lacks nothing that the node has shown
	Ended         []listed     `json:"ended"`    // the attacks that have ended since EndedSince
	EndedSince    hotline.Time `json:"ended_since"`
	EndedComplete bool         `json:"ended_complete"`
}

type listed struct {
	Kind       string             `json:"kind"` // attack, flood, or the kind of the statement of other business
	Section    Section            `json:"section"`
	Status     hotline.Status     `json:"status"`
	Precedence hotline.Precedence `json:"precedence,omitempty"`
	TLP        hotline.TLP        `json:"tlp"`
	Title      string             `json:"title,omitempty"`
	Cases      []hotline.CaseID   `json:"cases"`
	ActBy      hotline.Time       `json:"act_by,omitempty"`
	LifeAtRisk bool               `json:"life_at_risk"`
	Incomplete bool               `json:"incomplete"`
	Lines      []listedLine       `json:"lines"`
	Matters    []listedMatter     `json:"matters"`
	Others     []listedSaying     `json:"others"`
}

type listedLine struct {
	State     hotline.Party    `json:"state"`
	Role      Role             `json:"role,omitempty"`
	Case      hotline.CaseID   `json:"case"`
	TLP       hotline.TLP      `json:"tlp"`
	Traffic   casefile.Traffic `json:"traffic"`
	Turn      Turn             `json:"turn,omitempty"`
	Sources   Sources          `json:"sources"`
	They      []listedSaying   `json:"they"`
	We        []listedSaying   `json:"we"`
	Deadlines []listedDeadline `json:"deadlines"`
}

type listedDeadline struct {
	Class    hotline.Duty `json:"class"`
	Deadline hotline.Time `json:"deadline"`
}

type listedSaying struct {
	From      hotline.Party `json:"from"`
	Says      string        `json:"says"`
	Statement hotline.ID    `json:"statement,omitempty"`
	Time      hotline.Time  `json:"time,omitempty"`
	TLP       hotline.TLP   `json:"tlp,omitempty"` // of the statement
	Further   hotline.Party `json:"further,omitempty"`
	Ground    string        `json:"ground,omitempty"`
	Nature    string        `json:"nature,omitempty"`
	Actor     string        `json:"actor,omitempty"`
}

type listedMatter struct {
	Kind      hotline.Kind   `json:"kind"`
	Statement hotline.ID     `json:"statement"`
	From      hotline.Party  `json:"from"`
	TLP       hotline.TLP    `json:"tlp"`
	Answers   []listedAnswer `json:"answers"`
}

type listedAnswer struct {
	Party       hotline.Party       `json:"party"`
	Statement   hotline.ID          `json:"statement,omitempty"`
	Disposition hotline.Disposition `json:"disposition,omitempty"`
	Attendance  string              `json:"attendance,omitempty"`
	Retracted   bool                `json:"retracted,omitempty"` // Statement is the retraction
	HasLeft     bool                `json:"has_left,omitempty"`
}

// NewListing lists the situations of what is open, and the attacks that a report has as ended.
func NewListing(open *List, period *Report) *Listing {
	l := &Listing{Open: seq.Map(New(open).Situations, listedOf), Complete: open.IsComplete() && len(open.OlderBusiness) == 0,
		EndedSince: period.Since, EndedComplete: !period.Incomplete && !period.Stale && period.MoreCases == 0}
	l.Complete = l.Complete && !slices.ContainsFunc(l.Open, func(x listed) bool { return x.Incomplete })
	_, past := OfReport(period)
	for _, s := range past.Attacks() {
		// An attack stays open while we have still to pass its end on.
		isOpen := func(a *AttackRow) bool { return a.First.GoesOn() || a.Movers != nil }
		if !s.Incomplete && !slices.ContainsFunc(s.Rows, isOpen) {
			l.Ended = append(l.Ended, listedOf(s))
		}
	}
	return l
}

func listedOf(s *Situation) listed {
	x := listed{Kind: "attack", Section: s.Section, Status: s.Status, Precedence: s.Precedence, TLP: s.Label, Cases: s.Cases,
		ActBy: s.ActBy, LifeAtRisk: s.LifeAtRisk, Incomplete: s.Incomplete, Lines: seq.Map(s.Lines, listedLineOf),
		Others: seq.Map(s.Others, listedSayingOf)}
	switch {
	case !s.IsAttack():
		x.Kind = s.Matters[0].Header.Kind.String()
	case s.IsFlood:
		x.Kind = "flood"
	}
	if s.IsAttack() {
		x.Title = history.TitleOf(s.Rows[0].Body)
	}
	for _, m := range s.Matters {
		x.Matters = append(x.Matters, listedMatter{m.Header.Kind, m.ID, m.Header.From, m.Label, seq.Map(m.Answers, listedAnswerOf)})
	}
	return x
}

func listedLineOf(l *Line) listedLine {
	return listedLine{State: l.State, Role: l.Role, Case: l.Row.ID, TLP: l.Label, Traffic: l.Attack.Traffic, Turn: l.Turn,
		Sources: l.Sources, They: seq.Map(l.They, listedSayingOf), We: seq.Map(l.We, listedSayingOf),
		Deadlines: seq.Map(l.Deadlines, func(d Deadline) listedDeadline { return listedDeadline{d.Duty, d.Due} })}
}

func listedSayingOf(x Saying) listedSaying {
	st := cmp.Or(x.Statement, new(casefile.Statement))
	says := x.Code
	if says == codeOther {
		says = st.Kind.String()
	}
	return listedSaying{From: x.From, Says: says, Statement: st.ID, Time: st.Time, TLP: hotline.StrictestTLP(x.Label, st.TLP),
		Further: x.Further, Ground: codeName("ground", x.Ground), Nature: codeName("nature", x.Claim.Nature),
		Actor: codeName("actor", x.Claim.Actor)}
}

var attendances = map[codebook.Key]string{prose.TakesPart: "take-part", prose.DoesNotAttend: "not-take-part", prose.AnotherTime: "another-time"}

func listedAnswerOf(a words.BusinessAnswer) listedAnswer {
	phrase, _ := prose.AttendanceIn(a.Body)
	return listedAnswer{a.Party, a.ID, a.Disposition, attendances[phrase], a.IsRetraction, a.HasLeft}
}

// codeName returns the name of a code of the facts, or "" for 0 and for one that is not known.
func codeName(field string, code uint8) string {
	names := hotline.FactCodes[field]
	if code == 0 || int(code) > len(names) {
		return ""
	}
	return names[code-1]
}
