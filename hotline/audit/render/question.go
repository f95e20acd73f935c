package render

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/casefile"
)

// standTexts says, for each state of a party's position on a question, whether it is counted and
// why not.
var standTexts = map[hotline.StandState]string{
	hotline.StandCounted:   "counted",
	hotline.StandLate:      "not counted: no other party logged it before the question closed",
	hotline.StandChanged:   "replaced by a later position of the party",
	hotline.StandRetracted: "not counted: the party took it back",
	hotline.StandUnread:    "not counted: its body is not disclosed",
	hotline.StandVoid:      "not counted: the question has no such option, or the party logged two positions at one place",
	hotline.StandNoVote:    "not counted: this member has no vote",
}

// WriteQuestions prints counts as text, and the questions that cannot be counted.
func WriteQuestions(w io.Writer, counts []*hotline.Count, undisclosed []*hotline.Statement) error {
	b := bufio.NewWriter(w)
	fmt.Fprintln(b, Disclaimer)
	fmt.Fprintln(b, "These are positions of parties. Silence is no consent.")
	for _, n := range counts {
		writeQuestionResult(b, n)
	}
	for _, st := range undisclosed {
		fmt.Fprintf(b, "\nQuestion %s of %s cannot be counted: its body is not disclosed. hotline show %s --disclose FILE writes the body.\n",
			st.ID.Short(), st.Header.From, st.ID.Short())
	}
	if len(counts)+len(undisclosed) == 0 {
		fmt.Fprintln(b, "\nThese exports show no question.")
	}
	return b.Flush()
}

// writeVote prints how many parties are for a proposal, and the verdict.
func writeVote(w io.Writer, n *hotline.Count) {
	// An audit has no present time: the question may have closed long after these logs end.
	v := casefile.VoteOn(n, n.Closes)
	result := map[casefile.VoteResult]string{casefile.VoteReached: "share reached",
		casefile.VoteMissed: "share not reached", casefile.VoteUncertain: "the result is not certain"}[v.Result]
	switch {
	case v.Result == casefile.VoteRetracted:
		fmt.Fprintf(w, "  RETRACTED by %s at %s, before it closed: the question has no result\n", n.From,
			audit.FormatTime(v.Retracted))
		return
	case n.Partial:
		fmt.Fprintf(w, "  cannot be counted: only the log of %s holds every position; ask it for an export of the case\n",
			n.From)
		if v.Result != casefile.VoteAwaited {
			fmt.Fprintf(w, "  according to the tally of %s: %s\n", n.From, result)
		}
	case n.Undecided:
		fmt.Fprintf(w, "  cannot be counted: positions that are not disclosed decide whether the share is reached\n"+
			"  %d of %d parties are needed for option 1; disclosed positions for it: %d\n"+
			"  to disclose a position, run: hotline show ID --disclose FILE\n", n.Needed, n.Parties, n.For)
	default:
		fmt.Fprintf(w, "  %d of %d parties are for option 1, %d are needed: %s\n", n.For, n.Parties, n.Needed, result)
	}
	if v.Deciding != nil {
		fmt.Fprintf(w, "  positions of these parties could change the result: %s\n", joinParties(v.Deciding))
	}
	if !n.Partial && v.Logs != nil {
		fmt.Fprintf(w, "  this rests on the logs of: %s\n", joinParties(v.Logs))
	}
	if until := n.Basis.Until; until != 0 && until < n.Closes {
		fmt.Fprintf(w, "  the entries shown end at %s, before the question closes: positions could still be given or changed\n",
			audit.FormatTime(until))
	}
	if v.Retracted >= n.Closes {
		fmt.Fprintf(w, "  %s retracted the question at %s, after it closed: that does not change the result\n", n.From,
			audit.FormatTime(v.Retracted))
	} else if v.Retracted != 0 {
		fmt.Fprintf(w, "  %s signed a retraction at %s. If another party logged it before the question closed, "+
			"there is no result; nothing here proves that\n", n.From, audit.FormatTime(v.Retracted))
	}
}

func writeQuestionResult(w io.Writer, n *hotline.Count) {
	fmt.Fprintf(w, "\nQuestion %.12s of %s to %s, closes %s\n  %s\n", n.Question, n.From, joinParties(n.Asked),
		audit.FormatTime(n.Closes), printableOneLine(n.Text))
	writeVote(w, n)
	for i, o := range n.Options {
		fmt.Fprintf(w, "  option %d, %s: %s\n", i+1, printableOneLine(o.Text), joinParties(o.Parties))
	}
	if !n.Partial && (len(n.Silent) > 0 || len(n.Unreached) == 0) {
		fmt.Fprintf(w, "  no position: %s\n", joinParties(n.Silent))
	}
	if !n.Partial && len(n.Unreached) > 0 {
		fmt.Fprintf(w, "  no position, and no proof here that the question arrived before it closed: %s\n",
			joinParties(n.Unreached))
	}
	writeAskerTallies(w, n)
	for i := range n.Positions {
		x := &n.Positions[i]
		fmt.Fprintf(w, "  %-8s position %.12s, entry %d of %s/%d", x.Party, x.Statement, x.Index, x.Party, x.Generation)
		if p := x.Position; p != nil {
			fmt.Fprintf(w, ", option %d, confidence %s", p.Choice, hotline.FactCodes["confidence"][p.Confidence-1])
		}
		text := standTexts[x.State]
		if x.Unproven() {
			text = "not counted here: these logs do not show when every addressee logged it"
		}
		fmt.Fprintf(w, ": %s\n", text)
		if f := x.First; f != nil {
			fmt.Fprintf(w, "           logged by %s in entry %d, %s\n", f.Party, f.Index, audit.FormatTime(f.Time))
		}
		if p := x.Position; p != nil && p.Text != "" {
			fmt.Fprintf(w, "           %s\n", printableOneLine(p.Text))
		}
	}
}

// writeAskerTallies prints the asker's tallies, and where they differ from the positions.
func writeAskerTallies(w io.Writer, n *hotline.Count) {
	for _, t := range n.Tallies {
		fmt.Fprintf(w, "  tally %.12s of %s claims %d parties for option 1\n", t.Statement, n.From, t.For)
		if len(t.LeftOut) > 0 {
			fmt.Fprintf(w, "    FALSE TALLY: it leaves out or changes the positions of %s, which %s holds\n",
				joinParties(t.LeftOut), n.From)
		}
		if len(t.Unfounded) > 0 {
			fmt.Fprintf(w, "    FALSE TALLY: no position here supports its rows for %s\n", joinParties(t.Unfounded))
		}
	}
}

// printableOneLine makes untrusted text printable and collapses its whitespace to single spaces.
func printableOneLine(s string) string {
	return strings.Join(strings.Fields(hotline.Printable(s)), " ")
}

// joinParties returns the parties of a list, or "none".
func joinParties(list []hotline.Party) string {
	if len(list) == 0 {
		return "none"
	}
	return strings.Join(hotline.Strings(list), ", ")
}

// WriteQuestionsJSON prints counts as one JSON object, with the ids of the questions that cannot be
// counted.
func WriteQuestionsJSON(w io.Writer, counts []*hotline.Count, undisclosed []*hotline.Statement) error {
	out := struct {
		Questions []*hotline.Count `json:"questions"`
		Unread    []string         `json:"unread"`
	}{append([]*hotline.Count{}, counts...), []string{}}
	for _, st := range undisclosed {
		out.Unread = append(out.Unread, st.ID.String())
	}
	return json.NewEncoder(w).Encode(out)
}
