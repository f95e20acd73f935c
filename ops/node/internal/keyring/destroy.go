package keyring

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/node/internal/group"
)

const destroyInterval = 5 * time.Second

// DestroyLoop removes the sealing keys that our directory orders destroyed (SPEC §5.3 rule 16). It
// keeps checking, because someone may copy a key back into the folder.
func (r *Rotation) DestroyLoop(ctx context.Context) {
	for timing.Sleep(ctx, destroyInterval) {
		r.destroyKeys()
	}
}

func (r *Rotation) destroyKeys() {
	d := r.Docs.OwnDirectoryInLedger()
	if d == nil {
		return // a new node does not know yet what needs a key
	}
	if d.Generation < r.Docs.OwnDirectoryInFolder().Generation {
		return // a new log first enters the old directories, whose orders a recovery may have dropped
	}
	_, marks := d.SplitPrefixes()
	var pending []string
	for _, id := range r.Keys.Group.IDs(keys.PurposeSealing, len(marks) > 0) {
		if !d.Destroys(id) {
			continue
		}
		why := r.whyKeyIsNeeded(id)
		if why == "" {
			if err := r.Keys.Group.Destroy(id); err != nil {
				why = err.Error()
			}
		}
		if why != "" {
			pending = append(pending, fmt.Sprintf("the sealing key %x is not destroyed yet: %s", id[:8], why))
			continue
		}
		r.Log.Info("a retired sealing key is destroyed", "key", fmt.Sprintf("%x", id[:8]), "directory", d.Number)
	}
	text := strings.Join(pending, "; ")
	r.pending.Store(&text)
	r.missing.Store(new(r.describeMissingKeys(d)))
}

// describeMissingKeys names the keys that d orders destroyed and this node lacks, although a draft
// or the subject of a duty needs them. No node destroys such a key, so this one never had it. The
// other reasons of whyKeyIsNeeded can also arise after a proper destruction.
func (r *Rotation) describeMissingKeys(d *hotline.SignedDirectory) string {
	if r.Store.Complete() != nil {
		return ""
	}
	var missing []string
	seen := r.Keys.Group.IDs(keys.PurposeSealing, false)
	for _, old := range r.Docs.OwnDirectoriesInLedger() {
		id := old.Sealing.ID()
		if !d.Destroys(id) || slices.Contains(seen, id) || slices.Contains(r.unneeded, id) {
			continue
		}
		seen = append(seen, id)
		drafts, open := r.pendingDraftsAndStatements()
		why := r.whatNeedsKey(id, drafts, slices.DeleteFunc(open, func(o openItem) bool { return !o.hasDuty }))
		if why == "" {
			r.unneeded = append(r.unneeded, id)
			continue
		}
		missing = append(missing, fmt.Sprintf("the node lacks the sealing key of directory %d, which is ordered "+
			"destroyed, but %s", old.Number, why))
	}
	return strings.Join(missing, "; ")
}

// MissingKeyAlarm says what needs a key that is ordered destroyed and is not here, or returns "".
func (r *Rotation) MissingKeyAlarm() string {
	if text := r.missing.Load(); text != nil {
		return *text
	}
	return ""
}

// UndestroyedKeyAlarm says why a key that is ordered destroyed is still here, or returns "".
func (r *Rotation) UndestroyedKeyAlarm() string {
	if text := r.pending.Load(); text != nil {
		return *text
	}
	return ""
}

// whyKeyIsNeeded returns one reason why a sealing key of ours cannot be destroyed yet, or "".
func (r *Rotation) whyKeyIsNeeded(key keys.ID) string {
	switch {
	case key == r.Docs.OwnDirectory().Sealing.ID():
		return "it is the key in force"
	case r.Store.Complete() != nil:
		return "this node has not read the whole log yet"
	}
	drafts, open := r.pendingDraftsAndStatements()
	if why := r.whatNeedsKey(key, drafts, open); why != "" {
		return why
	}
	return r.describeEnvelopeInTransit(key)
}

// whatNeedsKey names the first of these drafts and statements that is sealed to a key, or returns
// "".
func (r *Rotation) whatNeedsKey(key keys.ID, drafts []ledger.DraftItem, open []openItem) string {
	for _, d := range drafts {
		if st, err := hotline.Parse(d.Raw); err == nil && ledger.IsSealedTo(st, key) {
			return fmt.Sprintf("draft %s needs it: release or withdraw the draft", d.ID.Short())
		}
	}
	for _, o := range open {
		index, found, all := r.Store.Find(o.id)
		if !found && all {
			continue // not every duty is about a statement
		}
		if !found {
			return "this node has not read the whole log yet"
		}
		st, _, _, err := r.Store.Statement(index)
		if err != nil {
			return fmt.Sprintf("statement %s, which %s, cannot be checked: %v", o.id.Short(), o.why, err)
		}
		if ledger.IsSealedTo(st, key) {
			return fmt.Sprintf("%s %s needs it, and %s", st.Header.Kind, o.id.Short(), o.why)
		}
	}
	return ""
}

type openItem struct {
	id      hotline.ID
	why     string
	hasDuty bool // the statement itself is the subject of an open duty
}

// pendingDraftsAndStatements returns the drafts, and the statements that someone may still have to
// read or carry.
func (r *Rotation) pendingDraftsAndStatements() (drafts []ledger.DraftItem, open []openItem) {
	r.Store.View(func(s *ledger.State) {
		drafts = s.Drafts()
		for _, d := range s.OpenDuties() {
			open = append(open, openItem{d.Subject, fmt.Sprintf("has the open duty %s", d.Class), true})
		}
		for _, k := range s.Cases() {
			if len(k.Duties) == 0 {
				continue
			}
			why := fmt.Sprintf("its case has the open duty %s", k.Duties[0].Class)
			for i := range k.Known {
				open = append(open, openItem{k.Known[i].ID, why, false})
			}
		}
		for _, p := range s.Peers() {
			if s.Left(p, r.Now()) != nil {
				continue
			}
			for _, o := range s.ForEnvelopes(p) {
				open = append(open, openItem{o.ID, "is still to be delivered to " + string(p), false})
			}
		}
	})
	return drafts, open
}

// describeEnvelopeInTransit returns a text that names a party whose envelope, sealed to a retired
// key, may still be on its way, or "". It returns "" once the key has been retired for
// hotline.SettledMemory, since such a statement would be refused as stale.
func (r *Rotation) describeEnvelopeInTransit(key keys.ID) (need string) {
	var until hotline.Time
	list := r.Docs.OwnDirectoriesInLedger()
	for i := 1; i < len(list); i++ {
		if list[i-1].Sealing.ID() == key {
			until = list[i].Issued + group.Millis(hotline.SettledMemory)
		}
	}
	now := r.Now()
	if now >= until {
		return ""
	}
	lines := r.Lines()
	r.Store.View(func(s *ledger.State) {
		up := map[hotline.Party]bool{}
		for _, line := range lines {
			up[line.Party] = r.LinkState(s, line) == desk.LinkUp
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
				until.Std().Format("2006-01-02 15:04Z"), p, why)
			return
		}
	})
	return need
}
