package conform

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/seal"
	"example.org/hotline/hotline"
)

// sealedStatements returns the peer's sealed statements so far, each once. If there are fewer than
// atLeast, it asks for acknowledgements first; a whole run has enough.
func (s *session) sealedStatements(ctx context.Context, atLeast int) ([]*hotline.Statement, error) {
	for {
		var found []*hotline.Statement
		seen := map[hotline.ID]bool{}
		list, _ := s.inbox.questions()
		for _, x := range list {
			if st := x.Statement; st != nil && x.Err == nil && st.Header.Kind.Rules().Sealed && !seen[st.ID] {
				seen[st.ID] = true
				found = append(found, st)
			}
		}
		if len(found) >= atLeast {
			return found, nil
		}
		if err := s.acknowledges(ctx, anAlert(s)); err != nil {
			return nil, err
		}
	}
}

// readers can only see that the sender is listed. Whether its sealed key opens is its secret.
func (s *session) readers(ctx context.Context) error {
	list, err := s.sealedStatements(ctx, 1)
	if err != nil {
		return err
	}
	for _, st := range list {
		what := fmt.Sprintf("%s %s sealed to its sender, with the key of its directory", st.Header.Kind, st.ID.Short())
		readers, err := seal.Recipients(st.Payload)
		if err != nil {
			return expected(what, err)
		}
		isListed := func(d *hotline.SignedDirectory) bool {
			return slices.Contains(readers, seal.Addressee{Party: string(s.peer), Key: d.Sealing.ID()})
		}
		if !slices.ContainsFunc(s.us.Documents().Of(s.peer), isListed) {
			return expected(what, fmt.Errorf("the readers %v", readers))
		}
	}
	return nil
}

func (s *session) freshKeys(ctx context.Context) error {
	list, err := s.sealedStatements(ctx, 2)
	if err != nil {
		return err
	}
	ours := s.us.Keys().Sealing
	keyUsers, blindUsers := map[string]hotline.ID{}, map[[32]byte]hotline.ID{}
	for _, st := range list {
		blind, _, err := st.OpenSealed(ours)
		if err != nil {
			return expected("a readable body in "+st.ID.Short(), err)
		}
		key := string(bodyKey(st, ours))
		if other, used := keyUsers[key]; used {
			return expected("a fresh key for the body of "+st.ID.Short(), fmt.Errorf("that of %s", other.Short()))
		}
		if other, used := blindUsers[blind]; used {
			return expected("a fresh blind in the body of "+st.ID.Short(), fmt.Errorf("that of %s", other.Short()))
		}
		keyUsers[key] = st.ID
		blindUsers[blind] = st.ID
	}
	return nil
}

// sealedBody is the payload of a sealed kind (CORE §3.6).
type sealedBody struct {
	Ciphertext []byte      `cbor:"1,keyasint"`
	Keys       []sealedKey `cbor:"2,keyasint"`
}

type sealedKey struct {
	_      struct{} `cbor:",toarray"`
	Party  string
	Key    keys.ID
	Sealed []byte
}

// bodyKey returns the key of a body that the reader has opened before. Package seal never hands
// that key out.
func bodyKey(st *hotline.Statement, reader *keys.SealingPrivate) []byte {
	var body sealedBody
	if err := hotline.Unmarshal(st.Payload, &body, len(st.Payload)); err != nil {
		panic("conform: " + err.Error())
	}
	h, id := &st.Header, reader.Public().ID()
	ours := body.Keys[slices.IndexFunc(body.Keys, func(k sealedKey) bool { return k.Key == id })]
	info := hotline.MustMarshal([]any{"hotline sealed key/1", hotline.BodyContext(h.Convention, h.From, h.Status), ours.Party})
	return must(reader.Open(info, ours.Sealed))
}

// salts compares the salts in the peer's receipts and deliveries. One that another party has seen
// can be guessed. It runs after the restart, which may repeat a generator's seed.
func (s *session) salts(ctx context.Context) error {
	for range 2 { // each gives a receipt and a delivery
		if err := s.lineReply(ctx); err != nil {
			return err
		}
	}
	saltAt := map[uint64][16]byte{}
	for _, r := range s.receipts {
		saltAt[r.Index] = r.Of.Salt
	}
	list, _ := s.inbox.questions()
	for _, x := range list {
		d := x.Question.Deliver
		if d == nil || x.Err != nil {
			continue
		}
		tender, errTender := hotline.ParseReceipt(d.Tender)
		entry, errEntry := hotline.ParseSenderEntry(d.Sender)
		if err := errors.Join(errTender, errEntry); err != nil {
			return expected("a valid delivery", err)
		}
		saltAt[tender.Index] = entry.Salt
	}
	indexOf := map[[16]byte]uint64{}
	for _, index := range slices.Sorted(maps.Keys(saltAt)) {
		salt := saltAt[index]
		if earlier, used := indexOf[salt]; used {
			return expected("a salt that nobody can guess", fmt.Errorf("the same salt in entries %d and %d", earlier, index))
		}
		indexOf[salt] = index
	}
	return nil
}
