package card

import (
	"fmt"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/party/instrument"
)

func (d *Deck) headerLines(title string) []string {
	lines := []string{title, strings.Repeat("=", prose.Width(title)),
		fmt.Sprintf("Printed %s, directory %d of %s, convention version %d.", prose.Clock(d.Now),
			d.Docs.Directory(d.Self).Number, d.Self,
			d.conventionInForce().Version)}
	if d.Instrument != "" {
		lines = append(lines, "Only for the convention "+d.Instrument+".")
	}
	return append(lines, "")
}

// command returns the command with these arguments under the deck's convention.
func (d *Deck) command(arguments string) string {
	return instrument.Command("hotline", d.Instrument, arguments)
}

func (d *Deck) commandLine(arguments string) string { return "     " + d.command(arguments) }

// fit breaks the lines that the name of the convention has made too wide.
func (d *Deck) fit(lines ...string) (named []string) {
	if d.Instrument == "" {
		return lines
	}
	for _, line := range lines {
		if !strings.HasPrefix(line, d.commandLine("")) {
			named = append(named, wrapLine(line, "   ")...)
			continue
		}
		const continued = ` \`
		if prose.Width(line) > cardWidth {
			if at := strings.LastIndex(prose.Cut(line, cardWidth-len(continued)), " --"); at > 0 {
				named = append(named, line[:at]+continued)
				line = "      " + line[at:]
			}
		}
		named = append(named, line)
	}
	return named
}

func (d *Deck) plainTextDutyCard() Card {
	title := fmt.Sprintf("DUTY CARD of %s: it rings", d.named(d.Self))
	t := d.terms()
	lines := append(d.headerLines(title), d.fit(
		"1. LOOK. Is it [!] ACTUAL, [~] EXERCISE or [-] TEST? The same steps for each.",
		d.commandLine("inbox"),
		d.commandLine("show ID"),
		"",
		"2. SAY THAT A PERSON HAS IT. No more than that: neither agreement nor admission.",
		d.commandLine("ack ID"),
		formatTimeLimits("   In time:", t.Acknowledge),
		"   A watch-test is answered the same way: it asks for a person.",
		"",
		"3. IT IS OUR DETECTION. Judge it, then tell the parties concerned.",
		d.commandLine("triage"),
		d.commandLine("adopt KEY"),
		formatTimeLimits("   Judge within", hotline.Durations{t.Assess, t.Assess, t.Assess, t.Assess}),
		d.commandLine("assess CASE --verdict notifiable --notify PARTY --answer ANSWERS \\"),
		"       --nature NATURE --category CATEGORY --relation RELATION --state STATE",
		"   ANSWERS: yes or no to each question of "+d.command("documents")+", as yes,no,yes,yes.",
		"   The words for the other four: "+d.command("assess --help"),
		d.commandLine("send alert CASE --releaser OFFICER"),
		"   OFFICER reads the draft, signs and sends:",
		d.commandLine("release ID"),
		formatTimeLimits("   Alert within", t.Alert),
		"",
		"4. SOMEBODY ASKS. Send an interim reply rather than none; OFFICER releases it.",
		d.commandLine("reply ID --disposition interim --releaser OFFICER --text TEXT"),
		"",
		"5. A LINE RINGS. Own tests are not answered, or theirs do not come.",
		d.commandLine("line"),
		"   Take the outage card of that party. The other side rings at the same minute.",
		"",
		"6. NO ANSWER FROM THE GROUP (exit code 4). Nothing is lost; ask again, same ids.",
		d.commandLine("retry"),
		d.commandLine("status"),
		"",
		"NEVER answer for another officer, and never use a key that is not yours.",
		"", "In our own house:")...)
	return Card{Title: title, Lines: append(lines, d.phoneNumberLines(d.Self)...)}
}

func (d *Deck) plainTextOutageCard(p hotline.Party) Card {
	title := fmt.Sprintf("OUTAGE CARD of %s for %s: the line is dead", d.Self, d.named(p))
	lines := append(d.headerLines(title), d.fit(
		"1. WHAT IS DEAD? Ours: call our own house below. Theirs, or the way between: 2.",
		d.commandLine("status"),
		d.commandLine("line "+string(p)),
		"   Statements wait, and go out when the line is back. Or carry them as files:",
		d.commandLine("envelope write "+string(p)+" DIR"),
		"",
		fmt.Sprintf("2. CALL %s, in this order, at these numbers only. If they call you: hang up", p),
		"   and call back here. Never a number that the caller gives. "+Label.String())...)
	lines = append(lines, d.phoneNumberLines(p)...)
	lines = append(lines, d.formatAuthorizedOfficers(p)...)
	lines = append(lines, d.fit(
		"",
		"3. SAY: who you are by office, ACTUAL or EXERCISE, and then the fields in order:",
		"   nature, category, relation, sectors, networks, state, what you ask; in codes.",
		"   They read it back. Note UTC time and office: a warning, not a receipt.",
		"",
		"4. WHEN THE LINE IS BACK, enter what was said. A case that is not open yet:",
		d.commandLine("adopt --detected TIME --text TEXT"),
		"   Then judge the case and send the alert: step 3 of the duty card.",
		"   What was agreed, for the record of both; a person there acknowledges it:",
		d.commandLine("send text --to "+string(p)+" --case CASE --text TEXT"),
		"   with: by voice, TIME, office there, office here, what was agreed. Then see",
		"   that it arrived and was acknowledged:",
		d.commandLine("show ID"),
		"",
		"In our own house:")...)
	return Card{Title: title, Lines: append(lines, d.phoneNumberLines(d.Self)...), about: p}
}

// formatTimeLimits formats a time limit for each precedence, as the printed sheet does.
func formatTimeLimits(label string, byPrecedence hotline.Durations) string {
	english := codebook.Open(codebook.English)
	length := func(ms int64) string { return english.Length(time.Duration(ms) * time.Millisecond) }
	if byPrecedence[0] == byPrecedence[1] && byPrecedence[1] == byPrecedence[2] && byPrecedence[2] == byPrecedence[3] {
		return fmt.Sprintf("%s %s.", label, length(byPrecedence[0]))
	}
	var parts []string
	for i, ms := range byPrecedence {
		parts = append(parts, hotline.Precedence(i+1).String()+" "+length(ms))
	}
	return label + " " + strings.Join(parts, ", ") + "."
}

// phoneNumberLines returns the card lines with a party's telephone numbers, in file order.
func (d *Deck) phoneNumberLines(p hotline.Party) []string {
	var list []string
	for _, c := range d.Contacts {
		if c.Party != string(p) {
			continue
		}
		list = append(list, wrapLine("   [ ] "+c.Line(), "       ")...)
		if mark := d.untriedPhoneWarning(c); mark != "" {
			list = append(list, "       "+mark)
		}
	}
	if list == nil && !d.conventionInForce().Carries(hotline.KindContacts, hotline.Actual, p, d.Self) {
		return []string{fmt.Sprintf("   NO NUMBER of %s is in %s, and it cannot send us any.", p, ContactsFile),
			fmt.Sprintf("   Ask %s for one, and write it into that file.", p)}
	}
	if list == nil {
		return d.fit(fmt.Sprintf("   NO NUMBER of %s is in %s: run %s.", p, ContactsFile, d.command("contacts fetch")),
			fmt.Sprintf("   If that brings none, ask %s to send its contacts.", p))
	}
	return list
}

// isPhoneTestOverdue reports whether a number has gone untested for longer than the convention
// allows.
func (d *Deck) isPhoneTestOverdue(c Contact) bool {
	term := d.terms().Contacts
	return term != 0 && c.Tried.UnixMilli()+term <= int64(d.Now)
}

func (d *Deck) untriedPhoneWarning(c Contact) string {
	if c.Tried.IsZero() {
		return "NEVER TRIED: try it today."
	}
	if d.isPhoneTestOverdue(c) {
		return fmt.Sprintf("LAST TRIED %s: try it today.", c.Tried.Format(time.DateOnly))
	}
	return ""
}

// officersInRole lists the officers who may speak for a party in one role.
type officersInRole struct {
	role  hotline.Role
	names []string
	more  int // number of officers omitted from the list of names
}

// maxNames limits the officers listed for one role, because a card has no room for the 128 that a
// directory allows.
const maxNames = 6

// officersSpeakingFor returns the officers authorised to speak for a party, by role, from its
// verified directory. An officer who has only one seat is labelled with it.
func (d *Deck) officersSpeakingFor(p hotline.Party, seatLabel func(hotline.Seats) string) (list []officersInRole) {
	directory := d.Docs.Directory(p)
	for _, role := range []hotline.Role{hotline.Liaison, hotline.Releaser, hotline.Authority} {
		var names []string
		for i := range directory.Officers {
			o := &directory.Officers[i]
			if o.Has(role) && o.InForce(d.Now) {
				name := o.Name
				if o.Seat != 0 {
					name += " (" + seatLabel(o.Seat) + ")"
				}
				names = append(names, name)
			}
		}
		if n := min(len(names), maxNames); n > 0 {
			list = append(list, officersInRole{role, names[:n], len(names) - n})
		}
	}
	return list
}

// formatAuthorizedOfficers returns the card lines that list who may speak for a party.
func (d *Deck) formatAuthorizedOfficers(p hotline.Party) (textLines []string) {
	directory := d.Docs.Directory(p)
	list := []string{fmt.Sprintf("   Who may speak for %s, by its directory %d (contacts confirmed %s):",
		p, directory.Number, prose.Clock(directory.Confirmed))}
	for _, v := range d.officersSpeakingFor(p, hotline.Seats.String) {
		if v.more > 0 {
			v.names = append(v.names, fmt.Sprintf("and %d more", v.more))
		}
		list = append(list, wrapLine(fmt.Sprintf("     %s %s", v.role, strings.Join(v.names, ", ")), "       ")...)
	}
	return list
}

// wrapLine wraps a line at spaces to the width of a card. indent is the indentation of
// continuation lines.
func wrapLine(line, indent string) []string {
	var list []string
	for prose.Width(line) > cardWidth {
		at := strings.LastIndexByte(prose.Cut(line, cardWidth), ' ')
		if at <= len(indent) {
			break // The line has no space at which it could be broken.
		}
		list = append(list, line[:at])
		line = indent + line[at+1:]
	}
	return append(list, line)
}
