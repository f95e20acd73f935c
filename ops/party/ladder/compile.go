package ladder

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/rota"
	"example.org/hotline/ops/input/strict"
)

// Setting holds the current time and the documents against which a ladder is checked.
type Setting struct {
	Now hotline.Time
	// Directory is the party's directory. If it is nil, the officers are not checked.
	Directory *hotline.Directory
	// Terms are those of the convention in force. If nil, the ladder is not checked against them.
	Terms *hotline.Terms
	// Seat is the seat that the ladder serves, or 0 for the party as a whole.
	Seat hotline.Seats
	// InForce is the ladder that the file replaces, or nil. If the file's rotas begin later, the
	// watches of InForce stay until then.
	InForce *hotline.Ladder
	// CheckOnly lets the rotas begin later without InForce. Such a ladder is not fit to be signed.
	CheckOnly bool
}

// Compile returns the ladder of a TOML file, ready to be signed. The number is 0 if the file gives
// none: submitting the ladder fills in the next number. The error is Faults, each with its line.
func Compile(text []byte, in Setting) (*hotline.Ladder, error) {
	r, err := decodeLadderFile(text)
	if err != nil {
		return nil, err
	}
	if !hotline.Party(r.Party).Valid() {
		r.Fault("party", "party %q is no party's code: write your own, as XA", r.Party)
		return nil, r.Err() // officers cannot be checked without the party's code
	}
	r.markEndedSubstitutions(in.Now)
	r.checkEachTOMLTable()
	l := &hotline.Ladder{Number: r.Number}
	l.Owing = r.parseRungs("owing", r.Owing, r.Term.Owing, Owing())
	l.Receiving = r.parseRungs("receiving", r.Receiving, r.Term.Receiving, Receiving())
	if err := r.Err(); err != nil {
		return nil, err
	}
	r.expandContactsAndRotas(l, in)
	expanded := r.Sound()
	if in.Directory != nil {
		r.checkAgainstDirectory(l, in)
	}
	if expanded {
		r.checkRungsAddOfficers(l, "owing", l.Owing)
		r.checkRungsAddOfficers(l, "receiving", l.Receiving)
	}
	if in.Terms != nil {
		r.checkTermAgainstConvention("owing", r.Term.Owing, in.Terms)
		r.checkTermAgainstConvention("receiving", r.Term.Receiving, in.Terms)
	}
	if r.Sound() && l.From > in.Now && in.InForce != nil {
		r.keepWatchesInForce(l, in)
	}
	if err := r.Err(); err != nil {
		return nil, err
	}
	return l, r.validateCompiled(l)
}

// markEndedSubstitutions marks the covers that ended before the rotas begin. Later checks skip such
// a cover, so its officers and shifts may be gone.
func (r *ladderReader) markEndedSubstitutions(now hotline.Time) {
	begins := now.Std().Truncate(time.Minute)
	if !r.file.From.IsZero() {
		begins = r.file.From
	}
	for i := range r.Rotas {
		zone, err := time.LoadLocation(r.Rotas[i].Zone)
		if err != nil {
			continue // checkRota reports the invalid time zone.
		}
		for j := range r.Rotas[i].Covers {
			c := &r.Rotas[i].Covers[j]
			c.over = !c.Until.at.IsZero() && !c.Until.inZone(zone).After(begins)
		}
	}
}

// expandContactsAndRotas adds each officer's page channels to the ladder, and expands the file's
// rotas into explicit watches.
func (r *ladderReader) expandContactsAndRotas(l *hotline.Ladder, in Setting) {
	for _, o := range r.Officers {
		rota.AddContact(l, o.Name, o.Channels)
	}
	if len(r.Rotas) == 0 {
		return
	}
	l.From = in.Now - in.Now%rota.Minute
	if !r.file.From.IsZero() {
		l.From = hotline.TimeOf(r.file.From)
	}
	l.Until = l.From + hotline.Time(r.Days)*24*60*rota.Minute
	switch {
	case l.From > in.Now && !r.mayBeginAt(l.From, in):
		r.Fault("from", "the rotas begin only at %s: until then everybody in them would be woken; first plan the watches until then, in rotas of the same names",
			formatUTC(l.From))
	case l.Until <= in.Now:
		r.Fault("days", "the rotas ended at %s: write a later from, or more days", formatUTC(l.Until))
	case l.From <= 0:
		r.Fault("from", "from lies before 1970")
	default:
		for i := range r.Rotas {
			l.Rotas = append(l.Rotas, r.expandRota(i, int64(l.From/rota.Minute), int64(l.Until/rota.Minute)))
		}
		slices.SortFunc(l.Rotas, func(a, b hotline.Rota) int { return strings.Compare(a.Name, b.Name) })
	}
}

func (r *ladderReader) checkAgainstDirectory(l *hotline.Ladder, documents Setting) {
	d := documents.Directory
	if string(d.Party) != r.Party {
		r.Fault("party", "the file is of %s, the directory of %s", r.Party, d.Party)
		return
	}
	for i, o := range r.Officers {
		path := fmt.Sprintf("officer[%d].name", i)
		switch at := d.OfficerByName(o.Name); {
		case at == nil:
			r.Fault(path, "%s is no officer of directory %d of %s", o.Name, d.Number, d.Party)
		case at.Revoked != 0 || documents.Now < at.From || documents.Now >= at.Until:
			r.Fault(path, "the key of %s is not in force", o.Name)
		case at.Until < l.Until:
			r.Fault(path, "the key of %s ends on %s, before the rotas do: take fewer days, or renew the key first",
				o.Name, formatUTC(at.Until))
		}
	}
	r.checkFirstRungs(l, documents)
}

func (r *ladderReader) checkFirstRungs(l *hotline.Ladder, documents Setting) {
	if d := documents.Directory; r.Sound() {
		r.checkFirstRungAuthorised(l, d, "owing", l.Owing[0], hotline.KindAssessment, 0, "assess")
		r.checkFirstRungAuthorised(l, d, "receiving", l.Receiving[0], hotline.KindAcknowledgement,
			documents.Seat, "acknowledge")
	}
}

// checkFirstRungAuthorised records an error if at any time no officer on the first rung has the
// role and seat for the duty: the page would wake only people who may not act.
func (r *ladderReader) checkFirstRungAuthorised(l *hotline.Ladder, d *hotline.Directory, rungListKey string,
	rung hotline.Rung, kind hotline.Kind, seat hotline.Seats, actionForError string) {
	roles := kind.Rules().Authors[0]
	for _, t := range rota.Handovers(l) {
		if rota.Signers(d, l.OnCall(rung.Targets, t), kind, seat) == nil {
			when := ""
			if t != 0 {
				// The time is zero for a ladder without rotas, and is then left out of the message.
				when = " at " + formatUTC(t)
			}
			needs := "the role " + string(roles[0])
			if seat != 0 {
				needs += " in " + seat.InWords()
			}
			r.Fault(rungListKey+"[0].targets", "%s rung 1: no officer on it may %s%s: that needs %s",
				rungListKey, actionForError, when, needs)
			return
		}
	}
}

// checkRungsAddOfficers records an error if a rung up to the deadline pages nobody new. Two cases
// are allowed: after the deadline a rung may page the same officers another way, and during a
// handover, when both shifts are on call, there may be nobody left to add.
func (r *ladderReader) checkRungsAddOfficers(l *hotline.Ladder, rungListKey string, rungs []hotline.Rung) {
	var handover time.Duration
	for _, x := range r.Rotas {
		d, _ := parseDuration(x.Overlap) // the overlap was validated earlier
		handover = max(handover, d)
	}
	times := append(rota.Handovers(l), l.Until)
	for i := 1; i < len(rungs) && rungs[i].Permille <= hotline.Deadline; i++ {
		same := func(t hotline.Time) bool { return rota.AddsNobody(l, rungs, i, t) }
		var since hotline.Time
		for j, t := range times[:len(times)-1] {
			if j == 0 || !same(times[j-1]) {
				since = t
			}
			if same(t) && (len(r.Rotas) == 0 || times[j+1]-since > hotline.Time(handover.Milliseconds())) {
				r.Fault(fmt.Sprintf("%s[%d].targets", rungListKey, i),
					"%s rung %d: %s wakes only officers of the rung before: name a further officer%s",
					rungListKey, i+1, rungErrorPrefix(l, since), r.suggestRungRemoval(rungListKey, rungs, i))
				break
			}
		}
	}
}

// suggestRungRemoval says how to correct rung i, which adds nobody, without a further officer, or
// returns "". The first rung and the one at the deadline cannot be removed.
func (r *ladderReader) suggestRungRemoval(rungListKey string, rungs []hotline.Rung, i int) string {
	if rungs[i].Permille == hotline.Deadline {
		i--
	}
	switch {
	case i == 0 && len(rungs[0].Targets) == 1:
		return ""
	case i == 0:
		return ", or take one of them off rung 1"
	case r.Has(fmt.Sprintf("%s[%d].delay", rungListKey, i)):
		return fmt.Sprintf(", or remove rung %d and add its delay to the next", i+1)
	}
	return fmt.Sprintf(", or remove rung %d", i+1)
}

// rungErrorPrefix returns the opening words of an error message, with the time if the ladder has
// rotas.
func rungErrorPrefix(l *hotline.Ladder, t hotline.Time) string {
	if len(l.Rotas) == 0 {
		return "it"
	}
	return "at " + formatUTC(t) + " it"
}

func (r *ladderReader) checkTermAgainstConvention(name string, t *timeLimitTable, terms *hotline.Terms) {
	if t == nil {
		return
	}
	d, _ := parseDuration(t.Is) // the duration was validated when the rungs were parsed
	for _, x := range duties {
		switch is := x.term(terms, hotline.PrecedenceByName(t.Precedence)); {
		case x.duty.String() != t.Duty || is == d.Milliseconds():
		case is == 0:
			r.Fault("term."+name+".duty", "the convention in force gives %s no term for %s", t.Duty, t.Precedence)
		default:
			r.Fault("term."+name+".is", "the convention in force gives %s %s for %s, not %s", t.Duty,
				strict.FormatDuration(time.Duration(is)*time.Millisecond), t.Precedence, strict.FormatDuration(d))
		}
	}
}

// validateCompiled validates the finished ladder by the protocol's rules. These errors have no line
// number.
func (r *ladderReader) validateCompiled(l *hotline.Ladder) error {
	whole := *l
	whole.Number = max(1, whole.Number) // the real number replaces 0 when the ladder is submitted
	var refusal *hotline.Refusal
	if err := whole.Validate(); errors.As(err, &refusal) {
		return strict.Faults{{Line: 1, Text: refusal.Text}}
	} else if err != nil {
		return strict.Faults{{Line: 1, Text: err.Error()}}
	}
	if n := len(hotline.MustMarshal(&whole)); n > rota.MaxBody {
		return strict.Faults{{Line: r.Line("days"),
			Text: fmt.Sprintf("the ladder is %d bytes when it is signed, at most %d: take fewer days", n, rota.MaxBody)}}
	}
	return nil
}
