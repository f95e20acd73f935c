package hotline_test

import (
	"cmp"
	"flag"
	"fmt"
	"go/ast"
	"go/constant"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/crypto/tlog"
	. "example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/testnet/generated"
)

var update = flag.Bool("update", false, "rewrite testdata/vectors and the generated parts of CORE.md and SPEC.md")

func readDocument(name string) string { return string(must(os.ReadFile(name))) }

// readSpec returns both parts of the specification.
func readSpec() string { return readDocument("CORE.md") + readDocument("SPEC.md") }

// specRules are the CDDL blocks of the specification taken together.
func specRules(t testing.TB) cddl {
	t.Helper()
	return rulesIn(readSpec())
}

func rulesIn(document string) cddl {
	var all strings.Builder
	for _, m := range regexp.MustCompile("(?s)```cddl\n(.*?)```").FindAllStringSubmatch(document, -1) {
		all.WriteString(m[1])
	}
	return parseCDDL(all.String())
}

// TestEveryKindMatchesSpec: each kind has the CDDL of SPEC, with the fewest fields and with every
// optional field. A kind without CDDL fails.
func TestEveryKindMatchesSpec(t *testing.T) {
	rules, w := specRules(t), newWorld()
	for _, r := range Kinds() {
		for _, full := range []bool{false, true} {
			name := fmt.Sprintf("%s, full=%v", r.Name, full)
			st := w.statement(t, r.Kind, full)
			encoded := MustMarshal(body(w, r.Kind, full))
			if full {
				st, encoded = w.suite3Statement(t, r.Kind), MustMarshal(suite3Body(w, r.Kind))
			}
			for _, c := range []struct {
				rule string
				b    []byte
			}{{"statement", st.Raw}, {"header", MustMarshal(st.Header)}, {r.Name + "-body", encoded}} {
				if err := rules.check(c.rule, c.b); err != nil {
					t.Errorf("%s: %v", name, err)
				}
			}
			if r.Sealed {
				if err := rules.check("sealed-body", st.Payload); err != nil {
					t.Errorf("%s: %v", name, err)
				}
			}
			if _, err := DecodeBody(r.Kind, encoded); err != nil {
				t.Errorf("%s: %v", name, err)
			}
			if full {
				sample := suite3Body(w, r.Kind)
				if d, ok := sample.(*Directory); ok {
					// only a party without a log has an address for envelopes
					d.Post = "x"
				}
				if c, ok := sample.(*Convention); ok {
					c.Parties[0].Adviser = true // see adviserConventions
					c.Translations = []Translation{{Language: "fr", Questions: []string{"x"}, Always: []string{"x"}}}
				}
				noZero(t, name, reflect.ValueOf(sample))
			}
		}
	}
	if got, want := rules["kind"].typ.list[1].number.Int64(), int64(Kinds()[len(Kinds())-1].Kind); got != want {
		t.Errorf("CORE §3.2 knows %d kinds, the code %d", got, want)
	}
}

// noZero fails for a field that a full sample leaves unset. So a new field must be added to the
// samples, where it is compared with SPEC.
func noZero(t *testing.T, path string, v reflect.Value) {
	t.Helper()
	switch v.Kind() {
	case reflect.Pointer:
		noZero(t, path, v.Elem())
	case reflect.Slice:
		if v.Len() > 0 && v.Index(0).Kind() == reflect.Struct {
			noZero(t, path, united(v))
		}
	case reflect.Struct:
		for i := range v.NumField() {
			f := v.Type().Field(i)
			if !f.IsExported() {
				continue
			}
			if v.Field(i).IsZero() {
				t.Errorf("%s: field %s of the full sample is not set", path, f.Name)
			}
			if f.Type.Name() != "Public" && f.Type.Name() != "SealingPublic" {
				noZero(t, path+"."+f.Name, v.Field(i))
			}
		}
	}
}

// united returns the last struct of a list with its unset fields filled from the others, since
// mutually exclusive fields are set in different structs.
func united(list reflect.Value) reflect.Value {
	all := reflect.New(list.Type().Elem()).Elem()
	all.Set(list.Index(list.Len() - 1))
	for i := range all.NumField() {
		for j := range list.Len() {
			if f := all.Field(i); f.CanSet() && f.IsZero() {
				f.Set(list.Index(j).Field(i))
			}
		}
	}
	return all
}

// contents is one sample of every entry content, with every optional field and
// without.
func contents(t testing.TB, w *world) map[EntryType][]any {
	t.Helper()
	alert := w.a.Alert(at, w.assessment(), []Party{"XB", "XC"})
	d := hotlinetest.NewJournal(w.a, at).Send(alert, at)
	receipt := hotlinetest.NewJournal(w.b, at).Receive(d, at+1)
	key := PageKeyOf(w.conv.ID, "XB", 1, 7)
	marks := MarkTimeUnproven | MarkSkewed | MarkRevokedSince
	note := must(tlog.SignCheckpoint(tlog.Checkpoint{Origin: tlog.Origin("XA", 1), Size: 7, Root: treeOf(7).Root()}, w.a.Log))
	return map[EntryType][]any{
		EntryWitnessed: {&Witnessed{Heads: []WitnessedHead{{Party: "XA", Checkpoint: note}}}},
		EntryBrought: {&Brought{Statement: alert.Raw, By: "XB-L1", Directory: 1, Convention: 1},
			&Brought{Statement: alert.Raw, By: "XB-1", Directory: 2, Convention: 3, Marks: marks}},
		EntryHanded:  {&Handed{Statement: alert.ID, Index: 7, To: "XD", By: "XA-O1"}},
		EntryGenesis: {&Genesis{Party: "XA", Generation: 1, Convention: w.conv.ID, Rules: 1}},
		EntrySent: {&Sent{Directory: 1, Convention: 1, Voters: 3, Statement: alert.Raw},
			&Sent{Sequences: []Sequence{{To: "XB", N: 1}, {To: "XC", N: 9}}, Directory: 1, Convention: 1,
				Marks: marks, Voters: 3, Statement: alert.Raw,
				Anchor: anchorOf(t, w, 7, anchorLines(t, w, 7))}},
		EntryReceived: {&Received{Statement: alert.Raw, Sender: d.Sender, Tender: d.Tender, Voters: 3},
			&Received{Statement: alert.Raw, Sender: d.Sender, Tender: d.Tender, Code: CodeCase, Marks: marks, Voters: 3}},
		EntryReceipted: {&Receipted{Statement: alert.ID, Index: 1, Tender: d.Tender, Receipt: receipt}},
		EntryDue: {&Due{Duty: DutyLineTest, Due: at},
			&Due{Duty: DutyAcknowledge, Subject: alert.ID, Peer: "XB", Due: at, Clock: 3, Permille: 1000,
				Overdue: true, Office: "director", Targets: []string{"XA-A1"}, Seat: Technical}},
		EntryClock:    {&Clock{Readings: []Reading{{Node: "XA-1", Time: at}, {Node: "XA-2", Time: at}}}},
		EntryMembers:  {&Members{Voters: []string{"XA-1", "XA-2", "XA-3"}}},
		EntryRules:    {&RulesVersion{Version: 1}},
		EntryDocument: {&Document{Raw: w.conv.Raw}},
		EntryPage: {&Page{Due: 7, Key: key[:],
			Routes: []PageRoute{{Targets: []string{"XB-L1", "XB-L2"}, Channels: []string{"mail", "hook"}}}},
			&Page{Due: 7, Key: key[:], Repeat: 2, End: PageFailed, Node: "XB-1"},
			&Page{Due: 7, Key: key[:], Repeat: 2, End: PagePartly, Node: "XB-1",
				Attempts: []PageAttempt{{Route: 15, Channel: "mail", Tries: 3, First: at, Last: at + 1, Result: PageCancelled}}}},
	}
}

var scopes = []Scope{Common(), PairScope("XB", "XA"), CaseScope(CaseID{Party: "XA", ID: someID("case")}, "XA", "XB", "XC")}

// TestEveryEntryMatchesSpec: each type of entry in each scope, the sender's entry, the tender and
// the receipt have the CDDL of SPEC.
func TestEveryEntryMatchesSpec(t *testing.T) {
	rules, w := specRules(t), newWorld()
	samples := contents(t, w)
	for typ := EntryGenesis; typ <= EntryHanded; typ++ {
		if len(samples[typ]) == 0 {
			t.Errorf("no sample of entry type %d: add one here and its CDDL to SPEC §7.2", typ)
		}
		last := samples[typ][len(samples[typ])-1]
		if typ == EntryPage { // an intent and an outcome have only their numbers in common
			both := *last.(*Page)
			both.Routes = samples[typ][0].(*Page).Routes
			last = &both
		}
		noZero(t, fmt.Sprintf("%T", last), reflect.ValueOf(last))
		for _, content := range samples[typ] {
			for _, scope := range scopes {
				b, err := EncodeEntry(typ, at, [16]byte{1}, scope, Derived, content)
				if err != nil {
					t.Fatal(err)
				}
				if err := rules.check("entry", b); err != nil {
					t.Errorf("%T: %v", content, err)
				}
				if _, got, err := DecodeEntry(b); err != nil || !reflect.DeepEqual(got, content) {
					t.Errorf("%T comes back as %v, %v", content, got, err)
				}
			}
		}
	}
	if _, _, err := DecodeEntry(MustMarshal(Entry{Type: EntryHanded + 1, Time: at, Scope: Common(), Content: []byte{0xa0}})); err == nil {
		t.Error("an entry type that no sample covers is accepted")
	}
	received, receipted := samples[EntryReceived][1].(*Received), samples[EntryReceipted][0].(*Receipted)
	for _, c := range []struct {
		rule string
		b    []byte
	}{
		{"sender-entry", received.Sender}, {"receipt", received.Tender}, {"receipt", receipted.Receipt},
		{"statement-aad", AAD(w.conv.ID, Exercise)}, {"body-context", BodyContext(w.conv.ID, "XA", Test)},
	} {
		if err := rules.check(c.rule, c.b); err != nil {
			t.Error(err)
		}
	}
}

// TestGeneratedTables: both tables of contents are whole, and the tables of CORE §4, §5.1 and §11
// and SPEC §11 agree with the code. Run with -update to write them.
func TestGeneratedTables(t *testing.T) {
	core, spec := readDocument("CORE.md"), readDocument("SPEC.md")
	coreProse, specProse := generated.Prose(core), generated.Prose(spec)
	inCore := func(limit string) bool { return strings.Contains(coreProse, "`"+limit+"`") }
	onlyInSpec := func(limit string) bool { return strings.Contains(specProse, "`"+limit+"`") && !inCore(limit) }
	generated.Check(t, "CORE.md", *update, map[string]string{"contents": tableOfContents(core),
		"limits": limitsTable(t, "CORE", inCore), "kinds": kindsTable(), "members": membersTable()})
	generated.Check(t, "SPEC.md", *update, map[string]string{"contents": tableOfContents(spec),
		"limits": limitsTable(t, "SPEC", onlyInSpec)})
}

var sectionHeading = regexp.MustCompile(`(?m)^##+ (\d+(?:\.\d+)?)\.? (.*)$`)

// skipMarks returns a mark for each section in CORE's table of what a first peer can skip: † for
// a whole section, ‡ for a part of one.
func skipMarks(document string) map[string]string {
	marks := map[string]string{}
	_, table, _ := strings.Cut(document, "| a first peer can skip |")
	table, _, _ = strings.Cut(table, "\n\n")
	for _, m := range regexp.MustCompile(`(?m)(?:^\||,) §([\d.]+)( \w)?`).FindAllStringSubmatch(table, -1) {
		if marks[m[1]] = "†"; m[2] != "" {
			marks[m[1]] = "‡"
		}
	}
	return marks
}

func tableOfContents(document string) string {
	anchor := strings.NewReplacer(" ", "-", ".", "", ",", "")
	marks := skipMarks(document)
	var lines []string
	for _, m := range sectionHeading.FindAllStringSubmatch(document, -1) {
		title := m[1] + " " + m[2]
		link := fmt.Sprintf("[%s](#%s)%s", title, anchor.Replace(strings.ToLower(title)), marks[m[1]])
		switch last := len(lines) - 1; {
		case !strings.Contains(m[1], "."):
			lines = append(lines, "- **"+link+"**")
		case len(lines[last])+len(link) < 98:
			lines[last] += ", " + link
		default:
			lines[last] += ","
			lines = append(lines, "  "+link)
		}
	}
	return strings.Join(lines, "\n") + "\n"
}

func kindsTable() string {
	var b strings.Builder
	b.WriteString("| no. | kind | word of | authors | opens a case | delivered | sealed | acknowledge | non-delivery | reject | must | may | suite | act |\n")
	b.WriteString("|---|---|---|---|---|---|---|---|---|---|---|---|---|---|\n")
	yes := func(v bool) string {
		if v {
			return "yes"
		}
		return ""
	}
	class := map[Class]string{ByOfficers: "officers", ByGroup: "group", ByRoots: "roots"}
	for _, r := range Kinds() {
		fmt.Fprintf(&b, "| %d | %s | %s | %s | %s | %s | %s | %s | %s | %s | %s | %s | %d | %s |\n",
			r.Kind, r.Name, class[r.Class], authorsOf(r),
			yes(r.Opens), yes(r.Delivered), yes(r.Sealed), yes(r.OpensAck), yes(r.Undeliver),
			yes(r.Rejects), fieldsOf(r, Must), fieldsOf(r, May), max(r.Suite, Suite1), r.Act)
	}
	return b.String()
}

// membersTable shows MemberType.May for each member type and act.
func membersTable() string {
	var b strings.Builder
	b.WriteString("| member |")
	for a := ActSpeak; a <= ActWitness; a++ {
		fmt.Fprintf(&b, " %s |", a)
	}
	b.WriteString("\n|---|" + strings.Repeat("---|", int(ActWitness)+1) + "\n")
	for m := FullParty; m <= AdviserBody; m++ {
		fmt.Fprintf(&b, "| %s |", m)
		for a := ActSpeak; a <= ActWitness; a++ {
			if m.May(a) {
				b.WriteString(" yes |")
			} else {
				b.WriteString(" |")
			}
		}
		b.WriteString("\n")
	}
	return b.String()
}

func authorsOf(r *Rules) string {
	var list []string
	for _, roles := range r.Authors {
		var names []string
		for _, role := range roles {
			names = append(names, string(role))
		}
		list = append(list, strings.Join(names, " or "))
	}
	s := strings.Join(list, ", then ")
	if r.OneOfficer != nil {
		s = "1 or 2: " + s
	}
	return s
}

func fieldsOf(r *Rules, p Presence) string {
	var list []string
	for _, f := range presences(r) {
		if f.rule == p {
			list = append(list, f.name)
		}
	}
	return strings.Join(list, ", ")
}

type presence struct {
	name string
	rule Presence
}

func presences(r *Rules) []presence {
	return []presence{{"case", r.Case}, {"re", r.Re}, {"notify", r.Notify}, {"verdict", r.Verdict}, {"cause", r.Cause},
		{"reason", r.Reason}, {"detected", r.Detected}, {"assessed", r.Assessed}, {"disposition", dispositions(r)},
		{"answers", r.Answers}, {"always", r.Answers}, {"seats", r.Seats},
		{"requests", r.Requests}, {"outcomes", r.Outcomes}, {"confirms", r.Confirms}, {"duty", r.Duty},
		{"parts", r.Parts}, {"digest", r.Digest}}
}

func dispositions(r *Rules) Presence {
	if r.Dispositions != nil {
		return Must
	}
	return Never
}

// limitsTable evaluates limits.go with the compiler's own type checker, and lists the wanted
// limits for a document, which cites itself without its name.
func limitsTable(t *testing.T, document string, wanted func(name string) bool) string {
	t.Helper()
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, "limits.go", nil, parser.ParseComments)
	if err != nil {
		t.Fatal(err)
	}
	pkg, err := (&types.Config{Importer: onlyTime{}}).Check("hotline", fset, []*ast.File{file}, nil)
	if err != nil {
		t.Fatal(err)
	}
	var b strings.Builder
	b.WriteString("| limit | value | |\n|---|---|---|\n")
	for _, decl := range file.Decls {
		block, ok := decl.(*ast.GenDecl)
		if !ok || block.Tok != token.CONST {
			continue
		}
		for _, spec := range block.Specs {
			v := spec.(*ast.ValueSpec)
			for _, name := range v.Names {
				if !wanted(name.Name) {
					continue
				}
				comment := strings.Join(strings.Fields(v.Doc.Text()+v.Comment.Text()), " ")
				fmt.Fprintf(&b, "| `%s` | %s | %s |\n", name.Name, limit(pkg.Scope().Lookup(name.Name).(*types.Const)),
					strings.ReplaceAll(comment, document+" §", "§"))
			}
		}
	}
	return b.String()
}

func limit(c *types.Const) string {
	n, exact := constant.Int64Val(c.Val())
	if !exact {
		return c.Val().ExactString()
	}
	if !strings.HasSuffix(c.Type().String(), "time.Duration") {
		return fmt.Sprint(n)
	}
	s := time.Duration(n).String()
	s = regexp.MustCompile(`([hm])0[ms].*$`).ReplaceAllString(s, "$1")
	return s
}

// onlyTime is the part of package time that limits.go uses.
type onlyTime struct{}

func (onlyTime) Import(path string) (*types.Package, error) {
	p := types.NewPackage(path, path)
	name := types.NewTypeName(token.NoPos, p, "Duration", nil)
	d := types.NewNamed(name, types.Typ[types.Int64], nil)
	p.Scope().Insert(name)
	for unit, v := range map[string]time.Duration{"Millisecond": time.Millisecond, "Second": time.Second,
		"Minute": time.Minute, "Hour": time.Hour} {
		p.Scope().Insert(types.NewConst(token.NoPos, p, unit, d, constant.MakeInt64(int64(v))))
	}
	p.MarkComplete()
	return p, nil
}

// TestEveryRefusalCodeIsExplained: CORE §10.1 lists exactly the codes of
// errors.go.
func TestEveryRefusalCodeIsExplained(t *testing.T) {
	file, err := parser.ParseFile(token.NewFileSet(), "errors.go", nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	var code []string
	ast.Inspect(file, func(n ast.Node) bool {
		if v, ok := n.(*ast.ValueSpec); ok && len(v.Values) == 1 {
			if lit, ok := v.Values[0].(*ast.BasicLit); ok && lit.Kind == token.STRING {
				code = append(code, strings.Trim(lit.Value, `"`))
			}
		}
		return true
	})
	section := regexp.MustCompile(`(?s)\n### 10\.1 .*?\n### `).FindString(readSpec())
	var spec []string
	for _, m := range regexp.MustCompile("(?m)^\\| `([a-z-]+)` \\| \\S.* \\| \\S.* \\|$").FindAllStringSubmatch(section, -1) {
		spec = append(spec, m[1])
	}
	slices.Sort(code)
	slices.Sort(spec)
	if len(code) < 30 || !slices.Equal(code, spec) {
		t.Errorf("codes of errors.go: %v\nof CORE §10.1: %v", code, spec)
	}
}

// numberedParts returns the sections of a document, such as "5.3", and their rules: "5.3 rule 10".
func numberedParts(t *testing.T, document string) map[string]bool {
	t.Helper()
	parts, section := map[string]bool{}, ""
	rule := regexp.MustCompile(`^(\d+)\. `)
	for line := range strings.Lines(document) {
		if m := sectionHeading.FindStringSubmatch(line); m != nil {
			if section = m[1]; parts[section] {
				t.Errorf("section %s stands twice", section)
			}
			parts[section] = true
		} else if m := rule.FindStringSubmatch(line); m != nil {
			parts[section+" rule "+m[1]] = true
		}
	}
	return parts
}

// TestCoreStandsAlone: CORE is short, has every section, rule and structure that it names, and
// shares no rule with SPEC.
func TestCoreStandsAlone(t *testing.T) {
	core := readDocument("CORE.md")
	words := strings.Fields(core)
	if len(words) > 20_000 {
		t.Errorf("CORE has %d words", len(words))
	}
	if m := regexp.MustCompile(`SPEC|\w+\.(go|md)\b`).FindString(core); m != "" {
		t.Errorf("CORE sends its reader to %s", m)
	}
	parts := numberedParts(t, core)
	cited := regexp.MustCompile(`((?:RFC|FIPS|SEC) \d+ )?§(\d+(?:\.\d+)?(?: rule \d+)?)`)
	for _, m := range cited.FindAllStringSubmatch(strings.Join(words, " "), -1) {
		if m[1] == "" && !parts[m[2]] {
			t.Errorf("CORE cites §%s, which it lacks", m[2])
		}
	}
	for part := range numberedParts(t, readDocument("SPEC.md")) {
		if parts[part] && strings.Contains(part, "rule") {
			t.Errorf("§%s is in both documents", part)
		}
	}
	own, all := rulesIn(core), specRules(t)
	var walk func(*cddlType)
	walk = func(x *cddlType) {
		if x.form == 'n' && own[x.text] == nil && all[x.text] != nil {
			t.Errorf("CORE uses the structure %s, which it lacks", x.text)
		}
		for _, inner := range x.list {
			walk(inner)
		}
		for _, e := range x.entries {
			walk(e.typ)
		}
	}
	for _, r := range own {
		walk(cmp.Or(r.typ, &cddlType{entries: r.group}))
	}
}

// TestProfilesAreThoseOfSpec: the table of SPEC §6.4 shows the terms that ship.
func TestProfilesAreThoseOfSpec(t *testing.T) {
	spec := readSpec()
	crisis, standard := hotlinetest.Terms("crisis"), hotlinetest.Terms("standard")
	for _, row := range []struct{ name, crisis, standard string }{
		{"assess", span(crisis.Assess), span(standard.Assess)},
		{"alert", spans(crisis.Alert), spans(standard.Alert)},
		{"alert cap", span(crisis.AlertCap), span(standard.AlertCap)},
		{"first attempt", spans(crisis.FirstAttempt), spans(standard.FirstAttempt)},
		{"next path", spans(crisis.NextPath), spans(standard.NextPath)},
		{"non-delivery", spans(crisis.NonDelivery), spans(standard.NonDelivery)},
		{"acknowledge", spans(crisis.Acknowledge), spans(standard.Acknowledge)},
		{"ratify", span(crisis.Ratify), span(standard.Ratify)},
		{"supplement", span(crisis.Supplement), span(standard.Supplement)},
		{"progress", "24 h / none / none / none", "none"},
		{"final", span(crisis.Final), span(standard.Final)},
		{"reply", spans(crisis.Reply), spans(standard.Reply)},
		{"assist", spans(crisis.Assist), spans(standard.Assist)},
		{"consult", span(crisis.Consult), span(standard.Consult)},
		{"threshold", fmt.Sprint(crisis.Threshold), fmt.Sprint(standard.Threshold)},
		{"line alarm", fmt.Sprint(crisis.LineAlarm), fmt.Sprint(standard.LineAlarm)},
		{"watch test", span(crisis.WatchTest), span(standard.WatchTest)},
		{"contacts", span(crisis.Contacts), span(standard.Contacts)},
		{"line test, line reply", span(crisis.LineTest) + ", " + span(crisis.LineReply),
			span(standard.LineTest) + ", " + span(standard.LineReply)},
	} {
		want := fmt.Sprintf("| %s | %s | %s |", row.name, row.crisis, row.standard)
		same := fmt.Sprintf("| %s | %s | same |", row.name, row.crisis)
		if !strings.Contains(spec, want) && (row.crisis != row.standard || !strings.Contains(spec, same)) {
			t.Errorf("SPEC §6.4 lacks the row %s", want)
		}
	}
}

func span(ms int64) string {
	d := time.Duration(ms) * time.Millisecond
	switch {
	case d >= time.Hour:
		return fmt.Sprintf("%d h", d/time.Hour)
	case d > time.Minute:
		return fmt.Sprintf("%d min", d/time.Minute)
	}
	return fmt.Sprintf("%d s", d/time.Second)
}

func spans(d Durations) string {
	list := []string{}
	for _, ms := range d {
		list = append(list, span(ms))
	}
	if len(slices.Compact(slices.Clone(list))) == 1 {
		return list[0]
	}
	return strings.Join(list, " / ")
}
