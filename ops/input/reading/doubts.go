package reading

import (
	"slices"
	"strings"

	"example.org/hotline/ops/input/reading/assign"
	"example.org/hotline/ops/input/reading/correction"
	"example.org/hotline/ops/input/reading/values"
)

// Doubt is a kind of line in a log that is not counted until a person has answered. One answer
// serves all such lines.
type Doubt struct {
	Kind  DoubtKind
	Lines int // how many are held; a line may have several doubts

	// The first such line. An attacker may have written its text, which is shortened.
	Line int
	Text string
	// Row is how that line would be read. It is empty for DoubtRoles.
	Row Row
	// Question has the line's fields for DoubtRoles, so that a person can give any roles. It is nil
	// if the doubt is only about a forwarded address.
	Question *assign.Question

	// Ways are the answers to offer. None is a default, and the last leaves the lines out. A person
	// may also answer DoubtZone with [correction.SetZone], and DoubtDay with [correction.SetDate].
	Ways []Way

	key string
}

// Name returns the word for the doubt's kind of line that manuals and answers use.
func (d *Doubt) Name() string {
	if d.key == forwardedKey {
		return forwardedKey
	}
	return string(d.Kind)
}

// Way is one answer to a doubt.
type Way struct {
	Action Action
	Answer string // one line, for [StreamOptions]
	// Source and Target are the addresses that the doubt's first line would give, for DoubtRoles.
	Source, Target string
	// Chain has the forwarded addresses among which a further doubt chooses the source, if any.
	Chain []string
}

// Action is what an answer does with the lines in doubt.
type Action string

// The actions.
const (
	CountThem     Action = "count" // as Doubt.Row shows
	Swap          Action = "swap"  // count them, with source and target swapped
	LeaveOut      Action = "leave-out"
	Multiply      Action = "multiply" // count each as often as the number before it says
	UseRoles      Action = "roles"
	UseFirst      Action = "first" // the first forwarded address is the source
	UseLast       Action = "last"
	UseSecondLast Action = "second-last" // behind two proxies, the last one is the outer proxy
	UseUTC        Action = "utc"
	UseDayFirst   Action = "day-first"
	UseMonthFirst Action = "month-first"
)

// decisions has the actions that an answer applies to all lines of a doubt.
var decisions = []Action{CountThem, Swap, LeaveOut, Multiply, UseFirst, UseLast, UseSecondLast}

// maxRoleDoubts limits the layouts that one reading asks about. The lines of any others are unread
// until some of these are answered.
const maxRoleDoubts = 16

// parseAnswers separates the decisions about whole kinds of lines from the reader's corrections.
func parseAnswers(answers []string) (decided map[string]Action, corrections []string) {
	decided = map[string]Action{}
	for line := range strings.Lines(strings.Join(answers, "\n")) {
		words := strings.Fields(strings.TrimPrefix(strings.TrimSpace(line), correction.Prefix))
		if len(words) == 2 && slices.Contains(decisions, Action(words[0])) && !correction.IsAboutKind(words) {
			decided[words[1]] = Action(words[0])
		} else if len(words) > 0 {
			corrections = append(corrections, correction.Prefix+" "+strings.Join(words, " "))
		}
	}
	return decided, corrections
}

// decision returns the way that applies an action to all lines of the doubt.
func (d *Doubt) decision(a Action) Way {
	return Way{Action: a, Answer: correction.Prefix + " " + string(a) + " " + d.key}
}

// offer sets the ways of a doubt.
func (d *Doubt) offer() {
	switch d.Kind {
	case DoubtRoles:
		for _, r := range d.Question.Readings() {
			d.Ways = append(d.Ways, Way{UseRoles, r.Answer, r.Source, r.Target, r.Chain})
		}
	case DoubtDirection, DoubtOutgoing:
		d.Ways = []Way{d.decision(CountThem), d.decision(Swap)}
	case DoubtAnswers, DoubtDay:
		d.Ways = []Way{d.decision(CountThem)}
	case DoubtNumbers:
		d.Ways = []Way{d.decision(Multiply), d.decision(CountThem)}
	case DoubtZone:
		d.Ways = []Way{{Action: UseUTC, Answer: correction.SetZone("UTC")}}
	case DoubtDayOrder:
		d.Ways = []Way{{Action: UseDayFirst, Answer: correction.DayFirst}, {Action: UseMonthFirst, Answer: correction.MonthFirst}}
	}
	leave := d.decision(LeaveOut)
	if d.Kind == DoubtRoles && d.Question.Kind != "" {
		// Other lines of the layout may be about attackers, although the example is not.
		leave.Answer = correction.LeaveOutKind(d.Question.Kind)
	}
	d.Ways = append(d.Ways, leave)
}

// doubtOf returns the doubt that covers a key, or nil.
func (s *stream) doubtOf(key string) *Doubt {
	if i := slices.IndexFunc(s.Doubts, func(d *Doubt) bool { return assign.Covers(d.key, key) }); i >= 0 {
		return s.Doubts[i]
	}
	return nil
}

func (s *stream) addDoubt(d *Doubt) *Doubt {
	d.offer()
	s.Doubts = append(s.Doubts, d)
	return d
}

// holdForRoles counts a record without certain roles. It fails if there is no room to ask.
func (s *stream) holdForRoles(r *assign.Record) bool {
	q := s.records.Ask(r, s.context.Territory())
	if counts, isDecided := s.records.Corrections.Counts(q.Kind); isDecided && !counts {
		s.LeftOut++
		return true
	}
	for key, action := range s.decided {
		if action == LeaveOut && assign.Covers(key, q.Layout) {
			s.LeftOut++
			return true
		}
	}
	d := s.doubtOf(q.Layout)
	if d == nil && len(s.Doubts) >= maxRoleDoubts {
		return false
	}
	if d == nil {
		// The answer about a line with more addresses also serves those with fewer.
		d = &Doubt{Kind: DoubtRoles, Line: r.Line, Text: q.Text, Question: q, key: q.Layout}
		s.Doubts = slices.DeleteFunc(s.Doubts, func(fewer *Doubt) bool {
			isCovered := assign.Covers(d.key, fewer.key)
			if isCovered {
				d.Lines += fewer.Lines
			}
			return isCovered
		})
		s.addDoubt(d)
	}
	d.Lines++
	s.Held++
	return true
}

// decide returns what to do with a row, or "" if it must wait for an answer. again is set if
// another row of its line waits already.
func (s *stream) decide(row *Row, text string, again bool) Action {
	kinds := row.Doubts()
	isLeftOut := func(kind DoubtKind) bool { return s.decided[string(kind)] == LeaveOut }
	if row.IsOurAnswer() || slices.ContainsFunc(kinds, isLeftOut) {
		return LeaveOut
	}
	action, waits := CountThem, false
	for _, kind := range kinds {
		// Only a correction says what the zone or the order is.
		decided := s.decided[string(kind)]
		if decided == Multiply && kind == DoubtNumbers {
			row.Count = max(row.Count, row.leading)
			continue
		}
		if (decided == CountThem || decided == Swap) && kind != DoubtZone && kind != DoubtDayOrder {
			if decided == Swap {
				action = Swap
			}
			continue
		}
		waits = true
		d := s.doubtOf(string(kind))
		if d == nil {
			d = s.addDoubt(&Doubt{Kind: kind, Line: row.Line, Text: values.Shorten(text), Row: *row, key: string(kind)})
		}
		if !again || d.Lines == 0 {
			d.Lines++
		}
	}
	if waits {
		return ""
	}
	return action
}
