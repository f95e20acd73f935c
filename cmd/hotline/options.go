package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/cmd/hotline/internal/signing"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/input/strict"
)

// normalizeFlagValues normalises the value of every flag that is set. "--text -" is read from
// stdin. For each time without a zone, it writes the assumed zone to warnings.
func normalizeFlagValues(cmd *cobra.Command, stdin io.Reader, warnings io.Writer) error {
	all := []error{signing.ReadObservationsFile(cmd, stdin), signing.AddMappings(cmd)}
	cmd.Flags().Visit(func(f *pflag.Flag) {
		canonicalize := cli.FlagValueNormalizer(f.Name)
		if canonicalize == nil || f.Name == "from" && cmd.Name() == "detect" {
			return
		}
		isOfForm := f.Name != schema.Until || cmd.Name() == hotline.KindAdvanceNotice.String() // other verbs have an --until
		isEnd := isOfForm && schema.ByFlag(f.Name).IsEnd
		if isEnd && strict.DateOnly(f.Value.String()) != "" {
			return // the form must see it as typed, because it means the end of that day
		}
		if err := normalizeFlagValue(f, canonicalize, stdin, warnings, signing.RefusesContentLater(cmd)); err != nil {
			all = append(all, fmt.Errorf("--%s: %w", f.Name, err))
		}
	})
	if err := errors.Join(all...); err != nil {
		return cli.NewUsageError("%v", err)
	}
	return nil
}

// normalizeFlagValue normalises one flag. If keepsUnfit is set, a text that is too long or in no
// known encoding stays as it is, for the command to refuse.
func normalizeFlagValue(f *pflag.Flag, canonicalize func(string) (string, error), stdin io.Reader,
	warnings io.Writer, keepsUnfit bool) error {
	if list, ok := f.Value.(pflag.SliceValue); ok {
		texts := list.GetSlice()
		for i := range texts {
			var err error
			if texts[i], err = canonicalize(texts[i]); err != nil {
				return err
			}
		}
		return list.Replace(texts)
	}
	raw := f.Value.String()
	if raw == "" {
		return nil
	}
	if f.Name == schema.Text {
		var err error
		if raw, err = readTextFlag(raw, stdin); err != nil {
			return err
		}
	}
	text, err := canonicalize(raw)
	if len(raw) > hotline.MaxStatement && f.Value.String() == "-" {
		err = fmt.Errorf("the standard input is longer than %d bytes: send a shorter text", hotline.MaxStatement)
	}
	if err != nil && !keepsUnfit {
		return err
	} else if err != nil {
		text = raw
	}
	if _, zoned, err := strict.Time(raw); err == nil && !zoned && strings.HasSuffix(text, "Z") {
		fmt.Fprintf(warnings, "--%s %s names no zone: taken as UTC, %s\n", f.Name, raw, text)
	}
	if v, ok := f.Value.(*singleValue); ok {
		return v.Value.Set(text)
	}
	return f.Value.Set(text)
}

// singleValue refuses a second value for an option that takes one. Package pflag would keep the
// last value and drop the first: with --to XB --to XC, XB would hear nothing.
type singleValue struct {
	pflag.Value
	first *string
}

func (v *singleValue) Set(text string) error {
	if v.first != nil && *v.first != text {
		return errors.New("the option takes one value, and has another already: give it once")
	}
	v.first = &text
	return v.Value.Set(text)
}

// rejectRepeatedFlags applies singleValue to the options of a command. The options of all commands,
// such as --home, stay as they are, so that a command line can override a shell alias.
func rejectRepeatedFlags(cmd *cobra.Command) {
	if !cmd.HasParent() {
		return
	}
	wrap := func(f *pflag.Flag) {
		_, wrapped := f.Value.(*singleValue)
		_, many := f.Value.(pflag.SliceValue)
		many = many || f.Name == cli.AllowFlag
		if !wrapped && !many && f.NoOptDefVal == "" && cmd.Root().PersistentFlags().Lookup(f.Name) != f {
			f.Value = &singleValue{Value: f.Value}
		}
	}
	cmd.Flags().VisitAll(wrap)
	cmd.PersistentFlags().VisitAll(wrap)
}

// readTextFlag returns the words of --text, or the standard input for -. It reads one byte more
// than a statement can hold.
func readTextFlag(flagValue string, stdin io.Reader) (string, error) {
	if path, ok := strings.CutPrefix(flagValue, "@"); ok {
		if _, err := os.Stat(path); err == nil {
			return "", fmt.Errorf("%q would be sent as it stands: write --text - and give the file as standard input", flagValue)
		}
	}
	if flagValue != "-" {
		return flagValue, nil
	}
	b, err := io.ReadAll(io.LimitReader(stdin, hotline.MaxStatement+1))
	if err != nil {
		return "", fmt.Errorf("standard input: %w", err)
	}
	if len(b) == 0 {
		return "", errors.New("the standard input is empty: give the words there")
	}
	return string(b), nil
}
