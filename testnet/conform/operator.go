package conform

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// request is something that the implementation's owner must do.
type request struct {
	verb  string // the first argument of the command
	words string // for a person; a format for the other arguments
}

var (
	askRoot        = request{"root", "Make a party, and write the public file of its root key to %s"}
	askSign        = request{"sign", "Add your signature to the draft %s"}
	askDirectory   = request{"directory", "Under the convention %s, sign a directory with a node at %s. Write it to %s"}
	askStart       = request{"start", "Start your node. The documents are in %s"}
	askAcknowledge = request{"acknowledge", "Acknowledge this alert now: %s"}
	askAlert       = request{"alert", "Send a FLASH alert to %s now."}
	askStop        = request{"stop", "Kill your node. Keep its files."}
	askExport      = request{"export", "Write a full export of your log to the new folder %s"}
)

// Only optional checks make these requests.
var (
	askContacts = request{"contacts", "Send your telephone numbers to %s."}
	askNetworks = request{"networks", "Send your list of networks to %s."}
	askLists    = request{"lists", "Write the numbers and networks of %s that count now, one a line, to %s"}
	askFetch    = request{"fetch", "If your program gives you the file of the evidence %s, save it as %s"}
	askBackup   = request{"backup", "Keep a copy of your stopped node's files."}
	askRestore  = request{"restore", "Replace your stopped node's files with that copy."}
)

// operator passes requests to the command or the person.
type operator struct {
	*Tester
	lines   *bufio.Scanner
	running bool // the node may be running
}

func newOperator(t *Tester) *operator { return &operator{Tester: t, lines: bufio.NewScanner(t.In)} }

// do returns when the request has been fulfilled.
func (o *operator) do(ctx context.Context, r request, args ...any) error {
	if r == askStart || r == askStop {
		o.running = r == askStart
	}
	if o.Command == "" {
		return o.askPerson(ctx, fmt.Sprintf(r.words, args...))
	}
	words := []string{r.verb}
	for _, arg := range args {
		words = append(words, fmt.Sprint(arg))
	}
	return expected(fmt.Sprintf("%s %s to succeed", o.Command, r.verb), o.runCommand(ctx, words))
}

func (o *operator) askPerson(ctx context.Context, text string) error {
	fmt.Fprintf(o.Out, "\n%s\nThen press Enter.\n", text)
	read := make(chan bool, 1)
	// A read of a terminal cannot be interrupted. If ctx ends first, so does the run.
	go func() { read <- o.lines.Scan() }()
	select {
	case ok := <-read:
		if !ok {
			return expected("Enter", errors.New("the end of the input: use a terminal, or give --command"))
		}
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

func (o *operator) runCommand(ctx context.Context, args []string) error {
	// A pipe would be held open by the node that the command leaves running.
	log, err := os.OpenFile(filepath.Join(o.Dir, "commands.log"), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		return err
	}
	defer log.Close()
	ctx, cancel := context.WithTimeout(ctx, o.Wait)
	defer cancel()
	cmd := exec.CommandContext(ctx, o.Command, args...)
	cmd.Stdout, cmd.Stderr = log, log
	fmt.Fprintln(log, "$", cmd)
	if err = cmd.Run(); err == nil {
		return nil
	}
	if ctx.Err() != nil {
		err = fmt.Errorf("no end within %v", o.Wait)
	}
	return fmt.Errorf("%w; its output is in %s", err, log.Name())
}

// finish has the node stopped, also after an interrupt.
func (o *operator) finish(ctx context.Context) error {
	switch {
	case !o.running:
		return nil
	case o.Command == "":
		fmt.Fprintln(o.Out, "\nYou can stop your node now.")
		return nil
	}
	return o.do(context.WithoutCancel(ctx), askStop)
}
