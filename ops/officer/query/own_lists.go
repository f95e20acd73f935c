package query

import (
	"context"
	"errors"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
)

// mostOwnLists limits the earlier lists with which a new one is compared.
const mostOwnLists = 8

// OurLists returns our party's newest lists of contacts or of networks, the newest first. After an
// error, the last one may have only its author: a technician sees who signed, but no content.
func (s *Log) OurLists(ctx context.Context, k hotline.Kind) (lists []history.SentList, err error) {
	ctx, reads := desk.BeginAct(ctx)
	defer reads.End()
	request := ourListsRequest(k)
	s.Conn.Client.Expect(ctx, request)

	isWhole := true
	err = s.Conn.ScanLog(ctx, *request.Gather.Inbox, func(it *desk.InboxItem) (bool, error) {
		if it.Kind != k || it.From != s.Party() {
			return true, nil
		}
		v, st, body, err := s.Read(ctx, it.ID.String())
		if st == nil {
			return false, err
		}
		if isWhole {
			lists = append(lists, history.SentList{Author: s.AuthorName(st), Time: it.Time})
		}
		if err == nil && body == nil {
			err = errors.New(prose.OneLine(v.Unreadable))
		}
		if err != nil {
			lists[len(lists)-1].Bodies = nil
			return false, err
		}

		list := &lists[len(lists)-1]
		list.Bodies = append(list.Bodies, body)
		part, hasParts := body.(*hotline.Networks)
		isWhole = !hasParts || part.Part == 1 // parts are sent in order
		return !isWhole || len(lists) < mostOwnLists, nil
	})
	return lists, err
}
