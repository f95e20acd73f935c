package browser_test

import (
	"bufio"
	"flag"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
	"example.org/hotline/testnet/browser"
	"example.org/hotline/testnet/network"
)

var astray = flag.Bool("practice.astray", false, "in TestPractice, also make a mistake that costs a second warning")

// Promise: a new officer finishes the five tasks of "testnet practice" with nothing but its hints,
// also after wrong steps, and the page of results has the times of the log. With -screens DIR the
// test writes a picture of each hint, and the printed pages.
func TestPractice(t *testing.T) {
	chromium, programs := start(t), t.TempDir()
	if err := network.BuildPrograms(t.Context(), programs, "testnet"); err != nil {
		t.Fatal(err)
	}

	languages := []codebook.Language{codebook.English}
	if *screens != "" {
		languages = append(languages, codebook.Arabic)
	}
	for _, l := range languages {
		t.Run(string(l), func(t *testing.T) { startPractice(t, chromium, programs, l).goAstrayAndFinish() })
	}
}

func (p *trainee) goAstrayAndFinish() {
	p.click("#begin")
	p.await(settledHint)
	p.click(settledHint + " .control")
	p.see("[data-next]:focus-within")
	p.finish("acknowledge")
	p.see("#task-done")

	// The officer says out of turn that the attack of the FLASH has ended, at a desk that was
	// locked by mistake. Nobody had asked to stop it, so that finishes no task.
	p.click(`form[action="/lock"] button`)
	p.gone(`form[action="/lock"]`)
	p.click("[name=traffic][value=ended]")
	p.await("main [type=password]")
	p.followUntil(`#view:not([data-path^="/sheet/"], :has(#locked))`)

	p.followUntil(".view-door")
	if *screens != "" {
		p.await(settledHint)
		p.inspect("practice-" + string(p.book.Language()))
		p.must(p.Size(360, 700))
		p.keep("narrow")
		p.must(p.Size(1280, 800))
	}
	p.click("#begin-alert") // without a log
	p.see("[data-key=no-log]")
	p.followUntil(".view-door")
	p.click(`[data-key=paste-empty] .copy-log`)
	p.see(`[data-key=paste-empty] :is(.if-copied, .if-not-copied):visible`)
	p.followUntil(".view-warn")
	p.must(p.Goto(eval[string](p.page, "location.href"))) // a reload
	p.see(`[data-key=nature] .row-name:not(:empty)`)
	p.followUntil(`[data-key=urgency]:not([hidden])`)
	p.checkOutOfView()
	p.finish("warn")

	if *astray {
		p.spoilWarning()
	}
	p.followUntil(`[data-key=tick]:not([hidden])`)
	p.see(`[data-key=tick] .row-name:not(:empty)`)
	p.checkDownload()
	p.finish("correct")

	p.followUntil(".view-door")
	p.click("#f-observation")
	p.must(p.Type("SRC=198.51.100.23 DST=203.0.113.88")) // from the log of the warning
	p.await(`[data-key=paste-earlier]:not([hidden])`)
	p.finish("stop")

	p.followUntil(".view-shift")
	successor := eval[string](p.page, `document.querySelector('form[action^="/shift/"] select').value`)
	p.see(fmt.Sprintf(`[data-task=hand-over]:has-text(%q)`, successor))
	p.finish("hand-over")

	log := p.readLog()
	last := func(k hotline.Kind) time.Time { return log.ours[k][len(log.ours[k])-1] }
	p.checkResults([]string{"acknowledge", "warn", "correct", "stop", "hand-over"}, []time.Time{log.flash,
		log.ours[hotline.KindAcknowledgement][0], log.ours[hotline.KindAlert][0], last(hotline.KindSupplement),
		last(hotline.KindInformation), last(hotline.KindHandover)})
	p.must(p.Goto(p.origin() + "/"))
	p.see("#results")
	p.interrupt()
	p.see("#ended")
	p.gone("#stopped")
	p.gone("#results")
	p.keep("interrupted")
	_, err := p.Faults() // The browser has logged each request that found the desk gone.
	p.must(err)
}

// checkOutOfView wants the hint to say that its control is below the screen, until it is shown.
func (p *trainee) checkOutOfView() {
	p.t.Helper()
	p.must(p.Eval("scrollTo(0, 0)", nil))
	p.see(settledHint + " .if-below")
	p.keep("below")
	p.click(settledHint + " .show-me")
	p.gone(settledHint + " :is(.if-above, .if-below)")
}

// checkDownload wants the name of a case's export to say that it is from a practice.
func (p *trainee) checkDownload() {
	p.t.Helper()
	const export = `a[href^="/export/"]`
	p.await(export)
	name := eval[string](p.page, `fetch(document.querySelector('`+export+`').href)
		.then((answer) => answer.headers.get('Content-Disposition'))`)
	if !strings.Contains(name, "filename=PRACTICE-hotline-") {
		p.t.Errorf("the export is saved as %q", name)
	}
}

// spoilWarning leaves the case, and then ticks the address in the wrong list. After that the desk
// cannot take it back, and the hints must lead to a second warning.
func (p *trainee) spoilWarning() {
	p.open("/states")
	p.followUntil("#report")
	p.click(`#report label:has([name=remove][value="198.51.100.25"])`)
	p.click("#report #text")
	p.must(p.Type("A mistake."))
	p.click("#report #review")
	p.click("#signing #act")
	p.await("#warn-again")
}

// trainee is the browser of an officer who practises.
type trainee struct {
	*page
	book    *codebook.Book
	program *exec.Cmd
	dir     string // for the program's temporary files
	home    string
	kept    []string // names of pictures
}

func startPractice(t *testing.T, chromium *browser.Browser, programs string, l codebook.Language) *trainee {
	p := &trainee{book: codebook.Open(l), dir: t.TempDir()}
	p.program = exec.CommandContext(t.Context(), filepath.Join(programs, "testnet"), "practice", "--no-browser", "--lang", string(l))
	p.program.Env = append(os.Environ(), "TMPDIR="+p.dir)
	p.program.Stderr = new(strings.Builder)
	out, err := p.program.StdoutPipe()
	if err == nil {
		err = p.program.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = p.program.Wait() // interrupt has judged its end, unless the test failed before
		if complaints := fmt.Sprint(p.program.Stderr); complaints != "" {
			t.Errorf("testnet practice complains:\n%s", complaints)
		}
	})

	for lines := bufio.NewScanner(out); lines.Scan(); {
		if entry, err := url.Parse(strings.TrimSpace(lines.Text())); err == nil && entry.Scheme == "file" {
			p.home = filepath.Dir(entry.Path)
			p.page = (&bed{Browser: chromium}).enter(t, t.Name(), entry.Path, browser.Look{})
			p.see("#begin")
			p.keep("welcome")
			return p
		}
	}
	t.Fatal("testnet practice names no desk")
	return nil
}

// keep takes the first picture of a name, if pictures are wanted.
func (p *trainee) keep(name string) {
	if !slices.Contains(p.kept, name) {
		p.kept = append(p.kept, name)
		p.picture(fmt.Sprintf("practice-%s-%s", p.book.Language(), name))
	}
}

const settledHint = `body:has(#view:not([aria-busy])) #coach:not([aria-busy]) [data-control]:not([hidden])`

// followHint does what the hint says. It finds the control by the words in the hint, and not by the
// coach's selector. It returns the hint's key, or "" if the page is changing.
const followHint = `(() => {
	const hint = document.querySelector('` + settledHint + `');
	if (!hint) return '';
	const words = hint.querySelector('.control').textContent;
	const named = [...document.querySelectorAll('#view :is(a, button, label)')]
		.filter((e) => e.checkVisibility() && e.innerText.replace(/\s+/g, ' ').trim().startsWith(words));
	const framed = named.find((e) => (e.control ?? e).closest('[data-next]'));
	if (!words || !framed) throw new Error('the page has no framed control with the words ' + words);
	const control = framed.control ?? framed;
	if (control.matches('textarea, [type=password]')) {
		const given = hint.querySelector('pre, bdi')?.textContent;
		control.value = given ?? 'Written in practice.';
		control.dispatchEvent(new Event('input', { bubbles: true }));
	} else control.click();
	return hint.dataset.key;
})()`

// await waits until the page has an element. Unlike see, it costs nothing while it waits.
func (p *trainee) await(selector string) {
	p.t.Helper()
	p.must(p.Eval(fmt.Sprintf(`new Promise((done, fail) => {
		const selector = %q, look = () => document.querySelector(selector) && done(changes.disconnect());
		const changes = new MutationObserver(look);
		changes.observe(document, { subtree: true, childList: true, attributes: true });
		setTimeout(fail, 180000, 'the page lacks ' + selector);
		look();
	})`, selector), nil))
}

// followUntil follows the hints until the page has an element.
func (p *trainee) followUntil(goal string) {
	p.t.Helper()
	const maxSteps = 40
	var followed []string
	for range maxSteps {
		p.await(goal + ", " + settledHint)
		if eval[bool](p.page, fmt.Sprintf(`Boolean(document.querySelector(%q))`, goal)) {
			return
		}
		p.keep(eval[string](p.page, `document.querySelector('#coach [data-key]:not([hidden])')?.dataset.key ?? ''`))
		key := eval[string](p.page, followHint)
		followed = append(followed, key)
		// The desk answers a pasted log or a form's last answer after a pause.
		if kind, _, _ := strings.Cut(key, "-"); kind == "paste" || kind == "missing" {
			p.await(`#coach:not(:has([data-key^="` + kind + `"]:not([hidden])))`)
		}
	}
	p.must(fmt.Errorf("the hints %q do not lead to %s", followed, goal))
}

// finish follows the hints of a task until the coach shows another.
func (p *trainee) finish(task string) {
	p.t.Helper()
	p.await(`#coach [data-task="` + task + `"]`)
	p.see(`#practice:has-text("` + p.book.Text("console.practice") + `")`)
	p.followUntil(`#coach [data-task]:not([data-task="` + task + `"])`)
}

// practiceLog holds when XB's FLASH and our statements of each kind were logged, the oldest first.
type practiceLog struct {
	flash time.Time
	ours  map[hotline.Kind][]time.Time
}

func (p *trainee) readLog() practiceLog {
	p.t.Helper()
	s, err := officer.Open(p.t.Context(), officer.Options{Home: p.home})
	p.must(err)
	defer s.Close()
	log := practiceLog{ours: map[hotline.Kind][]time.Time{}}
	p.must(s.Connection().ForEachStatement(p.t.Context(), func(it *desk.InboxItem) (bool, error) {
		at := it.Time.Std().UTC().Truncate(time.Second)
		if it.From == "XB" && it.Kind == hotline.KindAlert {
			log.flash = at
		} else if it.From == "XA" && it.Case != nil || it.Kind == hotline.KindHandover {
			log.ours[it.Kind] = slices.Insert(log.ours[it.Kind], 0, at)
		}
		return true, nil
	}))
	return log
}

// checkResults compares the page of results with the tasks in the order in which they were done.
// times has the arrival of the FLASH, and then the end of each.
func (p *trainee) checkResults(order []string, times []time.Time) {
	p.t.Helper()
	p.see("#results")
	p.keep("finished")
	p.print("desk")
	p.click("#results")
	p.see("#total")
	cells := func(row string) []string {
		return eval[[]string](p.page, `[...document.querySelectorAll('#`+row+` td')].map((e) => e.textContent)`)
	}
	for n, task := range order {
		began, done := times[n], times[n+1]
		want := []string{began.Format(time.TimeOnly), done.Format(time.TimeOnly), p.book.Length(done.Sub(began))}
		if got := cells(task); !slices.Equal(got, want) {
			p.t.Errorf("the results of %s are %q, want %q", task, got, want)
		}
	}
	if got, want := cells("total")[0], p.book.Length(times[len(order)].Sub(times[0])); got != want {
		p.t.Errorf("all tasks took %q, want %q", got, want)
	}
	p.gone("#late")
	p.keep("results")
	p.print("results")
	p.sound()
}

func (p *trainee) print(name string) {
	if *screens != "" {
		p.must(p.Print(filepath.Join(*screens, fmt.Sprintf("practice-%s-%s.pdf", p.book.Language(), name))))
	}
}

// interrupt presses Ctrl-C, after which no process of the practice may run, and no file be left.
func (p *trainee) interrupt() {
	p.t.Helper()
	if err := p.program.Process.Signal(syscall.SIGINT); err != nil {
		p.t.Fatal(err)
	}
	if err := p.program.Wait(); err != nil {
		p.t.Errorf("after Ctrl-C: %v", err)
	}
	if left, err := os.ReadDir(p.dir); err != nil || len(left) > 0 {
		p.t.Errorf("files are left: %v, %v", left, err)
	}
	processes, _ := filepath.Glob("/proc/[0-9]*/cmdline") // the pattern is valid
	for _, path := range processes {
		if command, _ := os.ReadFile(path); strings.Contains(string(command), p.dir) { // it may have ended
			p.t.Errorf("a process is left: %q", command)
		}
	}
}
