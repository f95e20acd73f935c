package console

import (
	"context"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
)

// reviewView reads the waiting statements of a party, and goes to the sheet that shows them. The
// sheet keeps these statements, however many arrive while the officer reads.
func reviewView(r *request) (*response, error) {
	i, err := r.instrument()
	if err != nil {
		return nil, err
	}
	review, err := i.Composer().Review(r.Context(), hotline.Party(r.PathValue("party")), new(hotline.Note))
	if err != nil {
		return nil, err
	}
	return goTo("/sheet/" + r.console.sheets.add(&sheet{in: i, review: review}).Key), nil
}

// reviewing is the data of the review's template.
type reviewing struct {
	*view.ReviewText
	Key        string
	Instrument string
	Locked     bool
	Failure    *officer.Failure
}

func reviewWith(r *request, s *sheet, failure *officer.Failure) *response {
	text := s.in.Profile().Describe(*r.format(), s.review)
	v := &response{Name: "review", Title: r.say("review"),
		Data: &reviewing{text, s.Key, s.in.Name, r.console.lock.isClosedFor(s.in.Name), failure}}
	if failure != nil {
		v.Status = 422
	}
	return v
}

// acknowledgeAll signs for the statements of the sheet's review. A second call goes on with the
// rest.
func (s *sheet) acknowledgeAll(ctx context.Context) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	defer s.in.renewSoon()
	_, err := s.in.Signer().AcknowledgeAll(ctx, s.review)
	return err
}
