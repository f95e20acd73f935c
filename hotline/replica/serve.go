package replica

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"slices"
	"time"

	"example.org/hotline/hotline/timing"
)

// The first byte of an answer gives its status.
const (
	answerOK   byte = 0
	answerBusy byte = 1 // the request was not served because a queue is full
	// The request was not served, because the member is closing or has no Serve function.
	answerStopped  byte = 2
	answerFollower byte = 3 // the request was not served because this member is not the leader
	answerTooLarge byte = 4 // the request or its answer exceeded the size limit
)

const (
	// transferTimeout limits reading one request, writing one answer, and a pause within one of
	// Raft's messages.
	transferTimeout = 30 * time.Second
	// acceptPause is the backoff after a failed Network.Accept. It doubles after each further
	// failure, up to maxAcceptPause.
	acceptPause    = 100 * time.Millisecond
	maxAcceptPause = 5 * time.Second
)

// acceptLoop takes inbound connections until the member closes or fails.
func (m *Member) acceptLoop() {
	inbound := make(map[string][]connection)
	pause := acceptPause
	for {
		conn, from, err := m.cfg.connector.accept(m.ctx)
		if m.ctx.Err() != nil {
			if err == nil {
				_ = conn.CloseWithError(closedByUs, "closing")
			}
			return
		}
		if err != nil {
			m.cfg.Logger.Warn("accepting a connection failed", "error", err)
			timing.Sleep(m.ctx, pause)
			pause = min(2*pause, maxAcceptPause)
			continue
		}
		pause = acceptPause
		inbound[from] = closeOldestConns(append(inbound[from], conn))
		m.wg.Go(func() { m.serveConn(conn, from) })
	}
}

// closeOldestConns returns the open connections, and closes the oldest beyond maxInbound.
func closeOldestConns(conns []connection) []connection {
	alive := slices.DeleteFunc(conns, func(c connection) bool { return c.Context().Err() != nil })
	for len(alive) > maxInbound {
		_ = alive[0].CloseWithError(closedByUs, "too many connections")
		alive = alive[1:]
	}
	return alive
}

// serveConn serves each stream that another member opens on a connection. QUIC's MaxIncomingStreams
// limits their number.
func (m *Member) serveConn(conn connection, from string) {
	stop := context.AfterFunc(m.ctx, func() { _ = conn.CloseWithError(closedByUs, "closing") })
	defer stop()
	for {
		s, err := conn.acceptStream(m.ctx)
		if err != nil {
			_ = conn.CloseWithError(closedByUs, "closing")
			return
		}
		m.wg.Go(func() { m.serveStream(s, conn, from) })
	}
}

func (m *Member) serveStream(s stream, conn connection, from string) {
	var kind [1]byte
	_ = s.SetReadDeadline(time.Now().Add(headerTimeout))
	if _, err := io.ReadFull(s, kind[:]); err != nil {
		cancelStream(s)
		return
	}
	_ = s.SetReadDeadline(time.Time{})
	switch kind[0] {
	case kindRaft:
		if err := m.layer.passToTransport(s, conn); err != nil {
			m.cfg.Logger.Warn("a stream for raft was not taken", "from", from, "error", err)
		}
	case kindRequest, kindLeader, kindStatus:
		m.serveRequest(s, from, kind[0])
	default:
		cancelStream(s)
	}
}

// cancelStream ends both directions of a stream at once.
func cancelStream(s stream) {
	s.CancelRead(noReason)
	s.CancelWrite(noReason)
}

// serveRequest answers one request. It takes a slot before it reads the body, so that queued
// requests use no memory here.
func (m *Member) serveRequest(s stream, from string, kind byte) {
	ctx, cancel := context.WithCancel(s.Context())
	defer cancel()
	defer context.AfterFunc(m.ctx, cancel)()
	// CancelRead frees the stream if the request was not read to its end, and otherwise does
	// nothing.
	defer s.CancelRead(noReason)

	answer, body := m.handleRequest(ctx, s, from, kind)
	_ = s.SetWriteDeadline(time.Now().Add(transferTimeout))
	if _, err := s.Write(append([]byte{answer}, body...)); err != nil {
		s.CancelWrite(noReason)
		return
	}
	_ = s.Close()
}

func (m *Member) handleRequest(ctx context.Context, s stream, from string, kind byte) (byte, []byte) {
	if kind == kindStatus {
		return m.handleStatusRequest(ctx, s, from)
	}
	if m.cfg.Serve == nil || m.isStopped() {
		return answerStopped, nil
	}
	g := m.serveGates.forMember(from)
	if err := g.acquireSlot(ctx); err != nil {
		return answerBusy, nil
	}
	defer g.releaseSlot()
	_ = s.SetReadDeadline(time.Now().Add(transferTimeout))
	request, err := io.ReadAll(io.LimitReader(s, MaxRequest+1))
	switch {
	case err != nil: // the sender aborted the request
		return answerStopped, nil
	case len(request) > MaxRequest:
		return answerTooLarge, nil
	case kind == kindLeader && !m.IsLeader():
		return answerFollower, nil
	}
	response := m.cfg.Serve(ctx, from, request)
	if len(response) > MaxResponse {
		m.cfg.Logger.Error("answer over the size limit was not sent", "to", from, "bytes", len(response),
			"bound", MaxResponse)
		return answerTooLarge, nil
	}
	return answerOK, response
}

// handleStatusRequest answers a request for this member's replication status. A request from
// CatchUp holds the sender's term, and only a leader that can confirm its status answers it.
func (m *Member) handleStatusRequest(ctx context.Context, s stream, from string) (answerCode byte, payload []byte) {
	var term [8]byte
	_ = s.SetReadDeadline(time.Now().Add(headerTimeout))
	switch _, err := io.ReadFull(s, term[:]); {
	case errors.Is(err, io.EOF):
		return answerOK, m.localStatus().encode()
	case err != nil: // the sender aborted the request
		return answerStopped, nil
	}
	p, err := m.statusIfStillLeader(ctx, from, binary.BigEndian.Uint64(term[:]))
	if err != nil {
		return answerFollower, nil
	}
	return answerOK, p.encode()
}

// replicationStatus is the answer to kindStatus: a member's term and applied index, and the reason,
// if any, why it is unfit to vote.
type replicationStatus struct {
	term    uint64
	applied uint64
	unfit   string // the error text from CaughtUp, truncated
}

const maxUnfit = 256

var errMalformedStatus = errors.New("malformed status of a member")

func (p replicationStatus) encode() []byte {
	b := binary.BigEndian.AppendUint64(nil, p.term)
	b = binary.BigEndian.AppendUint64(b, p.applied)
	return append(b, p.unfit...)
}

func parseReplicationStatus(b []byte) (replicationStatus, error) {
	if len(b) < 16 || len(b) > 16+maxUnfit {
		return replicationStatus{}, errMalformedStatus
	}
	return replicationStatus{binary.BigEndian.Uint64(b), binary.BigEndian.Uint64(b[8:]), string(b[16:])}, nil
}

func (m *Member) localStatus() replicationStatus {
	p := replicationStatus{term: m.raft.CurrentTerm(), applied: m.appliedIndex()}
	if m.cfg.CaughtUp != nil {
		if err := m.cfg.CaughtUp(); err != nil {
			p.unfit = err.Error()
			p.unfit = p.unfit[:min(len(p.unfit), maxUnfit)]
		}
	}
	return p
}
