package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/fxamacker/cbor/v2"
	"github.com/rogpeppe/go-internal/testscript"
	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/fault"
	_ "example.org/hotline/testnet/quick"
)

// packageDir is the directory in which the tests start.
var packageDir string

// TestMain puts this program on PATH as hotline. Started by that name, it is the command.
func TestMain(m *testing.M) {
	if strings.TrimSuffix(filepath.Base(os.Args[0]), ".exe") == "hotline" {
		main()
	}
	check := func(err error) {
		if err != nil {
			panic(err)
		}
	}
	// Most tests wait for daemons, so more run at a time than there are cores.
	check(flag.Set("test.parallel", "4"))
	self, err := os.Executable()
	check(err)
	packageDir, err = os.Getwd()
	check(err)
	bin, err := os.MkdirTemp("", "hotline")
	check(err)
	defer os.RemoveAll(bin)
	check(os.Symlink(self, filepath.Join(bin, "hotline")))
	check(os.Setenv("PATH", bin+string(filepath.ListSeparator)+os.Getenv("PATH")))
	check(os.Setenv("GORACE", os.Getenv("GORACE")+" atexit_sleep_ms=0")) // or each process lingers a second
	m.Run()
}

// newRootCmd returns the command tree, connected to the standard streams.
func newRootCmd() *cobra.Command { return newRootCmdOf(cli.NewApp(os.Stdin, os.Stdout, os.Stderr)) }

// TestCeremony runs the scripts in testdata: commands without a network, their output and exit
// codes.
func TestCeremony(t *testing.T) {
	runScripts(t, ".", testscript.Params{
		Setup: func(env *testscript.Env) error {
			env.Setenv("HOTLINE_HOME", env.WorkDir)
			env.Setenv("P", "--passphrase=file:"+env.WorkDir+"/secret")
			return os.WriteFile(env.WorkDir+"/secret", []byte("a passphrase of five words\n"), 0o600)
		},
		Cmds: map[string]func(ts *testscript.TestScript, neg bool, args []string){"forge": forge},
	})
}

// forge HOW IN OUT makes a bad copy of a signed document: without its last signature (strip), or
// with its first one twice (double).
func forge(ts *testscript.TestScript, _ bool, args []string) {
	if len(args) != 3 {
		ts.Fatalf("usage: forge HOW IN OUT")
	}
	var tag cbor.RawTag
	ts.Check(cbor.Unmarshal([]byte(ts.ReadFile(args[1])), &tag))
	var message, signatures []cbor.RawMessage
	ts.Check(cbor.Unmarshal(tag.Content, &message))
	ts.Check(cbor.Unmarshal(message[3], &signatures))
	switch args[0] {
	case "strip":
		signatures = signatures[:len(signatures)-1]
	case "double":
		signatures = append(signatures, signatures[0])
	default:
		ts.Fatalf("there is no forgery %q", args[0])
	}
	var err error
	message[3], err = cbor.Marshal(signatures)
	ts.Check(err)
	tag.Content, err = cbor.Marshal(message)
	ts.Check(err)
	raw, err := cbor.Marshal(tag)
	ts.Check(err)
	ts.Check(os.WriteFile(ts.MkAbs(args[2]), raw, 0o644))
}

// TestEveryVerbIsDescribed: a man page and a completion are only as good as the words in them.
func TestEveryVerbIsDescribed(t *testing.T) {
	var walk func(cmd *cobra.Command)
	walk = func(cmd *cobra.Command) {
		if cmd.Short == "" || cmd.RunE == nil && cmd.Run == nil && !cmd.HasSubCommands() && cmd.Long == "" {
			t.Errorf("%s has no description or does nothing", cmd.CommandPath())
		}
		for _, child := range cmd.Commands() {
			walk(child)
		}
	}
	walk(newRootCmd())
}

// TestFailureIsOneLine: people and scripts get one line for any error, with the code first and the
// hint last.
func TestFailureIsOneLine(t *testing.T) {
	err := errors.Join(errors.New("first\nsecond"), fmt.Errorf("a.cbor: %w", hotline.Refuse(hotline.CodeNeed, "version 2 is\tmissing")))
	var b strings.Builder
	f := fault.ExplainFile(err)
	f.Write(&b, false)
	if want := "hotline: need: first second a.cbor: version 2 is missing; put the documents before it beside it, then try again\n"; b.String() != want {
		t.Errorf("got  %q\nwant %q", b.String(), want)
	}
	b.Reset()
	f.Write(&b, true)
	if !strings.HasPrefix(b.String(), `{"error":{"code":"need","text":"first\nsecond`) || strings.Count(b.String(), "\n") != 1 {
		t.Errorf("as JSON: %q", b.String())
	}
}

// TestNewPassphraseIsTypedTwice: a slip of the finger would lock a root key for ever.
func TestNewPassphraseIsTypedTwice(t *testing.T) {
	typed := []string{"one", "two", "same", "same"}
	var asked []string
	a := &cli.App{Out: io.Discard, Err: io.Discard, Passphrase: "prompt", AskSecret: func(label string) ([]byte, error) {
		asked = append(asked, label)
		return []byte(typed[len(asked)-1]), nil
	}}
	if _, err := a.ReadNewPassphrase("prompt", "passphrase of the root key"); err == nil || fault.Explain(err).Code != "passphrase" {
		t.Errorf("two that differ are answered with %v", err)
	}
	pass, err := a.ReadNewPassphrase("prompt", "passphrase")
	if err != nil || string(pass) != "same" {
		t.Errorf("got %q, %v", pass, err)
	}
	if want := "new passphrase of the root key|the same again|new passphrase|the same again"; strings.Join(asked, "|") != want {
		t.Errorf("asked %q", asked)
	}
}
