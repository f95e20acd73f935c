package render

import (
	"fmt"
	"io"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
)

// WriteForkProof writes as text what a fork proof shows, and what it does not.
func WriteForkProof(p *audit.ForkProof, w io.Writer) error {
	var b strings.Builder
	fmt.Fprintf(&b, "%s\n  %s signed two heads of its log, generation %d. Both cannot be heads of one append-only log.\n",
		p.File, p.Party, p.Generation)
	fmt.Fprintf(&b, "  first  %s\n  second %s\n", describeForkedHead(&p.Older), describeForkedHead(&p.Newer))
	if p.Older.Size < p.Newer.Size {
		fmt.Fprintf(&b, "  the first %d entries under the second head lead to root %s, not to that of the first\n",
			p.Older.Size, p.Held)
	}
	pages := fmt.Sprintf("directory %d of %s by its root key", p.Older.Directory, p.Party)
	if p.Older.Directory != p.Newer.Directory {
		pages = fmt.Sprintf("directories %d and %d of %s by its root key", p.Older.Directory,
			p.Newer.Directory, p.Party)
	}
	fmt.Fprintf(&b, "  keys   convention %s up to version %d by the root keys of its parties, %s\n",
		p.Convention, p.Version, pages)
	if !p.Pinned {
		fmt.Fprintf(&b, "  That id comes from the file itself. Compare it with one known from elsewhere, or give that with --convention.\n")
	}
	if p.Version > 1 {
		fmt.Fprintf(&b, "  If an amendment named a root key for %s without the former one, the holder of that key can make such a proof too.\n"+
			"  Beside the exports, hotline-audit replay says whether that is so.\n", p.Party)
	}
	fmt.Fprintf(&b, "  Which of the two histories is true, who made them, and why is not shown: a log that was restored from a copy too old and written on is forked too.\n"+
		"  A copy of a retired key can make such a proof too. Beside the exports, hotline-audit replay says whether these keys are retired.\n"+
		"  It attributes nothing and is no legal determination.\n")
	_, err := io.WriteString(w, b.String())
	return err
}

func describeForkedHead(h *audit.ForkedHead) string {
	text := fmt.Sprintf("%d entries, root %s: a %s", h.Size, h.Root, h.Form)
	if h.Statement != "" {
		text += fmt.Sprintf(" for statement %s, logged as entry %d at %s", h.Statement[:12], h.Size-1,
			audit.FormatTime(h.Time))
	}
	return text + fmt.Sprintf(", signed with the log key %s of directory %d", h.Key[:16], h.Directory)
}

// WriteInclusion writes as text what an inclusion proof shows, and what it does not.
func WriteInclusion(x *audit.Inclusion, w io.Writer) error {
	text := fmt.Sprintf("logged: entry %d of the log of %s, generation %d, under its checkpoint of %d entries\n",
		x.Index, x.Party, x.Generation, x.Size)
	if s := x.Statement; s != nil {
		text += fmt.Sprintf("holds: %s %s of %s; the log dates it %s\n", s.Kind, s.ID, s.From, audit.FormatTime(s.Time))
		if len(s.To) > 0 {
			text += "addressed: to " + strings.Join(hotline.Strings(s.To), ", ")
			if s.From == x.Party {
				text += "; the proof does not show that it arrived"
			}
			text += "\n"
		}
		if s.Status != hotline.Actual {
			text += fmt.Sprintf("not actual: the statement is marked %s\n", s.Status)
		}
	}
	independent := false
	for _, c := range x.Witnesses {
		word := "not independent: it is concerned"
		switch {
		case c.Independent:
			word, independent = "independent", true
		case x.Parties <= 2:
			word = "not independent: one of two parties"
		case !x.HasFullEntry():
			word = "whether it is independent cannot be said without the entry"
		}
		text += fmt.Sprintf("witnessed: by %s no later than %s by its clock (%s)\n", c.Party,
			audit.FormatTime(hotline.Time(min(c.Seconds, audit.MaxSeconds)*1000)), word)
	}
	for _, c := range x.Outside {
		text += fmt.Sprintf("witnessed: by %s no later than %s by its clock (independent: outside the convention, by the key that you gave)\n",
			c.Name, audit.FormatTime(hotline.Time(min(c.Seconds, audit.MaxSeconds)*1000)))
	}
	for _, name := range x.Unmatched {
		text += fmt.Sprintf("not witnessed: the key given for %s matches no signature in this proof\n", name)
	}
	switch {
	case len(x.Outside) > 0:
	case x.Parties <= 2 && x.Others > 0:
		text += "not shown: an independent witness; neither of two parties is one\n"
	case x.Parties <= 2:
		text += "not shown: in a convention of two parties no independent witness exists\n"
	case !independent && x.HasFullEntry():
		text += "not shown: no independent witness has cosigned this checkpoint\n"
	}
	if x.Others > 0 {
		text += fmt.Sprintf("not judged: %d further signatures of keys that are in none of the given documents; "+
			"give the key of an outside witness with --witness\n", x.Others)
	}
	text += "not shown: the signatures and the text of the statement, and whether procedure was followed: see hotline-audit replay\n"
	_, err := io.WriteString(w, text)
	return err
}
