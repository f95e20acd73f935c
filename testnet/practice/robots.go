package practice

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/words"
	"example.org/hotline/testnet/network"
	"example.org/hotline/testnet/story"
)

// robotPause is how often the programs look for work.
const robotPause = time.Second

// Play plays the officer's colleagues and the neighbour until ctx ends. What fails is tried again,
// and warn gets each new error.
func (p *Practice) Play(ctx context.Context, warn func(error)) {
	hasWarned := false
	lastError := ""
	for timing.Sleep(ctx, robotPause) {
		var err error
		if language := p.begunIn.Load(); language != nil && !hasWarned {
			err = p.sendFlash(ctx, *language)
			hasWarned = err == nil
		}
		err = errors.Join(err, p.releaseDrafts(ctx), p.acknowledgeAll(ctx), p.answerRequests(ctx))
		if err != nil && ctx.Err() == nil && err.Error() != lastError {
			lastError = err.Error()
			warn(err)
		}
	}
}

// sendFlash has XB warn XA, in the language of the officer.
func (p *Practice) sendFlash(ctx context.Context, l codebook.Language) error {
	operator, releaser := p.xb.Officer("O1"), p.xb.Officer("R1")
	seen := time.Now().UTC().Format(time.RFC3339) + " TCP 203.0.113.77:51877 -> 198.51.100.60:443"
	sent, err := story.SubmitForm(ctx, operator, hotline.KindDetection, "",
		form.Answers{"precedence": {"FLASH"}, "observation": {seen}})
	if err != nil {
		return fmt.Errorf("detection of XB: %w", err)
	}

	in := sent.Statement.ID.String()
	_, err = story.SubmitForm(ctx, operator, hotline.KindAssessment, in, form.Answers{
		"verdict": {"notifiable"}, "notify": {string(p.xa.Code)}, "answer": {"yes", "yes", "no", "yes"},
		"nature": {"attack"}, "category": {"cybercrime"}, "relation": {"origin"}, "state": {"ongoing"},
		"sector": {"health"}, "title": {textsIn(l)["flash-title"]}, "advice": {"block-source"}})
	if err != nil {
		return fmt.Errorf("assessment of XB: %w", err)
	}

	sent, err = story.SubmitForm(ctx, operator, hotline.KindAlert, in, form.Answers{
		"language": {string(l)}, "text": {textsIn(l)["flash-text"]}, "releaser": {releaser.Name}})
	if err != nil {
		return fmt.Errorf("warning of XB: %w", err)
	}
	_, _, err = releaser.Release(ctx, sent.Statement.ID)
	return err
}

// releaseDrafts has each draft of the officer signed by the colleague whom it names.
func (p *Practice) releaseDrafts(ctx context.Context) error {
	drafts, err := p.observer.Reader().Drafts(ctx)
	for _, d := range drafts {
		name := p.observer.Profile().OfficerName(p.xa.Code, d.Next())
		for _, colleague := range p.xa.Officers {
			if colleague.Name == name {
				err = errors.Join(err, release(ctx, colleague, &d))
			}
		}
	}
	return err
}

// release signs a draft, whatever its cautions say. If the draft is refused, the colleague
// withdraws it, so that the officer does not wait for ever.
func release(ctx context.Context, colleague *network.Officer, d *history.Draft) error {
	s, err := network.OpenSession(ctx, colleague)
	if err != nil {
		return err
	}
	defer s.Close()

	act := s.PrepareRelease(d)
	shown, err := act.Review(ctx, &words.Formatter{Book: codebook.Open(codebook.English)})
	if err != nil {
		return err
	}
	refusal := act.Sign(ctx, review.Consent{Shown: shown})
	if refusal == nil {
		return nil
	}
	_, err = s.Signer().WithdrawDraft(ctx, d.Statement.ID.String())
	return errors.Join(fmt.Errorf("%s cannot release the %s: %w", colleague.Name, d.Statement.Header.Kind, refusal), err)
}

// acknowledgeAll has XB acknowledge what waits for it, with a note in the language of the officer.
func (p *Practice) acknowledgeAll(ctx context.Context) error {
	var note *hotline.Note
	if l := p.begunIn.Load(); l != nil {
		note = &hotline.Note{Text: textsIn(*l)["acknowledgement"], Language: string(*l)}
	}
	waiting, err := p.neighbour.Reader().Waiting(ctx)
	for _, w := range waiting {
		err = errors.Join(err, p.acknowledge(ctx, w.Subject, note))
	}
	return err
}

func (p *Practice) acknowledge(ctx context.Context, id hotline.ID, note *hotline.Note) error {
	v, st, err := p.neighbour.Connection().Find(ctx, id.String())
	if err != nil {
		return err
	}
	m, err := p.neighbour.Composer().Acknowledge(v, st, note)
	if err != nil {
		return err
	}
	_, err = p.neighbour.Signer().Deliver(ctx, m)
	return err
}

// answerRequests has XB reply that it has done all that it was asked for.
func (p *Practice) answerRequests(ctx context.Context) error {
	// The scan begins with the newest statement, so a request comes after its reply or retraction.
	var settled, open []hotline.ID
	kinds := []hotline.Kind{hotline.KindInquiry, hotline.KindReply, hotline.KindRetract}
	err := p.neighbour.Connection().ScanLog(ctx, desk.InboxRequest{Kinds: kinds}, func(it *desk.InboxItem) (bool, error) {
		switch {
		case it.Kind != hotline.KindInquiry && it.Re != nil:
			settled = append(settled, *it.Re)
		case it.Code == "" && !slices.Contains(settled, it.ID):
			open = append(open, it.ID)
		}
		return true, nil
	})
	for _, id := range slices.Backward(open) {
		err = errors.Join(err, p.reply(ctx, id))
	}
	return err
}

func (p *Practice) reply(ctx context.Context, inquiry hotline.ID) error {
	operator, releaser := p.xb.Officer("O1"), p.xb.Officer("R1")
	_, st, err := operator.Show(ctx, inquiry)
	if err != nil {
		return err
	}
	// Each desk shows this phrase in its own language.
	answers := form.Answers{"text": {casefile.PhraseStopped}, "language": {"en"}, "releaser": {releaser.Name}}
	for _, request := range st.Header.Requests {
		answers["outcome"] = append(answers["outcome"], request.String()+"=done")
	}
	sent, err := story.SubmitForm(ctx, operator, hotline.KindReply, inquiry.String(), answers)
	if err != nil {
		return fmt.Errorf("reply of XB: %w", err)
	}
	_, _, err = releaser.Release(ctx, sent.Statement.ID)
	return err
}
