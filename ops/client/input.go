package client

import (
	"context"
	"errors"
	"fmt"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/words"
)

// Detection describes an attack that the party has noticed. It needs a Key, and Text or
// Observations.
type Detection struct {
	// Key names the event in the calling system, such as a ticket number. Officers see it.
	Key  string
	Text string
	// Observations are rows such as "2026-01-31T12:00:00Z TCP 198.51.100.7:51877 ->
	// 203.0.113.6:502".
	Observations []string

	Time       time.Time          // when the attack was first seen; default: now
	Status     hotline.Status     // default: ACTUAL
	Precedence hotline.Precedence // default: IMMEDIATE
	TLP        hotline.TLP        // default: AMBER
}

// Detect opens a case, which starts the officers' duty to assess it. It needs an operator's key.
//
// Detect is idempotent, so call it again after any error. If a detection with the same key and
// status exists, whoever entered it, Detect logs nothing and returns that case with opened false.
func (c *Client) Detect(ctx context.Context, d Detection) (id hotline.CaseID, opened bool, err error) {
	sent, err := c.submitDetection(ctx, &d)
	if err != nil {
		return id, false, toClientError(ctx, err)
	}
	return *sent.Statement.InCase(), !sent.Place.Existing, nil
}

func (c *Client) submitDetection(ctx context.Context, d *Detection) (*words.Sent, error) {
	text, err := strict.Text([]byte(d.Text)) // ticket systems end lines with CR LF
	if err != nil {
		return nil, fault.Wrong(schema.Text, "%v", err)
	}
	given := form.Answers{schema.Text: {string(text)}, schema.Observation: d.Observations}
	if !d.Time.IsZero() {
		given[schema.Detected] = []string{d.Time.Format(time.RFC3339Nano)}
	}
	if d.Status != 0 {
		given[schema.Status] = []string{d.Status.String()}
	}
	if d.Precedence != 0 {
		given[schema.Precedence] = []string{d.Precedence.String()}
	}
	if d.TLP != 0 {
		given[schema.TLP] = []string{d.TLP.String()}
	}
	s, err := c.refreshDocuments(ctx, documentsMaxAge)
	if err != nil {
		return nil, err
	}
	act, err := s.PrepareDetection(ctx, given, d.Key)
	if err != nil {
		return nil, err
	}
	if err := act.Sign(ctx, review.Consent{}); err != nil {
		return nil, err
	}
	return act.Sent(), nil
}

// Receipt is the group's signed confirmation that it has queued some hits for triage. Keys has one
// key for each hit.
type Receipt struct {
	hotline.HitReceipt `json:"hit_receipt"`
	Raw                []byte `json:"raw"` // the signed encoding
}

// hitBatchSize limits the hits per request. The group commits them one by one, and must finish
// within the request's timeout.
const hitBatchSize = 64

// SubmitHits puts sensor hits into the triage queue, where they wait for an operator; no duty
// begins. Package sensor makes hits from the files of common sensors. A hit replaces a waiting one
// with the same key, so a retry is safe.
//
// The receipts cover the hits in order. After an error they cover those that were queued.
func (c *Client) SubmitHits(ctx context.Context, hits []hotline.Hit) (receipts []Receipt, err error) {
	s, err := c.refreshDocuments(ctx, documentsMaxAge)
	for err == nil && len(hits) > 0 {
		n, size := 0, 0
		for ; n < min(len(hits), hitBatchSize); n++ {
			if size += len(hotline.MustMarshal(&hits[n])); n > 0 && size > hotline.MaxDeskMessage/2 {
				break
			}
		}
		var r *Receipt
		if r, err = submitHitBatch(ctx, s, hits[:n]); r != nil {
			receipts = append(receipts, *r)
		}
		hits = hits[n:]
	}
	return receipts, toClientError(ctx, err)
}

// submitHitBatch sends hits in one request. It returns both a receipt and an error if the group
// took only the first of them.
func submitHitBatch(ctx context.Context, s *officer.Session, hits []hotline.Hit) (receipt *Receipt, err error) {
	r, err := s.Client.Do(ctx, &desk.Request{Hits: &desk.HitsRequest{Hits: hits}})
	if r != nil && r.Hits != nil && r.Hits.Taken > 0 {
		var bad error
		if receipt, bad = verifyHitReceipt(s, hits[:min(uint64(len(hits)), r.Hits.Taken)], r.Hits.Receipt); bad != nil {
			return nil, errors.Join(err, bad)
		}
	}
	if err == nil && (r.Hits == nil || r.Hits.Taken != uint64(len(hits))) {
		err = fmt.Errorf("%w: hits were neither taken nor refused", desk.ErrAnswer)
	}
	return receipt, err
}

// verifyHitReceipt checks that the group has signed for exactly these hits.
func verifyHitReceipt(s *officer.Session, hits []hotline.Hit, signedReceipt []byte) (*Receipt, error) {
	r, err := hotline.OpenHitReceipt(signedReceipt, s.Directory().Service)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", desk.ErrAnswer, err)
	}
	if r.Party != s.Party() || r.Convention != s.Documents.Convention().ID || r.From != s.Self.Name ||
		r.Digest != hotline.HitsDigest(hits) || len(r.Keys) != len(hits) {
		return nil, fmt.Errorf("%w: the receipt is for other hits", desk.ErrAnswer)
	}
	return &Receipt{*r, signedReceipt}, nil
}
