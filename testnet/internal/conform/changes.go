package conform

import (
	"context"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/link"
	"example.org/hotline/testnet/internal/light"
)

// newKeys uses each new key: the log's in a tender, the service key in a line test, and the sealing
// key to open an acknowledgement.
func (s *session) newKeys(ctx context.Context) error {
	if err := s.learns(ctx, "directory", func() ([]byte, error) { return s.us.NextDirectory(true) }); err != nil {
		return err
	}
	if err := s.lineReply(ctx); err != nil {
		return err
	}
	return s.acknowledges(ctx, s.newAlert(hotline.Exercise, hotline.Routine))
}

func (s *session) amendment(ctx context.Context) error {
	before := s.us.Documents().Convention()
	next := before.Convention
	next.Name, next.ValidFrom = next.Name+", amended", light.Now()
	raw, err := s.signTogether(ctx, next, before)
	if err != nil {
		return err
	}
	if err := s.learns(ctx, "amendment", func() ([]byte, error) { return raw, s.us.AddDocument(raw) }); err != nil {
		return err
	}
	return s.retry(ctx, func(ctx context.Context) error { // the peer's clock may be behind
		reply, err := s.testLine(ctx)
		if err != nil {
			return err
		}
		return same("a line reply under the version", before.Version+1, reply.Header.ConventionVersion)
	})
}

func (s *session) restart(ctx context.Context) error {
	if err := s.keepsReceipt(ctx, s.killAndStart); err != nil {
		return err
	}
	return s.lineReply(ctx) // under a sequence that it has not used before
}

func (s *session) killAndStart(ctx context.Context) error {
	if err := s.operator.do(ctx, askStop); err != nil {
		return err
	}
	for _, conn := range s.us.Conns(s.peer) {
		_ = conn.CloseWithError(link.CloseEnd, "") // or it would seem open until it times out
	}
	if err := s.operator.do(ctx, askStart, s.path("documents")); err != nil {
		return err
	}
	return s.listens(ctx)
}
