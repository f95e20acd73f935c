package console

import (
	"context"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/view"
)

// prepareBulkAcknowledgement loads a party's waiting statements and redirects to their confirmation
// page. Statements that arrive later are not included.
func prepareBulkAcknowledgement(r *request, i *conventionSession) (*response, error) {
	review, err := i.Composer().PrepareBulkAck(r.Context(), hotline.Party(r.PathValue("party")), new(hotline.Note))
	if err != nil {
		return nil, err
	}
	return r.storeConfirmationAndRedirect(&confirmation{in: i, review: review}), nil
}

// reviewPage is the data of the review's template.
type reviewPage struct {
	*view.ReviewText
	signButton
}

// acknowledgeAll acknowledges the statements of the review. After an error, another call continues
// with the rest.
func (s *confirmation) acknowledgeAll(ctx context.Context) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	defer s.in.scheduleRefresh()
	_, err := s.in.Signer().AcknowledgeAll(ctx, s.review)
	return err
}
