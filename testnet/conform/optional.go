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
	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/link"
	"example.org/hotline/testnet/light"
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

// listed is a number or a network that the tester sends.
type listed struct {
	value, what string
	counts      bool
}

// sendLists sends what counts, and after it all that must not replace it.
func (s *session) sendLists(ctx context.Context) (all []listed, err error) {
	now := light.Now()
	// say sends a statement that was issued this many milliseconds from now.
	say := func(p *light.Party, status hotline.Status, after hotline.Time, kind hotline.Kind, body hotline.Body) {
		h := p.Header(kind, hotlinetest.To(s.peer), hotlinetest.Status(status), hotlinetest.Precedence(hotline.Routine))
		if h.Issued = now + after; err != nil {
			return
		}
		if d := p.Tender(p.Make(h, body)); p == s.us {
			err = s.accepts(ctx, d)
		} else {
			err = s.acceptsFromThird(ctx, d)
		}
	}
	const first, second = "198.51.100.0/28\n", "2001:db8:1::/48\n"
	hash := sha256.Sum256([]byte(first + second))
	say(s.us, hotline.Actual, 1, hotline.KindNetworks, &hotline.Networks{List: hash, Part: 2, Parts: 2, Networks: second})
	say(s.us, hotline.Actual, 1, hotline.KindNetworks, &hotline.Networks{List: hash, Part: 1, Parts: 2, Networks: first})
	all = []listed{{first, "part 1 of the whole list with the latest issued", true}, {second, "part 2, which arrived first", true}}
	for i, x := range []struct {
		what   string
		from   *light.Party
		status hotline.Status
		after  hotline.Time
		spoil  func(*hotline.Networks) // if it is set, no number is sent
	}{
		{"the number with the latest issued", s.us, hotline.Actual, 1, nil},
		{"a statement that arrived later, with an earlier issued", s.us, hotline.Actual, 0, nil},
		{"a later EXERCISE", s.us, hotline.Exercise, 2, nil},
		{"another party", s.third, hotline.Actual, 2, nil},
		{"a list that lacks a part", s.us, hotline.Actual, 2, func(n *hotline.Networks) { n.Parts = 2 }},
		{"a list that does not match its hash", s.us, hotline.Actual, 2, func(n *hotline.Networks) { n.List[0] ^= 1 }},
	} {
		number, network := fmt.Sprint("+00 555 010", i), fmt.Sprintf("203.0.113.%d/28\n", 16*i)
		if x.spoil == nil {
			say(x.from, x.status, x.after, hotline.KindContacts,
				&hotline.Contacts{Points: []hotline.ContactPoint{{Office: "tester", Number: number}}})
			all = append(all, listed{number, x.what, i == 0})
		}
		if i > 0 {
			list := &hotline.Networks{List: sha256.Sum256([]byte(network)), Part: 1, Parts: 1, Networks: hotline.NetworkText(network)}
			change(x.spoil, list)
			say(x.from, x.status, x.after, hotline.KindNetworks, list)
			all = append(all, listed{network, x.what, false})
		}
	}
	return all, err
}

func (s *session) lists(ctx context.Context) error {
	if err := s.amendment(ctx); err != nil {
		return err
	}
	if _, err := s.connectAs(ctx, s.third); err != nil {
		return err
	}
	sent, err := s.sendLists(ctx)
	if err != nil {
		return err
	}
	file := s.path("lists.txt")
	if err := s.operator.do(ctx, askLists, s.us.Code, file); err != nil {
		return err
	}
	text, err := chain.ReadFile(file, maxLists)
	if err != nil {
		return expected("the file of the lists", err)
	}
	var missing error // a value that has taken its place says more
	for _, x := range sent {
		value := strings.TrimSpace(x.value)
		switch has := bytes.Contains(text, []byte(value)); {
		case has && !x.counts:
			return expected("nothing of "+x.what, fmt.Errorf("%s in %s", value, file))
		case x.counts && !has:
			missing = cmp.Or(missing, expected(value+", "+x.what, fmt.Errorf("%s without it", file)))
		}
	}
	return missing
}

// attach sends evidence that names a file, and serves content in its place, which has the same
// size. The first answers are busy and not-found, and pieces are shorter than they may be.
func (s *session) attach(ctx context.Context, named, content []byte) (*hotline.Statement, *hotline.SealedFile, error) {
	if err := carriesFiles(s.connect(ctx)); err != nil {
		return nil, nil, err
	}
	key, sealed := must(seal.NewFileKey()), new(bytes.Buffer)
	if err := seal.SealFile(sealed, bytes.NewReader(content), key); err != nil {
		return nil, nil, err
	}
	file := &hotline.SealedFile{Hash: sha256.Sum256(sealed.Bytes()), Size: uint64(sealed.Len()), Key: key}
	codes := []hotline.Code{hotline.CodeBusy, hotline.CodeNotFound}
	s.inbox.serveFile(file.Hash, func(x *light.Exchange) {
		switch from := x.Question.File.From; {
		case x.Protocol != link.ALPN2:
			x.Err = fmt.Errorf("a file-question on a connection with the ALPN %s", x.Protocol)
		case from >= file.Size:
			x.Answer = &link.Answer{Code: hotline.CodeNotFound}
		case len(codes) > 0:
			x.Answer, codes = &link.Answer{Code: codes[0]}, codes[1:]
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
	saved, err := chain.ReadFile(path, 2*3*hotline.MaxPiece)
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
