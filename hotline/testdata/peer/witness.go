package main

import (
	"fmt"
	"log"
	"slices"
	"strings"

	"golang.org/x/mod/sumdb/tlog"
)

type witnessedHead struct {
	Head head
	Note string
}

// addCheckpoint is the body of a checkpoint question (CORE §7.8 rule 3).
type addCheckpoint struct {
	old  int64
	path tlog.TreeProof
	note string
}

func (r addCheckpoint) String() string {
	lines := []string{fmt.Sprint("old ", r.old)}
	for _, h := range r.path {
		lines = append(lines, h.String())
	}
	return strings.Join(append(lines, "", r.note), "\n")
}

func parseAddCheckpoint(body string) (r addCheckpoint, c checkpoint, err error) {
	top, note, _ := strings.Cut(body, "\n\n")
	r.note = note
	// What fails to parse here fails the comparison below.
	fmt.Sscanf(top, "old %d", &r.old)
	for _, s := range strings.Split(top, "\n")[1:] {
		h, _ := tlog.ParseHash(s)
		r.path = append(r.path, h)
	}
	c, err = parseCheckpoint(note)
	if err != nil || r.String() != body || r.old < 0 || r.old > c.Size {
		return r, c, malformed
	}
	return r, c, nil
}

// witness cosigns a checkpoint that extends the last one (CORE §7.8 rule 4).
func (n *node) witness(party, body string) answer {
	r, c, err := parseAddCheckpoint(body)
	if err == nil {
		err = n.checkOrigin(party, c)
	}
	if err != nil {
		return n.answerNeeding(err, party, 0)
	}
	_, generation := parseOrigin(c.Origin)
	for _, d := range slices.Backward(n.directories[party]) {
		if later, ok := n.witnessed[origin(party, d.Generation)]; ok && d.Generation > generation {
			return answer{Code: "conflict", Head: &later.Head}
		}
	}
	last := n.witnessed[c.Origin].Head
	switch {
	case r.old != last.Size && last.Size == 0:
		return answer{Code: "conflict"}
	case r.old != last.Size:
		return answer{Code: "conflict", Head: &last}
	case r.old == 0 && len(r.path) > 0,
		r.old > 0 && tlog.CheckTree(r.path, c.Size, c.Root, last.Size, last.Root) != nil:
		log.Printf("ALARM: %q does not extend %q", body, n.witnessed[c.Origin].Note)
		return answer{Code: "inconsistent"}
	}
	// On disk first, or a restart could make us cosign a contradiction (CORE §7.8 rule 5).
	n.witnessed[c.Origin] = witnessedHead{c.head, r.note}
	if err := save(witnessedFile, n.witnessed); err != nil {
		log.Print(err)
		return answerTo(err)
	}
	return answer{Cosignatures: []byte(c.cosign(n.me.Party, noteWitness, n.me.Witness) +
		c.cosign(n.me.Party, noteWitnessPQ, n.me.WitnessPQ))}
}

func (n *node) checkOrigin(party string, c checkpoint) error {
	owner, generation := parseOrigin(c.Origin)
	switch open := n.newest(party).Generation; {
	case owner != party:
		return refusal("bad-signature")
	case generation > open:
		return refusal("need")
	case !slices.ContainsFunc(n.logKeys(party, generation), c.signedBy):
		return refusal("bad-signature")
	}
	return nil
}

// witnesses are the members that follow us, observers first (CORE §7.8 rule 1).
func (n *node) witnesses() []string {
	c := n.versionAt(now())
	us := slices.IndexFunc(c.Parties, func(m member) bool { return m.Party == n.me.Party })
	if us < 0 {
		return nil
	}
	var all []string
	for _, observers := range []bool{true, false} {
		for _, m := range slices.Concat(c.Parties[us+1:], c.Parties[:us]) {
			if m.Observer == observers && m.may("witness") && n.newest(m.Party).Generation > 0 {
				all = append(all, m.Party)
			}
		}
	}
	return all[:min(len(all), c.Witnesses)]
}

// askWitness stores nothing: after a restart, the answer conflict tells where to go on.
func (n *node) askWitness(l *line) error {
	r, size := addCheckpoint{old: l.witnessSize, note: n.signCheckpoint()}, n.log.size()
	if r.old > 0 {
		r.path = must(tlog.ProveTree(size, r.old, n.log))
	}
	a, err := n.askSupplying(l, question{Checkpoint: []byte(r.String())})
	switch {
	case a.Code == "conflict" && a.Head == nil:
		l.witnessSize = 0
		return nil
	case a.Code == "conflict" && 0 <= a.Head.Size && a.Head.Size <= size:
		l.witnessSize = a.Head.Size
		return nil
	case err != nil:
		return err
	}
	// One bad line would make the file in an export unusable (CORE §7.8 rule 9).
	d := n.newest(l.party)
	c, err := parseCheckpoint(r.note + string(a.Cosignatures))
	if err != nil || len(c.lines) != 3 || !c.cosignedBy(l.party, noteWitness, d.Witness) ||
		!c.cosignedBy(l.party, noteWitnessPQ, d.WitnessPQ) {
		log.Printf("bad cosignatures of %s", l.party)
		return refusal("bad-signature")
	}
	l.witnessSize, l.witnessDone = size, size
	if !strings.HasPrefix(n.cosigned, r.note) {
		n.cosigned = r.note
	}
	n.cosigned += string(a.Cosignatures)
	return nil
}
