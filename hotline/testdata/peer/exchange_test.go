package main

import (
	"bytes"
	"encoding/hex"
	"os"
	"strings"
	"testing"
)

// An exchange holds the values of exchange.txt by name (CORE §13 rule 6).
type exchange map[string][]byte

func readExchange() exchange {
	x, name := exchange{}, ""
	for line := range strings.Lines(string(must(os.ReadFile("../vectors/exchange.txt")))) {
		switch {
		case strings.HasPrefix(line, "== "):
			name = strings.TrimSpace(line[3:])
		case strings.HasPrefix(line, "|"):
			x[name] = append(x[name], strings.TrimPrefix(line[1:], " ")...)
		default:
			digits, _, _ := strings.Cut(line, "#")
			digits = strings.Join(strings.Fields(digits), "")
			x[name] = append(x[name], must(hex.DecodeString(digits))...)
		}
	}
	return x
}

func (x exchange) identity(party string) *identity {
	seed := func(name string) [32]byte { return [32]byte(x[party+" "+name+" seed"]) }
	return &identity{
		Party: party, Root: seed("root"), Log: seed("log"), Sealing: seed("sealing"),
		Witness: seed("witness"), WitnessPQ: seed("witness-pq"),
	}
}

// node starts from the party's first entries, and half of one that a crash has cut short.
func (x exchange) node(t *testing.T, party string, size rune) *node {
	t.Chdir(t.TempDir())
	var file []byte
	for i := range size {
		file = append(file, bundle(x[party+" entry "+string('0'+i)])...)
	}
	succeeds(t, os.Mkdir(stateFolder, 0o700))
	succeeds(t, os.WriteFile(entriesFile, append(file, 0, 2, 0), 0o600))
	n := must(openNode(x.identity(party)))
	t.Cleanup(func() { n.log.file.Close() })
	return n
}

func (x exchange) expect(t *testing.T, name string, got []byte) {
	t.Helper()
	if !bytes.Equal(got, x[name]) {
		t.Errorf("%s:\n got %x\nwant %x", name, got, x[name])
	}
}

func succeeds(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestJoining(t *testing.T) {
	x := readExchange()
	me := x.identity("XB")
	if f := me.Root.public().fingerprint(); !bytes.Contains(x["root.pub of XB"], []byte(f)) {
		t.Errorf("wrong fingerprint %s", f)
	}
	sig := hex.AppendEncode(nil, must(parseStatement(x["convention"])).Signatures[1].Bytes[:])
	blank := bytes.ReplaceAll(x["draft of the convention"], sig, nil)
	if !bytes.Contains(must(me.signDraft(blank)), sig) {
		t.Error("wrong signature in the draft")
	}
}

func TestSending(t *testing.T) {
	x := readExchange()
	n := x.node(t, "XA", 8)
	out := n.outbox[hash(x["alert id"])]
	q := question{Version: 1, Delivery: &out.wire, Flash: true}
	x.expect(t, "alert question frame", frame(encode(q)))
	succeeds(t, out.checkReceipt(must(parseProof(x["alert receipt"])), "XB", n.newest("XB").Log))
	for _, name := range []string{"tile/0/000.p/8", "tile/entries/000.p/8"} {
		x.expect(t, name, n.exportFiles()[name])
	}
}

func TestReceivingAgain(t *testing.T) {
	x := readExchange()
	n := x.node(t, "XB", 5)
	q := must(readQuestion(bytes.NewReader(x["alert question frame"])))
	x.expect(t, "alert receipt", n.receive("XA", *q.Delivery).Receipt)
	x.expect(t, "alert body", n.accepted[hash(x["alert id"])].content)
}

func TestWitnessing(t *testing.T) {
	x := readExchange()
	n := x.node(t, "XB", 4)
	for _, name := range []string{"checkpoint of size 5", "checkpoint of size 8"} {
		body := string(x[name+" with its proof"])
		_, note, _ := strings.Cut(body, "\n\n")
		ours := n.witness("XA", body).Cosignatures
		for _, lines := range [][]byte{ours, x[name+" cosignatures"]} {
			c := must(parseCheckpoint(note + string(lines)))
			if !c.cosignedBy("XB", noteWitness, n.me.Witness.public()) ||
				!c.cosignedBy("XB", noteWitnessPQ, n.me.WitnessPQ.public()) {
				t.Errorf("%s: bad cosignatures %q", name, lines)
			}
		}
	}
}
