package main

import (
	"fmt"
	"io"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"example.org/hotline/hotline"
)

// A serviceLack is a need that the service cannot meet.
type serviceLack struct {
	serviceNeed
	cause string
	lines []string // for the unit
	other string   // what no line of the unit can do
}

// serviceLacks lists what a service cannot do.
type serviceLacks []serviceLack

// explain finds the remedy for each need that the probe could not meet. It runs as root, who sees
// the files that the service does not.
func (u *serviceUnit) explain(needs []serviceNeed, report probeReport) (lacks serviceLacks) {
	for i, n := range needs {
		if report.Errors[i] == 0 {
			continue
		}
		l := serviceLack{serviceNeed: n, cause: report.Errors[i].Error()}
		switch n.Access {
		case needsCredential:
			l.cause = "the unit does not name it"
			l.lines = []string{"LoadCredential=" + escapeSpecifiers(filepath.Base(n.Path)+":"+n.Path)}
			if _, err := os.Stat(n.Path); err != nil {
				l.other = "put the secret into " + n.Path + ", with mode 600"
			}
		case needsListen:
			l.lines = []string{"CapabilityBoundingSet=CAP_NET_BIND_SERVICE", "AmbientCapabilities=CAP_NET_BIND_SERVICE"}
		default:
			if !u.explainFile(&l, report) {
				continue
			}
		}
		l.lines = slices.DeleteFunc(l.lines, func(line string) bool { return slices.Contains(u.settings, line) })
		if len(l.lines) == 0 && l.other == "" {
			l.other = "compare it with the limits in systemctl cat " + u.String()
		}
		lacks = append(lacks, l)
	}
	return lacks
}

// hiddenTrees are the directories that the packaged unit hides, with the line that lets a part of
// each be mounted again, if that needs one.
var hiddenTrees = map[string]string{
	"/home": "ProtectHome=tmpfs", "/root": "ProtectHome=tmpfs", "/run/user": "ProtectHome=tmpfs",
	"/tmp": "", "/var/tmp": "",
}

// explainFile adds the remedies for a file to l. It returns false if root does not find the file
// either: that is no matter of the service.
func (u *serviceUnit) explainFile(l *serviceLack, as probeReport) bool {
	path, err := filepath.EvalSymlinks(l.Path)
	if err != nil {
		return false
	}
	info, err := os.Stat(path)
	if err != nil {
		return false
	}
	dir := path // a mounted file would not follow its rotation
	if !info.IsDir() {
		dir = filepath.Dir(path)
	}
	top := "/" // the service needs no right to the directories above this one
	for tree, line := range hiddenTrees {
		if !strings.HasPrefix(dir+"/", tree+"/") {
			continue
		}
		top, l.cause = dir, "the unit hides "+tree
		if line != "" {
			l.lines = append(l.lines, line)
		}
	}
	switch {
	case top != "/" && l.Access == needsWrite:
		l.lines = append(l.lines, "BindPaths="+quotePath(dir))
	case top != "/":
		l.lines = append(l.lines, "BindReadOnlyPaths="+quotePath(dir))
	case l.Access == needsWrite:
		l.lines = append(l.lines, "ReadWritePaths="+quotePath(dir))
	}
	for bits := l.permissions(info); ; path, bits = filepath.Dir(path), 1 {
		l.addPermission(path, bits, as)
		if path == top || path == "/" {
			return true
		}
	}
}

// addPermission adds a remedy if the mode of path denies the service these bits.
func (l *serviceLack) addPermission(path string, bits os.FileMode, as probeReport) {
	info, err := os.Stat(path)
	if err != nil {
		return
	}
	stat, mode := info.Sys().(*syscall.Stat_t), info.Mode().Perm()
	has, groupHas := mode, mode>>3&bits == bits
	switch {
	case int(stat.Uid) == as.UID:
		has, groupHas = mode>>6, false
	case slices.Contains(as.Groups, int(stat.Gid)):
		has = mode >> 3
	}
	if has&bits == bits {
		return
	}
	if !groupHas || stat.Gid == 0 { // root's group would open far more than this file
		l.other = fmt.Sprintf("%s has mode %o and belongs to %d:%d: let the service's user or group use it", path, mode,
			stat.Uid, stat.Gid)
		return
	}
	group := strconv.Itoa(int(stat.Gid))
	if g, err := user.LookupGroupId(group); err == nil {
		group = g.Name
	}
	l.lines = append(l.lines, "SupplementaryGroups="+group)
}

func escapeSpecifiers(s string) string { return strings.ReplaceAll(s, "%", "%%") }

// quotePath returns a path as one item of a list in a unit.
func quotePath(path string) string {
	if strings.ContainsAny(path, " \t\n\"'\\:") {
		path = strconv.Quote(path)
	}
	return escapeSpecifiers(path)
}

// Print prints each lack, and then the lines to add to the unit. Of the lacks of one part of the
// configuration that have the same remedy, it prints the first.
func (lacks serviceLacks) Print(out io.Writer, u *serviceUnit) {
	var lines, told []string
	for _, l := range lacks {
		key := fmt.Sprint(l.For, l.lines, l.other)
		if slices.Contains(told, key) {
			continue
		}
		told = append(told, key)
		what := l.Path
		switch l.Access {
		case needsCredential:
			what = filepath.Base(l.Path)
		case needsListen:
			what = strconv.Itoa(l.Port)
		}
		fmt.Fprintln(out, hotline.Printable(fmt.Sprintf("%s: the service cannot %s %s: %s", l.For, l.Access, what, l.cause)))
		if l.other != "" {
			fmt.Fprintln(out, "  "+hotline.Printable(l.other))
		}
		for _, line := range l.lines {
			if !slices.Contains(lines, line) {
				lines = append(lines, line)
			}
		}
	}
	if len(lines) == 0 {
		return
	}
	fmt.Fprintf(out, "add these lines with systemctl edit %s, run this command again, and restart the node:\n    [Service]\n", u)
	for _, line := range lines {
		fmt.Fprintln(out, "    "+hotline.Printable(line))
	}
}
