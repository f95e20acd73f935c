package words

import (
	"fmt"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/seq"
)

// Command returns the command line that takes a step other than a reply.
func Command(s *casefile.Step) string {
	id := s.About.ID.Short()
	switch to := s.Addressee(); {
	case s.Do == casefile.PassSources:
		return fmt.Sprintf("hotline send information --case %s --to %s --onward %s --text TEXT", id, to, s.Origin.Short())
	case s.Do == casefile.PassNews && s.Untold.LifeAtRisk:
		return PhraseCommand(to, s.About, casefile.PhraseLives)
	case s.Do == casefile.PassNews:
		return fmt.Sprintf("hotline inquire --case %s --to %s --request stop --question TEXT", id, to)
	case s.Corrects():
		return correctionCommand(id, s.Wrong)
	case s.Early:
		return "hotline send supplement " + id + " --traffic " + s.Untold.Says.String()
	}
	switch s.Form {
	case hotline.KindInformation:
		if len(s.About.To) > 1 && s.About.From != s.Party {
			id += " --to " + string(s.Party)
		}
		if s.Do == casefile.Relay {
			return "hotline confirm " + id + " --traffic continues"
		}
		if s.Do == casefile.RelayEnd {
			return "hotline confirm " + id + " --traffic ended"
		}
		return "hotline confirm " + id + " --traffic ended|continues"
	case hotline.KindText:
		to := s.About.From
		if s.Do == casefile.LookAgain || s.Do == casefile.AwaitEnd {
			to = s.Party // the subject may be ours
		}
		return fmt.Sprintf("hotline send text --to %s --re %s --text TEXT", to, id)
	case hotline.KindInquiry:
		return "hotline inquire --onward " + s.About.Re.Short()
	case hotline.KindSupplement:
		return correctionCommand(id, nil)
	case hotline.KindRetract:
		return "hotline retract " + id + " --reason mistaken --text TEXT"
	}
	return "hotline show " + id
}

// correctionCommand returns the command line that takes back values. It has a placeholder if they
// are not known.
func correctionCommand(id string, wrong []string) string {
	if len(wrong) == 0 {
		wrong = []string{"VALUE"}
	}
	return "hotline send supplement " + id + " --wrong " + strings.Join(seq.Map(wrong, strict.Shell), " --wrong ")
}

// PhraseCommand returns the command line that sends a fixed phrase in the case of a statement.
func PhraseCommand(to hotline.Party, about *casefile.Statement, phrase string) string {
	return fmt.Sprintf("hotline send text --to %s --re %s --text %q", to, about.ID.Short(), phrase)
}

// NeedsCase reports whether a task may be about a follow-up or a part of a correction, so that
// its case is worth reading.
func NeedsCase(t *Task) bool {
	if t.Case == nil || t.Header == nil {
		return false
	}
	if t.Class == hotline.DutyAwait || t.Class == hotline.DutyDeliver {
		return t.Header.Reason == "mistaken"
	}
	return t.Class == hotline.DutyAcknowledge &&
		(t.Header.Reason == "mistaken" || t.Header.Kind == hotline.KindSupplement ||
			t.Count > 1 && casefile.IsReport(t.Header.Kind))
}

// FoldCorrection turns the alarms about the parts of a correction into one, at the place of the
// first. waiting holds the duties to acknowledge in its case.
func FoldCorrection(alarms []Task, c *casefile.Correction, waiting []desk.DutyView) (list []Task) {
	parts := map[hotline.ID]bool{}
	for _, x := range c.Parts() {
		parts[x.ID] = true
	}
	at := -1
	for _, t := range alarms {
		alike := uint64(0) // a row of several must hide no other statement
		for _, d := range waiting {
			if parts[d.Subject] && d.Precedence == t.Precedence && d.Seat == t.Seat {
				alike++
			}
		}
		if t.Class != hotline.DutyAcknowledge || !parts[t.Subject] || t.Count > max(1, alike) {
			list = append(list, t)
			continue
		}
		if at < 0 {
			at, list = len(list), append(list, t)
		}
		one := &list[at]
		one.Correction, one.Parts, one.Count = c, append(one.Parts, t), 1
		one.Deadline, one.Overdue = min(one.Deadline, t.Deadline), one.Overdue || t.Overdue
		if t.Subject == c.Main.ID {
			one.Subject, one.Header, one.Body = t.Subject, t.Header, t.Body
		}
	}
	return list
}

// FoldAwaited leaves one row while we wait for a peer to receive or acknowledge a correction. It
// is due with the first of its parts.
func FoldAwaited(waits []Task, c *casefile.Correction) (list []Task) {
	for _, t := range waits {
		awaited := (t.Class == hotline.DutyAwait || t.Class == hotline.DutyDeliver) && t.Count == 1
		if awaited && slices.ContainsFunc(c.Parts(), func(x *casefile.Statement) bool { return x.ID == t.Subject }) {
			t.Parts, t.Correction = []Task{t}, c
			n := slices.IndexFunc(list, func(x Task) bool { return x.Correction == c && x.Peer == t.Peer && x.Seat == t.Seat })
			if n >= 0 {
				parts := append(list[n].Parts, t.Parts...)
				deadline := min(t.Deadline, list[n].Deadline)
				overdue := t.Overdue || list[n].Overdue
				if t.Subject == c.Main.ID {
					list[n] = t
				}
				list[n].Parts, list[n].Deadline, list[n].Overdue = parts, deadline, overdue
				continue
			}
		}
		list = append(list, t)
	}
	return list
}

// DescribeTask adds to a task its rank, and what follows from the header of its subject.
func DescribeTask(t *Task, now hotline.Time) {
	const hour = 3600_000
	if casefile.Action(t.Item.Cause).Rests() {
		t.Rank = 1
	} else if t.Deadline > now+hour && slices.Contains(casefile.ReportDuties, t.Class) {
		t.Rank = 2
	}
	if t.Header == nil {
		return
	}
	t.Stop = t.Class == hotline.DutyReply && slices.Contains(t.Header.Requests, hotline.RequestStop)
	do := casefile.Action(t.Item.Cause)
	if form, _ := do.Form(); form != 0 && t.Action != 0 {
		about := casefile.Of(&hotline.Statement{ID: t.Subject, Header: *t.Header}, 0, nil)
		t.Command = Command(&casefile.Step{Do: do, Party: t.Peer, Form: form, About: &about})
	}
}

// MarkTask says whether the subject of a task is retracted or corrected.
func MarkTask(t *Task, f *casefile.File) {
	if x := f.Find(t.Subject); x != nil && t.Correction == nil {
		t.Retracted = f.Retracted(x) && !f.Stands(x)
		t.Corrected = f.CorrectedBy(x.ID) != nil
		t.Wrong, t.Quoted = prose.AllWrongIn(f, x), hotline.StrictestTLP(t.Quoted, x.TLP)
	}
}
