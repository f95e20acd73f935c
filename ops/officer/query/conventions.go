package query

import (
	"bytes"
	"context"
	"encoding/json"
	"path/filepath"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
)

// The lists of networks are in the log, which only that convention's key can read. So an officer
// with several conventions keeps in each folder a copy of the lists that were last read there.
const (
	networksCopy    = "networks-received.json"
	maxNetworksCopy = 64 << 20
)

// KeepNetworks fetches the lists of networks for their copy. With one convention it reads nothing.
func (s *Log) KeepNetworks(ctx context.Context) (err error) {
	if home.OthersOfParty(s.Settings.Home) != nil {
		_, _, err = s.NetworksByParty(ctx)
	}
	return err
}

// writeNetworksCopy renews the copy of the other states' lists, if another convention can use it.
func writeNetworksCopy(s *Log, lists map[hotline.Party]*NetworkList) error {
	if home.OthersOfParty(s.Settings.Home) == nil {
		return nil
	}
	others := map[hotline.Party]hotline.NetworkText{}
	for party, list := range lists {
		if party != s.Party() {
			others[party] = list.Networks
		}
	}
	text, err := json.Marshal(others)
	if err != nil {
		return err
	}
	path := filepath.Join(s.Settings.Home, networksCopy)
	if old, _ := chain.ReadFile(path, maxNetworksCopy); bytes.Equal(old, text) {
		return nil
	}
	return keys.Replace(path, text, 0o600)
}

// OtherConventions reads the copies in the officer's other folders.
func OtherConventions(s *home.Settings) (list []*history.OtherConvention) {
	for _, home := range home.OthersOfParty(s.Home) {
		list = append(list, &history.OtherConvention{Name: home.Label(), Home: home.Dir,
			Owners: readNetworksCopy(home.Dir)})
	}
	return list
}

// readNetworksCopy returns nil if a folder has no readable copy.
func readNetworksCopy(dir string) *history.Owners {
	var lists map[hotline.Party]hotline.NetworkText
	text, err := chain.ReadFile(filepath.Join(dir, networksCopy), maxNetworksCopy)
	if err != nil || json.Unmarshal(text, &lists) != nil {
		return nil
	}
	o := new(history.Owners)
	for party, list := range lists {
		networks, err := list.Prefixes()
		if err != nil {
			return nil
		}
		o.AddList(party, networks)
	}
	return o
}
