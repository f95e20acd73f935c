package ladder

import (
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/rota"
)

// mayBeginAt reports whether the file's rotas may begin at a later time, because rotas of the same
// names have watches until then.
func (r *ladderReader) mayBeginAt(from hotline.Time, in Setting) bool {
	if in.InForce == nil {
		return in.CheckOnly
	}
	inForce := rota.Unpack(in.InForce, 0)
	for _, x := range r.Rotas {
		if rota.Find(inForce, x.Name) == nil {
			return false
		}
	}
	return from <= in.InForce.Until
}

// keepWatchesInForce makes a ladder that begins later begin now. The watches in force stay, except
// in the file's own period.
func (r *ladderReader) keepWatchesInForce(l *hotline.Ladder, in Setting) {
	now := in.Now - in.Now%rota.Minute
	inForce, planned := rota.Unpack(in.InForce, now), rota.Unpack(l, 0)
	l.From, l.Until = now, max(l.Until, in.InForce.Until)
	for i, x := range planned {
		kept := rota.Find(inForce, x.Name)
		kept.Extend(l.From, l.Until)
		for _, w := range x.Watches {
			kept.Set(w)
		}
		if in.Directory != nil {
			gone := rota.Without(kept.People, rota.Eligible(in.Directory, in.Now)...)
			if emptied := kept.Remove(gone); emptied != nil {
				r.Fault("from", "rota %s: the officer on call at %s is no longer in force: enter a cover at the desk first",
					x.Name, formatUTC(emptied[0].From))
			}
		}
		x.Watches = kept.Watches
		l.Rotas[i] = rota.Pack(x)
	}
	// An officer of a kept watch need not be in the file, but must have channels. Any will do for
	// one who had none, because the node's other channels are spares.
	for _, name := range rota.Everybody(l) {
		if l.Channels(name) != nil {
			continue
		}
		channels := in.InForce.Channels(name)
		if channels == nil {
			channels = r.Officers[0].Channels
		}
		rota.AddContact(l, name, channels)
	}
	if in.Directory != nil {
		r.checkFirstRungs(l, in)
	}
}
