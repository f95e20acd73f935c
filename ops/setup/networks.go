package setup

import (
	"fmt"
	"strings"

	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/sensor"
)

// none is the default answer to an optional question.
const none = "none"

// askEnvelopeAddress returns the address for envelopes of a party without nodes, or "".
func (k *keyMaker) askEnvelopeAddress() (string, error) {
	if len(k.Given.Nodes) > 0 && k.Given.Post == "" {
		return "", nil
	}
	post, err := k.givenAnswerOrAsk(k.Given.Post, Question{Flag: "post", Usual: none, Check: rejectNodeAddress,
		Text: "Address for envelopes, only if the party has officers and no nodes. A party with nodes has none"})
	if strings.EqualFold(post, none) {
		post = ""
	}
	return post, err
}

// rejectNodeAddress refuses a node's IP address as the address for envelopes. The next question
// asks for node addresses.
func rejectNodeAddress(answer string) error {
	if checkNodeAddressList(answer) == nil {
		return fmt.Errorf("%s is the address of a node: a party with nodes answers %s here", answer, none)
	}
	return nil
}

const networksHead = `# Networks of the party, one network or range a line. The settings of nodes and officers got this list when they were made.
# hotline networks send FILE tells the other parties.
`

// ensureNetworksFile writes the file of the party's own networks unless one exists.
func (k *keyMaker) ensureNetworksFile() error {
	if there, err := exists(k.pathInFolder(NetworksFile)); err != nil {
		return err
	} else if there {
		return k.checkNetworkFlags()
	}
	list, err := k.givenAnswerOrAsk(strings.Join(k.Given.Networks, " "),
		Question{Flag: "network", Usual: none, Check: checkNetworks,
			Text: "Networks of the party, parted by blanks, like 198.51.100.0/24. They tell whether an attack comes from your own territory"})
	if err != nil {
		return err
	}
	text := networksHead
	for _, network := range parseNetworkList(list) {
		text += network + "\n"
	}
	return ceremony.WriteDraft(k.pathInFolder(NetworksFile), []byte(text))
}

// parseNetworkList splits an answer into networks. The answer "none" gives nil.
func parseNetworkList(answer string) []string {
	if strings.EqualFold(strings.TrimSpace(answer), none) {
		return nil
	}
	return splitList(answer)
}

func checkNetworks(answer string) error {
	for _, text := range parseNetworkList(answer) {
		if _, err := strict.Networks(text); err != nil {
			return err
		}
	}
	return nil
}

// readPartyNetworks returns the party's own networks for the settings of its machines.
func (f *folder) readPartyNetworks() ([]string, error) {
	list, err := sensor.ReadNetworksOf(f.pathInFolder(NetworksFile), f.party)
	texts := []string{}
	for _, p := range list {
		texts = append(texts, p.String())
	}
	return texts, err
}
