package audit

import (
	"example.org/hotline/hotline"
)

// said is a disclosed body on the page.
type said struct {
	Statement string // id
	Kind      string
	Party     hotline.Party
	Signers   string
	Automatic string // id of the automatic alert that embeds the statement; "": none
	Fields    []Field

	st   *hotline.Statement
	body hotline.Body
}

// Disclose adds disclosed bodies (SPEC §3.6) to the page that WriteHTML writes. dirs are the
// report's exports, and files come from `hotline show --disclose`. A body of a case outside these
// exports is refused with its file name.
func (r *Report) Disclose(dirs, files []string) error {
	if len(files) == 0 {
		return nil
	}
	given, names := map[hotline.ID]*said{}, map[hotline.ID]string{}
	for _, name := range files {
		_, st, body, err := readDisclosure(name)
		if err != nil {
			return err
		}
		given[st.ID], names[st.ID] = &said{st: st, body: body}, name
	}
	officers, found := people{}, map[hotline.ID]bool{}
	for _, dir := range dirs {
		x, err := openExport(dir)
		if err != nil {
			return err
		}
		err = officers.statements(x, func(st, carrier *hotline.Statement) {
			s := given[st.ID]
			if s == nil {
				return
			}
			found[st.ID] = true
			if carrier != nil {
				s.Automatic = carrier.ID.String()
			}
		})
		x.close()
		if err != nil {
			return err
		}
	}
	r.said = map[string][]said{}
	for id, name := range names {
		s := given[id]
		in := s.st.InCase()
		if !found[id] || in == nil {
			return unusable(name, "", "statement %s is of no case in these exports", id.Short())
		}
		s.Statement, s.Kind, s.Party, s.Signers, s.Fields = id.String(), s.st.Header.Kind.String(),
			s.st.Header.From, officers.signers(s.st), Fields(s.body)
		r.said[in.Key()] = append(r.said[in.Key()], *s)
	}
	return nil
}
