package officer

import (
	"bytes"
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/party/ceremony"
)

// Publish verifies a convention or directory against the local documents, submits it to the group,
// and stores it on this machine.
func (s *Session) Publish(ctx context.Context, raw []byte) error {
	_, err := s.ImportDocument(ctx, raw, false)
	return err
}

// ImportDocument is like Publish, and also returns what a directory changes. It refuses a directory
// that leaves none of our officers able to act, unless allowLockOut is set.
func (s *Session) ImportDocument(ctx context.Context, document []byte, allowLockOut bool) (*ready.Preview, error) {
	return s.Import(ctx, desk.PublishRequest{Document: document, LockOut: allowLockOut})
}

// Import is like ImportDocument, with all that a request can allow.
func (s *Session) Import(ctx context.Context, req desk.PublishRequest) (*ready.Preview, error) {
	next, document := s.Documents, req.Document
	if !s.hasDocumentLocally(document) {
		var err error
		if next, err = s.Documents.With(document); err != nil {
			return nil, err
		}
	}
	preview := s.previewDirectoryChanges(ctx, next, document)
	if preview != nil && preview.LocksOut && !req.LockOut {
		// Refuse the directory here, because an archive would accept it despite the lock-out.
		return preview, preview.Err()
	}
	_, err := s.Client.Do(ctx, &desk.Request{Publish: &req})
	after := *s
	if after.Documents = next; err != nil && (desk.Decided(err) || !after.wasDocumentAccepted(ctx, document, err)) {
		return preview, err
	}
	*s.Documents = *next
	return preview, s.storeDocument(document)
}

// StorePublishedDocument writes a document that the group already has to this machine's documents
// folder. It does nothing unless the session has verified that document.
func (s *Session) StorePublishedDocument(raw []byte) error {
	if !s.hasDocumentLocally(raw) {
		return nil
	}
	return s.storeDocument(raw)
}

func (s *Session) hasDocumentLocally(raw []byte) bool {
	return slices.ContainsFunc(s.Documents.Raw(), func(have []byte) bool { return bytes.Equal(have, raw) })
}

// previewDirectoryChanges reports what the directory raw changes. It returns nil unless raw is the
// newest directory of its party in documents.
func (s *Session) previewDirectoryChanges(ctx context.Context, documents *ceremony.Documents,
	raw []byte) *ready.Preview {
	d, err := ceremony.InspectDirectory(raw)
	if err != nil || documents.Newest(d.Party) != d.Number {
		return nil
	}
	var ladders []*hotline.Ladder
	for _, seat := range []hotline.Seats{0, hotline.Diplomatic, hotline.Technical} {
		if d.Party != s.Party() || !s.Directory().KeepsLog() {
			break
		}
		// Without the ladder the preview is shorter; hotline ready still finds a stale one.
		if l, err := s.Connection().LadderOf(ctx, seat); err == nil {
			ladders = append(ladders, l)
		}
	}
	p := documents.Preview(d, s.Time(), ladders...)
	if d.Party != s.Party() {
		return &ready.Preview{Changes: p.Changes, Findings: []ready.Finding{}}
	}
	// The documents do not show whether the group has followed the earlier directories yet.
	if status, err := s.Connection().Status(ctx); err == nil && len(status.Voters) > 0 {
		group := ready.Facts{Directory: &s.Directory().Directory, Voters: status.Voters}
		p.Warning = group.Preview(d).Warning
	}
	return &p
}

// wasDocumentAccepted reports whether the group took a document although its answer was lost. A
// directory that takes a role or time from this officer closes the connection before the answer.
func (s *Session) wasDocumentAccepted(ctx context.Context, raw []byte, publishErr error) bool {
	if code := hotline.CodeOf(publishErr); code != hotline.CodeUnknown && code != hotline.CodeDenied {
		return false
	}
	list, err := s.Connection().FetchGroupDocuments(ctx)
	if hotline.CodeOf(err) == hotline.CodeDenied {
		// Our key was accepted a moment ago, so its denial now shows that the submitted directory
		// took effect.
		return bytes.Equal(s.Directory().Raw, raw) && s.directoryDeniesOfficer()
	}
	return slices.ContainsFunc(list, func(have []byte) bool { return bytes.Equal(have, raw) })
}

// directoryDeniesOfficer reports whether our newest directory leaves this officer no right to ask
// for documents.
func (s *Session) directoryDeniesOfficer() bool {
	o := s.Directory().Officer(s.Key.Public().ID())
	return whyKeyUnusable(o, s.Time()) != "" || o.Has(hotline.Reporter)
}
