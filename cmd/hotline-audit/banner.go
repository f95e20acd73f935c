package main

import (
	"encoding/json"
	"errors"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/codebook"
)

// banner is the one verdict that the page for browsers shows in large type. It is about the files,
// and not about the parties. The page judges nothing itself, and so gets it from the program.
type banner struct {
	Code      string            `json:"code"`
	Language  codebook.Language `json:"language"`
	Direction string            `json:"direction"`
	Verdict   string            `json:"verdict"`
	Advice    []string          `json:"advice"`
	Details   string            `json:"details"` // the heading of what the program printed
}

// checkResult is what a banner follows from.
type checkResult struct {
	err      error
	exit     int
	pinned   bool
	reworded bool // a text or a count that came with a dossier is not verified
	// inclusion is the verified proof of one statement, if that is what was checked.
	inclusion *audit.Inclusion
}

// lacksExport reports whether something that was given holds no export. It may be genuine all the
// same, such as the proof of one statement.
func (r checkResult) lacksExport() bool {
	return errors.Is(r.err, export.ErrUnusable) && hotline.CodeOf(r.err) == hotline.CodeNotFound
}

// codes returns what is wrong, the gravest first, or else what holds. Under keys that may be
// anybody's, not even a broken rule is proven.
func (r checkResult) codes() (list []string) {
	switch {
	case errors.Is(r.err, export.ErrUnusable) && hotline.CodeOf(r.err) == hotline.CodeConvention:
		return []string{"foreign"}
	case errors.Is(r.err, export.ErrUnusable) && !r.lacksExport():
		return []string{"refused"}
	case r.err != nil:
		return []string{"unchecked"}
	}
	if !r.pinned {
		list = append(list, "unproven")
	}
	if r.exit == audit.ExitProtocol {
		list = append(list, "broken")
	}
	if r.reworded {
		list = append(list, "reworded")
	}
	switch {
	case list != nil:
		return list
	case r.inclusion == nil:
		return []string{"genuine"}
	case len(independentWitnesses(r.inclusion)) == 0:
		return []string{"unwitnessed"}
	}
	return []string{"witnessed"}
}

// addBannerFlag registers --banner, which is hidden because only the page of the same build uses
// it.
func (in *auditFlags) addBannerFlag(c *cobra.Command) {
	c.Flags().StringVar(&in.banner, "banner", "", "write the verdict for the page in a browser to this file")
	c.Flags().Lookup("banner").Hidden = true
}

// writeBanner writes the file of --banner, if that was given. It returns r.err, or its own error.
func (in *auditFlags) writeBanner(cmd *cobra.Command, lang string, r checkResult) error {
	language, known := codebook.ParseLanguage(lang)
	if in.banner == "" || !known {
		return r.err
	}
	r.pinned = in.pin != ""
	book, codes := codebook.Open(language), r.codes()
	b := banner{Code: codes[0], Language: language, Direction: language.Direction(),
		Verdict: book.Text(codebook.Key("dossier.verdict-" + codes[0])), Details: book.Text("dossier.details")}
	for _, code := range codes {
		b.Advice = append(b.Advice, book.Text(codebook.Key("dossier.advice-"+code)))
	}
	if r.lacksExport() {
		b.Advice = append(b.Advice, book.Text("dossier.advice-no-export"))
	}
	if lacksDirectory(r.err) {
		b.Advice = []string{book.Text("dossier.advice-no-directory")}
	}
	if r.inclusion != nil && r.pinned {
		b.Advice = slices.Concat(describeInclusion(book, r.inclusion), b.Advice, []string{book.Text("dossier.proof-limits")})
	}
	if r.err == nil && len(in.ownProgram) > 0 {
		b.Advice = append(b.Advice, book.Text("audit.note-own-program"))
	}
	if r.err == nil && len(in.withoutRota) > 0 {
		b.Advice = append(b.Advice, describeRotaLeftOut(book, in.withoutRota))
	}
	return errors.Join(r.err, writeOutput(cmd.OutOrStdout(), in.banner, func(w io.Writer) error {
		return json.NewEncoder(w).Encode(b)
	}))
}

// describeRotaLeftOut says what cannot be checked without the rotas of some parties.
func describeRotaLeftOut(book *codebook.Book, parties []string) string {
	return book.Text("audit.lead-without-rota", "parties", book.List(parties))
}
