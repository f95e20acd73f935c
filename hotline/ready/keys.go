package ready

import (
	"fmt"

	"example.org/hotline/hotline"
)

// checkSealingKeys reports the parties whose directory lists a key to which nothing can be sealed.
func (c *readinessChecker) checkSealingKeys() {
	var parties []string
	for _, d := range append([]*hotline.Directory{c.Directory}, c.Others...) {
		if d.Sealing.HasLowOrder() && c.Convention.May(d.Party, hotline.ActSpeak) {
			parties = append(parties, string(d.Party))
		}
	}
	if len(parties) > 0 {
		c.addPartyFinding(badSealingKey, parties, "the directory of %s lists an unusable sealing key: our statements "+
			"reach it by the line, but nobody there can read them", joinNames(parties))
	}
}

// adviceOnKeys names weaker protection than a real party should have. It is no finding, because
// warnings work, and test networks choose it.
func (c *readinessChecker) adviceOnKeys() (advice []string) {
	var cheap, classical, at []string
	for _, n := range c.Nodes {
		if n.CheapKeys {
			cheap = append(cheap, n.Name)
		}
		if len(n.Classical) > 0 {
			classical = append(classical, n.Classical...)
			at = append(at, n.Name)
		}
	}
	if len(classical) > 0 {
		advice = append(advice, fmt.Sprintf("in the last day, %s connected to %s without the hybrid key exchange, "+
			"so a quantum computer could later read a recording: remove tlsmlkem=0 from GODEBUG on these machines",
			joinNames(uniqueNames(classical)), joinNames(at)))
	}
	if len(cheap) > 0 {
		advice = append(advice, "key files of "+joinNames(cheap)+" were made with --kdf testnet, as the root key may "+
			"have been: unless this is a test network, lock them again (KEYS.md, Passphrases)")
	}
	return advice
}
