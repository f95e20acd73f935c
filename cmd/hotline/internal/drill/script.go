// Package drill plays and judges scripted exercises. Start at [Script]. There are three steps:
//
//  1. [Read] parses the script that the parties agreed on (script*.go).
//  2. [Play] plays one officer's steps, and [EvaluateLog] collects the exercise's statements from
//     the log (play*.go). Only this step signs or sends anything.
//  3. [Evaluate] checks a [Record] of one party's ledger for whether the expected events happened
//     in time (evaluate.go).
package drill

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"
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
)

// Millis is a duration in milliseconds.
type Millis int64

func (m Millis) String() string { return (time.Duration(m) * time.Millisecond).String() }

// Action is what an officer does at a step.
type Action string

// The actions of a drill step. Each except Silence sends one statement.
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
)

// actions gives, for each action, the kind of its statement, the steps it may refer to, and whether
// it is reserved for the lead party.
var actions = map[Action]struct {
	kind hotline.Kind
	// of lists the actions of the earlier steps that a step with this action may refer to. Nil
	// allows any statement that was sent to the acting party.
	of    []Action
	leads bool
	words bool // whether a step with this action must give a text
}{
	Detect:      {hotline.KindDetection, []Action{}, true, true},
	Assess:      {hotline.KindAssessment, []Action{Detect}, true, false},
	Alert:       {hotline.KindAlert, []Action{Assess}, true, true},
	Supplement:  {hotline.KindSupplement, []Action{Alert, Supplement, Progress}, true, true},
	Progress:    {hotline.KindProgress, []Action{Alert, Supplement, Progress}, true, true},
	Final:       {hotline.KindFinal, []Action{Alert, Supplement, Progress}, true, true},
	Inquiry:     {hotline.KindInquiry, nil, false, true},
	Reply:       {hotline.KindReply, []Action{Inquiry}, false, true},
	Text:        {hotline.KindText, nil, false, true},
	Acknowledge: {hotline.KindAcknowledgement, nil, false, false},
	Silence:     {0, nil, false, false},
}

// Kind returns the kind of the action's statement; 0 for silence.
func (a Action) Kind() hotline.Kind { return actions[a].kind }

// mustBeAcknowledged reports whether the action's statement must be acknowledged.
func (a Action) mustBeAcknowledged() bool {
	r := a.Kind().Rules()
	return r != nil && r.OpensAck
}

// Step is one line of the timeline: an officer's act, and its time.
type Step struct {
	ID    string        `json:"id"`
	At    Millis        `json:"at_ms"` // time of the step after T0, the first step's detection
	Party hotline.Party `json:"party"`
	Do    Action        `json:"do"`
	// Of is the ID of an earlier step, whose statement this step's statement refers to.
	Of         string             `json:"of,omitempty"`
	Text       string             `json:"text,omitempty"`
	Precedence hotline.Precedence `json:"precedence"`
}

// Event names a step in the life of a statement that an expectation of the script waits for.
type Event string

// The milestones of a statement that a script can expect. Each comment says when the clock for that
// milestone starts.
const (
	Tendered Event = "tendered" // the statement is tendered; timed from T0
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
	Lead     hotline.Party   // the party that announces the exercise and opens its case
	With     []hotline.Party // all other parties, sorted
	Lasts    Millis          // announced duration of the exercise
	// Grace is how long the exercise waits for late events after its last deadline.
	Grace  Millis
	Facts  hotline.Facts
	Steps  []Step // the script's steps, in order of time
	Expect []Expectation
	Pass   Pass
	Digest [32]byte // SHA-256 of the file, to which the other parties consent
}

// Parties returns all parties of the exercise.
func (s *Script) Parties() []hotline.Party { return append([]hotline.Party{s.Lead}, s.With...) }

// Step finds a step by its id.
func (s *Script) Step(id string) *Step {
	i := slices.IndexFunc(s.Steps, func(x Step) bool { return x.ID == id })
	if i < 0 {
		return nil
	}
	return &s.Steps[i]
}

// To lists the addressees of a step's statement.
func (s *Script) To(x *Step) []hotline.Party {
	switch of := s.Step(x.Of); {
	case of == nil || x.Do == Assess || x.Do == Silence:
		return nil
	case x.Do == Acknowledge || x.Do == Reply:
		return []hotline.Party{of.Party}
	case x.Party == s.Lead:
		return s.With
	}
	return []hotline.Party{s.Lead}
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
	ID         string `toml:"id"`
	At         string `toml:"at"`
	Party      string `toml:"party"`
	Do         string `toml:"do"`
	Of         string `toml:"of"`
	Text       string `toml:"text"`
	Precedence string `toml:"precedence"`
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
	return r.out, r.Err()
}

// marker matches the "[drill …]" mark that ends every exercise text and names its script and step.
var marker = lazy.Regexp(`\[drill ([0-9a-f]{12})/([a-z][a-z0-9-]{0,15})\]$`)

// Mark returns a statement's text with the mark of script and step at its end.
func (s *Script) Mark(text, step string) string {
	return strings.TrimSpace(text + " [drill " + s.Short() + "/" + step + "]")
}

// Short returns the prefix of the script's digest that appears in the "[drill …]" mark of its
// statements.
func (s *Script) Short() string { return hex.EncodeToString(s.Digest[:6]) }

// ReadMark returns script and step from the mark at the end of a text; ok is false without a mark.
func ReadMark(text string) (script, step string, ok bool) {
	m := marker().FindStringSubmatch(text)
	if m == nil {
		return "", "", false
	}
	return m[1], m[2], true
}

// announced is the label that precedes the script's digest in the announcement of an exercise.
const announced = "Script, SHA-256: "

// Announce returns the text that announces the exercise to the other parties: its name, lead and
// scenario, and the script's digest.
func (s *Script) Announce() string {
	return "Exercise " + s.Name + ", led by " + string(s.Lead) +
		". Every statement of it bears the status EXERCISE.\n\n" +
		strings.TrimSpace(s.Scenario) + "\n\n" + announced + hex.EncodeToString(s.Digest[:])
}

// Announces reports whether statementText is the announcement of this script.
func (s *Script) Announces(statementText string) (isAnnouncement bool) {
	return strings.HasSuffix(statementText, "\n"+announced+hex.EncodeToString(s.Digest[:]))
}
