package page

import (
	"cmp"
	"fmt"
	"slices"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/party/config"
)

// recipient is an address, with the officers who read it and their language.
type recipient struct {
	officers []string
	address  string
	language codebook.Language
}

// addressBook holds the officers' addresses on one channel. If it is empty, every page goes to the
// destination configured for the channel itself.
type addressBook struct {
	// one recipient for each officer who has an address, in the configured order
	own       []recipient
	languages map[string]codebook.Language
	ownOnly   bool // the channel has no destination for officers without an address
}

func newAddressBook(c *config.Page, officers []config.Officer, needsAddress bool) (addressBook, error) {
	b := addressBook{languages: map[string]codebook.Language{}, ownOnly: needsAddress && len(c.To) == 0}
	for _, o := range officers {
		if l, ok := codebook.ParseLanguage(o.Language); ok {
			b.languages[o.Name] = l
		}
		text, ok := o.Addresses[c.Name]
		if !ok {
			continue
		}
		address, err := c.NormalizeAddress(text)
		if err != nil {
			return b, fmt.Errorf("address of %s: %w", o.Name, err)
		}
		b.own = append(b.own, recipient{[]string{o.Name}, address, b.languageOf(o.Name)})
	}
	return b, nil
}

// SetOfficers replaces the officers' addresses and languages. channels are those with which the
// pager was opened. A page that is being retried goes to the new address.
func (p *Pager) SetOfficers(channels []config.Page, officers []config.Officer) error {
	for i := range channels {
		if l := p.findChannel(channels[i].Name); l != nil {
			if err := l.setOfficers(&channels[i], officers); err != nil {
				return fmt.Errorf("page channel %s: %w", l.name, err)
			}
		}
	}
	return nil
}

func (l *channelState) setOfficers(c *config.Page, officers []config.Officer) error {
	h, isHTTP := l.channel.(*httpChannel)
	book, err := newAddressBook(c, officers, c.Kind == "smtp" || c.Kind == "sip" || isHTTP && h.template.Uses("address"))
	if err == nil {
		l.book.Store(&book)
	}
	return err
}

func (b *addressBook) languageOf(officer string) codebook.Language {
	return cmp.Or(b.languages[officer], codebook.English)
}

// recipientsFor returns who gets a notice for these officers. A recipient without an address stands
// for the channel's own destination. Officers who share an address and a language get one message.
//
// A notice without officers, such as the daily test, goes to the channel's own destination, or else
// to the first officer with an address.
func (b *addressBook) recipientsFor(officers []string) (list []recipient) {
	if len(officers) == 0 {
		if b.ownOnly {
			return b.own[:min(1, len(b.own))]
		}
		return []recipient{{language: codebook.English}}
	}
	for _, name := range officers {
		r := recipient{language: b.languageOf(name)}
		if i := slices.IndexFunc(b.own, func(r recipient) bool { return r.officers[0] == name }); i >= 0 {
			r.address = b.own[i].address
		} else if b.ownOnly {
			continue
		}
		i := slices.IndexFunc(list, func(x recipient) bool {
			return x.address == r.address && x.language == r.language
		})
		if i < 0 {
			i, list = len(list), append(list, r)
		}
		list[i].officers = append(list[i].officers, name)
	}
	return list
}

// Reaches reports whether the named channel exists and has somewhere to send a page for an officer.
func (p *Pager) Reaches(channel, officer string) bool {
	l := p.findChannel(channel)
	return l != nil && len(l.book.Load().recipientsFor([]string{officer})) > 0
}

// HasAddress reports whether an officer has an address of their own on the named channel.
func (p *Pager) HasAddress(channel, officer string) bool {
	l := p.findChannel(channel)
	return l != nil && slices.ContainsFunc(l.book.Load().own, func(r recipient) bool { return r.officers[0] == officer })
}
