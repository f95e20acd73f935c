package keyring

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/node/internal/group"
)

// Rotation checks that the group can follow a change of its keys, and destroys retired sealing keys
// once nothing needs them.
type Rotation struct {
	Self  string // this node's name
	Keys  *Keyring
	Docs  *Documents
	Store *store.Store
	Group *group.Group
	Log   *slog.Logger
	Now   func() hotline.Time
	// Lines lists the connections to each peer, and LinkState judges whether a peer's line is up. A
	// peer whose line is not up may still send envelopes sealed to an old key.
	Lines     func() []link.PeerStatus
	LinkState func(*ledger.State, link.PeerStatus) desk.LinkState

	pending atomic.Pointer[string] // the text of UndestroyedKeyAlarm
	missing atomic.Pointer[string] // the text of MissingKeyAlarm
	// unneeded holds the keys that are ordered destroyed, and were once seen to be needed by
	// nothing. Only DestroyLoop uses it.
	unneeded []keys.ID
}

// CheckNewDirectory refuses a new directory of ours that names keys which a node lacks, or that
// destroys a key which is still needed. It runs on the leader and outside Apply, because it depends
// on files and on other machines. It ignores all other faults of a document.
func (r *Rotation) CheckNewDirectory(ctx context.Context, c *ledger.Command) error {
	if c.Type != ledger.Document {
		return nil
	}
	st, err := hotline.Parse(c.Document)
	if err != nil || st.Header.Kind != hotline.KindDirectory || st.Header.From != r.Docs.Party {
		return nil
	}
	next, err := hotline.ProveDirectory(c.Document, r.Docs.ConventionsInLedger())
	old := r.Docs.OwnDirectory()
	if err != nil || next.Number <= old.Number || next.Generation != old.Generation {
		return nil
	}
	if err := r.refuseDestroyingNeededKey(old, next); err != nil {
		return err
	}
	if GroupKeyIDs(next) == GroupKeyIDs(old) {
		return nil
	}
	if lacking := r.nodesWithoutKeys(ctx, old, next); len(lacking) > 0 {
		return hotline.Refuse(hotline.CodeDocument,
			"directory %d names new keys of the group, but %s; then import it again",
			next.Number, strings.Join(lacking, "; "))
	}
	return nil
}

// nodesWithoutKeys asks each node of the group whether it holds the keys of the next directory, and
// returns a sentence for each node that does not confirm it. A node that the directory removes or
// replaces need not answer.
func (r *Rotation) nodesWithoutKeys(ctx context.Context, old, next *hotline.SignedDirectory) []string {
	// The timeout is generous, because each node decrypts five key files.
	ctx, cancel := context.WithTimeout(ctx, hotline.GroupExchange/2)
	defer cancel()
	want := GroupKeyIDs(next)
	request := &group.Request{Keys: &want}
	names := append(r.Group.OtherNodes(), r.Self)
	slices.Sort(names)
	faults := make([]string, len(names))
	var wg sync.WaitGroup
	for i, name := range names {
		was, stays := old.Node(name), next.Node(name)
		if name == r.Self {
			wg.Go(func() { faults[i] = describeKeyReply(name, r.Keys.AnswerKeyQuery(want)) })
		} else if was != nil && stays != nil && was.Key == stays.Key {
			wg.Go(func() { faults[i] = describeKeyReply(name, r.Group.AskNode(ctx, name, request)) })
		}
	}
	wg.Wait()
	return slices.DeleteFunc(faults, func(s string) bool { return s == "" })
}

func describeKeyReply(node string, reply *group.Reply) string {
	switch {
	case reply.Code == "":
		return ""
	case reply.Code == hotline.CodeNotFound:
		return fmt.Sprintf("%s lacks them (%s): run hotlined keys add FOLDER there", node, reply.Text)
	case group.IsTransient(reply.Err()):
		return node + " does not answer: start it, or remove it with hotline node replace"
	}
	return node + " runs a version that cannot change keys: upgrade it"
}

// refuseDestroyingNeededKey refuses a directory whose only change is to destroy a key that is still
// needed. A directory with other changes is accepted, since it may revoke a stolen key; the nodes
// then postpone the destruction.
func (r *Rotation) refuseDestroyingNeededKey(old, next *hotline.SignedDirectory) error {
	if next.Destroys(next.Sealing.ID()) || next.Destroys(old.Sealing.ID()) {
		return hotline.Refuse(hotline.CodeDocument,
			"directory %d destroys the sealing key that is in force: first import the directory that replaces the key",
			next.Number)
	}
	rest := next.Directory
	rest.Number, rest.Issued, rest.Prefixes = old.Number, old.Issued, old.Prefixes
	if !bytes.Equal(hotline.MustMarshal(&rest), hotline.MustMarshal(&old.Directory)) {
		return nil
	}
	for _, id := range r.Keys.Group.IDs(keys.PurposeSealing, true) {
		if !next.Destroys(id) || old.Destroys(id) {
			continue
		}
		if need := r.whyKeyIsNeeded(id); need != "" {
			return hotline.Refuse(hotline.CodeDocument,
				"directory %d destroys the sealing key %x, but %s; import it again after that",
				next.Number, id[:8], need)
		}
	}
	return nil
}
