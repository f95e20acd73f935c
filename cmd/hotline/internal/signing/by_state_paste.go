package signing

import (
	"context"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/flood"
	"example.org/hotline/ops/officer/form"
)

// pastedFlood is returned by the prompts of a request whose observations are a flood.
type pastedFlood struct{ *flood.Paste }

func (*pastedFlood) Error() string { return "the observations are those of a flood" }

// findFlood returns a *pastedFlood if one request cannot hold the observations among the answers.
func findFlood(ctx context.Context, s *cli.Session, k hotline.Kind, subjectID string, answers form.Answers) error {
	if k != hotline.KindInquiry {
		return nil
	}
	p, err := flood.ReadPaste(ctx, s.Session, subjectID, answers)
	if p == nil {
		return err
	}
	return &pastedFlood{p}
}

// ask goes on as inquire --by-state does, with the answers so far.
func (x *pastedFlood) ask(ctx context.Context, s *cli.Session) error {
	d := &floodDialogue{Session: s, p: s.NewPrinter(s.Err), reading: x.Reading, choice: x.Choice, mayAsk: true}
	d.p.Line()
	cli.WriteWrappedText(d.p, d.p.Text("write.flood-pasted"))
	return d.run(ctx, "")
}
