package viewing

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/words"
	"example.org/hotline/ops/party/ceremony"
)

// disclosure is the content of a file with which a third person can verify one statement's body.
type disclosure struct {
	*export.Disclosure
	of *hotline.Statement
}

func newDisclosure(v *desk.ShowView, st *hotline.Statement, withhold *redactionFlags) (disclosure, error) {
	if len(v.Blind) != 32 {
		return disclosure{}, fault.Refuse(hotline.CodeUnreadable,
			"ask an officer whose role reads bodies: hotline documents lists the roles",
			"there is no sealed body to disclose: %s", prose.OneLine(v.Unreadable))
	}
	if _, err := history.OpenBody(st, v.Body, v.Blind); err != nil {
		return disclosure{}, err
	}
	d, err := export.Disclose(st.SealedPart().Raw, v.Blind, v.Body).Without(withhold.parts, withhold.despite)
	if err != nil {
		return disclosure{}, cli.NewUsageError("%v", err)
	}
	return disclosure{d, st}, nil
}

// confirmDisclosure names each text that is about to be written to path, with its author and its
// label, and returns the strictest label. At a terminal the officer must confirm. A script needs
// yes for another state's words under a label that forbids passing them on: its command line names
// the statement, but that state has chosen the label.
func confirmDisclosure(s *cli.Session, path string, yes bool, list ...disclosure) (label hotline.TLP, err error) {
	p := s.NewPrinter(s.Err)
	var lines []string
	for _, d := range list {
		st := d.of
		isRestricted := st.Header.From != s.Party() && !cmp.Or(st.Label(), hotline.TLPAmber).MayPassOn()
		if isRestricted && !yes && !s.IsInteractive() {
			return 0, fault.Refuse(fault.CodeStopped,
				"if "+string(st.Header.From)+" agrees to the disclosure, add --yes: see hotline show --help",
				"%s wrote %s under %s, so nothing was written", st.Header.From, st.ID.Short(), st.Label())
		}
		label = hotline.StrictestTLP(label, st.Label())
		if line := describeLabel(s.App, st.Header.From, st.Label()); !slices.Contains(lines, line) {
			lines = append(lines, line)
		}
	}
	p.Line(p.Text("terminal.disclose-texts", "count", strconv.Itoa(len(list)), "tlp", label.String()))
	for _, d := range list {
		p.Line("  " + describeText(p, d.of))
	}
	cli.WriteWrappedText(p, append(lines, p.Book.Text("terminal.disclose-means"))...)
	if yes || !s.IsInteractive() {
		return label, nil
	}
	err = s.PromptForYes(p.Book.Text("terminal.disclose-confirm", "file", prose.OneLine(path)) + " ")
	if err != nil && fault.Explain(err).Code == string(fault.CodeStopped) {
		err = fault.Refuse(fault.CodeStopped, "nothing was written", "not confirmed")
	}
	return label, err
}

// describeText names a text without quoting it.
func describeText(p *terminal.Sheet, st *hotline.Statement) string {
	route := string(st.Header.From)
	if to := st.Header.To; len(to) > 0 {
		route += " → " + prose.JoinParties(to)
	}
	sealed := st.SealedPart()
	return strings.Join([]string{p.Isolate(sealed.ID.Short()), p.Clock(sealed.Header.Issued), p.Isolate(route),
		p.Kind(sealed.Header.Kind), p.Isolate(st.Label().String())}, "  ")
}

// describeLabel says whose words a file holds, and who may read them.
func describeLabel(a *cli.App, author hotline.Party, label hotline.TLP) string {
	b := a.ReaderCodebook()
	return b.Text("terminal.disclose-label", "party", string(author), "tlp", label.String(), "meaning", b.TLP(label))
}

// writeDisclosure writes a file with which a third person can verify this statement's body.
func writeDisclosure(s *cli.Session, v *desk.ShowView, st *hotline.Statement, path string, yes bool,
	withhold *redactionFlags) error {
	d, err := newDisclosure(v, st, withhold)
	if err != nil {
		return err
	}
	sealed := st.SealedPart()
	label, err := confirmDisclosure(s, path, yes, d)
	if err != nil {
		return err
	}
	if err := keys.Write(path, d.Encode()); err != nil {
		return err
	}
	result := map[string]any{"disclosed": sealed.ID.String(), "file": path, "tlp": label.String(), "from": st.Header.From}
	what := "the text of %s %s"
	if parts := d.Withheld(); parts != nil {
		result["withheld"], what = words.JSONValue(parts), "%s %s without its "+export.JoinParts(parts)
	}
	return s.PrintJSONOrTextf(result,
		"%s holds "+what+"; hotline show --disclosed %s checks it\n", path,
		sealed.Header.Kind, sealed.ID.Short(), strict.Shell(path))
}

// checkDisclosure verifies a disclosed body without a key.
func checkDisclosure(a *cli.App, path, documentsPath string) error {
	text, err := chain.ReadFile(path, export.MaxDisclosure)
	if err != nil {
		return err
	}
	d, st, body, err := export.ParseDisclosure(text)
	if err != nil {
		return err
	}
	s := &officer.Session{Documents: new(ceremony.Documents)}
	proof := "not checked: there are no documents; give --documents"
	if documentsPath != "" {
		if s.Documents, err = ceremony.LoadDocuments(documentsPath, st.Header.Convention); err != nil {
			return err
		}
		if err := s.Profile().Verify(st); err != nil {
			return err
		}
		proof = home.Verified
	}
	result := map[string]any{"header": words.JSONValue(st.Header), "id": st.ID.String(),
		"body": words.BodyJSONValue(body), "signatures": proof, "commitment": "verified"}
	if parts := d.Withheld(); parts != nil {
		result["withheld"] = words.JSONValue(parts)
	}
	return a.PrintJSONOrSheet(result, func(p *terminal.Sheet) {
		p.WriteStatement(s.Documents, st, body)
		p.WriteRows(p.Formatter().Fields().AddWithheld(d.Withheld()).Rows...)
		p.Field("commitment", p.Say("committed"))
		if documentsPath == "" {
			p.Field("signatures", p.Say("unchecked", "documents", "--documents"))
		} else {
			p.WriteProof(proof)
		}
		p.WriteMeaning(&st.Header, body, new(desk.ShowView))
	})
}
