package setup

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/party/ceremony"
)

// moveNodes signs a directory in which nodes have new addresses, and keep their names, keys and
// data. Each move is NODE=IP:PORT.
func (j *nodeJobs) moveNodes(moves []string) (*Changed, error) {
	addresses, err := parseMoves(moves)
	if err != nil {
		return nil, err
	}
	j.signer.newAddresses = addresses
	defer func() { j.signer.newAddresses = nil }()
	words := []string{"hotline node replace"}
	for _, node := range slices.Sorted(maps.Keys(addresses)) {
		words = append(words, "--move", strict.Shell(node+"="+addresses[node].String()))
	}
	name := strings.Join(words, " ")
	changed, err := j.runDirectoryChange(job{name: name, edit: j.checkMoves, signed: j.saveNewAddresses})
	if err != nil {
		return nil, err
	}
	for _, node := range slices.Sorted(maps.Keys(addresses)) {
		for _, dir := range []string{j.pathInFolder(node), j.pathInFolder(kitDir, node)} {
			if err := j.moveListeners(dir, node, addresses[node]); err != nil {
				return nil, err
			}
		}
	}
	changed.Next = j.moveInstructions(changed.File)
	return changed, nil
}

func parseMoves(moves []string) (map[string]netip.AddrPort, error) {
	if len(moves) == 0 {
		return nil, fault.Wrong("move", "it names no node: write NODE=IP:PORT")
	}
	addresses := map[string]netip.AddrPort{}
	for _, move := range moves {
		node, text, _ := strings.Cut(move, "=")
		node = strict.Party(node)
		addr, err := parseNodeAddress(text)
		switch {
		case text == "":
			return nil, fault.Wrong("move", "%q lacks the node or its address: write NODE=IP:PORT", move)
		case err != nil:
			return nil, fault.Wrong("move", "%v", err)
		case addresses[node].IsValid():
			return nil, fault.Wrong("move", "%s is named twice: give it one address", node)
		}
		addresses[node] = addr
	}
	return addresses, nil
}

// parseNodeAddress reads IP:port, or an IP address alone.
func parseNodeAddress(text string) (netip.AddrPort, error) {
	a, err := netip.ParseAddrPort(withDefaultPort(text))
	if err != nil || a.Addr().IsUnspecified() || a.Port() == 0 {
		return a, fmt.Errorf("%q is no address of a node: write IP:port, like 192.0.2.1:%d, and no DNS name",
			text, defaultPort)
	}
	return a, nil
}

func (j *nodeJobs) checkMoves() error {
	held := j.ourDirectory()
	for _, node := range slices.Sorted(maps.Keys(j.signer.newAddresses)) {
		if held.Node(node) == nil {
			return j.unknownNodeError(node)
		}
	}
	next := &hotline.Directory{Nodes: slices.Clone(held.Nodes)}
	j.signer.applyNewAddresses(next)
	holders := map[string]string{}
	for _, n := range next.Nodes {
		if other := holders[n.Addr]; other != "" {
			return fault.Wrong("move", "%s and %s would both have %s: give each its own address", other, n.Name, n.Addr)
		}
		holders[n.Addr] = n.Name
	}
	if slices.Equal(next.Nodes, held.Nodes) {
		j.People.Tell("    Directory %d of %s has these addresses already.", held.Number, j.party)
		return errNoChange
	}
	return j.confirmUnlikelyMoves()
}

// confirmUnlikelyMoves warns of each address that would probably cut its node off.
func (j *nodeJobs) confirmUnlikelyMoves() error {
	for _, n := range j.ourDirectory().Nodes {
		to, moves := j.signer.newAddresses[n.Name]
		if !moves {
			continue
		}
		if err := j.confirmUnlikelyAddress(n.Name, n, to); err != nil {
			return err
		}
	}
	return nil
}

// confirmUnlikelyAddress warns if fewer machines can reach a node at addr than reach a listed node.
func (j *nodeJobs) confirmUnlikelyAddress(name string, listed hotline.Node, addr netip.AddrPort) error {
	known, _ := netip.ParseAddrPort(listed.Addr) // a signed directory has valid addresses
	if !isUnlikelyMove(known.Addr(), addr.Addr()) {
		return nil
	}
	j.People.Tell("    WARNING: other parties probably cannot reach %s at %s. Behind NAT, give the outer address.", name, addr)
	return j.requireConsent("Is that address right?")
}

// isUnlikelyMove reports whether fewer machines can reach the new address than the old. Parties on
// a private network, and a pilot on one machine, have no public address to begin with.
func isUnlikelyMove(from, to netip.Addr) bool {
	if to.IsLoopback() {
		return !from.IsLoopback()
	}
	return !to.IsGlobalUnicast() || ipaddr.IsPublic(from) && !ipaddr.IsPublic(to)
}

func (j *nodeJobs) saveNewAddresses() error {
	for _, file := range j.directoryFile.Nodes {
		public, err := ceremony.LoadPublicKey(file, keys.PurposeTLS)
		if err != nil {
			return err
		}
		if addr, moves := j.signer.newAddresses[public.Name]; moves {
			public.Address = addr.String()
			if err := savePublicKey(public, file, 0o700, ceremony.ReplaceDraft); err != nil {
				return err
			}
		}
	}
	return nil
}

// listenSetting matches listen or listen_tcp, up to the end of its value.
var listenSetting = lazy.Regexp(`(?m)^[ \t]*listen(?:_tcp)?[ \t]*=[ \t]*['"]([^'"]*)`)

// moveListeners corrects listen and listen_tcp in a copy of a node's folder, where they fit one of
// its former addresses. A node that runs in dir is left to its technician.
func (j *nodeJobs) moveListeners(dir, node string, to netip.AddrPort) error {
	if runs, err := exists(filepath.Join(dir, folderData)); runs || err != nil {
		return err
	}
	path := filepath.Join(dir, ConfigFile)
	if here, err := exists(path); !here || err != nil {
		return err
	}
	text, err := chain.ReadFile(path, maxCopied)
	if err != nil {
		return err
	}
	moved := map[string]string{}
	for _, d := range j.docs.Of(j.party) {
		if n := d.Node(node); n != nil {
			from, _ := netip.ParseAddrPort(n.Addr) // a signed directory has valid addresses
			moved[from.String()] = to.String()
			moved[listenAddress(from)] = listenAddress(to)
		}
	}
	top, _, _ := strings.Cut(string(text), "\n[") // tables such as [metrics] have their own listen
	edited := listenSetting().ReplaceAllStringFunc(top, func(setting string) string {
		old := listenSetting().FindStringSubmatch(setting)[1]
		return strings.TrimSuffix(setting, old) + cmp.Or(moved[old], old)
	})
	if edited == top {
		return nil
	}
	j.People.Tell("    %s now fits %s. If the node gets other settings, copy its file there.", path, to)
	return keys.Replace(path, append([]byte(edited), text[len(top):]...), 0o600)
}

// moveInstructions returns the steps on the machines. A group imports a directory only while a
// majority of its nodes find each other. Otherwise each node must read it from its own folder.
func (j *nodeJobs) moveInstructions(path string) []Step {
	var moving []hotline.Node
	var staying []string
	var restarts []Step
	nodes := j.ourDirectory().Nodes
	for _, n := range nodes {
		addr, moves := j.signer.newAddresses[n.Name]
		if !moves {
			staying = append(staying, n.Name)
			continue
		}
		moving = append(moving, n)
		restarts = append(restarts, Step{Text: fmt.Sprintf("Give the machine of %s its new address. In its %s, listen "+
			"and listen_tcp must fit that, as %q does. Then run there as root:", n.Name, ConfigFile, listenAddress(addr)),
			Command: "systemctl restart hotlined@" + j.serviceOf(n.Name)})
	}
	steps := []Step{firewallStep(moving...)}
	check := Step{Text: "On a node, check until no finding names a node or a line:", Command: j.sudoHotlined("ready")}
	if 2*len(staying) > len(nodes) {
		steps = append(steps, Step{Text: fmt.Sprintf("Carry %s to the machine of %s. The group passes it on to the other "+
			"parties and to the desks. Run there:", path, staying[0]), Command: j.sudoHotlined("import " + filepath.Base(path))})
		return slices.Concat(steps, restarts, []Step{check})
	}
	steps = append(steps, Step{Text: fmt.Sprintf("Copy %s into the folder %s of every node, and of every desk. "+
		"Do not import it: the nodes will not find each other at their old addresses.",
		filepath.Join(filepath.Dir(path), "*.cbor"), documentsDir)})
	for _, name := range staying {
		restarts = append(restarts, Step{Text: "Restart " + name + " too. Run there as root:",
			Command: "systemctl restart hotlined@" + j.serviceOf(name)})
	}
	return slices.Concat(steps, restarts, []Step{check, {Text: "Your nodes bring the directory to the parties that they can " +
		"dial. Send " + path + " to any whose line stays down, so that they run hotlined import."}})
}
