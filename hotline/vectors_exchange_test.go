package hotline_test

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/cryptotest"

	"github.com/fxamacker/cbor/v2"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/seal"
	"example.org/hotline/crypto/tlog"
	. "example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/link"
	"example.org/hotline/ops/party/ceremony"
)

const exchangeHead = `# The exchange at the head of CORE.md, in bytes. Its keys are public: never use them.
#
# "== NAME" begins a value. Its lines are hexadecimal up to a "#", or text after "| ". A comment
# "= NAME" marks a byte string that is an earlier value. A seed is a private key: of Ed25519
# (RFC 8032), ML-DSA-44 (FIPS 204), or the KEM. Sealing is random: open it rather than repeat it.
`

// TestExchangeVector: exchange.txt is what the program's own encoders make, and the signed
// structures in it, which are built here as CORE describes them, verify.
func TestExchangeVector(t *testing.T) {
	cryptotest.SetGlobalRandom(t, 1)
	x := &transcript{t: t, names: map[string]string{}}
	x.WriteString(exchangeHead)
	a, b := hotlinetest.NewParty("XA", "exchange"), hotlinetest.NewParty("XB", "exchange")
	x.step("1. Joining (§5.6, §5.7, §7.2)")
	logs := x.join(a, b)
	x.step("2. Connecting (§9.2 to §9.4)")
	for i, p := range []*hotlinetest.Party{a, b} {
		x.ask("hello of "+string(p.Code), &link.Question{Hello: &link.Hello{Party: p.Code, Node: p.Name("1"),
			Convention: p.Convention.ID, Directory: 1, ConventionVersion: 1, Nonce: [16]byte{byte(i + 1)}, Unsure: true}})
		x.answer("hello of "+string(p.Code), &link.Answer{})
	}
	x.step("3. Opening a case (§4.1)")
	flash := hotlinetest.Precedence(Flash)
	detection := x.statement(a, a.Header(KindDetection, at, flash, hotlinetest.Detected(at)),
		&Detection{Text: "Outbound connections to a control network"}, "O1")
	logs[0].Send(detection, at)
	x.lastEntry(logs[0], "sent")
	x.cosign(logs[0], b, 0, at)
	x.step("4. Warning (§3)")
	in := hotlinetest.In(hotlinetest.CaseOf(detection))
	alert := x.statement(a, a.Header(KindAlert, at+60_000, flash, in, hotlinetest.To("XB")), hotlinetest.AlertBody(), "O1", "R1")
	x.step("5 and 6. Tendering and receipting (§8)")
	x.deliver(alert, logs[0], logs[1])
	x.step("7. Acknowledging (§4.6)")
	h := b.Header(KindAcknowledgement, at+120_000, flash, in, hotlinetest.To("XA"), hotlinetest.Re(alert.ID))
	x.deliver(x.statement(b, h, &Note{}, "L1"), logs[1], logs[0])
	x.step("8. Witnessing (§7.5, §7.8)")
	x.cosign(logs[0], b, 5, at+122_000)
	x.step("9. Auditing (§7.6): beside export.json and the checkpoint of size 8, XA exports two tiles")
	x.tiles(logs[0])

	const path = "testdata/vectors/exchange.txt"
	if *update {
		x.check(os.WriteFile(path, x.Bytes(), 0o644))
	}
	if !bytes.Equal(must(os.ReadFile(path)), x.Bytes()) {
		t.Errorf("%s is not what the generator makes: if that is meant, run this test with -update", path)
	}
}

// transcript writes exchange.txt.
type transcript struct {
	bytes.Buffer
	t     *testing.T
	names map[string]string // of the values so far, by their bytes
}

func (x *transcript) check(err error) {
	x.t.Helper()
	if err != nil {
		x.t.Fatal(err)
	}
}

func (x *transcript) join(a, b *hotlinetest.Party) (logs []*hotlinetest.Journal) {
	parties := []*hotlinetest.Party{a, b}
	c := hotlinetest.Draft(hotlinetest.Terms("crisis"), a, b)
	c.Suite = Suite3
	draft := must(ceremony.DraftConvention(*c, nil, nil, c.ValidFrom))
	for _, p := range parties {
		x.keys(p)
		x.check(ceremony.SignConvention(draft, p.Root))
	}
	x.text("draft of the convention", must(draft.Encode()))
	convention := hotlinetest.Amend(nil, c, a, b)
	documents := [][]byte{must(draft.Finish(nil)).Raw}
	x.value("convention", "statement", documents[0])
	x.raw("convention id", convention.ID[:])
	for _, p := range parties {
		d := p.Page(1)
		d.Nodes = d.Nodes[:1]
		d.Officers = slices.DeleteFunc(d.Officers, func(o Officer) bool { return !slices.Contains(exchangePosts, o.Name[3:]) })
		documents = append(documents, must(ParseDirectory(p.SignDirectory(d), convention)).Raw)
		x.value("directory of "+string(p.Code), "statement", documents[len(documents)-1])
	}
	for _, p := range parties {
		j := hotlinetest.NewJournal(p, at)
		j.Voters = 1
		x.lastEntry(j, "genesis")
		for _, raw := range documents {
			j.Append(EntryDocument, at, Common(), Outside, &Document{Raw: raw})
			x.lastEntry(j, "document")
		}
		logs = append(logs, j)
	}
	return logs
}

var exchangePosts = []string{"L1", "O1", "R1"}

func (x *transcript) keys(p *hotlinetest.Party) {
	key := func(name string, public []byte, id keys.ID) {
		seed := p.Seed(name)
		if !strings.Contains(name, string(p.Code)) {
			name = string(p.Code) + " " + name
		}
		x.raw(name+" seed", seed[:])
		x.raw(name+" key id", id[:])
		x.names[string(public)] = "public key of " + name + " seed"
	}
	signing := func(name string, k *keys.Private) { key(name, k.Public().Raw(), k.Public().ID()) }
	signing("root", p.Root)
	signing("log", p.Log)
	signing("service", p.Service)
	signing("witness", p.Witness)
	signing("witness-pq", p.WitnessPQ)
	signing("node "+p.Name("1"), p.Nodes[p.Name("1")])
	for _, post := range exchangePosts {
		signing(p.Name(post), p.Officer(post))
	}
	key("sealing", p.Sealing.Public().Raw(), p.Sealing.Public().ID())
	root := ceremony.PublicKey{Purpose: keys.PurposeRoot, Name: string(p.Code), Signing: p.Root.Public()}
	x.text("root.pub of "+root.Name, must(root.Encode()))
}

func (x *transcript) statement(p *hotlinetest.Party, h Header, body Body, posts ...string) *Statement {
	var signers []keys.Signer
	for _, post := range posts {
		signers, h.Authors = append(signers, p.Officer(post)), append(h.Authors, p.Officer(post).Public().ID())
	}
	payload := p.Seal(&h, MustMarshal(body))
	h.Parts = nil // optional, and not in CORE
	st, name := must(Parse(must(Sign(h, payload, signers...)))), h.Kind.String()
	blind, plain, err := st.OpenSealed(p.Sealing)
	x.check(err)
	x.value(name+" body", name, plain)
	x.raw(name+" blind", blind[:])
	x.raw(name+" commitment", h.Commitment[:])
	info := anyway([]any{"hotline sealed key/1", anyway([]any{"hotline/body", 1, h.Convention, h.From, h.Status}), p.Code})
	x.value(name+" HPKE info for "+string(p.Code), "", info)
	ownKey := must(lenient(payload)).(map[any]any)[uint64(2)].([]any)[0].([]any)
	x.raw(name+" AES key", must(p.Sealing.Open(info, ownKey[2].([]byte))))
	x.value(name+" payload", "sealed-body", payload)
	m := must(seal.Parse(st.Raw, MaxStatement))
	x.value(name+" protected", "protected", m.Protected)
	signed := anyway([]any{"Signature", m.Protected, anyway(map[int]int{1: -19}),
		anyway([]any{"hotline/statement", 1, h.Convention, h.Status}), payload})
	x.check(signers[0].Public().Verify(signed, m.Signatures[0].Bytes))
	x.value(name+" signed bytes", "", signed)
	x.value(name, "statement", st.Raw)
	x.raw(name+" id", st.ID[:])
	return st
}

func (x *transcript) deliver(st *Statement, from, to *hotlinetest.Journal) {
	name, now := st.Header.Kind.String(), st.Header.Issued
	d := from.Send(st, now+10)
	x.lastEntry(from, "sent")
	x.value(name+" sender-entry", "sender-entry", d.Sender)
	x.proof(name+" tender", from, d.Tender)
	x.ask(name, &link.Question{Deliver: &Delivery{Statement: st.Raw, Sender: d.Sender, Tender: d.Tender}, Flash: true})
	receipt := to.Receive(d, now+20)
	x.lastEntry(to, "received")
	x.proof(name+" receipt", to, receipt)
	x.answer(name, &link.Answer{Receipt: receipt, Time: now + 20})
	from.Append(EntryReceipted, now+30, hotlinetest.SentScope(st), Outside,
		&Receipted{Statement: st.ID, Index: d.Index, Tender: d.Tender, Receipt: receipt})
	x.lastEntry(from, "receipted")
}

func (x *transcript) proof(name string, j *hotlinetest.Journal, raw []byte) {
	parts := must(lenient(raw[1:])).([]any)
	root := rootOfEntries(j.Entries)
	x.raw(fmt.Sprintf("%s root at size %d", j.Party.Code, len(j.Entries)), root[:])
	x.value(name+" protected", "protected", parts[0].([]byte))
	signed := anyway([]any{"Signature1", parts[0], anyway([]any{"hotline/receipt", 1, j.Party.Convention.ID}), root[:]})
	x.check(j.Party.Log.Public().Verify(signed, parts[3].([]byte)))
	x.value(name+" signed bytes", "", signed)
	x.value(name, "receipt", raw)
}

func rootOfEntries(entries [][]byte) tlog.Hash {
	var tree tlog.Frontier
	for _, e := range entries {
		tree.Append(tlog.LeafHash(e))
	}
	return tree.Root()
}

func (x *transcript) cosign(j *hotlinetest.Journal, witness *hotlinetest.Party, old uint64, now Time) {
	c := tlog.Checkpoint{Origin: tlog.Origin(string(j.Party.Code), 1), Size: uint64(len(j.Entries)), Root: rootOfEntries(j.Entries)}
	e := tlog.Extension{Old: old, Note: must(tlog.SignCheckpoint(c, j.Party.Log))}
	if old > 0 {
		for _, r := range tlog.ConsistencyRanges(old, c.Size) {
			e.Proof = append(e.Proof, rootOfEntries(j.Entries[r[0]:r[1]]))
		}
	}
	x.check(e.Extends(rootOfEntries(j.Entries[:old]), c))
	name := fmt.Sprint("checkpoint of size ", c.Size)
	x.text(name+" with its proof", e.Encode())
	x.ask(name, &link.Question{Checkpoint: e.Encode()})
	var lines []byte
	for _, k := range []*keys.Private{witness.Witness, witness.WitnessPQ} {
		lines = append(lines, must(tlog.Cosign(c, tlog.WitnessName(string(witness.Code)), uint64(now/1000), k))...)
	}
	x.text(name+" cosignatures", lines)
	x.answer(name, &link.Answer{Cosignature: lines})
}

func (x *transcript) tiles(j *hotlinetest.Journal) {
	x.begin(fmt.Sprint("tile/0/000.p/", len(j.Entries)))
	for _, e := range j.Entries {
		leaf := tlog.LeafHash(e)
		x.hex(0, leaf[:], "= "+x.names[string(leaf[:])])
	}
	x.begin(fmt.Sprint("tile/entries/000.p/", len(j.Entries)))
	for _, e := range j.Entries {
		x.hex(0, binary.BigEndian.AppendUint16(nil, uint16(len(e))), "length of "+x.names[string(e)])
		x.hex(1, e, "")
	}
}

func (x *transcript) lastEntry(j *hotlinetest.Journal, content string) {
	i := len(j.Entries) - 1
	x.value(fmt.Sprintf("%s entry %d", j.Party.Code, i), "entry "+content, j.Entries[i])
	leaf := tlog.LeafHash(j.Entries[i])
	x.raw(fmt.Sprintf("%s leaf hash %d", j.Party.Code, i), leaf[:])
}

func (x *transcript) ask(name string, q *link.Question) {
	x.frame(name, "question", must(link.EncodeQuestion(q)))
}

func (x *transcript) answer(name string, a *link.Answer) {
	x.frame(name, "answer", must(link.EncodeAnswer(a)))
}

func (x *transcript) frame(name, form string, b []byte) {
	x.begin(name + " " + form + " frame")
	x.hex(0, b[:4], "length")
	x.hex(0, x.item(0, form, b[4:]), fmt.Sprint("zeros up to ", len(b)))
}

func (x *transcript) step(title string) { fmt.Fprintf(x, "\n#\n# Step %s\n#\n", title) }
func (x *transcript) begin(name string) { fmt.Fprintf(x, "\n== %s\n", name) }

func (x *transcript) raw(name string, b []byte) {
	x.begin(name)
	x.hex(0, b, "")
	x.names[string(b)] = name
}

func (x *transcript) text(name string, b []byte) {
	x.begin(name)
	for line := range bytes.Lines(b) {
		fmt.Fprintf(x, "| %s", line)
	}
	x.names[string(b)] = name
}

func (x *transcript) value(name, form string, b []byte) {
	x.begin(name)
	x.item(0, form, b)
	x.names[string(b)] = name
}

func (x *transcript) hex(depth int, b []byte, comment string) {
	for chunk := range slices.Chunk(b, 48) {
		line := fmt.Sprintf("%*s%x", depth, "", chunk)
		if comment != "" {
			line, comment = fmt.Sprintf("%-32s # %s", line, comment), ""
		}
		fmt.Fprintln(x, line)
	}
}

// exchangeFields names the members of each structure, by map key or array index.
var exchangeFields = map[string]string{
	"statement":    "0=protected 1=unprotected 2=payload 3=signatures",
	"receipt":      "0=protected 1=unprotected 2=payload 3=signature",
	"protected":    "1=algorithm 2=crit 395=tree-algorithm -70001=header -70002=claims",
	"unprotected":  "396=proofs",
	"header":       "1=kind 2=status 3=precedence 4=tlp 5=from 6=to 7=authors 8=convention 9=version 10=directory 11=case 12=re 15=issued 16=detected 19=commitment",
	"alert":        "1=facts 2=language 3=text",
	"facts":        "1=nature 2=category 3=relation 5=actor 6=state",
	"sealed-body":  "1=ciphertext 2=sealed-keys",
	"claims":       "1=party 2=generation 3=statement 4=index 5=time 6=voters 7=of",
	"of":           "1=sender 2=generation 3=index 4=sequence 5=salt",
	"entry":        "0=type 1=time 2=salt 3=scope 4=cause",
	"sender-entry": "0=time 1=salt 2=scope 3=cause 4=sent",
	"scope":        "0=class 1=case 2=parties",
	"genesis":      "1=party 2=generation 3=convention 4=rules",
	"sent":         "1=sequences 2=directory 3=version 5=voters 6=statement",
	"received":     "1=statement 2=sender-entry 3=tender 6=voters",
	"receipted":    "1=statement 2=index 3=tender 4=receipt",
	"question":     "1=version 2=hello 3=delivery 5=FLASH 6=checkpoint",
	"hello":        "1=party 2=node 3=convention 4=directory 5=version 7=nonce 9=unsure",
	"answer":       "3=receipt 5=clock 7=cosignatures",
}

// memberName returns the name of a member of a form. "entry sent" is an entry with that content.
func memberName(form, key string) string {
	form, content, _ := strings.Cut(form, " ")
	for pair := range strings.FieldsSeq(exchangeFields[form]) {
		if name, ok := strings.CutPrefix(pair, key+"="); ok {
			return name
		}
	}
	return content
}

// item writes the first CBOR item of b, and returns the rest.
func (x *transcript) item(depth int, form string, b []byte) []byte {
	return x.member(depth, form, "", nil, b)
}

// member is like item, for a value that follows a map key on the same line.
func (x *transcript) member(depth int, form, keyText string, key, b []byte) []byte {
	major, n, size := b[0]>>5, int(b[0]&31), 1
	if n >= 24 {
		size, n = 1+1<<(n-24), 0
		for _, c := range b[1:size] {
			n = n<<8 | int(c)
		}
	}
	line := func(head []byte, what string) {
		x.hex(depth, slices.Concat(key, head), strings.TrimPrefix(strings.TrimSpace(keyText+" "+form)+": "+what, ": "))
	}
	head, rest := b[:size], b[size:]
	switch major {
	case 2:
		content, name := rest[:n], x.names[string(rest[:n])]
		line(head, strings.TrimSuffix(fmt.Sprintf("%d bytes = %s", n, name), " = "))
		if name == "" && cbor.Wellformed(content) == nil {
			x.item(depth+1, form, content)
		} else {
			x.hex(depth+1, content, "")
		}
		return rest[n:]
	case 4:
		line(head, fmt.Sprint("array of ", n))
		for i := range n {
			rest = x.item(depth+1, memberName(form, fmt.Sprint(i)), rest)
		}
	case 5:
		line(head, fmt.Sprint("map of ", n))
		for range n {
			text, value, err := cbor.DiagnoseFirst(rest)
			x.check(err)
			rest = x.member(depth+1, memberName(form, text), text, rest[:len(rest)-len(value)], value)
		}
	case 6:
		line(head, fmt.Sprint("tag ", n))
		return x.item(depth, form, rest)
	default:
		text, after, err := cbor.DiagnoseFirst(b)
		x.check(err)
		line(b[:len(b)-len(after)], text)
		return after
	}
	return rest
}

// TestKeyFileOfCoreIsAccepted: the example of CORE §5.6 has the right fingerprint.
func TestKeyFileOfCoreIsAccepted(t *testing.T) {
	_, text, _ := strings.Cut(readDocument("CORE.md"), "```toml\n")
	text, _, _ = strings.Cut(text, "```")
	if _, err := ceremony.ParsePublicKey([]byte(text)); err != nil {
		t.Error(err)
	}
}
