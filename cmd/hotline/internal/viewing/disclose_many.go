package viewing

import (
	"context"
	"errors"
	"fmt"
	"io"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/saved"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/officer/terminal"
)

// disclosedFolder is the JSON of a command that discloses several texts.
type disclosedFolder struct {
	Disclosed []string        `json:"disclosed"`
	Folder    string          `json:"folder"`
	TLP       string          `json:"tlp"`
	Texts     []disclosedText `json:"texts"`
	Complete  bool            `json:"complete"`
	Missing   []missingItem   `json:"missing"`
}

type disclosedText struct {
	ID       string        `json:"id"`
	Kind     string        `json:"kind"`
	From     hotline.Party `json:"from"`
	TLP      string        `json:"tlp"`
	Withheld []string      `json:"withheld,omitempty"`
}

// DiscloseStatements writes the texts of some statements into a folder. then ends the message, and
// says what to do with it.
func DiscloseStatements(ctx context.Context, s *cli.Session, ids []string, dir string, yes bool, then string) error {
	var list []disclosure
	for _, id := range ids {
		v, st, err := s.Connection().Find(ctx, id)
		if err != nil {
			return err
		}
		d, err := newDisclosure(v, st, new(redactionFlags))
		if err != nil {
			return err
		}
		list = append(list, d)
	}
	return writeDisclosures(ctx, s, list, nil, dir, yes, then)
}

// DiscloseCase writes every text of a statement's case into a folder.
func DiscloseCase(ctx context.Context, s *cli.Session, statement, dir string, yes bool) error {
	return discloseCase(ctx, s, statement, dir, yes, new(redactionFlags))
}

func discloseCase(ctx context.Context, s *cli.Session, statement, dir string, yes bool, withhold *redactionFlags) error {
	_, in, err := s.Reader().FindCase(ctx, statement)
	if err != nil {
		return err
	}
	all, err := s.Reader().AllStatements(ctx, *in)
	if err != nil {
		return err
	}

	var list []disclosure
	gaps := all.Gaps
	isTaken := map[hotline.ID]bool{} // an automatic alert repeats our assessment
	for _, e := range all.Accepted {
		sealed := e.SealedPart()
		if sealed == nil || isTaken[sealed.ID] || e.Body == nil || len(e.Record.Blind) == 0 {
			continue
		}
		isTaken[sealed.ID] = true
		// Nearly every case has a message, so a refusal would make --withhold useless here.
		unguarded := &redactionFlags{parts: withhold.parts, despite: true}
		if _, err := newDisclosure(e.Record, e.Statement, unguarded); err != nil {
			gaps = append(gaps, board.GapIn(e, board.GapText, board.CauseOnlyWhole))
			continue
		}
		d, err := newDisclosure(e.Record, e.Statement, withhold)
		if err != nil {
			return cli.NewUsageError("%s %s: %s", e.Header.Kind, e.ID.Short(), fault.Explain(err).Text)
		}
		list = append(list, d)
	}

	if list == nil {
		writeGaps(s.NewPrinter(s.Err), gaps)
		return fault.Refuse(hotline.CodeUnreadable, "hotline documents lists the roles that read bodies",
			"no text of this case can be disclosed, so nothing was written")
	}
	then := fmt.Sprintf("hotline-audit dossier %s --out DIR EXPORT --disclose %s proves them",
		in.ID.Short(), strict.Shell(dir))
	return writeDisclosures(ctx, s, list, gaps, dir, yes, then)
}

// writeDisclosures names every text, and writes all or none.
func writeDisclosures(ctx context.Context, s *cli.Session, list []disclosure, gaps []board.Gap, dir string, yes bool,
	then string) error {
	if err := saved.CheckFree(dir); err != nil { // before the officer is asked
		return err
	}
	label, err := confirmDisclosure(s, dir, yes, list...)
	if err != nil {
		return err
	}
	err = saved.FillFolder(dir, func(f *saved.Folder) error {
		for _, d := range list {
			err := f.Add(d.of.SealedPart().ID.String()+".json", func(to io.Writer) error {
				_, err := to.Write(d.Encode())
				return err
			})
			if err != nil || ctx.Err() != nil {
				return errors.Join(err, ctx.Err())
			}
		}
		return nil
	})
	if err != nil {
		return err
	}

	if query.CheckCurrent(ctx) != nil {
		gaps = append(gaps, board.Gap{What: board.GapStatements, Cause: board.CauseStale})
	}
	result := disclosedFolder{Folder: dir, TLP: label.String(), Complete: gaps == nil, Missing: missingItems(gaps)}
	for _, d := range list {
		sealed := d.of.SealedPart()
		text := disclosedText{ID: sealed.ID.String(), Kind: sealed.Header.Kind.String(), From: d.of.Header.From,
			TLP: d.of.Label().String(), Withheld: seq.Map(d.Withheld(), hotline.BodyPart.String)}
		result.Disclosed = append(result.Disclosed, text.ID)
		result.Texts = append(result.Texts, text)
	}
	err = s.PrintJSONOrSheet(result, func(p *terminal.Sheet) {
		fmt.Fprintf(p, "%s holds the texts of %d statements; %s\n", dir, len(list), then)
		writeGaps(p, gaps)
	})
	if err != nil {
		return err
	}
	return failIfPart(dir, gaps)
}
