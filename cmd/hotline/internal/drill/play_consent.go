package drill

import (
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/prose"
)

// codeConsent means that the exercise is not announced, or a party has not acknowledged that.
const codeConsent hotline.Code = "consent"

// exerciseActivity is the code of an exercise in an advance notice.
var exerciseActivity = uint8(slices.Index(hotline.Activities, "exercise") + 1)

// statusOfAnnouncement is ACTUAL, because it is true that the exercise is coming. But a secretariat
// exchanges nothing ACTUAL, so an exercise with one is announced by an EXERCISE.
func statusOfAnnouncement(c *hotline.SignedConvention, x *Script) hotline.Status {
	for _, p := range x.With {
		if !c.Carries(hotline.KindAdvanceNotice, hotline.Actual, x.Lead, p) &&
			c.Carries(hotline.KindAdvanceNotice, hotline.Exercise, x.Lead, p) {
			return hotline.Exercise
		}
	}
	return hotline.Actual
}

// Unfit returns the members of an exercise whose type has no part in alerts.
func Unfit(c *hotline.SignedConvention, x *Script) []hotline.Party {
	return slices.DeleteFunc(x.Parties(), func(p hotline.Party) bool {
		return c.Excludes(p, &hotline.Header{Kind: hotline.KindAdvanceNotice}) == ""
	})
}

// Announcement returns the advance notice of an exercise whose window opens at begins.
func Announcement(c *hotline.SignedConvention, x *Script, begins hotline.Time,
	urgency hotline.Precedence) *compose.Message {
	return &compose.Message{Kind: hotline.KindAdvanceNotice, Status: statusOfAnnouncement(c, x),
		Precedence: urgency, To: x.With,
		Body: &hotline.AdvanceNotice{Activity: exerciseActivity, From: begins,
			Until: begins + hotline.Time(x.Lasts), Networks: x.Facts.Networks,
			Language: x.Language, Text: x.Announce()}}
}

// announcement is the advance notice of an exercise, as recorded in our log.
type announcement struct {
	index       uint64
	from, until hotline.Time
}

// findAnnouncement finds the announcement of a script. It refuses unless every other party has
// acknowledged the announcement and the window is open.
func findAnnouncement(ctx context.Context, s *officer.Session, x *Script) (*announcement, error) {
	if !slices.Contains(x.Parties(), s.Party()) {
		return nil, fault.Refuse(hotline.CodeWrongSender,
			"give another script: hotline drill check FILE names the parties", "%s takes no part in the exercise %s",
			s.Party(), x.Name)
	}
	later := map[hotline.CaseID][]casefile.Statement{} // disputes and retractions
	var file *casefile.File
	var found desk.InboxItem
	var n *announcement
	status := statusOfAnnouncement(s.Convention(), x)
	err := s.Connection().ForEachStatement(ctx, func(it *desk.InboxItem) (more bool, err error) {
		switch {
		case it.Case == nil || it.Code != "":
		case it.Re != nil && slices.Contains(casefile.KindsFor(hotline.KindDispute), it.Kind):
			later[*it.Case] = append(later[*it.Case], casefile.Statement{ID: it.ID, Re: *it.Re, Kind: it.Kind, From: it.From})
		case it.Kind == hotline.KindAdvanceNotice && it.From == x.Lead && it.Status == status:
			if file = casefile.New(*it.Case, later[*it.Case]); file.Retraction(it.From, it.ID) == nil {
				found = *it
				n, err = readIfAnnouncesScript(ctx, s, it, x)
			}
		}
		return n == nil, err
	})
	if err != nil {
		return nil, err
	}
	if n == nil {
		return nil, fault.Refuse(codeConsent,
			"ask an operator of "+string(x.Lead)+" to announce it: hotline drill announce FILE",
			"no announcement of this exact script (SHA-256 %x) is in the log", x.Digest)
	}
	if slices.ContainsFunc(file.Standing(hotline.KindDispute), func(d *casefile.Statement) bool { return d.Re == found.ID }) {
		return nil, fault.Refuse(codeConsent, "settle the dispute first: hotline inbox --kind dispute lists it",
			"the announcement %s is disputed", found.ID.Short())
	}
	return n, checkConsent(s, x, &found, n)
}

// readIfAnnouncesScript decrypts an advance notice and returns it if it announces script x, or else
// nil.
func readIfAnnouncesScript(ctx context.Context, s *officer.Session, it *desk.InboxItem,
	x *Script) (*announcement, error) {
	_, st, body, err := s.Reader().Read(ctx, it.ID.String())
	if err != nil {
		return nil, err
	}
	a, ok := body.(*hotline.AdvanceNotice)
	if !ok || a.Activity != exerciseActivity || !x.Announces(a.Text) || !slices.Equal(st.Header.To, x.With) {
		return nil, nil
	}
	return &announcement{index: it.Index, from: a.From, until: a.Until}, nil
}

// checkConsent returns an error unless every party has acknowledged the exercise's
// announcement and its window is open.
func checkConsent(s *officer.Session, x *Script, it *desk.InboxItem, n *announcement) error {
	if s.Party() != x.Lead && (it.Ack == nil || !it.Ack.Acknowledged) {
		return fault.Refuse(codeConsent, "hotline ack "+it.ID.Short(),
			"nobody of %s has acknowledged the announcement %s", s.Party(), it.ID.Short())
	}
	for _, a := range it.Addressees {
		if a.Stage != desk.StageAcknowledged {
			return fault.Refuse(codeConsent, "ask them to acknowledge it, as every party must",
				"nobody of %s has acknowledged the announcement %s", a.Party, it.ID.Short())
		}
	}
	if now := s.Time(); now < n.from || now >= n.until {
		return fault.Refuse(codeConsent, "begin within it, or announce another: hotline drill announce FILE",
			"the window of the exercise is %s to %s", prose.Clock(n.from), prose.Clock(n.until))
	}
	return nil
}
