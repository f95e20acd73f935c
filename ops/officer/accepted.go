package officer

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/party/ceremony"
)

// A home may hold a convention or a directory of ours that is signed, but that the group never got
// or has refused. The group would refuse every statement drafted under it, so a session uses these
// two only as far as the group has them.

// acceptedFile is the file in an officer's home that holds acceptedDocuments.
const acceptedFile = "documents.accepted"

// acceptedDocuments names the newest convention and directory of ours that the group is known to
// have. It saves asking for them again, and no node can take a desk back behind them.
type acceptedDocuments struct {
	Convention string `json:"convention"`
	Version    uint64 `json:"version"`
	Directory  uint64 `json:"directory"`
	Digest     string `json:"digest"`
}

// newestDocuments describes the session's newest convention and directory of ours.
func (s *Session) newestDocuments() acceptedDocuments {
	c, d := s.Documents.Convention(), s.Directory()
	return acceptedDocuments{c.ID.String(), c.Version, d.Number,
		fmt.Sprintf("%x", sha256.Sum256(slices.Concat(c.Raw, d.Raw)))}
}

// readAccepted returns the zero value if the file is missing or damaged: the group is then asked.
func (s *Session) readAccepted() (a acceptedDocuments) {
	text, err := chain.ReadFile(filepath.Join(s.Settings.Home, acceptedFile), 1024)
	if err != nil || json.Unmarshal(text, &a) != nil || a.Convention != s.Documents.Convention().ID.String() {
		return acceptedDocuments{}
	}
	return a
}

// Update gets newer documents from the group, and verifies each before it is used or stored: a
// group cannot make a directory. It leaves out of the session a convention or a directory of ours
// that the group has not accepted. Requests go to the nodes of our directory from then on.
func (s *Session) Update(ctx context.Context) (err error) {
	held, known := s.Directory(), s.readAccepted()
	req := &desk.DocumentsRequest{Convention: s.Documents.Convention().Version}
	for _, p := range s.Documents.Parties() {
		req.Have = append(req.Have, desk.Directory{Party: p, Number: s.Documents.Newest(p)})
	}
	confirmed := known == s.newestDocuments()
	if confirmed || !held.KeepsLog() {
		err = s.Connection().StreamDocuments(ctx, req, s.addDocumentOfGroup)
	} else {
		confirmed, err = s.compareWithGroup(ctx, req, known)
	}
	switch {
	case errors.Is(err, desk.ErrUnreachable):
		s.Client.Use(s.nodesSince(known.Directory))
	case s.Directory().Number < held.Number:
		s.Client.Use(s.nodesOf(s.Directory(), held)) // the node that answers may be only in held
	default:
		s.Client.Use(s.nodesOf(s.Directory()))
	}
	if newest := s.newestDocuments(); err == nil && confirmed && newest != known && s.Settings.Home != "" {
		// On a read-only medium this fails, and the next session asks again.
		text, _ := json.Marshal(newest)
		_ = keys.Replace(filepath.Join(s.Settings.Home, acceptedFile), text, 0o600)
	}
	if chain.HasReplacement(s.Documents.Conventions) {
		s.noteLongKnownKeys(ctx, err == nil && held.KeepsLog())
	}
	return err
}

// noteLongKnownKeys notes which replaced root keys the desk need not mention: our own, because our
// people have imported the directory under it, and those that a node reports as known for 90 days.
func (s *Session) noteLongKnownKeys(ctx context.Context, askNode bool) {
	known := map[hotline.Party]uint64{s.Party(): s.Documents.Convention().Version}
	if askNode {
		r, err := s.Client.Do(ctx, &desk.Request{Documents: &desk.DocumentsRequest{LongKnown: true}})
		if err == nil && r.Documents != nil {
			maps.Copy(known, r.Documents.LongKnown)
		}
	}
	s.Documents.LongKnown = known
}

// compareWithGroup is like req, but also asks for the convention and our directory, and makes the
// session agree with the answer. It reports whether the node had them.
func (s *Session) compareWithGroup(ctx context.Context, req *desk.DocumentsRequest,
	known acceptedDocuments) (confirmed bool, err error) {
	req.Have = slices.DeleteFunc(req.Have, func(d desk.Directory) bool { return d.Party == s.Party() })
	inForce := acceptedDocuments{Version: max(known.Version, 1), Directory: known.Directory}
	if req.Convention > inForce.Version {
		req.Convention = 0 // any other older version would count as a desk that refuses the amendment
	}
	sent, err := s.Connection().FetchDocuments(ctx, req)
	if err != nil {
		return false, err
	}
	payloads := map[string][]byte{}
	for _, raw := range sent {
		st, err := hotline.Parse(raw)
		if err != nil {
			return false, fault.BadAnswer("%w", err)
		}
		name, _ := ceremony.DocumentName(raw) // Add refuses what is no document
		payloads[name] = st.Payload
		if h := &st.Header; h.Kind == hotline.KindConvention {
			inForce.Version = max(inForce.Version, h.ConventionVersion)
		} else if h.From == s.Party() {
			inForce.Directory, confirmed = max(inForce.Directory, h.Directory), true
		}
	}
	next := *s
	if confirmed { // a node with an empty ledger proves nothing
		if next.Documents, err = s.withoutUnaccepted(payloads, known, inForce); err != nil {
			return false, err
		}
	}
	for _, raw := range sent {
		if err == nil && !next.hasPassed(raw) {
			err = next.addDocumentOfGroup(raw)
		}
	}
	if next.Directory() != nil {
		*s.Documents = *next.Documents
	}
	return confirmed, err
}

// withoutUnaccepted returns the session's documents without the conventions and directories of ours
// that are newer than those in force, or differ from the group's. payloads holds the group's, by
// name.
func (s *Session) withoutUnaccepted(payloads map[string][]byte, known,
	inForce acceptedDocuments) (*ceremony.Documents, error) {
	unaccepted := func(raw []byte) bool {
		st, _ := hotline.Parse(raw) // a verified document parses, and has a name
		name, _ := ceremony.DocumentName(raw)
		differs := payloads[name] != nil && !bytes.Equal(payloads[name], st.Payload)
		if h := &st.Header; h.Kind == hotline.KindConvention {
			return h.ConventionVersion > inForce.Version || differs && h.ConventionVersion > max(known.Version, 1)
		} else if h.From == s.Party() {
			return h.Directory > inForce.Directory || differs && h.Directory > known.Directory
		}
		return false
	}
	if !unaccepted(s.Directory().Raw) && !unaccepted(s.Documents.Convention().Raw) {
		return s.Documents, nil
	}
	rest := new(ceremony.Documents)
	for _, raw := range slices.DeleteFunc(s.Documents.Raw(), unaccepted) {
		_ = rest.Add(raw) // fails for what rests on a convention that is left out
	}
	return rest, rest.Pin(s.Documents.Convention().ID)
}

// hasPassed reports whether the session has a document of this number, or a later one.
func (s *Session) hasPassed(raw []byte) bool {
	st, err := hotline.Parse(raw)
	if err == nil && st.Header.Kind == hotline.KindConvention {
		return st.Header.ConventionVersion <= s.Documents.Convention().Version
	}
	return err == nil && st.Header.Directory <= s.Documents.Newest(st.Header.From)
}

// addDocumentOfGroup verifies and stores a document that the group has sent. A file with another
// document of that number gets a name under which it is no longer read.
func (s *Session) addDocumentOfGroup(raw []byte) error {
	if err := s.Documents.Add(raw); err != nil {
		return fmt.Errorf("a document from the group does not fit the local ones: %w", err)
	}
	path, err := ceremony.StoreDocument(s.Settings.Documents, raw)
	if errors.Is(err, fs.ErrExist) {
		if err = os.Rename(path, path+".refused"); err == nil {
			err = s.storeDocument(raw)
		}
	}
	return err
}

// findNodes has the client try the nodes of the directories that are in the folder of documents by
// now. It may run beside Update, so it does not touch the session's documents.
func (s *Session) findNodes() {
	if s.openedWith == 0 {
		return
	}
	documents, err := ceremony.OpenDocuments(s.Settings.Documents, s.Settings.Pin)
	found := &Session{Settings: s.Settings, Documents: documents}
	if err == nil && found.Directory() != nil { // else the outage is what the officer must hear of
		s.Client.Use(found.nodesSince(cmp.Or(found.readAccepted().Directory, s.openedWith)))
	}
}

// nodesSince returns the nodes of our newest directory, then those of the earlier ones back to the
// one that the group is known to have. A directory that it never got may have moved all nodes.
func (s *Session) nodesSince(accepted uint64) []desk.Node {
	list := []*hotline.SignedDirectory{s.Directory()}
	for _, d := range slices.Backward(s.Documents.Of(s.Party())) {
		if accepted > 0 && d.Number >= accepted {
			list = append(list, d)
		}
	}
	return s.nodesOf(list...)
}

// nodesOf returns the nodes of these directories, each once.
func (s *Session) nodesOf(directories ...*hotline.SignedDirectory) (list []desk.Node) {
	for _, d := range directories {
		for i := range d.Nodes {
			n := &d.Nodes[i]
			node := desk.Node{Name: n.Name, Addr: home.NodeAddress(s.Settings, n), Key: n.Key}
			if slices.ContainsFunc(list, func(x desk.Node) bool { return x.Addr == node.Addr && x.Key == node.Key }) {
				continue
			}
			if d.Number >= s.Directory().Number { // an older directory may list a stolen key
				copy(node.Earlier[:], s.earlierAddresses(node))
			}
			list = append(list, node)
		}
	}
	return list
}

// earlierAddresses returns the other addresses that our directories list for a node, newest first.
func (s *Session) earlierAddresses(node desk.Node) (list []string) {
	for _, d := range slices.Backward(s.Documents.Of(s.Party())) {
		if n := d.Node(node.Name); n != nil {
			if addr := home.NodeAddress(s.Settings, n); addr != node.Addr && !slices.Contains(list, addr) {
				list = append(list, addr)
			}
		}
	}
	return list
}

// describeUnaccepted returns a warning if the session has left out documents that it held before.
func (s *Session) describeUnaccepted(before acceptedDocuments) error {
	const remedy = "if it is meant to be, a technician runs hotline documents import FILE"
	switch now := s.newestDocuments(); {
	case now.Directory < before.Directory:
		return fmt.Errorf("directory %d of %s in %s is not in force, so directory %d is used: %s",
			before.Directory, s.Party(), s.Settings.Documents, now.Directory, remedy)
	case now.Version < before.Version:
		return fmt.Errorf("version %d of the convention in %s is not in force, so version %d is used: %s",
			before.Version, s.Settings.Documents, now.Version, remedy)
	}
	return nil
}
