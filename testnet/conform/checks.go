package conform

import (
	"context"
	"slices"
)

// check tests one rule of CORE.
type check struct {
	name    string // programs match on it, so it never changes
	level   Level
	section string
	run     func(*session, context.Context) error
	rule    string
}

// checks run in this order.
var checks = []check{
	{"root-key", Line, "5.6", (*session).rootKey, "writes the file of its root key"},
	{"convention", Line, "5.7", (*session).convention, "signs the convention"},
	{"directory", Line, "5.3", (*session).signedDirectory, "signs a directory that lists its node"},
	{"possession", Line, "5.3", (*session).possession, "proves that it holds each key"},
	{"start", Line, "5.7", (*session).start, "starts with these documents"},

	{"wrong-listener", Line, "9.1", (*session).wrongListener, "hangs up on a listener with a wrong key"},
	{"dials", Line, "9.1", (*session).dials, "dials, says hello, and answers on that connection"},
	{"listens", Line, "9.1", (*session).listens, "accepts a connection and a hello"},
	{"wrong-caller", Line, "9.1", (*session).wrongCaller, "refuses a caller with a wrong key"},
	{"hello-first", Line, "9.3", (*session).helloFirst, "closes a connection that begins without a hello"},
	{"hello-name", Line, "9.3", (*session).helloName, "refuses a hello in the name of another node"},
	{"hello-foreign", Line, "9.3", (*session).helloForeign, "refuses a hello under another convention"},
	{"hello-late", Line, "9.3", (*session).helloLate, "closes a connection that brings no hello in 10 s"},
	{"padding", Line, "9.2", (*session).padding, "refuses a frame with wrong padding"},
	{"frame-size", Line, "9.2", (*session).frameSize, "refuses too large a frame"},
	{"encoding", Line, "2", (*session).encoding, "refuses a second encoding of a value"},
	{"version", Line, "9.4", (*session).version, "refuses another version of the protocol"},

	{"receipt", Line, "8.3", (*session).receipt, "gives a receipt that verifies"},
	{"kinds", Line, "4", (*session).kinds, "receipts each kind that comes unasked"},
	{"repeat", Line, "6.6", (*session).repeat, "answers a repeat with the same receipt"},
	{"sequence", Line, "6.6", (*session).usedSequence, "refuses another statement under a used sequence"},
	{"gap", Line, "6.6", (*session).gap, "accepts statements out of order, within the limit"},
	{"once", Line, "6.6", (*session).once, "rejects an accepted statement under a new sequence"},
	{"overtaking", Line, "6.9", (*session).overtaking, "accepts a report and a retraction before their alert"},
	{"wrong-clock", Line, "3.7", (*session).wrongClock, "accepts a statement with a wrong time, and keeps its mark"},
	{"form", Line, "3.1", refuses(badForms), "refuses a statement of another form"},
	{"header", Line, "3.2", refuses(badHeaders), "refuses a header or an open body that breaks a rule"},
	{"signature", Line, "3.5", refuses(badSignatures), "refuses a wrong signature"},
	{"authors", Line, "3.3", refuses(badAuthors), "refuses a signature too few or too many"},
	{"group-key", Line, "3.5", refuses(badGroupSignatures), "refuses a wrong signature of a group"},
	{"foreign", Line, "3.5", refuses(foreignStatements), "refuses a statement of another convention"},
	{"tender", Line, "8.2", refuses(badTenders), "refuses a wrong tender"},
	{"bad-directory", Line, "5.3", (*session).badDirectory, "refuses a forged directory"},
	{"need", Line, "5.4", (*session).need, "asks for a missing directory, and takes it"},
	{"old-directory", Line, "5.3", (*session).oldDirectory, "asks for a directory that it has missed, and takes it"},
	{"role", Line, "3.5", (*session).wrongRole, "rejects an author without the role"},
	{"one-person", Line, "3.5", rejects(onePersonTwice), "rejects one person as both officers"},
	{"ended-key", Line, "3.5", (*session).endedKey, "rejects an expired key and a revoked one"},
	{"key-time", Line, "3.5", (*session).keyTime, "judges a key at the time of the sender's entry"},
	{"wrong-numbers", Line, "3.5", rejects(wrongNumbers), "rejects a header that names later documents than its entry"},
	{"unreadable", Line, "4.14", (*session).unreadable, "receipts a bad body, and reports it"},

	{"acknowledge", Line, "4.6", (*session).acknowledge, "acknowledges a FLASH"},
	{"seats", Line, "6.15", (*session).seats, "acknowledges for the addressed seat"},
	// This one needs the alert before the next has acknowledged it.
	{"liaison", Line, "4.6", (*session).liaison, "rejects an acknowledgement of any officer but a liaison"},
	{"alert", Line, "4.3", (*session).alert, "sends a FLASH, and receipts the answers to it"},
	{"readers", Line, "3.6", (*session).readers, "seals each body to itself too"},
	// The tester can open these bodies only until new-keys replaces its sealing key.
	{"fresh-keys", Line, "3.6", (*session).freshKeys, "gives no two bodies one key or one blind"},
	{"line-reply", Line, "4.12", (*session).lineReply, "answers a line test"},
	{"line-test", Line, "4.11", (*session).lineTest, "sends line tests"},
	{"retry-busy", Line, "9.6", (*session).retryBusy, "delivers again after busy"},
	{"retry-lost", Line, "9.6", (*session).retryLost, "delivers again after a lost answer"},
	{"retry-code", Line, "9.4", (*session).retryCode, "delivers again after a refusal, which nobody has signed"},
	{"bad-receipt", Line, "8.3", (*session).badReceipt, "delivers again after a receipt that proves nothing"},
	{"bad-reject", Line, "4.13", (*session).badReject, "delivers again after a reject of something else"},
	{"spread", Line, "5.4", (*session).spread, "offers its directory unasked"}, // before a need asks for it
	{"retry-need", Line, "9.4", (*session).retryNeed, "sends its directory after need, and delivers again"},

	{"new-keys", Line, "5.3", (*session).newKeys, "follows a directory with new keys"},
	{"removed-node", Line, "9.1", (*session).removedNode, "closes the connections of a node whose key was removed"},
	{"bad-amendment", Line, "5.1", (*session).badAmendment, "refuses an amendment that it has not signed"},
	{"amendment", Line, "5.1", (*session).amendment, "signs and follows an amendment"},
	{"overlap", Line, "3.5", (*session).overlap, "accepts a header of the version before, during the overlap"},
	{"taken-key", Line, "5.3", (*session).takenKey, "refuses a directory with another party's key, or a root key"},
	{"lone-flash", Line, "4.3", (*session).loneFlash, "rejects a FLASH of one officer where the terms demand two"},
	{"wrong-sender", Line, "3.5", (*session).wrongSender, "refuses a statement from or to another party than the line's"},
	{"observer", Line, "5.1", (*session).refusesObserver, "refuses a statement of an observer, and one to an observer"},
	{"third-party", Line, "5.4", (*session).thirdParty, "serves a third member, and passes directories on"},
	{"restart", Line, "8.3", (*session).restart, "keeps its receipts and sequences over a restart"},
	{"numbering", Line, "6.6", (*session).numbering, "skips no sequence, and gives no statement two"},
	{"salts", Line, "7.2", (*session).salts, "gives no two entries one salt"},

	{"checkpoint", Record, "7.8", (*session).checkpoint, "shows its growing log to a witness"},
	{"cosign", Record, "7.8", (*session).cosign, "cosigns a growing log"},
	{"bad-checkpoint", Record, "7.8", (*session).badCheckpoint, "refuses to cosign a forged or malformed checkpoint"},
	{"conflict", Record, "7.8", (*session).conflict, "names the size that it cosigned last"},
	{"fork", Record, "7.8", (*session).fork, "refuses to cosign a fork, even after a restart"},
	{"export", Record, "7.6", (*session).export, "exports all that it signed, and passes the audit"},
	{"unproven-head", Record, "7.5", (*session).unprovenHead, "goes on after a head of its log without proof"},

	{"questions", Line, "9.4", (*session).questions, "has sent nothing that had to be refused"},

	{"contacts", Optional, "4.40", (*session).contacts, "sends its telephone numbers"},
	{"networks", Optional, "4.41", (*session).networks, "sends a whole list of its networks"},
	{"lists", Optional, "4.41", (*session).lists, "reads the newest numbers, and the newest whole list"},
	{"file", Optional, "9.9", (*session).file, "fetches and opens an attached file"},
	{"bad-file", Optional, "9.9", (*session).badFile, "withholds a file that is not the one named"},
	{"file-readers", Optional, "9.9", (*session).fileReaders, "gives a file to no third party"},
	// This one leaves the node unable to sign, so it comes last.
	{"proven-head", Optional, "7.5", (*session).provenHead, "stops signing when it is shown that its log is old"},
}

// essential reports whether later checks depend on c.
func (c *check) essential() bool {
	return slices.Contains([]string{"root-key", "convention", "directory", "possession", "start", "listens"}, c.name)
}

// plan returns the checks that the report of a run lists. As a method it would make every package
// that names Tester compile the generic types of QUIC again.
func plan(t *Tester) []check {
	return slices.DeleteFunc(slices.Clone(checks), func(c check) bool {
		if c.level == Optional {
			return !t.Optional && !slices.Contains(t.Only, c.name)
		}
		return c.level != Line && c.level != t.Level
	})
}
