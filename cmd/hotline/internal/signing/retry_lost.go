package signing

import (
	"context"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/cmd/hotline/internal/viewing"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/terminal"
)

// resendLost shows a statement that the nodes have lost, asks unless yes is set, and sends it
// again.
func resendLost(ctx context.Context, s *cli.Session, id, releaser string, yes bool) error {
	prepare := func() (*officer.Act, error) { return s.PrepareResend(ctx, id, releaser) }
	confirm := func(a *officer.Act, r *review.Review) error {
		p := s.NewPrinter(s.Err)
		for _, part := range a.Parts {
			writeStatement(ctx, s, p, part.Unsigned)
		}
		writeReview(p, r)
		cli.WriteWrappedText(p, p.Text("attention.resend-means"))
		if second := a.Parts[len(a.Parts)-1].Message.Cosigner; second != nil {
			cli.WriteWrappedText(p, p.Text("attention.resend-draft", "officer", second.Name))
		}
		if yes {
			return nil
		}
		return s.PromptForYes(p.Text("attention.resend-ask") + " ")
	}

	a, r, err := consent{prepare: prepare, confirm: confirm, alwaysAsks: true, isUnread: yes}.sign(ctx, s)
	if err != nil {
		return err
	}
	return viewing.ShowSentStatements(s, a.Parts[len(a.Parts)-1].Sent, r)
}

func dismissLost(s *cli.Session, id string) error {
	dismissed, err := s.Signer().DismissLost(id)
	if err != nil {
		return err
	}
	return s.PrintJSONOrSheet(map[string]string{"dismissed": dismissed.String()}, func(p *terminal.Sheet) {
		p.Line(p.Text("attention.lost-dismissed", "id", dismissed.Short()))
	})
}
