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
	{"signature", Line, "3.5", (*session).badSignature, "refuses a wrong signature"},
	{"tender", Line, "8.2", (*session).badTender, "refuses a wrong tender"},
	{"need", Line, "5.4", (*session).need, "asks for a missing directory, and takes it"},
	{"role", Line, "3.5", (*session).wrongRole, "rejects an author without the role"},
	{"ended-key", Line, "3.5", (*session).endedKey, "rejects an expired key and a revoked one"},
	{"unreadable", Line, "4.14", (*session).unreadable, "receipts a bad body, and reports it"},

	{"acknowledge", Line, "4.6", (*session).acknowledge, "acknowledges a FLASH"},
	{"alert", Line, "4.3", (*session).alert, "sends a FLASH, and receipts the answers to it"},
	{"line-reply", Line, "4.12", (*session).lineReply, "answers a line test"},
	{"line-test", Line, "4.11", (*session).lineTest, "sends line tests"},
	{"retry-busy", Line, "9.6", (*session).retryBusy, "delivers again after busy"},
	{"retry-lost", Line, "9.6", (*session).retryLost, "delivers again after a lost answer"},
	{"retry-need", Line, "9.4", (*session).retryNeed, "sends its directory after need, and delivers again"},

	{"new-keys", Line, "5.3", (*session).newKeys, "follows a directory with new keys"},
	{"amendment", Line, "5.1", (*session).amendment, "signs and follows an amendment"},
	{"restart", Line, "8.3", (*session).restart, "keeps its receipts and sequences over a restart"},

	{"checkpoint", Record, "7.8", (*session).checkpoint, "shows its growing log to a witness"},
	{"cosign", Record, "7.8", (*session).cosign, "cosigns a growing log"},
	{"conflict", Record, "7.8", (*session).conflict, "names the size that it cosigned last"},
	{"fork", Record, "7.8", (*session).fork, "refuses to cosign a fork, even after a restart"},
	{"export", Record, "7.6", (*session).export, "exports all that it signed, and passes the audit"},

	{"questions", Line, "9.4", (*session).questions, "has sent nothing that had to be refused"},
}

// essential reports whether later checks depend on c.
func (c *check) essential() bool {
	return slices.Contains([]string{"root-key", "convention", "directory", "possession", "start", "listens"}, c.name)
}

func checksUpTo(level Level) []check {
	return slices.DeleteFunc(slices.Clone(checks), func(c check) bool { return c.level != Line && c.level != level })
}
