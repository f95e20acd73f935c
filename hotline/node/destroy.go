package node

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/seal"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/node/internal/readiness"
	"example.org/hotline/hotline/sleep"
)

// destroyLoop removes the sealing keys that our directory orders destroyed (SPEC §5.3 rule 16). It
// goes on looking, because a copy of a key may come back with a folder.
func (n *Node) destroyLoop(ctx context.Context) {
	for sleep.For(ctx, readiness.PollInterval) {
		n.destroyKeys()
	}
}

func (n *Node) destroyKeys() {
	d := n.ownDirectory()
	_, marks := d.SplitPrefixes()
	var pending []string
	for _, id := range n.keys.group.IDs(keys.PurposeSealing, len(marks) > 0) {
		if !d.Destroys(id) {
			continue
		}
		why := n.needOf(id)
		if why == "" {
			why = textOf(n.keys.group.Destroy(id))
		}
		if why != "" {
			pending = append(pending, fmt.Sprintf("the sealing key %x is not destroyed yet: %s", id[:8], why))
			continue
		}
		n.log.Info("a retired sealing key is destroyed", "key", fmt.Sprintf("%x", id[:8]), "directory", d.Number)
	}
	text := strings.Join(pending, "; ")
	n.keys.pending.Store(&text)
}

// undestroyed says why a key that is ordered destroyed is still here, or returns "".
func (k *keyring) undestroyed() string {
	if text := k.pending.Load(); text != nil {
		return *text
	}
	return ""
}

// needOf names one thing that still needs a sealing key of ours, or returns "".
func (n *Node) needOf(key keys.ID) string {
	switch {
	case key == n.ownDirectory().Sealing.ID():
		return "it is the key in force"
	case n.store.Complete() != nil:
		return "this node has not read the whole log yet"
	}
	drafts, open := n.openWork()
	for _, d := range drafts {
		if st, err := hotline.Parse(d.Raw); err == nil && sealedTo(st, key) {
			return fmt.Sprintf("draft %s needs it: release or withdraw the draft", d.ID.Short())
		}
	}
	for _, o := range open {
		index, found, all := n.store.Find(o.id)
		if !found && all {
			continue // not every duty is about a statement
		}
		if !found {
			return "this node has not read the whole log yet"
		}
		st, _, _, err := n.store.Statement(index)
		if err != nil {
			return fmt.Sprintf("statement %s, which %s, cannot be checked: %v", o.id.Short(), o.why, err)
		}
		if sealedTo(st, key) {
			return fmt.Sprintf("%s %s needs it, and %s", st.Header.Kind, o.id.Short(), o.why)
		}
	}
	return n.envelopesFor(key)
}

type openItem struct {
	id  hotline.ID
	why string
}

// openWork returns the drafts, and the statements that someone may still have to read or carry.
func (n *Node) openWork() (drafts []ledger.DraftItem, open []openItem) {
	n.store.View(func(s *ledger.State) {
		drafts = s.Drafts()
		for _, d := range s.OpenDuties() {
			open = append(open, openItem{d.Subject, fmt.Sprintf("has the open duty %s", d.Class)})
		}
		for _, k := range s.Cases() {
			if len(k.Duties) == 0 {
				continue
			}
			why := fmt.Sprintf("its case has the open duty %s", k.Duties[0].Class)
			for i := range k.Known {
				open = append(open, openItem{k.Known[i].ID, why})
			}
		}
		for _, p := range s.Peers() {
			if s.Left(p, n.now()) != nil {
				continue
			}
			for _, o := range s.ForEnvelopes(p) {
				open = append(open, openItem{o.ID, "is still to be delivered to " + string(p)})
			}
		}
	})
	return drafts, open
}

func sealedTo(st *hotline.Statement, key keys.ID) bool {
	sealed := st.SealedPart()
	if sealed == nil {
		return false
	}
	readers, _ := seal.Recipients(sealed.Payload) // no key opens a malformed payload
	return slices.ContainsFunc(readers, func(r seal.Addressee) bool { return r.Key == key })
}

// envelopesFor names a party from which something sealed to a retired key may still be on its way.
// That ends SettledMemory after the key retired, when a carried statement is stale.
func (n *Node) envelopesFor(key keys.ID) (need string) {
	var until hotline.Time
	list := n.loggedDirectories()
	for i := 1; i < len(list); i++ {
		if list[i-1].Sealing.ID() == key {
			until = list[i].Issued + millis(hotline.SettledMemory)
		}
	}
	now := n.now()
	if now >= until {
		return ""
	}
	lines := n.line.Status()
	n.store.View(func(s *ledger.State) {
		up := map[hotline.Party]bool{}
		for _, line := range lines {
			up[line.Party] = n.linkOf(s, line) == desk.LinkUp
		}
		for _, p := range s.Peers() {
			var why string
			switch pair := s.Pair(p); {
			case s.Left(p, now) != nil:
				continue
			case !s.KeepsLog(p):
				why = "it has no nodes"
			case !up[p]:
				why = "its line is not up"
			case pair != nil && len(pair.In.Above) > 0:
				why = "one of its statements has not arrived"
			default:
				continue
			}
			need = fmt.Sprintf("until %s an envelope of %s may be on its way, since %s",
				time.UnixMilli(int64(until)).UTC().Format("2006-01-02 15:04Z"), p, why)
			return
		}
	})
	return need
}
