package backups

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"io"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
)

// The stream carries the desk's own messages, so that one client verifies every backup. Each reply
// follows its length. The length 0 ends the answer, which tells it from one that was cut.

// timer is who asks over the stream: the machine's administrator, who has no officer's key.
var timer = desk.Officer{Name: "hotlined backup", Roles: []hotline.Role{hotline.Technician}}

// Serve writes host's answer to a request. It refuses all that a backup does not need.
func Serve(ctx context.Context, host desk.Host, request []byte, w io.Writer) error {
	write := func(b []byte) error {
		_, err := w.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(b))), b...))
		return err
	}
	send := func(r *desk.Reply) error {
		b, err := hotline.Marshal(r)
		if err != nil {
			return err
		}
		return write(b)
	}
	r := new(desk.Request)
	err := hotline.Unmarshal(request, r, hotline.MaxDeskMessage)
	if err == nil && r.Backup == nil && r.Documents == nil && r.Build == nil {
		err = hotline.Refuse(hotline.CodeDenied, "this request is no part of a backup")
	}
	if err == nil {
		err = host.Handle(ctx, timer, &desk.Request{Backup: r.Backup, Documents: r.Documents, Build: r.Build}, send)
	}
	if err != nil {
		return send(&desk.Reply{Code: cmp.Or(hotline.CodeOf(err), hotline.CodeBusy), Text: err.Error()})
	}
	return write(nil)
}

// Source is the running node from which one backup is fetched. It is not safe for concurrent use.
type Source struct {
	// Ask sends a request to the node's Serve, and returns the answer.
	Ask func(ctx context.Context, request []byte) (io.ReadCloser, error)

	stale *desk.Stale // the oldest mark on a reply so far
}

// Client returns a client for the requests of a backup. The caller must close it.
func (s *Source) Client() *desk.Client { return desk.Local(timer, s) }

// NotCurrent says why the answers so far make no good backup, or returns "".
func (s *Source) NotCurrent() string {
	switch {
	case s.stale == nil:
		return ""
	case s.stale.AsOf == 0:
		return "the log of a node that cannot sign"
	}
	return "the log of a node that is not up to date with a leader"
}

// Handle implements desk.Host.
func (s *Source) Handle(ctx context.Context, _ desk.Officer, r *desk.Request, send func(*desk.Reply) error) error {
	request, err := hotline.Marshal(r)
	if err != nil {
		return err
	}
	answer, err := s.Ask(ctx, request)
	if err != nil {
		return err
	}
	defer answer.Close()
	for {
		reply, err := readReply(answer)
		switch {
		case err != nil:
			return fmt.Errorf("the node's answer breaks off: %w", err)
		case reply == nil:
			return nil
		case reply.Code != "":
			return fmt.Errorf("the node refuses: %s", reply.Text)
		case reply.Stale != nil && (s.stale == nil || reply.Stale.AsOf < s.stale.AsOf):
			s.stale = reply.Stale
		}
		if err := send(reply); err != nil {
			return err
		}
	}
}

// readReply returns the next reply, or nil at the end of the answer.
func readReply(r io.Reader) (*desk.Reply, error) {
	var size uint32
	if err := binary.Read(r, binary.BigEndian, &size); err != nil || size == 0 {
		return nil, err
	}
	if size > hotline.MaxDeskMessage {
		return nil, fmt.Errorf("a reply of %d bytes, at most %d", size, hotline.MaxDeskMessage)
	}
	b, reply := make([]byte, size), new(desk.Reply)
	if _, err := io.ReadFull(r, b); err != nil {
		return nil, err
	}
	return reply, hotline.Unmarshal(b, reply, hotline.MaxDeskMessage)
}
