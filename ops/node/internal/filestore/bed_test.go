package filestore

import (
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/files"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/keyring"
	"example.org/hotline/ops/node/internal/nodetest"
)

const (
	day      = 24 * time.Hour
	fileSize = 100
)

// bed is a group whose stores share one real ledger. It has no Raft, whose heartbeats would make
// years of virtual time slow.
type bed struct {
	*nodetest.World
	t     *testing.T
	node  *nodetest.Node
	keys  *keyring.Keyring
	made  int
	asked atomic.Int64 // requests between the nodes

	mu      sync.Mutex
	members map[string]*member
}

// member is a node of a bed.
type member struct {
	*Store
	bed  *bed
	name string

	capacity uint64 // for files, beyond hotline.FileSpare; 0 is plenty
	ahead    time.Duration
	lags     bool
	is013    bool // it refuses what release 0.13 does not know
}

func runBed(t *testing.T, test func(*testing.T, *bed)) {
	nodetest.RunUnder(t, hotline.Suite3, func(t *testing.T, w *nodetest.World) {
		n := w.Alone()
		test(t, &bed{World: w, t: t, node: n, keys: n.Keys(), members: map[string]*member{}})
	})
}

func (b *bed) join(name string) *member {
	m := &member{bed: b, name: name}
	m.start(b.t.TempDir(), b.keys)
	b.mu.Lock()
	defer b.mu.Unlock()
	b.members[name] = m
	return m
}

func (m *member) start(dir string, keys *keyring.Keyring) {
	m.Store = New(Config{Dir: dir, Rate: hotline.FileRate, Party: "XA", Ledger: m.bed.node.Store, Group: m, Keys: keys,
		Log: nodetest.Log, Now: func() hotline.Time { return nodetest.Now() + group.Millis(m.ahead) },
		Enabled: func() bool { return true }, PeersContradictClock: func() bool { return false }})
	m.folder.Space = func() (free, size uint64) {
		if m.capacity == 0 {
			return 1 << 40, 1 << 40
		}
		c, err := files.Open(dir).Count()
		nodetest.Must(m.bed.t, err)
		return hotline.FileSpare + m.capacity - c.Bytes, 1 << 40
	}
}

func (m *member) restart() { m.start(m.Dir, m.Keys) }

func (m *member) OtherNodes() []string {
	m.bed.mu.Lock()
	defer m.bed.mu.Unlock()
	return slices.DeleteFunc(slices.Sorted(maps.Keys(m.bed.members)), func(name string) bool { return name == m.name })
}

func (m *member) IsLeader() bool { return false }

func (m *member) AskNode(ctx context.Context, name string, r *group.Request) *group.Reply {
	m.bed.asked.Add(1)
	m.bed.mu.Lock()
	other := m.bed.members[name]
	m.bed.mu.Unlock()
	if other.is013 && r.Piece.About {
		return &group.Reply{Code: hotline.CodeMalformed}
	}
	return other.StoreOrReadPiece(ctx, r.Piece)
}

func (m *member) CheckClock(context.Context) (bool, []string) { return true, nil }

// CatchUp is that of the group, and hides that of the store.
func (m *member) CatchUp(context.Context) error {
	if m.lags {
		return errLogUnread
	}
	return nil
}

func (m *member) sweeps() {
	m.bed.t.Helper()
	nodetest.Must(m.bed.t, m.sweep(m.bed.t.Context(), time.Now().Add(sweepInterval)))
}

// pass lets time go by, and then has the ledger and each node notice it.
func (b *bed) pass(d time.Duration) {
	b.t.Helper()
	time.Sleep(d)
	b.node.Receive(b.B.Text(nodetest.Now(), "XA", "Time has passed.", hotlinetest.Precedence(hotline.Routine)))
	for _, name := range slices.Sorted(maps.Keys(b.members)) {
		b.members[name].sweeps()
	}
}

func (b *bed) newFile() sealedFile {
	b.made++
	return fmt.Appendf(nil, "%0*d", fileSize, b.made)
}

// log commits a statement of either party, with the other's acknowledgement.
func (b *bed) log(st *hotline.Statement) *hotline.Statement {
	b.t.Helper()
	time.Sleep(time.Second)
	if st.Header.From == "XA" {
		b.send(st)
		b.node.Receive(b.B.Acknowledgement(nodetest.Now(), st))
	} else {
		b.node.Receive(st)
		b.send(b.A.Acknowledgement(nodetest.Now(), st))
	}
	return st
}

// send commits a statement of ours with XB's receipt, without which its case would stay open.
func (b *bed) send(st *hotline.Statement) {
	b.t.Helper()
	entry := b.node.Submit(st)
	leaf, err := b.node.Store.Leaf(entry)
	nodetest.Must(b.t, err)
	sent := leaf.Content.(*hotline.Sent)
	tender, err := hotline.SignReceipt(hotline.Claims{Party: "XA", Generation: 1, Index: entry, Statement: st.ID,
		Time: leaf.Entry.Time, Voters: sent.Voters}, b.A.Convention.ID, leaf.Root, leaf.Path, b.A.Log)
	nodetest.Must(b.t, err)
	receipt := b.PeerLog.Receive(&hotlinetest.Delivery{Statement: st, Tender: tender,
		Sender: hotline.MustMarshal(hotline.SenderEntryOf(leaf.Entry, sent))}, nodetest.Now())
	b.node.Commit(&ledger.Command{Type: ledger.Receipt, Receipt: receipt, Tender: tender})
}

func (b *bed) header(by *hotlinetest.Party, kind hotline.Kind, options ...hotlinetest.Option) hotline.Header {
	to := map[hotline.Party]hotline.Party{"XA": "XB", "XB": "XA"}[by.Code]
	options = append(options, hotlinetest.To(to), hotlinetest.Precedence(hotline.Routine))
	return by.Header(kind, nodetest.Now(), options...)
}

// askToStop opens a case in which a party is attacked.
func (b *bed) askToStop(by *hotlinetest.Party) *hotline.Statement {
	h := b.header(by, hotline.KindInquiry)
	h.Requests = []hotline.Request{hotline.RequestStop}
	return b.log(by.By(h, &hotline.Inquiry{Questions: []string{"Can you stop it?"}}, "O1", "R1"))
}

// attach logs evidence with a file, which all nodes have.
func (b *bed) attach(by *hotlinetest.Party, in *hotline.Statement) sealedFile {
	b.t.Helper()
	f := b.newFile()
	for _, m := range b.members {
		f.putInto(b.t, m.Store)
	}
	b.name(by, in, f, f.size())
	return f
}

// name logs evidence that gives a file this size.
func (b *bed) name(by *hotlinetest.Party, in *hotline.Statement, f sealedFile, size uint64) {
	b.t.Helper()
	file := &hotline.File{Name: "log", Hash: hotline.ID{1}, Size: 1, TLP: hotline.TLPAmber,
		Sealed: &hotline.SealedFile{Hash: f.name(), Size: size, Key: "key"}}
	h := b.header(by, hotline.KindEvidence, hotlinetest.In(hotlinetest.CaseOf(in)))
	b.log(by.By(h, &hotline.Evidence{Obtained: 1, Text: "A log.", File: file}, "O1", "R1"))
}

func (m *member) upload(f sealedFile) error {
	return m.Upload(m.bed.t.Context(), &desk.KeepRequest{Name: f.name(), Size: f.size(), Piece: f},
		func(*desk.Reply) error { return nil })
}

func (m *member) list(r desk.FilesRequest) (list []desk.FileView) {
	m.bed.t.Helper()
	nodetest.Must(m.bed.t, m.SendFileList(m.bed.t.Context(), &r, func(reply *desk.Reply) error {
		list = append(list, *reply.File)
		return nil
	}))
	return list
}

// tells fails the test unless an officer is told that a file is gone for this reason, or can open
// it if the reason is empty.
func (m *member) tells(f sealedFile, want files.Gone) {
	m.bed.t.Helper()
	var got []byte
	request := &desk.PieceRequest{Name: f.name()}
	nodetest.Must(m.bed.t, m.SendPiece(m.bed.t.Context(), request, func(r *desk.Reply) error {
		got = r.Piece.Bytes
		return nil
	}))
	list := m.list(desk.FilesRequest{Sealed: new(f.name())})
	if len(list) != 1 || list[0].Gone != want || list[0].Whole != (want == "") || slices.Equal(got, f) != (want == "") {
		m.bed.t.Errorf("%s gives %d bytes and tells %+v, want %q", m.name, len(got), list, want)
	}
}

func (m *member) givesToPeer(f sealedFile) bool {
	m.refreshFileIndex(m.bed.t.Context())
	return m.ServePieceToPeer(m.bed.t.Context(), "XB", &link.FilePart{Name: f.name()}).Piece != nil
}

func (m *member) path(f sealedFile) string { return m.Dir + "/" + f.name().String() }

func (m *member) lose(f sealedFile) { nodetest.Must(m.bed.t, os.Remove(m.path(f))) }

func (b *bed) commitDraft(st *hotline.Statement) {
	draft, err := hotline.Sign(st.Header, st.Payload, b.A.Officer("O1"))
	nodetest.Must(b.t, err)
	b.node.Commit(&ledger.Command{Type: ledger.Draft, Statement: draft})
}
