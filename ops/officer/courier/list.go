package courier

import (
	"bytes"
	"context"
	"net/netip"
	"os"

	"example.org/hotline/ops/input/reading"
)

// maxListSize limits a list that is read into memory. It has room for the most rows of a list.
const maxListSize = 128 * reading.MaxFloodRows

// ListSources returns the sources in the list of a flood that a statement has brought. Only the
// sealed file is ever on this machine's disk. If the file is whole but is no list that we can read,
// ok is false, and a second try is useless.
func (s *Courier) ListSources(ctx context.Context, id string) (sources []netip.Addr, ok bool, err error) {
	_, f, err := s.findAttachedFile(ctx, id)
	if err != nil || max(f.Size, f.Sealed.Size) > maxListSize {
		return nil, false, err
	}

	sealed, err := os.CreateTemp(s.Settings.Home, "sealed-*")
	if err != nil {
		return nil, false, err
	}
	defer os.Remove(sealed.Name())
	defer sealed.Close()
	if err := s.Conn.DownloadFile(ctx, sealed, f.Sealed); err != nil {
		return nil, false, err
	}

	list := bytes.NewBuffer(make([]byte, 0, f.Size+bytes.MinRead))
	if decryptSealedFile(list, sealed, f) != nil {
		return nil, false, nil
	}
	sources, malformed := reading.ListSources(list.Bytes())
	return sources, malformed == nil, nil
}
