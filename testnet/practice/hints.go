package practice

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/testnet/network"
)

// The attacks of the tasks. XA has 198.51.100.0/24, and XB 203.0.113.0/24.
const (
	wrongSource = "198.51.100.25" // the address that the officer takes back
	ourTarget   = "203.0.113.88"
	theirSource = "203.0.113.9"
	theirTarget = "198.51.100.140"
)

var ourSources = []string{"198.51.100.23", "198.51.100.24", wrongSource}

// firewallLog returns lines as Linux writes them, from shortly before a time.
func firewallLog(before hotline.Time, target string, sources ...string) string {
	var lines []string
	for n, source := range sources {
		at := before.Std().UTC().Add(time.Duration(n-len(sources)) * time.Second)
		lines = append(lines, fmt.Sprintf("%s fw kernel: SRC=%s DST=%s PROTO=TCP SPT=%d DPT=22 SYN",
			at.Format(time.RFC3339), source, target, 50731+n))
	}
	return strings.Join(lines, "\n")
}

// A hint points at one control of the desk. The script shows the first hint whose control is on the
// screen, with the words that this control has there. Each list of hints ends with a control that
// every page has, so no page is a dead end.
type hint struct {
	Key     string // of its text
	Control string // a CSS selector
	// If Wants is set, the hint applies only while the text of the control lacks that, or the text
	// of the element In. anyText is for a field that must not stay empty.
	Wants, In string
	Rejects   string // if set, the hint applies only while that same text has this
	Log       string // to paste
}

const anyText = " "

// These select where a log is pasted, and where the form of a warning shows it.
const (
	pasteBox    = ".view-door #f-observation"
	warningRows = ".view-warn #rows"
)

var (
	passphraseHint = hint{Key: "passphrase", Control: "main [type=password]", Wants: network.Passphrase}
	unlockHint     = hint{Key: "choose", Control: "#locked button"}
	signHint       = hint{Key: "sign", Control: "#signing #act"}

	acknowledgeHints = []hint{
		signHint,
		{Key: "choose", Control: `main :is(a[href^="/acknowledge/"], a[href^="/review/"])`},
		{Key: "choose", Control: "#nav-now .label"},
	}
	handOverHints = []hint{
		signHint,
		{Key: "write", Control: `form[action^="/shift/"] textarea`, Wants: anyText},
		{Key: "hand-over", Control: `form[action^="/shift/"] button`},
		{Key: "choose", Control: "#nav-shift .label"},
	}
)

// hints returns the ways on from every page. It returns nil while the programs have the turn.
func (x *progress) hints(instrument string) []hint {
	var list []hint
	switch t := x.current(); {
	case x.flash == nil, x.hasDraft:
		return nil
	case x.owesAck:
		list = acknowledgeHints
	case x.mustWarn():
		// A second attempt gets new times, or the desk would take it for the first.
		list = warnHints(firewallLog(max(x.flash.Time, x.reported), ourTarget, ourSources...))
	case t == taskCorrect:
		list = correctHints(casePath(instrument, x.toCorrect))
	case t == taskHandOver:
		list = handOverHints
	case x.asked == nil:
		list = askHints(firewallLog(x.flash.Time, theirTarget, theirSource, theirSource))
	case !x.isAnswered:
		return nil
	default:
		list = confirmHints(casePath(instrument, x.asked))
	}
	return slices.Concat([]hint{passphraseHint, unlockHint}, list)
}

// mustWarn reports whether the next step is a warning. It is again if none is left to correct.
func (x *progress) mustWarn() bool {
	return x.current() == taskWarn || x.current() == taskCorrect && x.toCorrect == nil
}

func warnHints(log string) []hint {
	return append([]hint{
		signHint,
		{Key: "no-log", Control: "#nav-warn", Wants: wrongSource, In: warningRows},
		{Key: "nature", Control: ".view-warn [name=nature][value=attack]:not(:checked)"},
		{Key: "write", Control: ".view-warn #f-text", Wants: anyText},
		{Key: "urgency", Control: ".view-warn [name=precedence][value=FLASH]:not(:checked)"},
		{Key: "actual", Control: ".view-warn [name=status][value=ACTUAL]:not(:checked)"},
		{Key: "questions", Control: `.view-warn #q-answer [id$="-yes"]:not(:checked)`},
		{Key: "missing", Control: ".view-warn .missing a"},
		{Key: "sign", Control: ".view-warn #sign"},
		{Key: "choose", Control: ".view-warn #act"},
	}, reportHints(log, wrongSource, hotline.KindAlert)...)
}

func askHints(log string) []hint {
	const form = ".view-form:has([name=request])"
	return append([]hint{
		signHint,
		{Key: "choose", Control: form + " [name=request][value=stop]:not(:checked)"},
		{Key: "missing", Control: form + " [aria-invalid=true]", Wants: anyText},
		{Key: "check", Control: form + " #act"},
		{Key: "earlier-log", Control: "#nav-warn", Rejects: ourTarget, In: warningRows},
		{Key: "paste-earlier", Control: pasteBox, Rejects: ourTarget, Log: log},
	}, reportHints(log, theirSource, hotline.KindInquiry)...)
}

// reportHints lead through "Report an attack" to the form of a kind. The log lists source.
func reportHints(log, source string, k hotline.Kind) []hint {
	return []hint{
		{Key: "paste-empty", Control: pasteBox, Wants: anyText, Log: log},
		{Key: "paste", Control: pasteBox, Wants: source, Log: log},
		{Key: "who-attacks", Control: fmt.Sprintf("#begin-%s[data-proposed]", k)},
		{Key: "paste", Control: pasteBox, Log: log},
		{Key: "choose", Control: "#nav-warn"},
	}
}

func correctHints(path string) []hint {
	form := fmt.Sprintf("#report:has([name=wrong][value=%q])", wrongSource)
	return append([]hint{
		signHint,
		{Key: "tick", Control: fmt.Sprintf("%s [name=wrong][value=%q]:not(:checked)", form, wrongSource)},
		{Key: "write", Control: form + " #text", Wants: anyText},
		{Key: "choose", Control: form + " #review"},
	}, caseHints(path, "choose", "#correct-address")...)
}

func confirmHints(path string) []hint {
	return append([]hint{signHint}, caseHints(path, "ended", "[name=traffic][value=ended]")...)
}

// caseHints lead to a control on the page of a case. Other cases have the same controls.
func caseHints(path, key, control string) []hint {
	return []hint{
		{Key: key, Control: fmt.Sprintf("#view[data-path=%q] %s", path, control)},
		{Key: "open-case", Control: fmt.Sprintf("main a[href=%q]", path)},
		{Key: "choose", Control: "#nav-cases .label"},
	}
}

func casePath(instrument string, c *hotline.CaseID) string {
	return fmt.Sprintf("/case/%s/%s/%s", instrument, c.Party, c.ID)
}
