package reading

import (
	"cmp"
	"encoding/base64"
	"net/url"
	"slices"
	"strings"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/reading/assign"
	"example.org/hotline/ops/input/reading/correction"
	"example.org/hotline/ops/input/reading/values"
)

// This file finds what may be indicators in a text. The desk knows better which of them are.

// maxLink is the most bytes that an indicator can have.
const maxLink = 512

var (
	// linkLike matches a link with or without its scheme, and the character before the latter.
	linkLike = lazy.Regexp(`(?i)(\b(?:https?|ftp)://[^\s<>"]+)|(?:^|[\s<("'])((?:[a-z\d][a-z\d-]*\.)+[a-z]{2,}/[^\s<>"]+)`)
	// nameLike matches a hash, or a domain with the character before and after it.
	nameLike = lazy.Regexp(`(?i)(//|^|[^\w.@/%\\-])((?:[a-z\d][a-z\d-]*\.)+[a-z][a-z\d-]+|[\da-f]{32,128})\b("? ?[:=][^\d]|[@(\[]|)`)
)

// offered is what a text has besides its rows.
type offered struct {
	all   []string
	links []string // see Links
}

// Links returns the links of texts that are worth a question at a terminal, each followed by its
// host, and the hashes and the domains that stand alone. Those in a log are left out, since most
// lines of a web server have some.
func Links(r *Result) (list []string) {
	for _, t := range r.texts {
		list = append(list, namesIn(t.doc).links...)
	}
	return list
}

func namesIn(doc *assign.Document) (o offered) {
	const mostBytes = 256 << 10
	isLog := map[int]bool{}
	for _, r := range doc.Records {
		isLog[r.Line] = r.IsFormatted() || r.Named
	}
	for _, target := range doc.Links {
		o.addLinks(target, false)
	}
	size := 0
	for i, line := range doc.Lines {
		if size += len(line); size > mostBytes || len(o.all) >= maxNames {
			break
		} else if doc.Asides[i+1] || strings.HasPrefix(line, correction.Prefix) {
			continue
		}
		for _, m := range nameLike().FindAllStringSubmatch(o.addLinks(line, isLog[i+1]), maxNames) {
			_, isField := doc.Names[m[2]]
			isHash, endsWord := !strings.Contains(m[2], "."), m[3] == "" || strings.HasPrefix(m[3], ": ")
			if isField && !isHash || !endsWord {
				continue
			}
			addName(&o.all, strings.ToLower(m[2]))
			if _, isRecord := isLog[i+1]; !isRecord && (isHash || standsAlone(m[2], line)) {
				addName(&o.links, strings.ToLower(m[2]))
			}
		}
	}
	return o
}

// standsAlone reports whether a name is all of a line, but for a label or a bullet before it.
func standsAlone(name, line string) bool {
	before, isLast := strings.CutSuffix(strings.TrimSpace(line), name)
	before = strings.Trim(before, " \t>-*•")
	return isLast && (before == "" || strings.HasSuffix(before, ":"))
}

func addName(list *[]string, name string) {
	if name != "" && len(name) <= maxLink && len(*list) < maxNames && !slices.Contains(*list, name) {
		*list = append(*list, name)
	}
}

// addLinks adds each link of a line whole, because its host may be shared, and then that host. It
// returns the line without them: their paths may hold anything that looks like a name.
func (o *offered) addLinks(line string, isLog bool) (rest string) {
	for _, m := range linkLike().FindAllStringSubmatch(line, maxNames) {
		written := cmp.Or(m[1], m[2])
		before, _, _ := strings.Cut(line, written)
		if n := len(before); n > 0 && strings.Contains(",;|", before[n-1:]) {
			written, _, _ = strings.Cut(written, before[n-1:]) // It is a table's cell.
		}
		line = strings.Replace(line, written, " ", 1)
		link := innermost(withoutPunctuation(written))
		host, path := splitLink(link)
		if _, isAddress := values.Address(strings.TrimPrefix(path, "/")); isAddress && m[1] == "" {
			addName(&o.all, host) // Logs write a machine as name/address.
			continue
		}
		if _, isAddress := values.Address(host); isAddress {
			host = "" // An address belongs into a row.
		}
		for _, name := range []string{link, host} {
			addName(&o.all, name)
			if !isLog {
				addName(&o.links, name)
			}
		}
	}
	return line
}

// withoutPunctuation removes the end of the sentence or of the brackets around a link.
func withoutPunctuation(link string) string {
	closing := ".,;:!?'’»]"
	if strings.Count(link, ")") > strings.Count(link, "(") {
		closing += ")"
	}
	return strings.TrimRight(link, closing)
}

// splitLink returns the host of a link in lower case, and all that follows the host and its port.
func splitLink(link string) (host, path string) {
	if scheme, rest, ok := strings.Cut(link, "://"); ok && !strings.ContainsAny(scheme, "/?") {
		link = rest
	}
	end := strings.IndexAny(link+"/", `/\?#`)
	user := strings.LastIndexByte(link[:end], '@')
	return strings.ToLower((&url.URL{Host: link[user+1 : end]}).Hostname()), link[end:]
}

// rewriters lists the services that put their own link in place of each link in a mail. Such a link
// may name the person who got the mail, and its host is not the attacker's.
var rewriters = []struct {
	// domains may each have the start of a path. A path alone counts on any host.
	domains string
	// inner matches the path, and its group is the inner link. If it is nil or does not match, only
	// the service knows that link.
	inner  lazy.Pattern
	decode func(string) (string, error)
}{
	{"safelinks.protection.outlook.com safelinks.protection.office365.us clicktime.symantec.com linkprotect.cudasvc.com " +
		"protect2.fireeye.com trendmicro.com/wis/clicktime/ google.com/url?",
		lazy.Regexp(`[?&](?:url|[uaq])=(https?(?::|%3[Aa])[^&]+)`), url.PathUnescape},
	// FortiMail runs on its customer's own host.
	{"/fmlurlsvc/?fewReq=", lazy.Regexp(`&url=([^&]+)`), url.PathUnescape},
	// Proofpoint's third version puts a star for each character that it keeps elsewhere.
	{"urldefense.com/v3/ urldefense.us/v3/ protect.checkpoint.com", lazy.Regexp(`/___?(http[^*]+?)(?:__;|___\.)`), nil},
	{"urldefense.proofpoint.com/v2/ urldefense.com/v2/", lazy.Regexp(`[?&]u=([^&]+)`), func(text string) (string, error) {
		return url.PathUnescape(strings.NewReplacer("-", "%", "_", "/").Replace(text))
	}},
	{"secure-web.cisco.com", lazy.Regexp(`/(https?%3[Aa][^/]+)$`), url.PathUnescape},
	{"protection.sophos.com", lazy.Regexp(`[?&]u=([\w-]+)`), func(text string) (string, error) {
		plain, err := base64.RawURLEncoding.DecodeString(text)
		return string(plain), err
	}},
	{"urldefense.proofpoint.com urldefense.com mimecast.com/s/ mimecastprotect.com", nil, nil},
}

// innermost returns the link that the rewriters have wrapped, or "" if that cannot be told.
func innermost(link string) string {
	const mostLayers = 4 // Each ministry that a mail is forwarded through adds one.
	for range mostLayers {
		inner, isRewritten := unwrapLink(link)
		if !isRewritten {
			return link
		}
		link = inner
	}
	return ""
}

// oneSlash matches the start of a link such as https:/host. Proofpoint and Check Point may write
// an inner link so.
var oneSlash = lazy.Regexp(`(?i)^(https?:/)([^/])`)

func unwrapLink(link string) (inner string, isRewritten bool) {
	host, path := splitLink(link)
	isOfService := func(service string) bool {
		domain, start, _ := strings.Cut(service, "/")
		isOfDomain := domain == "" || strings.HasSuffix("."+host, "."+domain)
		return isOfDomain && strings.HasPrefix(strings.TrimPrefix(path, "/"), start)
	}
	for _, r := range rewriters {
		if !slices.ContainsFunc(strings.Fields(r.domains), isOfService) {
			continue
		}
		if r.inner == nil {
			return "", true
		}
		m := r.inner().FindStringSubmatch(path)
		if m == nil {
			return "", true
		}
		var err error
		if inner = m[1]; r.decode != nil {
			inner, err = r.decode(inner)
		}
		inner = oneSlash().ReplaceAllString(inner, "$1/$2")
		if err != nil || linkLike().FindString(inner) != inner {
			return "", true
		}
		return inner, true
	}
	return "", false
}
