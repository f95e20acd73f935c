package history

import (
	"cmp"
	"net/netip"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/officer/seq"
)

// Our answer to a request to stop speaks for every source of the attack. A further state's answer
// speaks only for those that it was told of, and never for a host in our own networks. Package
// casefile knows no networks, so the desk decides here what remains our part.

// Territory holds our own networks.
type Territory []netip.Prefix

// LeftBeside returns the sources of an attack from [casefile.File.AttacksFor] that are ours to
// stop, whatever the further states answer.
func (t Territory) LeftBeside(f *casefile.File, a *casefile.Attack) []string {
	return t.leftToUs(f, a, seq.Map(a.Further, func(x casefile.Attack) *casefile.Attack { return &x }))
}

// leftToUs returns the sources of an attack that the answers of some further states do not cover.
// It returns nil once the attack has ended, or while our own word stands that we have stopped it.
func (t Territory) leftToUs(f *casefile.File, a *casefile.Attack, further []*casefile.Attack) []string {
	if len(further) == 0 || !a.GoesOn() || a.Answer == casefile.SaidStopped && !a.Disputed {
		return nil
	}

	// A state that disowns the sources covers none of those that another has answered for.
	disowns := func(x *casefile.Attack) bool { return x.Answer == casefile.NotOurs }
	if others := slices.DeleteFunc(slices.Clone(further), disowns); len(others) > 0 {
		further = others
	}
	var told []netip.Prefix
	for _, x := range further {
		told = append(told, networksAmong(x.Sources())...)
	}

	var left []string
	for _, x := range a.Lists {
		for _, source := range networksAmong(seq.Without(casefile.Listed(x.Body), f.WrongIn(x)...)) {
			isCovered := slices.ContainsFunc(told, source.Overlaps) && !slices.ContainsFunc(t, source.Overlaps)
			if source.IsSingleIP() && !isCovered { // a wider network only says where the sources are
				left = append(left, source.Addr().String())
			}
		}
	}
	return seq.Unique(left)
}

// networksAmong returns the values that are addresses or networks.
func networksAmong(values []string) (list []netip.Prefix) {
	for _, value := range values {
		if network, err := netip.ParsePrefix(value); err == nil {
			list = append(list, network)
		} else if addr := Addr(value); addr.IsValid() {
			list = append(list, netip.PrefixFrom(addr, addr.BitLen()))
		}
	}
	return list
}

// keepsTurn reports whether a step would pass back a result of a request to stop, although some
// sources are left to us. files holds the case of that request, among others.
func (t Territory) keepsTurn(s *casefile.Step, files []*casefile.File) bool {
	if s == nil || s.Do != casefile.PassBack || s.Form != hotline.KindReply {
		return false
	}
	hasResult := func(q *casefile.Request) bool {
		result, _ := q.Result(hotline.RequestStop)
		return result != 0
	}
	n := slices.IndexFunc(files, func(f *casefile.File) bool { return f.Find(s.Received.ID) != nil })
	return n >= 0 && slices.ContainsFunc(s.Further, hasResult) &&
		t.leftToUs(files[n], s.Received.Attack(), seq.Map(s.Further, (*casefile.Request).Attack)) != nil
}

// OwnStep returns a step of a case as the desk offers it: while sources are left to us, we do not
// pass a further state's answer back, but give our own. s may be nil.
func (t Territory) OwnStep(f *casefile.File, v casefile.Viewpoint, s *casefile.Step) *casefile.Step {
	if !t.keepsTurn(s, append([]*casefile.File{f}, v.Linked...)) {
		return s
	}
	own := *s
	own.Do, own.Party = casefile.Reply, s.Received.From
	return &own
}

// Next is [casefile.File.Next], and agrees with [Territory.Attacks]: we do not wait for a further
// state while it is our move.
func (t Territory) Next(f *casefile.File, v casefile.Viewpoint, inquiry hotline.ID) *casefile.Step {
	step := t.OwnStep(f, v, f.Next(v, inquiry))
	if step == nil || step.Do != casefile.Wait {
		return step
	}
	for _, a := range t.Attacks(f, v, true) {
		isOurMove := a.Move == casefile.MoveStop && slices.Contains(a.Movers, v.Self)
		if isOurMove && a.Stop != nil && a.Stop.ID == inquiry {
			return a.Step
		}
	}
	return step
}

// OwnSteps is OwnStep for a list.
func (t Territory) OwnSteps(f *casefile.File, v casefile.Viewpoint, steps []casefile.Step) []casefile.Step {
	return seq.Map(steps, func(s casefile.Step) casefile.Step { return *t.OwnStep(f, v, &s) })
}

// Attacks is [casefile.File.AttacksFor], in which it is our move to stop what is left to us. Only
// news that we have still to pass along the trail comes before that.
func (t Territory) Attacks(f *casefile.File, v casefile.Viewpoint, dutyRuns bool) []casefile.Attack {
	attacks := f.AttacksFor(v, dutyRuns)
	for n := range attacks {
		a := &attacks[n]
		if own := t.OwnStep(f, v, a.Step); own != a.Step {
			a.Step, a.Move = own, casefile.MoveStop
		}
		if isWaiting := a.Movers != nil && !slices.Contains(a.Movers, v.Self); isWaiting && t.awaitsUs(f, a) {
			a.Movers, a.Move, a.Step = []hotline.Party{v.Self}, casefile.MoveStop, stepToAnswer(f, v, a)
		}
	}
	return attacks
}

// awaitsUs reports whether sources are left to us, and we have not answered for them since the
// victim's last word. To say where the trail leads is no such answer.
func (t Territory) awaitsUs(f *casefile.File, a *casefile.Attack) bool {
	if a.Stop == nil || t.LeftBeside(f, a) == nil {
		return false
	}
	newest := cmp.Or(a.LastWords...)
	return newest.Answer == "" || newest.Answer == casefile.LeadsOn || a.OwesReply() && a.Stop.Answer == nil
}

// stepToAnswer returns our step towards the victim, as if there were no trail. It is nil if we
// have given our last reply and the victim has not complained since.
func stepToAnswer(f *casefile.File, v casefile.Viewpoint, a *casefile.Attack) *casefile.Step {
	if a.OwesReply() {
		return &casefile.Step{Do: casefile.Reply, Party: a.Victim, Form: hotline.KindReply, About: a.Stop.Statement,
			Since: a.Stop.Time, Received: a.Stop}
	}
	for _, s := range f.AllSteps(v) {
		if s.Party == a.Victim && (s.Do == casefile.LookAgain || s.Do == casefile.AwaitEnd) {
			s.Idle = false
			return &s
		}
	}
	return nil
}
