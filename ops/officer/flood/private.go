package flood

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"slices"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/input/reading"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/seq"
)

// A server behind address translation, or a load balancer, logs a private address as the target.
// One round of a flood may name that address, and another the public one. Both must find the same
// cases, or the whole log would count again.

// privateAmong returns the busiest of the chosen targets that the log gives a private address.
func privateAmong(t *reading.Tally) (list []string) {
	for _, target := range t.Chosen {
		if ipaddr.IsPrivate(target.Addr) && len(list) < maxTargetsShown {
			list = append(list, target.Addr.String())
		}
	}
	return list
}

// AskPublic returns the question for [Targets.Server] if a chosen target is private, or else "".
func (l *Log) AskPublic(b *codebook.Book, t Targets) string {
	tally, err := l.tally(Targets{Chosen: t.Chosen})
	if err != nil || privateAmong(tally) == nil {
		return ""
	}
	return b.Text("write.flood-ask-public", "list", joinTargets(privateAmong(tally)))
}

func isPrivate(target string) bool { return ipaddr.IsPrivate(history.Addr(target)) }

// nameOfPrivate returns the name under which the store keeps the public address of a private one.
// No statement has both, so only the drafter's machine can know that they belong together.
func nameOfPrivate(target string) string {
	sum := sha256.Sum256([]byte("private target " + target))
	return hex.EncodeToString(sum[:])
}

// findAliases sets the other addresses of the act's targets: the private ones that the officer has
// renamed, or the public ones that they had in an earlier act.
func (d *divider) findAliases(t *reading.Tally) {
	d.act.Aliases, d.act.Public = nil, ""
	if t.Public.IsValid() {
		d.act.Aliases, d.act.Public = privateAmong(t), t.Public.String()
		return
	}
	for _, target := range privateAmong(t) {
		kept, err := d.store.load(nameOfPrivate(target))
		d.log.Warn(err)
		if kept != nil {
			d.act.Aliases = seq.Union(d.act.Aliases, kept.Targets)
		}
	}
}

// keepPublicAddress notes the address to which an act has renamed its private targets.
func (st *store) keepPublicAddress(a *act) (err error) {
	if !slices.Contains(a.Targets, a.Public) {
		return nil
	}
	for _, target := range a.Aliases {
		err = errors.Join(err, st.save(&act{name: nameOfPrivate(target), Issued: a.Issued, Targets: []string{a.Public}}))
	}
	return err
}

// TargetsLike returns the choice that gives a later round the targets of an earlier one. If these
// have one public address that the log lacks, it is the server's.
func (l *Log) TargetsLike(earlier []string) (t Targets) {
	unlogged := slices.DeleteFunc(slices.Clone(earlier), func(target string) bool {
		addr := history.Addr(target)
		return slices.ContainsFunc(l.Targets, func(t reading.FloodTarget) bool { return t.Addr == addr })
	})
	logsPrivate := slices.ContainsFunc(l.Targets, func(t reading.FloodTarget) bool { return ipaddr.IsPrivate(t.Addr) })
	if len(unlogged) != 1 || !logsPrivate && l.Untargeted == 0 {
		return Targets{Chosen: earlier}
	}
	t = Targets{Chosen: seq.Without(slices.Clone(earlier), unlogged[0]), Server: unlogged[0]}
	if len(t.Chosen) == 0 && len(l.Targets) == 1 && logsPrivate {
		t.Chosen = []string{l.Targets[0].Addr.String()}
	}
	return t
}
