package ladder

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/strict"
)

// rungList is one of the two rung lists of a ladder file, "owing" or "receiving", while it is
// checked.
type rungList struct {
	r     *ladderReader
	name  string
	in    []rungFile
	term  time.Duration // the time limit against which delays are measured; 0: none given
	after []time.Duration
	told  bool // whether an error about the time limit has been recorded already
}

// parseRungs validates and converts the file's "owing" or "receiving" rungs, as name says.
func (r *ladderReader) parseRungs(name string, in []rungFile, t *timeLimitTable, duties []hotline.Duty) []hotline.Rung {
	s := &rungList{r: r, name: name, in: in}
	if len(in) == 0 || len(in) > hotline.MaxRungs {
		r.Fault(name+"[0]", "%s has %d rungs: give 1 to %d, each with the officers to wake", name,
			len(in), hotline.MaxRungs)
		return nil
	}
	earlier := r.faultCount()
	if t != nil {
		s.checkLadderTimeLimit(t, duties)
	}
	var out []hotline.Rung
	for i := range in {
		out = append(out, s.parseRung(i, out))
	}
	if r.faultCount() == earlier { // faults elsewhere in the file do not hide those of this side
		s.checkRungAtDeadline(out)
		s.checkFirstRung(out)
		s.checkRepeats(out)
	}
	return out
}

func (r *ladderReader) faultCount() int {
	var faults strict.Faults
	errors.As(r.Err(), &faults)
	return len(faults)
}

func (s *rungList) fieldPath(i int, key string) string {
	return fmt.Sprintf("%s[%d].%s", s.name, i, key)
}

func (s *rungList) reportError(i int, key, format string, args ...any) {
	s.r.Fault(s.fieldPath(i, key), "%s rung %d: %s", s.name, i+1, fmt.Sprintf(format, args...))
}

func (s *rungList) checkLadderTimeLimit(t *timeLimitTable, duties []hotline.Duty) {
	path := "term." + s.name
	var names []string
	for _, d := range duties {
		names = append(names, d.String())
	}
	if !slices.Contains(names, t.Duty) {
		s.r.Fault(path+".duty", "the %s side serves no duty %q, but %s", s.name, t.Duty, strings.Join(names, ", "))
	}
	if hotline.PrecedenceByName(t.Precedence) == 0 {
		s.r.Fault(path+".precedence", "precedence %q is none of FLASH, IMMEDIATE, PRIORITY, ROUTINE", t.Precedence)
	}
	d, err := parseDuration(t.Is)
	if err != nil || d < time.Second || d > 90*24*time.Hour {
		// CORE §6.4 allows a time limit from one second to 90 days.
		s.told = true
		s.r.Fault(path+".is", "the term is %q: write a length of time, 1s to 2160h", t.Is)
		return
	}
	s.term = d
}

func (s *rungList) parseRung(i int, before []hotline.Rung) hotline.Rung {
	in := &s.in[i]
	place, placed := s.rungPermille(i)
	out := hotline.Rung{Office: in.Office, Targets: in.Targets, Permille: place}
	switch {
	case in.Office == "":
		s.reportError(i, "office", "office is missing: name the office that the rung wakes, such as desk or director")
	case len(in.Office) > hotline.MaxRoleName:
		s.reportError(i, "office", "the office has %d letters, at most %d", len(in.Office), hotline.MaxRoleName)
	}
	switch {
	case !placed:
	case place > hotline.MaxPermille:
		s.reportError(i, s.delayOrPermilleKey(i), "it stands at %d permille of the term, at most %d", place,
			hotline.MaxPermille)
	case i > 0 && before[i-1].Permille >= place:
		s.reportError(i, s.delayOrPermilleKey(i), "it stands at %d permille, not above the %d of the rung before",
			out.Permille, before[i-1].Permille)
	}
	s.checkTargets(i)
	out.Repeat = s.parseRepeatInterval(i)
	return out
}

func (s *rungList) delayOrPermilleKey(i int) string {
	if s.in[i].Permille != nil {
		return "permille"
	}
	return "delay"
}

// rungPermille returns the position of rung i in thousandths of the time limit; ok is false if the
// file gives no valid one.
func (s *rungList) rungPermille(i int) (permille uint64, ok bool) {
	in := &s.in[i]
	given := s.r.Has(s.fieldPath(i, "delay"))
	switch {
	case (in.Permille != nil) == given:
		s.reportError(i, "", "give either permille or delay")
		return 0, false
	case i > 0 && given == (s.in[0].Permille != nil):
		s.reportError(i, s.delayOrPermilleKey(i), "this side's first rung has no %s: use one way throughout",
			s.delayOrPermilleKey(i))
		return 0, false
	case !given:
		return *in.Permille, true
	case s.term == 0:
		s.reportMissingTimeLimit(i, "delay")
		return 0, false
	}
	d, err := parseDuration(in.Delay)
	if err != nil || in.Delay == "" {
		s.reportError(i, "delay", "delay %q is no length of time, as 3m or 90s", in.Delay)
		return 0, false
	}
	if len(s.after) > 0 {
		d += s.after[len(s.after)-1]
	}
	s.after = append(s.after, d)
	return uint64(math.Round(float64(d) * hotline.Deadline / float64(s.term))), true
}

// reportMissingTimeLimit records, once, the error that a delay is given without a time limit to
// measure it against.
func (s *rungList) reportMissingTimeLimit(i int, key string) {
	if !s.told {
		s.told = true
		s.reportError(i, key, "the %s is a length of time, which needs the term of the duty: give [term.%s]",
			key, s.name)
	}
}

func (s *rungList) checkTargets(i int) {
	in := &s.in[i]
	if len(in.Targets) == 0 {
		s.reportError(i, "targets", "it has no targets: give officers by role name and rotas by name")
		return
	}
	var people []string
	for j, name := range in.Targets {
		if slices.Contains(in.Targets[:j], name) {
			s.reportError(i, "targets", "%s stands there twice", name)
		}
		if k := slices.IndexFunc(s.r.Rotas, func(x rotaFile) bool { return x.Name == name }); k >= 0 {
			people = append(people, s.r.Rotas[k].officerNames()...)
			continue
		}
		people = append(people, name)
		if plainName().MatchString(name) {
			s.reportError(i, "targets", "there is no rota %s", name)
		} else {
			s.r.checkOfficerPageable(s.fieldPath(i, "targets"), name)
		}
	}
	slices.Sort(people)
	if n := len(slices.Compact(people)); n > hotline.MaxTargets {
		s.reportError(i, "targets", "with its rotas %d people stand on it, at most %d", n, hotline.MaxTargets)
	}
}

func (s *rungList) parseRepeatInterval(rungIndex int) (permilleOfTimeLimit uint64) {
	in := &s.in[rungIndex]
	if !s.r.Has(s.fieldPath(rungIndex, "repeat")) {
		return 0
	}
	d, err := parseDuration(in.Repeat)
	permille := math.Round(float64(d) * hotline.Deadline / float64(max(s.term, 1)))
	switch {
	case err != nil || in.Repeat == "":
		s.reportError(rungIndex, "repeat", "repeat %q is no length of time, as 60s", in.Repeat)
	case d < hotline.MinRepeatPause:
		s.reportError(rungIndex, "repeat", "repeat %s is shorter than %s: people could not answer between",
			strict.FormatDuration(d), hotline.MinRepeatPause)
	case s.term == 0:
		s.reportMissingTimeLimit(rungIndex, "repeat")
	case permille < hotline.MinRepeat || permille > hotline.MaxPermille:
		s.reportError(rungIndex, "repeat",
			"repeat %s is not between a hundredth of the term of %s and ten times as much",
			strict.FormatDuration(d), strict.FormatDuration(s.term))
	default:
		return uint64(permille)
	}
	return 0
}

// checkRungAtDeadline records a fault unless exactly one rung is at the deadline: the delays up to
// that rung must add up to the term.
func (s *rungList) checkRungAtDeadline(rungs []hotline.Rung) {
	marked := -1
	for i := range s.in {
		switch {
		case !s.in[i].Overdue:
		case marked >= 0:
			s.reportError(i, "overdue", "rung %d is marked overdue already", marked+1)
			return
		default:
			marked = i
		}
	}
	if marked < 0 && len(s.after) > 0 {
		s.reportError(len(s.in)-1, "",
			"no rung of this side is marked: write overdue = true on the one at the deadline")
		return
	}
	if marked >= 0 && len(s.after) > 0 {
		switch d := s.after[marked]; {
		case d > s.term:
			s.reportError(marked, "delay",
				"the delays up to the deadline come to %s, longer than the term of %s that they serve",
				strict.FormatDuration(d), strict.FormatDuration(s.term))
			return
		case d < s.term:
			s.reportError(marked, "delay",
				"the delays up to the deadline come to %s, and the term that they serve is %s: %s are missing",
				strict.FormatDuration(d), strict.FormatDuration(s.term), strict.FormatDuration(s.term-d))
			return
		}
	}
	at := slices.IndexFunc(rungs, func(r hotline.Rung) bool { return r.Permille == hotline.Deadline })
	switch {
	case at < 0:
		s.reportError(len(s.in)-1, "permille", "no rung of this side stands at the deadline, 1000 permille")
	case marked >= 0 && marked != at:
		s.reportError(marked, "overdue", "it is marked overdue, but the deadline is 1000 permille")
	}
}

// checkFirstRung records a fault unless the first rung wakes an officer in time: at once on the
// receiving side, before the deadline on the owing side.
func (s *rungList) checkFirstRung(rungs []hotline.Rung) {
	switch {
	case s.name == "receiving" && rungs[0].Permille != 0:
		s.reportError(0, s.delayOrPermilleKey(0),
			"no officer is woken when a statement arrives: let the first rung stand at 0")
	case s.name == "owing" && rungs[0].Permille >= hotline.Deadline:
		s.reportError(0, s.delayOrPermilleKey(0), "no officer is reminded before the deadline: add a rung before it")
	}
}

func (s *rungList) checkRepeats(rungs []hotline.Rung) {
	for i := range rungs[:len(rungs)-1] {
		if wait := rungs[i+1].Permille - rungs[i].Permille; rungs[i].Repeat >= wait {
			s.reportError(i, "repeat", "it never repeats: the next rung follows after %s",
				strict.FormatDuration(s.term*time.Duration(wait)/hotline.Deadline))
		}
	}
}
