// Package browser drives a real Chromium, so that tests can use web pages as a person does: typing,
// clicking and reading.
//
// [Start] launches a [Browser], and [Browser.Open] opens a [Page]. The driver is a small Node.js
// program in testdata/driver.
package browser

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
)

// Variable is the environment variable with the path of a Chromium that is not on PATH.
const Variable = "HOTLINE_CHROMIUM"

// programs lists the names of Chromium on PATH, the first choice first. The headless shell is
// the same engine without the browser's own interface, and opens a page much faster.
var programs = []string{"chromium-headless-shell", "chromium", "chromium-browser", "google-chrome"}

// Browser is a running Chromium. Its methods may be called by several goroutines.
type Browser struct {
	driver *exec.Cmd
	in     io.WriteCloser
	done   chan struct{} // closed at the end of the driver's output

	mu      sync.Mutex // guards in, last and waiting
	last    int
	waiting map[int]chan reply
}

type request struct {
	ID   int    `json:"id"`
	Page string `json:"page"`
	Do   string `json:"do"`
	With any    `json:"with,omitempty"`
}

type reply struct {
	ID    int             `json:"id"`
	Value json.RawMessage `json:"value"`
	Error string          `json:"error"`
}

// Missing returns the reason why Start cannot work with the driver in playwrightDir, or nil.
func Missing(playwrightDir string) error {
	if _, err := findChromium(); err != nil {
		return err
	}
	if _, err := exec.LookPath("node"); err != nil {
		return err
	}
	if _, err := os.Stat(filepath.Join(playwrightDir, "node_modules", "playwright-core")); err != nil {
		return fmt.Errorf("%w: run npm ci in %s", err, playwrightDir)
	}
	return nil
}

func findChromium() (string, error) {
	if path := os.Getenv(Variable); path != "" {
		return path, nil
	}
	for _, name := range programs {
		if path, err := exec.LookPath(name); err == nil {
			return path, nil
		}
	}
	return "", fmt.Errorf("no chromium on PATH: install it, or set %s", Variable)
}

// MissingFirefox returns the reason why [Look.Firefox] cannot work, or nil.
func MissingFirefox() error {
	_, err := findFirefox()
	return err
}

func findFirefox() (string, error) {
	if path, err := exec.LookPath("firefox-esr"); err == nil {
		return path, nil
	}
	return exec.LookPath("firefox")
}

// Start launches a headless Chromium using the driver in dir. The caller must call Close.
func Start(dir string) (*Browser, error) {
	path, err := findChromium()
	if err != nil {
		return nil, err
	}
	firefox, _ := findFirefox() // Only a page that asks for Firefox needs it.
	b := &Browser{driver: exec.Command("node", "--experimental-websocket", "driver.mjs", path, firefox),
		done: make(chan struct{}), waiting: make(map[int]chan reply)}
	b.driver.Dir, b.driver.Stderr = dir, os.Stderr
	if b.in, err = b.driver.StdinPipe(); err != nil {
		return nil, err
	}
	out, err := b.driver.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := b.driver.Start(); err != nil {
		return nil, err
	}
	go b.readReplies(out) // The goroutine ends when the driver exits, and Close waits for that.
	return b, nil
}

// maxReply limits one line of the driver.
const maxReply = 16 << 20

// readReplies passes each reply of the driver to the goroutine that waits for it.
func (b *Browser) readReplies(out io.Reader) {
	defer close(b.done)
	lines := bufio.NewScanner(out)
	lines.Buffer(nil, maxReply)
	for lines.Scan() {
		var r reply
		if err := json.Unmarshal(lines.Bytes(), &r); err != nil {
			continue // stray output from a library
		}
		b.mu.Lock()
		to := b.waiting[r.ID]
		delete(b.waiting, r.ID)
		b.mu.Unlock()
		if to != nil {
			to <- r
		}
	}
}

// sendRequest sends a request and reads the value of its reply into result, unless result is nil.
func (b *Browser) sendRequest(pageName, driverCommand string, params, result any) error {
	to := make(chan reply, 1)
	b.mu.Lock()
	b.last++
	b.waiting[b.last] = to
	line, err := json.Marshal(request{b.last, pageName, driverCommand, params})
	if err == nil {
		_, err = b.in.Write(append(line, '\n'))
	}
	b.mu.Unlock()
	if err != nil {
		return err
	}
	select {
	case r := <-to:
		switch {
		case r.Error != "":
			return fmt.Errorf("%s: %s %v: %s", pageName, driverCommand, params, r.Error)
		case result != nil:
			return json.Unmarshal(r.Value, result)
		}
		return nil
	case <-b.done:
		return errors.New("the driver of the browser has ended")
	}
}

// Close stops the browser and waits until it has exited.
func (b *Browser) Close() error {
	err := b.in.Close()
	<-b.done
	return errors.Join(err, b.driver.Wait())
}

// Look holds the URL and the display settings with which a browser tab is opened.
type Look struct {
	URL      string `json:"url"`
	Width    int    `json:"width"`
	Height   int    `json:"height"`
	Language string `json:"language,omitempty"`
	Dark     bool   `json:"dark,omitempty"`
	NoScript bool   `json:"no_script,omitempty"`
	Password string `json:"password,omitempty"` // for HTTP authentication
	Offline  bool   `json:"offline,omitempty"`  // every request but that for URL is a fault
	// a touch screen with a virtual authenticator that verifies its user; any certificate is taken
	Telephone bool `json:"telephone,omitempty"`
	// open the page in Firefox; see firefox.mjs for what it can do
	Firefox bool `json:"firefox,omitempty"`
	// open the page in a Chromium of its own, at the path Program, which keeps its profile in this
	// folder
	Profile string `json:"profile,omitempty"`
	Program string `json:"program,omitempty"`
}

// Page is a browser tab with its own cookies. Selectors are CSS or Playwright selectors, such as
// text=Acknowledge. The driver applies a timeout to every wait.
type Page struct {
	Name    string
	browser *Browser
}

// Open opens a page, first closing any page of the same name.
func (b *Browser) Open(tabName string, urlAndDisplay Look) (*Page, error) {
	return &Page{tabName, b}, b.sendRequest(tabName, "open", urlAndDisplay, nil)
}

// Close closes the page, if it is open.
func (p *Page) Close() error { return p.sendRequest("close", nil, nil) }

// Goto loads an address.
func (p *Page) Goto(url string) error { return p.sendRequest("goto", url, nil) }

// Address returns the address of the page.
func (p *Page) Address() (url string, err error) { return url, p.sendRequest("address", nil, &url) }

// Press presses a key, as Enter or Shift+Tab.
func (p *Page) Press(key string) error { return p.sendRequest("press", key, nil) }

// Type enters a text into the element that has the focus.
func (p *Page) Type(text string) error { return p.sendRequest("type", text, nil) }

// Click clicks the first element of a selector.
func (p *Page) Click(selector string) error { return p.sendRequest("click", selector, nil) }

// FocusByKeyboard moves the focus to an element by keyboard, and returns the number of keys
// pressed.
func (p *Page) FocusByKeyboard(selector string) (keyPresses int, err error) {
	err = p.sendRequest("reach", selector, &keyPresses)
	return keyPresses, err
}

// See waits until an element is visible.
func (p *Page) See(selector string) error { return p.sendRequest("see", selector, nil) }

// Gone waits until an element is not visible.
func (p *Page) Gone(selector string) error { return p.sendRequest("gone", selector, nil) }

// Text returns the visible text of an element.
func (p *Page) Text(selector string) (text string, err error) {
	return text, p.sendRequest("text", selector, &text)
}

// Attribute returns an attribute of the first element of a selector.
func (p *Page) Attribute(selector, name string) (value string, err error) {
	err = p.sendRequest("attribute", []string{selector, name}, &value)
	return value, err
}

// Eval reads the value of an expression of JavaScript into value.
func (p *Page) Eval(expression string, value any) error {
	return p.sendRequest("eval", expression, value)
}

// Size sets the size of the visible area in CSS pixels.
func (p *Page) Size(width, height int) error { return p.sendRequest("size", []int{width, height}, nil) }

// Light selects the light colour scheme, or the dark one.
func (p *Page) Light(lightColorScheme bool) error {
	return p.sendRequest("light", lightColorScheme, nil)
}

// Shot writes a screenshot of the whole page to a PNG file.
func (p *Page) Shot(path string) error {
	path, err := filepath.Abs(path) // the driver works in another directory
	if err != nil {
		return err
	}
	return p.sendRequest("shot", path, nil)
}

// Print writes the page as it is printed to a PDF file.
func (p *Page) Print(path string) error {
	path, err := filepath.Abs(path)
	if err != nil {
		return err
	}
	return p.sendRequest("print", path, nil)
}

// FollowNewTab makes p the tab that one of its links has opened.
func (p *Page) FollowNewTab() error { return p.sendRequest("tab", nil, nil) }

// Faults returns the errors of scripts and of loading since the last call.
func (p *Page) Faults() (list []string, err error) { return list, p.sendRequest("faults", nil, &list) }

// Violation is a breach of WCAG 2.2 AA that axe-core has found.
type Violation struct {
	Rule string   `json:"rule"`
	Help string   `json:"help"`
	At   []string `json:"at"` // the offending page elements, each with its remedy
}

// Axe runs axe-core on the page, and returns its violations of WCAG 2.2, levels A and AA.
func (p *Page) Axe() (list []Violation, err error) { return list, p.sendRequest("axe", nil, &list) }

// CheckColorAccessibility is like Axe, but checks only the rules that depend on the colour scheme.
func (p *Page) CheckColorAccessibility() (list []Violation, err error) {
	return list, p.sendRequest("colors", nil, &list)
}

func (p *Page) sendRequest(driverCommand string, params, result any) error {
	return p.browser.sendRequest(p.Name, driverCommand, params, result)
}
