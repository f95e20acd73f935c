package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/testnet/network"
)

// consoleClient is a logged-in browser of the operator's console.
type consoleClient struct {
	client             *http.Client
	origin, instrument string
	pid                int
	stop               func()
}

var (
	entryLink = regexp.MustCompile(`<a [^>]*href="([^"]+)"`)
	caseLink  = regexp.MustCompile(`href="/case/([^/"]+)/`)
)

// openConsole starts the console, and returns its cost until it has read the whole log.
func (d *commandBench) openConsole(ctx context.Context) (Cost, error) {
	cmd := exec.Command(filepath.Join(d.programs, "hotline"), "--home", d.home("O1"), "console", "--no-browser")
	node, err := processorTimes(func() error {
		stop, err := d.start(cmd, "console.log")
		if err != nil {
			return err
		}
		c := &consoleClient{pid: cmd.Process.Pid, stop: stop}
		d.console = c
		err = network.PollEvery(ctx, time.Second, "the console is open", func() error { return c.logIn(ctx, d.home("O1")) })
		if err != nil {
			return err
		}
		return c.awaitWholeLog(ctx, d.node)
	}, d.node)
	if err != nil {
		return Cost{}, err
	}
	used, err := readProcessUsage(d.console.pid)
	return Cost{Millis: ToMilliseconds(used.processor) + node[0], NodeMillis: node[0], Mebibytes: toMebibytes(used.peak)}, err
}

func (d *commandBench) closeConsole() {
	if d.console != nil {
		d.console.stop()
		d.console = nil
	}
}

// logIn follows the link in the entry file, which the console writes into the officer's home.
func (c *consoleClient) logIn(ctx context.Context, home string) error {
	files, _ := filepath.Glob(filepath.Join(home, "*.html")) // the pattern is valid
	if len(files) == 0 {
		return errors.New("it has written no entry file")
	}
	page, err := os.ReadFile(files[0])
	if err != nil {
		return err
	}
	link := entryLink.FindSubmatch(page)
	if link == nil {
		return fmt.Errorf("%s has no link", files[0])
	}
	entry, err := url.Parse(string(link[1]))
	if err != nil {
		return err
	}

	// Browsers resolve each name below localhost by themselves.
	dial := func(ctx context.Context, network, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, "127.0.0.1:"+entry.Port())
	}
	jar, _ := cookiejar.New(nil) // it cannot fail
	c.client = &http.Client{Jar: jar, Transport: &http.Transport{DialContext: dial}}
	c.origin = "http://" + entry.Host
	_, err = c.get(ctx, entry.RequestURI())
	return err
}

// awaitWholeLog waits until the search and the list of cases are complete.
func (c *consoleClient) awaitWholeLog(ctx context.Context, node int) error {
	book := codebook.Open(codebook.English)
	for {
		if err := awaitRest(ctx, c.pid, node); err != nil {
			return err
		}
		found, err := c.get(ctx, "/search?q=portal")
		if err != nil {
			return err
		}
		cases, err := c.get(ctx, "/cases")
		if err != nil {
			return err
		}
		if strings.Contains(found, book.Say("search-reading")) || strings.Contains(cases, book.Text("console.cases-partial")) {
			continue
		}
		link := caseLink.FindStringSubmatch(found)
		if link == nil {
			return errors.New("the search finds no case")
		}
		c.instrument = link[1]
		return nil
	}
}

func (c *consoleClient) timePage(ctx context.Context, path string) (Cost, error) {
	spent, err := processorTimes(func() error {
		_, err := c.get(ctx, strings.Replace(path, "INSTRUMENT", c.instrument, 1))
		return err
	}, c.pid)
	if err != nil {
		return Cost{}, err
	}
	used, err := readProcessUsage(c.pid)
	return Cost{Millis: spent[0], Mebibytes: toMebibytes(used.peak)}, err
}

func (c *consoleClient) get(ctx context.Context, path string) (string, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, c.origin+path, nil)
	if err != nil {
		return "", err
	}
	response, err := c.client.Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return "", fmt.Errorf("%s: %s", path, response.Status)
	}
	page, err := io.ReadAll(response.Body)
	return string(page), err
}
