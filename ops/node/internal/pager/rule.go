package pager

import "time"

// maxSilence is how long the leader may say nothing about a page that is due. The leader may be
// silent because an officer has paused the reminders, so this is long enough for all nodes to learn
// of that.
const maxSilence = 12 * time.Second

// facts is what a follower knows about one repetition of a page, for one officer.
type facts struct {
	leader      outcome // what the leader reports, or silent
	longSilence bool    // the leader has been silent for maxSilence
	// reportsAll is false if the leader may have sent a page without reporting it: it runs version
	// 0.8, which reports only urgent pages, or it has too many.
	reportsAll bool
	oddClock   bool // our clock is so far from the leader's that we disagree on what is due

	urgent bool
	logged bool // the log shows that the page was delivered

	here          reach
	followerHasIt bool // the page of another follower makes ours needless
	spareHasIt    bool // on some node, one of the officer's spare channels has the page
}

// verdict is what a follower does about one officer.
type verdict int

const (
	excuseLeader    verdict = iota // do nothing, and do not count the leader's silence
	wait                           // do nothing, but look again
	leaveToLeader                  // do nothing, unless the leader's page still fails
	leaveToFollower                // do nothing, unless that follower's page still fails
	sendOverOwn                    // in our turn, try only the officer's own channels
	sendOverAll                    // in our turn, try the spares too
)

// row is one case of followersRule.
type row struct {
	when    string
	applies func(facts) bool
	then    verdict
}

// followersRule says when a follower sends a page. The first row that applies decides.
var followersRule = []row{
	{"the leader is silent, but by its clock the page may not be due",
		func(f facts) bool { return f.leader == silent && f.oddClock }, excuseLeader},
	{"the leader is silent about a page that can wait, and does not report all such pages",
		func(f facts) bool { return f.leader == silent && !f.urgent && !f.reportsAll }, excuseLeader},
	{"the leader is silent about a page that can wait, and the log shows its delivery",
		func(f facts) bool { return f.leader == silent && !f.urgent && f.logged }, excuseLeader},
	{"the leader has not been silent for long",
		func(f facts) bool { return f.leader == silent && !f.longSilence }, wait},
	{"the leader does as well as this node could",
		func(f facts) bool { return f.leader.suffices(f.here) }, leaveToLeader},
	{"this node has no channel to the officer",
		func(f facts) bool { return f.here == unreachable }, wait},
	{"this node has only chats, and version 0.8 reports a chat as failed while it is under way",
		func(f facts) bool { return f.here == informed && !f.reportsAll }, wait},
	{"another follower does as well as this node could",
		func(f facts) bool { return f.followerHasIt }, leaveToFollower},
	{"a spare has the page, and must not get it twice",
		func(f facts) bool { return f.spareHasIt }, sendOverOwn},
}

// verdict applies followersRule. If no row holds it back, the follower sends the whole page.
func (f facts) verdict() verdict {
	for _, r := range followersRule {
		if r.applies(f) {
			return r.then
		}
	}
	return sendOverAll
}

// suffices reports whether another node's outcome is as good as what this node could achieve. here
// says how well this node's channels reach the officer.
func (o outcome) suffices(here reach) bool {
	switch o {
	case shared:
		return here < wokenInPerson
	case spared:
		return here < woken
	}
	return o == reached || o == underWay
}
