package main

import (
	"fmt"
	"io"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/ops/sensor"
)

// printPeerNetworkCounts prints how many networks of each other party the sensors know.
func printPeerNetworkCounts(out io.Writer, cfg *config.Config, parties []hotline.Party) error {
	if cfg.Territory.Parties == "" {
		return nil
	}
	self := hotline.Party(cfg.Party)
	lists, err := sensor.OpenParties(cfg.Territory.Parties, self)
	if err != nil {
		return err
	}
	territory, err := sensor.NewPrefixes(cfg.Territory.Prefixes)
	if err != nil {
		return err
	}
	peers := slices.DeleteFunc(slices.Clone(parties), func(p hotline.Party) bool { return p == self })
	for _, line := range append(lists.DescribeNetworkLists(peers), lists.Warnings(territory)...) {
		fmt.Fprintln(out, line)
	}
	return nil
}
