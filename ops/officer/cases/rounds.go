package cases

import (
	"context"
	"slices"

	"golang.org/x/sync/errgroup"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/query"
)

// This file finds the cases that other rounds of a flood have opened.

// maxOtherActs limits the acts of which one request is read, to see whether it is such a round.
const maxOtherActs = 64

// topicOf returns the topic of a case, if we have opened it with a round.
func topicOf(c *history.Case) (_ history.FloodTopic, isRound bool) {
	if c.File.Batch(c.Self).Issued == 0 {
		return history.FloodTopic{}, false
	}
	x := c.File.Opening()
	return history.FloodTopic{Status: x.Status, Title: history.TitleOf(x.Body)}, history.IsRound(x.Body)
}

// casesOnTopics returns the cases of those listed requests that are rounds on one of some topics.
// isCut is set if it could not tell that of all.
func (s *Reader) casesOnTopics(ctx context.Context, listed []desk.InboxItem, topics []history.FloodTopic) (ids []hotline.CaseID, isCut bool) {
	var acts [][]desk.InboxItem
	for _, it := range listed {
		if !slices.ContainsFunc(topics, func(t history.FloodTopic) bool { return t.Status == it.Status }) {
			continue
		}
		isSameAct := func(act []desk.InboxItem) bool { return it.Issued != 0 && act[0].Issued == it.Issued }
		if n := slices.IndexFunc(acts, isSameAct); n >= 0 {
			acts[n] = append(acts[n], it)
		} else if len(acts) < maxOtherActs {
			acts = append(acts, []desk.InboxItem{it})
		} else {
			isCut = true
		}
	}
	requests := make([]*history.Entry, len(acts))
	var g errgroup.Group
	g.SetLimit(query.ReadsAtOnce)
	for n, act := range acts {
		g.Go(func() (err error) {
			requests[n], err = s.Entry(ctx, act[0].ID.String())
			return err
		})
	}
	if g.Wait() != nil {
		return nil, true // the card says that it may be a part
	}
	for n, e := range requests {
		if !history.IsRound(e.Body) || !slices.Contains(topics, history.FloodTopic{Status: e.Status, Title: history.TitleOf(e.Body)}) {
			continue
		}
		for _, it := range acts[n] {
			ids = append(ids, *it.Case)
		}
	}
	return ids, isCut
}

// joinRounds returns the cases that were read, with those of rounds that are of the same floods.
// began is as from [history.Floods].
func joinRounds(read, rounds []*history.Case, self hotline.Party) (all []*history.Case, began map[hotline.CaseID]hotline.Time) {
	var opened []history.OpenedCase
	for _, c := range slices.Concat(read, rounds) {
		if topic, isRound := topicOf(c); isRound {
			opened = append(opened, history.OpenedCase{File: c.File, Body: c.File.Opening().Body, Title: topic.Title})
		}
	}
	began = history.Floods(opened, self)
	isApart := func(c *history.Case) bool {
		return began[c.ID] == 0 || !slices.ContainsFunc(read, func(x *history.Case) bool { return began[x.ID] == began[c.ID] })
	}
	return slices.Concat(read, slices.DeleteFunc(slices.Clone(rounds), isApart)), began
}
