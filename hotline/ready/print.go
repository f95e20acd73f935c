package ready

import (
	"fmt"
	"strings"

	"example.org/hotline/hotline"
)

// String returns the report for a terminal: the verdict, then each finding with its fix.
func (r Report) String() string {
	var b strings.Builder
	in := ""
	if r.Instrument != "" {
		in = " in " + r.Instrument
	}
	switch unseen := r.unseenDesks(); {
	case r.Ready && len(unseen) > 0:
		// Scripts wait for the words "is ready", so the condition comes after them.
		fmt.Fprintf(&b, "%s is ready%s ONLY IF the officers who send and acknowledge have working desks.\n"+
			"No desk is known to have connected with the present key of %s.\n"+
			"No officer's key ends in the next %d days.\n", r.Party, in, printableSingleLine(joinNames(unseen)), horizon/day)
	case r.Ready:
		fmt.Fprintf(&b, "%s is ready%s, and no officer's key ends in the next %d days.\n", r.Party, in, horizon/day)
	case r.isOfRefusedNode():
		fmt.Fprintf(&b, "%s is NOT READY%s, and cannot speak for %s.\n", printableSingleLine(r.Node), in, r.Party)
	case len(r.Findings) > 0 && r.Findings[0].Severity == Broken:
		fmt.Fprintf(&b, "%s is NOT READY%s.\n", r.Party, in)
	case r.doubtsClock():
		fmt.Fprintf(&b, "%s may have the wrong time%s: check the clocks now.\n", r.Party, in)
	default:
		fmt.Fprintf(&b, "%s works now, but needs attention%s.\n", r.Party, in)
	}
	for _, f := range r.Findings {
		// Findings quote untrusted text, such as file names, mail subjects and server replies, so
		// make each one a single printable line.
		fmt.Fprintf(&b, "\n%s\n", printableSingleLine(fmt.Sprintf("%s (%s): %s", f.Severity, f.Code, f.Text)))
		if f.Fix != "" {
			fmt.Fprintf(&b, "  fix: %s\n", printableSingleLine(f.Fix))
		}
	}
	for _, text := range r.Advice {
		fmt.Fprintf(&b, "\nadvice: %s\n", printableSingleLine(text))
	}
	if len(r.Desks) > 0 {
		b.WriteString("\ndesks last connected:\n")
	}
	for _, d := range r.Desks {
		when := "not on record"
		if d.LastConnected != 0 {
			when = formatDate(d.LastConnected)
		}
		fmt.Fprintf(&b, "  %-8s %s\n", printableSingleLine(d.Officer), when)
	}
	if r.OldestRelease != "" {
		fmt.Fprintf(&b, "\ngoing back: you can return to %s, but no further (UPGRADING.md, Go back).\n",
			oldestRelease)
	}
	if r.NoWayBack {
		fmt.Fprintf(&b, "\ngoing back: no longer possible, because %s cannot keep this many notes (UPGRADING.md, Go back).\n",
			oldestRelease)
	}
	return b.String()
}

// isOfRefusedNode reports whether the group refuses the node that wrote the report. Only then does
// no-leader name a node.
func (r Report) isOfRefusedNode() bool {
	return len(r.Findings) > 0 && r.Findings[0].Code == NoLeader && len(r.Findings[0].About) > 0
}

// unseenDesks returns the officers who are not known to have connected with their present keys.
func (r Report) unseenDesks() (officers []string) {
	for _, d := range r.Desks {
		if d.LastConnected == 0 {
			officers = append(officers, d.Officer)
		}
	}
	return officers
}

func printableSingleLine(text string) string {
	return strings.ReplaceAll(hotline.Printable(text), "\n", " ")
}
