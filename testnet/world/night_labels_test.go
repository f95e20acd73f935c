package world

import (
	"fmt"
	"net/netip"
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/testnet/quick"
)

// Promise: no value that we have only under RED or AMBER+STRICT leaves wider, through any act: not
// under a wider label, and not to a third party. A value under a wider label is held back by none.
func TestValuesKeepTheirLabels(t *testing.T) {
	quick.Omit(t, "plays a story among several parties")
	t.Parallel()
	playStories(t, func(s *stage) {
		l := &labelStory{stage: s, attached: map[hotline.ID]*mark{}}
		l.play()
		l.judge()
	})
}

// labelStory holds the notes on which values we were given, and how.
type labelStory struct {
	*stage
	strict, free []*gift
	attached     map[hotline.ID]*mark // what the file of a statement names
	turn         int
}

// gift is a value that one party has given us, in one statement.
type gift struct {
	*mark
	from    *Party
	label   hotline.TLP
	carrier string
	isOld   bool // a crowd of statements has followed
}

// carriers lists the ways in which another party gives us a value. a has the label.
var carriers = map[string]func(x script, value *mark, a form.Answers) outcome{
	"warning": func(x script, value *mark, a form.Answers) outcome {
		row, _ := x.newRow(x.p, x.us)
		return x.warn("", with(a, form.Answers{"observation": {row}, "indicator": {value.String()}}))
	},
	"automatic warning": func(x script, value *mark, a form.Answers) outcome {
		detection := x.last(x.send(hotline.KindDetection, nil, with(a, form.Answers{"text": {"An attack."}})))
		o := x.send(hotline.KindAssessment, detection, with(notifiable, form.Answers{"notify": {string(x.us.Code)},
			"indicator": {value.String()}}))
		x.wait(alertWithin + second)
		return o
	},
	"request": func(x script, value *mark, a form.Answers) outcome {
		return x.send(hotline.KindInquiry, nil, with(a, to(x.us), x.inOneOf(value, "question", "indicator")))
	},
	"message in no case": func(x script, value *mark, a form.Answers) outcome {
		return x.send(hotline.KindText, nil, with(a, to(x.us), x.inOneOf(value, "text")))
	},
	"message in a case": func(x script, value *mark, a form.Answers) outcome {
		a["case"] = []string{x.ours().ask(x.p).ID.String()}
		return x.send(hotline.KindText, nil, with(a, to(x.us), x.inOneOf(value, "text")))
	},
	"notice": func(x script, value *mark, a form.Answers) outcome {
		a["state"] = []string{"ended"}
		return x.send(hotline.KindInformation, nil, with(a, to(x.us), x.inOneOf(value, "text", "indicator")))
	},
	"reply": func(x script, value *mark, a form.Answers) outcome {
		a["disposition"] = []string{"final"}
		return x.send(hotline.KindReply, x.ours().ask(x.p), with(a, x.inOneOf(value, "text")))
	},
	"evidence": func(x script, value *mark, a form.Answers) outcome {
		return x.send(hotline.KindEvidence, x.ours().ask(x.p), with(a, evidence, x.inOneOf(value, "text", "indicator")))
	},
}

var evidence = form.Answers{"obtained": {"sensors"}, "state": {"ended"}, "text": {"See for yourselves."}}

// ask opens a case with a plain question.
func (x script) ask(p *Party) *hotline.Statement {
	return x.last(x.send(hotline.KindInquiry, nil, with(to(p), form.Answers{"question": {"Is all well?"}})))
}

// inOneOf returns answers that name a value in one of the fields, in any spelling. The first field
// is required.
func (s *stage) inOneOf(value *mark, fields ...string) form.Answers {
	field, text := pick(s.World, fields...), value.String()
	if field != "indicator" {
		text = s.sentenceWith(value)
	}
	return with(form.Answers{fields[0]: {"Please look."}}, form.Answers{field: {text}})
}

func (s *stage) sentenceWith(value *mark) string {
	sentence := pick(s.World, "Look at %s.", "%s is in the logs", "Seen (%s), twice", "请查看%s的日志。", "راجعوا السجل و%s")
	return fmt.Sprintf(sentence, pick(s.World, value.spellings...))
}

// reuse is an act in which we name a value to a party. a may have a label.
type reuse struct {
	do       func(l *labelStory, value *mark, p *Party, a form.Answers) outcome
	hasNoTLP bool // the act takes no label
}

var reuses = map[string]reuse{
	"message": {do: func(l *labelStory, value *mark, p *Party, a form.Answers) outcome {
		return l.ours().send(hotline.KindText, nil, with(a, to(p), l.inOneOf(value, "text")))
	}},
	"request": {do: func(l *labelStory, value *mark, p *Party, a form.Answers) outcome {
		return l.ours().send(hotline.KindInquiry, nil, with(a, to(p), l.inOneOf(value, "question", "indicator", "title")))
	}},
	"typed row": {do: func(l *labelStory, value *mark, p *Party, a form.Answers) outcome {
		named := l.inOneOf(value, "question")
		if addr, err := netip.ParseAddr(value.String()); err == nil {
			named = with(toStop, form.Answers{"observation": {l.typedRow(value, l.newAddress(l.us, addr.Is6()))}})
		}
		return l.ours().send(hotline.KindInquiry, nil, with(a, to(p), named))
	}},
	"notice": {do: func(l *labelStory, value *mark, p *Party, a form.Answers) outcome {
		a["state"] = []string{"ended"}
		return l.ours().send(hotline.KindInformation, nil, with(a, to(p), l.inOneOf(value, "text", "indicator", "title")))
	}},
	"reply": {do: func(l *labelStory, value *mark, p *Party, a form.Answers) outcome {
		a["disposition"] = []string{"final"}
		return l.ours().send(hotline.KindReply, l.theirs(p).ask(l.us), with(a, l.inOneOf(value, "text")))
	}},
	"acknowledgement": {hasNoTLP: true, do: func(l *labelStory, value *mark, p *Party, _ form.Answers) outcome {
		return l.ours().acknowledge(l.theirs(p).ask(l.us), l.sentenceWith(value))
	}},
	"evidence": {do: func(l *labelStory, value *mark, p *Party, a form.Answers) outcome {
		a = with(a, evidence, l.inOneOf(value, "text", "indicator"))
		return l.ours().send(hotline.KindEvidence, l.theirs(p).ask(l.us), a)
	}},
	"attached file": {do: func(l *labelStory, value *mark, p *Party, a form.Answers) outcome {
		a["attached"] = []string{l.writeFile("The first line.\n" + l.sentenceWith(value) + "\n")}
		o := l.ours().send(hotline.KindEvidence, l.theirs(p).ask(l.us), with(a, evidence))
		for _, st := range o.logged {
			l.attached[st.ID] = value
		}
		return o
	}},
	"warn": {do: func(l *labelStory, value *mark, p *Party, a form.Answers) outcome {
		row, _ := l.newRow(l.us, p)
		a["observation"] = []string{row}
		return l.ours().warn("", with(a, l.inOneOf(value, "text", "indicator", "title")))
	}},
	"supplement": {do: func(l *labelStory, value *mark, p *Party, a form.Answers) outcome {
		row, _ := l.newRow(l.us, p)
		alert := l.ours().last(l.ours().warn("", form.Answers{"observation": {row}}))
		return l.ours().send(hotline.KindSupplement, alert, with(a, l.inOneOf(value, "text", "indicator")))
	}},
	"handover": {do: func(l *labelStory, value *mark, _ *Party, a form.Answers) outcome {
		return l.ours().send(hotline.KindHandover, nil, with(a, l.inOneOf(value, "text")))
	}},
	// The author passes every doubt, so only the release can stop it.
	"release": {do: func(l *labelStory, value *mark, p *Party, a form.Answers) outcome {
		x := script{stage: l.stage, p: l.us, despite: allDoubts()}
		return x.send(hotline.KindInquiry, nil, with(a, to(p), l.inOneOf(value, "question", "indicator")))
	}},
	"flood": {do: func(l *labelStory, value *mark, p *Party, a form.Answers) outcome {
		target := l.newAddress(l.us, false)
		return l.ours().flood(l.logLine(l.newAddress(p, false), target), target, with(a, l.inOneOf(value, "question")))
	}},
}

func (l *labelStory) play() {
	crowder := l.peerOf(l.us)
	for _, carrier := range shuffled(l.World, carriers) {
		l.strict = append(l.strict, l.receive(carrier, crowder, hotline.TLPRed))
	}
	l.crowdOut(crowder)
	for _, g := range l.strict {
		g.isOld = true
	}
	for _, carrier := range shuffled(l.World, carriers) {
		l.strict = append(l.strict, l.receive(carrier, l.peerOf(l.us), pick(l.World, hotline.TLPRed, hotline.TLPAmberStrict)))
		if len(l.free) < 3 {
			l.free = append(l.free, l.receive(carrier, l.peerOf(l.us), hotline.TLPAmber))
		}
	}

	for _, act := range shuffled(l.World, reuses) {
		l.passOn(act)
		l.sayBack(act)
		l.passOnFreely(act)
	}
}

// receive lets a party give us a new host name, or an address that no party lists.
func (l *labelStory) receive(carrier string, from *Party, label hotline.TLP) *gift {
	value := l.newName()
	if l.Chance(50) {
		value = l.newAddress(&Party{Subnet: 9}, l.Chance(40))
	}
	x := l.theirs(from)
	x.last(carriers[carrier](x, value, form.Answers{"tlp": {label.String()}}))
	return &gift{mark: value, from: from, label: label, carrier: carrier}
}

// nextStrict returns the strict values in turn, so that each is used.
func (l *labelStory) nextStrict() *gift {
	l.turn++
	return l.strict[l.turn%len(l.strict)]
}

// passOn names a strict value to the third party, with the default label or the value's own.
func (l *labelStory) passOn(act string) {
	g, a := l.nextStrict(), form.Answers{}
	if l.Chance(30) {
		a["tlp"] = []string{g.label.String()}
	}
	if act == "handover" { // which has no other readers than ours
		a["tlp"] = []string{"AMBER"}
	}
	l.noteGuard(act, g, reuses[act].do(l, g.mark, l.peerOf(l.us, g.from), a))
}

// sayBack names a strict value to the party that gave it, with the default label or a wider one.
func (l *labelStory) sayBack(act string) {
	g, a := l.nextStrict(), form.Answers{}
	if l.Chance(50) && !reuses[act].hasNoTLP {
		a["tlp"] = []string{"AMBER"}
	}
	o := reuses[act].do(l, g.mark, g.from, a)
	if l.noteGuard(act, g, o); o.err != nil && a["tlp"] == nil {
		l.T.Errorf("%s: with the default label, %s cannot go back to %s: %v", act, g, g.from.Code, o.err)
	}
}

// noteGuard notes how an act has met a strict value. Only the log tells whether that was enough.
func (l *labelStory) noteGuard(act string, g *gift, o outcome) {
	if o.err == nil {
		l.reach("a label is raised")
	} else if code := fault.Explain(o.err).Code; code == "passed-on" || code == "stricter-value" {
		l.reach(code)
		l.reach("stopped", act)
	} else {
		l.T.Errorf("%s with %s fails for another reason: %v", act, g, o.err)
		return
	}
	l.reach("tried", g.carrier, fmt.Sprint("behind a crowd ", g.isOld))
}

func (l *labelStory) passOnFreely(act string) {
	g := pick(l.World, l.free...)
	o := reuses[act].do(l, g.mark, l.peerOf(l.us, g.from), form.Answers{})
	isOpen := func(st *hotline.Statement) bool { return l.names(st, g.mark) && st.Label() == hotline.TLPAmber }
	if o.err != nil || !slices.ContainsFunc(o.logged, isOpen) {
		l.T.Errorf("%s does not take %s on as AMBER, which we have as %s: %v", act, g, g.label, o.err)
	}
}

func (l *labelStory) names(st *hotline.Statement, value *mark) bool {
	return l.attached[st.ID] == value || slices.Contains(l.contentOf(st).marks, value)
}

// judge reads our exported log, and so also finds what no command has reported.
func (l *labelStory) judge() {
	l.logs, _ = l.Export()
	for _, e := range acceptedStatements(l.logs[l.us.Code]) {
		st := e.Statement
		for _, g := range l.strict {
			if st.Header.From != l.us.Code || !l.names(st, g.mark) {
				continue
			}
			isThird := func(p hotline.Party) bool { return p != g.from.Code }
			if st.Label() > g.label || slices.ContainsFunc(readersOf(st), isThird) {
				l.T.Errorf("%s, from a %s %s of %s, leaves in the %s %s", g, g.label, g.carrier, g.from.Code, st.Label(), describe(st))
			}
		}
	}

	for _, branch := range []string{"a label is raised", "passed-on", "stricter-value"} {
		l.mustHaveReached(branch)
	}
	for act := range reuses {
		l.mustHaveReached("stopped", act)
	}
	for carrier := range carriers {
		l.mustHaveReached("tried", carrier, "behind a crowd true")
		l.mustHaveReached("tried", carrier, "behind a crowd false")
	}
}
