package node

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// checkKeyChange refuses a new directory of ours that names keys which a node lacks, or that
// destroys a key which is still needed. It runs on the leader and outside Apply, because it depends
// on files and on other machines. All other faults of a document are left to propose.
func (n *Node) checkKeyChange(ctx context.Context, c *ledger.Command) error {
	if c.Type != ledger.Document {
		return nil
	}
	st, err := hotline.Parse(c.Document)
	if err != nil || st.Header.Kind != hotline.KindDirectory || st.Header.From != hotline.Party(n.cfg.Party) {
		return nil
	}
	var versions []*hotline.SignedConvention
	n.store.View(func(s *ledger.State) { versions = s.Conventions() })
	next, err := hotline.ProveDirectory(c.Document, versions)
	old := n.ownDirectory()
	if err != nil || next.Number <= old.Number || next.Generation != old.Generation {
		return nil
	}
	if err := n.checkDestruction(old, next); err != nil {
		return err
	}
	if keysOf(next) == keysOf(old) {
		return nil
	}
	if lacking := n.nodesWithoutKeys(ctx, old, next); len(lacking) > 0 {
		return hotline.Refuse(hotline.CodeDocument,
			"directory %d names new keys of the group, but %s; then import it again",
			next.Number, strings.Join(lacking, "; "))
	}
	return nil
}

// nodesWithoutKeys asks each member whether it holds the keys of next, and returns a sentence for
// each that does not say yes. A member that next removes or replaces need not answer.
func (n *Node) nodesWithoutKeys(ctx context.Context, old, next *hotline.SignedDirectory) []string {
	// each node decrypts five files
	ctx, cancel := context.WithTimeout(ctx, hotline.GroupExchange/2)
	defer cancel()
	want := keysOf(next)
	request := &groupRequest{Keys: &want}
	names := append(n.otherNodes(), n.cfg.Node)
	slices.Sort(names)
	faults := make([]string, len(names))
	var wg sync.WaitGroup
	for i, name := range names {
		was, stays := old.Node(name), next.Node(name)
		if name == n.cfg.Node {
			wg.Go(func() { faults[i] = keyFault(name, n.answerGroup(ctx, request)) })
		} else if was != nil && stays != nil && was.Key == stays.Key {
			wg.Go(func() { faults[i] = keyFault(name, n.askNode(ctx, name, request)) })
		}
	}
	wg.Wait()
	return slices.DeleteFunc(faults, func(s string) bool { return s == "" })
}

func keyFault(node string, reply *groupReply) string {
	switch {
	case reply.Code == "":
		return ""
	case reply.Code == hotline.CodeNotFound:
		return fmt.Sprintf("%s lacks them (%s): run hotlined keys add FOLDER there", node, reply.Text)
	case transient(reply.Err()):
		return node + " does not answer: start it, or remove it with hotline node replace"
	}
	return node + " runs a version that cannot change keys: upgrade it"
}

// checkDestruction refuses a directory that does nothing but destroy keys while one is needed.
// Every later directory repeats the order, and may revoke a stolen key: such a one is accepted, and
// the nodes put off the destruction.
func (n *Node) checkDestruction(old, next *hotline.SignedDirectory) error {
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
	for _, id := range n.keys.group.IDs(keys.PurposeSealing, true) {
		if !next.Destroys(id) || old.Destroys(id) {
			continue
		}
		if need := n.needOf(id); need != "" {
			return hotline.Refuse(hotline.CodeDocument,
				"directory %d destroys the sealing key %x, but %s; import it again after that",
				next.Number, id[:8], need)
		}
	}
	return nil
}

// missingRetiredKeys names the earlier directories whose sealing or log key this node lacks.
func (n *Node) missingRetiredKeys() string {
	list := n.loggedDirectories()
	var missing []string
	for i, d := range list[:max(len(list)-1, 0)] {
		newest, later := list[len(list)-1], list[i+1]
		if d.Sealing == later.Sealing || newest.Destroys(d.Sealing.ID()) {
			continue // no rotation, or the party has given up what was sealed before it
		}
		if !n.keys.lists(keys.PurposeSealing, d.Sealing.ID()) {
			missing = append(missing,
				fmt.Sprintf("the sealing key of directory %d, so the bodies of that time are unreadable there",
					d.Number))
		} else if !n.keys.lists(keys.PurposeLog, d.Log.ID()) {
			missing = append(missing,
				fmt.Sprintf("the log key of directory %d, so it cannot deliver the statements of that time", d.Number))
		}
	}
	if len(missing) == 0 {
		return ""
	}
	return "the node lacks " + strings.Join(missing, ", and ")
}

// lists reports whether a file claims to hold the key. It decrypts nothing.
func (k *keyring) lists(purpose string, id keys.ID) bool {
	return slices.Contains(k.group.IDs(purpose, false), id) || slices.Contains(k.group.IDs(purpose, true), id)
}
