package desk

import (
	"reflect"
	"slices"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
)

// Officer is the authenticated user of a connection, looked up by its key in the current directory.
type Officer struct {
	Name  string // the officer's role name, such as XA-L3
	Roles []hotline.Role
	Key   keys.ID
}

// Has reports whether the officer has one of the roles.
func (o *Officer) Has(roles ...hotline.Role) bool {
	return slices.ContainsFunc(o.Roles, func(r hotline.Role) bool { return slices.Contains(roles, r) })
}

// MayRead reports whether the officer may read the bodies of statements. An auditor judges
// procedure and a technician runs the machines; neither needs the content (SPEC §12).
func (o *Officer) MayRead() bool {
	return o.Has(hotline.Operator, hotline.Releaser, hotline.Liaison, hotline.Authority) || o.Ceiling() != 0
}

// Ceiling returns the strictest TLP label that the officer may see, or 0 if the officer has no
// reader role and so no such limit.
func (o *Officer) Ceiling() hotline.TLP {
	if len(o.Roles) != 1 { // a reader has no other role
		return 0
	}
	return o.Roles[0].Ceiling()
}

// accessRule is one line of the table of SPEC §12: the roles that may send a request, and the
// access mode of the request.
type accessRule struct {
	name  string // name of the field in Request, in lower case
	roles []hotline.Role
	mode  accessMode
}

// accessMode tells whether a request changes the group's state, and whether it has several replies.
type accessMode uint8

const (
	reads      accessMode = iota // the request only reads, and gets exactly one reply
	streams                      // the request gets a stream of replies
	writes                       // the request changes the state and is idempotent
	writesOnce                   // the request changes the state and is not safe to retry
)

// Changes reports whether the request changes the group's state.
func (r *Request) Changes() bool { return r.accessMode() >= writes }

// accessMode tells whether the request reads, streams or writes. A malformed request counts as a
// read.
func (r *Request) accessMode() accessMode {
	right, err := accessRuleFor(r)
	if err != nil {
		return reads
	}
	return right.mode
}

// reading lists the roles that may query the node: all except reporters, who only submit hits.
var reading = slices.DeleteFunc(slices.Clone(hotline.Roles), func(r hotline.Role) bool { return r == hotline.Reporter })

// everybody lists the roles of the party's staff. It leaves out the reader roles, which are
// restricted by TLP label, because the requests open to everybody return statements of every label.
var everybody = slices.DeleteFunc(slices.Clone(reading), func(r hotline.Role) bool { return r.Ceiling() != 0 })

// drafting lists the roles that may sign as one of two authors.
var drafting = []hotline.Role{hotline.Operator, hotline.Releaser, hotline.Liaison, hotline.Authority}

// readingBodies lists the roles that may fetch bodies and files. The node applies a reader's
// ceiling.
var readingBodies = slices.DeleteFunc(slices.Clone(reading), func(r hotline.Role) bool {
	return !slices.Contains(drafting, r) && r.Ceiling() == 0
})

// carrying lists the roles that may export and import envelopes. Handling an envelope does not
// reveal any body.
var carrying = []hotline.Role{hotline.Operator, hotline.Releaser, hotline.Liaison, hotline.Authority,
	hotline.Technician}

// rights is the table of SPEC §12. The rules of each kind and the ledger also check the content and
// the signers of a statement.
var rights = []accessRule{
	{"status", everybody, reads},
	{"documents", reading, streams},
	{"publish", []hotline.Role{hotline.Authority, hotline.Technician}, writesOnce},
	{"suspend", []hotline.Role{hotline.Authority}, writes},
	{"submit", []hotline.Role{hotline.Operator, hotline.Releaser, hotline.Liaison, hotline.Authority,
		hotline.Technician},
		writes},
	{"draft", drafting, writes},
	{"drafts", drafting, streams},
	{"withdraw", drafting, writesOnce},
	{"take", drafting, writes},
	{"note", drafting, writes},
	{"notes", drafting, streams},
	{"hits", []hotline.Role{hotline.Operator, hotline.Technician, hotline.Reporter}, writes},
	{"triage", []hotline.Role{hotline.Operator, hotline.Releaser, hotline.Authority}, streams},
	{"dismiss", []hotline.Role{hotline.Operator, hotline.Releaser}, writesOnce},
	{"inbox", reading, reads},
	{"show", reading, reads},
	{"gather", reading, streams},
	{"watch", everybody, streams},
	{"events", reading, reads},
	{"forks", []hotline.Role{hotline.Authority, hotline.Auditor, hotline.Technician}, streams},
	{"export", []hotline.Role{hotline.Authority, hotline.Auditor, hotline.Technician}, streams},
	{"ladder", everybody, reads},
	{"proof", everybody, reads},
	{"build", reading, reads},
	{"paths", everybody, streams},
	{"ready", everybody, reads},
	{"duties", everybody, streams},
	{"outgoing", carrying, streams},
	{"incoming", carrying, writes},
	{"keep", drafting, writes},
	{"piece", readingBodies, reads},
	{"bodies", readingBodies, reads},
	{"cachekey", drafting, reads},
	{"files", readingBodies, streams},
	{"backup", []hotline.Role{hotline.Authority, hotline.Technician}, streams},
}

// requestFields holds, for each row of the table rights, the index of its field in the Request
// struct.
var requestFields = func() (list []int) {
	for _, right := range rights {
		f, _ := reflect.TypeFor[Request]().FieldByNameFunc(func(field string) bool {
			return strings.EqualFold(field, right.name)
		})
		list = append(list, f.Index[0])
	}
	return list
}()

// accessRuleFor returns the right for a request. A request has exactly one pointer set.
func accessRuleFor(r *Request) (*accessRule, error) {
	var found *accessRule
	v := reflect.ValueOf(r).Elem()
	for i, field := range requestFields {
		if v.Field(field).IsNil() {
			continue
		}
		if found != nil {
			return nil, hotline.Refuse(hotline.CodeMalformed, "one request asks for %s and %s",
				found.name, rights[i].name)
		}
		found = &rights[i]
	}
	if found == nil {
		return nil, hotline.Refuse(hotline.CodeMalformed, "the request asks for nothing")
	}
	return found, nil
}

// checkOfficer returns a refusal with CodeDenied for an officer without the right.
func (r *accessRule) checkOfficer(who *Officer) error {
	if who.Has(r.roles...) {
		return nil
	}
	// Most commands ask for the status first, so that request's name would mislead a reader.
	isReader := len(who.Roles) > 0 && !slices.ContainsFunc(who.Roles, func(r hotline.Role) bool { return r.Ceiling() == 0 })
	if isReader {
		return hotline.Refuse(hotline.CodeDenied, "%s has a reader's key, which only reads statements and signs none", who.Name)
	}
	return hotline.Refuse(hotline.CodeDenied, "%s is for %v; %s has %v", r.name, r.roles, who.Name, who.Roles)
}

// redactBodies returns the reply without the parts that the officer may not read, even if the Host
// has put them there.
func redactBodies(who *Officer, r *Reply) *Reply {
	if who.MayRead() || (r.Show == nil && r.Draft == nil) {
		return r
	}
	out := *r
	if r.Show != nil {
		show := *r.Show
		show.Body, show.Blind = nil, nil
		show.Unreadable = "bodies are not for " + who.Name
		out.Show = &show
	}
	if r.Draft != nil {
		draft := *r.Draft
		draft.Body, draft.Blind = nil, nil
		out.Draft = &draft
	}
	return &out
}
