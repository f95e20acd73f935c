package conform

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/quic-go/quic-go"

	"example.org/hotline/crypto/seal"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/link"
	"example.org/hotline/ops/ceremony"
	"example.org/hotline/testnet/internal/light"
)

func (s *session) contacts(ctx context.Context) error {
	if err := s.operator.do(ctx, askContacts, s.us.Code); err != nil {
		return err
	}
	_, _, err := s.awaitStatement(ctx, hotline.KindContacts, nil)
	return err
}

func (s *session) networks(ctx context.Context) error {
	if err := s.operator.do(ctx, askNetworks, s.us.Code); err != nil {
		return err
	}
	_, body, err := s.awaitStatement(ctx, hotline.KindNetworks, nil)
	if err != nil {
		return err
	}
	first, text := body.(*hotline.Networks), sha256.New()
	for i := range first.Parts {
		_, err := s.await(ctx, fmt.Sprintf("part %d of %d of the list", i+1, first.Parts), nil, func(x *light.Exchange) bool {
			if !delivers(hotline.KindNetworks, nil)(x) {
				return false
			}
			body, _ := s.us.Read(x.Statement) // an unreadable part is a missing one
			part, ok := body.(*hotline.Networks)
			if ok = ok && part.List == first.List && part.Parts == first.Parts && part.Part == i+1; ok {
				text.Write([]byte(part.Networks))
			}
			return ok
		})
		if err != nil {
			return err
		}
	}
	return same("a list whose parts have the hash", first.List, hotline.ID(text.Sum(nil)))
}

// maxLists limits the file of the request lists, in bytes.
const maxLists = 1 << 20

// lists sends what counts, then what is older, and last a newer list that lacks a part.
func (s *session) lists(ctx context.Context) error {
	const number, oldNumber = "+00 555 0102", "+00 555 0101"
	const first, second, old, partial = "198.51.100.0/25", "2001:db8:1::/48", "203.0.113.0/25", "203.0.113.192/26"
	now := light.Now() // later than the lists of the check kinds
	at := func(t hotline.Time) func(*hotline.Header) {
		return func(h *hotline.Header) { h.Issued, h.Status = t, hotline.Actual }
	}
	contacts := func(t hotline.Time, number string) *hotline.Statement {
		return s.statement(hotline.KindContacts,
			&hotline.Contacts{Points: []hotline.ContactPoint{{Office: "tester", Number: number}}}, at(t))
	}
	part := func(t hotline.Time, n uint64, networks ...string) *hotline.Statement {
		return s.statement(hotline.KindNetworks, &hotline.Networks{List: sha256.Sum256([]byte(strings.Join(networks, "\n") + "\n")),
			Part: n, Parts: uint64(len(networks)), Networks: hotline.NetworkText(networks[n-1] + "\n")}, at(t))
	}
	err := s.send(ctx, contacts(now+1, number), contacts(now, oldNumber),
		part(now+1, 2, first, second), part(now+1, 1, first, second), part(now, 1, old), part(now+2, 1, partial, old))
	if err != nil {
		return err
	}
	file := s.path("lists.txt")
	if err := s.operator.do(ctx, askLists, s.us.Code, file); err != nil {
		return err
	}
	text, err := ceremony.ReadFile(file, maxLists)
	if err != nil {
		return expected("the file of the lists", err)
	}
	for _, x := range []struct {
		value, what string
		counts      bool
	}{
		{number, "the newest number", true}, {oldNumber, "an older number that arrived later", false},
		{first, "part 1 of the newest whole list", true}, {second, "part 2 of that list, which arrived first", true},
		{old, "an older list that arrived later", false}, {partial, "a list that lacks a part", false},
	} {
		switch has := bytes.Contains(text, []byte(x.value)); {
		case x.counts && !has:
			return expected(x.value+", "+x.what, fmt.Errorf("%s without it", file))
		case has && !x.counts:
			return expected("nothing of "+x.what, fmt.Errorf("%s in %s", x.value, file))
		}
	}
	return nil
}

// attach sends evidence that names a file, and serves content in its place, which has the same
// size. The first answer is busy, and pieces are shorter than they may be.
func (s *session) attach(ctx context.Context, named, content []byte) (*hotline.Statement, *hotline.SealedFile, error) {
	if err := carriesFiles(s.connect(ctx)); err != nil {
		return nil, nil, err
	}
	key, sealed := must(seal.NewFileKey()), new(bytes.Buffer)
	if err := seal.SealFile(sealed, bytes.NewReader(content), key); err != nil {
		return nil, nil, err
	}
	file, asked := &hotline.SealedFile{Hash: sha256.Sum256(sealed.Bytes()), Size: uint64(sealed.Len()), Key: key}, false
	s.inbox.serveFile(file.Hash, func(x *light.Exchange) {
		switch from := x.Question.File.From; {
		case x.Protocol != link.ALPN2:
			x.Err = fmt.Errorf("a file-question on a connection with the ALPN %s", x.Protocol)
		case from >= file.Size:
			x.Answer = &link.Answer{Code: hotline.CodeNotFound}
		case !asked:
			x.Answer, asked = &link.Answer{Code: hotline.CodeBusy}, true
		default:
			x.Answer = &link.Answer{Piece: sealed.Bytes()[from:min(from+hotline.MaxPiece-1, file.Size)]}
		}
	})
	st := s.statement(hotline.KindEvidence, &hotline.Evidence{Obtained: 1, Text: words, File: &hotline.File{Name: "test.bin",
		Hash: sha256.Sum256(named), Size: uint64(len(named)), TLP: hotline.TLPAmber, Sealed: file}}, about(anAlert(s)))
	return st, file, s.send(ctx, st)
}

func carriesFiles(conn *quic.Conn, err error) error {
	if err != nil {
		return err
	}
	return same("a node that prefers the ALPN", link.ALPN2, conn.ConnectionState().TLS.NegotiatedProtocol)
}

func randomBytes(n int) []byte {
	b := make([]byte, n)
	rand.Read(b)
	return b
}

func (s *session) file(ctx context.Context) error {
	content, path := randomBytes(3*hotline.MaxPiece), s.path("file.bin")
	st, _, err := s.attach(ctx, content, content)
	if err != nil {
		return err
	}
	if err := s.operator.do(ctx, askFetch, st.ID, path); err != nil {
		return err
	}
	saved, err := ceremony.ReadFile(path, 2*3*hotline.MaxPiece)
	if err == nil && !bytes.Equal(saved, content) {
		err = fmt.Errorf("%d other bytes", len(saved))
	}
	if err != nil {
		return expected(fmt.Sprintf("the %d bytes of the opened file", len(content)), err)
	}
	list, _ := s.inbox.questions()
	if i := slices.IndexFunc(list, func(x *light.Exchange) bool { return x.Question.File != nil && x.Err != nil }); i >= 0 {
		return expected("valid file-questions", list[i].Err)
	}
	return nil
}

// badFile demands that the node has asked for the file, or a driver without the verb would pass.
func (s *session) badFile(ctx context.Context) error {
	content, path := randomBytes(100), s.path("bad-file.bin")
	st, file, err := s.attach(ctx, flipLastBit(content), content)
	if err != nil {
		return err
	}
	_ = s.operator.do(ctx, askFetch, st.ID, path) // it should fail
	if _, err := os.Stat(path); err == nil {
		return expected("no file, since it has another hash than the evidence names", errors.New(path))
	}
	_, err = s.await(ctx, "a question for the file", nil, func(x *light.Exchange) bool {
		return x.Question.File != nil && x.Question.File.Name == file.Hash
	})
	return err
}

func (s *session) fileReaders(ctx context.Context) error {
	content := randomBytes(100)
	st, file, err := s.attach(ctx, content, content)
	if err = cmp.Or(err, s.amendment(ctx)); err != nil {
		return err
	}
	if err := s.operator.do(ctx, askFetch, st.ID, s.path("private-file.bin")); err != nil {
		return err
	}
	if err := carriesFiles(s.connectAs(ctx, s.third)); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, s.Wait)
	defer cancel()
	a, err := s.third.Ask(ctx, s.peer, &link.Question{File: &link.FilePart{Name: file.Hash}})
	return hasCode("a third party's question for the file", hotline.CodeNotFound, a, err)
}
