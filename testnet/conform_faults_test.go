package testnet

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/testnet/conform"
	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/network"
)

// plantedFault is a mistake that an implementer might make. It is active when $PEER_FAULT has its
// name.
type plantedFault struct {
	name, check  string
	says         string // part of the check's failure
	network.Edit        // NAME stands for the name, OLD for the replaced text
}

// never and always plant a fault in a condition.
func never(file, condition string) network.Edit {
	return network.Edit{file, condition, "planted(NAME, false, OLD)"}
}
func always(file, condition string) network.Edit {
	return network.Edit{file, condition, "planted(NAME, true, OLD)"}
}

func instead(file, right, wrong string) network.Edit {
	return network.Edit{file, right, "planted(NAME, " + wrong + ", OLD)"}
}

// quickFaults fail their check at once.
var quickFaults = []plantedFault{
	{"possession", "possession", "bad-signature",
		network.Edit{"join.go", "possessionMessage(me.Party,", `possessionMessage(planted(NAME, "XX", me.Party),`}},
	{"any-listener", "wrong-listener", "a question to the stranger",
		instead("endpoint.go", "!ok || want != nil && r != *want", "!ok && want == nil")},
	{"padding", "padding", "an empty code", never("frame.go", "!bytes.Equal(frame(content), f)")},
	{"salt", "receipt", "leaf hash", instead("receive.go", "in.logged.Salt", "in.entry.Salt")},
	{"used-sequence", "sequence", "a receipt", never("receive.go", "in.id() != p.id()")},
	{"no-signature", "signature", "a receipt", instead("receive.go", "p.verify(n.keysOf(from))", "nil")},
	{"last-signature", "signature", "first signature", network.Edit{"statement.go", "		key, ok := known[s.Authors[i]]\n",
		"if planted(NAME, i < len(s.Signatures)-1, false) { continue }\nOLD"}},
	{"draft", "authors", "lacks its second", never("statement.go", "len(s.Signatures) < len(s.Authors)")},
	{"group-signature", "group-key", "a line test", network.Edit{"statement.go", "	for i, sig := range s.Signatures {\n",
		`if planted(NAME, s.kind().authors == "group", false) { return nil }` + "\nOLD"}},
	{"any-convention", "foreign", "a receipt", never("receive.go", "p.Convention != n.conventionID")},
	{"any-sender", "wrong-sender", "in the name of another party", never("receive.go", "p.From != from")},
	{"one-person", "one-person", "two keys", never("receive.go", "o.Person == d.officer(p.Authors[0]).Person")},
	{"revoked", "ended-key", "a receipt", never("receive.go", "t >= o.Revoked")},
	{"own-clock", "key-time", "has expired since", network.Edit{"receive.go", "Directory), p.entry.Time",
		"Directory), planted(NAME, now(), p.entry.Time)"}},
	{"no-overlap", "overlap", "the code convention", never("receive.go", "p.Version == c.Version-1")},
	{"anybody-acknowledges", "liaison", "a receipt",
		network.Edit{"receive.go", "!o.hasRole(roles[i])", "OLD && planted(NAME, p.Kind != kindAcknowledgement, true)"}},
	{"shared-key", "taken-key", "an officer's key of another party", never("documents.go", "party != d.Party")},
	{"no-own-copy", "readers", "sealed to its sender",
		network.Edit{"speak.go", "append(readers,", "append(planted(NAME, nil, readers),"}},
	{"same-key", "fresh-keys", "a fresh key", instead("seal.go", "random(32)", "make([]byte, 32)")},
	{"same-salt", "salts", "the same salt", instead("node.go", "random(16)", "make([]byte, 16)")},
	{"operator-acknowledges", "acknowledge", "role", instead("speak.go", "n.me.Liaison", "n.me.Operator")},
	{"forgets-sequences", "restart", "the code duplicate",
		network.Edit{"node.go", "	return n, nil\n", "clear(planted(NAME, n.windows, nil))\nOLD"}},
	{"any-checkpoint", "bad-checkpoint", "a stranger signed",
		never("witness.go", "!slices.ContainsFunc(n.logKeys(party, generation), c.signedBy)")},
	{"fork", "fork", "a cosignature",
		network.Edit{"witness.go", "r.old > 0 && tlog.CheckTree(", "planted(NAME, false, r.old > 0) && tlog.CheckTree("}},
	// This export has only the genesis and the documents, so the audit alone finds nothing.
	{"short-export", "export", "4 entries", network.Edit{"export.go", "	size := n.log.size()\n", `
		defer func(all [][]byte) { n.log.entries = all }(n.log.entries)
		size := planted(NAME, 4, n.log.size())
		n.log.entries, n.cosigned = n.log.entries[:size], planted(NAME, "", n.cosigned)
`}},
}

// otherFaults complete the sweep. Many show only when a wait is over.
var otherFaults = []plantedFault{
	{"no-receipt-check", "bad-receipt", "wrong signature",
		instead("deliver.go", "o.checkReceipt(r, l.party, n.logKeys(l.party, r.Generation)...)", "nil")},
	{"keeps-removed-node", "removed-node", "still open", never("link.go", "!k.local.listed(k.peer)")},
	{"never-spreads", "spread", "none within", never("deliver.go", "!l.offered[s]")},
	{"ignores-heads", "proven-head", "a receipt", never("link.go", "n.provesHead(h)")},
	{"believes-heads", "unproven-head", "busy", instead("link.go", "n.provesHead(h)", "h.Head != nil")},
	{"stores-late", "restart", "after a restart", network.Edit{"storage.go", "	if _, err := l.file.Write(bundle(entry)); err != nil {\n",
		"if planted(NAME, l.size() >= 4, false) { writeLate(l, entry) } else OLD"}},
	{"skips-sequence", "numbering", "under sequence 2",
		network.Edit{"speak.go", "n.lines[to].sequence + 1", "OLD + min(n.lines[to].sequence, planted[uint64](NAME, 1, 0))"}},

	{"any-hello", "hello-foreign", "an empty code", never("link.go", "h.Convention != n.conventionID")},
	{"waits-for-hello", "hello-late", "still open",
		network.Edit{"link.go", "time.AfterFunc(patience,", "time.AfterFunc(planted(NAME, time.Hour, patience),"}},
	{"trusts-clocks", "wrong-clock", "the code header", network.Edit{"receive.go", "	case p.Version != c.Version && !overlaps:\n",
		"case planted(NAME, p.Issued < now()-3600*second, false):\nreturn \"header\"\nOLD"}},
	{"any-header", "header", "a FLASH watch test", never("header.go", "!h.meetsDemands()")},
	{"any-tag", "form", "a receipt", network.Edit{"statement.go", "	s := &statement{raw: raw}\n",
		"OLD" + `if planted(NAME, raw[0] != 0xd8, false) { raw = append([]byte("\xd8\x62"), raw...) }` + "\n"}},
	{"any-scope", "tender", "scope", never("proof.go", "!subset(p.parties(), e.Scope.Parties)")},
	{"any-directory", "bad-directory", "an empty code", instead("documents.go", "d.verify(m.Root)", "nil")},
	{"any-group-key", "role", "signed by an officer", never("receive.go", "p.Authors[0] != d.Service.id()")},
	{"any-numbers", "wrong-numbers", "a receipt", never("receive.go", "p.Directory > p.entry.Sent.Directory")},
	{"no-seats", "seats", "seats", instead("speak.go", "in.Seats", "0")},
	{"believes-codes", "retry-code", "none within", network.Edit{"deliver.go", "Flash: o.Precedence == flash})\n",
		"OLD" + "o.rejected = o.rejected || planted(NAME, err != nil && !passing(err), false)\n"}},
	{"any-reject", "bad-reject", "none within", never("receive.go", "field(p.body, 1) != out.sequenceFor(p.From)")},
	{"any-amendment", "bad-amendment", "an empty code", instead("documents.go", "c.follows(n.newestVersion())", "nil")},
	{"one-officer", "lone-flash", "a receipt", always("receive.go", "n.versions[p.entry.Sent.Version-1].Terms.OneOfficerFlash")},
	{"spreads-own-only", "third-party", "none within", instead("deliver.go", "party != l.party", "party == n.me.Party")},
	{"any-line", "wrong-sender", "a true statement",
		network.Edit{"receive.go", "	if err := n.authenticate(from, p); err != nil {\n", "from = planted(NAME, p.From, from)\nOLD"}},
	{"any-member", "observer", "a receipt", instead("receive.go", "c.checkParts(&p.header)", "nil")},
	{"needs-newest", "old-directory", "names the directory", never("receive.go", "wanted > 0")},
	{"needs-subject", "overtaking", "reference", network.Edit{"receive.go", "	if !n.mayUseCase(p.statement) {\n",
		"if planted(NAME, p.Kind == 18 && n.accepted[p.Re] == nil, false) { return \"reference\" }\nOLD"}},
	{"revokes-by-own-clock", "key-time", "was revoked since", instead("receive.go", "t >= o.Revoked", "now() >= o.Revoked")},
	{"begins-by-own-clock", "key-time", "a receipt", instead("receive.go", "t < o.From", "now() < o.From")},
	{"listed-root", "taken-key", "root key", instead("documents.go", "ds.newestVersion().roots()", "map[hash]publicKey{}")},
	{"same-blind", "fresh-keys", "a fresh blind", instead("seal.go", "random(blindSize)", "make([]byte, blindSize)")},

	{"last-list", "lists", "an earlier issued", instead("lists.go", "cmp.Compare(a.Issued, b.Issued)", "0")},
	{"exercise-list", "lists", "EXERCISE", instead("lists.go", "cmp.Compare(b.Status, a.Status)", "0")},
	{"any-list", "lists", "another party", always("lists.go", "in.From == party")},
	{"list-hash", "networks", "the hash", instead("lists.go", "digest([]byte(ours))", "digest()")},
	{"any-file", "bad-file", "no file", network.Edit{"files.go", "	case !good:", "case planted(NAME, false, !good):"}},
	{"gives-files", "file-readers", "not-found", instead("files.go", `answer{Code: "not-found"}`, "answer{Piece: []byte{1}}")},
}

const plantedSource = `package main

import (
	"os"
	"sync"
	"time"
)

func planted[T any](fault string, wrong, right T) T {
	if os.Getenv("PEER_FAULT") == fault {
		return wrong
	}
	return right
}

var (
	lateLock sync.Mutex
	late     [][]byte
)

// writeLate stores an entry two seconds from now.
func writeLate(l *merkleLog, entry []byte) {
	lateLock.Lock()
	defer lateLock.Unlock()
	late = append(late, entry)
	time.AfterFunc(2*time.Second, func() {
		lateLock.Lock()
		defer lateLock.Unlock()
		l.file.Write(bundle(late[0]))
		late = late[1:]
	})
}
`

// faultOverlay returns the folder of the peer, and the overlay that plants every fault in it.
func faultOverlay(t *testing.T) (source, overlay string) {
	edits := []network.Edit{{"planted.go", "", plantedSource}}
	for _, f := range slices.Concat(quickFaults, otherFaults) {
		f.New = strings.NewReplacer("NAME", `"`+f.name+`"`, "OLD", f.Old).Replace(f.New)
		edits = append(edits, f.Edit)
	}
	source, err := filepath.Abs(filepath.Join("..", peerModule))
	noError(t, err)
	overlay, err = network.WriteOverlay(source, t.TempDir(), edits)
	noError(t, err)
	return source, overlay
}

// catches runs the check of each fault, with this limit on each wait.
func (bin programFolder) catches(t *testing.T, faults []plantedFault, wait string) {
	for _, f := range faults {
		t.Run("fault "+f.name, func(t *testing.T) {
			t.Parallel()
			report, exit := bin.conform(t, bin.drive(t, bin.path("faulty-peer"), f.name), "--only", f.check, "--wait", wait)
			failed := slices.DeleteFunc(report.Checks, func(r conform.Result) bool { return r.Outcome != conform.Failed })
			if exit != 1 || len(failed) != 1 || failed[0].Name != f.check ||
				!strings.Contains(failed[0].Expected+failed[0].Got, f.says) {
				t.Errorf("want one failure with %q, got %+v and the exit code %d", f.says, failed, exit)
			}
		})
	}
}

// Promise: a peer that accepts a forgery, or neglects a duty, fails the check for it.
func TestTesterCatchesPlantedFaults(t *testing.T) {
	long.Test(t, "waits in vain for many faulty peers")
	source, overlay := faultOverlay(t)
	buildWithPeers(t, "./cmd/testnet", source, overlay).catches(t, otherFaults, "15s")
}
