package main

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"

	"golang.org/x/term"

	"example.org/hotline/cmd/internal/tty"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/terminal"
)

// promptPassphrase reads a passphrase from the terminal that started the program, without showing
// it. Input and output may be pipes.
func promptPassphrase(label string) ([]byte, error) {
	keyboard, err := tty.OpenKeyboard()
	if err != nil {
		return nil, errors.New("there is no terminal to ask on, use --passphrase file:PATH or credential:NAME")
	}
	defer keyboard.Close()
	screen, err := tty.OpenScreen()
	if err != nil {
		return nil, fmt.Errorf("write to the terminal: %w", err)
	}
	defer screen.Close()
	fd := int(keyboard.Fd())
	before, err := term.GetState(fd)
	if err != nil {
		return nil, fmt.Errorf("read from the terminal: %w", err)
	}
	fmt.Fprintf(screen, "%s: ", label)
	pass, err := readInterruptibly(func() { _ = term.Restore(fd, before) },
		func() ([]byte, error) { return term.ReadPassword(fd) })
	fmt.Fprintln(screen)
	if err != nil {
		return nil, fmt.Errorf("read from the terminal: %w", err)
	}
	return pass, nil
}

// readInterruptibly calls read, which may block on a terminal or a pipe. On an interrupt it runs
// onInterrupt and exits the program, because such a read cannot be cancelled.
func readInterruptibly[T any](onInterrupt func(), read func() (T, error)) (T, error) {
	broken, over := make(chan os.Signal, 1), make(chan struct{})
	signal.Notify(broken, syscall.SIGINT, syscall.SIGTERM)
	defer signal.Stop(broken)
	var wait sync.WaitGroup
	defer wait.Wait()
	defer close(over)
	wait.Go(func() {
		select {
		case <-broken:
			onInterrupt()
			os.Exit(exitInterrupted)
		case <-over:
		}
	})
	return read()
}

// maxAnswer limits a typed answer, in bytes. It is the size of the terminal driver's line buffer.
const maxAnswer = 4096

// writeWrappedText prints each text that is not empty, within the width of the terminal.
func writeWrappedText(p *terminal.Sheet, texts ...string) {
	for _, text := range texts {
		if p.Columns > 0 && !strings.Contains(text, "\u2068") {
			// a Unicode bidi isolate must not span lines
			text = strings.Join(terminal.Wrap(text, max(p.Columns-1, 10)), "\n")
		}
		if text != "" {
			p.Line(text)
		}
	}
}

// promptForYes returns an error unless the standard input answers y or yes.
func (a *app) promptForYes(question string) error {
	answer, err := a.readLine(question)
	if err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	return requireYes(answer)
}

// yesOrNo has the meaning of each answer to a yes-or-no question.
var yesOrNo = map[string]string{"y": "yes", "yes": "yes", "n": "no", "no": "no"}

// requireYes returns an error unless the answer is y or yes.
func requireYes(answer string) error {
	if yesOrNo[strings.ToLower(answer)] != "yes" {
		return officer.Refuse(officer.CodeStopped, "nothing was signed", "not confirmed")
	}
	return nil
}

// readLineOrFail prompts for one line. At end of input it returns the error ended.
func (a *app) readLineOrFail(question string, ended error) (string, error) {
	answer, err := a.readLine(question)
	if !errors.Is(err, io.EOF) {
		return answer, err
	}
	if answer == "" {
		return "", ended
	}
	return answer, nil
}

// readLine prints a question and returns one trimmed line of standard input. Terminals truncate
// long lines silently, so it asks again if the line reaches maxAnswer.
func (a *app) readLine(question string) (string, error) {
	defer a.act.Forget() // the group goes on while the officer thinks
	if a.lines == nil {
		// all prompts share one reader, because it reads ahead
		a.lines = bufio.NewReaderSize(a.in, maxAnswer)
	}
	read := func() ([]byte, error) {
		return readInterruptibly(func() { fmt.Fprintln(a.err) },
			func() ([]byte, error) { return a.lines.ReadSlice('\n') })
	}
	for {
		fmt.Fprint(a.err, question)
		line, err := read()
		if len(line) < maxAnswer {
			return strings.TrimSpace(string(line)), err
		}
		for errors.Is(err, bufio.ErrBufferFull) {
			_, err = read()
		}
		fmt.Fprintln(a.err, a.readerCodebook().Text("terminal.line-too-long"))
		if err != nil {
			return "", err
		}
	}
}

// isInteractive reports whether a person can answer questions: input and errors are a terminal, and
// no program reads the output as JSON.
func (a *app) isInteractive() bool {
	for _, stream := range []any{a.in, a.err} {
		if f, ok := stream.(*os.File); !ok || !term.IsTerminal(int(f.Fd())) {
			return false
		}
	}
	return !a.json
}
