// Package exercise says what an exercise asks of each party, and what was done. It asks no node:
// cases.Reader fills an [Exercise] from the log.
//
//	script*.go   a [Script] is the scenario that the parties agreed on; [Read] parses one
//	builtin.go   the scenarios that every desk has; store.go keeps the others
//	exercise.go  an [Exercise] is a script that was announced; mark.go has the lines that tie a
//	             statement to it
//	record.go    a [Record] holds its statements, and [Record.Match] finds the one of each step
//	duties.go    what we still owe in an exercise
//	inject.go    which injects our officers see
//	evaluate.go  [Evaluate] says whether the expected events happened in time
package exercise

import (
	"crypto/sha256"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/strict"
)

// Limits of a script.
const (
	MaxFile     = 64 << 10 // size limit of a drill script, in bytes
	maxSteps    = 100
	maxExpected = 200
	// maxLength limits the time from the first step to the end of the exercise.
	maxLength = Millis(30 * 24 * 3600_000)
	// size limit of the scenario in bytes; it must fit the announcement
	maxScenario = 4 << 10
	maxLog      = 16 << 10 // size limit of an inject's log, in bytes
)

// Millis is a duration in milliseconds.
type Millis int64

func (m Millis) String() string { return (time.Duration(m) * time.Millisecond).String() }

// Action is what an officer does at a step.
type Action string

// The actions of a drill step. Each except Silence and Inject sends one statement.
const (
	Detect      Action = "detect"
	Assess      Action = "assess"
	Alert       Action = "alert"
	Supplement  Action = "supplement"
	Progress    Action = "progress"
	Final       Action = "final"
	Inquiry     Action = "inquiry"
	Reply       Action = "reply"
	Text        Action = "text"
	Acknowledge Action = "acknowledge"
	Silence     Action = "silence" // no officer answers, so the page must escalate
	Confirm     Action = "confirm" // the victim says that the traffic has ended
	Inject      Action = "inject"  // the party's officers are shown a text, and perhaps a log
)

// actions gives, for each action, the kind of its statement and the steps it may refer to.
var actions = map[Action]struct {
	kind hotline.Kind
	// of lists the actions of the earlier steps that a step with this action may refer to. Nil
	// allows any statement that was sent to the acting party.
	of []Action
	// opens is set if a step may refer to nothing, or to an inject of its party.
	opens bool
	words bool // whether a program needs a text to play the step
}{
	Detect:      {hotline.KindDetection, []Action{}, true, true},
	Assess:      {hotline.KindAssessment, []Action{Detect}, false, false},
	Alert:       {hotline.KindAlert, []Action{Assess}, true, true},
	Supplement:  {hotline.KindSupplement, []Action{Alert, Supplement, Progress}, false, true},
	Progress:    {hotline.KindProgress, []Action{Alert, Supplement, Progress}, false, true},
	Final:       {hotline.KindFinal, []Action{Alert, Supplement, Progress}, false, true},
	Inquiry:     {hotline.KindInquiry, nil, true, true},
	Reply:       {hotline.KindReply, []Action{Inquiry}, false, true},
	Text:        {hotline.KindText, nil, true, true},
	Acknowledge: {hotline.KindAcknowledgement, nil, false, false},
	Confirm:     {hotline.KindInformation, nil, false, false},
	Silence:     {0, nil, false, false},
	Inject:      {0, nil, true, true},
}

// Kind returns the kind of the action's statement; 0 for silence and an inject.
func (a Action) Kind() hotline.Kind { return actions[a].kind }

// mustBeAcknowledged reports whether the action's statement must be acknowledged.
func (a Action) mustBeAcknowledged() bool {
	r := a.Kind().Rules()
	return r != nil && r.OpensAck
}

// Step is one line of the timeline: an officer's act, and its time.
type Step struct {
	ID    string        `json:"id"`
	At    Millis        `json:"at_ms"` // time of the step after T0; see [Record.T0]
	Party hotline.Party `json:"party"`
	Do    Action        `json:"do"`
	// Of is the ID of an earlier step, whose statement this step's statement refers to.
	Of         string             `json:"of,omitempty"`
	Text       string             `json:"text,omitempty"`
	Precedence hotline.Precedence `json:"precedence"`
	// To narrows the addressees of a statement that opens an exchange; see [Script.To].
	To  []hotline.Party `json:"to,omitempty"`
	Log string          `json:"log,omitempty"` // of an inject: what the officer is to paste
	// ByHand is set for a statement that officers write at their desks. No program plays it.
	ByHand bool `json:"by_hand,omitempty"`
}

// Event names a step in the life of a statement that an expectation of the script waits for.
type Event string

// The milestones of a statement that a script can expect. Each comment says when the clock for that
// milestone starts.
const (
	Tendered Event = "tendered" // the statement is tendered; timed from its inject, or else T0
	Received Event = "received" // the statement is received; timed from its tender
	// the statement is acknowledged; timed from receipt, in the receiver's ledger
	Acknowledged Event = "acknowledged"
	Replied      Event = "replied" // a final reply is sent; timed from receipt
	// Escalated means that the party's group reports that no person acknowledged. It is timed from
	// receipt.
	Escalated Event = "escalated"
)

var events = []Event{Tendered, Received, Acknowledged, Replied, Escalated}

// Expectation is one event that should happen in time.
type Expectation struct {
	Of   string        `json:"of"` // the step that the expectation is about
	From hotline.Party `json:"from"`
	Is   Event         `json:"is"`
	// the time allowed; 0 takes it from the convention's terms
	Within Millis `json:"within_ms,omitempty"`
	// the precedence that the statement must have; 0 accepts any
	Precedence hotline.Precedence `json:"precedence,omitempty"`
}

// Pass holds the criteria for passing the exercise.
type Pass struct {
	OnTime  int `json:"on_time" toml:"on_time"` // percentage of the expectations that must be met in time
	Missing int `json:"missing" toml:"missing"` // most expected events that may fail to happen
}

// Script is an exercise that several parties agreed on.
type Script struct {
	Name     string
	Language string
	Scenario string
	Lead     hotline.Party   // the party that announces the exercise
	With     []hotline.Party // all other parties, sorted
	Lasts    Millis          // announced duration of the exercise
	// Grace is how long the exercise waits for late events after its last deadline.
	Grace  Millis
	Facts  hotline.Facts
	Steps  []Step // the script's steps, in order of time
	Expect []Expectation
	Pass   Pass
	Digest [32]byte // SHA-256 of the file, to which the other parties consent
	// Version is that of a built-in scenario, and otherwise 0. The texts of a built-in scenario are
	// keys of the codebook, so read them with [Script.Say].
	Version int
}

// HasInjects reports whether the script is for officers at their desks.
func (s *Script) HasInjects() bool {
	return slices.ContainsFunc(s.Steps, func(x Step) bool { return x.Do == Inject })
}

// Last returns the time of the script's last step, measured from its first.
func (s *Script) Last() Millis { return s.Steps[len(s.Steps)-1].At }

// Parties returns all parties of the exercise.
func (s *Script) Parties() []hotline.Party { return append([]hotline.Party{s.Lead}, s.With...) }

// Step finds a step by its id.
func (s *Script) Step(id string) *Step {
	i := slices.IndexFunc(s.Steps, func(x Step) bool { return x.ID == id })
	if i < 0 || id == "" {
		return nil
	}
	return &s.Steps[i]
}

// To lists the addressees of a step's statement.
func (s *Script) To(x *Step) []hotline.Party {
	switch of := s.Step(x.Of); {
	case x.Do.Kind() == 0 || !x.Do.Kind().Rules().Delivered:
		return nil
	case x.To != nil:
		return x.To
	case of != nil && (x.Do == Acknowledge || x.Do == Reply || x.Do == Confirm):
		return []hotline.Party{of.Party}
	case of != nil && of.Party == x.Party && s.To(of) != nil:
		return s.To(of)
	case x.Party == s.Lead:
		return s.With
	}
	return []hotline.Party{s.Lead}
}

// Notified lists the parties that an assessment names: those whom its alerts go to, or else all
// that an alert could go to.
func (s *Script) Notified(assessment *Step) (list []hotline.Party) {
	for i := range s.Steps {
		if x := &s.Steps[i]; x.Do == Alert && x.Of == assessment.ID {
			list = append(list, s.To(x)...)
		}
	}
	if list == nil {
		return s.To(&Step{Party: assessment.Party, Do: Alert})
	}
	return slices.Compact(slices.Sorted(slices.Values(list)))
}

// file is the TOML structure of a script.
type file struct {
	Name       string            `toml:"name"`
	Language   string            `toml:"language"`
	Scenario   string            `toml:"scenario"`
	Lead       string            `toml:"lead"`
	With       []string          `toml:"with"`
	Lasts      string            `toml:"lasts"`
	Grace      string            `toml:"grace"`
	Precedence string            `toml:"precedence"`
	Facts      factsFile         `toml:"facts"`
	Steps      []stepFile        `toml:"step"`
	Expect     []expectationFile `toml:"expect"`
	Pass       Pass              `toml:"pass"`
}

type factsFile struct {
	Nature   string   `toml:"nature"`
	Category string   `toml:"category"`
	Relation string   `toml:"relation"`
	Actor    string   `toml:"actor"`
	State    string   `toml:"state"`
	Sectors  []string `toml:"sectors"`
	Networks []string `toml:"networks"`
}

type stepFile struct {
	ID         string   `toml:"id"`
	At         string   `toml:"at"`
	Party      string   `toml:"party"`
	Do         string   `toml:"do"`
	Of         string   `toml:"of"`
	Text       string   `toml:"text"`
	To         []string `toml:"to"`
	Log        string   `toml:"log"`
	Precedence string   `toml:"precedence"`
}

type expectationFile struct {
	Of         string `toml:"of"`
	From       string `toml:"from"`
	Is         string `toml:"is"`
	Within     string `toml:"within"`
	Precedence string `toml:"precedence"`
}

var (
	plainName = lazy.Regexp(`^[a-z][a-z0-9-]{0,31}$`)
	stepName  = lazy.Regexp(`^[a-z][a-z0-9-]{0,15}$`)
)

// Read returns the script in a TOML text. Unknown keys are refused. The error is strict.Faults,
// each with its line.
func Read(text []byte) (*Script, error) {
	r := &scriptReader{out: new(Script)}
	var err error
	if r.File, err = strict.Read(text, MaxFile, &r.in); err != nil {
		return nil, err
	}
	r.parseHeader()
	r.parseScenarioFacts()
	r.parseSteps()
	r.parseExpectations()
	r.out.Pass = r.in.Pass
	if p := &r.out.Pass; !r.Has("pass.on_time") {
		p.OnTime = 100
	} else if p.OnTime < 0 || p.OnTime > 100 {
		r.Fault("pass.on_time", "on_time is 0 to 100 percent")
	}
	if r.out.Pass.Missing < 0 {
		r.Fault("pass.missing", "missing is not negative")
	}
	r.out.Digest = sha256.Sum256(text)
	if err := r.Err(); err != nil {
		return nil, err
	}
	return r.out, nil
}
