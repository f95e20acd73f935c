package cli

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"sync"
	"syscall"

	"golang.org/x/term"

	"example.org/hotline/cmd/internal/tty"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/fault"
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
	pass, err := ReadInterruptibly(func() { _ = term.Restore(fd, before) },
		func() ([]byte, error) { return term.ReadPassword(fd) })
	fmt.Fprintln(screen)
	if err != nil {
		return nil, fmt.Errorf("read from the terminal: %w", err)
	}
	return pass, nil
}

// ExitInterrupted is the exit code after an interrupt: 128 + SIGINT, as shells report it.
const ExitInterrupted = 130

// ReadInterruptibly calls read, which may block on a terminal or a pipe. On an interrupt it runs
// onInterrupt and exits the program, because such a read cannot be cancelled.
func ReadInterruptibly[T any](onInterrupt func(), read func() (T, error)) (T, error) {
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
			os.Exit(ExitInterrupted)
		case <-over:
		}
	})
	return read()
}

// MaxAnswer limits a typed answer, in bytes. It is the size of the terminal driver's line buffer.
const MaxAnswer = 4096

// WriteWrappedText prints each text that is not empty, within the width of the terminal.
func WriteWrappedText(p *terminal.Sheet, texts ...string) {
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

// PromptForYes returns an error unless the standard input answers y or yes.
func (a *App) PromptForYes(question string) error {
	answer, err := a.ReadLine(question)
	if err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	return RequireYes(answer)
}

// YesOrNo has the meaning of each answer to a yes-or-no question.
var YesOrNo = map[string]string{"y": "yes", "yes": "yes", "n": "no", "no": "no"}

// RequireYes returns an error unless the answer is y or yes.
func RequireYes(answer string) error {
	if YesOrNo[strings.ToLower(answer)] != "yes" {
		return fault.Refuse(fault.CodeStopped, "nothing was signed", "not confirmed")
	}
	return nil
}

// ReadLineOrFail prompts for one line. At end of input it returns the error ended.
func (a *App) ReadLineOrFail(question string, ended error) (string, error) {
	answer, err := a.ReadLine(question)
	if !errors.Is(err, io.EOF) {
		return answer, err
	}
	if answer == "" {
		return "", ended
	}
	return answer, nil
}

// ReadLine prints a question and returns one trimmed line of standard input. Terminals truncate
// long lines silently, so it asks again if the line reaches MaxAnswer.
func (a *App) ReadLine(question string) (string, error) {
	defer a.act.Forget() // the group goes on while the officer thinks
	if a.lines == nil {
		// all prompts share one reader, because it reads ahead
		a.lines = bufio.NewReaderSize(a.In, MaxAnswer)
	}
	read := func() ([]byte, error) {
		return ReadInterruptibly(func() { fmt.Fprintln(a.Err) },
			func() ([]byte, error) { return a.lines.ReadSlice('\n') })
	}
	for {
		fmt.Fprint(a.Err, question)
		line, err := read()
		if len(line) < MaxAnswer {
			return strings.TrimSpace(string(line)), err
		}
		for errors.Is(err, bufio.ErrBufferFull) {
			_, err = read()
		}
		fmt.Fprintln(a.Err, a.ReaderCodebook().Text("terminal.line-too-long"))
		if err != nil {
			return "", err
		}
	}
}

// IsInteractive reports whether a person can answer questions: input and errors are a terminal, and
// no program reads the output as JSON.
func (a *App) IsInteractive() bool {
	for _, stream := range []any{a.In, a.Err} {
		if f, ok := stream.(*os.File); !ok || !term.IsTerminal(int(f.Fd())) {
			return false
		}
	}
	return !a.JSON
}

// AskOfficer prompts for the passphrase or PIN of a session's key.
func (a *App) AskOfficer(label string) ([]byte, error) {
	a.hasAsked = true
	return a.AskSecret(label)
}

// IsAttended reports whether a person is there to answer a question. A terminal alone does not show
// that, because a script can inherit a terminal and an unlocked key. So somebody must also have
// typed a passphrase or PIN in this run. For a command without an officer's session, such as one
// that uses the root key, it is enough that it is set to prompt for the passphrase. The root key is
// never left unlocked.
func (a *App) IsAttended() bool {
	return a.IsInteractive() && (a.hasAsked || !a.hasSession && a.Passphrase == "prompt")
}

// PromptLine prompts for one line. At end of input it returns an error, so that nothing is signed.
func (a *App) PromptLine(question string) (string, error) {
	return a.ReadLineOrFail(question,
		fault.Refuse(fault.CodeStopped, "nothing was signed", "the input ended at a question"))
}

// MaxMenuItems limits how many choices a prompt lists at once.
const MaxMenuItems = 15

// PickFromMenu shows a numbered menu and returns the index of the choice; an empty answer selects
// the first. For anything but a number on the menu it returns -1 and the answer.
func (s *Session) PickFromMenu(p *terminal.Sheet, title, hint string,
	lines []string) (index int, typedText string, err error) {
	fmt.Fprintln(p, title)
	typedText = "+"
	for shown := 0; typedText == "+"; {
		for end := min(len(lines), shown+MaxMenuItems); shown < end; shown++ {
			fmt.Fprintf(p, "  %2d  %s\n", shown+1, p.Short(lines[shown], 6))
		}
		if rest := len(lines) - shown; rest > 0 {
			fmt.Fprintln(p, p.Text("terminal.further", "count", strconv.Itoa(rest)))
		}
		if typedText, err = s.PromptLine(hint + "[1] > "); err != nil {
			return -1, "", err
		}
	}
	if n, err := strict.Number(cmp.Or(typedText, "1")); err == nil && n >= 1 && n <= len(lines) {
		return n - 1, "", nil
	}
	return -1, typedText, nil
}
