package ready

import (
	"slices"
	"strings"

	"example.org/hotline/hotline"
)

// mergedVisits returns what all nodes together know about desks, and whether that is complete. It
// is not while a desk may have connected to a node that keeps no record, or has yet to be heard.
func (f *Facts) mergedVisits() (all Visits, complete bool) {
	unheard := slices.Clone(f.Voters)
	complete = true
	for _, n := range f.Nodes {
		unheard = slices.DeleteFunc(unheard, func(name string) bool { return name == n.Name })
		if n.Visits != nil {
			all.Merge(n.Visits)
		} else if n.Silent == 0 {
			complete = false
		}
	}
	return all, complete && len(unheard) == 0 && all.Assumed != 0
}

// listDesks returns when each officer who can act last connected.
func (c *readinessChecker) listDesks() (list []DeskVisit) {
	if c.Directory == nil || len(c.Nodes) == 0 {
		return nil
	}
	all, _ := c.mergedVisits()
	for _, o := range c.Directory.Officers {
		if isOfficerActive(&o, c.Now) {
			list = append(list, DeskVisit{Officer: o.Name, LastConnected: c.lastConnected(&all, &o)})
		}
	}
	return list
}

// lastConnected returns when a desk last connected with the key that an officer has now, or 0.
func (c *readinessChecker) lastConnected(all *Visits, o *hotline.Officer) hotline.Time {
	visit := all.Last[o.Name]
	then := c.directoryFrom(visit.Directory)
	isSame := func(old hotline.Officer) bool { return old.Name == o.Name && old.Key == o.Key }
	if then != nil && !slices.ContainsFunc(then.Officers, isSame) {
		return 0
	}
	return visit.At
}

// checkDesksFoundNodes reports the tasks of a FLASH that only such officers could do whose desks
// may know none of our nodes by its address and key.
func (c *readinessChecker) checkDesksFoundNodes() {
	all, complete := c.mergedVisits()
	if !complete {
		return
	}
	names, tasks := c.urgentTasksLostWithout(func(o hotline.Officer) bool {
		return c.listsNoneOf(all.DirectoryOf(o.Name), c.Directory.Nodes)
	})
	if len(tasks) > 0 {
		c.addFinding(deskNotSeen, names, "our nodes have new addresses or keys, and the desks of %s have not "+
			"connected since: it may be that nobody can %s", joinNames(names), strings.Join(tasks, ", or "))
	}
}

// adviseOnStrandedDesks names each officer whose desk knows no node that answers now. A page may
// wake that officer, also if a colleague could act.
func (c *readinessChecker) adviseOnStrandedDesks() {
	answering := slices.DeleteFunc(slices.Clone(c.Directory.Nodes), func(n hotline.Node) bool { return !c.answers(n.Name) })
	if names := c.desksKnowingNoneOf(answering); len(names) > 0 {
		c.advice = append(c.advice, "the desks of "+joinNames(names)+" know no node that answers now, so these "+
			"officers may be paged and reach none: "+usual[deskNotSeen].Fix)
	}
}

// desksKnowingNoneOf returns the active officers whose desks are not known to have learnt of any of
// these nodes.
func (f *Facts) desksKnowingNoneOf(nodes []hotline.Node) (officers []string) {
	all, complete := f.mergedVisits()
	if !complete || len(nodes) == 0 {
		return nil
	}
	for _, o := range f.Directory.Officers {
		held := all.DirectoryOf(o.Name)
		listsOfficer := func(d *hotline.Directory) bool { return d.OfficerByName(o.Name) != nil }
		if i := slices.IndexFunc(f.OurDirectories, listsOfficer); i >= 0 {
			held = max(held, f.OurDirectories[i].Number) // a new officer's folder comes with that one
		}
		if isOfficerActive(&o, f.Now) && f.listsNoneOf(held, nodes) {
			officers = append(officers, o.Name)
		}
	}
	return officers
}

// adviseOnUnseenDesks names the officers who may have no working desk, if a ladder wakes them or a
// FLASH needs them. That is only advice, because a desk may have last connected before the nodes
// began to record connections.
func (c *readinessChecker) adviseOnUnseenDesks() {
	all, complete := c.mergedVisits()
	if !complete {
		return
	}
	isUnseen := func(o hotline.Officer) bool { return c.lastConnected(&all, &o) == 0 }
	names, _ := c.urgentTasksLostWithout(isUnseen)
	for _, l := range c.Ladders {
		if l.Number == 0 || len(l.Receiving) == 0 {
			continue // the default ladder wakes all who can act
		}
		for _, name := range l.People(l.Receiving[0].Targets) {
			if o := c.Directory.OfficerByName(name); o != nil && isOfficerActive(o, c.Now) && isUnseen(*o) {
				names = append(names, name)
			}
		}
	}
	if len(names) > 0 {
		c.advice = append(c.advice, "a warning needs "+joinNames(uniqueNames(names))+", but no desk is known to have "+
			"connected with their present keys: give them their folders, and have them run hotline status")
	}
}

// urgentTasksLostWithout finds the tasks of a FLASH that cannot be done without the missing
// officers. It returns the names of the missing officers who have a role for such a task, and the
// tasks.
func (c *readinessChecker) urgentTasksLostWithout(isMissing func(hotline.Officer) bool) (names, tasks []string) {
	var roles []hotline.Role
	for _, task := range c.urgentTasksLostWithOnly(slices.DeleteFunc(slices.Clone(c.Directory.Officers), isMissing)) {
		tasks = append(tasks, task.what)
		roles = append(roles, slices.Concat(task.signers...)...)
	}
	if len(tasks) == 0 {
		return nil, nil
	}
	for _, o := range c.Directory.Officers {
		if isOfficerActive(&o, c.Now) && o.Has(roles...) && isMissing(o) {
			names = append(names, o.Name)
		}
	}
	return names, tasks
}

// directoryFrom returns our directory of that number. If the log has forgotten it, the next one
// that it remembers counts. The result is nil if there is none.
func (f *Facts) directoryFrom(number uint64) *hotline.Directory {
	i := slices.IndexFunc(f.OurDirectories, func(d *hotline.Directory) bool { return d.Number >= number })
	if i < 0 {
		return nil
	}
	return f.OurDirectories[i]
}

// listsNoneOf reports whether our directory of that number lists none of these nodes with its
// address and key. One is enough for a desk, because that node gives it the others.
func (f *Facts) listsNoneOf(number uint64, nodes []hotline.Node) bool {
	d := f.directoryFrom(number)
	return d != nil && !slices.ContainsFunc(d.Nodes, func(then hotline.Node) bool {
		return slices.ContainsFunc(nodes, func(now hotline.Node) bool {
			return now.Addr == then.Addr && now.Key == then.Key
		})
	})
}
