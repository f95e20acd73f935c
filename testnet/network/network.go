// Package network makes parties with keys, documents and configuration as in production, and runs
// each node as a process on loopback. Officers act only through the desk protocol.
//
// [New] creates a [Network], and [Network.Start] runs its nodes (process.go). An [Officer] signs
// letters (letters.go) and watches events. With Options.Relay, [Network.Cut] drops datagrams.
//
// A node can run another program, or on another disk. build_*.go build this module's programs from
// edited sources, or from a released commit. disk*.go make file systems that fill, stall or lose
// power, and save and restore the files of a folder.
package network

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/pelletier/go-toml/v2"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/ops/sensor"
)

// MaxParties limits the size of a network, because every node is a separate process.
const MaxParties = 60

// PartyCode returns the code of the i-th party: XA to XZ, then YA and so on.
func PartyCode(i int) hotline.Party { return hotline.Party([]byte{byte('X' + i/26), byte('A' + i%26)}) }

// Passphrase opens every key file of a network. It guards nothing: the keys are made for one
// network that only this machine reaches.
const Passphrase = "only for a test network"

// Options holds the settings of a new network.
type Options struct {
	// Dir is the directory of the network. It must be empty or not exist.
	Dir string
	// Parties is the number of parties, 2 to MaxParties; Nodes is the number of nodes of each: 1, 3
	// or 5.
	Parties, Nodes int
	// Terms holds the terms of the convention.
	Terms hotline.Terms
	// Suite is the suite of the convention. Zero means hotline.Suite1.
	Suite uint64
	// Territory is the first party's list of networks, in CIDR notation.
	Territory []string
	// Sensor gives the second party a sensor, whose log its first node tails (see Network.Feed).
	// That party also gets victimTerritory as its territory, and the other parties' lists of
	// networks.
	Sensor bool
	// Program runs one node. It is called with the path of a configuration file after these
	// arguments, and must call RunNode. Empty: this executable with the argument "node".
	Program []string
	// Offline adds a party without nodes: its officers work on machines without a network
	// (Network.Offline).
	Offline bool
	// Relay puts a UDP proxy in front of every node, so that a test can partition the network: see
	// Network.Cut.
	Relay bool
	// Tune, if not nil, changes the configuration of each node before it is written.
	Tune func(*config.Config)
	// Members, if not nil, changes the members of the convention before it is signed.
	Members func([]hotline.Member)
	// Reader gives each party with nodes the key P1 for a program, with this role. It needs suite
	// 3.
	Reader  hotline.Role
	readers []hotline.Role // see WithReaders
	// FurtherLiaisons gives each party that many liaisons beyond L1 and L2.
	FurtherLiaisons int
	// Age is how long ago the convention, the directories and the officers' keys became valid. Zero
	// means one minute.
	Age time.Duration

	// addrs holds each node's address for the directories. If it is nil, free ports on loopback are
	// used.
	addrs []string
	// guests are further members of the convention, which the caller runs.
	guests []Guest
	// tcp lets each node answer on TCP too, at its address in the directory.
	tcp bool
	// smallPeers gives each party but the first only one node.
	smallPeers bool
	// watchOfficer makes the first party's operator a liaison too.
	watchOfficer bool
}

// Guest is a member of the convention without a Party. It does not name light.Party, because every
// package that can reach that type compiles the generic types of QUIC again.
type Guest struct {
	Code          hotline.Party
	Root          *keys.Private
	SignDirectory func(*hotline.SignedConvention) []byte
}

// Network is a set of parties under one convention. The caller must call Close.
type Network struct {
	Dir       string
	Parties   []*Party
	Offline   *Party // the party without a log; nil if there is none
	Documents *ceremony.Documents

	passphraseFile string
	sensor, tcp    bool
	guests         []Guest
	readers        []hotline.Role
	moreLiaisons   int
	program        []string
	tune           func(*config.Config)
	proxies        *UDPProxies // proxies between the nodes; nil if they connect directly
	starter        *ProcessStarter
	failed         chan error // the first process that exited unexpectedly
	closing        sync.Once
}

// Party is one party: its nodes and its officers.
type Party struct {
	Code     hotline.Party
	Nodes    []*Node
	Officers []*Officer

	dir       string
	territory []string
	root      *keys.Private
}

type post struct {
	name string
	role hotline.Role
}

// posts lists the officers that every party has. Each is named without the party's code: L1 becomes
// XA-L1.
var posts = []post{
	{"A1", hotline.Authority}, {"L1", hotline.Liaison}, {"L2", hotline.Liaison}, {"O1", hotline.Operator},
	{"R1", hotline.Releaser}, {"T1", hotline.Technician}, {"U1", hotline.Auditor},
}

// New returns a network with keys, a convention signed by every party, a directory for each, and
// the configuration of every node. It starts no process.
func New(opt Options) (*Network, error) {
	if opt.Parties+len(opt.guests) < 2 || opt.Parties > MaxParties {
		return nil, fmt.Errorf("%d parties: choose 2 to %d", opt.Parties, MaxParties)
	}
	if !slices.Contains([]int{1, 3, 5}, opt.Nodes) {
		return nil, fmt.Errorf("%d nodes a party: choose 1, 3 or 5", opt.Nodes)
	}
	if _, err := sensor.NewPrefixes(opt.Territory); err != nil {
		return nil, err
	}
	dir, err := EnsureEmptyDir(opt.Dir)
	if err != nil {
		return nil, err
	}
	w := &Network{Dir: dir, passphraseFile: filepath.Join(dir, "passphrase"), sensor: opt.Sensor,
		tcp: opt.tcp, guests: opt.guests, readers: opt.readers, tune: opt.Tune, failed: make(chan error, 1)}
	w.moreLiaisons = opt.FurtherLiaisons
	if opt.Reader != "" {
		w.readers = []hotline.Role{opt.Reader}
	}
	if w.program, err = NodeProgram(opt.Program); err != nil {
		return nil, err
	}
	if err := os.WriteFile(w.passphraseFile, []byte(Passphrase+"\n"), 0o600); err != nil {
		return nil, err
	}
	if opt.Relay {
		w.proxies = NewUDPProxies(0)
	}
	if err := w.makeParties(opt); err != nil {
		return nil, errors.Join(err, w.proxies.Close())
	}
	w.starter = NewProcessStarter()
	return w, nil
}

// NodeProgram returns the program that runs a node: the given one, or else this executable with the
// argument "node".
func NodeProgram(configured []string) ([]string, error) {
	if len(configured) > 0 {
		return configured, nil
	}
	self, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("this program cannot find itself, to run it as a node: %w", err)
	}
	return []string{self, "node"}, nil
}

// makeParties makes every party, and then the documents, which all parties sign.
func (w *Network) makeParties(opt Options) error {
	ports := opt.addrs
	if ports == nil {
		var err error
		if ports, err = FreePorts(opt.Parties * opt.Nodes); err != nil {
			return err
		}
	}
	for i := range opt.Parties {
		p := &Party{Code: PartyCode(i), territory: []string{}}
		if i == 0 {
			p.territory = opt.Territory
		}
		if i == 1 && opt.Sensor {
			p.territory = victimTerritory
		}
		own := ports[i*opt.Nodes : (i+1)*opt.Nodes]
		if opt.smallPeers && i > 0 {
			own = own[:1]
		}
		if err := w.makeParty(p, own); err != nil {
			return fmt.Errorf("make party %s: %w", p.Code, err)
		}
		w.Parties = append(w.Parties, p)
	}
	if opt.watchOfficer {
		w.Parties[0].Officer("O1").furtherRoles = []hotline.Role{hotline.Liaison}
	}
	if opt.Offline {
		w.Offline = &Party{Code: PartyCode(opt.Parties), territory: []string{}}
		if err := w.makeParty(w.Offline, nil); err != nil {
			return fmt.Errorf("make party %s: %w", w.Offline.Code, err)
		}
	}
	if err := w.writeSensorFiles(); err != nil {
		return err
	}
	return w.writeDocumentsAndConfigs(opt, Now()-hotline.Time(cmp.Or(opt.Age, backdated).Milliseconds()))
}

// EnsureEmptyDir creates dir if it is missing, and fails if it holds anything.
func EnsureEmptyDir(dir string) (absDir string, err error) {
	absDir, err = filepath.Abs(dir)
	if err != nil {
		return "", err
	}
	if err := os.MkdirAll(absDir, 0o700); err != nil {
		return "", err
	}
	list, err := os.ReadDir(absDir)
	if err == nil && len(list) > 0 {
		err = fmt.Errorf("%s is not empty: name a directory that is, or that does not exist", absDir)
	}
	return absDir, err
}

// makeParty makes the keys of a party with ops/party/ceremony, and its nodes and officers.
func (w *Network) makeParty(p *Party, addrs []string) error {
	p.dir = filepath.Join(w.Dir, string(p.Code))
	pass, cost := []byte(Passphrase), keys.TestnetCost()
	if err := os.Mkdir(p.dir, 0o700); err != nil {
		return err
	}
	if _, _, err := ceremony.InitParty(p.dir, p.Code, pass, pass, cost); err != nil {
		return err
	}
	var err error
	if p.root, err = keys.Load(filepath.Join(p.dir, ceremony.RootKeyFile), keys.PurposeRoot, pass); err != nil {
		return err
	}
	for i, addr := range addrs {
		n := newNode(w, p, fmt.Sprintf("%s-%d", p.Code, i+1), addr)
		if w.proxies != nil {
			if n.Addr, err = w.addProxy(n); err != nil {
				return err
			}
			addr = n.Addr
		}
		if _, err := ceremony.NewNode(KeyDir(n), n.Name, addr, filepath.Join(p.dir, ceremony.GroupDir),
			pass, cost); err != nil {
			return err
		}
		p.Nodes = append(p.Nodes, n)
	}
	all := slices.Clone(posts)
	for i := range w.moreLiaisons {
		all = append(all, post{fmt.Sprint("L", i+3), hotline.Liaison})
	}
	for i, role := range w.readers {
		if len(addrs) > 0 {
			all = append(all, post{fmt.Sprint("P", i+1), role})
		}
	}
	for _, post := range all {
		o := &Officer{Name: string(p.Code) + "-" + post.name, Role: post.role, Party: p}
		o.Home = filepath.Join(p.dir, o.Name)
		if _, err := ceremony.NewOfficer(o.Home, o.Name, keys.Ed25519, pass, cost); err != nil {
			return err
		}
		if o.key, err = keys.Load(filepath.Join(o.Home, o.Name+ceremony.KeyExt), keys.PurposeOfficer,
			pass); err != nil {
			return err
		}
		p.Officers = append(p.Officers, o)
	}
	return nil
}

// backdated is the default age of documents and officers' keys, which tolerates a clock that is
// slightly behind.
const backdated = time.Minute

// allParties returns every party of the convention.
func (w *Network) allParties() []*Party {
	if w.Offline == nil {
		return w.Parties
	}
	return append(slices.Clone(w.Parties), w.Offline)
}

// writeDocumentsAndConfigs creates the convention and each party's directory, signed and valid from
// the given time, and writes the settings of nodes and officers.
func (w *Network) writeDocumentsAndConfigs(opt Options, validFrom hotline.Time) error {
	c := hotline.Convention{Name: "Convention on early warning, test network", Overlap: time.Hour.Milliseconds(),
		Amend: hotline.Share{Num: 2, Den: 3}, Terms: opt.Terms, Suite: opt.Suite, Witnesses: 7,
		Questions: DemoQuestions(), Always: []string{"health", "nuclear"}}
	if opt.Suite >= hotline.Suite3 {
		c.Translations = demoTranslations
	}
	for _, p := range w.allParties() {
		c.Parties = append(c.Parties, hotline.Member{Party: p.Code, Root: p.root.Public()})
	}
	for _, p := range w.guests {
		c.Parties = append(c.Parties, hotline.Member{Party: p.Code, Root: p.Root.Public()})
	}
	if opt.Members != nil {
		opt.Members(c.Parties)
	}
	if err := w.signDocuments(c, validFrom); err != nil {
		return err
	}
	for _, p := range w.allParties() {
		if err := errors.Join(w.writeSettings(p), w.writeFilesForJobs(p)); err != nil {
			return err
		}
	}
	return nil
}

// signDocuments replaces the network's documents by a new convention and a first directory for each
// party, all signed and valid from the given time.
func (w *Network) signDocuments(c hotline.Convention, at hotline.Time) error {
	c.ValidFrom = at
	signed, err := w.SignConvention(c, nil)
	if err != nil {
		return fmt.Errorf("convention: %w", err)
	}
	w.Documents = &ceremony.Documents{}
	if err := w.Documents.Add(signed.Raw); err != nil {
		return err
	}
	for _, p := range w.allParties() {
		if _, err := w.SignDirectory(p, DirectoryDraft(p, 1), at); err != nil {
			return fmt.Errorf("directory of %s: %w", p.Code, err)
		}
	}
	for _, p := range w.guests {
		if err := w.Documents.Add(p.SignDirectory(signed)); err != nil {
			return fmt.Errorf("directory of %s: %w", p.Code, err)
		}
	}
	dir := filepath.Join(w.Dir, "documents")
	return errors.Join(os.RemoveAll(dir), w.Documents.Store(dir))
}

// SignConvention has every party sign a version of the convention. before is nil for the first.
func (w *Network) SignConvention(c hotline.Convention,
	before *hotline.SignedConvention) (*hotline.SignedConvention, error) {
	draft, err := ceremony.DraftConvention(c, before, nil, c.ValidFrom)
	if err != nil {
		return nil, err
	}
	var roots []*keys.Private
	for _, p := range w.allParties() {
		roots = append(roots, p.root)
	}
	for _, p := range w.guests {
		roots = append(roots, p.Root)
	}
	// Each party signs a blank copy, because signing first verifies all signatures that are there.
	blank := slices.Clone(draft.Signers)
	for _, root := range roots {
		own := *draft
		own.Signers = slices.Clone(blank)
		if err := ceremony.SignConvention(&own, root); err != nil {
			return nil, err
		}
		i := slices.IndexFunc(own.Signers, func(s ceremony.ConventionSigner) bool { return len(s.Signature) > 0 })
		draft.Signers[i] = own.Signers[i]
	}
	return draft.Finish(before)
}

// DirectoryDraft returns the party's directory with this number as an unsigned draft.
func DirectoryDraft(p *Party, number uint64) (draft *ceremony.Page) {
	draft = &ceremony.Page{Party: string(p.Code), Number: number, Group: filepath.Join(p.dir, ceremony.GroupDir)}
	if len(p.Nodes) == 0 {
		draft.Post = "embassy of " + string(p.Code)
	}
	for _, n := range p.Nodes {
		draft.Nodes = append(draft.Nodes, filepath.Join(KeyDir(n), n.Name+ceremony.PublicExt))
	}
	for _, o := range p.Officers {
		draft.Officers = append(draft.Officers,
			ceremony.PageOfficer{Key: filepath.Join(o.Home, o.Name+ceremony.PublicExt),
				Roles: append([]string{string(o.Role)}, hotline.Strings(o.furtherRoles)...)})
	}
	return draft
}

// ArchiveDir returns the directory in which the officers of a party without a log keep
// their statements.
func ArchiveDir(p *Party) string { return filepath.Join(p.dir, "archive") }

// SignDirectory signs a draft directory with the party's root key, and adds it to the network's
// documents.
func (w *Network) SignDirectory(p *Party, draft *ceremony.Page, at hotline.Time) ([]byte, error) {
	d, err := ceremony.DraftDirectory(draft, at)
	if err != nil {
		return nil, err
	}
	signed, err := ceremony.SignDirectory(d, w.Documents, p.root)
	if err != nil {
		return nil, err
	}
	return signed.Raw, w.Documents.Add(signed.Raw)
}

// writeSettings writes the configuration of a party's nodes and the settings of its officers.
func (w *Network) writeSettings(p *Party) error {
	for _, n := range p.Nodes {
		c := w.NodeConfig(p, n)
		if len(p.Nodes) > 1 {
			if err := node.Found(c); err != nil {
				return err
			}
		}
		if err := writeTOML(n.config, c); err != nil {
			return err
		}
	}
	directory := w.Documents.Directory(p.Code)
	for i, o := range p.Officers {
		o.documents = w.Documents
		for j := range directory.Nodes {
			// Officers try the nodes in different orders, so that every node of a group serves a
			// desk.
			n := &directory.Nodes[(i+j)%len(directory.Nodes)]
			o.nodes = append(o.nodes, desk.Node{Name: n.Name, Addr: n.Addr, Key: n.Key})
		}
		if err := w.Documents.Store(filepath.Join(o.Home, "documents")); err != nil {
			return err
		}
		profile := struct {
			Party      string   `toml:"party"`
			Officer    string   `toml:"officer"`
			Key        string   `toml:"key"`
			Passphrase string   `toml:"passphrase"`
			Documents  string   `toml:"documents"`
			Convention string   `toml:"convention"`
			Prefixes   []string `toml:"prefixes"`
			Sealing    string   `toml:"sealing,omitempty"`
			SealedPass string   `toml:"sealing_passphrase,omitempty"`
			Archive    string   `toml:"archive,omitempty"`
		}{Party: string(p.Code), Officer: o.Name, Key: o.Name + ceremony.KeyExt,
			Passphrase: "file:" + w.passphraseFile, Documents: "documents",
			Convention: w.Documents.Convention().ID.String(), Prefixes: p.territory}
		if p == w.Offline {
			profile.Sealing, profile.SealedPass, profile.Archive = filepath.Join(p.dir, ceremony.GroupDir,
				"sealing"+ceremony.KeyExt), profile.Passphrase, ArchiveDir(p)
		}
		if err := writeTOML(filepath.Join(o.Home, "profile.toml"), profile); err != nil {
			return err
		}
	}
	return nil
}

// electionTimeout is the group's heartbeat and election timeout, and diskTimeout the timeout of a
// disk write. Both exceed the defaults, because all nodes share one machine's cores and disk, and a
// slow leader should not be deposed.
const (
	electionTimeout = time.Second
	diskTimeout     = time.Minute
)

// NodeConfig returns the configuration of a node.
func (w *Network) NodeConfig(p *Party, n *Node) *config.Config {
	c := config.Default()
	c.Party, c.Node, c.Data, c.Listen = string(p.Code), n.Name, DataDir(n), n.listen
	c.Documents = filepath.Join(w.Dir, "documents")
	c.Keys = config.Keys{Dir: KeyDir(n), Passphrase: "file:" + w.passphraseFile}
	c.Group.Heartbeat.Duration, c.Group.Election.Duration = electionTimeout, electionTimeout
	c.Group.DiskWait.Duration = diskTimeout
	if w.tcp {
		c.ListenTCP = n.Addr
	}
	if w.sensor && n == w.Parties[1].Nodes[0] {
		c.Territory = config.Territory{Prefixes: p.territory, Parties: filepath.Join(w.Dir, "networks")}
		c.Sensors = []config.Sensor{{Name: "border", Kind: sensor.SourceSuricata, File: w.Feed()}}
	}
	if w.tune != nil {
		w.tune(c)
	}
	return c
}

// Feed is the file that the second party's sensor writes, in Suricata's EVE format.
func (w *Network) Feed() string { return filepath.Join(w.Dir, "sensor", "eve.json") }

// writeSensorFiles writes the networks of every party, and the empty file of the second party's
// sensor.
func (w *Network) writeSensorFiles() error {
	if !w.sensor {
		return nil
	}
	lists := filepath.Join(w.Dir, "networks")
	for _, dir := range []string{lists, filepath.Dir(w.Feed())} {
		if err := os.Mkdir(dir, 0o700); err != nil {
			return err
		}
	}
	for _, p := range w.Parties {
		text := strings.Join(p.territory, "\n") + "\n"
		if err := os.WriteFile(filepath.Join(lists, string(p.Code)+".txt"), []byte(text), 0o600); err != nil {
			return err
		}
	}
	return os.WriteFile(w.Feed(), nil, 0o600)
}

func writeTOML(path string, v any) error {
	b, err := toml.Marshal(v)
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return os.WriteFile(path, b, 0o600)
}

// Party returns the party with this code, or nil.
func (w *Network) Party(code hotline.Party) *Party {
	for _, p := range w.Parties {
		if p.Code == code {
			return p
		}
	}
	return nil
}

// Officer returns the officer with a post, the part of the role name after the party's code, such
// as "L1"; or nil.
func (p *Party) Officer(post string) *Officer {
	for _, o := range p.Officers {
		if o.Name == string(p.Code)+"-"+post {
			return o
		}
	}
	return nil
}

// Nodes returns the nodes of all parties.
func (w *Network) Nodes() (list []*Node) {
	for _, p := range w.Parties {
		list = append(list, p.Nodes...)
	}
	return list
}

// Start runs every node and waits until each accepts connections.
func (w *Network) Start(ctx context.Context) error {
	list := w.Nodes()
	return ForEachConcurrently(ctx, len(list), len(list),
		func(ctx context.Context, i int) error { return list[i].Start(ctx) })
}

// Failed returns a channel that receives the error of the first process to exit unexpectedly.
func (w *Network) Failed() <-chan error { return w.failed }

func (w *Network) reportNodeFailure(err error) {
	select {
	case w.failed <- err:
	default: // only the first error is kept
	}
}

// RunWhileNodesUp runs f, and cancels it if a node exits unexpectedly; the error then starts with
// the node's reason. Otherwise f would wait for the dead node and report only a timeout.
func (w *Network) RunWhileNodesUp(ctx context.Context, f func(ctx context.Context) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	done := make(chan error, 1)
	go func() { done <- f(ctx) }() // The function waits for this goroutine before it returns.
	select {
	case err := <-done:
		select {
		case ended := <-w.failed: // A node may have exited at the same moment as f returned.
			return errors.Join(ended, err)
		default:
			return err
		}
	case ended := <-w.failed:
		cancel(ended)
		return errors.Join(ended, <-done)
	}
}

// Close ends all connections and processes and waits for them. It keeps the directory.
func (w *Network) Close() error {
	var err error
	w.closing.Do(func() {
		for _, p := range w.Parties {
			for _, o := range p.Officers {
				Disconnect(o)
			}
		}
		list := w.Nodes()
		stopped := ForEachConcurrently(context.Background(), len(list), len(list),
			func(_ context.Context, i int) error { return list[i].Stop() })
		w.starter.Close()
		err = errors.Join(stopped, w.proxies.Close())
	})
	return err
}

// CloseAndAttachLogTails closes the network. If err is not nil, it is returned with the last lines
// of each node's log.
func (w *Network) CloseAndAttachLogTails(err error) error {
	if err != nil {
		err = fmt.Errorf("%w\n%s", err, w.Tails())
	}
	return errors.Join(err, w.Close())
}

// Now returns the time as statements hold it.
func Now() hotline.Time { return hotline.TimeOf(time.Now()) }

// OtherNodes returns the nodes of the party without n.
func OtherNodes(p *Party, n *Node) []*Node {
	return slices.DeleteFunc(slices.Clone(p.Nodes), func(other *Node) bool { return other == n })
}

// OtherNode returns a node of the party other than n. The party must have one.
func OtherNode(p *Party, n *Node) *Node { return OtherNodes(p, n)[0] }

// WriteBackwardCompatibleConfig writes a configuration with keys that every release knows.
func WriteBackwardCompatibleConfig(n *Node) error {
	c := n.network.NodeConfig(n.party, n)
	return writeTOML(n.config,
		map[string]any{"party": c.Party, "node": c.Node, "data": c.Data, "listen": c.Listen, "documents": c.Documents,
			"keys":  map[string]any{"dir": c.Keys.Dir, "passphrase": c.Keys.Passphrase},
			"group": map[string]any{"heartbeat": c.Group.Heartbeat.String(), "election": c.Group.Election.String()}})
}

// HasSensor reports whether the network was made with Options.Sensor.
func (w *Network) HasSensor() bool { return w.sensor }

// StartProcess starts a process from the thread that starts the nodes.
func (w *Network) StartProcess(c *exec.Cmd) error { return w.starter.RunOnLockedThread(c.Start) }
