package officer

import (
	"context"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
)

// Suspend bars an officer's key in our group until a directory revokes or replaces it.
func (s *Session) Suspend(ctx context.Context, name string) error {
	const withRoot = "with the root key, run hotline officer renew NAME --new-key or hotline officer remove NAME"
	if !s.Directory().KeepsLog() {
		return Refuse(hotline.CodeDenied, withRoot, "%s has no nodes that could enforce a suspension", s.Party())
	}
	_, err := s.Client.Do(ctx, &desk.Request{Suspend: &desk.SuspendRequest{Officer: name}})
	switch code := hotline.CodeOf(err); {
	case code == hotline.CodeMalformed && name != "":
		return Refuse(hotline.CodeVersion, "upgrade it; or "+withRoot,
			"node %s runs an older version, which cannot suspend a key", s.Client.Node())
	case code == hotline.CodeNotFound:
		return withHint(err, "hotline documents lists the officers")
	case code == hotline.CodeDenied && s.Self.Has(hotline.Authority):
		return withHint(err, withRoot)
	}
	return err
}
