package witness

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/node/page"
	"example.org/hotline/ops/party/config"
)

// maxAnswer limits the answer of an outside witness, in bytes. It holds several ML-DSA lines.
const maxAnswer = 16 << 10

// Server is the client of one witness outside the convention (C2SP tlog-witness).
type Server struct {
	tlog.Cosigner
	verifierKey string // the Cosigner as its operator publishes it
	url         string
	client      *http.Client
	size        uint64 // of the checkpoint that it cosigned last, as far as we know
}

// OpenServers returns the configured witnesses. It makes no connection.
func OpenServers(cfg *config.Config) (list []*Server, err error) {
	for i, w := range cfg.Witnesses {
		s := &Server{verifierKey: w.Key, url: strings.TrimRight(w.URL, "/") + "/add-checkpoint"}
		if s.Cosigner, err = tlog.ParseCosigner(w.Key); err == nil {
			s.client, err = page.OpenClient(cfg, w.CA, w.Proxy)
		}
		if err != nil {
			return nil, fmt.Errorf("witness: table %d: %w", i+1, err)
		}
		list = append(list, s)
	}
	return list, nil
}

// refusal is an answer that stays the same until a person acts. It never quotes the witness.
type refusal string

func (r refusal) Error() string { return string(r) }

// anotherHistory ends each refusal that suggests lost entries. The node keeps signing: the witness
// shows no signature of ours, so it could otherwise silence us with a false answer.
const anotherHistory = ": our log has been forked or restored, or another log uses its origin there; " +
	"warnings that our officers sent may be missing from our log, and may never have arrived"

// cosign returns the witness's verified line for a checkpoint. The note holds only our own
// signature: with the parties' cosignatures it would exceed what witnesses read.
func (s *Server) cosign(ctx context.Context, log *store.Store, h *signedHead) (line []byte, err error) {
	c := h.checkpoint
	for range 3 { // the first answer may only tell the size from which to prove
		x := &tlog.Extension{Old: s.size, Note: h.note}
		if s.size > 0 && s.size < c.Size {
			if x.Proof, err = log.Consistency(s.size, c.Size); err != nil {
				return nil, err
			}
		}
		status, body, err := s.post(ctx, x.Encode())
		switch {
		case err != nil:
			return nil, err
		case status == http.StatusOK:
			s.size = c.Size
			return s.verifiedLine(h, body)
		case status != http.StatusConflict:
			return nil, errorOfStatus(status, h)
		}
		size, err := strconv.ParseUint(strings.TrimSpace(string(body)), 10, 64)
		if err != nil { // earlier versions of the protocol answer another root of the same size so
			return nil, refusal("it has cosigned another checkpoint" + anotherHistory)
		}
		if size > c.Size {
			return nil, refusal(fmt.Sprintf("it has cosigned %d entries, and our checkpoint has %d%s", size, c.Size, anotherHistory))
		}
		s.size = size
	}
	return nil, refusal("it keeps naming another size" + anotherHistory)
}

func errorOfStatus(status int, h *signedHead) error {
	switch {
	case status == http.StatusUnprocessableEntity:
		return refusal("our checkpoint does not extend the one that it has cosigned" + anotherHistory)
	case status == http.StatusNotFound || status == http.StatusForbidden:
		return refusal(fmt.Sprintf("it does not know our log or its key (status %d): check its url, and give its operator %s",
			status, h.verifierKey))
	case status == http.StatusInternalServerError: // omniwitness has answered a wrong log key so
		return fmt.Errorf("it answers with status %d: it is broken, or does not know our key; ask its operator "+
			"whether it has %s", status, h.verifierKey)
	case status >= 500 || status == http.StatusTooManyRequests || status == http.StatusRequestTimeout:
		return fmt.Errorf("it answers with status %d", status)
	}
	return refusal(fmt.Sprintf("it answers with status %d: check its url", status))
}

func (s *Server) post(ctx context.Context, request []byte) (status int, body []byte, err error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, s.url, bytes.NewReader(request))
	if err != nil {
		return 0, nil, err
	}
	r.Header.Set("User-Agent", "hotlined")
	answer, err := s.client.Do(r)
	if err != nil {
		return 0, nil, err
	}
	defer answer.Body.Close()
	body, err = io.ReadAll(io.LimitReader(answer.Body, maxAnswer))
	return answer.StatusCode, body, err
}

// verifiedLine returns the line of the configured key. Any other line is dropped: one under a
// party's name could make our export unusable.
func (s *Server) verifiedLine(h *signedHead, answer []byte) ([]byte, error) {
	for line := range bytes.Lines(answer) {
		found, _, err := tlog.VerifyCosignatures(slices.Concat(h.note, line), h.checkpoint, []tlog.Cosigner{s.Cosigner})
		if err == nil && len(found) == 1 {
			return line, nil
		}
	}
	return nil, refusal("its answer has no cosignature by the key in hotlined.toml: compare that with the one it publishes")
}
