package ledger

import "example.org/hotline/hotline"

// FillDirectories replaces each party's directories by DirectoryMemory copies of its newest,
// numbered from oldest on. Signing and verifying as many would take seconds.
func (s *State) FillDirectories(oldest uint64, issued hotline.Time) {
	for p := range s.directories {
		newest := s.Directory(p)
		s.directories[p] = nil
		for i := range uint64(hotline.DirectoryMemory) {
			d := *newest
			d.Number, d.Issued = oldest+i, issued
			s.directories[p] = append(s.directories[p], &d)
		}
	}
}
