package hotline_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/fxamacker/cbor/v2"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	. "example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
)

// An exactLimit is tried with values that are right in all else, so that no other rule can refuse
// them in its place.
type exactLimit struct {
	largest int
	try     func(n int) error
}

// checkExact holds each limit to its value. Parties that differ by one would refuse what the other
// has signed.
func checkExact(t *testing.T, limits map[string]exactLimit) {
	t.Helper()
	for name, l := range limits {
		if err := l.try(l.largest); err != nil {
			t.Errorf("%s: %d is refused: %v", name, l.largest, err)
		}
		if l.try(l.largest+1) == nil {
			t.Errorf("%s: %d is admitted", name, l.largest+1)
		}
	}
}

// setIn returns a function that makes a value, changes it for n, and validates it.
func setIn[T interface{ Validate() error }](valid func() T, set func(v T, n int)) func(int) error {
	return func(n int) error {
		v := valid()
		set(v, n)
		return v.Validate()
	}
}

func listOf[T any](n int, item func(i int) T) (list []T) {
	for i := range n {
		list = append(list, item(i))
	}
	return list
}

// numbered returns n different texts, in order.
func numbered(format string, n int) []string {
	return listOf(n, func(i int) string { return fmt.Sprintf(format, 100+i) })
}

func errorOf[T any](_ T, err error) error { return err }

// onlyTooLarge is for limits of bytes that no valid value can fill exactly.
func onlyTooLarge(err error) error {
	if CodeOf(err) != CodeTooLarge {
		return nil
	}
	return err
}

// Promise: each limit of a statement admits its largest value, and refuses the next.
func TestLimitsOfStatementsAreExact(t *testing.T) {
	w := newWorld()
	facts := func() *Facts { return new(fullFacts()) }
	contacts := func() *Contacts { return fullBody(w, KindContacts).(*Contacts) }
	question := func() *Question { return fullBody(w, KindQuestion).(*Question) }
	evidence := func() *Evidence { return fullBody(w, KindEvidence).(*Evidence) }
	assessment := w.assessment()
	header := func(set func(h *Header, n int)) func(int) error {
		return func(n int) error {
			h := assessment.Header
			set(&h, n)
			return errorOf(Parse(resign(assessment, h)))
		}
	}
	checkExact(t, map[string]exactLimit{
		"bytes":                  {MaxStatement, func(n int) error { return onlyTooLarge(errorOf(Parse(make([]byte, n)))) }},
		"answers":                {16, header(func(h *Header, n int) { h.Answers = make([]bool, n) })},
		"always-notifiable item": {64, header(func(h *Header, n int) { h.Always = uint64(n) })},
		"typed indicators": {MaxIndicators, setIn(facts, func(f *Facts, n int) {
			f.Typed = listOf(n, func(i int) Indicator { return Indicator{Type: 3, Value: fmt.Sprintf("c%d.example.org", i)} })
		})},
		"networks": {MaxNetworks, setIn(facts, func(f *Facts, n int) { f.Networks = numbered("192.0.2.%d/32", n) })},
		"sectors": {len(FactCodes["sector"]), setIn(facts, func(f *Facts, n int) {
			f.Sectors = listOf(n, func(i int) uint16 { return uint16(i + 1) })
		})},
		"contact points":   {MaxContactPoints, setIn(contacts, func(c *Contacts, n int) { c.Points = slices.Repeat(c.Points, n) })},
		"spoken languages": {MaxSpoken, setIn(contacts, func(c *Contacts, n int) { c.Points[0].Languages = slices.Repeat([]string{"en"}, n) })},
		"contact text":     {MaxContactText, setIn(contacts, func(c *Contacts, n int) { c.Points[0].Hours = strings.Repeat("é", n) })},
		"time of a try":    {LastTime, setIn(contacts, func(c *Contacts, n int) { c.Points[0].Tried = Time(n) })},
		"language tag": {35, func(n int) error {
			return (&Note{Language: strings.Repeat("azAZ09-", 4) + strings.Repeat("x", n-28)}).Validate()
		}},
		"ticket":          {200, func(n int) error { return new(Detection).SetTicket(strings.Repeat("t", n)) }},
		"options":         {MaxOptions, setIn(question, func(q *Question, n int) { q.Options = numbered("option %d", n) })},
		"option":          {MaxName, setIn(question, func(q *Question, n int) { q.Options[0] = strings.Repeat("o", n) })},
		"share":           {MaxParties, setIn(question, func(q *Question, n int) { q.Share.Den = uint64(n) })},
		"recorded duties": {MaxRecorded, setIn(question, func(q *Question, n int) { q.Record.Duties = slices.Repeat(q.Record.Duties, n) })},
		"recorded requests": {1<<53 - 1, setIn(question, func(q *Question, n int) {
			q.Record.Requests = []RequestCountRow{{Request: 1, Count: uint64(n)}}
		})},
		"code of a refusal": {32, func(n int) error {
			return (&PassedOn{To: "XB", Code: Code(strings.Repeat("c", n))}).Validate()
		}},
		"choice": {MaxOptions, func(n int) error { return (&Position{Choice: uint8(n), Confidence: 1}).Validate() }},
		"file": {MaxFile, setIn(evidence, func(e *Evidence, n int) {
			e.File.Size = uint64(n)
			e.File.Sealed = nil
		})},
		"sealed file": {MaxSealedFile, setIn(evidence, func(e *Evidence, n int) { e.File.Sealed.Size = uint64(n) })},
		"questions":   {16, func(n int) error { return (&Inquiry{Questions: numbered("question %d", n)}).Validate() }},
		"excerpts": {32, func(n int) error {
			one := []Excerpt{{Statement: []byte{1}, Blind: make([]byte, 32), Body: []byte{1}}}
			return (&Admission{Adviser: "XB", Text: "Why?", Excerpts: slices.Repeat(one, n)}).Validate()
		}},
		"text of an admission":   {MaxText, func(n int) error { return (&Admission{Adviser: "XB", Text: strings.Repeat("t", n)}).Validate() }},
		"text of a final report": {MaxText, func(n int) error { return (&Final{Facts: fullFacts(), Text: strings.Repeat("t", n)}).Validate() }},
		"sector of a picture": {len(FactCodes["sector"]), func(n int) error {
			return (&Picture{Week: LastWeek(at), Seen: []SeenCount{{Sector: uint16(n), Count: LeastSeen}}}).Validate()
		}},
		"omitted traffic": {1<<53 - 1, func(n int) error { return (&Traffic{Omitted: uint64(n)}).Validate() }},
		"omitted traffic in a note": {1<<53 - 1, func(n int) error {
			rows, _ := SplitTraffic([]string{Traffic{Omitted: uint64(n)}.String()})
			return rows.Validate()
		}},

		"ports of a hit": {MaxHitTotal, setIn(fullHit, func(h *Hit, n int) { h.Port, h.PortTotal = 0, uint(n) })},
		"flows":          {MaxHitFlows, setIn(fullHit, func(h *Hit, n int) { h.Flows = listOf(n, func(i int) uint64 { return uint64(i + 1) }) })},
		"countries":      {MaxHitCountries, setIn(fullHit, func(h *Hit, n int) { h.Hint.Countries = numbered("192.0.2.%d=XA", n) })},
		"addresses":      {MaxHitAddresses, setIn(fullHit, func(h *Hit, n int) { h.To = numbered("192.0.2.%d", n) })},
		"text of a hit":  {MaxHitText, setIn(fullHit, func(h *Hit, n int) { h.Notes = []string{strings.Repeat("n", n)} })},
		"hits of a receipt": {MaxHitsAtOnce, func(n int) error {
			r := &HitReceipt{Party: "XA", Keys: slices.Repeat([]string{fullHit().Key}, n), Time: at}
			return errorOf(OpenHitReceipt(must(SignHitReceipt(r, w.a.Service)), w.a.Service.Public()))
		}},
	})
}

// Promise: a question may close at any time but 0, which stands for a missing time.
func TestEarliestClosingTimeIsExact(t *testing.T) {
	q := fullBody(newWorld(), KindQuestion).(*Question)
	q.Closes = 1
	wantCode(t, "closing time 1", q.Validate(), "")
	q.Closes = 0
	wantCode(t, "no closing time", q.Validate(), CodeMalformed)
}

// Promise: each limit of a ladder admits its largest value, and refuses the next.
func TestLimitsOfLaddersAreExact(t *testing.T) {
	a := hotlinetest.NewParty("XA", "1")
	reached := func() *Ladder { return a.Watches(1, at) }
	// The last rota of this ladder is on no rung, so that the limits of a rung do not apply to it.
	ladder := func() *Ladder {
		l := reached()
		l.Contacts = nil
		l.Rotas = append(l.Rotas, Rota{Name: "spare", Zone: "UTC", People: []string{"XA-L1"}, Watches: []Watch{{Minutes: 120, People: 1}}})
		return l
	}
	lasting := func(l *Ladder, watches, minutes int) {
		l.Until = l.From + Time(watches*minutes)*60_000
		for i := range l.Rotas {
			l.Rotas[i].Watches = slices.Repeat([]Watch{{Minutes: uint64(minutes), People: 1}}, watches)
		}
	}
	checkExact(t, map[string]exactLimit{
		"rungs": {MaxRungs, setIn(ladder, func(l *Ladder, n int) {
			l.Owing = listOf(n, func(i int) Rung {
				return Rung{Permille: Deadline + uint64(i), Office: "desk", Targets: []string{"XA-O1"}}
			})
		})},
		"permille":         {MaxPermille, setIn(ladder, func(l *Ladder, n int) { l.Receiving[len(l.Receiving)-1].Permille = uint64(n) })},
		"repeat":           {MaxPermille, setIn(ladder, func(l *Ladder, n int) { l.Owing[0].Repeat = uint64(n) })},
		"zone":             {MaxZoneName, setIn(ladder, func(l *Ladder, n int) { l.Rotas[0].Zone = strings.Repeat("Z", n) })},
		"people of a rung": {MaxTargets, setIn(ladder, func(l *Ladder, n int) { l.Owing[0].Targets = append(numbered("XA-O%d", n-2), "desk") })},
		"rotas": {MaxRotas, setIn(ladder, func(l *Ladder, n int) {
			for _, name := range numbered("spare%d", n-2) {
				l.Rotas = append(l.Rotas, Rota{Name: name, Zone: "UTC", People: l.Rotas[1].People, Watches: l.Rotas[1].Watches})
			}
		})},
		"name of a rota":   {MaxRoleName, setIn(ladder, func(l *Ladder, n int) { l.Rotas[1].Name = strings.Repeat("s", n) })},
		"people of a rota": {MaxTargets, setIn(ladder, func(l *Ladder, n int) { l.Rotas[1].People = numbered("XA-O%d", n) })},
		"name in a rota":   {MaxRoleName, setIn(ladder, func(l *Ladder, n int) { l.Rotas[1].People = []string{strings.Repeat("X", n)} })},
		"minutes":          {int(MaxRotaSpan.Minutes()), setIn(ladder, func(l *Ladder, n int) { lasting(l, 1, n) })},
		"watches":          {MaxWatches, setIn(ladder, func(l *Ladder, n int) { lasting(l, n, 1) })},
		"contacts": {MaxOfficers, setIn(reached, func(l *Ladder, n int) {
			for _, name := range numbered("XA-Z%d", n-len(l.Contacts)) {
				l.Contacts = append(l.Contacts, Reach{Officer: name, Channels: []string{"sms"}})
			}
		})},
		"name of a contact": {MaxRoleName, setIn(reached, func(l *Ladder, n int) {
			l.Contacts = append(l.Contacts, Reach{Officer: strings.Repeat("Z", n), Channels: []string{"sms"}})
		})},
		"channels": {MaxChannels, setIn(reached, func(l *Ladder, n int) { l.Contacts[0].Channels = numbered("sms%d", n) })},
	})
}

// Promise: each limit of a convention or directory admits its largest value, and refuses the next.
func TestLimitsOfDocumentsAreExact(t *testing.T) {
	w := newWorld()
	terms := func() *Terms { return new(hotlinetest.Terms("crisis")) }
	convention := func() *Convention { return hotlinetest.Draft(*terms(), w.a, w.b) }
	directory := func(set func(d *Directory, n int)) func(int) error {
		return setIn(func() *Directory { return w.a.Page(1) }, func(d *Directory, n int) {
			set(d, n)
			d.Possession = listOf(len(d.ListedKeys()), func(i int) []byte { return make([]byte, d.ListedKeys()[i].Key.Algorithm().SignatureSize()) })
		})
	}
	key := func(name string) keys.Public { return w.a.Key(keys.Ed25519, name).Public() }
	checkExact(t, map[string]exactLimit{
		"threshold":         {16, setIn(terms, func(t *Terms, n int) { t.Threshold = uint64(n) })},
		"line alarm":        {16, setIn(terms, func(t *Terms, n int) { t.LineAlarm = uint64(n) })},
		"share to amend":    {MaxParties, setIn(convention, func(c *Convention, n int) { c.Amend = Share{Num: uint64(n), Den: uint64(n)} })},
		"always notifiable": {64, setIn(convention, func(c *Convention, n int) { c.Always = numbered("item %d", n) })},
		"translations": {16, setIn(convention, func(c *Convention, n int) {
			c.Suite = Suite3
			c.Translations = listOf(n, func(i int) Translation {
				return Translation{Language: fmt.Sprintf("q%c", 'a'+i), Questions: c.Questions}
			})
		})},
		"officers": {MaxOfficers, directory(func(d *Directory, n int) {
			for _, name := range numbered("XA-Z%d", n-len(d.Officers)) {
				d.Officers = append(d.Officers, Officer{Name: name, Key: key(name), Roles: []Role{Operator}, From: 1, Until: at})
			}
		})},
		"nodes": {MaxNodes, directory(func(d *Directory, n int) {
			for i, name := range numbered("XA-Z%d", n-len(d.Nodes)) {
				d.Nodes = append(d.Nodes, Node{Name: name, Addr: fmt.Sprintf("192.0.2.%d:1", i+1), Key: key(name)})
			}
		})},
		"name of a node": {MaxRoleName, directory(func(d *Directory, n int) { d.Nodes[len(d.Nodes)-1].Name = "XA-" + strings.Repeat("9", n-3) })},
		"prefixes":       {MaxArrayItems, directory(func(d *Directory, n int) { d.Prefixes = make([]ID, n) })},
		"postal address": {MaxPost, directory(func(d *Directory, n int) {
			*d = Directory{Party: "XA", Number: 1, Issued: at, Sealing: d.Sealing, Officers: d.Officers, Post: strings.Repeat("p", n)}
		})},
	})
}

// noteOfSize returns a checkpoint of XA's log with one line, whose name makes it size bytes long.
func noteOfSize(size int) []byte {
	text := anchorPoint(7).Text() + "\n— %s " + base64.StdEncoding.EncodeToString(make([]byte, 68)) + "\n"
	return fmt.Appendf(nil, text, strings.Repeat("x", size-len(text)+len("%s")))
}

// Promise: each limit of an entry, or of a file between parties, admits its largest value, and
// refuses the next.
func TestLimitsOfEntriesAndFilesAreExact(t *testing.T) {
	w := newWorld()
	key := PageKeyOf(w.conv.ID, "XB", 1, 7)
	intent := func() *Page {
		return &Page{Due: 7, Key: key[:], Routes: []PageRoute{{Targets: []string{"XB-L1"}, Channels: []string{"mail"}}}}
	}
	due := func() *Due { return &Due{Duty: DutyLineTest, Due: at} }
	fork := func(set func(p *ForkProof, n int)) func(int) error {
		return func(n int) error {
			head := SignedHead{Note: noteOfSize(300)}
			p := &ForkProof{Magic: "hotline fork proof/1", Documents: [][]byte{{1}, {2}}, Older: head, Newer: head}
			set(p, n)
			return errorOf(ParseForkProof(MustMarshal(p)))
		}
	}
	anchor := func(witnesses int, seconds uint64) error {
		return errorOf(ParseAnchor(anchorOf(t, w, 7, listOf(witnesses, func(i int) string {
			return string(must(tlog.Cosign(anchorPoint(7), tlog.WitnessName(fmt.Sprintf("X%c", 'B'+i)), seconds, w.b.Witness)))
		}))))
	}
	text := w.a.Text(at, "XB", "words")
	head := EnvelopeHead{From: "XA", To: "XB", Convention: w.conv.ID, Precedence: text.Header.Precedence}
	checkExact(t, map[string]exactLimit{
		"bytes of an entry": {MaxEntry, func(n int) error {
			_, _, err := DecodeEntry(make([]byte, n))
			return onlyTooLarge(err)
		}},
		"bytes of a new entry": {MaxEntry, func(n int) error {
			encode := func(size int) ([]byte, error) {
				return EncodeEntry(EntryDocument, at, [16]byte{1}, Common(), Outside, &Document{Raw: make([]byte, size)})
			}
			return errorOf(encode(n - len(must(encode(1000))) + 1000))
		}},
		"items of a list": {MaxArrayItems, func(n int) error {
			return Unmarshal(MustMarshal(&Sent{Sequences: make([]Sequence, n)}), new(Sent), MaxEntry)
		}},
		"permille":           {MaxPermille, setIn(due, func(d *Due, n int) { d.Permille = uint64(n) })},
		"targets of a due":   {MaxTargets, setIn(due, func(d *Due, n int) { d.Targets = numbered("XA-O%d", n) })},
		"voters":             {MaxNodes, func(n int) error { return (&Members{Voters: numbered("XA-%d", n)}).Validate() }},
		"routes":             {MaxTargets, setIn(intent, func(p *Page, n int) { p.Routes = slices.Repeat(p.Routes, n) })},
		"targets of a route": {MaxTargets, setIn(intent, func(p *Page, n int) { p.Routes[0].Targets = numbered("XA-O%d", n) })},
		"channels":           {MaxChannels, setIn(intent, func(p *Page, n int) { p.Routes[0].Channels = numbered("sms%d", n) })},
		"attempts": {MaxTargets * MaxChannels, func(n int) error {
			one := []PageAttempt{{Channel: "mail", Tries: 1, First: at, Last: at, Result: PageCancelled}}
			return (&Page{Due: 7, Key: key[:], End: PagePartly, Node: "XB-1", Attempts: slices.Repeat(one, n)}).Validate()
		}},
		"witnessed checkpoint": {MaxOwnCheckpoint, func(n int) error {
			return (&Witnessed{Heads: []WitnessedHead{{Party: "XA", Checkpoint: noteOfSize(n)}}}).Validate()
		}},
		"witnesses of an anchor": {MaxAnchorLines, func(n int) error { return anchor(n, anchorSecond) }},
		"time of an anchor":      {math.MaxInt64 / 1000, func(n int) error { return anchor(1, uint64(n)) }},
		"documents of a fork":    {MaxForkDocuments, fork(func(p *ForkProof, n int) { p.Documents = slices.Repeat(p.Documents[:1], n) })},
		"document of a fork":     {MaxDocument, fork(func(p *ForkProof, n int) { p.Documents[0] = make([]byte, n) })},
		"path of a fork":         {tlog.MaxPath, fork(func(p *ForkProof, n int) { p.Path = make([]tlog.Hash, n) })},
		"checkpoint of a fork":   {MaxOwnCheckpoint, fork(func(p *ForkProof, n int) { p.Older.Note = noteOfSize(n) })},
		"document of an envelope": {MaxDocument, func(n int) error {
			return errorOf(SealEnvelope(head, &EnvelopeContent{Statement: text.Raw, Documents: [][]byte{make([]byte, n)}}, w.b.Page(1).Sealing))
		}},
		"steps of an envelope": {12, func(n int) error {
			return errorOf(ParseEnvelope(MustMarshal(&Envelope{Format: "hotline-envelope/1", Head: head, Sealed: make([]byte, n<<14+keys.SealOverhead)})))
		}},
		"size of a backup": {tlog.MaxSize - 1, func(n int) error {
			return errorOf(OpenBackup(must(SignBackup(&Backup{Party: "XA", Generation: 1, Size: uint64(n)}, w.a.Log)), w.a.Log.Public()))
		}},
	})
}

// Promise: a value that lacks a signature, a key, a hash or a common role is refused, even if all
// else in it is right.
func TestOneMissingProofIsEnough(t *testing.T) {
	w := newWorld()
	backup := must(SignBackup(&Backup{Party: "XA", Generation: 1, Size: 1}, w.b.Log))
	wantCode(t, "a backup of another log key", errorOf(OpenBackup(backup, w.a.Log.Public())), CodeBadSignature)

	backup = must(SignBackup(&Backup{Party: "no party", Generation: 1, Size: 1}, w.a.Log))
	wantCode(t, "a backup of no party", errorOf(OpenBackup(backup, w.a.Log.Public())), CodeMalformed)

	handover := w.a.By(w.header(KindHandover, false), &Note{}, "O1", "L1")
	wantCode(t, "an operator hands over to a liaison", w.a.Directory(1).CheckAuthors(handover, at), CodeRole)

	c := minimalConvention(w)
	c.Parties[0].Root = keys.Public{}
	wantCode(t, "a party without a root key", c.Validate(), CodeDocument)

	for name, change := range map[string]func(*File){
		"a file without a hash":        func(f *File) { f.Hash = ID{} },
		"a sealed file without a hash": func(f *File) { f.Sealed.Hash = ID{} },
	} {
		e := fullBody(w, KindEvidence).(*Evidence)
		change(e.File)
		wantCode(t, name, e.Validate(), CodeMalformed)
	}

	for name, note := range map[string]CaseNote{
		"an owner in a call":           {Act: NoteCalls, Owner: "XA-L1"},
		"an owner without a role name": {Act: NoteAssigns, Owner: "somebody"},
	} {
		note.Case, note.Status = CaseID{Party: "XA"}, Actual
		wantCode(t, name, errorOf(SignCaseNote(note, "", w.a.Page(1), w.a.Officer("O1"))), CodeMalformed)
	}

	for name, c := range map[string]tlog.Checkpoint{
		"a witnessed head of an empty log":  {Origin: "hotline/XA/1", Root: sha256.Sum256(nil)},
		"a witnessed head of no generation": {Origin: "hotline/XA/0", Size: 1},
	} {
		witnessed := &Witnessed{Heads: []WitnessedHead{{Party: "XA", Checkpoint: must(tlog.SignCheckpoint(c, w.a.Log))}}}
		wantCode(t, name, witnessed.Validate(), CodeMalformed)
	}

	// The last two lines of this anchor are the log's signature and one cosignature.
	lines := bytes.SplitAfter(anchorOf(t, w, 7, anchorLines(t, w, 7)[:1]), []byte("\n"))
	renamed := slices.Clone(lines)
	renamed[len(lines)-3] = bytes.Replace(lines[len(lines)-3], []byte("/XA/"), []byte("/XC/"), 1)
	wantCode(t, "an anchor with the signature of another log", errorOf(ParseAnchor(bytes.Join(renamed, nil))), CodeMalformed)
	for _, i := range []int{len(lines) - 3, len(lines) - 2} {
		short := slices.Clone(lines)
		short[i] = append(bytes.Clone(lines[i][:bytes.LastIndexByte(lines[i], ' ')+1+40]), '\n')
		wantCode(t, "an anchor with a short signature", errorOf(ParseAnchor(bytes.Join(short, nil))), CodeMalformed)
	}
}

// Promise: a note's text and an assessment each admit their largest size, and refuse the next. An
// assessment must be smaller than other statements, because an automatic alert has to embed it.
func TestLimitsOfNotesAndAssessmentsAreExact(t *testing.T) {
	w := newWorld()
	var message cbor.RawTag
	var fields []cbor.RawMessage
	wantCode(t, "the message", cbor.Unmarshal(w.assessment().Raw, &message), "")
	wantCode(t, "its fields", cbor.Unmarshal(message.Content, &fields), "")
	withPayload := func(size int) []byte {
		fields[2] = MustMarshal(make([]byte, size))
		return must(cbor.Marshal(cbor.Tag{Number: message.Number, Content: fields}))
	}
	overhead := len(withPayload(1000)) - 1000
	checkExact(t, map[string]exactLimit{
		"bytes of an assessment": {MaxAssessment, func(n int) error {
			return onlyTooLarge(errorOf(Parse(withPayload(n - overhead))))
		}},
		"text of a note": {MaxNoteText, func(n int) error {
			raw, err := SignCaseNote(plainNote(), strings.Repeat("t", n), w.a.Page(1), w.a.Officer("O1"))
			if err != nil {
				return err
			}
			return errorOf(ParseCaseNote(raw))
		}},
	})
}
