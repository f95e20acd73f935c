package console

import (
	"html"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
)

// The checks of TestReadersOfACaseAgree that read Now, the case and the minister's page.

// pickPhrase has XA, if it is the victim, choose in its reply box that the traffic continues.
func (c *playedCase) pickPhrase() {
	inquiries := c.standing(hotline.KindInquiry)
	if c.victim != c.XA || len(inquiries) == 0 || !c.chance(80) {
		return
	}
	c.tick()
	q := inquiries[len(inquiries)-1]
	c.Browser.Post("/talk/hotline", "text", casefile.Phrase(hotline.TrafficContinues), "to", "XB", "case", q.ID.String())
	_, st, err := c.operator.Connection().Find(c.Context(), c.Group.Statements()[0].ID.String())
	c.must(err)
	c.note(st)
	c.Group.Receipt(st.ID)
	if st.Header.Confirms == 0 {
		c.moves[len(c.moves)-1].phrase = hotline.TrafficContinues
	}
	c.picked = slices.ContainsFunc(c.moves, func(m *move) bool { return m.Header.Kind == hotline.KindReply && *m.Header.Re == q.ID })
}

// goesOn says whether the players mean that the attack goes on.
func (c *playedCase) goesOn() bool {
	last, says := c.lastWord()
	inquiries := c.standing(hotline.KindInquiry)
	var asked *move
	if len(inquiries) > 0 {
		asked = inquiries[len(inquiries)-1]
	}
	switch {
	case says == hotline.TrafficContinues:
		return true
	case says == hotline.TrafficEnded && (asked == nil || asked.Header.Issued < last.Header.Issued):
		return false
	case asked != nil && c.newestAbout(asked, hotline.KindReply).Disposition != hotline.Conclusive:
		return true
	}
	return len(c.standing(hotline.KindAlert)) > 0 && len(c.standing(hotline.KindFinal)) == 0
}

var markup = regexp.MustCompile(`<[^>]*>`)

// wordsOf returns the text of the first part of a page that matches a pattern, or "".
func wordsOf(page, pattern string) string {
	part := markup.ReplaceAllString(regexp.MustCompile("(?s)"+pattern).FindString(page), " ")
	return strings.Join(strings.Fields(codebook.WithoutIsolates(html.UnescapeString(part))), " ")
}

// moverIn returns the party that a text tells to act next, or "".
func moverIn(text string) string {
	if strings.Contains(text, "The next move is ours") {
		return "XA"
	}
	return regexp.MustCompile(`X[AB]`).FindString(regexp.MustCompile(`X[AB] must (make the next move|act next)`).FindString(text))
}

// checkStory asks each screen whether the warning stands, whether the attack goes on, and who must
// act. It reports whether Now has a row for the attack.
func (c *playedCase) checkStory(now string) (listed bool) {
	page := c.Browser.Get("/case/hotline/" + c.id.Key()).Text
	top := wordsOf(page, `<section class="card standing.*?</section>`)
	minister := wordsOf(c.Browser.Get("/print/hotline/"+c.id.Key()).Text, `<div id="account".*?</div>`)
	row := wordsOf(now, `<li id="attack-hotline-`+c.id.ID.Short()+`.*?</li>`)
	for _, m := range c.moves {
		if m.Header.Kind != hotline.KindAlert || m.restates {
			continue
		}
		stands := !m.fell && (!m.retracted || m.corrected)
		c.want("the warning stands in the case", !strings.Contains(wordsOf(page, `<li id="m-`+m.ID.Short()+`.*?</p>`), "RETRACTED"), stands)
		if card := wordsOf(now, `<(section class="card alarm[^>]*|li) id="(alarm-)?hotline-`+m.ID.String()+`.*?</p>`); stands {
			c.want("the warning stands on Now", !strings.Contains(card, "RETRACTED"), true)
		}
	}
	if c.detection != nil && len(c.standing(hotline.KindAlert)) > 0 {
		for _, text := range []string{top, minister} {
			c.want("called retracted in "+text, strings.Contains(text, "has retracted this case"), false)
		}
	}
	_, says := c.lastWord()
	continues := regexp.MustCompile(string(c.victim.Code) + ` (says|said on .{1,40}) that the traffic continues`)
	texts := []string{top, minister}
	if row != "" {
		c.want("Now lists the attack", true, c.goesOn())
		texts = append(texts, row)
	}
	for _, text := range texts {
		c.want("the traffic continues in "+text, continues.MatchString(text), says == hotline.TrafficContinues)
		if c.goesOn() || moverIn(minister) != "" {
			c.want("who must act in "+text, moverIn(text), moverIn(top))
		}
	}
	c.want("nothing owed beside a move in "+top, strings.Contains(top, "No one owes") && moverIn(top) != "", false)
	return row != ""
}

// checkStories checks that Now counts each attack that goes on, and no other.
func (g *caseGame) checkStories(cases []*playedCase) {
	// Now reads the attacks in the background. Its last look must have seen the last statement.
	i := g.Console.site.Sessions.Current()[0]
	i.Refresh(g.Context())
	i.RefreshBackgroundData(g.Context())
	now, want, got := g.Browser.Get("/").Text, 0, 0
	for _, c := range cases {
		if c.goesOn() {
			want++
		}
		if c.checkStory(now) {
			got++
		}
	}
	further, _ := strconv.Atoi(strings.TrimPrefix(wordsOf(now, `Further attacks[^<]*`), "Further attacks in cases with XB: "))
	if got+further != want || want > 0 && strings.Contains(now, "Nothing needs you") {
		g.Errorf("Now counts %d attacks, want %d:\n%s", got+further, want, wordsOf(now, `<main.*</main>`))
	}
}
